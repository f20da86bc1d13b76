package io.triadmq.broker.store.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.LeaseCommand.FinishMessages;
import io.triadmq.broker.store.entry.LeaseCommand.TakeMessages;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts with one ordered batch whose leases have run out. Offsets 0, 1 and 3 share a message group. */
final class OrderedLeasesTest {
    private static final int KEY = -7;

    private final MemoryCommitLog.Stored log = new MemoryCommitLog.Stored();

    @TempDir
    Path directory;

    private TestReplica replica;
    private QueueId queue;

    @BeforeEach
    void takeBatch() throws Exception {
        replica = TestReplica.start(directory, log);
        queue = new QueueId(replica.createTopic("orders", 1), 0);
        replica.send(Records.fill("orders", queue, 4));
        replica.propose(new TakeMessages(
                "G", queue, 1, 0, 0, 4, List.of(0L, 1L, 2L, 3L), List.of(), "", List.of(KEY, KEY, 9, KEY)));
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private List<LeaseId> ids(long popTime, long... offsets) {
        return LongStream.of(offsets)
                .mapToObj(offset -> new LeaseId(queue, offset, popTime))
                .toList();
    }

    /** Returns the refused receipts. */
    private List<LeaseId> ack(long popTime, long... offsets) throws Exception {
        return ((CommandResult.Finished) replica.propose(new FinishMessages("G", ids(popTime, offsets), true)))
                .notLeased();
    }

    private void retakeFirst(List<Integer> orderKeys) throws Exception {
        replica.propose(new TakeMessages("G", queue, 2, 0, 4, 4, List.of(), ids(1, 0), "", orderKeys));
    }

    /** Offset and attempts of each lease. */
    private List<String> leases() {
        return replica.state().shared().first("G", queue, 10).stream()
                .map(lease -> lease.offset() + "/" + lease.deliveries())
                .toList();
    }

    @Test
    void earlyAcknowledgements_surviveARestart_andEndWithTheFirstMessage() throws Exception {
        assertEquals(List.of(), ack(1, 3, 2, 1, 1));
        replica.close();
        replica = TestReplica.start(directory, log);
        assertEquals(List.of("0/1", "1/1", "3/1"), leases());
        assertEquals(1, replica.state().shared().leased("G", queue));

        ack(1, 0);

        assertEquals(List.of(), leases());
        assertEquals(4, replica.state().offsets().get("G", queue).orElseThrow());
    }

    @Test
    void smallerRedelivery_revokesTheRestOfTheBatch() throws Exception {
        ack(1, 1);
        retakeFirst(List.of(KEY));

        assertEquals(ids(1, 3), ack(1, 3));
        ack(2, 0);
        assertEquals(List.of("1/0", "2/0", "3/0"), leases());
        assertEquals(3, replica.state().shared().leased("G", queue));
    }

    @Test
    void deadLetter_completesTheAcknowledgementsBehindIt_andCostsTheOthersNoAttempt() throws Exception {
        ack(1, 1);
        replica.propose(new FinishMessages("G", ids(1, 0)));

        assertEquals(List.of("2/0", "3/0"), leases());
    }

    @Test
    void unorderedRedelivery_leavesNoAcknowledgementWaiting() throws Exception {
        ack(1, 1, 2, 3);
        retakeFirst(List.of());

        assertEquals(List.of("0/2"), leases());
    }
}
