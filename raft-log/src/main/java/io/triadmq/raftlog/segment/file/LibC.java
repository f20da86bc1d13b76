package io.triadmq.raftlog.segment.file;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/** The functions of the C library that {@link Allocation} needs, on a 64-bit Linux or macOS. Each returns what it does in C, unless noted. */
interface LibC {
    /** True on macOS, false on Linux. */
    boolean isMacOs();

    int open(Path file, int flags);

    /** Returns 0 or the error number. Only Linux has this function. */
    int posixFallocate(int descriptor, long offset, long length);

    /** Returns the new offset, or the negated error number. */
    long lseek(int descriptor, long offset, int whence);

    int fcntl(int descriptor, int command, MemorySegment argument);

    void close(int descriptor);
}
