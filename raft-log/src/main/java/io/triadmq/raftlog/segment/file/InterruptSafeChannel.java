package io.triadmq.raftlog.segment.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A file channel that survives interrupts. An interrupt during I/O closes a {@link FileChannel} for all threads, so this
 * class reopens the file and retries the operation. The caller keeps its interrupt flag. Thread-safe.
 *
 * <p>An fsync is never retried. An interrupt would hide its error, which Linux reports only once, so the retry would succeed without
 * the bytes. It runs on a second channel, which interrupts do not affect.
 */
public final class InterruptSafeChannel {
    private final Path path;
    private final OpenOption mode;
    private volatile @Nullable FileChannel current;
    private volatile boolean retired;

    /** Opens with the first channel for writing, so that an fsync needs no free file descriptor. Guarded by this. */
    private @Nullable AsynchronousFileChannel forFsync;

    /** The first operation opens the file. */
    public InterruptSafeChannel(Path path, OpenOption mode) {
        this.path = path;
        this.mode = mode;
    }

    /** An I/O operation that is safe to run again. */
    public interface Operation {
        void on(FileChannel channel) throws IOException;
    }

    /** Runs the operation until no interrupt disturbs it. */
    public void run(Operation operation) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                FileChannel channel = open();
                try {
                    operation.on(channel);
                    return;
                } catch (ClosedByInterruptException e) {
                    interrupted |= Thread.interrupted();
                } catch (ClosedChannelException e) {
                    // Another thread was interrupted, or the file was retired: open() tells which.
                    continue;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Writes all of {@code source}. A retry writes the same bytes to the same offset. */
    public void write(long offset, ByteBuffer source) throws IOException {
        int start = source.position();
        run(channel -> {
            source.position(start);
            while (source.hasRemaining()) {
                channel.write(source, offset + source.position() - start);
            }
        });
    }

    /** Fsyncs the content, and the metadata that is needed to read it back. */
    public void force() throws IOException {
        while (true) {
            try {
                // Despite its name, this channel fsyncs on the caller's thread.
                openForFsync().force(false);
                return;
            } catch (ClosedChannelException e) {
                // The fsync has not started: another thread has closed or retired the file.
                continue;
            }
        }
    }

    /** Releases the file descriptors. The next operation reopens the file. */
    public synchronized void close() throws IOException {
        try (var _ = forFsync) {
            FileChannel channel = current;
            if (channel != null) {
                channel.close();
            }
        }
    }

    /** Closes permanently. Operations in flight and later ones throw {@link SegmentRetiredException}. */
    public void retire() throws IOException {
        retired = true;
        close();
    }

    private FileChannel open() throws IOException {
        FileChannel channel = current;
        if (channel != null && channel.isOpen()) {
            return channel;
        }
        synchronized (this) {
            requireNotRetired();
            channel = current;
            if (channel == null || !channel.isOpen()) {
                if (mode == StandardOpenOption.WRITE) {
                    openForFsync();
                }
                channel = FileChannel.open(path, mode);
                current = channel;
            }
            return channel;
        }
    }

    private synchronized AsynchronousFileChannel openForFsync() throws IOException {
        requireNotRetired();
        AsynchronousFileChannel channel = forFsync;
        if (channel == null || !channel.isOpen()) {
            channel = AsynchronousFileChannel.open(path, mode);
            forFsync = channel;
        }
        return channel;
    }

    private void requireNotRetired() throws SegmentRetiredException {
        if (retired) {
            throw new SegmentRetiredException(String.valueOf(path.getFileName()));
        }
    }
}
