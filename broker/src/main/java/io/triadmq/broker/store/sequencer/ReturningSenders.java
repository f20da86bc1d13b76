package io.triadmq.broker.store.sequencer;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Lets the next entry wait for the senders that a slow entry has just answered. Without that wait, synchronous senders form two halves
 * that take turns: each half waits for the other half's fsync, and then for its own.
 *
 * <p>Independent senders do not return, so the wait would only delay them. Each wait in vain therefore doubles the number of entries
 * that do not wait. A single sender never waits.
 *
 * <p>The class counts messages, because a client packs the messages of its senders into other requests each time.
 *
 * <p>Any thread calls {@link #arrived}, {@link #answered} and {@link #haveReturned}. The holder of the {@link Sequencer}'s turn calls the other methods.
 */
final class ReturningSenders {
    /** A faster entry costs less than the senders' way back. */
    static final long SLOW_ENTRY_NANOS = 2_000_000;

    private static final long MAX_WAIT_NANOS = 10_000_000;
    private static final int MIN_PAUSE_ENTRIES = 2;

    /** So fewer than 1 in 500 entries of independent senders wait, which keeps the wait out of their 99th percentile. */
    private static final int MAX_PAUSE_ENTRIES = 512;

    /**
     * The senders that the next entry waits for.
     *
     * @param all the count of {@link #arrivals} at which all have returned
     * @param enough at this count, a wait that has timed out was still worthwhile
     */
    record Expected(long all, long enough, long untilNanos) {}

    /** The messages that have reached the sequencer since its start. */
    private final AtomicLong arrivals = new AtomicLong();

    private volatile @Nullable Expected expected;
    private int pauseEntries = MIN_PAUSE_ENTRIES;
    private int pauseLeft;

    void arrived(int messages) {
        arrivals.addAndGet(messages);
    }

    /**
     * Records the end of an entry, before its senders get their responses.
     *
     * @param messages those of the entry
     * @param requests the entry's sends, and the requests that have arrived meanwhile
     */
    void answered(int messages, int requests, long entryNanos, long nowNanos) {
        if (messages == 0 || requests <= 1 || entryNanos < SLOW_ENTRY_NANOS) {
            expected = null;
            return;
        }
        long all = arrivals.get() + messages;
        expected = new Expected(all, all - messages / 4, nowNanos + Math.min(MAX_WAIT_NANOS, entryNanos / 2));
    }

    /** Returns what the next entry should wait for; null if it should leave. */
    @Nullable
    Expected awaited(long nowNanos) {
        Expected now = expected;
        return now == null || pauseLeft > 0 || nowNanos - now.untilNanos() >= 0 ? null : now;
    }

    boolean haveReturned(Expected awaited) {
        return arrivals.get() >= awaited.all();
    }

    /** Records the result of a wait. */
    void waited(Expected awaited) {
        if (arrivals.get() >= awaited.enough()) {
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
