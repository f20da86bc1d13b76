package io.triadmq.broker.service.messaging.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ConnectionReadsTest {
    private static final int TOPIC_ID = 1;
    private static final QueueId QUEUE = new QueueId(TOPIC_ID, 0);

    private final FakeConnection session = new FakeConnection(1);
    private long lastLoss = 1;
    private long now;
    private final ConnectionReads reads = new ConnectionReads(() -> lastLoss, () -> now);

    private enum Column {
        LOOKUPS,
        ADMITTED_AFTER_LOSS,
        ADMITTED_BROADCASTERS,
        WITHOUT_OFFSET,
        TOLD_ENDS
    }

    private static PullRequest pull(int queueId, long offset) {
        return new PullRequest(
                "G",
                "T",
                queueId,
                offset,
                32,
                0,
                -1,
                0,
                "*",
                "TAG",
                0,
                -1,
                PullRequest.UNTRACKED,
                PullRequest.ClientKind.OTHER,
                /* fromMember= */ true,
                /* forwarded= */ false,
                /* inspectsReplica= */ false,
                null,
                null,
                null);
    }

    /** The most queues that one connection can have in a column. A lookup takes three rows of a half. */
    private static int limitOf(Column column) {
        return switch (column) {
            case LOOKUPS -> 2 * ((Environment.current().tableSize(30_000, 160) + 2) / 3);
            case ADMITTED_AFTER_LOSS, ADMITTED_BROADCASTERS ->
                Environment.current().tableSize(100_000, 160);
            case WITHOUT_OFFSET, TOLD_ENDS -> 10_000;
        };
    }

    private void write(Column column, int number) {
        QueueId queue = new QueueId(TOPIC_ID, number);
        switch (column) {
            case LOOKUPS -> reads.recordLookup(session, queue, 7);
            case ADMITTED_AFTER_LOSS -> reads.admitAfterLoss(session, pull(number, 7), queue, 1);
            case ADMITTED_BROADCASTERS -> reads.admitBroadcaster(session, "G", queue, "c1");
            case WITHOUT_OFFSET -> reads.recordNoOffset(session, "G", "T", number);
            case TOLD_ENDS -> reads.recordToldEnd(session, "T", number, 7);
        }
    }

    private boolean has(Column column, int number) {
        QueueId queue = new QueueId(TOPIC_ID, number);
        return switch (column) {
            case LOOKUPS -> reads.hasLookedUp(session, queue, 7);
            case ADMITTED_AFTER_LOSS -> reads.isAdmittedAfterLoss(session, pull(number, 7), queue, 1);
            case ADMITTED_BROADCASTERS -> reads.isAdmittedBroadcaster(session, "G", queue, "c1");
            case WITHOUT_OFFSET ->
                reads.takeGroupWithoutOffset(session, "T", number).isPresent();
            case TOLD_ENDS -> reads.beginsAtToldEnd(session, pull(number, 7));
        };
    }

    @ParameterizedTest
    @CsvSource({
        "LOOKUPS, false, true",
        "ADMITTED_AFTER_LOSS, false, false",
        "ADMITTED_BROADCASTERS, false, false",
        "WITHOUT_OFFSET, true, true",
        "TOLD_ENDS, true, true"
    })
    void columnBeyondItsLimit_evictsInItsOwnWay_andNoRowOfAnother(
            Column full, boolean keepsSecondOldest, boolean keepsNewerHalf) {
        for (Column column : Column.values()) {
            write(column, 0);
        }
        int limit = limitOf(full);
        for (int number = 1; number <= limit; number++) {
            write(full, number);
        }

        assertEquals(keepsSecondOldest, has(full, 1));
        assertEquals(keepsNewerHalf, has(full, limit / 2));
        assertEquals(keepsNewerHalf, has(full, limit - 1));
        assertTrue(has(full, limit));
        for (Column column : Column.values()) {
            assertEquals(column != full, has(column, 0), column.name());
        }
    }

    @Test
    void lookup_countsForItsConnectionAndHost_untilTheNextLoss() {
        FakeConnection sameHost = new FakeConnection(2);
        reads.recordLookup(session, QUEUE, 7);

        assertFalse(reads.hasLookedUp(session, QUEUE, 8));
        assertFalse(reads.hasLookedUp(sameHost, QUEUE, 7));
        assertTrue(reads.hostHasLookedUp(sameHost, QUEUE, 7));
        assertTrue(reads.hostHasLookedUpAny(sameHost, QUEUE));

        lastLoss++;
        assertFalse(reads.hasLookedUp(session, QUEUE, 7));
        assertFalse(reads.hostHasLookedUpAny(session, QUEUE));
    }

    @ParameterizedTest
    @EnumSource(names = {"WITHOUT_OFFSET", "TOLD_ENDS"})
    void stepOfAStart_expiresAfter30Seconds(Column step) {
        write(step, 0);
        write(step, 1);

        now = Duration.ofSeconds(30).toNanos() - 1;
        assertTrue(has(step, 0));
        now++;
        assertFalse(has(step, 1));
    }

    @Test
    void consumerThatAlreadyPulls_doesNotBeginAtAnEndThatItIsTold() {
        assertFalse(reads.beginsAtToldEnd(session, pull(0, 3)));
        reads.recordToldEnd(session, "T", 0, 7);

        assertFalse(reads.beginsAtToldEnd(session, pull(0, 7)));
    }
}
