package io.triadmq.client.consume.internal.listener;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.route.DaemonThreads;
import io.triadmq.protocol.env.Environment;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs listener calls on a bounded number of threads. The threads share one lock-free queue, and run many tasks without
 * parking. While tasks are fast, the pool uses only one thread per processor, because more would only contend. The
 * consumers' buffer limits bound the queue. Thread-safe.
 */
public final class WorkPool {
    private static final Logger LOG = LoggerFactory.getLogger(WorkPool.class);

    /** Tasks that take less than this on average count as CPU-bound. */
    private static final long QUICK_NANOS = 100_000;

    /** If no waiting task has started for this long, the running tasks count as slow. */
    private static final long STALL_NANOS = 20_000_000;

    /** The time between two checks for tasks that wait behind slow ones. An idle pool makes no checks. */
    private static final long RELIEVE_NANOS = 50_000_000;

    /** Weight of the newest task in the average: 1/16. */
    private static final int AVERAGE_SHIFT = 4;

    private final int maxThreads;
    private final int quickThreads;
    private final ExecutorService threads;
    private final Queue<Runnable> work = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger workers = new AtomicInteger();
    private final Executor wakeUps;
    private final ScheduledExecutorService timer;

    /** Whether the timer will call {@link #relieve}. */
    private final AtomicBoolean reliefScheduled = new AtomicBoolean();

    /** The tasks that wait for the next {@link #wakeUp}. */
    private final AtomicInteger sinceWakeUp = new AtomicInteger();

    /** Written by any worker; a lost update does not matter. Slow until shown otherwise. */
    private volatile long averageNanos = 10 * QUICK_NANOS;

    private volatile long lastTaken = Environment.current().nanoTime();

    /** Whether the last start of a thread failed. Limits the warning to one per outage. */
    private volatile boolean shortOfThreads;

    private final CallMeter meter = new CallMeter(lastTaken);

    /** Null unless the thread is a worker of this pool. */
    @SuppressWarnings("ThreadLocalUsage") // One consumer's listener may close another consumer.
    private final ThreadLocal<CallMeter.@Nullable Slot> workerSlot = new ThreadLocal<>();

    public WorkPool(int maxThreads, String name, ScheduledExecutorService timer) {
        this(maxThreads, DaemonThreads.named(name), Runnable::run, timer);
    }

    /**
     * @param wakeUps runs the step that wakes threads after a {@link #submit}. Tasks that come before that step share it
     * @param timer runs the pool's periodic work, until the owner shuts the timer down
     */
    public WorkPool(int maxThreads, ThreadFactory factory, Executor wakeUps, ScheduledExecutorService timer) {
        this.timer = timer;
        this.wakeUps = wakeUps;
        this.maxThreads = maxThreads;
        this.quickThreads =
                Math.min(maxThreads, Math.max(2, Environment.current().availableProcessors()));
        this.threads = Environment.current().newElasticPool(factory, Integer.MAX_VALUE, 0);
        var unused = timer.scheduleWithFixedDelay(
                () -> meter.sample(Environment.current().nanoTime()),
                CallMeter.SAMPLE_NANOS,
                CallMeter.SAMPLE_NANOS,
                TimeUnit.NANOSECONDS);
    }

    public void submit(Runnable task) {
        waiting.incrementAndGet();
        work.add(task);
        if (sinceWakeUp.getAndIncrement() == 0) {
            wakeUps.execute(this::wakeUp);
        }
        scheduleRelief();
    }

    private void wakeUp() {
        addWorkersFor(sinceWakeUp.getAndSet(0));
    }

    /**
     * Queues all tasks before it wakes threads. With single submissions, a thread would park and wake every few tasks.
     */
    public void submitAll(List<Runnable> tasks) {
        waiting.addAndGet(tasks.size());
        work.addAll(tasks);
        addWorkersFor(tasks.size());
        scheduleRelief();
    }

    private void addWorkersFor(int tasks) {
        int wanted = averageNanos < QUICK_NANOS ? quickThreads : maxThreads;
        for (int missing = Math.min(tasks, wanted - workers.get()); missing > 0 && !work.isEmpty(); missing--) {
            addWorker(wanted);
        }
    }

    private void scheduleRelief() {
        if (reliefScheduled.get() || !reliefScheduled.compareAndSet(false, true)) {
            return;
        }
        boolean scheduled = false;
        try {
            var unused = timer.schedule(this::relieve, RELIEVE_NANOS, TimeUnit.NANOSECONDS);
            scheduled = true;
        } catch (RejectedExecutionException e) {
            LOG.debug("the consumer is closed, so waiting tasks get no further thread");
        } finally {
            if (!scheduled) {
                reliefScheduled.set(false);
            }
        }
    }

    /** Adds a thread if tasks are waiting behind slow ones. Repeats until the pool is idle. */
    private void relieve() {
        // A submitter counts its task and then reads the flag. Here the order is reversed, so one of the two schedules
        // a check.
        reliefScheduled.set(false);
        boolean tasksWait = waiting.get() > 0;
        long sinceTaken = Environment.current().nanoTime() - lastTaken;
        // The checks also continue during steady traffic, so that no delivery has to wake the timer.
        if (tasksWait || sinceTaken < RELIEVE_NANOS) {
            scheduleRelief();
        }
        if (tasksWait && sinceTaken > STALL_NANOS) {
            addWorker(maxThreads);
        }
    }

    private void addWorker(int limit) {
        if (!enter(limit)) {
            return;
        }
        boolean started = false;
        try {
            threads.execute(this::runWorker);
            started = true;
            shortOfThreads = false;
        } catch (RejectedExecutionException e) {
            LOG.debug("the consumer is closed, so a task is dropped");
        } catch (OutOfMemoryError e) { // "unable to create native thread": the work waits, and relieve() tries again
            if (!shortOfThreads) {
                LOG.warn("cannot start a listener thread; retrying: {}", e.toString());
            }
            shortOfThreads = true;
        } finally {
            if (!started) {
                workers.decrementAndGet();
            }
        }
    }

    private boolean enter(int limit) {
        int running = workers.get();
        while (running < limit) {
            if (workers.compareAndSet(running, running + 1)) {
                return true;
            }
            running = workers.get();
        }
        return false;
    }

    private void runWorker() {
        do {
            CallMeter.Slot slot = null;
            try {
                slot = meter.acquire();
                workerSlot.set(slot);
                for (Runnable task = work.poll(); task != null; task = work.poll()) {
                    waiting.decrementAndGet();
                    run(task, slot);
                }
            } finally {
                workerSlot.set(null);
                workers.decrementAndGet();
                if (slot != null) {
                    meter.release(slot);
                }
            }
            // A task that arrived after the last poll may have found the pool full, so check again.
        } while (!work.isEmpty() && enter(maxThreads));
    }

    private void run(Runnable task, CallMeter.Slot slot) {
        long start = Environment.current().nanoTime();
        lastTaken = start;
        slot.beginTask(start);
        var unused = Thread.interrupted(); // clears an interrupt left by the previous call
        try {
            task.run();
        } catch (Throwable e) { // even an Error must not end the thread
            LOG.error("a task of the consumer failed", e);
        }
        long end = Environment.current().nanoTime();
        slot.endCall(end);
        long average = averageNanos;
        averageNanos = average + ((end - start - average) >> AVERAGE_SHIFT);
    }

    /** Notes that the current task calls the listener. The call counts as running until the task's next call or its end. */
    public void beginCall(ReceivedMessage first, int messages) {
        CallMeter.Slot slot = workerSlot.get();
        if (slot != null) {
            slot.beginCall(first, messages);
        }
    }

    /** The running calls and the averages of the last minute. Never waits for a listener. */
    public CallMeter.Reading calls() {
        return meter.read(Environment.current().nanoTime());
    }

    /** Whether another task would begin at once. */
    public boolean hasFreeThread() {
        return workers.get() + waiting.get() < maxThreads;
    }

    public int maxThreads() {
        return maxThreads;
    }

    /** Whether this thread runs a task: it must not wait for tasks to end. */
    public boolean isCurrentThread() {
        return workerSlot.get() != null;
    }

    /** Starts no more threads; tasks that run go on. */
    public void shutdown() {
        threads.shutdown();
    }
}
