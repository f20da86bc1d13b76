package io.triadmq.bench.load;

import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.SyncSends;
import io.triadmq.ops.load.Threads;
import io.triadmq.ops.load.Workload;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Offers a fixed rate as many independent senders do: the sends form a Poisson process, and none waits for another's
 * acknowledgement. A send for which no thread was free counts from when it was due.
 */
final class IndependentSends implements Workload {
    private static final int THREADS = 64;

    /** Sends that were due earlier are left out, so that a cold start does not reach into the window. */
    private static final long MAX_LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SyncSends.Send send;
    private final Meter meter;
    private final double meanGapNanos;
    private final Threads threads;

    // Guarded by this.
    private final SplittableRandom random = new SplittableRandom(1);
    private long lastDue = System.nanoTime();

    IndependentSends(SyncSends.Send send, Meter meter, int perSecond) {
        this.send = send;
        this.meter = meter;
        this.meanGapNanos = 1e9 / perSecond;
        this.threads = new Threads(meter);
    }

    @Override
    public void start() {
        threads.start("independent", THREADS, () -> {
            long due = nextDue();
            long begin = due;
            while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
                begin = System.nanoTime();
            }
            send.run(due);
            meter.done(System.nanoTime() - begin, 1);
        });
    }

    private synchronized long nextDue() {
        lastDue += Math.max(0, System.nanoTime() - lastDue - MAX_LATE_NANOS);
        lastDue += (long) (-Math.log(1 - random.nextDouble()) * meanGapNanos);
        return lastDue;
    }

    @Override
    public void stop() throws InterruptedException {
        threads.stop();
    }
}
