package io.triadmq.broker.store.sequencer;

import java.util.function.BooleanSupplier;

/**
 * Decides how many requests the next log entry waits for, and how long. An entry costs about the same CPU for one
 * request as for many, and producers that were just answered soon send again. The linger time scales with the measured
 * latency of an entry. A single producer causes no linger.
 *
 * <p>With spare CPU, the sequencer waits for most of the recent batch size, for half an entry's latency. With scarce
 * CPU, larger entries shorten the queue, so it waits for the full recent batch size. It sometimes waits for more, to
 * find producers that have never shared an entry.
 *
 * <p>On a long link with spare CPU, nothing lingers. Entries then follow each other at a {@linkplain #spacingNanos
 * distance}, so that a send does not wait for the round trip of the entry before it.
 *
 * <p>Owned by the thread that holds the {@link Sequencer}'s turn (the exclusive right to build entries), except where
 * noted.
 */
final class AdaptiveLinger {
    /**
     * Part of the recent entries' requests worth waiting for. Measured with 128 closed-loop senders of a RocketMQ client
     * on two busy cores: 26,300 messages per second at 38 microseconds of CPU each, 17,000 at 70 without the wait.
     */
    private static final float PART = 0.9f;

    /**
     * With scarce CPU, the target exceeds the recent batch size by this factor, which doubles the size within 6
     * entries.
     */
    private static final float MORE = 1.25f;

    /**
     * After a linger has timed out, this many entries do not try to grow, because each timeout delays all producers.
     */
    private static final int BACKOFF_ENTRIES = 16;

    /** The minimum round trip of a long link. Even loopback heartbeats often take 0.5 ms on a busy machine. */
    static final long LONG_LINK_NANOS = 1_000_000;

    /** With 4 entries per round trip, a send takes about 1.15 round trips instead of 1.5. */
    private static final int ENTRIES_PER_ROUND_TRIP = 4;

    private final long maxNanos;
    private final BooleanSupplier cpuIsScarce;

    /** The moving average of requests per entry, with weight 1/2. */
    private float recent;

    private int backoffEntries;
    private boolean scarce;
    private boolean spaced;

    /** The moving average of the time from append to outcome, with weight 1/4. */
    private volatile long roundTripNanos;

    /** @param maxNanos longest wait; twice as long when CPU is scarce */
    AdaptiveLinger(long maxNanos, BooleanSupplier cpuIsScarce) {
        this.maxNanos = maxNanos;
        this.cpuIsScarce = cpuIsScarce;
    }

    /** Records that an entry with this many requests is appended. */
    void left(int requests) {
        recent += (requests - recent) / 2;
        backoffEntries = Math.max(0, backoffEntries - 1);
        scarce = cpuIsScarce.getAsBoolean();
    }

    /** A single request leaves on its caller's thread, which must not read the CPU load from files. */
    void leftAlone() {
        recent += (1 - recent) / 2;
        backoffEntries = Math.max(0, backoffEntries - 1);
    }

    /** Records that the linger timed out before enough requests arrived. */
    void timedOut() {
        backoffEntries = BACKOFF_ENTRIES;
    }

    /** Records an entry's latency. Any thread; a race may lose a sample, which is harmless. */
    void answered(long nanos) {
        long average = roundTripNanos;
        roundTripNanos = average + (nanos - average) / 4;
    }

    /**
     * The time after which a further entry may follow the one that leaves now; 0 if it waits for an answer. The time is at
     * least what an entry spends outside the network, so entries do not queue for an fsync, a narrow link or a busy node. If
     * that is most of an entry's latency, the linger gains more.
     *
     * @param linkNanos the network's round trip to a majority
     */
    long spacingNanos(long linkNanos) {
        long entry = Math.max(linkNanos, roundTripNanos);
        spaced = !scarce && linkNanos >= LONG_LINK_NANOS && 2 * linkNanos >= entry;
        return spaced ? Math.max(entry - linkNanos, entry / ENTRIES_PER_ROUND_TRIP) : 0;
    }

    /** Whether entries follow each other at a distance, so that none waits for senders. */
    boolean isSpaced() {
        return spaced;
    }

    int wanted() {
        if (spaced) {
            return 0;
        }
        if (scarce) {
            return (int) (backoffEntries > 0 ? recent : recent * MORE);
        }
        return (int) (recent * PART);
    }

    long lingerNanos() {
        long entry = roundTripNanos;
        return scarce ? Math.min(2 * maxNanos, 2 * entry) : Math.min(maxNanos, entry / 2);
    }
}
