package io.triadmq.broker.store.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.IndexRow;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExpiryTimeTest {
    private static final long STORED = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final IndexRow OFFER = new IndexRow(0, 500, 100, 0, STORED, null, STORED + 30_000);

    private static ExpiryTime at(long now, TimeSteps.Step... steps) {
        return new ExpiryTime(now, new TimeSteps(steps.length, 0, "", 0, List.of(steps), null));
    }

    private static TimeSteps.Step step(long position, long gap, boolean running) {
        return new TimeSteps.Step(position, STORED, STORED + gap, running);
    }

    @Test
    void message_expiresExactlyAtItsDeadline() {
        assertFalse(at(STORED + 29_999).isExpired(OFFER));
        assertTrue(at(STORED + 30_000).isExpired(OFFER));
    }

    @Test
    void correctionOfTheClock_keepsTheRemainingTime() {
        assertEquals(STORED + HOUR + 30_000, at(0, step(600, HOUR, true)).deadlineOf(OFFER));
        assertEquals(STORED - HOUR + 30_000, at(0, step(600, -HOUR, true)).deadlineOf(OFFER));
        assertEquals(STORED - HOUR + 30_000, at(0, step(600, -HOUR, false)).deadlineOf(OFFER));
    }

    @Test
    void downtime_countsAsTimeThatHasPassed() {
        assertTrue(at(STORED + HOUR, step(600, HOUR, false)).isExpired(OFFER));
    }

    @Test
    void stepBeforeTheMessage_changesNothing() {
        assertEquals(STORED + 30_000, at(0, step(400, HOUR, true)).deadlineOf(OFFER));
    }

    @Test
    void nothingExpires_withoutADeadlineOrWithoutAKnownTime() {
        assertFalse(at(STORED + HOUR, step(600, HOUR, true)).isExpired(new IndexRow(0, 500, 100, 0, STORED)));
        assertFalse(ExpiryTime.UNKNOWN.isExpired(OFFER));
    }
}
