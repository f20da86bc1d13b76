package io.triadmq.raftlog.jvm;

/** The JVM denies or lacks {@code sun.misc.Unsafe}, so no store can be opened. The message is one line that names the remedy. */
public final class UnsafeUnavailableException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    UnsafeUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
