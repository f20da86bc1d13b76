package io.triadmq.client.produce.internal.pipeline;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Estimates how many threads send synchronously: as many as had a send open at one time in the previous period. When all of them
 * wait again, no further send can come. Any thread calls {@link #ended}; the caller of {@link #began} holds a lock.
 */
final class SenderCount {
    /** Several fsyncs of a slow disk. */
    static final long PERIOD_MILLIS = 50;

    private final AtomicInteger open = new AtomicInteger();
    private long periodStart;
    private int peak;
    private int previousPeak;

    /** Records a synchronous send, and returns whether its thread was the last one that had none open. */
    boolean began(long nowMillis) {
        if (nowMillis - periodStart >= PERIOD_MILLIS) {
            periodStart = nowMillis;
            previousPeak = peak;
            peak = 0;
        }
        int now = open.incrementAndGet();
        peak = Math.max(peak, now);
        return now == previousPeak;
    }

    void ended() {
        open.decrementAndGet();
    }
}
