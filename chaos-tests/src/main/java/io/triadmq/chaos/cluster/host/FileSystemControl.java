package io.triadmq.chaos.cluster.host;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;

/** Freezes, thaws and shuts down a mounted file system with ioctl calls. Needs Linux and root. */
final class FileSystemControl {
    /** {@code _IOR('X', 125, __u32)}: ext4, XFS and f2fs stop at once. */
    private static final long SHUTDOWN = 0x8004587dL;
    /** Shuts down without flushing data or journal, so writes that were not fsynced are lost. */
    private static final int WITHOUT_LOG_FLUSH = 2;
    /** {@code _IOWR('X', 119, int)} and {@code _IOWR('X', 120, int)}. */
    private static final long FREEZE = 0xc0045877L;

    private static final long THAW = 0xc0045878L;
    private static final int NOT_FROZEN = 22;

    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final Linker.Option ERRNO = Linker.Option.captureCallState("errno");
    private static final Linker.Option VARIADIC = Linker.Option.firstVariadicArg(2);
    private static final MethodHandle OPEN =
            link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), ERRNO, VARIADIC);
    private static final MethodHandle IOCTL =
            link("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS), ERRNO, VARIADIC);
    private static final MethodHandle CLOSE = link("close", FunctionDescriptor.ofVoid(JAVA_INT));

    private FileSystemControl() {}

    /**
     * Ends a mounted file system as a power cut would: nothing more is written, every further use fails with an input
     * or output error. It can only be unmounted and mounted again.
     */
    static void shutDown(Path point) throws IOException {
        check(ioctl(point, SHUTDOWN, WITHOUT_LOG_FLUSH), "shut down", point);
    }

    /** Flushes the file system, and blocks all writers until {@link #thaw}. */
    static void freeze(Path point) throws IOException {
        check(ioctl(point, FREEZE, 0), "freeze", point);
    }

    /** Unblocks writers. Does nothing if the file system is not frozen. */
    static void thaw(Path point) throws IOException {
        int error = ioctl(point, THAW, 0);
        if (error != NOT_FROZEN) {
            check(error, "thaw", point);
        }
    }

    private static void check(int error, String action, Path point) throws IOException {
        if (error != 0) {
            throw new IOException("cannot " + action + " the file system at " + point + ": errno " + error);
        }
    }

    /** Returns 0, or the error number of the call that failed. */
    private static int ioctl(Path point, long request, int argument) {
        byte[] name = (point + "\0").getBytes(Charset.forName(System.getProperty("sun.jnu.encoding")));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            int descriptor = (int) OPEN.invokeExact(state, arena.allocateFrom(JAVA_BYTE, name), 0);
            if (descriptor < 0) {
                return errno(state);
            }
            int result = (int) IOCTL.invokeExact(state, descriptor, request, arena.allocateFrom(JAVA_INT, argument));
            CLOSE.invokeExact(descriptor);
            return result < 0 ? errno(state) : 0;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call the C library", e);
        }
    }

    private static int errno(MemorySegment state) {
        return state.get(JAVA_INT, CALL_STATE.byteOffset(PathElement.groupElement("errno")));
    }

    @SuppressWarnings("restricted") // bin/triad enables native access.
    private static MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }
}
