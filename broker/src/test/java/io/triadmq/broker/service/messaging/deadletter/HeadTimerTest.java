package io.triadmq.broker.service.messaging.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.service.messaging.deadletter.MemberCalls.Head;
import org.junit.jupiter.api.Test;

final class HeadTimerTest {
    private static final boolean BUSY = true;
    private static final boolean IDLE = false;

    private final HeadTimer timer = new HeadTimer();

    @Test
    void waitForAThread_doesNotCount_evenWhenTheTurnBegins() {
        assertEquals(0, timer.update(cached(7, 1_000), BUSY, 15));
        assertEquals(0, timer.update(cached(7, 1_000), BUSY, 57));
        assertEquals(3, timer.update(inCall(7, 60_000), BUSY, 60));
    }

    @Test
    void progressThatIsNotCommittedYet_restartsTheTime() {
        assertEquals(0, timer.update(inCall(7, 1_000), BUSY, 15));
        assertEquals(0, timer.update(cached(8, 17_000), BUSY, 18));
        assertEquals(0, timer.update(cached(8, 17_000), BUSY, 60));
    }

    @Test
    void hungCall_countsFromTheLastCommit() {
        assertEquals(0, timer.update(inCall(7, 1_000), BUSY, 15));
        assertEquals(18, timer.update(inCall(7, 1_000), BUSY, 18));
    }

    @Test
    void failingMessageOfAnIdleConsumer_countsFromTheLastCommit() {
        assertEquals(15, timer.update(cached(7, 15_000), IDLE, 15));
    }

    @Test
    void failingMessageOfABusyConsumer_countsBetweenItsRetries() {
        assertEquals(0, timer.update(cached(7, 15_000), BUSY, 15));
        assertEquals(3, timer.update(cached(7, 18_000), BUSY, 18));
        assertEquals(45, timer.update(cached(7, 18_000), BUSY, 60));
    }

    private static Head cached(long offset, long lastCallMillis) {
        return new Head(offset, /* running= */ false, lastCallMillis);
    }

    private static Head inCall(long offset, long lastCallMillis) {
        return new Head(offset, /* running= */ true, lastCallMillis);
    }
}
