package io.triadmq.testing.disk;

import io.triadmq.testing.disk.DiskModel.Call;
import io.triadmq.testing.disk.DiskModel.OpenFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;

/** An open file or directory of a {@link DiskMount}. It refuses the calls whose writes the {@link DiskModel} would not see. */
final class DiskChannel extends FileChannel {
    private final FileChannel real;
    private final OpenFile file;
    private final boolean syncsWrites;

    /** @param syncsWrites whether an fsync follows each write */
    DiskChannel(FileChannel real, OpenFile file, boolean syncsWrites) {
        this.real = real;
        this.file = file;
        this.syncsWrites = syncsWrites;
    }

    /** An interrupt closes the real channel, and the caller must then find this one closed too. */
    private <T> T call(Call<T> call) throws IOException {
        try {
            return call.run();
        } finally {
            if (!real.isOpen()) {
                close();
            }
        }
    }

    private long writeAt(long offset, long count, Call<Long> write) throws IOException {
        long written = file.write(offset, count, () -> call(write));
        if (syncsWrites) {
            force(true);
        }
        return written;
    }

    private <T> T readAt(long offset, long count, Call<T> read) throws IOException {
        file.beforeRead(offset, count);
        return call(read);
    }

    private static long remaining(ByteBuffer[] buffers, int first, int count) {
        return Arrays.stream(buffers, first, first + count)
                .mapToLong(ByteBuffer::remaining)
                .sum();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        file.truncate(size, () -> call(() -> real.truncate(size)));
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        size(); // Fails on a closed channel or an interrupted thread, as a real fsync does.
        file.fsync(() -> call(() -> {
            real.force(metadata);
            return real;
        }));
    }

    /** Leaves out the real fsync, which an interrupt would end. */
    void forceInModel() throws IOException {
        if (!real.isOpen()) {
            close();
            throw new ClosedChannelException();
        }
        file.fsync(() -> {});
    }

    @Override
    protected void implCloseChannel() throws IOException {
        real.close();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        call(() -> real.position(position));
        return this;
    }

    @Override
    public long position() throws IOException {
        return call(real::position);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return (int) writeAt(position(), source.remaining(), () -> (long) real.write(source));
    }

    @Override
    public int write(ByteBuffer source, long offset) throws IOException {
        return (int) writeAt(offset, source.remaining(), () -> (long) real.write(source, offset));
    }

    @Override
    public long write(ByteBuffer[] sources, int first, int count) throws IOException {
        return writeAt(position(), remaining(sources, first, count), () -> real.write(sources, first, count));
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return readAt(position(), target.remaining(), () -> real.read(target));
    }

    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
        return readAt(offset, target.remaining(), () -> real.read(target, offset));
    }

    @Override
    public long read(ByteBuffer[] targets, int first, int count) throws IOException {
        return readAt(position(), remaining(targets, first, count), () -> real.read(targets, first, count));
    }

    @Override
    public long size() throws IOException {
        return call(real::size);
    }

    @Override
    public FileLock lock(long offset, long size, boolean shared) throws IOException {
        return call(() -> real.lock(offset, size, shared));
    }

    @Override
    public FileLock tryLock(long offset, long size, boolean shared) throws IOException {
        return call(() -> real.tryLock(offset, size, shared));
    }

    @Override
    public long transferTo(long offset, long count, WritableByteChannel target) throws IOException {
        return readAt(offset, count, () -> real.transferTo(offset, count, target));
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long offset, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long offset, long size) {
        throw new UnsupportedOperationException();
    }
}
