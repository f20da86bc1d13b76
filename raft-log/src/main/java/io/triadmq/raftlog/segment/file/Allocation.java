package io.triadmq.raftlog.segment.file;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Reserves disk blocks for a file, so that a full disk is noticed here and not when a reserved byte is written. New
 * blocks read as zeros. Asks the file system to do so at once ({@code posix_fallocate}, or {@code F_PREALLOCATE} on
 * macOS); where that does not work zeros are written.
 */
public final class Allocation {
    private static final int O_RDONLY = 0;
    private static final int O_WRONLY = 1;
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;
    private static final int ENXIO = 6;
    private static final int ENOSPC = 28;
    private static final int EDQUOT = 122;
    private static final int F_PREALLOCATE = 42;
    private static final int F_ALLOCATEALL = 4;
    private static final int F_PEOFPOSMODE = 3;
    private static final int CHUNK = 1 << 20;
    private static final @Nullable LibC LIBC = SystemLibC.find().orElse(null);

    private Allocation() {}

    /** Answer of {@link #nextData} when only unwritten space follows. */
    public static final long NO_DATA = -1;

    private static final long UNSUPPORTED = -2;

    /**
     * Extends the existing file to {@code bytes} with blocks reserved; bytes already in it stay. Not forced.
     *
     * @throws IOException disk full, among others; the file may then have any length
     */
    public static void reserve(Path file, long bytes) throws IOException {
        reserve(LIBC, file, bytes);
    }

    static void reserve(@Nullable LibC libc, Path file, long bytes) throws IOException {
        int error = libc == null ? -1 : fallocate(libc, file, bytes);
        if (error == ENOSPC || error == EDQUOT) {
            throw new IOException("cannot allocate " + bytes + " bytes for segment " + file + ": "
                    + (error == ENOSPC ? "no space left on device" : "disk quota exceeded"));
        }
        if (error != 0) {
            appendZeros(file, bytes);
        }
    }

    private static int fallocate(LibC libc, Path file, long bytes) throws IOException {
        int descriptor = libc.open(file, O_WRONLY);
        if (descriptor < 0) {
            return -1;
        }
        try {
            return libc.isMacOs()
                    ? preallocate(libc, descriptor, file, bytes)
                    : libc.posixFallocate(descriptor, 0, bytes);
        } finally {
            libc.close(descriptor);
        }
    }

    /** Returns 0, or -1 if macOS did not reserve all blocks. Writing zeros then finds the cause. */
    private static int preallocate(LibC libc, int descriptor, Path file, long bytes) throws IOException {
        // The request is a struct fstore: flags, position mode, offset, length, and the bytes that were allocated.
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw");
                Arena arena = Arena.ofConfined()) {
            long missing = bytes - opened.length();
            if (missing <= 0) {
                return 0;
            }
            MemorySegment request = arena.allocate(32, Long.BYTES);
            request.set(JAVA_INT, 0, F_ALLOCATEALL);
            request.set(JAVA_INT, 4, F_PEOFPOSMODE);
            request.set(JAVA_LONG, 16, missing);
            if (libc.fcntl(descriptor, F_PREALLOCATE, request) == -1 || request.get(JAVA_LONG, 24) < missing) {
                return -1;
            }
            opened.setLength(bytes);
            return 0;
        }
    }

    /**
     * Where the next written byte may be, {@link #NO_DATA} when the file system knows that there is none. Saves reading
     * the reserved rest of a segment; answers {@code offset} itself where that cannot be asked.
     */
    public static long nextData(Path file, long offset) {
        return nextData(LIBC, file, offset);
    }

    static long nextData(@Nullable LibC libc, Path file, long offset) {
        long found = seek(libc, file, offset, SEEK_DATA);
        return found == UNSUPPORTED ? offset : found;
    }

    /**
     * Where unwritten space begins again behind written bytes at {@code offset}, at the latest the end of the file;
     * {@link Long#MAX_VALUE} where that cannot be asked.
     */
    public static long nextHole(Path file, long offset) {
        long found = seek(LIBC, file, offset, SEEK_HOLE);
        return found < 0 ? Long.MAX_VALUE : found;
    }

    /** Asks only Linux. macOS swaps the two constants, and a wrong answer would hide entries from recovery. */
    private static long seek(@Nullable LibC libc, Path file, long offset, int what) {
        if (libc == null || libc.isMacOs()) {
            return UNSUPPORTED;
        }
        int descriptor = libc.open(file, O_RDONLY);
        if (descriptor < 0) {
            return UNSUPPORTED;
        }
        try {
            long found = libc.lseek(descriptor, offset, what);
            if (found >= 0) {
                return found;
            }
            return found == -ENXIO ? NO_DATA : UNSUPPORTED;
        } finally {
            libc.close(descriptor);
        }
    }

    /** Fallback, also for file systems that refuse the call. Bytes below the present length are taken as allocated. */
    static void appendZeros(Path file, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocateDirect(CHUNK);
            for (long at = channel.size(); at < bytes; at += zeros.limit()) {
                zeros.clear().limit((int) Math.min(CHUNK, bytes - at));
                for (long to = at; zeros.hasRemaining(); ) {
                    to += channel.write(zeros, to);
                }
            }
        } catch (IOException e) {
            throw new IOException("cannot allocate " + bytes + " bytes for segment " + file + ": " + e.getMessage(), e);
        }
    }
}
