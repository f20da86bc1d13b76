package io.triadmq.client.produce.internal.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.testing.VirtualThreads;
import java.util.Collections;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SendBudgetTest {
    private static final int LIMIT = 100;
    private static final long AN_HOUR = 3_600_000;

    private final SendBudget budget = new SendBudget(LIMIT);
    private final VirtualThreads<Boolean> waiters = new VirtualThreads<>();

    @AfterEach
    void stop() {
        waiters.close();
    }

    private void addWaiter(int bytes) {
        waiters.add(() -> budget.acquire(bytes, AN_HOUR));
        waiters.awaitParked();
    }

    @Test
    void releasedSpace_goesToTheOldestWaiter() throws Exception {
        budget.take(LIMIT);
        for (int i = 0; i < 20; i++) {
            addWaiter(LIMIT);
        }
        for (int i = 0; i < 20; i++) {
            budget.release(LIMIT);

            assertFalse(budget.tryAcquire(1), "the space was not reserved for waiter " + i);
            assertTrue(waiters.result(i).get());
        }
    }

    @Test
    void smallMessages_doNotOvertakeAWaitingLargeOne() throws Exception {
        budget.take(50);
        addWaiter(80);

        assertFalse(budget.acquire(10, 0));
        budget.release(50);
        assertTrue(waiters.result(0).get());
        assertEquals(80, budget.usedBytes());
    }

    @Test
    void interruptedWaiter_reservesNothingAndLetsTheNextOneIn() throws Exception {
        budget.take(50);
        addWaiter(80);
        addWaiter(10);

        waiters.interrupt(0);

        assertInstanceOf(
                InterruptedException.class,
                assertThrows(ExecutionException.class, waiters.result(0)::get).getCause());
        assertTrue(waiters.result(1).get());
        assertEquals(60, budget.usedBytes());
    }

    @Test
    void waiterThatTimesOut_reservesNothingAndHoldsUpNoOther() throws Exception {
        budget.take(50);

        assertFalse(budget.acquire(80, 5));
        assertTrue(budget.acquire(50, 0));
        assertEquals(LIMIT, budget.usedBytes());
    }

    @Test
    void waiterPastHalfOfItsTimeout_letsANewerOneGoFirst() throws Exception {
        budget.take(50);
        waiters.add(() -> budget.acquire(80, 4_000));
        waiters.awaitParked();

        assertTrue(budget.acquire(10, AN_HOUR));

        assertFalse(waiters.result(0).isDone());
        budget.release(60);
        assertTrue(waiters.result(0).get());
    }

    @Test
    void messageAboveTheLimit_waitsForAnEmptyBuffer() throws Exception {
        budget.take(2);
        addWaiter(10 * LIMIT);

        budget.release(1);
        assertEquals(1, budget.usedBytes());
        budget.release(1);
        assertTrue(waiters.result(0).get());
    }

    @Test
    void awaitEmpty_endsAfterTheWaitersHaveReleasedTheirSpace() throws Exception {
        budget.take(LIMIT);
        addWaiter(LIMIT);
        waiters.add(() -> budget.awaitEmpty(AN_HOUR));
        waiters.awaitParked();

        budget.release(LIMIT);
        assertTrue(waiters.result(0).get());
        assertFalse(budget.awaitEmpty(1));
        assertFalse(waiters.result(1).isDone());

        budget.release(LIMIT);
        assertTrue(waiters.result(1).get());
    }

    @Test
    void tenThousandWaiters_allGetSpaceWithinTheLimit() throws Exception {
        budget.take(LIMIT);
        try (var senders = VirtualThreads.start(10_000, index -> useSpace(1 + index % 60, AN_HOUR))) {
            senders.awaitParked();
            budget.release(LIMIT);

            assertEquals(Collections.nCopies(10_000, true), senders.results());
        }
        assertEquals(0, budget.usedBytes());
    }

    @Test
    void timeoutsAndInterruptsThatRaceWithReleases_leakNoSpace() throws Exception {
        try (var senders = VirtualThreads.start(10_000, index -> {
            try {
                return useSpace(1 + index % 60, index % 3 == 0 ? AN_HOUR : index % 20);
            } catch (InterruptedException _) {
                return false;
            }
        })) {
            for (int index = 0; index < 10_000; index += 6) {
                senders.interrupt(index);
            }
            assertTrue(senders.results().contains(true));
        }
        assertEquals(0, budget.usedBytes());
    }

    private boolean useSpace(int bytes, long timeoutMillis) throws InterruptedException {
        if (!budget.acquire(bytes, timeoutMillis)) {
            return false;
        }
        assertTrue(budget.usedBytes() <= LIMIT);
        LockSupport.parkNanos(1_000); // as a send waits for its response
        budget.release(bytes);
        return true;
    }
}
