package io.triadmq.chaos.workload.base;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Waits for the last messages of a workload. The checkers report a message that has not arrived as lost, so this wait
 * must not end because the machine is slow. It gives up only after a whole timeout in which the backlog has not shrunk.
 */
public final class Drain {
    private static final long POLL_MILLIS = 100;

    /** If a poll takes longer, this JVM has stalled, and its consumers with it. The rest of that time does not count. */
    private static final long LONGEST_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Counts the messages that are still expected. */
    public interface Backlog<E extends Exception> {
        long size() throws E;
    }

    private Drain() {}

    /** Returns when the backlog is empty, or has not shrunk for {@code timeout}. */
    public static <E extends Exception> void await(Duration timeout, Backlog<E> backlog)
            throws E, InterruptedException {
        await(timeout, backlog, () -> true);
    }

    /** @param quiet whether unexpected messages, such as duplicates, have had their time to arrive too */
    public static <E extends Exception> void await(Duration timeout, Backlog<E> backlog, BooleanSupplier quiet)
            throws E, InterruptedException {
        await(timeout, backlog, quiet, System::nanoTime);
    }

    static <E extends Exception> void await(
            Duration timeout, Backlog<E> backlog, BooleanSupplier quiet, LongSupplier clock)
            throws E, InterruptedException {
        long smallest = Long.MAX_VALUE;
        long waited = 0;
        long lastPoll = clock.getAsLong();
        while (true) {
            long size = backlog.size();
            long now = clock.getAsLong();
            waited = size < smallest ? 0 : waited + Math.min(now - lastPoll, LONGEST_POLL_NANOS);
            smallest = Math.min(smallest, size);
            lastPoll = now;
            if ((size == 0 && quiet.getAsBoolean()) || waited >= timeout.toNanos()) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
