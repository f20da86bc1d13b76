package io.triadmq.client.consume.internal.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.consume.internal.fetch.ReadAheadBudget.Share;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReadAheadBudgetTest {
    private static final long MIB = 1 << 20;
    private static final long BUDGET = 32 * MIB;
    private static final long RESPONSE = 16 << 10;

    private final ReadAheadBudget budget = new ReadAheadBudget();

    private List<Share> open(int count) {
        List<Share> shares =
                Stream.generate(() -> budget.newShare(BUDGET)).limit(count).toList();
        shares.forEach(Share::open);
        return shares;
    }

    /** Lets the buffers fetch in turn until all are at their limits. Returns their total. */
    private static long fill(List<Share> shares) {
        long[] held = new long[shares.size()];
        for (boolean grew = true; grew; ) {
            grew = false;
            for (int i = 0; i < held.length; i++) {
                if (held[i] < shares.get(i).update(held[i])) {
                    held[i] += RESPONSE;
                    grew = true;
                }
            }
        }
        return LongStream.of(held).sum();
    }

    @Test
    void messagesThatWaitForRetries_shareTwiceTheBudget_untilTheirQueueCloses() {
        List<Share> shares = open(2);

        assertEquals(50 * MIB, shares.get(0).holdForRetries(50 * MIB));
        assertEquals(2 * BUDGET - 50 * MIB, shares.get(1).holdForRetries(50 * MIB));
        shares.get(0).close();
        assertEquals(50 * MIB, shares.get(1).holdForRetries(50 * MIB));
    }

    @Test
    void thousandIdleQueues_leaveABusyQueueAThirdOfTheBudget() {
        open(1_000).forEach(idle -> idle.update(1_000));

        assertTrue(fill(open(1)) > BUDGET / 3);
    }

    @Test
    void pausedConsumer_leavesMemoryForALaterOne() {
        open(1_000);
        long paused = fill(open(32));
        long busy = fill(open(32));

        assertTrue(busy > BUDGET / 10, busy + " bytes");
        assertTrue(paused + busy <= BUDGET);
    }

    @Test
    void queuesThatFillOneAfterAnother_stayWithinTheBudget() {
        long total = open(200).stream().mapToLong(share -> fill(List.of(share))).sum();

        assertTrue(total <= BUDGET + 200 * RESPONSE, total + " bytes");
    }

    @Test
    void batchListeners_divideAQuarter_thatNoBorrowerCanTake() {
        open(1_000).get(0).update(BUDGET);
        Share slow = budget.newBatchShare(BUDGET);
        Share healthy = budget.newBatchShare(BUDGET);
        slow.open();
        healthy.open();

        assertEquals(BUDGET / 8, fill(List.of(slow)));
        assertEquals(BUDGET / 8, fill(List.of(healthy)));
        slow.close();
        assertEquals(BUDGET / 4, fill(List.of(healthy)));
    }

    @Test
    void emptyBuffer_mayFetchWhenTheBudgetIsExhausted() {
        open(1).get(0).update(10 * BUDGET);

        assertTrue(budget.newShare(1).update(0) > 0);
    }

    @Test
    void closedShare_returnsItsBytesAndIgnoresALateUpdate() {
        Share other = open(1).get(0);
        Share revoked = open(1).get(0);
        revoked.update(BUDGET);

        revoked.close();
        revoked.close();
        revoked.update(BUDGET);

        assertEquals(BUDGET, other.update(0));
    }
}
