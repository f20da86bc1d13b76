package io.triadmq.client.produce.internal.pipeline;

/**
 * Computes how long a send pipeline waits for a response before it retries. Retries add load to a slow cluster, so the
 * timeout doubles when it expires, follows the response times, and shrinks when responses are fast again.
 *
 * <p>No clock and no I/O. Not thread-safe.
 */
final class AdaptiveTimeout {
    /** The maximum timeout, as a multiple of the minimum. */
    private static final int MOST_TIMES = 16;
    /** Each fast response shortens the timeout by 1/16. */
    private static final int SHRINK_PART = 16;

    /** 4 Mbit/s: a little less than each of two followers gets of a leader's link of 10 Mbit/s. */
    private static final int SLOW_BYTES_PER_MILLI = 500;

    private final long leastMillis;
    private long millis;

    /** @param leastMillis the minimum timeout, which also applies after a leader change */
    AdaptiveTimeout(long leastMillis) {
        this.leastMillis = leastMillis;
        this.millis = leastMillis;
    }

    long millis() {
        return millis;
    }

    /**
     * The timeout of one attempt. A large request gets the time that a slow link needs, because its retry would go through a
     * follower and load that link again. Time for one ordinary retry is kept.
     *
     * @param latencyMillis the leader's current response time, which other queues' requests have shown
     * @param leftMillis until the pipeline stops retrying the request
     */
    long millisFor(int bytes, long latencyMillis, long leftMillis) {
        long expected = Math.max(bytes / SLOW_BYTES_PER_MILLI, 2 * latencyMillis);
        return Math.max(millis, Math.min(expected, leftMillis - millis));
    }

    /**
     * Adjusts the timeout after an attempt.
     *
     * @param given the value of {@link #millis()} at its start, so that concurrent timeouts double the value only once
     * @param took the milliseconds until the response or the failure
     */
    void ended(long given, long took, boolean answered) {
        long most = leastMillis * MOST_TIMES;
        if (!answered && took >= given) {
            millis = Math.max(millis, Math.min(most, 2 * given));
        } else if (answered) {
            long enough = Math.min(most, Math.max(leastMillis, 2 * took));
            millis = Math.max(enough, millis - Math.max(1, millis / SHRINK_PART));
        }
    }

    /** Returns to the minimum timeout, for a new leader. */
    void forget() {
        millis = leastMillis;
    }
}
