package io.triadmq.ops.cli.outbox;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tells a command of SIGTERM or Ctrl-C, and keeps the JVM alive until the command closes this object. Thread-safe. */
final class StopSignal implements AutoCloseable {
    /** Longer than a producer's close, and shorter than the 30 s after which Kubernetes kills a pod. */
    private static final long STOP_TIMEOUT_SECONDS = 20;

    private final CountDownLatch requested = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread hook = new Thread(this::requestAndWait, "triad-stop");

    StopSignal() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Returns whether the signal has arrived within the time. */
    boolean await(Duration time) throws InterruptedException {
        return requested.await(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void requestAndWait() {
        requested.countDown();
        try {
            boolean unused = ended.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        ended.countDown();
    }
}
