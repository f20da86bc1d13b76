package io.triadmq.raftlog.jvm;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;

/**
 * Checks that this JVM allows the memory access of {@code sun.misc.Unsafe}, which an option can deny.
 *
 * <p>JRaft needs protobuf 3, which fails when the access is denied. The broker also uses {@code Unsafe}
 * through JCTools and Protostuff. Each of these libraries fails in a static initializer, with an error that names no remedy, and
 * only after the store has been opened. So a program calls {@link #require} before it touches a store. Thread-safe.
 */
public final class UnsafeAccess {
    private UnsafeAccess() {}

    /** @throws UnsafeUnavailableException with the remedy in its message */
    public static void require() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            // Only a call gives the answer, because the default differs between JDKs.
            var unused = unsafe.getMethod("arrayBaseOffset", Class.class).invoke(instance.get(null), byte[].class);
        } catch (InvocationTargetException denied) {
            throw new UnsafeUnavailableException(
                    "this JVM denies the use of sun.misc.Unsafe, which TriadMQ's store needs;"
                            + " start Java with --sun-misc-unsafe-memory-access=allow, and remove any option that sets"
                            + " it to deny",
                    denied);
        } catch (ReflectiveOperationException missing) {
            throw new UnsafeUnavailableException(
                    "this JVM lacks the memory access of sun.misc.Unsafe, which TriadMQ's store needs;"
                            + " use Java 25 with the module jdk.unsupported",
                    missing);
        }
    }
}
