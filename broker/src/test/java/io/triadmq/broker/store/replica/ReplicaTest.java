package io.triadmq.broker.store.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.testing.ApplyDriver;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.raftlog.SegmentInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaTest {
    @TempDir
    Path directory;

    private final MemoryCommitLog.Stored stored = new MemoryCommitLog.Stored();

    @Test
    void sentMessage_isReadBackWithItsPlace() throws Exception {
        try (TestReplica replica = TestReplica.start(directory, stored)) {
            QueueId queue = new QueueId(replica.createTopic("orders", 4), 2);
            SendResult first = replica.send(Records.request("orders", queue, null, 7, "create"));
            SendResult second = replica.send(Records.request("orders", queue, null, 8, "pay", "ship"));

            assertEquals(SendResult.Status.STORED, first.status());
            assertEquals(0, first.firstQueueOffset());
            assertEquals(1, second.firstQueueOffset());
            assertEquals(new QueueRange(0, 3), replica.state().index().range(queue));
            List<IndexRow> rows = replica.state().index().scan(queue, 0, 10);
            assertEquals(List.of(7, 8, 8), rows.stream().map(IndexRow::tagHash).toList());
            List<StoredMessage> messages =
                    StoredMessage.decodeAll(replica.replica().reader().read(queue, rows));
            assertEquals(
                    List.of("create", "pay", "ship"),
                    messages.stream()
                            .map(m -> new String(m.storedBody(), StandardCharsets.UTF_8))
                            .toList());
            assertEquals(second.positions()[1], messages.get(2).position());
            assertEquals(2, messages.get(2).queueOffset());
            assertEquals(second.storeTime(), messages.get(2).storeTimestamp());

            byte[] one = replica.replica().lookup().readAt(second.positions()[0]);
            assertEquals(1, StoredMessage.decode(one, 0).queueOffset());
            assertNull(replica.replica().lookup().readAt(second.positions()[0] + 1));
            assertNull(replica.replica().lookup().readAt(1L << 40));
        }
    }

    @Test
    void oldStore_isAtTheFloorOnceItsNodeLeads_andKeepsItsMessages() throws Exception {
        QueueId queue;
        try (TestReplica old = TestReplica.startAt(3, directory, stored)) {
            queue = new QueueId(old.createTopic("orders", 1), 0);
            old.send(Records.request("orders", queue, null, 7, "create"));
            assertEquals(3, old.state().featureLevel().current());
        }
        try (TestReplica replica = TestReplica.start(directory, stored)) {
            assertEquals(FeatureLevel.FLOOR, replica.state().featureLevel().current());
            assertEquals(new QueueRange(0, 1), replica.state().index().range(queue));
        }
    }

    @Test
    void committedHalfMessage_isTheSameFromMemory_untilALargeEntryDisplacesIt() throws Exception {
        try (TestReplica replica = TestReplica.start(directory, stored)) {
            QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
            SendRequest plain = Records.request("orders", queue, null, 7, "create");
            replica.send(plain);
            ConsumeQueueIndex index = replica.state().index();
            assertEquals(List.of(), index.recentRows(queue, 0, 10), "nobody has read the queue");
            assertEquals(1, index.scan(queue, 0, 10).size());

            SendResult half =
                    replica.send(new SendRequest(queue, plain.messages(), null, new SendRequest.Half("g", 1_000)));
            replica.propose(new ProducerCommand.ResolveHalf(half.positions()[0], true, "g"));

            MessageReader reader = replica.replica().reader();
            List<IndexRow> rows = index.recentRows(queue, 1, 10);
            assertEquals(1, rows.size());
            assertArrayEquals(reader.read(queue, rows), reader.readRecent(queue, rows));
            replica.send(Records.request("orders", queue, null, 7, "x".repeat(70_000)));
            assertNull(reader.readRecent(queue, rows));
        }
    }

    @Test
    void restartedReplica_goesOnWhereItWas() throws Exception {
        QueueId queue;
        SendResult original;
        try (TestReplica replica = TestReplica.start(directory, stored)) {
            queue = new QueueId(replica.createTopic("orders", 1), 0);
            original = replica.send(Records.request("orders", queue, new ProducerStamp(5, 0, 0), 0, "a", "b"));
        }
        try (TestReplica replica = TestReplica.start(directory, stored)) {
            assertEquals(new QueueRange(0, 2), replica.state().index().range(queue));
            SendResult retry = replica.send(Records.request("orders", queue, new ProducerStamp(5, 0, 0), 0, "a", "b"));
            assertEquals(SendResult.Status.DUPLICATE, retry.status());
            assertEquals(0, retry.firstQueueOffset());
            assertEquals(original.storeTime(), retry.storeTime());
            assertEquals(original.positions()[1], retry.positions()[1]);
            SendRequest next = Records.request("orders", queue, new ProducerStamp(5, 0, 2), 0, "c");
            assertEquals(2, replica.send(next).firstQueueOffset());
        }
    }

    /** After a crash, the node starts from the flushed state and replays the later entries. */
    @Test
    void deletedLog_isNotNeededAfterACrash() throws Exception {
        try (TestReplica replica = TestReplica.start(directory, stored)) {
            QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
            replica.send(Records.request("orders", queue, null, 0, "a"));
            stored.seal(Instant.EPOCH);
            replica.send(Records.request("orders", queue, null, 0, "b"));

            long begin = replica.replica()
                    .deleteLogBefore(replica.replica().log().segments().get(0).endPosition());

            assertTrue(begin > 0);
            assertEquals(new QueueRange(1, 2), replica.state().index().range(queue));
            assertNotNeededAfterACrash(begin);
        }
    }

    private void assertNotNeededAfterACrash(long begin) throws IOException {
        int deleted = (int) stored.entries().stream()
                .filter(entry -> entry.position() < begin)
                .count();
        try (ApplyDriver crashed = new ApplyDriver(copyOf(directory.resolve("state")))) {
            assertTrue(crashed.applier().restored().logIndex() >= deleted);
        }
    }

    /** Otherwise the disk would stay full, because a flush of the state needs free space. */
    @Test
    void fullDisk_isFreedOfWhatTheStateHasFromBefore() throws Exception {
        try (TestReplica replica = TestReplica.start(directory, stored)) {
            QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
            replica.send(Records.request("orders", queue, null, 0, "a"));
            stored.seal(Instant.EPOCH);
            replica.replica().store().flush(() -> {});
            replica.send(Records.request("orders", queue, null, 0, "b"));
            stored.seal(Instant.EPOCH);
            replica.send(Records.request("orders", queue, null, 0, "c"));
            List<SegmentInfo> segments = replica.replica().log().segments();

            long begin = replica.replica().deleteLogBefore(segments.get(1).endPosition(), false);

            assertTrue(begin >= segments.get(0).endPosition());
            assertNotNeededAfterACrash(begin);
        }
    }

    @Test
    void crashBeforeTheNextFlush_bringsNoRowsOfDeletedMessagesBack() throws Exception {
        Path crashed = directory.resolve("crashed");
        QueueId queue;
        try (TestReplica replica = TestReplica.start(directory, stored)) {
            queue = new QueueId(replica.createTopic("orders", 1), 0);
            replica.send(Records.request("orders", queue, null, 0, "a"));
            stored.seal(Instant.EPOCH);
            replica.send(Records.request("orders", queue, null, 0, "b"));
            replica.replica()
                    .deleteLogBefore(replica.replica().log().segments().get(0).endPosition());
            copyOf(directory.resolve("state"));
        }
        try (TestReplica replica = TestReplica.start(crashed, stored)) {
            replica.replica().forgetDeleted();
            assertEquals(new QueueRange(1, 2), replica.state().index().range(queue));
        }
    }

    /** Copies the state's files as a crash would leave them. */
    private Path copyOf(Path state) throws IOException {
        Path copy = Files.createDirectories(directory.resolve("crashed")).resolve("state");
        try (Stream<Path> files = Files.walk(state)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(state.relativize(file)));
            }
        }
        return copy;
    }

    @Test
    void deletedTopic_takesItsQueuesAlong_inALogWithoutATrash() throws Exception {
        try (TestReplica replica = TestReplica.startAt(4, directory, stored)) {
            int old = replica.createTopic("orders", 1);
            QueueId queue = new QueueId(old, 0);
            replica.send(Records.request("orders", queue, null, 0, "a"));
            replica.propose(new ConsumerCommand.SaveOffsets(
                    List.of(new ConsumerCommand.SaveOffsets.Offset("g", queue, 1)), false));
            assertEquals(1, replica.state().offsets().get("g", queue).orElseThrow());

            assertEquals(new CommandResult.Done(), replica.propose(new MetadataCommand.DeleteTopic("orders")));

            assertEquals(new QueueRange(0, 0), replica.state().index().range(queue));
            assertTrue(replica.state().offsets().get("g", queue).isEmpty());
            assertEquals(
                    SendResult.Status.NO_SUCH_QUEUE,
                    replica.send(Records.request("orders", queue, null, 0, "b")).status());
            assertTrue(replica.createTopic("orders", 1) > old, "numbers are never given twice");
        }
    }
}
