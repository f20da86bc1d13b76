package io.triadmq.broker.service.upkeep.retention;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.service.messaging.query.KeyQuery;
import io.triadmq.broker.service.messaging.query.QueryService;
import io.triadmq.broker.service.messaging.query.SearchPace;
import io.triadmq.broker.service.messaging.query.SearchTurns;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestClock;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.testing.TestRetention;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.raftlog.CommittedEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One replica on a disk of 10 segments. */
final class LogCompactorTest {
    private static final int SEGMENTS = 10;
    private static final Duration MONTH = Duration.ofDays(30);

    private volatile Instant now = Instant.parse("2026-05-01T12:00:00Z");
    private final Clock clock = new TestClock(() -> now);
    private final MemoryCommitLog.Stored stored = new MemoryCommitLog.Stored();

    @TempDir
    private Path directory;

    private TestReplica replica;
    private TestRetention retention;
    private QueueId orders;
    private QueueId dead;

    private void start(int level) throws Exception {
        open();
        replica.propose(new GroupCommand.RaiseFeatureLevel(level));
        replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults("billing"), true));
        orders = new QueueId(replica.createTopic("orders", 1), 0);
        dead = new QueueId(replica.createTopic("%DLQ%billing", 1), 0);
    }

    private void open() throws Exception {
        replica = TestReplica.start(directory, stored, clock::millis);
        retention = new TestRetention(replica, clock, () -> segments() / (double) SEGMENTS);
    }

    @AfterEach
    void stop() {
        retention.close();
        replica.close();
    }

    private int segments() {
        return replica.replica().log().segments().size();
    }

    /** Fills segments with records that nobody needs. Returns the most segments that the log had after retention. */
    private int traffic(int count) throws Exception {
        int most = 0;
        for (int i = 0; i < count; i++) {
            TestRetention.appendGarbage(replica);
            seal();
            most = Math.max(most, segments());
        }
        return most;
    }

    private void seal() {
        stored.seal(now);
        now = now.plusSeconds(6);
        retention.service.checkRoom();
    }

    private long send(
            String topic, QueueId queue, String body, SendRequest.@Nullable Half half, @Nullable Duration delay)
            throws Exception {
        SendRequest.Later later =
                delay == null ? null : new SendRequest.Later(now.plus(delay).toEpochMilli(), Timer.NONE, true);
        byte[] record = new MessageRecordBuilder()
                .topic(topic.getBytes(StandardCharsets.UTF_8))
                .body(body.getBytes(StandardCharsets.UTF_8))
                .properties(keysOf(body).getBytes(StandardCharsets.UTF_8))
                .build();
        return replica.send(new SendRequest(queue, List.of(new SendRequest.Message(record, 0)), null, half, later))
                .positions()[0];
    }

    private static String keysOf(String body) {
        String key = body.substring(0, Math.min(body.length(), 8));
        return MessageProperties.append(
                MessageProperties.append("", PropertyName.KEYS, key), PropertyName.UNIQ_KEY, "id-" + key);
    }

    private long sendHalf(String body) throws Exception {
        return send("orders", orders, body, new SendRequest.Half("shop", 6_000), null);
    }

    private void read(QueueId queue) throws Exception {
        long end = replica.state().index().range(queue).next();
        replica.propose(new SaveOffsets(List.of(new SaveOffsets.Offset("billing", queue, end)), false));
    }

    private void deadLetter(String body) throws Exception {
        send("orders", orders, body, null, null);
        read(orders);
        IndexRow row = Objects.requireNonNull(replica.state()
                .index()
                .get(orders, replica.state().index().range(orders).next() - 1));
        replica.propose(new DelayCommand.SendBack(new Timer(
                0,
                Timer.NONE,
                dead,
                row.position(),
                row.size(),
                row.tagHash(),
                new Retry(17, row.position()),
                Timer.NONE)));
    }

    private List<StoredMessage> pull(QueueId queue) throws IOException {
        QueueReader.Batch batch = new QueueReader(
                        replica.state().index(), replica.replica().reader())
                .read(queue, 0, Selection.ALL, 1_000, 1 << 20);
        assertTrue(batch.complete());
        return StoredMessage.decodeAll(batch.records());
    }

    private List<String> bodies(QueueId queue) throws IOException {
        return pull(queue).stream()
                .map(message -> new String(message.storedBody(), StandardCharsets.UTF_8))
                .toList();
    }

    private String holders() {
        return retention.compactor.conditions().stream()
                .map(NodeCondition::problem)
                .collect(Collectors.joining());
    }

    @Test
    void openTransaction_outlivesFiveDisks_andARestart_andIsCommittedByItsFirstPosition() throws Exception {
        start(5);
        long half = sendHalf("paid");

        assertTrue(traffic(5 * SEGMENTS) < 9);
        stop();
        open();

        assertNotNull(replica.replica()
                .lookup()
                .readHalf(Objects.requireNonNull(replica.state().halves().at(half))));
        replica.propose(new ProducerCommand.ResolveHalf(half, true, "shop"));
        assertTrue(traffic(2 * SEGMENTS) < 9, "it is unread now");
        assertEquals(List.of("paid"), bodies(orders));
        assertEquals(half, pull(orders).get(0).preparedTransactionOffset());
        assertEquals("", holders());
    }

    /** The commit is younger than the copy, and the first record's segment goes in between. */
    @Test
    void commitOfACopiedRecord_keepsTheCopy_whateverSegmentItFallsInto() throws Exception {
        start(5);
        for (int wait = 8; wait < 18; wait++) {
            long half = sendHalf("paid " + wait);
            traffic(wait);
            replica.propose(new ProducerCommand.ResolveHalf(half, true, "shop"));
            traffic(SEGMENTS);
            assertEquals(List.of("paid " + wait), bodies(orders));
            read(orders);
            traffic(SEGMENTS);
        }
    }

    @Test
    void deadLetters_outliveFiveDisks_unchanged_andAreFoundByTheirIds() throws Exception {
        start(5);
        deadLetter("first");
        traffic(3);
        deadLetter("second");
        send("orders", orders, "third", null, null);
        read(orders);
        byte[] before =
                replica.replica().reader().read(dead, replica.state().index().scan(dead, 0, 2));

        assertTrue(traffic(5 * SEGMENTS) < 9);

        assertArrayEquals(
                before,
                replica.replica().reader().read(dead, replica.state().index().scan(dead, 0, 2)));
        for (StoredMessage letter : pull(dead)) {
            assertEquals(
                    letter.queueOffset(),
                    Objects.requireNonNull(replica.replica().lookup().find(letter.position()))
                            .row()
                            .queueOffset());
        }
        assertEquals(List.of(), bodies(orders), "the consumed messages are gone");
    }

    @Test
    void copiedMessages_ofEveryKind_areFoundByKey_uniqueKey_andId() throws Exception {
        start(5);
        QueueId leased = new QueueId(replica.createTopic("leased", 1), 0);
        deadLetter("dead");
        Map<String, Long> positions = new TreeMap<>();
        positions.put("unread", send("orders", orders, "unread", null, null));
        positions.put("half", sendHalf("half"));
        positions.put("delayed", send("orders", orders, "delayed", null, MONTH));
        positions.put("leased", send("leased", leased, "leased", null, null));
        replica.propose(
                new LeaseCommand.TakeMessages("billing", leased, 1, MONTH.toMillis(), 0, 1, List.of(0L), List.of()));
        // So many keys end the run that has the keys above, which then goes with their segment.
        QueueId gone = new QueueId(replica.createTopic("gone", 1), 0);
        for (int i = 0; i < 3; i++) {
            byte[] record = new MessageRecordBuilder()
                    .topic("gone".getBytes(StandardCharsets.UTF_8))
                    .properties(MessageProperties.append("", PropertyName.KEYS, "k ".repeat(12_000))
                            .getBytes(StandardCharsets.UTF_8))
                    .build();
            replica.send(new SendRequest(gone, List.of(new SendRequest.Message(record, 0)), null));
        }
        replica.propose(new MetadataCommand.DeleteTopic("gone"));
        traffic(3 * SEGMENTS);
        stop();
        open();

        assertTrue(replica.replica().log().minPosition() > positions.get("leased"));
        assertEquals(List.of("dead"), search("%DLQ%billing", "dead", false));
        for (String body : positions.keySet()) {
            String topic = body.equals("leased") ? body : "orders";
            assertEquals(List.of(body), search(topic, body, false));
            assertEquals(List.of(body), search(topic, "id-" + body, true));
            assertNotNull(replica.replica().lookup().readAt(positions.get(body)), body);
        }
    }

    private List<String> search(String topic, String key, boolean unique) {
        Replica node = replica.replica();
        List<String> bodies = new ArrayList<>();
        new QueryService(
                        replica.state().keys(),
                        node.lookup(),
                        node.lookup(),
                        () -> 0,
                        new SearchTurns(() -> new SearchPace(() -> false, nanos -> {}), () -> 0),
                        node.clock())
                .search(
                        new KeyQuery(topic, key, unique, 0, Long.MAX_VALUE, 10, /* skip= */ 0),
                        _ -> true,
                        outcome -> StoredMessage.decodeAll(((Outcome.Done<QueryService.SearchResult>) outcome)
                                        .value()
                                        .records())
                                .forEach(message ->
                                        bodies.add(new String(message.storedBody(), StandardCharsets.UTF_8))));
        return bodies;
    }

    @Test
    void unreadMessages_stayInOrder_untilTheyAreReadOrExpire() throws Exception {
        start(5);
        QueueId quiet = new QueueId(replica.createTopic("quiet", 1), 0);
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            sent.add("m" + i);
            send("orders", orders, "m" + i, null, null);
            send("quiet", quiet, "m" + i, null, null);
            assertTrue(traffic(7) < 9);
        }
        assertEquals(sent, bodies(orders));
        assertNotNull(replica.replica().lookup().find(pull(orders).get(0).position()), "a consumer can send it back");

        read(orders);
        traffic(SEGMENTS);
        assertEquals(new QueueRange(4, 4), replica.state().index().range(orders));
        assertEquals(sent, bodies(quiet));

        now = now.plus(TestRetention.KEEP).plusSeconds(1);
        traffic(2 * SEGMENTS);
        assertEquals(new QueueRange(4, 4), replica.state().index().range(quiet));
    }

    @Test
    void leaseOnACopiedMessage_survivesTheMessagesAfterIt() throws Exception {
        start(5);
        send("orders", orders, "held", null, null);
        traffic(SEGMENTS);
        send("orders", orders, "finished", null, null);
        replica.propose(
                new LeaseCommand.TakeMessages("billing", orders, 1, MONTH.toMillis(), 0, 2, List.of(0L), List.of()));

        assertTrue(traffic(3 * SEGMENTS) < 9);

        IndexRow kept = Objects.requireNonNull(
                Objects.requireNonNull(replica.state().shared().lease("billing", orders, 0))
                        .kept());
        assertEquals(
                1,
                StoredMessage.decodeAll(replica.replica().reader().read(orders, List.of(kept)))
                        .size());
    }

    @Test
    void copiesOfUnreadAndLeasedMessages_areNotServedWithCorruptProperties() throws Exception {
        start(7);
        send("orders", orders, "held", null, null);
        send("%DLQ%billing", dead, "unread", null, null);
        replica.propose(
                new LeaseCommand.TakeMessages("billing", orders, 1, MONTH.toMillis(), 0, 1, List.of(0L), List.of()));
        traffic(3 * SEGMENTS);
        List<IndexRow> kept =
                List.of(replica.state().shared().lease("billing", orders, 0).kept());
        assertTrue(MessageRecord.isBodyIntact(replica.replica().reader().read(orders, kept), 0));
        assertEquals(List.of("unread"), bodies(dead));

        corrupt("id-held");
        corrupt("id-unread");

        assertThrows(IOException.class, () -> replica.replica().reader().read(orders, kept));
        List<IndexRow> unread = replica.state().index().scan(dead, 0, 1);
        assertThrows(IOException.class, () -> replica.replica().reader().read(dead, unread));
    }

    private void corrupt(String text) {
        for (CommittedEntry entry : stored.entries()) {
            int at = new String(entry.payload(), StandardCharsets.ISO_8859_1).indexOf(text);
            if (at >= 0) {
                entry.payload()[at] ^= 1;
            }
        }
    }

    @Test
    void parkedTransaction_isKeptOnAFullDisk_untilRetentionEnds() throws Exception {
        start(5);
        QueueId givenUp = new QueueId(replica.createTopic(SystemTopic.TRANSACTION_GIVEN_UP, 1), 0);
        long half = sendHalf("in doubt");
        now = now.plusSeconds(10);
        replica.propose(new ProducerCommand.GiveUpHalf(half, givenUp));

        assertTrue(traffic(3 * SEGMENTS) < 9);
        assertEquals(1, replica.state().halves().countParked(2));

        now = now.plus(TestRetention.KEEP);
        traffic(2 * SEGMENTS);
        assertEquals(0, replica.state().halves().countParked(2));
    }

    @Test
    void unfinishedWork_outlivesSeveralRetentionTimes_withoutKeepingItsSegments() throws Exception {
        start(FeatureLevel.KNOWN);
        QueueId givenUp = new QueueId(replica.createTopic(SystemTopic.TRANSACTION_GIVEN_UP, 1), 0);
        QueueId popped = new QueueId(replica.createTopic("popped", 1), 0);
        long half = sendHalf("in doubt");
        deadLetter("failed");
        send("orders", orders, "unread", null, null);
        send("popped", popped, "held", null, null);
        replica.propose(new LeaseCommand.TakeMessages("billing", popped, 1, 1_000, 0, 1, List.of(0L), List.of()));
        now = now.plusSeconds(10);
        replica.propose(new ProducerCommand.GiveUpHalf(half, givenUp));

        for (int round = 0; round < 3; round++) {
            long start = replica.replica().log().minPosition();
            traffic(3);
            now = now.plus(TestRetention.KEEP).plusSeconds(1);
            TestRetention.appendGarbage(replica);
            retention.service.deleteExpired();
            assertTrue(replica.replica().log().minPosition() > start);
        }

        assertEquals("unread", bodies(orders).getLast());
        assertEquals(List.of("failed"), bodies(dead));
        assertEquals(1, replica.state().shared().leased("billing", popped));
        assertEquals(1, replica.state().halves().countParked(2));
    }

    @Test
    void topicThatIsUndeletedUnderAnotherName_hasItsCopiedMessages() throws Exception {
        start(5);
        send("orders", orders, "unread", null, null);
        traffic(SEGMENTS);
        replica.propose(new MetadataCommand.DeleteTopic("orders"));
        long entry = replica.state()
                .topics()
                .trash()
                .all()
                .iterator()
                .next()
                .origin()
                .id();
        replica.createTopic("orders", 1);
        replica.propose(new MetadataCommand.Undelete(true, entry, "old", List.of()));

        assertTrue(traffic(2 * SEGMENTS) < 9);

        assertEquals("old", pull(orders).get(0).topic());
        assertEquals(
                orders,
                Objects.requireNonNull(replica.replica()
                                .lookup()
                                .find(pull(orders).get(0).position()))
                        .queue());
    }

    @Test
    void diskFullOfDelayedMessages_isNotCopied_andIsNamed_untilThereIsSpaceToGain() throws Exception {
        start(5);
        for (int i = 0; i < 8; i++) {
            for (int message = 0; message < 4; message++) {
                send("orders", orders, "x".repeat(900), null, MONTH);
            }
            seal();
        }
        int entries = stored.entries().size();
        for (int i = 0; i < 10; i++) {
            now = now.plusSeconds(6);
            retention.service.check();
        }
        assertEquals(entries, stored.entries().size());
        assertEquals(
                "retention cannot delete the oldest segment, because it holds delayed messages of topic orders (4);"
                        + " appending them again would free no space",
                holders());

        traffic(6);
        assertTrue(replica.replica().log().minPosition() > 0, "the later segments are worth the copies");
        assertEquals(32, replica.state().timers().count(100));
    }
}
