package io.triadmq.chaos.stock;

import static io.triadmq.chaos.stock.StockMessageLists.bodies;
import static io.triadmq.chaos.stock.StockMessageLists.byQueue;
import static io.triadmq.chaos.stock.StockMessageLists.notRolledBack;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodeView;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What an application written for RocketMQ relies on, for each version of its client, unmodified: one group of three
 * real brokers and one NameServer.
 *
 * <p>Its tests run side by side, each with topics and groups of its own: a stock client spends most of its time waiting for
 * its timers.
 */
@Tag("interop")
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(value = StockClientsIT.PROCESSOR, mode = ResourceAccessMode.READ)
final class StockClientsIT {
    /** Classes whose tests run beside others run beside other classes, too; two with many clients are too much. */
    static final String PROCESSOR = "processor";

    private static final Duration CLUSTER_PATIENCE = Duration.ofSeconds(120);
    /** A consumer needs a rebalance (up to 20 s in old versions when a start-up race is lost) and its pulls. */
    private static final Duration CONSUME_PATIENCE = Duration.ofSeconds(60);

    private static final Waiter WAIT = Waiter.within(CONSUME_PATIENCE).everyMillis(50);

    private static final int COUNT = 100;
    private static final AtomicInteger TOPICS = new AtomicInteger();
    /** Changes only before and after all tests. */
    private static final Map<StockVersion, StockClient> CLIENTS = new EnumMap<>(StockVersion.class);

    @TempDir
    static Path directory;

    static LocalCluster cluster;
    static ClusterTool tool;

    @BeforeAll
    static void startCluster() throws IOException, InterruptedException {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .brokerProperty("transactionTimeOut", "1000")
                .brokerProperty("transactionCheckInterval", "1000")
                // A stock client repeats or fails a send at an election, so a short stall must not cause one.
                .brokerProperty("electionTimeout", "3000")
                .build());
        cluster.awaitReady(CLUSTER_PATIENCE);
        tool = new ClusterTool(cluster.nameServerAddresses());
        tool.awaitRouted(SystemTopic.TEMPLATE);
        // One application per version for the whole class, because starting JVMs takes time.
        for (StockVersion version : StockVersion.values()) {
            StockClient client =
                    StockClient.start(version, cluster.nameServerAddresses(), directory.resolve("clients"));
            CLIENTS.put(version, client);
            client.warmUp();
        }
    }

    @AfterAll
    static void stopAll() throws InterruptedException {
        for (StockClient client : CLIENTS.values()) {
            client.close();
        }
        if (tool != null) {
            tool.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void syncSends_toATopicThatDidNotExist_arriveAllOnce(StockVersion version) throws Exception {
        assertSentIsConsumed(version, "sync");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void asyncSends_arriveAllOnce(StockVersion version) throws Exception {
        assertSentIsConsumed(version, "async");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void oneWaySends_arriveAllOnce(StockVersion version) throws Exception {
        assertSentIsConsumed(version, "oneway");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void selectorSends_goToTheChosenQueue(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).send("selector", topic, "A", "m", COUNT);
        int queues =
                (int) sent.stream().mapToInt(StockMessage::queueId).distinct().count();
        for (int i = 0; i < COUNT; i++) {
            assertEquals(i % queues, sent.get(i).queueId(), sent.get(i).toString());
        }
    }

    @ParameterizedTest
    @EnumSource
    void answeredOffsets_areDensePerQueue(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).send("sync", topic, "A", "m", COUNT);
        byQueue(sent).forEach((queue, messages) -> {
            List<Long> offsets =
                    messages.stream().map(StockMessage::queueOffset).toList();
            List<Long> dense =
                    IntStream.range(0, offsets.size()).mapToObj(i -> (long) i).toList();
            assertEquals(dense, offsets, "queue " + queue);
        });
    }

    @ParameterizedTest
    @EnumSource
    void orderlyConsumer_seesEachQueueInOrder(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).send("selector", topic, "A", "m", COUNT);
        List<StockMessage> received = consume(version, "orderly", topic, "*", COUNT);
        assertEquals(byQueue(sent), byQueue(received));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void tagExpression_selectsItsTagsOnly(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> wanted = new ArrayList<>(client(version).send("sync", topic, "A", "a", COUNT));
        client(version).send("sync", topic, "B", "b", COUNT);
        wanted.addAll(client(version).send("sync", topic, "C", "c", COUNT));
        List<StockMessage> received = consume(version, "concurrent", topic, "A||C", wanted.size());
        assertEquals(bodies(wanted), bodies(received));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void sqlExpression_selectsByProperties_inAnyLanguage(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).send("sync", topic, "A", "m", COUNT);
        List<StockMessage> wanted = IntStream.range(0, COUNT)
                .filter(i -> i % 2 == 0 && i >= 18)
                .mapToObj(sent::get)
                .toList();
        String expression = "sql:" + URLEncoder.encode("sex='女' AND number>=18", StandardCharsets.UTF_8);
        assertEquals(bodies(wanted), bodies(consume(version, "concurrent", topic, expression, wanted.size())));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void pullQueueByQueue_readsAllInOrder_andGoesOnWhereItWas(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> first = client(version).send("sync", topic, "A", "first", COUNT);
        assertEquals(byQueue(first), byQueue(client(version).pull(group(topic), topic)));
        List<StockMessage> second = client(version).send("sync", topic, "A", "second", COUNT);
        assertEquals(byQueue(second), byQueue(client(version).pull(group(topic), topic)));
    }

    /**
     * A stock consumer says once, when it stops, how far it came, and awaits no answer. An election on a busy machine may
     * swallow that; what is read twice then is no defect, so the question is asked again.
     */
    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void offsetsOfAPushConsumer_surviveItsRestart(StockVersion version) throws Exception {
        long term;
        boolean goesOn;
        do {
            term = term();
            goesOn = goesOnAfterItsRestart(version);
        } while (!goesOn && term() > term);
        assertTrue(goesOn, "messages came again, or did not come");
    }

    private static long term() throws InterruptedException {
        return cluster.view().stream()
                .map(NodeView::status)
                .filter(Objects::nonNull)
                .mapToLong(NodeStatus::term)
                .max()
                .orElse(0);
    }

    private static boolean goesOnAfterItsRestart(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> first = client(version).send("sync", topic, "A", "first", COUNT);
        assertEquals(bodies(first), bodies(consume(version, "concurrent", topic, "*", COUNT)));
        List<StockMessage> second = client(version).send("sync", topic, "A", "second", COUNT);
        return bodies(second).equals(bodies(consume(version, "concurrent", topic, "*", COUNT)));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void binaryHeaders_andVipPort_workAsWell(StockVersion version) throws Exception {
        String topic = newTopic(version);
        try (StockClient client = StockClient.start(
                version,
                cluster.nameServerAddresses(),
                directory.resolve("binary-vip"),
                "-Drocketmq.serialize.type=ROCKETMQ",
                "-Dcom.rocketmq.sendMessageWithVIPChannel=true")) {
            client.warmUp();
            List<StockMessage> sent = client.send("sync", topic, "A", "m", COUNT);
            awaitRouted(topic);
            assertEquals(
                    bodies(sent),
                    bodies(client.consume("concurrent", group(topic), topic, "*", COUNT, CONSUME_PATIENCE)));
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void messagesOfOneVersion_areReadByAnother(StockVersion version) throws Exception {
        StockVersion[] all = StockVersion.values();
        StockVersion other = all[(version.ordinal() + 1) % all.length];
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).send("sync", topic, "A", "m", COUNT);
        assertEquals(byQueue(sent), byQueue(client(other).pull(group(topic), topic)));
    }

    @ParameterizedTest
    @EnumSource
    void transactions_areReceivedWhenCommitted_neverWhenRolledBack_checkedWhenUnknown(StockVersion version)
            throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).transact("resolve", "tx-" + topic, topic, "m", 30);
        List<StockMessage> received = consume(version, "concurrent", topic, "*", 20);
        assertEquals(bodies(notRolledBack(sent)), bodies(received));
    }

    /** Client 4.3.2 knows no requests. */
    @ParameterizedTest
    @EnumSource(names = "V4_3_2", mode = EnumSource.Mode.EXCLUDE)
    @Tag("release")
    void requests_getTheirReplies_fromConsumersOfAnotherVersion(StockVersion version) throws Exception {
        StockVersion other = version == StockVersion.V5_5_1 ? StockVersion.V4_9_8 : StockVersion.V5_5_1;
        String topic = newTopic(version);
        CompletableFuture<List<StockMessage>> replies = new CompletableFuture<>();
        Thread requesting = new Thread(() -> {
            try {
                replies.complete(client(version).request(topic, "m", 10));
            } catch (InterruptedException | AssertionError e) {
                replies.completeExceptionally(e);
            }
        });
        requesting.start();
        awaitRouted(topic);
        client(other).reply(group(topic), topic, 10, CONSUME_PATIENCE);
        assertEquals(
                IntStream.range(0, 10).mapToObj(i -> "re:m-" + i).toList(),
                bodies(replies.get(CONSUME_PATIENCE.toSeconds(), TimeUnit.SECONDS)));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void delayLevels_areKept(StockVersion version) throws Exception {
        assertDelivered(version, "levels", 30);
    }

    @Test
    @Tag("release")
    void timesOfVersion5_areKept_andWhatIsRecalledNeverComes() throws Exception {
        assertDelivered(StockVersion.V5_5_1, "times", 40);
    }

    private static void assertDelivered(StockVersion version, String mode, int count) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).delay(mode, topic, count);
        awaitRouted(topic);
        List<StockMessage.Delivery> received =
                client(version).deliveries("concurrent", group(topic), topic, sent.size(), CONSUME_PATIENCE);
        assertEquals(
                bodies(sent),
                received.stream().map(StockMessage.Delivery::body).sorted().toList());
        for (StockMessage.Delivery each : received) {
            String[] parts = each.body().split(":");
            long late = each.storeTimestamp() - Long.parseLong(parts[2]) - Long.parseLong(parts[1]);
            assertTrue(late >= 0 && late < 10_000, late + " ms late: " + each);
        }
    }

    @ParameterizedTest
    @EnumSource
    void failedMessages_comeAgainUntilTheyAreConsumed(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).send("sync", topic, "A", "m", 10);
        awaitRouted(topic);
        List<StockMessage.Delivery> received =
                client(version).deliveries("failing", group(topic), topic, 4 * sent.size(), CONSUME_PATIENCE);
        Map<String, List<Integer>> attempts = received.stream()
                .collect(Collectors.groupingBy(
                        StockMessage.Delivery::body,
                        Collectors.mapping(StockMessage.Delivery::reconsumeTimes, Collectors.toList())));
        sent.forEach(message -> assertEquals(List.of(0, 1, 2, 3), attempts.get(message.body()), message.body()));
        assertTrue(received.stream().allMatch(each -> each.topic().equals(topic)), "the topic is restored");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void messagesThatAlwaysFail_endInTheDeadLetterTopic(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).send("sync", topic, "A", "m", 10);
        awaitRouted(topic);
        client(version).deliveries("hopeless", group(topic), topic, 2 * sent.size(), CONSUME_PATIENCE);
        String deadLetters = "%DLQ%" + group(topic);
        awaitRouted(deadLetters);
        List<StockMessage> dead = new ArrayList<>();
        long deadline = System.nanoTime() + CONSUME_PATIENCE.toNanos();
        while (dead.size() < sent.size() && System.nanoTime() - deadline < 0) {
            dead.addAll(client(version).pull("reader-" + topic, deadLetters));
        }
        assertEquals(bodies(sent), bodies(dead));
    }

    /** The heir has sent nothing; client 5.5 must be told its topic then. */
    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void transactionsOfAKilledProducer_areResolvedByAnotherOfItsGroup(StockVersion version) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent;
        try (StockClient killed =
                StockClient.start(version, cluster.nameServerAddresses(), directory.resolve("killed"))) {
            killed.warmUp();
            sent = killed.transact("abandon", "tx-" + topic, topic, "m", 15);
            killed.kill();
        }
        client(version).transact("adopt", "tx-" + topic, topic, "m", 5);
        List<StockMessage> received = consume(version, "orderly", topic, "*", 10);
        assertEquals(bodies(notRolledBack(sent)), bodies(received));
    }

    /** It knows only how far it was in the old one, and where that was the new one has messages, too. */
    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void topicMadeAnew_isReadFromItsFirstMessage_byAConsumerOfTheOldOne(StockVersion version) throws Exception {
        String topic = newTopic(version);
        StockClient client = client(version);
        List<StockMessage> old = client.send("sync", topic, "A", "old", 8);
        awaitRouted(topic);
        StockClient.Ongoing consumer = client.begin(String.join(
                " ", "consume", "concurrent", group(topic), topic, "*", "88", "" + CONSUME_PATIENCE.toMillis()));
        assertEquals(bodies(old), bodies(consumer.next(8)));

        tool.ask(Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", topic));
        List<StockMessage> anew = client.send("sync", topic, "A", "new", 80);

        assertEquals(bodies(anew), bodies(consumer.rest()));
    }

    /** Four members and one queue: three of them are idle until their group is told to share it. */
    @Test
    @Tag("release")
    void consumersOfASharedQueue_allGetSome_andNobodyTheSame() throws Exception {
        String topic = newTopic(StockVersion.V5_5_1);
        tool.put(topic, 1);
        StockClient client = client(StockVersion.V5_5_1);
        List<Future<List<StockMessage>>> consumers = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (int i = 0; i < 4; i++) {
                consumers.add(
                        threads.submit(() -> client.consume("shared", group(topic), topic, "*", 20, CONSUME_PATIENCE)));
            }
            List<StockMessage> sent = new ArrayList<>(client.send("sync", topic, "A", "before", 10));
            WAIT.until("what one got is saved", () -> tool.saved(topic, group(topic)) == 10);
            tool.share(topic, group(topic));
            WAIT.until("all consumers share the queue", () -> waitingForMessages(topic) == 4);
            sent.addAll(client.send("sync", topic, "A", "m", 1000));
            List<StockMessage> received = new ArrayList<>();
            for (Future<List<StockMessage>> consumer : consumers) {
                List<StockMessage> own = consumer.get(120, TimeUnit.SECONDS);
                assertTrue(own.size() > 0, "a consumer got nothing");
                received.addAll(own);
            }
            // On a busy machine they may have taken a pause for the end.
            if (received.size() < sent.size()) {
                received.addAll(client.consume(
                        "shared", group(topic), topic, "*", sent.size() - received.size(), CONSUME_PATIENCE));
            }
            assertEquals(bodies(sent), bodies(received));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    @Tag("release")
    void failedMessagesOfASharedTopic_comeAgain() throws Exception {
        String topic = sharedTopic(4);
        StockClient client = client(StockVersion.V5_5_1);
        List<StockMessage> sent = client.send("sync", topic, "A", "m", 10);
        List<StockMessage.Delivery> received =
                client.deliveries("clumsy", group(topic), topic, 2 * sent.size(), CONSUME_PATIENCE);
        Map<String, List<Integer>> attempts = received.stream()
                .collect(Collectors.groupingBy(
                        StockMessage.Delivery::body,
                        Collectors.mapping(StockMessage.Delivery::reconsumeTimes, Collectors.toList())));
        sent.forEach(message -> assertEquals(List.of(0, 1), attempts.get(message.body()), message.body()));
    }

    @Test
    @Tag("release")
    void consumerThatLeavesItToTheBroker_isToldItsQueues() throws Exception {
        String topic = newTopic(StockVersion.V5_5_1);
        List<StockMessage> sent = client(StockVersion.V5_5_1).send("sync", topic, "A", "m", COUNT);
        assertEquals(bodies(sent), bodies(consume(StockVersion.V5_5_1, "shared", topic, "*", COUNT)));
    }

    /** A topic that its group consumes in mode POP. */
    private static String sharedTopic(int queues) throws Exception {
        String topic = newTopic(StockVersion.V5_5_1);
        tool.put(topic, queues);
        tool.share(topic, group(topic));
        return topic;
    }

    private static int waitingForMessages(String topic) throws Exception {
        return tool.ask(Command.request(RequestCode.POLLING_INFO)
                        .with("consumerGroup", group(topic))
                        .with("topic", topic)
                        .with("queueId", -1))
                .fields()
                .requiredInt("pollingNum");
    }

    private static void assertSentIsConsumed(StockVersion version, String mode) throws Exception {
        String topic = newTopic(version);
        List<StockMessage> sent = client(version).send(mode, topic, "A", mode, COUNT);
        assertEquals(COUNT, sent.size());
        List<StockMessage> received = consume(version, "concurrent", topic, "*", COUNT);
        assertEquals(bodies(sent), bodies(received));
        assertTrue(received.stream().allMatch(message -> message.queueOffset() >= 0));
    }

    private static List<StockMessage> consume(
            StockVersion version, String mode, String topic, String expression, int count) throws Exception {
        awaitRouted(topic);
        return client(version).consume(mode, group(topic), topic, expression, count, CONSUME_PATIENCE);
    }

    private static void awaitRouted(String topic) throws InterruptedException {
        tool.awaitRouted(topic);
    }

    private static String newTopic(StockVersion version) {
        return "Interop_" + version.name() + "_" + TOPICS.incrementAndGet();
    }

    private static String group(String topic) {
        return "group-" + topic;
    }

    private static StockClient client(StockVersion version) {
        return Objects.requireNonNull(CLIENTS.get(version), version::number);
    }
}
