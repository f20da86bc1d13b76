package io.triadmq.broker.service.messaging.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.QueueId;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DueChecksTest {
    private final DueChecks checks = new DueChecks(16);

    private static HalfMessage half(String group, int position) {
        return new HalfMessage(
                position,
                new QueueId(1, 0),
                100,
                0,
                0,
                0,
                0,
                false,
                group,
                HalfMessage.NONE,
                HalfMessage.State.OPEN,
                false,
                HalfMessage.UNORDERED,
                HalfMessage.NOT_DELAYED,
                false,
                null,
                0);
    }

    @Test
    void messagesThatWereLeftOut_comeBeforeYoungerOnesOfTheirGroup_notBeforeThoseOfOthers() {
        for (int i = 0; i < 4; i++) {
            assertTrue(checks.offer(i, half("busy", i)));
        }
        assertFalse(checks.offer(4, half("busy", 4)), "its share is a quarter");
        assertEquals(0, checks.take().position());
        assertFalse(checks.offer(5, half("busy", 5)), "one is left out already");
        assertTrue(checks.offer(5, half("idle", 6)));
        assertEquals(Set.of(), checks.takeGroupsWithRoomAgain());

        checks.take();
        assertEquals(Set.of("busy"), checks.takeGroupsWithRoomAgain());
        assertTrue(checks.offerAgain(4, half("busy", 4)));
        assertTrue(checks.offer(5, half("busy", 5)));
    }
}
