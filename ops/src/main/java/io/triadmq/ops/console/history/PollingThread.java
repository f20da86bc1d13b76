package io.triadmq.ops.console.history;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Repeats a read of the cluster on a virtual thread, so that a signed-in user's polls hold no platform thread. Thread-safe. */
public final class PollingThread implements AutoCloseable {
    private final Thread thread;
    private final AtomicBoolean started = new AtomicBoolean();

    /** The read may clear the interrupt. */
    private volatile boolean closed;

    /** @param read must not throw */
    public PollingThread(String name, Duration pause, Runnable read) {
        this.thread = Thread.ofVirtual().name(name).unstarted(() -> repeat(read, pause));
    }

    /** Only the first call counts. */
    public void start() {
        if (started.compareAndSet(false, true)) {
            thread.start();
        }
    }

    private void repeat(Runnable read, Duration pause) {
        try {
            while (!closed) {
                read.run();
                Thread.sleep(pause);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Interrupts the current read, and does not wait for it. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
