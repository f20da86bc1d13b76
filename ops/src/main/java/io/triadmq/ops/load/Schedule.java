package io.triadmq.ops.load;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** Limits the number and the rate of a workload's sends. Thread-safe. */
public final class Schedule {
    /** A waiting sender notices a stop within this time. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final long limit;
    private final int perSecond;
    private final AtomicLong taken = new AtomicLong();
    private final ReentrantLock pacing = new ReentrantLock();
    /** Guarded by {@link #pacing}. */
    private long firstNanos;

    /** @param perSecond 0: as fast as possible */
    public Schedule(long limit, int perSecond) {
        this.limit = limit;
        this.perSecond = perSecond;
    }

    public static Schedule unlimited() {
        return new Schedule(Long.MAX_VALUE, 0);
    }

    /**
     * Takes the next send. Its latency counts from the time when it was due, so a late sender hides no stall.
     *
     * @return that time, by {@link System#nanoTime}; empty if no send became due during a short wait
     */
    public OptionalLong take() throws InterruptedException {
        if (isExhausted()) {
            TimeUnit.NANOSECONDS.sleep(WAIT_NANOS);
            return OptionalLong.empty();
        }
        if (perSecond == 0) {
            return claim(System.nanoTime());
        }
        if (!pacing.tryLock(WAIT_NANOS, TimeUnit.NANOSECONDS)) {
            return OptionalLong.empty();
        }
        try {
            if (taken.get() == 0) {
                firstNanos = System.nanoTime();
            }
            long due = firstNanos + (long) (taken.get() * 1e9 / perSecond);
            LockSupport.parkNanos(Math.min(due - System.nanoTime(), WAIT_NANOS));
            return due - System.nanoTime() > 0 ? OptionalLong.empty() : claim(due);
        } finally {
            pacing.unlock();
        }
    }

    private OptionalLong claim(long dueNanos) {
        return taken.getAndIncrement() < limit ? OptionalLong.of(dueNanos) : OptionalLong.empty();
    }

    /** Sends that have begun. */
    public long taken() {
        return Math.min(taken.get(), limit);
    }

    public boolean isExhausted() {
        return taken.get() >= limit;
    }
}
