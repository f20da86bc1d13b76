package io.triadmq.broker.service.messaging.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.TransactionConfig;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.group.Heartbeat;
import io.triadmq.broker.service.upkeep.retention.RetentionService;
import io.triadmq.broker.service.upkeep.retention.UnreadMessages;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.OrderKey;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestClock;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.testing.TestRetention;
import io.triadmq.broker.testing.TestScheduler;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.testing.Waiter;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests transaction checks of half messages that stay open for days, on one replica with a manual clock. */
final class CheckServiceTest {
    private static final Waiter WAIT = Waiter.within(Duration.ofSeconds(30)).everyMillis(1);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_KNOWN = 100;

    private TestScheduler thread;
    /** Kept small, because a producer that never answers delays other checks for this many steps of the service. */
    private static final int MAX_CHECKS = 4;

    /** The hour in which retention deletes expired segments. */
    private static final Instant START = Instant.parse("2026-05-01T04:00:00Z");

    private volatile Instant now = START;
    private final Clock clock = new TestClock(() -> now);
    private final MemoryCommitLog.Stored stored = new MemoryCommitLog.Stored();
    private final ClientRegistry clients = new ClientRegistry(clock, System::nanoTime);
    private Path directory;
    private TestReplica replica;
    private CheckService checks;
    private TestRetention assembled;
    private RetentionService retention;
    private QueueId queue;
    private QueueId givenUp;
    private final FakeConnection producer = new FakeConnection(1);
    private int checkMax = MAX_CHECKS;
    private volatile double diskUse = 0.1;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        directory = root;
        lead();
        queue = new QueueId(replica.createTopic("orders", 1), 0);
        givenUp = new QueueId(replica.createTopic(SystemTopic.TRANSACTION_GIVEN_UP, 1), 0);
    }

    /** Starts the replica as leader of a new term, and its check service. */
    private void lead() throws Exception {
        replica = TestReplica.start(directory, stored, clock::millis);
        Replica whole = replica.replica();
        ReplicaState state = replica.state();
        GroupMembership membership =
                new GroupMembership(System::nanoTime, state.leadership(), clients, new GroupDirectory(), List.of());
        thread = new TestScheduler();
        checks = new CheckService(
                whole.logClock(),
                new TransactionConfig(Duration.ofSeconds(6), INTERVAL, checkMax),
                state.leadership(),
                state.topics(),
                state.halves(),
                whole.proposals(),
                new TransactionCheckSender(
                        clients,
                        membership,
                        whole.lookup(),
                        HostAddress.of(InetAddress.getLoopbackAddress(), 10911),
                        "broker-a",
                        (session, topic) -> true),
                MAX_KNOWN,
                thread.get());
        assembled = new TestRetention(replica, clock, () -> diskUse);
        retention = assembled.service;
        checks.start();
    }

    @AfterEach
    void stop() {
        assembled.close();
        thread.close();
        replica.close();
    }

    /** Stores a half message, and returns its position. */
    private long sendHalf(Duration untilFirstCheck) throws Exception {
        return sendHalf("producers", untilFirstCheck);
    }

    private long sendHalf(String group, Duration untilFirstCheck) throws Exception {
        SendRequest plain = Records.request("orders", queue, null, 0, "half");
        SendRequest.Half half = new SendRequest.Half(group, untilFirstCheck.toMillis());
        return replica.send(new SendRequest(queue, plain.messages(), null, half))
                .positions()[0];
    }

    private void producerComes() {
        clients.register(producer, new Heartbeat("p", "JAVA", 513, List.of("producers"), List.of(), false));
    }

    private void producerGoes() {
        clients.closed(producer);
    }

    private void daysPass(int days) throws Exception {
        for (int day = 0; day < days; day++) {
            TestRetention.appendGarbage(replica);
            stored.seal(now);
            now = now.plus(Duration.ofDays(1));
            retention.check();
        }
    }

    private List<String> bodies(QueueId of) {
        try {
            List<IndexRow> rows = replica.state().index().scan(of, 0, 100);
            return StoredMessage.decodeAll(replica.replica().reader().read(of, rows)).stream()
                    .map(message -> new String(message.storedBody(), StandardCharsets.UTF_8))
                    .toList();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /**
     * No consumer reads the topic of abandoned half messages. If they counted as unread, they would block retention.
     */
    @Test
    void messageThatWasGivenUp_isNotUnread() throws Exception {
        long position = sendHalf(Duration.ofSeconds(6));
        now = now.plusSeconds(10);
        replica.propose(new ProducerCommand.GiveUpHalf(position, givenUp));
        assertEquals(List.of("half"), bodies(givenUp));
        ReplicaState state = replica.state();
        UnreadMessages unread = new UnreadMessages(
                state.topics(),
                TestRetention.unfinishedWork(state, replica.replica().reader()),
                state.index(),
                state.keys(),
                replica.replica().reader(),
                replica.replica().lookup(),
                () -> 0);
        replica.send(Records.request("orders", queue, null, 0, "unread"));
        long first = state.index().scan(queue, 0, 1).get(0).position();
        assertEquals(first, unread.firstBefore(Long.MAX_VALUE, false));
    }

    @Test
    void messageCommittedAfterDays_canBeReadForDays() throws Exception {
        long position = sendHalf(Duration.ofDays(7));
        daysPass(3);
        replica.propose(new ProducerCommand.ResolveHalf(position, true, "producers"));
        daysPass(2);
        assertEquals(List.of("half"), bodies(queue));
        daysPass(2);
        assertTrue(replica.replica().log().minPosition() > position, "it has had its time");
    }

    private void leadWithoutALimit() throws Exception {
        stop();
        checkMax = TransactionConfig.UNLIMITED;
        lead();
    }

    /** Counts checks in the log, each of which is due at once. */
    private void countChecks(List<Long> positions, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            replica.propose(new ProducerCommand.CheckHalves(positions, 0));
        }
    }

    @Test
    void withoutALimit_thePausesGrowToAnHour_whateverTheAgeAndTheDisk() throws Exception {
        long position = sendHalf(Duration.ZERO);
        countChecks(List.of(position), HalfMessage.UNDECIDED_CHECKS - 1);
        leadWithoutALimit();
        diskUse = 0.88;
        daysPass(7);
        producerComes();

        List<Long> pauses = new ArrayList<>();
        for (int i = 1; i <= 22; i++) {
            int asked = i;
            WAIT.until("check " + i, () -> producer.sent.size() == asked);
            long next = replica.state().halves().unresolved(0, 1).get(0).nextCheck();
            pauses.add((next - now.toEpochMilli()) / 1_000);
            now = Instant.ofEpochMilli(next);
        }

        assertEquals(List.of(60L, 75L, 93L, 117L), pauses.subList(0, 4));
        assertEquals(List.of(3330L, 3600L, 3600L, 3600L), pauses.subList(18, 22));
        replica.propose(new ProducerCommand.ResolveHalf(position, true, "producers"));
        assertEquals(List.of("half"), bodies(queue));
        assertEquals(List.of(), bodies(givenUp));
    }

    /** The producer group has more undecided messages than the service tracks in memory. */
    @Test
    void undecidedMessages_areAllChecked_andLeaveRoomForNewOnes() throws Exception {
        List<Long> old = new ArrayList<>();
        for (int i = 0; i < 2 * MAX_KNOWN; i++) {
            old.add(sendHalf(Duration.ZERO));
        }
        countChecks(old, HalfMessage.UNDECIDED_CHECKS);
        leadWithoutALimit();
        producerComes();
        now = now.plusSeconds(2);
        WAIT.until("a check of each", () -> producer.sent.size() == old.size());

        long young = sendHalf(Duration.ZERO);
        now = now.plusSeconds(2);
        WAIT.until("the check of the new message", () -> checksOf(young) == 1);

        assertEquals(old.size(), replica.state().halves().countUndecided("producers"));
        replica.propose(new ProducerCommand.ResolveHalf(old.get(0), false, "producers"));
        assertEquals(old.size() - 1, replica.state().halves().countUndecided("producers"));
    }

    @Test
    void producerThatComesBackAfterDays_isAskedAgain_beforeAnythingIsGivenUp() throws Exception {
        producerComes();
        long position = sendHalf(Duration.ofSeconds(1));
        now = now.plusSeconds(2);
        WAIT.until("the first question", () -> checksOf(position) == 1);
        producerGoes();
        now = now.plus(Duration.ofDays(1));
        daysPass(4);
        producerComes();
        diskUse = 0.88;
        retention.check();
        WAIT.until("the second question", () -> checksOf(position) == 2);
        assertEquals(List.of(), bodies(givenUp));
    }

    /** A premature second check would come no later than the first check of a younger message. */
    @Test
    void nextLeader_goesOnAsking_butNotAtOnce() throws Exception {
        producerComes();
        long position = sendHalf(Duration.ofSeconds(1));
        now = now.plusSeconds(2);
        WAIT.until("the first question", () -> checksOf(position) == 1);

        stop();
        lead();
        long younger = sendHalf(Duration.ZERO);
        now = now.plusSeconds(1);
        WAIT.until("the question about another message", () -> checksOf(younger) == 1);
        assertEquals(1, checksOf(position));

        now = now.plus(INTERVAL);
        WAIT.until("the second question", () -> checksOf(position) == 2);
    }

    private long sendOrdered() throws Exception {
        SendRequest.Half half = new SendRequest.Half("producers", 1_000, List.of(7L));
        return replica.send(new SendRequest(
                        queue, Records.request("orders", queue, null, 0, "half").messages(), null, half))
                .positions()[0];
    }

    @Test
    void sendThatWaitsBehindALongOpenTransaction_isAnError_evenBeforeTheFirstCheck() throws Exception {
        List<SendRequest.Message> one =
                Records.keyed("orders", queue, List.of("k")).messages();
        List<Long> keys = List.of(OrderKey.ofRecord(one.get(0).record(), 0));
        replica.send(new SendRequest(
                queue,
                one,
                null,
                new SendRequest.Half("producers", Duration.ofDays(1).toMillis(), keys)));
        now = now.plusSeconds(600);
        assertEquals(List.of(), conditions());

        replica.send(new SendRequest(queue, one, null, null, null, true));

        assertEquals(List.of("open-transactions error"), conditions());
    }

    private List<String> conditions() {
        return new TransactionConditions(
                        replica.state().halves(),
                        replica.replica().lookup(),
                        replica.state().topics(),
                        replica.state().leadership(),
                        clock::millis)
                .find().stream()
                        .map(each -> each.kind() + " " + each.severity())
                        .toList();
    }

    @Test
    void databaseTransactionThatFiveChecksLeaveOpen_isReportedWithinMinutes() throws Exception {
        producerComes();
        sendOrdered();
        for (int i = 1; i <= 5; i++) {
            int asked = i;
            assertEquals(List.of(), conditions());
            now = now.plusSeconds(20);
            WAIT.until("check " + i, () -> producer.sent.size() == asked);
        }

        assertEquals(List.of("open-transactions warning"), conditions());
    }

    @Test
    void databaseTransaction_isCheckedWithBackoff_whateverItsChecksAgeAndDisk() throws Exception {
        producerComes();
        long position = sendOrdered();
        assertEquals(List.of(), conditions());
        diskUse = 0.88;
        List<Long> pauses = new ArrayList<>();
        for (int i = 1; i <= 2 * MAX_CHECKS; i++) {
            int asked = i;
            daysPass(1);
            WAIT.until("check " + i, () -> producer.sent.size() == asked);
            pauses.add((replica.state().halves().unresolved(0, 1).get(0).nextCheck() - now.toEpochMilli()) / 1_000);
        }
        assertEquals(List.of(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L), pauses);
        assertEquals(List.of("open-transactions warning"), conditions());
        producerGoes();
        replica.propose(new ProducerCommand.ResolveHalf(sendOrdered(), true, "producers"));
        assertEquals(List.of("open-transactions error"), conditions());

        daysPass(1);
        replica.propose(new ProducerCommand.GiveUpHalf(position, givenUp));
        replica.propose(new ProducerCommand.ExpireParked(List.of(position)));
        replica.propose(new ProducerCommand.ResolveHalf(position, true, "producers"));
        assertEquals(List.of(), bodies(givenUp));
        assertEquals(List.of("half"), bodies(queue));
    }

    @Test
    void parkedMessage_canBeCommitted_untilRetentionEnds() throws Exception {
        long committed = sendHalf(Duration.ZERO);
        long abandoned = sendHalf(Duration.ZERO);
        replica.propose(new ProducerCommand.GiveUpHalf(committed, givenUp));
        replica.propose(new ProducerCommand.GiveUpHalf(abandoned, givenUp));
        assertEquals(List.of("parked-transactions warning"), conditions());
        daysPass(2);
        replica.propose(new ProducerCommand.ResolveHalf(committed, true, "producers"));
        assertEquals(List.of("half"), bodies(queue));
        assertEquals(abandoned, replica.state().halves().oldestPosition());

        daysPass(5);
        WAIT.until("the expiry", () -> replica.state().halves().at(abandoned) == null);
        retention.check();
        assertTrue(replica.replica().log().minPosition() > abandoned);
        assertEquals(List.of(), conditions());
    }

    private int checksOf(long position) {
        HalfMessage half = replica.state().halves().unresolvedAt(position);
        assertNotNull(half, "given up unasked");
        return half.checks();
    }

    @Test
    void messageThatNobodyComesBackFor_staysOpen_evenOnAFullDisk() throws Exception {
        long position = sendHalf(Duration.ofSeconds(6));
        diskUse = 0.88;
        daysPass(10);
        clients.register(new FakeConnection(2), new Heartbeat("o", "JAVA", 513, List.of("others"), List.of(), false));
        long younger = sendHalf("others", Duration.ZERO);
        now = now.plusSeconds(100);
        WAIT.until("the check of a younger message", () -> checksOf(younger) == 1);

        assertEquals(0, checksOf(position));
        assertEquals(List.of(), bodies(givenUp));
    }

    @Test
    void queueThatIsGone_whenItsMessageIsCommitted_leavesItToTheFirstOne() throws Exception {
        int wide = replica.createTopic("wide", 3);
        SendRequest plain = Records.request("wide", new QueueId(wide, 2), null, 0, "half");
        SendRequest.Half half = new SendRequest.Half("producers", 6_000);
        long position = replica.send(new SendRequest(new QueueId(wide, 2), plain.messages(), null, half))
                .positions()[0];
        replica.propose(new MetadataCommand.PutTopic(Records.topic("wide", 1), false));
        replica.propose(new ProducerCommand.ResolveHalf(position, true, "producers"));
        QueueId first = new QueueId(wide, 0);
        assertEquals(List.of("half"), bodies(first));
        long visibleAt = replica.state().index().scan(first, 0, 1).get(0).visibleAt();
        assertNotNull(replica.replica().lookup().find(visibleAt), "a consumer can send it back");
    }

    @Test
    void messageWithoutRoomForAnotherProperty_isAskedAboutToo_andSoAreThoseBehindIt() throws Exception {
        producerComes();
        String most = MessageProperties.format(Map.of("k", "v".repeat(MessageRecord.MAX_PROPERTIES_BYTES - 3)));
        byte[] full = new MessageRecordBuilder()
                .topic("orders".getBytes(StandardCharsets.UTF_8))
                .properties(most.getBytes(StandardCharsets.UTF_8))
                .build();
        SendRequest.Half half = new SendRequest.Half("producers", 1_000);
        replica.send(new SendRequest(queue, List.of(new SendRequest.Message(full, 0)), null, half));
        sendHalf(Duration.ofSeconds(1));
        now = now.plusSeconds(2);
        WAIT.until("both questions", () -> producer.sent.size() == 2);
    }

    /** The absent producer group has left more unresolved half messages than the service tracks in memory. */
    @Test
    void groupThatIsGone_doesNotKeepOthersFromBeingAsked_andIsAskedWhenItComesBack() throws Exception {
        long eldest = sendHalf("gone", Duration.ofSeconds(1));
        for (int i = 0; i < 2 * MAX_KNOWN; i++) {
            sendHalf("gone", Duration.ofSeconds(1));
        }
        long younger = sendHalf(Duration.ofSeconds(1));
        producerComes();
        now = now.plusSeconds(2);
        WAIT.until("the question to the group that is there", () -> checksOf(younger) == 1);
        long youngest = sendHalf(Duration.ofSeconds(1));
        now = now.plusSeconds(2);
        WAIT.until("the next question to it", () -> checksOf(youngest) == 1);
        assertEquals(0, checksOf(eldest));

        clients.register(new FakeConnection(2), new Heartbeat("g", "JAVA", 513, List.of("gone"), List.of(), false));
        now = now.plusSeconds(1);
        WAIT.until("the question to the group that is back", () -> checksOf(eldest) == 1);
        assertEquals(1, checksOf(youngest));
    }

    /** RocketMQ's non-transactional producers also receive checks, and ignore them. */
    @Test
    void producerThatIsKnownToAnswer_isAskedRatherThanOthersOfItsGroup() throws Exception {
        List<FakeConnection> others = List.of(new FakeConnection(2), new FakeConnection(3), new FakeConnection(4));
        for (FakeConnection other : others) {
            String id = "other-" + other.remoteAddress().getPort();
            clients.register(other, new Heartbeat(id, "JAVA", 513, List.of("producers"), List.of(), false));
        }
        producerComes();
        clients.reportedTransactionState("producers", producer);
        for (int i = 0; i < 3; i++) {
            sendHalf(Duration.ofSeconds(1));
        }
        long last = sendHalf(Duration.ofSeconds(1));

        now = now.plusSeconds(2);
        WAIT.until("four questions", () -> producer.sent.size() == 4);
        assertEquals(1, checksOf(last));

        // The producer that answered earlier may be dead by now, so later checks also go to other producers.
        for (int i = 2; i <= MAX_CHECKS; i++) {
            int asked = i;
            now = now.plus(INTERVAL);
            WAIT.until("question " + i, () -> checksOf(last) == asked);
        }
        WAIT.until("a question to another one", () -> others.stream().anyMatch(other -> !other.sent.isEmpty()));
    }

    /** RocketMQ's proxy sends half messages on connections that drop checks, and heartbeats on another one. */
    @Test
    void connectionWhoseHeartbeatNamesTheGroup_isAskedRatherThanThoseThatOnlySent() throws Exception {
        for (int port = 2; port < 8; port++) {
            clients.sentHalf("producers", new FakeConnection(port));
        }
        producerComes();
        for (int i = 0; i < 30; i++) {
            sendHalf(Duration.ofSeconds(1));
        }

        now = now.plusSeconds(2);

        WAIT.until("30 checks", () -> producer.sent.size() == 30);
    }

    @Test
    void producerThatSaysItCannotAnswer_isNotAsked_andNothingIsCounted() throws Exception {
        FakeConnection plain = new FakeConnection(2);
        clients.register(
                plain,
                new Heartbeat("plain", "JAVA", 513, List.of("producers"), Set.of("producers"), List.of(), false));
        long half = sendHalf(Duration.ofSeconds(1));
        now = now.plusSeconds(100);
        clients.register(new FakeConnection(3), new Heartbeat("o", "JAVA", 513, List.of("others"), List.of(), false));
        long ofOthers = sendHalf("others", Duration.ofSeconds(1));
        now = now.plusSeconds(2);
        WAIT.until("the question to the other group", () -> checksOf(ofOthers) == 1);
        assertEquals(0, checksOf(half));
        assertEquals(List.of(), plain.sent);

        producerComes();
        WAIT.until("the question to the one who can answer", () -> producer.sent.size() == 1);
        assertEquals(List.of(), plain.sent);
    }

    /** The silent producer group still gets checks, for as many messages at a time as the service has room for. */
    @Test
    void groupThatIsThere_andNeverAnswers_doesNotKeepOthersFromBeingAsked() throws Exception {
        clients.register(new FakeConnection(2), new Heartbeat("m", "JAVA", 513, List.of("mute"), List.of(), false));
        producerComes();
        long mutesFirst = sendHalf("mute", Duration.ofSeconds(1));
        for (int i = 0; i < 2 * MAX_KNOWN; i++) {
            sendHalf("mute", Duration.ofSeconds(1));
        }
        long mutesLast = sendHalf("mute", Duration.ofSeconds(1));
        now = now.plusSeconds(2);
        WAIT.until("the first question to the mute group", () -> checksOf(mutesFirst) == 1);
        long younger = sendHalf(Duration.ofSeconds(1));
        now = now.plusSeconds(2);
        WAIT.until("the question to the group that answers", () -> checksOf(younger) == 1);
        assertEquals(0, checksOf(mutesLast));

        WAIT.until("the mute group's last question", () -> {
            now = now.plusSeconds(10);
            HalfMessage half = replica.state().halves().unresolvedAt(mutesLast);
            return half == null || half.checks() > 0;
        });
    }
}
