package io.triadmq.raftlog.jraft.admission;

import io.triadmq.raftlog.jraft.base.DurableText;
import io.triadmq.raftlog.segment.file.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells a power cut from a killed process. The file {@code unsynced} exists while the log may have acknowledged entries
 * that are not fsynced, and holds the kernel's boot id. A killed process leaves such entries in the page cache, so they
 * are lost only if the file is still there and the boot id has changed. An unknown boot id counts as changed.
 *
 * <p>Used by the thread that starts or stops the replica.
 *
 * <p>The boot id comes from {@code /proc/sys/kernel/random/boot_id}, and a clean stop fsyncs the log and deletes the
 * file. A system without a boot id, such as macOS, thus treats every unclean stop as a power cut. So does a node after
 * a failed fsync, and a container that was killed and starts on another machine.
 */
public final class BootMarker {
    public static final String FILE = "unsynced";

    /** Names another file to read the boot id from; for tests that simulate a reboot. */
    private static final String BOOT_ID_PROPERTY = "triad.bootIdFile";

    private static final String UNKNOWN = "";

    private final Path file;
    private final Path bootIdFile;

    public BootMarker(Path directory) {
        this(
                directory,
                directory
                        .getFileSystem()
                        .getPath(System.getProperty(BOOT_ID_PROPERTY, "/proc/sys/kernel/random/boot_id")));
    }

    public BootMarker(Path directory, Path bootIdFile) {
        this.file = directory.resolve(FILE);
        this.bootIdFile = bootIdFile;
    }

    /** Whether the last process may have lost entries that it had acknowledged. */
    public boolean showsPowerCut() throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        String bootId = bootId();
        return bootId.equals(UNKNOWN) || !bootId.equals(read(file));
    }

    /** Call before the node acknowledges an entry that is not fsynced. Durable when it returns. */
    public void set() throws IOException {
        DurableText.replace(file, bootId());
    }

    /** Call when the whole log is fsynced. Durable when it returns. */
    public void clear() throws IOException {
        Directories.deleteDurably(file);
    }

    /** Call after a failed fsync: the kernel may drop the unwritten pages without a reboot. */
    public void invalidate() throws IOException {
        if (Files.exists(file)) {
            Files.writeString(file, UNKNOWN);
        }
    }

    /** False on macOS and Windows, where every marker shows a power cut. */
    public boolean hasBootId() {
        return !bootId().equals(UNKNOWN);
    }

    private String bootId() {
        try {
            return read(bootIdFile);
        } catch (IOException notLinux) {
            return UNKNOWN;
        }
    }

    private static String read(Path path) throws IOException {
        return Files.readString(path, StandardCharsets.ISO_8859_1).trim();
    }
}
