package io.triadmq.bench.load;

import io.triadmq.ops.load.Bodies;
import io.triadmq.ops.load.Meter;
import io.triadmq.ops.load.Threads;
import io.triadmq.ops.load.Workload;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Threads that together send at a fixed rate and wait for each acknowledgement. A send that is late because the one before
 * took so long counts from when it was due.
 */
final class PacedSends implements Workload {
    /** What was due earlier is left out: a cold start must not be caught up with in the window of measurement. */
    private static final long MOST_LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MessagingClient client;
    private final Meter meter;
    private final String topic;
    private final byte[] body;
    private final int count;
    private final long periodNanos;
    private final Threads threads;

    PacedSends(MessagingClient client, Meter meter, String topic, int bodyBytes, int threads, int perSecond) {
        this.client = client;
        this.meter = meter;
        this.topic = topic;
        this.body = Bodies.random(bodyBytes);
        this.count = threads;
        this.periodNanos = TimeUnit.SECONDS.toNanos(threads) / perSecond;
        this.threads = new Threads(meter);
    }

    @Override
    public void start() {
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            // One after the other, not all at once.
            threads.start("paced-" + i, 1, new Sender(start + i * periodNanos / count));
        }
    }

    private final class Sender implements Threads.Step {
        private long dueNanos;

        Sender(long firstNanos) {
            dueNanos = firstNanos;
        }

        @Override
        public void run() throws Exception {
            if (System.nanoTime() - dueNanos > MOST_LATE_NANOS) {
                dueNanos = System.nanoTime() - MOST_LATE_NANOS;
            }
            long begin = dueNanos;
            while (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
                begin = System.nanoTime();
            }
            dueNanos += periodNanos;
            client.send(topic, body);
            meter.done(System.nanoTime() - begin, 1);
        }
    }

    @Override
    public void stop() throws InterruptedException {
        threads.stop();
    }
}
