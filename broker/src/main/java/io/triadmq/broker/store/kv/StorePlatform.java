package io.triadmq.broker.store.kv;

import io.triadmq.raftlog.segment.file.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Checks that this machine can hold a store, and loads RocksDB's native library. Thread-safe. */
public final class StorePlatform {
    private static final boolean WINDOWS = System.getProperty("os.name").startsWith("Windows");
    private static final String COPY_PREFIX = "triadmq-rocksdb-";

    /** A younger copy of the library may belong to a process that has not loaded it yet. */
    private static final Duration LOAD_TIME = Duration.ofMinutes(10);

    private static final StorePlatform LOCAL = new StorePlatform(StorePlatform::loadRocksDb);

    private final Runnable loadLibrary;

    /** RocksDB does not recover from a failed link, so later calls report the first failure. */
    private @Nullable UnsatisfiedLinkError failure;

    StorePlatform(Runnable loadLibrary) {
        this.loadLibrary = loadLibrary;
    }

    /** Throws an {@link IllegalStateException} that names what this machine lacks, if anything. */
    public static void require() {
        LOCAL.check();
    }

    /** Throws an {@link IllegalStateException} if a power cut could corrupt a store on this system. */
    public static void requireDurable() {
        requireDurable(Directories.CAN_FSYNC);
    }

    static void requireDurable(boolean canFsyncDirectories) {
        if (!canFsyncDirectories) {
            throw new IllegalStateException("on Windows, Java cannot fsync a directory, so a broker runs only with"
                    + " developmentMode=true; for data that you must keep, use WSL 2 or a Linux container");
        }
    }

    /**
     * The scripts set {@code ROCKSDB_SHAREDLIB_DIR} for a server, and {@code triad.native.dir} for any program when the temporary
     * directory is mounted noexec.
     *
     * <p>Processes can share the directory, and RocksDB always uses the same file name. A process crashes if another one replaces
     * the file that it is loading, so each process unpacks into a subdirectory of its own.
     */
    private static void loadRocksDb() {
        String named = System.getenv("ROCKSDB_SHAREDLIB_DIR");
        String fallback = WINDOWS ? System.getProperty("java.io.tmpdir") : null;
        String shared = System.getProperty("triad.native.dir", named != null && !named.isEmpty() ? named : fallback);
        if (shared != null && RocksDB.rocksdbVersion() == null) {
            try {
                Path own = Files.createTempDirectory(Path.of(shared), COPY_PREFIX);
                try {
                    NativeLibraryLoader.getInstance().loadLibrary(own.toString());
                } finally {
                    if (WINDOWS) {
                        deleteOlderCopies(own);
                    } else {
                        Directories.delete(own);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot unpack RocksDB's native library into " + shared + ": " + e, e);
            }
        }
        RocksDB.loadLibrary();
    }

    /** Windows does not delete a loaded library, so each process leaves 10 MB behind, and a later process deletes them. */
    static void deleteOlderCopies(Path own) throws IOException {
        Instant limit = Files.getLastModifiedTime(own).toInstant().minus(LOAD_TIME);
        try (DirectoryStream<Path> copies =
                Files.newDirectoryStream(Objects.requireNonNull(own.getParent()), COPY_PREFIX + "*")) {
            for (Path copy : copies) {
                try {
                    if (Files.isDirectory(copy, LinkOption.NOFOLLOW_LINKS)
                            && Files.getLastModifiedTime(copy).toInstant().isBefore(limit)) {
                        Directories.delete(copy);
                    }
                } catch (IOException | UncheckedIOException inUse) {
                    // The copy's process still runs, or another process is deleting the copy.
                }
            }
        }
    }

    synchronized void check() {
        if (failure == null) {
            try {
                loadLibrary.run();
                return;
            } catch (UnsatisfiedLinkError e) {
                failure = e;
            }
        }
        String cause = String.valueOf(failure.getMessage());
        String advice = cause.contains("libstdc++")
                ? "install libstdc++ from GCC 6 or newer (on Alpine: apk add libstdc++)"
                : WINDOWS
                        ? "use a JDK for x86-64, and install the Microsoft Visual C++ Redistributable"
                        : "if its directory is mounted noexec, set ROCKSDB_SHAREDLIB_DIR to another one";
        throw new IllegalStateException("cannot load RocksDB's native library: " + cause + "; " + advice);
    }
}
