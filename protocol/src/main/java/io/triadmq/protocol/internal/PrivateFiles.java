package io.triadmq.protocol.internal;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other local accounts from reading messages and secrets, whatever the umask. For a tree of files, the mode of
 * its top directory is enough.
 *
 * <p>An operator admits a group in two ways: with a mode that is closed to others, such as 750, on an existing file or
 * directory; or with the setgid bit of a directory, which also covers what is created in it. On a file system without
 * Unix modes, such as on Windows, the methods change no mode.
 *
 * <p>The directories of a store, a backup and an archive get the mode 700, and a starting broker restricts a store that
 * is open to others. If the broker does not own such a directory, it cannot restrict it, and logs a warning. The output
 * of {@code --file} and of {@code triad dlq export}, the contexts and heap dumps get 600. Audit files get 600, or 640
 * if the log directory is closed to others or has the setgid bit.
 */
public final class PrivateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);

    private static final String MODE = "unix:mode";
    private static final int ALL_BITS = 07777;
    private static final int SETGID = 02000;
    private static final int STICKY = 01000;
    private static final int GROUP = 0070;
    private static final int GROUP_READ = 0040;
    private static final int OTHERS = 0007;

    private PrivateFiles() {}

    /** Closes an existing file or directory that is open to others. Its group keeps access only by the setgid bit. */
    public static void restrict(Path path) throws IOException {
        if (hasModes(path) && (mode(path) & OTHERS) != 0) {
            restrictNew(path);
        }
    }

    /** As {@link #restrict}, for a path that the caller has just created, whose mode is therefore not the operator's choice. */
    public static void restrictNew(Path path) throws IOException {
        if (hasModes(path)) {
            boolean keepsGroup = (mode(Files.isDirectory(path) ? path : directoryOf(path)) & SETGID) != 0;
            close(path, keepsGroup);
        }
    }

    /** As {@link #restrict}, for a log file. The group keeps access also if the file's directory is closed to others. */
    public static void restrictLog(Path file) throws IOException {
        if (hasModes(file) && (mode(file) & OTHERS) != 0) {
            close(file, admitsGroup(directoryOf(file)));
        }
    }

    /** Creates an empty private file, or restricts an existing regular file. Call it before writing, and then open the file. */
    public static Path prepare(Path file) throws IOException {
        if (file.startsWith("/dev/stdout") || file.startsWith("/dev/stderr") || file.startsWith("/dev/fd")) {
            return file; // the shell has opened it
        }
        if (hasModes(file) && create(file)) {
            shareIf((mode(directoryOf(file)) & SETGID) != 0, file);
        } else if (Files.isRegularFile(file)) {
            restrict(file);
        }
        return file;
    }

    /** As {@link #prepare}, with the group of {@link #restrictLog}. */
    public static void prepareLog(Path file) throws IOException {
        if (hasModes(file) && create(file)) {
            shareIf(admitsGroup(directoryOf(file)), file);
        } else if (Files.isRegularFile(file)) {
            restrictLog(file);
        }
    }

    /** Returns false if the file exists. The mode is set at creation, because a reader keeps a file that it has opened. */
    private static boolean create(Path file) throws IOException {
        if (Files.isSymbolicLink(file) && Files.notExists(file)) {
            return create(file.resolveSibling(Files.readSymbolicLink(file)));
        }
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            return true;
        } catch (FileAlreadyExistsException _) {
            return false;
        }
    }

    private static void shareIf(boolean groupIsChosen, Path file) throws IOException {
        int directory = mode(directoryOf(file));
        if (groupIsChosen && (directory & GROUP_READ) != 0) {
            change(file, mode(file) | GROUP_READ);
        }
    }

    private static boolean admitsGroup(Path directory) throws IOException {
        int mode = mode(directory);
        return (mode & SETGID) != 0 || (mode & OTHERS) == 0;
    }

    private static void close(Path path, boolean keepsGroup) throws IOException {
        int mode = mode(path);
        if ((mode & STICKY) != 0) {
            LOG.warn("all accounts share {}, so they can read its files; choose a directory inside it", path);
        } else {
            change(path, mode & ~(keepsGroup ? OTHERS : GROUP | OTHERS));
        }
    }

    /** Only the owner may change a mode, and some network file systems refuse it. Neither must stop a broker. */
    private static void change(Path path, int mode) {
        try {
            Files.setAttribute(path, MODE, mode);
        } catch (IOException e) {
            LOG.warn(
                    "cannot set the mode of {} to {}; do it as its owner: {}",
                    path,
                    Integer.toOctalString(mode),
                    e.toString());
        }
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static int mode(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, MODE) & ALL_BITS;
    }

    private static Path directoryOf(Path file) throws IOException {
        Path real = file.toRealPath();
        Path parent = real.getParent();
        return parent == null ? real : parent;
    }
}
