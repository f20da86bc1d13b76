package io.triadmq.ops.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Adds class archives to a cache directory that several processes share. An archive gets its name only after an fsync, so
 * neither a kill nor a power cut leaves a partial one. An empty file records a failed attempt.
 */
final class ClassArchiveCache {
    /** The number of archives to keep. */
    private static final int KEPT = 4;

    /** The cache may share its disk with a store, and must not take the last of the space. */
    private static final long MIN_FREE_BYTES = 1L << 30;

    /** A failure that repeats must not delay every start. */
    private static final Duration RETRY_AFTER = Duration.ofDays(1);

    private static final String WORK_PREFIX = "creating-";
    private static final int WRITABLE_BY_GROUP_OR_OTHERS = 0b000_010_010;
    private static final int STICKY = 1 << 9;

    private ClassArchiveCache() {}

    /** Produces an archive. */
    interface Source {
        /** Writes the archive into an empty directory, and returns its path. */
        Path writeInto(Path work) throws IOException, InterruptedException;
    }

    /**
     * Creates the archive unless it exists. Never waits for another process, which may be frozen. The method is synchronized
     * because a file lock belongs to the whole JVM.
     *
     * @throws IOException if there is no archive afterwards; the message gives the reason
     */
    static synchronized void create(Path file, Source source) throws IOException, InterruptedException {
        if (isComplete(file)) {
            return;
        }
        if (System.currentTimeMillis() - file.toFile().lastModified() < RETRY_AFTER.toMillis()) {
            throw new IOException("an attempt failed less than a day ago");
        }
        Path directory = Objects.requireNonNull(file.getParent());
        createProtected(directory);
        try (FileChannel lock = FileChannel.open(directory.resolve("lock"), CREATE, WRITE)) {
            if (lock.tryLock() == null) {
                throw new IOException("another process is creating an archive in " + directory + "; try again later");
            }
            if (!isComplete(file)) {
                makeRoom(directory);
                write(file, source, Files.createTempDirectory(directory, WORK_PREFIX));
            }
        }
    }

    static boolean isComplete(Path file) {
        return file.toFile().length() > 0;
    }

    /**
     * Whether only this user and root can change or replace the file. An archive is code that the JVM does not verify again.
     *
     * @param real a path without symbolic links
     */
    static boolean isProtected(Path real) throws IOException {
        if (!hasUnixModes(real)) {
            return false;
        }
        for (Path part = real; part != null; part = part.getParent()) {
            int mode = (int) Files.getAttribute(part, "unix:mode");
            boolean trustedOwner = (int) Files.getAttribute(part, "unix:uid") == 0
                    || Files.getOwner(part).getName().equals(System.getProperty("user.name"));
            // In a sticky directory, such as /tmp, users cannot replace each other's entries.
            boolean stickyAncestor = !part.equals(real) && (mode & STICKY) != 0;
            if (!trustedOwner || ((mode & WRITABLE_BY_GROUP_OR_OTHERS) != 0 && !stickyAncestor)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasUnixModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    private static void createProtected(Path directory) throws IOException {
        if (hasUnixModes(directory) && !Files.isDirectory(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        }
        if (!isProtected(directory.toRealPath())) {
            throw new IOException("another user can change " + directory);
        }
    }

    /** Deletes the work of killed processes, and the oldest archives. A JVM that has mapped a deleted archive keeps it. */
    private static void makeRoom(Path directory) throws IOException {
        List<File> entries;
        try (Stream<Path> files = Files.list(directory)) {
            entries = files.map(Path::toFile).toList();
        }
        Stream<File> abandoned =
                entries.stream().filter(entry -> entry.getName().startsWith(WORK_PREFIX));
        Stream<File> old = entries.stream()
                .filter(entry -> entry.getName().endsWith(".jsa"))
                .sorted(Comparator.comparingLong(File::lastModified).reversed())
                .skip(KEPT - 1);
        Stream.concat(abandoned, old).map(File::toPath).forEach(DirectoryTree::delete);
        if (directory.toFile().getUsableSpace() < MIN_FREE_BYTES) {
            throw new IOException(directory + " has less than 1 GiB free");
        }
    }

    private static void write(Path file, Source source, Path work) throws IOException, InterruptedException {
        try {
            Path written = source.writeInto(work);
            Files.setPosixFilePermissions(written, PosixFilePermissions.fromString("rw-r--r--"));
            try (FileChannel channel = FileChannel.open(written, WRITE)) {
                channel.force(true);
            }
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            Files.deleteIfExists(file);
            Files.createFile(file);
            throw e;
        } finally {
            DirectoryTree.delete(work);
        }
    }
}
