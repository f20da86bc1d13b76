package io.triadmq.broker.service.messaging.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.service.access.quota.QuotaLimiter;
import io.triadmq.broker.service.catalog.copy.KeyedTopics;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.layout.LayoutStore;
import io.triadmq.broker.service.catalog.layout.QueueChoice;
import io.triadmq.broker.service.catalog.layout.SendAdmission;
import io.triadmq.broker.service.catalog.layout.SendFence;
import io.triadmq.broker.service.catalog.topic.BrokerGroupLimits;
import io.triadmq.broker.service.catalog.topic.RouteAnnouncer;
import io.triadmq.broker.service.catalog.topic.TopicCreation;
import io.triadmq.broker.service.catalog.topic.TopicMaker;
import io.triadmq.broker.service.catalog.topic.TopicService;
import io.triadmq.broker.service.catalog.topic.TopicUpdater;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.history.FailureNotes;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.service.messaging.stats.NamedTraffic;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.OrderKey;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.CommitOrder;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drives the produce, retry, recall and topic services on an in-memory log, without a frame or a port. */
final class ProduceServiceTest {
    private static final HostAddress HOST = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
    private static final byte[] BODY = {1, 2, 3};

    private final PullPool pool = new PullPool("test", 1, 8);
    private volatile CompletableFuture<@Nullable Void> announced = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> raftRead = CompletableFuture.completedFuture(null);
    private TestReplica replica;
    private BrokerConfig config;
    private TopicService topics;
    private final TrafficMeter traffic = new TrafficMeter();
    private ProduceService produce;
    private RetryService retries;
    private RecallService recalls;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        Replica node = replica.replica();
        ReplicaState state = replica.state();
        config = BrokerConfig.of(
                Map.of("brokerName", "broker-a", "brokerIP1", "127.0.0.1", "autoCreateTopicEnable", "true"), directory);
        ProposalOutcomes outcomes = new ProposalOutcomes(state.leadership(), () -> false);
        CommandProposer proposer = new CommandProposer(node.proposals(), outcomes);
        TopicMaker maker =
                new TopicMaker(state.topics(), state.groups(), new GroupDirectory(), config::topics, node.proposals());
        DelayedSends delays = new DelayedSends(node.clock(), config::delayLevels, _ -> false, "broker-a");
        Supplier<Duration> retention = () -> Duration.ofDays(3);
        topics = new TopicService(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.levels(),
                maker,
                proposer,
                new RouteAnnouncer(() -> announced),
                config,
                new BrokerGroupLimits(retention, state.featureLevel()));
        produce = new ProduceService(
                new TopicCreation(maker, outcomes, new RouteAnnouncer(() -> announced), TopicCreation.Cluster.NONE),
                new ClientRegistry(Clock.systemUTC(), System::nanoTime),
                new RetriedSends(state.groups(), state.locks(), node.logClock()::millis, traffic),
                new SendRecords(
                        config,
                        HOST,
                        delays,
                        new HalfSends(config.transactions(), state.halves()),
                        new ExpiringSends(state.featureLevel(), node.logClock()::millis)),
                new SendProposer(
                        node.proposals(),
                        outcomes,
                        new SendDeadlines(Duration.ofMinutes(1), System::nanoTime),
                        new MessageIds(HOST, node.lookup(), pool),
                        traffic),
                proposer,
                new QuotaLimiter(state.settings(), false, System::nanoTime),
                new SendFence(
                        new MembershipState(config.identity(), state.catalog(), state::store),
                        state.catalog(),
                        new LayoutStore(state.settings(), proposer, pool),
                        new KeyedTopics(state.settings(), proposer),
                        new SendAdmission()),
                new TimerDeletions(
                        state.keys(),
                        state.timers(),
                        node.lookup(),
                        new LeaderCheck(new CoalescedCall(() -> raftRead), pool, outcomes),
                        proposer,
                        new MessageIds(HOST, node.lookup(), pool)),
                new ResentLetters(state.topics(), state.index(), state.featureLevel()));
        retries = new RetryService(
                node.lookup(),
                new RetryPolicy(
                        state.groups(),
                        config::topics,
                        delays,
                        new OldRecords(node.log(), retention, Clock.systemUTC()),
                        (group, configured, failures) -> configured,
                        state.index()),
                maker,
                proposer,
                new LeaderCheck(new CoalescedCall(() -> raftRead), pool, outcomes),
                traffic,
                new FailureNotes(state.topics(), state.index(), node.reader(), node.failures(), proposer, pool));
        recalls = new RecallService(state.topics(), state.timers(), proposer, "broker-a");
        replica.createTopic("Orders", 1);
    }

    @AfterEach
    void stop() {
        pool.close();
        replica.close();
    }

    private static <T> T call(Consumer<Consumer<T>> service) throws Exception {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        service.accept(outcome::complete);
        return outcome.get(30, TimeUnit.SECONDS);
    }

    private static ProduceRequest request(
            String topic, String properties, boolean batch, @Nullable ProducerStamp stamp) {
        return request(topic, properties, batch, stamp, SendHeader.Kind.STOCK);
    }

    private static ProduceRequest request(
            String topic, String properties, boolean batch, @Nullable ProducerStamp stamp, SendHeader.Kind kind) {
        SendHeader header = new SendHeader(
                "producers",
                topic,
                SystemTopic.TEMPLATE,
                1,
                0,
                0,
                0,
                0,
                properties,
                0,
                -1,
                batch,
                stamp,
                kind,
                QueueChoice.Plain.UNSTATED);
        return new ProduceRequest(header, BODY, HOST, null, false);
    }

    private Outcome<ProduceResult> send(ProduceRequest request) throws Exception {
        return call(done -> produce.send(request, done));
    }

    private Outcome<RetryResult> sendBack(long position, int level) throws Exception {
        return call(done -> retries.sendBack(new RetryRequest("billing", position, level, -1, -1, null), done));
    }

    private static ProduceResult.Stored stored(Outcome<ProduceResult> outcome) {
        return assertInstanceOf(
                ProduceResult.Stored.class,
                assertInstanceOf(Outcome.Done.class, outcome).value());
    }

    private static Cause causeOf(Outcome<?> outcome) {
        return assertInstanceOf(Outcome.Refused.class, outcome).cause();
    }

    @Test
    void sendThatGivesAMessageUp_countsAsItsConsumerGroupsFailure_butAResendDoesNot() throws Exception {
        stored(send(retry("billing", /* reconsumeTimes= */ 0)));
        assertEquals(0, sentBack("Orders", "billing"));

        stored(send(retry("billing", /* reconsumeTimes= */ 3)));
        stored(send(retry("shop%billing", /* reconsumeTimes= */ 3)));

        assertEquals(1, sentBack("Orders", "billing"));
        assertEquals(1, sentBack("shop%Orders", "shop%billing"));
    }

    /** As RocketMQ's consumer sends it, with a limit of 2 retries. */
    private static ProduceRequest retry(String group, int reconsumeTimes) {
        SendHeader header = new SendHeader(
                "producers",
                SystemTopic.retryTopic(group),
                SystemTopic.TEMPLATE,
                1,
                0,
                0,
                0,
                0,
                "RETRY_TOPIC\u0001Orders\u0002",
                reconsumeTimes,
                2,
                false,
                null,
                SendHeader.Kind.STOCK,
                QueueChoice.Plain.UNSTATED);
        return new ProduceRequest(header, BODY, HOST, null, false);
    }

    private long sentBack(String topic, String group) {
        return traffic.named().total(NamedTraffic.Kind.SEND_BACK, NamedTraffic.groupKey(topic, group));
    }

    @Test
    void sendThatCreatesItsTopic_isReportedAfterTheNameServersKnowIt() throws Exception {
        announced = new CompletableFuture<>();
        CompletableFuture<Outcome<ProduceResult>> first = new CompletableFuture<>();
        produce.send(request("Fresh", "", false, null), first::complete);
        replica.createTopic("Other", 1); // applied after the creation, whose callback proposes the message

        assertEquals(1, stored(send(request("Fresh", "", false, null))).queueOffset());
        assertFalse(first.isDone());

        announced.complete(null);
        assertEquals(0, stored(first.get(30, TimeUnit.SECONDS)).queueOffset());
    }

    @Test
    void sendBeforeTheFirstLeaderHasStoredTheTemplate_createsItsTopic() throws Exception {
        assertNull(topics.find(SystemTopic.TEMPLATE));

        assertEquals(0, stored(send(request("Fresh", "", false, null))).queueOffset());
    }

    @Test
    void malformedBatchForANewTopic_isRefusedWithoutWaitingForTheNameServers() throws Exception {
        announced = new CompletableFuture<>();

        assertEquals(Cause.INVALID_REQUEST, causeOf(send(request("Fresh", "", true, null))));
    }

    @Test
    void numberedSends_reportDuplicatesGapsAndFencing() throws Exception {
        ProduceRequest first = request("Orders", "", false, new ProducerStamp(7, 0, 0));
        ProduceResult.Stored original = stored(send(first));
        ProduceResult.Stored retried = stored(send(first));
        assertFalse(original.duplicate());
        assertTrue(retried.duplicate());
        assertEquals(original.messageIds(), retried.messageIds());
        assertEquals(
                Outcome.done(new ProduceResult.SequenceGap(1)),
                send(request("Orders", "", false, new ProducerStamp(7, 0, 5))));

        Outcome<FenceResult> fence = call(done -> produce.fence(new FenceRequest("Orders", 0, 7, 1, false, -1), done));

        assertInstanceOf(
                FenceResult.Started.class,
                assertInstanceOf(Outcome.Done.class, fence).value());
        assertEquals(
                Outcome.done(new ProduceResult.Fenced(1)),
                send(request("Orders", "", false, new ProducerStamp(7, 0, 1))));
    }

    @Test
    void delayedMessage_isRecalledByItsHandle_andAMalformedHandleIsRefused() throws Exception {
        String properties =
                MessageProperties.format(Map.of(PropertyName.UNIQ_KEY, "key", PropertyName.TIMER_DELAY_SEC, "3600"));
        String handle = String.valueOf(
                stored(send(request("Orders", properties, false, null))).recallHandle());

        Outcome<String> recalled = call(done -> recalls.recall("Orders", handle, done));
        Outcome<String> malformed = call(done -> recalls.recall("Orders", "no handle", done));

        assertEquals(Outcome.done("key"), recalled);
        assertEquals(Cause.ILLEGAL_OPERATION, causeOf(malformed));
    }

    @Test
    void sendBack_createsTheRetryTopic_orWithANegativeLevelTheDeadLetterTopic() throws Exception {
        long position = OffsetMessageId.parse(
                        stored(send(request("Orders", "", false, null))).messageIds())
                .position();

        assertEquals(Outcome.done(RetryResult.SCHEDULED), sendBack(position, 0));
        assertNotNull(topics.find(SystemTopic.retryTopic("billing")));
        assertNull(topics.find(SystemTopic.deadLetterTopic("billing")));

        assertEquals(Outcome.done(RetryResult.SCHEDULED), sendBack(position, -1));
        assertNotNull(topics.find(SystemTopic.deadLetterTopic("billing")));
    }

    @Test
    void missingMessage_isReportedAsGoneOnlyByAConfirmedLeader() throws Exception {
        assertEquals(Outcome.done(RetryResult.MESSAGE_GONE), sendBack(1 << 19, 0));

        raftRead = CompletableFuture.failedFuture(new IOException("no majority"));
        assertInstanceOf(Outcome.NotLeader.class, sendBack(1 << 19, 0));
    }

    @Test
    void topicListWithOneInvalidTopic_createsNone() throws Exception {
        List<TopicConfig> wanted = List.of(
                new TopicConfig("Valid", 1, 1, 6, TopicConfig.SINGLE_TAG, 0, false, Map.of()),
                new TopicConfig("NoQueues", 0, 0, 6, TopicConfig.SINGLE_TAG, 0, false, Map.of()));

        Outcome<?> outcome = ProduceServiceTest.<Outcome<?>>call(done -> new TopicUpdater(topics).putAll(wanted, done));
        replica.createTopic("Other", 1); // applied after anything that the list proposed

        assertEquals(Cause.INVALID_REQUEST, causeOf(outcome));
        assertNull(topics.find("Valid"));
    }

    @Test
    void orderedHalfMessages_areLimitedPerKeyAndInAll() throws Exception {
        HalfSends halves = new HalfSends(config.transactions(), replica.state().halves());
        QueueId queue = new QueueId(1, 0);
        SendHeader header = request("Orders", "", true, null).header();
        ToLongFunction<String> admit = key -> halves.ofManaged(
                        header,
                        queue,
                        List.of(new SendProperties(MessageProperties.format(Map.of(
                                "TRAN_MSG",
                                "true",
                                PropertyName.CHECK_UNTIL_RESOLVED,
                                "true",
                                PropertyName.COMMIT_ORDER,
                                "true",
                                PropertyName.SHARDING_KEY,
                                key)))))
                .orderKeys()
                .get(0);
        CommitOrder order = replica.state().halves().order();

        for (String key : List.of("a", "b", "c", "d")) {
            long hash = admit.applyAsLong(key);
            for (int i = 1; i < 100_000; i++) {
                order.put(openHalf(order.size(), queue, hash));
            }
            order.put(openHalf(order.size(), queue, admit.applyAsLong(key)));
            assertThrows(RefusedException.class, () -> admit.applyAsLong(key));
        }

        RefusedException full = assertThrows(RefusedException.class, () -> admit.applyAsLong("e"));
        assertEquals(Cause.ILLEGAL_OPERATION, causeOf(full.outcome()));
    }

    @Test
    void waitingSends_areLimited_andLeaveRoomForTransactionsAndOtherKeys() throws Exception {
        HalfSends halves = new HalfSends(config.transactions(), replica.state().halves());
        QueueId queue = new QueueId(1, 0);
        SendHeader header =
                request("Orders", "", false, null, SendHeader.Kind.KEY_ORDER).header();
        Predicate<String> admit = key -> halves.keepsKeyOrder(header, queue, List.of(new SendProperties(keyed(key))));
        CommitOrder order = replica.state().halves().order();
        order.put(openHalf(0, queue, OrderKey.of(keyed("d"))));

        for (String key : List.of("a", "b", "c")) {
            assertTrue(admit.test("d"));
            long hash = OrderKey.of(keyed(key));
            for (int i = 0; i < 100_000; i++) {
                order.put(openHalf(order.size(), queue, hash));
            }
            assertThrows(RefusedException.class, () -> admit.test(key));
        }

        assertThrows(RefusedException.class, () -> admit.test("d"));
        assertTrue(admit.test("nothing pending"));
        assertEquals(
                1,
                halves.ofManaged(header, queue, List.of(new SendProperties(orderedHalf("d"))))
                        .orderKeys()
                        .size());
    }

    /** A quarter of this budget is 2 messages. */
    private HalfSends halfSendsWithABudgetOfEight() {
        HalfSends halves = new HalfSends(config.transactions(), replica.state().halves());
        halves.budget().setLimit(8);
        return halves;
    }

    @Test
    void undecidedTransactions_refuseOnlyTheirOwnProducerGroup_untilOneIsResolved() throws Exception {
        HalfSends halves = halfSendsWithABudgetOfEight();
        String properties = MessageProperties.format(Map.of("TRAN_MSG", "true", PropertyName.CHECK_IMMUNITY_TIME, "0"));
        SendHeader own = request("Orders", properties, false, null).header();
        store(properties, SendHeader.Kind.STOCK);
        store(properties, SendHeader.Kind.STOCK);
        List<Long> positions = replica.state().halves().unresolved(0, 2).stream()
                .map(HalfMessage::position)
                .toList();
        for (int i = 0; i < HalfMessage.UNDECIDED_CHECKS; i++) {
            assertNotNull(halves.of(own, new SendProperties(properties)));
            replica.propose(new ProducerCommand.CheckHalves(positions, 0));
        }

        assertThrows(RefusedException.class, () -> halves.of(own, new SendProperties(properties)));
        String ofOthers =
                MessageProperties.append(properties, PropertyName.PRODUCER_GROUP, "other%" + own.producerGroup());
        assertNotNull(halves.of(own, new SendProperties(ofOthers)));

        replica.propose(new ProducerCommand.ResolveHalf(positions.get(0), false, own.producerGroup()));
        assertNotNull(halves.of(own, new SendProperties(properties)));
    }

    @Test
    void openTransactionsWithKeys_leaveRoomForOtherProducerGroups() throws Exception {
        HalfSends halves = halfSendsWithABudgetOfEight();
        QueueId queue = new QueueId(1, 0);
        SendHeader own =
                request("Orders", "", false, null, SendHeader.Kind.HALVES).header();
        for (int i = 0; i < 6; i++) {
            store(orderedHalf("key" + i), SendHeader.Kind.HALVES);
        }

        assertThrows(
                RefusedException.class,
                () -> halves.ofManaged(own, queue, List.of(new SendProperties(orderedHalf("new")))));
        String ofOthers = MessageProperties.append(
                orderedHalf("new"), PropertyName.PRODUCER_GROUP, "other%" + own.producerGroup());
        assertEquals(
                1,
                halves.ofManaged(own, queue, List.of(new SendProperties(ofOthers)))
                        .orderKeys()
                        .size());
    }

    @Test
    void keyedSend_waitsOnlyIfItAsks() throws Exception {
        store(orderedHalf("k"), SendHeader.Kind.HALVES);

        assertEquals(List.of(0), store(keyed("k"), SendHeader.Kind.KEY_ORDER).waiting());
        assertEquals(0, store(keyed("k"), SendHeader.Kind.STOCK).queueOffset());
    }

    @Test
    void waitingSendWithoutAStamp_isRecognisedByItsUniqueKey() throws Exception {
        replica.propose(new MetadataCommand.PutTopic(
                new TopicSettings(
                        0, "Orders", 1, 1, 6, 0, false, Map.of(TopicAttributes.UNIQUE_KEY_WINDOW.name(), "60s")),
                false));
        store(orderedHalf("k"), SendHeader.Kind.HALVES);
        String properties = MessageProperties.append(keyed("k"), PropertyName.UNIQ_KEY, "id");

        ProduceResult.Stored first = store(properties, SendHeader.Kind.KEY_ORDER);
        ProduceResult.Stored again = store(properties, SendHeader.Kind.KEY_ORDER);

        assertEquals(List.of(0), first.waiting());
        assertEquals(new ProduceResult.Stored(first.messageIds(), 0, -1, "id", null, true, List.of(0)), again);
    }

    @Test
    void delayOfAHalfMessage_isNeverIgnored() throws Exception {
        String properties = MessageProperties.append(orderedHalf("k"), PropertyName.TIMER_DELAY_SEC, "60");

        store(properties, SendHeader.Kind.STOCK);
        store(properties, SendHeader.Kind.DELAYED_HALF);

        List<HalfMessage> stored = replica.state().halves().unresolved(0, 10);
        assertEquals(
                List.of(true, true), stored.stream().map(HalfMessage::isDelayed).toList());
        assertEquals(0, replica.state().halves().order().size());
    }

    @Test
    void name_needsItsOwnRequest_andADelay() throws Exception {
        String name = MessageProperties.append("", PropertyName.MESSAGE_NAME, "order-1");
        String delayed = MessageProperties.append(name, PropertyName.TIMER_DELAY_SEC, "60");

        assertEquals(Cause.ILLEGAL_MESSAGE, causeOf(sendNamed(name)));
        assertEquals(
                Cause.ILLEGAL_MESSAGE,
                causeOf(sendNamed(MessageProperties.remove(delayed, PropertyName.MESSAGE_NAME))));
        // A consumer may forward a message with all its properties.
        store(delayed, SendHeader.Kind.STOCK);
        assertEquals(0, replica.state().timers().countNamed(10));

        assertNull(store(delayed, SendHeader.Kind.NAMED).recallHandle());
        assertEquals(1, replica.state().timers().countNamed(10));
        assertEquals(2, replica.state().timers().count(10));
    }

    @Test
    void cancel_countsAgainstTheSendQuota() throws Exception {
        String quota = new String(
                new Quota(Quota.TOPIC, "Orders", 1L, Quota.UNLIMITED, Quota.UNLIMITED, Quota.UNLIMITED).toJson(),
                StandardCharsets.UTF_8);
        replica.propose(new MetadataCommand.PutSetting("quota/topic/Orders", quota));
        String cancel = MessageProperties.format(Map.of(
                PropertyName.MESSAGE_NAME,
                "order-1",
                PropertyName.CANCELS_NAME,
                "true",
                PropertyName.TIMER_DELAY_MS,
                "0"));

        Outcome<ProduceResult> outcome = sendNamed(cancel);
        for (int left = 100; left > 0 && outcome instanceof Outcome.Done<ProduceResult>; left--) {
            outcome = sendNamed(cancel);
        }

        assertEquals(Cause.OVER_QUOTA, causeOf(outcome));
    }

    /** A consumer's copy has all properties of the delivered message, on which TIMER_DEL_UNIQKEY had no effect. */
    @Test
    void retryOrDeadLetterWithTimerDelUniqkey_isStored() throws Exception {
        String properties = MessageProperties.format(
                Map.of(PropertyName.TIMER_DEL_UNIQKEY, "id", PropertyName.TIMER_DELAY_MS, "60000"));
        for (String topic : List.of(SystemTopic.retryTopic("G"), SystemTopic.deadLetterTopic("G"))) {
            replica.createTopic(topic, 1);
            assertInstanceOf(Outcome.Done.class, send(request(topic, properties, false, null)));
            assertEquals(1, replica.state().timers().count(10));
        }
    }

    private Outcome<ProduceResult> sendNamed(String properties) throws Exception {
        return call(done -> produce.send(request("Orders", properties, false, null, SendHeader.Kind.NAMED), done));
    }

    private ProduceResult.Stored store(String properties, SendHeader.Kind kind) throws Exception {
        Outcome<ProduceResult> outcome =
                call(done -> produce.send(request("Orders", properties, false, null, kind), done));
        return (ProduceResult.Stored) ((Outcome.Done<ProduceResult>) outcome).value();
    }

    private static String keyed(String key) {
        return MessageProperties.append("", PropertyName.SHARDING_KEY, key);
    }

    private static String orderedHalf(String key) {
        String text = keyed(key);
        for (String mark : List.of("TRAN_MSG", PropertyName.CHECK_UNTIL_RESOLVED, PropertyName.COMMIT_ORDER)) {
            text = MessageProperties.append(text, mark, "true");
        }
        return text;
    }

    private static HalfMessage openHalf(long position, QueueId queue, long orderKey) {
        return new HalfMessage(
                position,
                queue,
                1,
                0,
                0,
                0,
                0,
                false,
                "p",
                HalfMessage.NONE,
                HalfMessage.State.OPEN,
                true,
                orderKey,
                HalfMessage.NOT_DELAYED,
                false,
                null,
                0);
    }
}
