package io.triadmq.chaos.run.load;

import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the time in which this JVM did not run, as in a garbage collection, under SIGSTOP or without a free CPU. It is
 * the only outside load for {@code triad chaos verify}: the load on the user's servers is part of what that command tests.
 */
public final class ToolStalls implements LoadProbe {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A shorter delay of a tick is ordinary scheduling. */
    private static final long SHORTEST_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Lets time pass. */
    interface Sleeper {
        void sleep(long nanos) throws InterruptedException;
    }

    private final LongSupplier clock;
    private final Sleeper sleeper;
    private long lastTick;

    public ToolStalls() {
        this(System::nanoTime, TimeUnit.NANOSECONDS::sleep);
    }

    ToolStalls(LongSupplier clock, Sleeper sleeper) {
        this.clock = clock;
        this.sleeper = sleeper;
        this.lastTick = clock.getAsLong();
    }

    @Override
    public OptionalInt measure() throws InterruptedException {
        long begin = lastTick;
        long stalled = 0;
        while (lastTick - begin < SAMPLE_NANOS) {
            sleeper.sleep(TICK_NANOS);
            long now = clock.getAsLong();
            long delay = now - lastTick - TICK_NANOS;
            stalled += delay >= SHORTEST_STALL_NANOS ? delay : 0;
            lastTick = now;
        }
        return OptionalInt.of((int) (100 * stalled / (lastTick - begin)));
    }
}
