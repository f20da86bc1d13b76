package io.triadmq.ops.cli.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Filter;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.StartPosition;
import io.triadmq.client.Tls;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.KeyStory;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.internal.listener.ListenerErrors;
import io.triadmq.client.consume.internal.listener.SendBack;
import io.triadmq.client.produce.Compression;
import io.triadmq.client.produce.LocalTransaction;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionCheck;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Namespace;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.internal.explain.FailureReport;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TcpRelay;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Stages incidents, and finds each cause from the key alone. Each case has its own topic, consumer groups and keys. */
@Tag("system")
@Timeout(180)
final class ExplainIT {
    private static final Waiter WAIT = Waiter.within(Duration.ofSeconds(60)).everyMillis(100);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String ERROR = "last error: java.lang.IllegalStateException: no VAT rate";

    private static OneBroker cluster;
    private static Admin admin;
    private static Producer producer;

    private final List<AutoCloseable> consumers = new ArrayList<>();
    private final CountDownLatch hang = new CountDownLatch(1);
    private String topic = "";

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OneBroker(
                directory,
                false,
                Map.of(
                        "subscription.rejectConflicts", "false",
                        "transactionCheckInterval", "500",
                        "transactionCheckMax", "1"));
        cluster.runUntilDone("topic", "create", "Orders");
        admin = new Admin(cluster.nameServers(), Duration.ofSeconds(30));
        producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .compression(Compression.NONE)
                .build();
    }

    @AfterAll
    static void stop() {
        producer.close();
        admin.close();
        cluster.close();
    }

    @AfterEach
    void stopConsumers() throws Exception {
        hang.countDown();
        for (AutoCloseable consumer : consumers) {
            consumer.close();
        }
        consumers.clear();
    }

    @Test
    void failingMessage_blocksOtherKeys_untilItIsSkipped() throws Exception {
        topic("Blocked");
        String id = send("bad-1");
        send("behind-1");
        consumers.add(member("strict").memberTimeout(Duration.ofSeconds(6)).startOrderly(ExplainIT::failOnBad));
        consumers.add(member("keyed").keysInParallel().startOrderly(ExplainIT::failOnBad));

        explains("bad-1", "strict: failing", "keyed: failing", ERROR);
        explains(
                "behind-1",
                "strict: blocked behind offset 0 (key bad-1)",
                ERROR,
                "keyed: committed;",
                "triad group skip strict");
        prints(List.of("status"), "no VAT rate");
        assertTrue(json("message", "show", id).path("failedToConsume").asInt() > 1, cluster.out());

        cluster.runUntilDone("group", "skip", "strict", "--topic", topic, "--queue", "0", "--offset", "0");
        explains("bad-1", "strict: skipped by an operator");
        explains("behind-1", "strict: committed;");
        prints(List.of("dlq", "show", "strict", id), "skipped by an operator", "no VAT rate");

        stopConsumers();
        cluster.runUntilDone("group", "skip", "keyed", "--topic", topic, "--queue", "0", "--offset", "0");
        explains("bad-1", "keyed: skipped by an operator");
    }

    @Test
    void deadLetter_keepsItsErrorAndItsCount_andAResendIsFollowed() throws Exception {
        topic("Letters");
        String id = send("bad-2");
        consumers.add(member("thrice").maxReconsumeTimes(2).startOrderly(ExplainIT::failOnBad));
        consumers.add(
                member("reasoned").startConcurrent(all -> ConcurrentListener.Result.deadLetter("unknown currency")));
        explains(
                "bad-2",
                "thrice: given up",
                "after 3 failure(s)",
                ERROR,
                "last error: unknown currency",
                "triad dlq resend thrice " + id);
        assertEquals(
                3, json("dlq", "show", "thrice", id).path("failedToConsume").asInt());

        stopConsumers();
        cluster.runUntilDone("dlq", "resend", "thrice", id);
        explains("bad-2", "thrice: resent from the dead letters, and now waiting");
        consumers.add(member("thrice").startOrderly(all -> OrderlyListener.Result.SUCCESS));
        explains("bad-2", "thrice: resent from the dead letters, and now committed;");
        assertEquals(1, json("explain", "bad-2").path("messages").size());
    }

    @Test
    void retry_hasTheError_whateverTheExceptionDoes_unlessReportsAreOff() throws Exception {
        topic("Retries");
        send("bad-3");
        RuntimeException huge = new IllegalStateException("a\u0001b\u0002c\n\u001b\ud800" + "x".repeat(100_000));
        RuntimeException unprintable = new IllegalStateException() {
            @Override
            public String getMessage() {
                throw new UnsupportedOperationException();
            }
        };
        consumers.add(member("huge").startConcurrent(all -> {
            throw huge;
        }));
        consumers.add(member("each")
                .startConcurrent(all -> ConcurrentListener.Result.each(all, one -> {
                    throw unprintable;
                })));
        consumers.add(member("silent").reportErrors(false).startConcurrent(all -> {
            throw new IllegalStateException("secret");
        }));
        consumers.add(SharedConsumer.builder("pop")
                .nameServers(cluster.nameServers())
                .subscribe(topic, "*")
                .startPosition(StartPosition.first())
                .start(one -> {
                    throw unprintable;
                }));

        explains(
                "bad-3",
                "huge: retrying after",
                "each: retrying after",
                "silent: retrying after",
                "pop: retrying after",
                "a b c xxx");
        MessageStory story =
                admin.stories().ofKey("bad-3", null, null).messages().get(0);
        assertTrue(story.in("huge").orElseThrow().attempts().error().length() <= FailureReport.MAX_CHARS);
        assertEquals(
                unprintable.getClass().getName(),
                story.in("each").orElseThrow().attempts().error());
        assertEquals(
                unprintable.getClass().getName(),
                story.in("pop").orElseThrow().attempts().error());
        assertNull(story.in("silent").orElseThrow().attempts().error());
    }

    @Test
    void deadLetterWithAReason_isStoredOnce_whenItsResponseIsLate() throws Exception {
        topic("Late");
        send("late-11");
        ReceivedMessage message =
                admin.messages().at(new MessageQueue(topic, "broker-a", 0), 0).orElseThrow();
        String[] leader = admin.groups().get(0).leader().split(":", -1);
        try (TcpRelay relay = new TcpRelay(Integer.parseInt(leader[1]));
                ClientRuntime runtime =
                        new ClientRuntime(cluster.nameServers(), null, Namespace.NONE, Tls.fromEnvironment())) {
            relay.delayResponses(Duration.ofMillis(2_200));
            runtime.routes().learn("broker-a", new TreeMap<>(Map.of(0L, "127.0.0.1:" + relay.port())));

            new SendBack(runtime, "once", -1, new ListenerErrors(true, null))
                    .send(message, ConcurrentListener.Result.deadLetter("why").of(message))
                    .get();
        }

        assertEquals(
                List.of("why"),
                admin.messages().copies(message).stream()
                        .map(copy -> copy.property(PropertyName.DLQ_REASON))
                        .toList());
    }

    @Test
    void hungCall_isNamed_andTheMessagesAfterItAreDone() throws Exception {
        topic("Hung");
        send("hung-4");
        send("fine-4");
        consumers.add(member("slow").startConcurrent(all -> {
            if (all.get(0).queueOffset() == 0) {
                hang.await();
            }
            return ConcurrentListener.Result.SUCCESS;
        }));

        explains("hung-4", "slow: in progress", "has not returned", "--stacks");
        explains("fine-4", "slow: committed;");
    }

    @Test
    void offsetPastAMessage_isDoneOnlyIfAConsumerGotIt_alsoAfterTheMembersHaveLeftOrChanged() throws Exception {
        topic("Passed");
        send("early-5");
        ConcurrentListener accept = all -> ConcurrentListener.Result.SUCCESS;
        consumers.add(member("all").start(accept));
        consumers.add(member("late").startPosition(StartPosition.last()).start(accept));
        consumers.add(builder("tags").subscribe(topic, "refunded").start(accept));
        consumers.add(
                builder("sql").subscribe(topic, Filter.sql("TAGS = 'refunded'")).start(accept));
        producer.send(message("refund-5").withTag("refunded"));
        explains("refund-5", "all: committed;", "late: committed;", "tags: committed;", "sql: committed;");
        stopConsumers();

        send("next-5");
        consumers.add(member("tags").start(accept));
        cluster.runUntilDone("group", "reset", "all", "--topic", topic, "--to", "now");
        cluster.runUntilDone("group", "create", "sql", "--paused");

        explains(
                "next-5",
                "all: left out: an offset reset",
                "late: waiting: no connected member",
                "tags: committed;",
                "sql: waiting: the consumer group is paused");
        explains(
                "early-5",
                "all: committed;",
                "late: left out: the consumer group started after",
                "tags: filtered out by the filter \"refunded\"",
                "sql: filtered out");
    }

    @Test
    void valueThatIsNoNumber_isNamed_andAFractionIsDelivered() throws Exception {
        topic("Priced");
        producer.send(message("free-13").putUserProperty("price", "free"));
        producer.send(message("dear-13").putUserProperty("price", "9.99"));
        ConcurrentListener accept = _ -> ConcurrentListener.Result.SUCCESS;
        consumers.add(builder("dear").subscribe(topic, Filter.sql("price > 3")).start(accept));

        explains("dear-13", "dear: committed;");
        explains("free-13", "dear: filtered out", "because price=free is no number");
    }

    @Test
    void pullConsumerThatSeeksWithoutSayingSo_isNotDone() throws Exception {
        topic("Sought");
        List.of("read-12", "jumped-12", "after-12", "last-12").forEach(this::send);
        try (RpcClient rpc = RpcClients.create()) {
            String leader = admin.groups().get(0).leader();
            IntFunction<Command> request = code -> Command.request(code)
                    .with("consumerGroup", "lite")
                    .with("topic", topic)
                    .with("queueId", 0);
            rpc.invoke(leader, request.apply(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 0), HOUR)
                    .get();
            for (int offset : List.of(0, 2)) {
                rpc.invoke(
                                leader,
                                request.apply(RequestCode.PULL_MESSAGE)
                                        .with("queueOffset", offset)
                                        .with("maxMsgNums", 1)
                                        .with("sysFlag", 4)
                                        .with("subscription", "*")
                                        .with("commitOffset", 0)
                                        .with("suspendTimeoutMillis", 0)
                                        .with("subVersion", 0),
                                HOUR)
                        .get();
            }
            rpc.sendOneWay(
                            leader,
                            request.apply(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 4))
                    .get();
        }

        List.of("read-12", "after-12").forEach(key -> explains(key, "lite: committed by a pull consumer"));
        List.of("jumped-12", "last-12")
                .forEach(key ->
                        explains(key, "lite: unknown", "seek", "different filters", "next: triad group members lite"));
    }

    @Test
    void conflictingFilters_areNamed_alsoAfterTheMembersHaveLeft() throws Exception {
        topic("Trade");
        for (String tag : List.of("paid", "placed", "packed")) {
            producer.send(message(tag + "-13").withTag(tag));
        }
        String leader = admin.groups().get(0).leader();
        IntFunction<Command> request = code -> Command.request(code)
                .with("consumerGroup", "trade")
                .with("topic", topic)
                .with("queueId", 0)
                .with("commitOffset", 0);
        try (RpcClient payments = RpcClients.create();
                RpcClient refunds = RpcClients.create()) {
            refunds.invoke(leader, request.apply(RequestCode.UPDATE_CONSUMER_OFFSET), HOUR)
                    .get();
            payments.invoke(leader, heartbeat("trade", "payments", "placed || paid"), HOUR)
                    .get();
            refunds.invoke(leader, heartbeat("trade", "refunds", "placed || refunded"), HOUR)
                    .get();
            prints(List.of("group", "members", "trade"), "payments", "refunds");
            Command pull = request.apply(RequestCode.PULL_MESSAGE)
                    .with("queueOffset", 0)
                    .with("maxMsgNums", 32)
                    .with("sysFlag", 0)
                    .with("suspendTimeoutMillis", 0)
                    .with("subVersion", 1);
            WAIT.until(() -> refunds.invoke(leader, pull, HOUR).join().code() == ResponseCode.SUCCESS);
            refunds.invoke(
                            leader,
                            request.apply(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 3),
                            HOUR)
                    .get();
        }

        explains(
                "paid-13",
                "conflicting filters",
                "the filter \"placed || refunded\" excludes it",
                "triad group members trade");
        explains("placed-13", "trade: committed;");
        explains("packed-13", "trade: filtered out");
    }

    @Test
    void openTransaction_saysWhenNoProducerCanAnswerItsCheck() throws Exception {
        topic("Orphans");
        try (TransactionProducer leaving = TransactionProducer.builder("leaving")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .check((message, checks) -> Resolution.UNKNOWN)
                .firstCheckAfter(HOUR)
                .build()) {
            leaving.send(message("orphan-14"), ending(Resolution.UNKNOWN));
            explains("orphan-14", "is still open, after 0 check(s)\n");
        }

        explains("orphan-14", "no producer of that group is connected", "start one");
    }

    @Test
    void delayedMessages_arePendingReplacedOrCancelled() throws Exception {
        topic("Timeouts");
        for (int i = 0; i < 2; i++) {
            producer.send(new Message(topic, new byte[1]).withName("timeout-6").withDelay(HOUR));
        }
        assertEquals(List.of(MessageState.REPLACED, MessageState.SCHEDULED), states("timeout-6"));
        producer.cancel(topic, "timeout-6");
        assertEquals(
                List.of(MessageState.REPLACED, MessageState.CANCELLED, MessageState.CANCELLATION), states("timeout-6"));

        producer.recall(producer.send(message("recalled-6").withDelay(HOUR)));
        assertEquals(List.of(MessageState.CANCELLED), states("recalled-6"));
        producer.send(message("fired-6").withDelay(Duration.ofMillis(100)));
        explains("fired-6", "at offset 0 since");
    }

    @Test
    void transactions_areOpenRolledBackOrParked() throws Exception {
        topic("Halves");
        TransactionCheck undecided = (message, checks) -> Resolution.UNKNOWN;
        try (TransactionProducer patient = TransactionProducer.builder("patient")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(WAIT.timeout())
                        .resolveTimeout(WAIT.timeout())
                        .check(undecided)
                        .firstCheckAfter(HOUR)
                        .build();
                TransactionProducer hasty = TransactionProducer.builder("hasty")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(WAIT.timeout())
                        .resolveTimeout(WAIT.timeout())
                        .check(undecided)
                        .orderByKey(false) // A message that keeps its key's order is never parked.
                        .firstCheckAfter(Duration.ofSeconds(1))
                        .build()) {
            hasty.send(message("parked-7"), ending(Resolution.UNKNOWN));
            for (Resolution resolution :
                    List.of(Resolution.COMMIT, Resolution.ROLLBACK, Resolution.UNKNOWN, Resolution.COMMIT)) {
                patient.send(message("half-7"), ending(resolution));
            }

            assertEquals(
                    List.of(
                            MessageState.IN_QUEUE,
                            MessageState.ROLLED_BACK,
                            MessageState.TRANSACTION_OPEN,
                            MessageState.BEHIND_TRANSACTION),
                    states("half-7"));
            explains("parked-7", "producer group hasty is parked", "triad transaction show");
        }
    }

    @Test
    void everyKindOfKey_isFound_andAMissIsExplained() throws Exception {
        topic("Ordres");
        SendResult sent = producer.send(message("订单-8").withKeys(List.of("invoice-8", "other-8")));
        for (String key : List.of("订单-8", "invoice-8", sent.msgId(), sent.offsetMsgId())) {
            explains(key, sent.msgId(), "no consumer group reads this topic", "Searched all of broker-a.");
        }

        prints(List.of("explain", "订单-8", "--topic", "Orders"), "Other topics have this key: Ordres");
        prints(List.of("message", "find", topic, "订单-8"), "triad explain '订单-8'");
        assertEquals(1, cluster.run("explain", "订单-"));
        assertTrue(cluster.err().contains("none was ever stored"), cluster.err());
        prints(
                List.of("explain", "订单-"),
                "Give the whole key",
                "rolled-back database transaction",
                "queue selector",
                "held rows");
        assertEquals(2, cluster.run("explain", " "));
        assertEquals(2, cluster.run("explain", "x", "--continue", "broker-a:1"));
        admin.deleteTopic(topic);
        explains("订单-8", "its topic was deleted");
    }

    @Test
    void pages_goNewestFirst_andMissNothing_whateverTheSizeOfTheRecords() throws Exception {
        topic("Many");
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 45; i++) {
            Message message = new Message(topic, new byte[i % 9 == 0 ? 300_000 : 1 + 997 * i]);
            sent.add(producer.send(i % 3 == 0 ? message.withKeys(List.of("hot-9")) : message.withShardingKey("hot-9"))
                    .msgId());
        }

        assertEquals(Set.copyOf(sent), Set.copyOf(allPages(null)));
        List<MessageStory> first = admin.stories().ofKey("hot-9", null, null).messages();
        assertEquals(sent.get(44), first.get(first.size() - 1).message().id());
        assertEquals(30, allPages("broker-a:0:0:zzzzzzzz").size(), "the scan of the key's queue alone");
    }

    @Test
    void brokerGroupThatIsDown_isNamed(@TempDir Path directory) throws Exception {
        try (OneBroker other = new OneBroker(directory)) {
            other.runUntilDone("topic", "create", "Orders");
            other.join("broker-b", directory.resolve("b"));
            other.runUntilDone("topic", "create", "Later", "-g", "broker-b");
            try (Admin otherAdmin = new Admin(other.nameServers(), WAIT.timeout())) {
                WAIT.until(() -> otherAdmin.brokerGroups().expected().containsKey("broker-a"));
            }
            other.stopFirst();

            WAIT.until(
                    other::out,
                    () -> other.run("explain", "order-10") == 1 && other.out().contains("broker-a is unavailable"));
        }
    }

    private List<String> allPages(@Nullable String start) {
        List<String> found = new ArrayList<>();
        String continuation = start;
        do {
            KeyStory page = admin.stories().ofKey("hot-9", topic, continuation);
            found.addAll(
                    0,
                    page.messages().stream().map(story -> story.message().id()).toList());
            continuation = page.continuation();
        } while (continuation != null);
        return found;
    }

    private Command heartbeat(String group, String clientId, String tags) {
        ConsumerData member = new ConsumerData(
                group,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                Set.of(SubscriptionData.ofTags(topic, TagExpression.parse(tags), 1)),
                /* unitMode= */ false);
        return Command.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData(clientId, List.of(), List.of(member)).toJson());
    }

    private static LocalTransaction ending(Resolution resolution) {
        return (message, id) -> resolution;
    }

    private static OrderlyListener.Result failOnBad(List<ReceivedMessage> messages) {
        if (messages.get(0).shardingKey().startsWith("bad")) {
            throw new IllegalStateException("no VAT rate");
        }
        return OrderlyListener.Result.SUCCESS;
    }

    private void topic(String name) throws InterruptedException {
        topic = name;
        cluster.runUntilDone("topic", "create", name, "--queues", "1");
    }

    private Message message(String key) {
        return new Message(topic, new byte[1]).withShardingKey(key);
    }

    private String send(String key) {
        return producer.send(message(key)).msgId();
    }

    private static PushConsumerBuilder builder(String group) {
        return PushConsumer.builder(group)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .suspendTime(Duration.ofMillis(200));
    }

    private PushConsumerBuilder member(String group) {
        return builder(group).subscribe(topic, "*");
    }

    private static List<MessageState> states(String key) {
        // A search that runs out of time returns only the newest messages.
        KeyStory whole =
                WAIT.await().until(() -> admin.stories().ofKey(key, null, null), page -> page.continuation() == null);
        return whole.messages().stream().map(MessageStory::state).toList();
    }

    private static JsonNode json(String... words) throws IOException {
        assertEquals(
                0,
                cluster.run(
                        Stream.concat(Stream.of(words), Stream.of("-o", "json")).toArray(String[]::new)),
                cluster.err());
        return JsonMappers.plain().readTree(cluster.out());
    }

    private static void explains(String key, String... texts) {
        prints(List.of("explain", key), texts);
    }

    private static void prints(List<String> command, String... texts) {
        WAIT.until(() -> List.of(texts) + " in " + cluster.out() + cluster.err(), () -> {
            cluster.run(command.toArray(String[]::new));
            return Stream.of(texts).allMatch((cluster.out() + cluster.err())::contains);
        });
    }
}
