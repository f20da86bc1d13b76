package io.triadmq.testing.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A disk that keeps only what a real one promises: the bytes that were written before an fsync of their file began, and the names
 * that an fsync of their directory covered. At a power cut, each other sector and name survives or not, by the seed. Thread-safe.
 *
 * <p>Give the code under test a path below {@link #root}. After {@link #cutPower} or {@link #killProcess}, every write fails. Close the
 * code under test, call {@link #restart}, and start it on the new {@link #root}. The old paths stay dead, so a thread that has outlived
 * its process changes nothing.
 *
 * <p>The disk lies below all classes of the product, so it also shows a bug in a class that calls fsync. After a power
 * cut, each sector of 512 bytes, and each length, is as it was at some moment since the last fsync. A rename is atomic,
 * and the changes of one name keep their order. The machine gets a new boot id. After a mere kill, the next process
 * sees the unsynced changes, and a later power cut can still take them. The failing operation may hang first, so that
 * other threads can overtake it.
 *
 * <p>RocksDB's writes are durable at once, but it loses its memtables, because it runs without a write-ahead log. The
 * disk tears no sector, and every fsync is honest. It does not see the content of the merged key files, which are a
 * cache.
 */
public final class ForgetfulDisk implements Closeable {
    private static final int TRACE_LINES = 40;

    /** Changes the real files, and tells the tree. */
    interface Operation<T> {
        T run(InodeTree tree) throws IOException;
    }

    private final Path realRoot;
    private final Path bootIdFile;
    private final Random random;
    private final Deque<String> trace = new ArrayDeque<>();
    private InodeTree tree;
    private InodeTree.@Nullable Image image;
    private volatile DiskProcess process = new DiskProcess(this);
    private volatile boolean on = true;
    private volatile Runnable beforeOperation = () -> {};
    private volatile Runnable duringFsync = () -> {};

    /** Keeps its files below {@code directory}. */
    public ForgetfulDisk(Path directory, long seed) throws IOException {
        realRoot = Files.createDirectories(directory.resolve("disk")).toRealPath();
        bootIdFile = directory.resolve("boot-id");
        random = new Random(seed);
        tree = boot();
    }

    private InodeTree boot() throws IOException {
        Files.deleteIfExists(bootIdFile);
        Files.writeString(bootIdFile, Long.toHexString(random.nextLong()));
        return new InodeTree(realRoot);
    }

    public Path root() {
        return process.wrap(realRoot);
    }

    /** The same file past the disk, for a test that corrupts or deletes it. Such a change is durable at once. */
    public static Path real(Path path) {
        return DiskMount.real(path);
    }

    public boolean isOn() {
        return on;
    }

    /** The hook runs before each write, change of a name, and end of an fsync. Other threads can use the disk meanwhile. */
    public void beforeOperation(Runnable hook) {
        beforeOperation = hook;
    }

    /** The hook runs inside each fsync, which does not cover what is written meanwhile. */
    public void duringFsync(Runnable hook) {
        duringFsync = hook;
    }

    public void cutPower() {
        cutPower(() -> Survival.draw(random));
    }

    private synchronized void cutPower(Supplier<Survival> survival) {
        on = false;
        note("POWER CUT");
        try {
            image = tree.afterPowerCut(survival);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void cutPowerLosingAllUnsynced() {
        cutPower(() -> new Survival(random, 0));
    }

    /** The next process sees all unsynced changes, and a later power cut can still take them. */
    public synchronized void killProcess() {
        on = false;
        note("KILL");
    }

    /** RocksDB must be closed. */
    public synchronized void restart() throws IOException {
        process.close();
        if (image != null) {
            tree.close();
            deleteTree(realRoot);
            for (Path directory : image.directories()) {
                Files.createDirectory(directory);
            }
            for (Map.Entry<Path, byte[]> file : image.files().entrySet()) {
                Files.write(file.getKey(), file.getValue(), StandardOpenOption.CREATE_NEW);
            }
            image = null;
            tree = boot();
        }
        process = new DiskProcess(this);
        on = true;
    }

    /** Puts an empty disk in this one's place. RocksDB must be closed. */
    public synchronized void wipe() throws IOException {
        note("WIPE");
        image = new InodeTree.Image(List.of(realRoot), Map.of());
        restart();
    }

    private static void deleteTree(Path root) throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** A path made from text, such as a setting, belongs to the current process. So a test can restart a broker from its old settings. */
    Path parse(Path path) {
        return path.endsWith("kernel/random/boot_id") ? bootIdFile : process.wrap(path);
    }

    boolean holds(Path path) {
        return real(path).startsWith(realRoot);
    }

    /** Runs an operation at which the power can fail. */
    <T> T change(DiskProcess caller, String verb, Path path, Operation<T> operation) throws IOException {
        beforeOperation.run();
        return access(caller, inodes -> {
            T result = operation.run(inodes);
            note(verb + " " + realRoot.relativize(real(path)));
            return result;
        });
    }

    synchronized <T> T access(DiskProcess caller, Operation<T> operation) throws IOException {
        if (!on || !caller.equals(process)) {
            throw new IOException("the test has ended this process");
        }
        return operation.run(tree);
    }

    void fsync(DiskProcess caller, Path path, Inode inode) throws IOException {
        Runnable end = access(caller, inodes -> inodes.beginFsync(inode));
        duringFsync.run();
        change(caller, "fsync", path, inodes -> {
            end.run();
            return inode;
        });
    }

    private void note(String line) {
        if (!line.equals(trace.peekLast())) {
            trace.add(line);
        }
        if (trace.size() > TRACE_LINES) {
            trace.remove();
        }
    }

    /** The last operations, for the report of a failure. */
    public synchronized String trace() {
        return realRoot + ":\n  " + String.join("\n  ", trace);
    }

    @Override
    public synchronized void close() throws IOException {
        on = false;
        process.close();
        tree.close();
    }
}
