package io.triadmq.client.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.protocol.command.RequestCode;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test starts at the moment when lock requests have failed for longer than an election. */
final class RetryGateTest {
    private static final int LOCK = RequestCode.LOCK_BATCH_MQ;
    private static final int PULL = RequestCode.PULL_MESSAGE;

    private record Task(long at, Runnable work) {}

    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::at));
    private long now;
    private int attempts;

    private final RetryGate gate = new RetryGate(
            new ScheduledThreadPoolExecutor(0) {
                @Override
                public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
                    tasks.add(new Task(now + unit.toMillis(delay), work));
                    return null;
                }
            },
            () -> now);

    @BeforeEach
    void beginOutage() {
        gate.failed(LOCK);
        advance(RetryGate.ELECTION_MILLIS);
        gate.failed(LOCK);
    }

    @Test
    void retries_takeTurns_untilTheirCodeIsServed() {
        retry(LOCK, 32);
        gate.served(PULL);
        advance(2 * RetryGate.PROBE_MILLIS);
        assertEquals(3, attempts);

        gate.served(LOCK);
        advance(0);
        assertEquals(32, attempts);
    }

    @Test
    void retriesOfAnotherCode_doNotWait() {
        retry(PULL, 32);
        advance(0);
        assertEquals(32, attempts);
    }

    @Test
    void retryThatSendsNothing_usesNoTurn() {
        gate.retry(LOCK, 0, () -> {});
        retry(LOCK, 2);
        advance(0);
        assertEquals(1, attempts);
    }

    @Test
    void laterFailover_isNotPaced_althoughTheCodeWasNeverServed() {
        advance(60_000);
        gate.failed(LOCK);
        assertFalse(gate.paces(LOCK));
    }

    private void retry(int code, int count) {
        for (int i = 0; i < count; i++) {
            gate.retry(code, 0, () -> {
                gate.attempted();
                attempts++;
            });
        }
    }

    private void advance(long millis) {
        long end = now + millis;
        while (!tasks.isEmpty() && tasks.peek().at() <= end) {
            now = tasks.peek().at();
            tasks.remove().work().run();
        }
        now = end;
    }
}
