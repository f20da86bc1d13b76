package io.triadmq.broker.store.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.testing.OldLogs;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk of one running node silently changes a stored message. */
final class CorruptRecordIT {
    private static final SendRequest.Half HALF = new SendRequest.Half("shop", 60_000);
    private static final byte[] RECORD = new MessageRecordBuilder()
            .topic("orders".getBytes(UTF_8))
            .body("order 7".getBytes(UTF_8))
            .properties("UNIQ_KEY\u0001A7\u0002TAGS\u0001paid\u0002".getBytes(UTF_8))
            .build();

    @TempDir
    Path root;

    private ReplicaGroup group;
    private QueueId queue;
    private Replica victim;
    private Path segment;

    @BeforeEach
    void start() throws Exception {
        group = new ReplicaGroup(root, 3, FlushMode.ASYNC, OldLogs.at(6, JRaftCommitLog::start));
        queue = new QueueId(group.createTopic("orders", 1), 0);
        victim = group.node(0);
        group.awaitEqualStates();
        try (Stream<Path> files = Files.walk(group.directory(0).resolve("commitlog/log"))) {
            segment = files.filter(file -> file.endsWith("0".repeat(20)))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void pull_getsTheMessageAsItWasSent() throws Exception {
        sendOnePerByte(null);

        for (int i = 0; i < RECORD.length; i++) {
            IndexRow row = row(i);
            assertSurvivesFlip(row.position(), i, () -> pull(row));
        }
    }

    @Test
    void sendBack_findsTheMessage() throws Exception {
        long[] positions = sendOnePerByte(null);

        for (int i = 0; i < RECORD.length; i++) {
            long position = positions[i];
            assertSurvivesFlip(position, i, () -> find(position));
        }
        assertNull(victim.lookup().find(positions[0] + 1), "no message starts there");
    }

    @Test
    void transactionCheck_getsTheHalfMessage() throws Exception {
        long[] positions = sendOnePerByte(HALF);

        for (int i = 0; i < RECORD.length; i++) {
            HalfMessage half = victim.state().halves().at(positions[i]);
            assertSurvivesFlip(half.position(), i, () -> victim.lookup().readHalf(half));
        }
    }

    @Test
    void sendBack_findsATransactionalMessageByItsCommit() throws Exception {
        for (long position : sendOnePerByte(HALF)) {
            group.propose(new ProducerCommand.ResolveHalf(position, true, "shop"));
        }
        group.awaitEqualStates();

        for (int i = 0; i < RECORD.length; i++) {
            long commit = row(i).visibleAt();
            assertSurvivesFlip(row(i).position(), i, () -> find(commit));
        }
        long commit = row(0).visibleAt();
        assertSurvivesFlip(commit, 0, () -> find(commit));
    }

    @Test
    void withoutAnotherMember_readsFail_untilOneReturns() throws Exception {
        raiseLevel(7);
        long position = send();
        byte[] expected = pull(row(0));
        send();
        byte[] intact = pull(row(1));
        group.stop(1);
        group.stop(2);

        flip(position + expected.length - 2);

        assertThrows(IOException.class, () -> pull(row(0)));
        assertThrows(IOException.class, () -> find(position), "a send-back must not hear that the message is gone");
        assertArrayEquals(intact, pull(row(1)), "other messages are still served");
        group.start(1);
        group.awaitLeader();
        assertArrayEquals(expected, pull(row(0)));
    }

    @Test
    void beforeLevelSeven_olderNodesCanReadTheRecord_andItsRetryAfterwardsIsADuplicate() throws Exception {
        raiseLevel(6);
        TopicSettings unique = new TopicSettings(0, "orders", 1, 1, 6, 0, false, Map.of("dedup.uniqKey", "10m"));
        group.propose(new MetadataCommand.PutTopic(unique, false));
        long position = send();
        byte[] stored = new byte[RECORD.length];
        victim.log().read(position, stored, 0, stored.length);
        assertTrue(MessageRecord.isBodyIntact(stored, 0));

        raiseLevel(7);

        assertEquals(position, send());
        assertEquals(1, victim.state().index().range(queue).next());
        assertTrue(MessageRecord.isBodyIntact(pull(row(0)), 0));
    }

    @Test
    void beforeLevelSeven_sendBack_findsAMessageWithACorruptTopic() throws Exception {
        raiseLevel(6);
        long position = send();

        assertSurvivesFlip(position, MessageRecord.topicAt(RECORD, 0), () -> find(position));
    }

    @Test
    void beforeLevelSeven_pull_getsTheTagAsItWasSent() throws Exception {
        raiseLevel(6);
        long first = send();
        long second = send();

        assertSurvivesFlip(first, RECORD.length - "paid ".length(), () -> pull(row(0)));
        assertSurvivesFlip(second, RECORD.length - "TAGS paid ".length(), () -> pull(row(1)));
    }

    private void assertSurvivesFlip(long position, int offset, Callable<byte[]> read) throws Exception {
        byte[] expected = read.call();
        assertTrue(MessageRecord.isBodyIntact(expected, 0), "clients verify the body's checksum");
        flip(position + offset);
        assertArrayEquals(expected, read.call(), "after a flip in byte " + offset);
    }

    private void flip(long position) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(position);
            int flipped = file.read() ^ (1 << (int) (position % Byte.SIZE));
            file.seek(position);
            file.write(flipped);
        }
    }

    private void raiseLevel(int level) throws Exception {
        group.propose(new GroupCommand.RaiseFeatureLevel(level));
    }

    /** Each flip needs its own entry. The scrub would take a second flip in an entry for a repair that failed. */
    private long[] sendOnePerByte(SendRequest.Half half) throws Exception {
        raiseLevel(7);
        long[] positions = new long[RECORD.length];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = group.send(request(half)).positions()[0];
        }
        group.awaitEqualStates();
        return positions;
    }

    private long send() throws Exception {
        long position = group.send(request(null)).positions()[0];
        group.awaitEqualStates();
        return position;
    }

    private SendRequest request(SendRequest.Half half) {
        return new SendRequest(queue, List.of(new SendRequest.Message(RECORD, "paid".hashCode())), null, half, null);
    }

    private IndexRow row(long offset) {
        return victim.state().index().get(queue, offset);
    }

    private byte[] pull(IndexRow row) throws IOException {
        return victim.reader().read(queue, List.of(row));
    }

    private byte[] find(long position) throws IOException {
        MessageLookup.Found found = victim.lookup().find(position);
        assertNotNull(found, "the message counts as gone");
        return found.record();
    }
}
