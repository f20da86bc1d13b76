package io.triadmq.broker.service.messaging.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.lane.Share;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.service.messaging.offset.QueueLag;
import io.triadmq.broker.service.messaging.pull.PullWaiters;
import io.triadmq.broker.service.messaging.pull.ReadGate;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.service.messaging.pull.TagFilter;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.Members;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestConsumers;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests POP long polls on one replica. No periodic sweep runs, so only new messages wake a poll. */
final class PopProcessorTest {
    private static final Waiter WAIT = Waiter.within(Duration.ofSeconds(30)).everyMillis(1);
    private static final int QUEUES = 8;
    private static final int MAX_WAITING_PULLS = 20;

    private final PullPool pool = new PullPool("test-pop", 2, 10_000);
    private final TrafficMeter traffic = new TrafficMeter();
    private TestReplica replica;
    private PullWaiters pulls;
    private TestPops parts;
    private PopProcessor service;
    private TopicSettings topic;
    private volatile long fixedLogTime;
    private boolean inOrder;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        replica.createTopic("orders", QUEUES);
        Replica whole = replica.replica();
        ReplicaState state = replica.state();
        topic = state.topics().get("orders");
        pulls = new PullWaiters(state.index(), pool, System::nanoTime, MAX_WAITING_PULLS);
        whole.addAppliedListener(pulls);
        parts = new TestPops(
                whole,
                new YoungQueues(state.index(), () -> whole.log().status().endPosition(), 1 << 20),
                new DeadLetters(
                        whole.proposals(),
                        new OldRecords(whole.log(), () -> Duration.ofHours(72), Clock.systemUTC()),
                        state.index(),
                        group -> null),
                pool);
        LongSupplier logTime =
                () -> fixedLogTime > 0 ? fixedLogTime : whole.logClock().millis();
        service = new PopProcessor(
                new DeliveryPolicies(state.groups(), () -> FeatureLevel.KNOWN, _ -> false),
                state.index(),
                state.shared(),
                state.leadership(),
                parts.collector(logTime),
                parts.leases,
                pulls,
                pool,
                traffic,
                logTime,
                System::nanoTime);
    }

    @AfterEach
    void stop() {
        pool.close();
        replica.close();
    }

    /** A long poll that by default requests one message from any queue, and records its outcome. */
    private final class Idle implements Pop {
        final FakeConnection connection = new FakeConnection(1);
        final long deadline;
        final AtomicInteger looks = new AtomicInteger();
        volatile int messages;
        int max = 1;
        boolean readsRetries;
        Selection wanted = Selection.ALL;
        volatile String end = "";

        Idle(int number) {
            deadline = System.nanoTime() + TimeUnit.HOURS.toNanos(1) + number;
        }

        @Override
        public ClientSession connection() {
            looks.incrementAndGet();
            return connection;
        }

        @Override
        public boolean isWanted() {
            return connection.isOpen();
        }

        @Override
        public boolean readsRetries() {
            return readsRetries;
        }

        @Override
        public ValidatedPop validated() {
            return new ValidatedPop(
                    GroupSettings.defaults("G"),
                    topic,
                    ValidatedPop.ANY,
                    max,
                    60_000,
                    false,
                    inOrder,
                    DeliveryPolicy.of(
                            GroupSettings.defaults("G"),
                            DeliveryPolicy.TopicKind.PLAIN,
                            DeliveryPolicy.Asked.of(inOrder, false)),
                    "",
                    wanted,
                    null,
                    ReadGate.OPEN,
                    AttemptLimit.NONE);
        }

        @Override
        public long deadlineNanos() {
            return deadline;
        }

        @Override
        public void found(List<PopBatch> popBatches) {
            messages =
                    popBatches.stream().mapToInt(each -> each.offsets().size()).sum();
            end = "found";
        }

        @Override
        public void nothing() {
            end = "nothing";
        }

        @Override
        public void full() {
            end = "full";
        }

        @Override
        public void failed(AppendOutcome<CommandResult> outcome) {
            end = outcome.toString();
        }

        @Override
        public void failed(String reason) {
            end = reason;
        }
    }

    private List<Idle> wait(int count) {
        List<Idle> consumers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            consumers.add(new Idle(i));
        }
        consumers.forEach(service::start);
        WAIT.until("all to wait", () -> service.waiting("G", topic.id()) == count);
        return consumers;
    }

    private void send(int queue, int messages) throws Exception {
        replica.send(Records.fill("orders", new QueueId(topic.id(), queue), messages));
    }

    private static long answered(List<Idle> consumers) {
        return consumers.stream().filter(each -> !each.end.isEmpty()).count();
    }

    private static int looks(List<Idle> consumers) {
        return consumers.stream().mapToInt(each -> each.looks.get()).sum();
    }

    @Test
    void idleConsumers_leaveRoomForPulls_andAMessageWakesFewOfThem() throws Exception {
        List<Idle> consumers = wait(500);
        assertEquals(QUEUES, pulls.size());
        int before = looks(consumers);

        send(3, 1);
        WAIT.until("the answer", () -> answered(consumers) == 1);
        WAIT.until("the others to wait", () -> service.waiting("G", topic.id()) == 499);
        assertEquals("found", consumers.get(0).end, "who has waited longest");
        assertTrue(looks(consumers) - before <= 5, "woken: " + (looks(consumers) - before));
        assertEquals(QUEUES, pulls.size());
    }

    @Test
    void messagesThatComeTogether_wakeAsManyConsumersAsTheyNeed() throws Exception {
        List<Idle> consumers = wait(50);
        send(0, 20);
        send(5, 10);
        WAIT.until("30 answers", () -> answered(consumers) == 30);
        assertTrue(consumers.stream().allMatch(each -> each.messages <= 1));
        WAIT.until("the others to wait", () -> service.waiting("G", topic.id()) == 20);
    }

    /** Consumers that catch up fill this budget until their leases are in the log. */
    @Test
    void longPoll_waitsForPopMemory_insteadOfFailing() throws Exception {
        long full = service.unanswered().limit() + 1;
        service.unanswered().add(full);
        send(0, 1);
        Idle consumer = new Idle(0);
        service.start(consumer);
        WAIT.until("its first look", () -> service.waiting("G", topic.id()) == 1 || !consumer.end.isEmpty());
        assertEquals("", consumer.end);

        service.unanswered().add(-full);
        WAIT.until("the message", () -> {
            service.sweep();
            return consumer.end.equals("found");
        });
        assertEquals(0, service.unanswered().refusals());
    }

    @Test
    void memberThatTakesLeave_isAnsweredAtOnce_andNoOther() {
        List<Idle> consumers = wait(3);
        Idle leaving = consumers.get(1);
        service.leave(leaving.connection, "another group");
        assertEquals(0, answered(consumers));
        service.leave(leaving.connection, "G");
        assertEquals("nothing", leaving.end);
        assertEquals(1, answered(consumers));
        assertEquals(2, service.waiting("G", topic.id()));
    }

    /** The messages together would not fit into a frame. */
    @Test
    void largeMessagesOfManyQueues_comeInSeveralAnswers() throws Exception {
        String large = "x".repeat(700_000);
        for (int queue = 0; queue < QUEUES; queue++) {
            replica.send(Records.request("orders", new QueueId(topic.id(), queue), null, 0, large));
        }
        for (int answer = 0; answer < QUEUES / 2; answer++) {
            Idle consumer = new Idle(0);
            consumer.max = 32;
            service.start(consumer);
            WAIT.until("the answer", () -> consumer.end.equals("found"));
            assertEquals(2, consumer.messages);
        }
    }

    @Test
    void whatAGroupDoesNotWant_isCounted_alsoInQueuesThatHaveNothingElse() throws Exception {
        replica.send(Records.request("orders", new QueueId(topic.id(), 0), null, 7, "a", "b", "c"));
        replica.send(Records.request("orders", new QueueId(topic.id(), 0), null, 8, "wanted"));
        replica.send(Records.request("orders", new QueueId(topic.id(), 1), null, 7, "d", "e"));
        Idle consumer = new Idle(0);
        consumer.max = 32;
        consumer.wanted = Selection.of(TagFilter.of(Set.of(8)));
        service.start(consumer);
        WAIT.until("the answer", () -> consumer.end.equals("found"));
        assertEquals(1, consumer.messages);
        assertEquals(1, traffic.messagesOut());
        assertEquals(Map.of("G", 5L), traffic.filteredByGroup());
    }

    @Test
    void consumerThatIsGoneOrReadsNothing_doesNotKeepTheMessageFromTheNext() throws Exception {
        List<Idle> consumers = wait(4);
        consumers.get(0).connection.close("test");
        consumers.get(1).connection.setBehind(true);
        send(2, 1);
        WAIT.until("the answer", () -> answered(consumers) == 1);
        assertEquals("found", consumers.get(2).end);
    }

    @Test
    void retriesOfATopicWithoutConsumers_areAWarning_andBlockNoOthers() throws Exception {
        replica.createTopic("%RETRY%G", 1);
        QueueId retries = new QueueId(replica.state().topics().get("%RETRY%G").id(), 0);
        GroupDirectory directory = new GroupDirectory();
        directory.update("n1", "a", List.of(Members.popMember("G", "a", "orders", "*")));
        AtomicLong now = new AtomicLong();
        UnreadRetries unread = new UnreadRetries(
                replica.state().topics(),
                replica.state().index(),
                replica.state().offsets(),
                replica.state().leadership(),
                directory,
                parts.retries,
                new WaitReasons(),
                now::get);

        replica.send(Records.fill("refunds", retries, 1));
        Idle first = new Idle(0);
        first.readsRetries = true;
        service.start(first);
        WAIT.until("the consumer to wait", () -> service.waiting("G", topic.id()) == 1);
        service.leave(first.connection, "G");
        assertEquals(List.of(), unread.current());
        now.addAndGet(TimeUnit.SECONDS.toNanos(10));
        assertEquals(NodeCondition.WARNING, unread.current().get(0).severity());

        for (int sent = 0; sent < 12_000; sent += 500) {
            replica.send(Records.fill("refunds", retries, 500));
        }
        replica.send(Records.fill("orders", retries, 1));
        assertEquals(1, receiveRetries());
        assertEquals(NodeCondition.WARNING, unread.current().get(0).severity());

        directory.update("n1", "b", List.of(Members.popMember("G", "b", "refunds", "*")));
        assertEquals(List.of(), unread.current());
    }

    @Test
    void stagedRetries_areNotInFlight() throws Exception {
        QueueId retries = new QueueId(replica.createTopic("%RETRY%G", 1), 0);
        GroupDirectory directory = new GroupDirectory();
        directory.update("n1", "a", List.of(Members.popMember("G", "a", "orders", "*")));
        replica.send(Records.fill("orders", retries, 5));

        assertEquals(1, receiveRetries());

        QueueLag lag = new GroupProgress(
                        replica.state().topics(),
                        replica.state().groups(),
                        replica.state().index(),
                        replica.state().offsets(),
                        replica.state().shared(),
                        TestConsumers.starts(replica.state()),
                        TestConsumers.recorded(replica.replica()),
                        directory,
                        new GroupReads(),
                        Share.Source.NONE,
                        "a")
                .lags("G")
                .get(0);
        assertEquals(5, lag.backlog());
        assertEquals(1, lag.inFlight());
    }

    @Test
    void retriesThatAnEarlierLeaderStaged_arrive() throws Exception {
        QueueId retries = new QueueId(replica.createTopic("%RETRY%G", 1), 0);
        for (int sent = 0; sent < 2_500; sent += 500) {
            replica.send(Records.fill("refunds", retries, 500));
        }
        replica.send(Records.fill("orders", retries, 1));
        for (int next = 0; next <= 2_500; next += 128) {
            replica.propose(parts.retries.staging(new Offers.Key("G", retries), next, 2));
        }

        assertEquals(1, receiveRetries());
    }

    @Test
    void retryTopicThatOnlySomeMembersRead_isAnErrorWhileItsBacklogStands() throws Exception {
        replica.send(Records.fill("orders", new QueueId(replica.createTopic("%RETRY%G", 1), 0), 1));
        GroupDirectory directory = new GroupDirectory();
        var retries = Members.popMember("G", "a", "%RETRY%G", "*").subscriptions();
        directory.update("n1", "a", List.of(Members.member("G", "a", retries)));
        AtomicLong now = new AtomicLong();
        UnreadRetries unread = new UnreadRetries(
                replica.state().topics(),
                replica.state().index(),
                replica.state().offsets(),
                replica.state().leadership(),
                directory,
                parts.retries,
                new WaitReasons(),
                now::get);
        assertEquals(List.of(), unread.current());
        now.addAndGet(TimeUnit.SECONDS.toNanos(10));
        assertEquals(List.of(), unread.current());

        directory.update("n1", "b", List.of(Members.member("G", "b", Map.of())));

        assertTrue(unread.current().get(0).fails());
    }

    /** Apply treats ordered leases with the same pop time as one batch, whose acknowledgements wait for each other. */
    @Test
    void orderedRetriesOfTwoTopics_neverShareAPopTime() throws Exception {
        replica.createTopic("refunds", 1);
        QueueId retries = new QueueId(replica.createTopic("%RETRY%G", 1), 0);
        replica.send(Records.fill("orders", retries, 1));
        replica.send(Records.fill("refunds", retries, 1));
        replica.propose(parts.retries.staging(new Offers.Key("G", retries), 0, 2));
        inOrder = true;
        fixedLogTime = replica.replica().logClock().millis();
        assertEquals(1, receiveRetries());

        topic = replica.state().topics().get("refunds");
        assertEquals(0, receiveRetries());

        fixedLogTime = 0;
        WAIT.until("the second topic's retry", () -> {
            service.sweep();
            return replica.state().shared().undelivered("G", retries) == 0;
        });
    }

    private int receiveRetries() {
        Idle consumer = new Idle(0);
        consumer.readsRetries = true;
        service.start(consumer);
        WAIT.until("an answer or a long poll", () -> !consumer.end.isEmpty() || service.waiting("G", topic.id()) > 0);
        return consumer.messages;
    }
}
