package io.triadmq.ops.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs a workload's step in a loop on several threads, and counts its failures. Only one thread may start and stop
 * them.
 */
public final class Threads {
    /** After an error: a dead cluster must not turn the generator into a busy loop. */
    private static final long PAUSE_AFTER_ERROR_MILLIS = 10;

    private static final long JOIN_MILLIS = TimeUnit.SECONDS.toMillis(20);

    private final Meter meter;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    /** One repetition. */
    public interface Step {
        void run() throws Exception;
    }

    public Threads(Meter meter) {
        this.meter = meter;
    }

    public void start(String name, int count, Step step) {
        start(Thread.ofPlatform().daemon(), name, count, step);
    }

    void start(Thread.Builder builder, String name, int count, Step step) {
        builder.name(name + "-", 0);
        for (int i = 0; i < count; i++) {
            threads.add(builder.start(() -> repeat(step)));
        }
    }

    public void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join(JOIN_MILLIS);
        }
    }

    private void repeat(Step step) {
        while (!stopped) {
            try {
                step.run();
            } catch (InterruptedException e) {
                return;
            } catch (Exception e) {
                meter.failed(e);
                pause();
            }
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_AFTER_ERROR_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
