package io.triadmq.broker.store.sequencer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ReturningSendersTest {
    private static final long FSYNC_NANOS = 5_000_000;

    private final ReturningSenders returning = new ReturningSenders();

    @Test
    void twoHalvesThatTakeTurns_areAwaitedTogether_forHalfAnEntrysTime() {
        returning.arrived(64);
        returning.answered(32, 64, FSYNC_NANOS, 0);
        returning.arrived(31);
        assertFalse(returning.haveReturned(returning.awaited(0)));
        returning.arrived(1);
        assertTrue(returning.haveReturned(returning.awaited(0)));
        assertNull(returning.awaited(FSYNC_NANOS / 2));
    }

    @Test
    void singleSender_fastEntry_orEntryOfCommands_causesNoWait() {
        returning.answered(32, 1, FSYNC_NANOS, 0);
        assertNull(returning.awaited(0));

        returning.answered(32, 32, ReturningSenders.SLOW_ENTRY_NANOS - 1, 0);
        assertNull(returning.awaited(0));

        returning.answered(0, 32, FSYNC_NANOS, 0);
        assertNull(returning.awaited(0));
    }

    @Test
    void independentSenders_areAwaitedByFewerThanOneEntryInAHundred() {
        int waits = entries(5_000, /* sendersReturn= */ false);

        assertTrue(waits < 50, waits + " waits");
    }

    @Test
    void synchronousSendersAfterIndependentOnes_areFoundAgain() {
        entries(5_000, /* sendersReturn= */ false);
        entries(600, /* sendersReturn= */ true);

        assertEquals(100, entries(100, /* sendersReturn= */ true));
        returning.answered(8, 8, FSYNC_NANOS, 0);
        assertNotNull(returning.awaited(0));
    }

    /** Returns how many of the entries waited. */
    private int entries(int count, boolean sendersReturn) {
        int waits = 0;
        for (int i = 0; i < count; i++) {
            returning.answered(8, 8, FSYNC_NANOS, 0);
            ReturningSenders.Expected awaited = returning.awaited(0);
            if (awaited != null) {
                waits++;
                returning.arrived(sendersReturn ? 8 : 4);
                returning.waited(awaited);
            }
            returning.left();
        }
        return waits;
    }
}
