package io.triadmq.raftlog.segment.file;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Optional;

/** Calls the C library of this machine through the foreign function API. Thread-safe. */
final class SystemLibC implements LibC {
    /** The JVM saves {@code errno} here right after a call, because its own next call into C may change it. */
    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();

    /** The charset in which the JDK itself passes file names to the system. */
    private static final Charset FILE_NAMES = Charset.forName(System.getProperty("sun.jnu.encoding"));

    /** {@code open} and {@code fcntl} are variadic after two arguments. Apple's ARM processors pass the others on the stack. */
    private static final Linker.Option VARIADIC = Linker.Option.firstVariadicArg(2);

    private final boolean macOs;
    private final MethodHandle open = link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), VARIADIC);
    private final MethodHandle close = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private SystemLibC(boolean macOs) {
        this.macOs = macOs;
    }

    /** Empty on other systems than a 64-bit Linux or macOS. */
    static Optional<LibC> find() {
        String system = System.getProperty("os.name");
        boolean macOs = system.equals("Mac OS X");
        boolean supported = (macOs || system.equals("Linux")) && ADDRESS.byteSize() == Long.BYTES;
        return supported ? Optional.of(new SystemLibC(macOs)) : Optional.empty();
    }

    @Override
    public boolean isMacOs() {
        return macOs;
    }

    @Override
    public int open(Path file, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(JAVA_BYTE, (file + "\0").getBytes(FILE_NAMES));
            return (int) call(open, name, flags);
        }
    }

    @Override
    public int posixFallocate(int descriptor, long offset, long length) {
        return (int) call(Linux.POSIX_FALLOCATE, descriptor, offset, length);
    }

    @Override
    public long lseek(int descriptor, long offset, int whence) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            long found = (long) call(Linux.LSEEK, state, descriptor, offset, whence);
            return found >= 0 ? found : -state.get(JAVA_INT, CALL_STATE.byteOffset(PathElement.groupElement("errno")));
        }
    }

    @Override
    public int fcntl(int descriptor, int command, MemorySegment argument) {
        return (int) call(MacOs.FCNTL, descriptor, command, argument);
    }

    @Override
    public void close(int descriptor) {
        call(close, descriptor);
    }

    /** A holder class, so that a system links only the functions that it calls. */
    private static final class Linux {
        static final MethodHandle POSIX_FALLOCATE =
                link("posix_fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
        static final MethodHandle LSEEK = link(
                "lseek",
                FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT),
                Linker.Option.captureCallState("errno"));
    }

    private static final class MacOs {
        static final MethodHandle FCNTL =
                link("fcntl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS), VARIADIC);
    }

    @SuppressWarnings("restricted") // The launch scripts and the testkit's page enable native access.
    private static MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    /** Boxes its arguments, which is cheap beside the few system calls per segment. */
    private static Object call(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws no checked exception", e);
        }
    }
}
