package io.triadmq.broker.store.sequencer;

import org.jspecify.annotations.Nullable;

/**
 * Lets the next entry wait for the senders that a slow entry has just answered. Without that wait, synchronous senders form two halves
 * that take turns: each half waits for the other half's fsync, and then for its own.
 *
 * <p>Independent senders do not return, so the wait would only delay them. Each wait in vain therefore doubles the number of entries
 * that do not wait. A single sender never waits.
 *
 * <p>Any thread calls {@link #answered}. The holder of the {@link Sequencer}'s turn calls the other methods.
 */
final class ReturningSenders {
    /** A faster entry costs less than the senders' way back. */
    static final long SLOW_ENTRY_NANOS = 2_000_000;

    private static final long MAX_WAIT_NANOS = 10_000_000;
    private static final int MIN_PAUSE_ENTRIES = 2;

    /** So fewer than 1 in 500 entries of independent senders wait, which keeps the wait out of their 99th percentile. */
    private static final int MAX_PAUSE_ENTRIES = 512;

    /**
     * The requests that the next entry should have.
     *
     * @param requests those that waited when the last entry ended, and the sends that it answered
     * @param enough with this many, a wait that has timed out was still worthwhile
     */
    record Expected(int requests, int enough, long untilNanos) {}

    private volatile @Nullable Expected expected;
    private int pauseEntries = MIN_PAUSE_ENTRIES;
    private int pauseLeft;

    /**
     * Records the end of an entry, before its senders get their responses.
     *
     * @param waiting the requests that have arrived meanwhile
     */
    void answered(int sends, int waiting, long entryNanos, long nowNanos) {
        expected = sends == 0 || entryNanos < SLOW_ENTRY_NANOS
                ? null
                : new Expected(
                        waiting + sends,
                        waiting + sends - sends / 4,
                        nowNanos + Math.min(MAX_WAIT_NANOS, entryNanos / 2));
    }

    /** Returns what the next entry should wait for; null if it should leave. */
    @Nullable
    Expected awaited(long nowNanos) {
        Expected now = expected;
        return now == null || pauseLeft > 0 || now.requests() <= 1 || nowNanos - now.untilNanos() >= 0 ? null : now;
    }

    /** Records the result of a wait. */
    void waited(Expected awaited, int requests) {
        if (requests >= awaited.enough()) {
            pauseEntries = Math.max(MIN_PAUSE_ENTRIES, pauseEntries * 3 / 4);
        } else {
            pauseLeft = pauseEntries + 1; // the entry that leaves now counts too
            pauseEntries = Math.min(MAX_PAUSE_ENTRIES, 2 * pauseEntries);
        }
    }

    /** Records that an entry is appended. */
    void left() {
        expected = null;
        pauseLeft = Math.max(0, pauseLeft - 1);
    }
}
