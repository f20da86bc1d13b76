package io.triadmq.sim.kernel;

import io.triadmq.protocol.env.Environment;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks one at a time, in the order of virtual time. Only the thread with the baton runs. It takes task after task until
 * one blocks, and then passes the baton on. So only blocking costs a thread switch, and the baton orders all memory accesses.
 */
final class Scheduler {
    static final long FOREVER = Long.MAX_VALUE;

    private static final int HANG_SECONDS = 30;
    private static final int MAX_STEPS_PER_INSTANT = 1_000_000;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final ArrayDeque<Carrier> idle = new ArrayDeque<>();
    private final CountDownLatch drained = new CountDownLatch(1);
    private final Trace trace;
    private final Consumer<Throwable> onFailure;
    private long now;
    private long sequence;
    private long stepsAtNow;
    private volatile long steps;
    private volatile @Nullable Carrier running;

    /** A task to run, or else a blocked thread to resume. */
    static final class Event implements Comparable<Event> {
        private final SimProcess process;
        private long time;
        private long sequence;
        private @Nullable Runnable task;
        private @Nullable Carrier blocked;

        private Event(SimProcess process) {
            this.process = process;
        }

        void cancel() {
            task = null;
            blocked = null;
        }

        @Override
        public int compareTo(Event other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(sequence, other.sequence);
        }
    }

    /** A thread that runs the tasks of any process. */
    final class Carrier extends Environment.BoundThread {
        SimProcess process;

        /** The monitor that this thread has given up while it is blocked. */
        @Nullable
        Object monitor;

        private @Nullable Event resume;
        private boolean interruptPending;
        private volatile boolean hasBaton;

        @Override
        protected Environment environment() {
            return process;
        }

        @Override
        public void run() {
            for (awaitBaton(); drained.getCount() > 0; awaitBaton()) {
                Event next = peek();
                for (; next != null && next.blocked == null; next = peek()) {
                    runTask(take());
                }
                idle.push(this);
                if (next == null) {
                    drained.countDown();
                    idle.forEach(Carrier::giveBaton);
                } else {
                    take().blocked.giveBaton();
                }
            }
        }

        private void runTask(Event event) {
            process = event.process;
            try {
                event.task.run();
            } catch (Throwable e) {
                process.failed(e);
            }
            var unused = Thread.interrupted();
        }

        /** Ends the current block early, if there is one. */
        void wake() {
            if (process.blocked.contains(this) && (resume == null || resume.time > now)) {
                resumeAfter(0);
            }
        }

        void resumeAfter(long nanos) {
            if (resume != null) {
                resume.cancel();
            }
            resume = add(new Event(process), nanos);
            resume.blocked = this;
        }

        @Override
        public void interrupt() {
            if (Thread.currentThread() == this) {
                super.interrupt();
            } else {
                interruptPending = true;
                wake();
            }
        }

        private void giveBaton() {
            running = this;
            Object held = monitor;
            if (held == null) {
                hasBaton = true;
                LockSupport.unpark(this);
            } else {
                synchronized (held) {
                    hasBaton = true;
                    held.notifyAll();
                }
            }
        }

        private void awaitBaton() {
            while (!hasBaton) {
                try {
                    if (monitor == null) {
                        LockSupport.park();
                    } else {
                        monitor.wait();
                    }
                } catch (InterruptedException e) {
                    throw new AssertionError("only a simulated interrupt reaches a blocked task", e);
                }
            }
            hasBaton = false;
        }
    }

    Scheduler(Trace trace, Consumer<Throwable> onFailure) {
        this.trace = trace;
        this.onFailure = onFailure;
    }

    static Carrier carrier() {
        if (Thread.currentThread() instanceof Carrier carrier) {
            return carrier;
        }
        throw new IllegalStateException("thread " + Thread.currentThread().getName() + " is outside the simulation");
    }

    long now() {
        return now;
    }

    Event after(SimProcess process, long nanos, Runnable task) {
        Event event = add(new Event(process), nanos);
        event.task = task;
        return event;
    }

    private Event add(Event event, long nanos) {
        event.time = now + Math.min(Math.max(0, nanos), FOREVER / 2);
        event.sequence = sequence++;
        events.add(event);
        return event;
    }

    /** Blocks the calling task for at most {@code nanos}. As with a park, the caller must expect an early return. */
    void block(long nanos, @Nullable Object monitor) {
        Carrier self = carrier();
        self.process.requireAlive();
        self.interruptPending = Thread.interrupted();
        self.monitor = monitor;
        self.process.blocked.add(self);
        if (nanos != FOREVER) {
            self.resumeAfter(nanos);
        }
        Event next = peek();
        Carrier successor = next == null || next.blocked == null ? idleCarrier() : take().blocked;
        if (successor != self) {
            successor.giveBaton();
            self.awaitBaton();
        }
        self.process.blocked.remove(self);
        self.monitor = null;
        self.resume = null;
        if (self.interruptPending) {
            self.interrupt();
        }
        self.process.requireAlive();
    }

    private Carrier idleCarrier() {
        if (!idle.isEmpty()) {
            return idle.pop();
        }
        Carrier carrier = new Carrier();
        carrier.setName("simulation");
        carrier.setDaemon(true);
        carrier.start();
        return carrier;
    }

    /** The next event that is neither cancelled, nor a task of a crashed process, nor of a paused one. */
    private @Nullable Event peek() {
        for (Event next = events.peek(); next != null; next = events.peek()) {
            if (next.blocked == null && (next.task == null || !next.process.isAlive())) {
                events.remove();
            } else if (next.time < next.process.pausedUntil) {
                add(events.remove(), next.process.pausedUntil - now);
            } else {
                return next;
            }
        }
        return null;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the thread with the baton writes
    private Event take() {
        Event event = events.remove();
        stepsAtNow = event.time == now ? stepsAtNow + 1 : 0;
        now = event.time;
        steps++;
        trace.mix(now + event.process.pid());
        if (stepsAtNow == MAX_STEPS_PER_INSTANT) {
            onFailure.accept(new AssertionError(event.process.name() + " keeps working without letting time pass"));
        }
        return event;
    }

    /** Runs until no event is left. Call it from outside the simulation. */
    void drain() throws InterruptedException {
        idleCarrier().giveBaton();
        for (long seen = -1; !drained.await(HANG_SECONDS, TimeUnit.SECONDS); seen = steps) {
            if (seen == steps && !awaitSlowStep(seen)) {
                AssertionError hang = new AssertionError("a task blocks or spins here, outside the Environment");
                hang.setStackTrace(running.getStackTrace());
                throw hang;
            }
        }
    }

    /**
     * Waits for a step that only lacks CPU time, as on a busy machine. Returns false if its thread blocks, or uses {@link
     * #HANG_SECONDS} of CPU time.
     */
    private boolean awaitSlowStep(long step) throws InterruptedException {
        Thread thread = running;
        long first = cpuNanosOf(thread);
        long last = first;
        while (!drained.await(HANG_SECONDS, TimeUnit.SECONDS) && steps == step) {
            long used = cpuNanosOf(thread);
            boolean blocks = used == last || thread.getState() != Thread.State.RUNNABLE;
            if (blocks || used - first >= TimeUnit.SECONDS.toNanos(HANG_SECONDS)) {
                return false;
            }
            last = used;
        }
        return true;
    }

    private static long cpuNanosOf(Thread thread) {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId());
    }
}
