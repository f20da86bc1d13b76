package io.triadmq.chaos.stock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.dedup.DedupKey;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@code once} listener gets the messages of RocketMQ's client, which keeps the id in a message object. */
@Tag("interop")
@Tag("release")
final class OnceBesideStockIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(20);

    /** RocketMQ's client compresses a body of this size. */
    private static final int LARGE_BYTES = 5_000;

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static Admin admin;
    private static Producer producer;
    private static JdbcProducer billing;
    private static StockClient stock;

    private final List<String> booked = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nameServers(1)
                .nodesPerGroup(1)
                .build());
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
        producer = Producer.builder("shop")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(TIMEOUT)
                .build();
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:" + directory.resolve("billing") + ";LOCK_TIMEOUT=60000");
        billing = JdbcProducer.builder("billing", database)
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(TIMEOUT)
                .build();
        stock = StockClient.start(StockVersion.V5_5_1, cluster.nameServerAddresses(), directory.resolve("clients"));
        stock.warmUp();
    }

    @AfterAll
    static void stop() throws Exception {
        try (LocalCluster brokers = cluster;
                Admin tool = admin;
                Producer own = producer;
                JdbcProducer transactional = billing;
                StockClient other = stock) {
            cluster = null;
        }
    }

    /** Each message is booked and then reported as failed, so it also comes as a retry and as a resent dead letter. */
    @ParameterizedTest
    @ValueSource(ints = {20, LARGE_BYTES})
    void reusedObject_hasEachBodyBookedOnce_throughRetriesAndResends(int bytes) throws Exception {
        String topic = newTopic("Reused" + bytes);
        List<StockMessage> sent = stock.ask("reuse object " + topic + " payment 20 " + bytes);
        assertEquals(1, sent.stream().map(StockMessage::body).distinct().count(), "ids");

        deliverThreeTimes(topic, 20);

        assertEquals(numbered("payment", 20), booked.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "own", "jdbc"})
    void splitter_hasEachPartBookedOnce_whicheverProducerSentTheOriginal(String sender) throws Exception {
        String orders = newTopic("Orders-" + sender);
        String parts = newTopic("Parts-" + sender);
        switch (sender) {
            case "stock" -> stock.send("sync", orders, "A", "order", 1);
            case "own" -> producer.send(new Message(orders, new byte[1]));
            default -> billing.run(tx -> tx.send(new Message(orders, new byte[1])));
        }
        WAIT.until("the order", () -> !messages(orders).isEmpty());
        stock.ask("reuse received " + parts + " part 5 20 " + orders);
        assertEquals(messages(orders).get(0).msgId(), messages(parts).get(4).msgId());

        deliverThreeTimes(parts, 5);

        assertEquals(numbered("part", 5), booked.stream().sorted().toList());
    }

    @Test
    void ownProducers_neverReuseAnId_andNoCopyOfTheirMessagesIsCompared() throws Exception {
        String topic = newTopic("Own");
        Message reused = new Message(topic, "same".getBytes(UTF_8));
        producer.send(reused);
        producer.send(reused);
        producer.send(List.of(reused, new Message(topic, ("same" + " ".repeat(LARGE_BYTES)).getBytes(UTF_8))));
        billing.run(tx -> tx.send(reused));

        for (ReceivedMessage delivered : deliverThreeTimes(topic, 5)) {
            assertNull(DedupKey.of(delivered.msgId(), delivered).content(), delivered::toString);
        }

        assertEquals(5, booked.size());
    }

    /** Returns all deliveries: the originals, their retries and their resent dead letters. */
    private List<ReceivedMessage> deliverThreeTimes(String topic, int count) {
        List<ReceivedMessage> deliveries = new CopyOnWriteArrayList<>();
        Set<String> resent = ConcurrentHashMap.newKeySet();
        ConcurrentListener once =
                billing.once(topic, (message, tx) -> booked.add(new String(message.body(), UTF_8).strip()));
        try (PushConsumer consumer = PushConsumer.builder(topic)
                .nameServers(cluster.nameServerAddresses())
                .startPosition(StartPosition.first())
                .subscribe(topic, "*")
                .start((ConcurrentListener) messages -> {
                    var unused = once.consume(messages);
                    ReceivedMessage message = messages.get(0);
                    deliveries.add(message);
                    if (message.queue().topic().equals(topic)) {
                        return ConcurrentListener.Result.retryLater(Duration.ofMillis(1));
                    }
                    if (message.reconsumeTimes() > 0) {
                        return ConcurrentListener.Result.deadLetter("the test wants a dead letter");
                    }
                    resent.add(message.offsetMsgId());
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            WAIT.until("the dead letters", () -> admin.deadLetters().counts().getOrDefault(topic, 0L) >= count);
            var run = admin.deadLetters().startResend(topic, /* dryRun= */ false);
            admin.deadLetters().browse(topic, letter -> {
                run.resend(letter);
                return true;
            });
            WAIT.until("the resent messages", () -> resent.size() >= count);
        }
        return deliveries;
    }

    private static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> prefix + number)
                .sorted()
                .toList();
    }

    private static List<ReceivedMessage> messages(String topic) {
        List<ReceivedMessage> found = new ArrayList<>();
        admin.messages().browse(topic, 0, found::add);
        return found;
    }

    private static String newTopic(String topic) {
        admin.putTopic(TopicSpec.of(topic, 1));
        admin.awaitRoute(topic, cluster.groups());
        return topic;
    }
}
