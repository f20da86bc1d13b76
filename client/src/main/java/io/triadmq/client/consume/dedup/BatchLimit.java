package io.triadmq.client.consume.dedup;

import io.triadmq.client.BatchingListener;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.client.internal.batch.StallGuard;
import io.triadmq.client.internal.sql.SqlConflicts;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.env.Environment;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Decides how many messages of a listener share a database transaction. Applications use {@link
 * OnceListener#batched()}; this class is public for frameworks.
 *
 * <p>An <i>effect</i> is the listener's work for one message. A <i>mark</i> is the row which records that the effect
 * has run.
 *
 * <p>A transaction begins no further effect after the time limit. It must then delete the marks of its other messages,
 * so the size aims at half of the limit. After a failure the size shrinks, and stays small for 10 times as long as the
 * failed transaction took. Effects that deadlock in large batches thus lose about a tenth of the time. Thread-safe.
 */
public final class BatchLimit {
    /** How long the effects of one transaction may take by default. */
    public static final Duration DEFAULT_TIME = Duration.ofMillis(250);

    /** How long the last effect may outlast the time limit. Well above the waits for other batches, and for a deadlock's detection. */
    private static final Duration DEFAULT_GRACE = Duration.ofSeconds(5);

    /** Small, because nothing is known about the effects yet. */
    private static final int FIRST_SIZE = 32;

    private static final int SHRINK_FACTOR = 4;
    private static final int PAUSE_FACTOR = 10;

    /** How often the transaction of a single message runs before a transient error counts as the message's failure. */
    private static final int TRIES_ALONE = 5;

    /** Serialization failures, deadlocks and broken connections. After a broken commit, the mark tells the outcome. */
    private static final Set<String> TRANSIENT_STATES = Set.of("40001", "40P01", "08006", "08007", "08S01");

    private static final int MAX_CAUSES = 16;

    private final long maxNanos;
    private final long abortMillis;
    private final LongSupplier nanoClock;
    private volatile int size = FIRST_SIZE;

    /** The size does not grow before this time. Guarded by this. */
    private long growsFromNanos;

    /** @param maxTime after this time, a transaction begins no further effect */
    public BatchLimit(Duration maxTime) {
        this(maxTime, DEFAULT_GRACE, Environment.current()::nanoTime);
    }

    BatchLimit(Duration maxTime, Duration grace, LongSupplier nanoClock) {
        this.maxNanos = Settings.positive("maxTime", maxTime).toNanos();
        this.abortMillis = maxTime.plus(grace).toMillis();
        this.nanoClock = nanoClock;
        this.growsFromNanos = nanoClock.getAsLong();
    }

    /** Returns the most messages for the next transaction; at least 1. */
    public int size() {
        return size;
    }

    /** Returns after how many milliseconds a transaction of several messages is aborted. */
    public long abortMillis() {
        return abortMillis;
    }

    /** Starts to time a transaction or a listener call. */
    public Timer start() {
        return new Timer();
    }

    /**
     * Whether the failed transaction of a single message should run again at once, without using one of the message's attempts. A
     * single message can be the victim of another thread's batch.
     *
     * @param tries how often the transaction has run
     */
    public static boolean repeatsAlone(Throwable failure, int tries) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES && tries < TRIES_ALONE; depth++) {
            if (cause instanceof SQLException sql && isTransient(sql)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    private static boolean isTransient(SQLException failure) {
        return TRANSIENT_STATES.contains(String.valueOf(failure.getSQLState()))
                || SqlConflicts.isSnapshotConflict(failure);
    }

    /** Runs the effect of a transaction's next message. */
    @FunctionalInterface
    public interface NextEffect<E extends Exception> {
        void run() throws E;
    }

    /** Times one transaction. One thread uses it. */
    public final class Timer {
        private final long startNanos = now();

        private Timer() {}

        /** Whether the time limit has passed. */
        public boolean isOver() {
            return now() - startNanos >= maxNanos;
        }

        /**
         * Runs the effects of 1 to {@code count} messages, until the time limit has passed. The transaction is aborted if an effect
         * after the first one outlasts that limit by far. The first effect cannot be waiting for another one, so it may take any time.
         *
         * @throws IllegalStateException after an abort, unless the effect has thrown
         */
        public <E extends Exception> void runEffects(MarkBatch marks, int count, NextEffect<E> next) throws E {
            runEffects(
                    new StallGuard(
                            () -> abort(marks),
                            abortMillis,
                            CallProgress.of(List.of()),
                            /* guardsFirstEffect= */ false),
                    count,
                    next);
        }

        <E extends Exception> void runEffects(StallGuard guard, int count, NextEffect<E> next) throws E {
            try {
                int done = 0;
                do {
                    guard.beforeEffect();
                    next.run();
                } while (++done < count && !isOver());
            } finally {
                guard.stop();
            }
            guard.requireNotAborted();
        }

        /** Records that the transaction has run the effects of so many messages. Call it before the commit. */
        public void finished(int messages) {
            long fitting = maxNanos / 2 / Math.max(1, (now() - startNanos) / messages);
            synchronized (BatchLimit.this) {
                boolean grows = 2 * messages >= size && now() - growsFromNanos >= 0;
                int most = grows ? Math.min(BatchingListener.MAX_MESSAGES, size + size / 2 + 1) : size;
                // The fixed costs of a small transaction say little about a large one, unless it took long.
                boolean tookLong = fitting < messages;
                size = (int) Math.max(1, Math.min(most, tookLong ? fitting : Math.max(size, fitting)));
            }
        }

        /** Rolls a stalled transaction back, from any thread. The next messages run alone, because they may be as slow. */
        public void abort(MarkBatch marks) throws SQLException {
            synchronized (BatchLimit.this) {
                size = 1;
            }
            marks.abortTransaction();
        }

        /** Records that a transaction of so many messages has failed. */
        public void failed(int messages) {
            shrinkTo(messages / SHRINK_FACTOR);
        }

        /** Keeps the next transactions at this size for a while, because this one could take no more messages. */
        public void shrinkTo(int messages) {
            long end = now();
            long pauseEnd = end + PAUSE_FACTOR * Math.min(end - startNanos, maxNanos + DEFAULT_GRACE.toNanos());
            synchronized (BatchLimit.this) {
                size = Math.max(1, Math.min(size, messages));
                growsFromNanos = pauseEnd - growsFromNanos > 0 ? pauseEnd : growsFromNanos;
            }
        }
    }

    private long now() {
        return nanoClock.getAsLong();
    }
}
