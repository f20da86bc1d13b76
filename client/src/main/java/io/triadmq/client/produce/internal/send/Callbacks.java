package io.triadmq.client.produce.internal.send;

import io.triadmq.protocol.env.Environment;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the callbacks of sends, on the producer's callback thread or on the application's executor. That executor may
 * block or run a task inline, so only the callback thread submits to it, never an event loop. The producer's buffer
 * bounds the backlog, because a message frees its space only after its callback returns. Thread-safe.
 */
public final class Callbacks implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);

    private final ThreadLocal<Boolean> running = new ThreadLocal<>();
    private final ExecutorService own = Environment.current().newPool("triad-producer-callbacks", 1);
    private final @Nullable Executor given;
    private final Executor wakeUps;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** Tasks have come since the producer's thread was last woken. */
    private final AtomicBoolean wakeUpDue = new AtomicBoolean();

    /** @param wakeUps runs the step that wakes the producer's thread. Tasks that come before that step share it */
    public Callbacks(@Nullable Executor given, Executor wakeUps) {
        this.given = given;
        this.wakeUps = wakeUps;
    }

    @Override
    public void execute(Runnable task) {
        Executor theirs = given;
        tasks.add(theirs == null ? task : () -> hand(theirs, task));
        if (!wakeUpDue.getAndSet(true)) {
            wakeUps.execute(this::wake);
        }
    }

    private void wake() {
        if (wakeUpDue.getAndSet(false)) {
            hand(own, this::runAll);
        }
    }

    private void runAll() {
        boolean interrupted = false;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            interrupted |= Thread.interrupted(); // clears an interrupt left by the previous call
            run(task);
        }
        if (interrupted) {
            Thread.currentThread().interrupt(); // after the close, this may be the application's thread
        }
    }

    /** Reports the outcome of one send, and then frees its room in the buffer. */
    public void publish(PendingSend message, SendBudget budget) {
        Runnable report = () -> {
            message.publish();
            budget.release(message.bytes());
        };
        if (message.callerWaits()) {
            report.run();
        } else {
            execute(report);
        }
    }

    /** Runs the task here if the executor does not. */
    private void hand(Executor executor, Runnable task) {
        AtomicBoolean begun = new AtomicBoolean(); // an executor may accept a task and still throw
        Runnable once = () -> {
            if (begun.compareAndSet(false, true)) {
                run(task);
            }
        };
        try {
            executor.execute(once);
        } catch (Throwable e) { // also an Error from starting a thread: the outcome must be reported
            LOG.warn("the callback executor refuses work, completing on an internal thread: {}", e.toString());
            once.run();
        }
    }

    private void run(Runnable task) {
        running.set(true);
        try {
            task.run();
        } catch (Throwable e) { // even an Error must not end the thread
            LOG.error("a callback of a send failed", e);
        } finally {
            running.remove();
        }
    }

    /** Whether this thread runs a callback. It must not wait for buffer space, which only finished callbacks free. */
    public boolean isCurrentThread() {
        return running.get() != null;
    }

    /** Stops the callback thread after the queued callbacks have run. */
    @Override
    public void close() {
        wake();
        own.shutdown();
    }
}
