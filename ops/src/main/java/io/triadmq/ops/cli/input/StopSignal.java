package io.triadmq.ops.cli.input;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tells a command of SIGTERM or Ctrl-C, and keeps the JVM alive until the command closes this object. Thread-safe. */
public final class StopSignal implements AutoCloseable {
    /** Longer than a producer's close, and shorter than the 30 s after which Kubernetes kills a pod. */
    private static final long STOP_TIMEOUT_SECONDS = 20;

    private final CountDownLatch requested = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread hook = new Thread(this::requestAndWait, "triad-stop");
    private final Runnable onSignal;

    /** For a command that calls {@link #await}. */
    public StopSignal() {
        this(() -> {});
    }

    private StopSignal(Runnable onSignal) {
        this.onSignal = onSignal;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** The signal interrupts the calling thread. That thread must print its last line before it closes the result. */
    public static StopSignal interrupting() {
        return new StopSignal(Thread.currentThread()::interrupt);
    }

    public boolean hasArrived() {
        return requested.getCount() == 0;
    }

    /** Returns whether the signal has arrived within the time. */
    public boolean await(Duration time) throws InterruptedException {
        return requested.await(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void requestAndWait() {
        requested.countDown();
        onSignal.run();
        try {
            boolean unused = ended.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        ended.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is shutting down, and the hook is running.
        }
    }
}
