package io.triadmq.testing.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A disk with delays and I/O errors. Each operation on a {@link #path}, or on a path derived from it, first calls a {@link Fault},
 * which may block or fail. The disk also knows which files have bytes that no fsync has covered. Thread-safe.
 *
 * <p>As on Linux, the bytes of a failed fsync stay readable and count as written: a later fsync does not store them, unless they
 * are written again.
 */
public final class FaultyDisk {
    /** What is about to be done with a file. */
    public enum Operation {
        READ,
        WRITE,
        FORCE,
        /** Creates, renames, links or deletes a name. */
        NAME
    }

    /** Called before each operation, on the thread that wants it. */
    public interface Fault {
        void before(Operation operation, Path file) throws IOException;
    }

    private static final int BLOCK = 4096;

    private final DiskMount mount = new DiskMount(new Model());
    private final Map<String, Range> unforced = new ConcurrentHashMap<>();
    private final Map<String, Range> lost = new ConcurrentHashMap<>();
    /** Name and number of each block that cannot be read. */
    private final Set<String> unreadable = ConcurrentHashMap.newKeySet();

    private volatile Fault fault = (operation, file) -> {};

    /** The same file, seen through this disk. */
    public Path path(Path real) {
        return mount.wrap(real);
    }

    /** From now on. */
    public void setFault(Fault newFault) {
        fault = newFault;
    }

    public void heal() {
        fault = (operation, file) -> {};
    }

    /** The bytes of a file from {@code from} to {@code to}, perhaps with some between that are not meant. */
    private record Range(long from, long to) {
        Range with(Range other) {
            return new Range(Math.min(from, other.from), Math.max(to, other.to));
        }

        /** What is left of it when another one is taken away, beginning in front; null for nothing. */
        @Nullable
        Range without(Range other) {
            boolean overlaps = other.from <= from && other.to > from;
            return overlaps && other.to >= to ? null : overlaps ? new Range(other.to, to) : this;
        }
    }

    /**
     * From now on the blocks that hold these bytes of a file cannot be read. As with Linux, such a block takes only a write
     * that covers it, and then it is like new: for any other the rest of it would have to be read.
     */
    public void spoil(Path file, long from, long to) {
        for (long block = from / BLOCK; block * BLOCK < to; block++) {
            unreadable.add(file + " " + block);
        }
    }

    private void reading(Path file, long at, long bytes) throws IOException {
        for (long block = at / BLOCK; block * BLOCK < at + bytes; block++) {
            if (unreadable.contains(file + " " + block)) {
                throw new IOException("Input/output error");
            }
        }
    }

    private void cover(Path file, long from, long to) throws IOException {
        for (long block = from / BLOCK; block * BLOCK < to; block++) {
            if (block * BLOCK < from || (block + 1) * BLOCK > to) {
                reading(file, block * BLOCK, 1);
            }
            unreadable.remove(file + " " + block);
        }
    }

    /** Whether bytes were written to the file that no force has brought to disk. */
    public boolean isUnforced(Path file) {
        return unforced.containsKey(file.toString()) || lost.containsKey(file.toString());
    }

    private final class Model implements DiskModel {
        @Override
        public FileChannel open(Path file, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
                throws IOException {
            return new DiskChannel(FileChannel.open(file, options, attributes), new FaultyFile(file), false);
        }

        @Override
        public void create(String verb, Path path, Step create) throws IOException {
            changeName(path, create);
        }

        @Override
        public void delete(Path path, Step delete) throws IOException {
            changeName(path, delete);
        }

        @Override
        public void rename(Path source, Path target, Step rename) throws IOException {
            changeName(target, rename);
        }

        private void changeName(Path path, Step change) throws IOException {
            fault.before(Operation.NAME, path);
            change.run();
        }

        @Override
        public Path parse(Path real) {
            return path(real);
        }
    }

    private final class FaultyFile implements DiskModel.OpenFile {
        private final Path file;

        FaultyFile(Path file) {
            this.file = file;
        }

        @Override
        public void beforeRead(long offset, long count) throws IOException {
            fault.before(Operation.READ, file);
            reading(file, offset, count);
        }

        @Override
        public long write(long offset, long count, DiskModel.Call<Long> write) throws IOException {
            beforeWrite(new Range(offset, offset + count));
            return write.run();
        }

        @Override
        public void truncate(long size, DiskModel.Step truncate) throws IOException {
            beforeWrite(new Range(size, size));
            truncate.run();
        }

        private void beforeWrite(Range range) throws IOException {
            fault.before(Operation.WRITE, file);
            cover(file, range.from(), range.to());
            unforced.merge(file.toString(), range, Range::with);
            lost.computeIfPresent(file.toString(), (name, before) -> before.without(range));
        }

        @Override
        public void fsync(DiskModel.Step fsync) throws IOException {
            try {
                fault.before(Operation.FORCE, file);
            } catch (IOException e) {
                Range range = unforced.remove(file.toString());
                if (range != null) {
                    lost.merge(file.toString(), range, Range::with);
                }
                throw e;
            }
            fsync.run();
            unforced.remove(file.toString());
        }
    }
}
