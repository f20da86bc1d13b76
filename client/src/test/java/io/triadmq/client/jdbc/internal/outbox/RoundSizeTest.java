package io.triadmq.client.jdbc.internal.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class RoundSizeTest {
    private static RoundSize afterQuickFullRounds(RowQueue.Kind kind) {
        RoundSize size = new RoundSize(kind);
        for (int i = 0; i < 20; i++) {
            size.roundSent(size.rows(), 10, /* timedOut= */ false);
        }
        return size;
    }

    @Test
    void onlyRoundsOfReadyRows_growWithABacklog() {
        assertEquals(
                RoundSize.BACKLOG_ROWS,
                afterQuickFullRounds(RowQueue.Kind.READY).rows());
        assertEquals(
                RoundSize.USUAL_ROWS, afterQuickFullRounds(RowQueue.Kind.HELD).rows());
    }

    @Test
    void fullRound_doesNotGrow_unlessItWasQuick() {
        RoundSize size = new RoundSize(RowQueue.Kind.READY);
        size.roundSent(size.rows(), RoundSize.QUICK_MILLIS + 1, /* timedOut= */ false);
        assertEquals(RoundSize.USUAL_ROWS, size.rows());
    }

    @Test
    void slowOrSmallOrTimedOutRound_endsTheGrowth() {
        RoundSize slow = afterQuickFullRounds(RowQueue.Kind.READY);
        slow.roundSent(slow.rows(), 3 * RoundSize.QUICK_MILLIS, /* timedOut= */ false);
        assertEquals(RoundSize.USUAL_ROWS, slow.rows());

        RoundSize small = afterQuickFullRounds(RowQueue.Kind.READY);
        small.roundSent(3, 10, /* timedOut= */ false);
        assertEquals(RoundSize.USUAL_ROWS, small.rows());

        RoundSize timedOut = afterQuickFullRounds(RowQueue.Kind.READY);
        timedOut.roundSent(timedOut.rows(), 10, /* timedOut= */ true);
        assertEquals(RoundSize.USUAL_ROWS, timedOut.rows());
    }

    @Test
    void timeouts_shrinkRoundsOfHeldRows_toOneRow() {
        RoundSize size = new RoundSize(RowQueue.Kind.HELD);
        for (int i = 0; i < 10; i++) {
            size.roundSent(size.rows(), 10, /* timedOut= */ true);
        }
        assertEquals(1, size.rows());
    }
}
