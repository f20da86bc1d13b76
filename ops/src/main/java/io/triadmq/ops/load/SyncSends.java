package io.triadmq.ops.load;

import java.util.OptionalLong;

/** A load-test workload in which each thread sends synchronously in a loop. */
public final class SyncSends implements Workload {
    private final Send send;
    private final Meter meter;
    private final Schedule schedule;
    private final int count;
    private final Thread.Builder builder;
    private final Threads threads;

    /** Sends one message, and returns when it is acknowledged. */
    public interface Send {
        void run(long dueNanos) throws Exception;
    }

    public SyncSends(Send send, Meter meter, Schedule schedule, int threads) {
        this(send, meter, schedule, threads, Thread.ofPlatform().daemon());
    }

    /** @param builder decides between platform and virtual threads */
    public SyncSends(Send send, Meter meter, Schedule schedule, int threads, Thread.Builder builder) {
        this.builder = builder;
        this.send = send;
        this.meter = meter;
        this.schedule = schedule;
        this.count = threads;
        this.threads = new Threads(meter);
    }

    @Override
    public void start() {
        threads.start(builder, "send", count, () -> {
            OptionalLong due = schedule.take();
            if (due.isPresent()) {
                send.run(due.getAsLong());
                meter.done(System.nanoTime() - due.getAsLong(), 1);
            }
        });
    }

    @Override
    public void stop() throws InterruptedException {
        threads.stop();
    }
}
