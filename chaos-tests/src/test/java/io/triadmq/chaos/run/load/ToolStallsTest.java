package io.triadmq.chaos.run.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ToolStallsTest {
    /** By how many milliseconds the next sleeps end late. */
    private final Queue<Integer> delays = new ArrayDeque<>();

    private long now;

    private final ToolStalls stalls = new ToolStalls(
            () -> now, nanos -> now += nanos + TimeUnit.MILLISECONDS.toNanos(delays.isEmpty() ? 0 : delays.remove()));

    @Test
    void ordinarySchedulingDelays_areNoStall() throws InterruptedException {
        delays.addAll(Collections.nCopies(100, 30));

        assertEquals(OptionalInt.of(0), stalls.measure());
    }

    @Test
    void pause_countsOnce_withItsLength() throws InterruptedException {
        delays.add(400);

        assertEquals(OptionalInt.of(40), stalls.measure());
        assertEquals(OptionalInt.of(0), stalls.measure());
    }

    @Test
    void pauseBetweenTwoSamples_counts() throws InterruptedException {
        now += TimeUnit.SECONDS.toNanos(30);

        assertEquals(OptionalInt.of(99), stalls.measure());
    }
}
