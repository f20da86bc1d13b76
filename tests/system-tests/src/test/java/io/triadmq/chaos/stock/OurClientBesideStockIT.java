package io.triadmq.chaos.stock;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.mqadmin.StockMqadmin;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.Reply;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.admin.TraceStep;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Compression;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.trace.TraceTopic;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Our client and unmodified stock ones talk to each other: requests are answered by consumers of the other kind, bodies
 * are read however the other kind compressed them, a namespace is the same for both, and traces are read by the tools of
 * both. Client 4.3.2 has none of these.
 */
@Tag("interop")
@Tag("release")
final class OurClientBesideStockIT {
    private static final Duration CLUSTER_PATIENCE = Duration.ofSeconds(120);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int COUNT = 10;

    /** Changes only before and after all tests. */
    private static final Map<StockVersion, StockClient> CLIENTS = new EnumMap<>(StockVersion.class);

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(1)
                .brokerProperty("traceTopicEnable", "true")
                .build());
        cluster.awaitReady(CLUSTER_PATIENCE);
        admin = new Admin(cluster.nameServerAddresses(), PATIENCE);
        for (StockVersion version : List.of(StockVersion.V4_9_8, StockVersion.V5_5_1)) {
            StockClient client =
                    StockClient.start(version, cluster.nameServerAddresses(), directory.resolve("clients"));
            CLIENTS.put(version, client);
            client.warmUp();
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        CLIENTS.values().forEach(StockClient::close);
        if (admin != null) {
            admin.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Routed when it returns: a stock client that asks for a route a moment too early asks again only 30 s later. */
    private static String newTopic(String what, StockVersion version) {
        String topic = what + "-" + version.name();
        admin.putTopic(TopicSpec.of(topic, 2));
        admin.awaitRoute(topic, List.of("broker-a"));
        return topic;
    }

    private static Producer producer() {
        return Producer.builder("ours")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(PATIENCE)
                .build();
    }

    private static List<String> replies() {
        return IntStream.range(0, COUNT).mapToObj(i -> "re:m-" + i).toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @EnumSource(names = "V4_3_2", mode = EnumSource.Mode.EXCLUDE)
    void ourRequests_areAnsweredByStockConsumers(StockVersion version) throws Exception {
        String topic = newTopic("asked-by-ours", version);
        try (Producer producer = producer()) {
            List<CompletableFuture<Reply>> replies = IntStream.range(0, COUNT)
                    .mapToObj(i -> producer.requestAsync(new Message(topic, bytes("m-" + i)), PATIENCE))
                    .toList();
            CLIENTS.get(version).reply("answering-" + topic, topic, COUNT, PATIENCE);
            List<String> bodies = new ArrayList<>();
            for (CompletableFuture<Reply> each : replies) {
                bodies.add(text(each.get().body()));
            }
            assertEquals(replies(), bodies);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "V4_3_2", mode = EnumSource.Mode.EXCLUDE)
    void requestsOfStockClients_areAnsweredByOurConsumers(StockVersion version) throws Exception {
        String topic = newTopic("asked-by-stock", version);
        try (Producer producer = producer();
                PushConsumer consumer = PushConsumer.builder("answering-" + topic)
                        .nameServers(cluster.nameServerAddresses())
                        .startPosition(StartPosition.first())
                        .subscribe(topic, "*")
                        .start((ConcurrentListener) messages -> {
                            for (ReceivedMessage each : messages) {
                                assertTrue(producer.reply(each, bytes("re:" + text(each.body()))));
                            }
                            return ConcurrentListener.Result.SUCCESS;
                        })) {
            List<StockMessage> replies = CLIENTS.get(version).request(topic, "m", COUNT);
            assertEquals(replies(), replies.stream().map(StockMessage::body).toList());
        }
    }

    @ParameterizedTest
    @EnumSource(names = "V4_3_2", mode = EnumSource.Mode.EXCLUDE)
    void bodiesThatWeCompress_areReadByStockConsumers(StockVersion version) throws Exception {
        String topic = newTopic("compressed-by-ours", version);
        String text = "text-".repeat(10_000);
        for (Compression way : Compression.values()) {
            try (Producer producer = Producer.builder("ours")
                    .nameServers(cluster.nameServerAddresses())
                    .compression(way)
                    .build()) {
                producer.send(new Message(topic, bytes(text)));
            }
        }
        List<StockMessage> read = CLIENTS.get(version).pull("reading-" + topic, topic);
        assertEquals(
                Collections.nCopies(Compression.values().length, text),
                read.stream().map(StockMessage::body).toList());
    }

    @ParameterizedTest
    @EnumSource(names = "V4_3_2", mode = EnumSource.Mode.EXCLUDE)
    void bodiesThatStockProducersCompress_areReadByOurs(StockVersion version) throws Exception {
        String topic = newTopic("compressed-by-stock", version);
        List<String> ways = List.of("ZLIB", "LZ4", "ZSTD");
        for (String way : ways) {
            CLIENTS.get(version).ask("body zeros " + topic + " 100000 " + way);
        }
        List<ReceivedMessage> read = new ArrayList<>();
        admin.messages().browse(topic, 0, read::add);
        assertEquals(ways.size(), read.size());
        for (ReceivedMessage each : read) {
            assertTrue(each.isCompressed());
            assertArrayEquals(new byte[100_000], each.body());
        }
    }

    /** One group after the other: who comes second gets only what the first one has left. */
    @ParameterizedTest
    @EnumSource(names = "V4_3_2", mode = EnumSource.Mode.EXCLUDE)
    void clientsInANamespace_shareItsTopicsAndGroups(StockVersion version) throws Exception {
        String topic = newTopic("Space%met", version).substring("Space%".length());
        CLIENTS.get(version).send("sync", "Space/" + topic, "A", "stock", COUNT);
        Set<String> received = ConcurrentHashMap.newKeySet();
        CountDownLatch all = new CountDownLatch(COUNT);
        try (PushConsumer consumer = PushConsumer.builder("readers")
                .nameServers(cluster.nameServerAddresses())
                .namespace("Space")
                .startPosition(StartPosition.first())
                .subscribe(topic, "*")
                .start((ConcurrentListener) messages -> {
                    messages.forEach(each -> received.add(each.topic() + " " + text(each.body())));
                    messages.forEach(each -> all.countDown());
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            assertTrue(all.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
        assertEquals(
                IntStream.range(0, COUNT).mapToObj(i -> topic + " stock-" + i).collect(Collectors.toSet()), received);

        try (Producer producer = Producer.builder("ours")
                .nameServers(cluster.nameServerAddresses())
                .namespace("Space")
                .sendTimeout(PATIENCE)
                .build()) {
            producer.send(new Message(topic, bytes("ours")));
        }
        List<StockMessage> left =
                CLIENTS.get(version).consume("concurrent", "readers", "Space/" + topic, "*", 1, PATIENCE);
        assertEquals(List.of("ours"), left.stream().map(StockMessage::body).toList());
    }

    @Test
    void ourConsumers_tellStockToolsHowFarTheyAre() throws Exception {
        admin.putTopic(TopicSpec.of("told", 2));
        String nameServers = cluster.nameServerAddresses();
        try (PushConsumer push = PushConsumer.builder("pushed")
                        .nameServers(nameServers)
                        .subscribe("told", "*")
                        .start((ConcurrentListener) messages -> ConcurrentListener.Result.SUCCESS);
                SharedConsumer shared = SharedConsumer.builder("shared")
                        .nameServers(nameServers)
                        .subscribe("told", "*")
                        .start(message -> SharedListener.Result.SUCCESS);
                PullConsumer pull = PullConsumer.builder("polled")
                        .nameServers(nameServers)
                        .subscribe("told", "*")
                        .build();
                StockMqadmin tool = new StockMqadmin(nameServers, directory.resolve("tool"))) {
            Map<String, String> members =
                    Map.of("pushed", push.clientId(), "shared", shared.clientId(), "polled", pull.clientId());
            for (Map.Entry<String, String> each : members.entrySet()) {
                List<String> question =
                        List.of("consumerStatus", "-n", nameServers, "-g", each.getKey(), "-i", each.getValue());
                Pattern told = Pattern.compile("#Consumer Subscription#.*told", Pattern.DOTALL);
                String shown = tool.ask(question, told, PATIENCE);
                assertTrue(told.matcher(shown).find(), shown);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = "V4_3_2", mode = EnumSource.Mode.EXCLUDE)
    void tracesOfStockClients_areReadByBothTools(StockVersion version) throws Exception {
        String topic = newTopic("traced", version);
        String senders = "senders-" + version.name();
        String readers = "readers-" + version.name();
        assertTraced(CLIENTS.get(version).trace(senders, readers, topic), senders, readers);
    }

    @Test
    void ourTraces_areReadByBothTools() throws Exception {
        admin.putTopic(TopicSpec.of("traced-ours", 2));
        CountDownLatch consumed = new CountDownLatch(1);
        String id;
        try (TraceTopic traces = TraceTopic.at(cluster.nameServerAddresses());
                Producer producer = Producer.builder("senders")
                        .nameServers(cluster.nameServerAddresses())
                        .sendTimeout(PATIENCE)
                        .tracing(traces)
                        .build();
                PushConsumer consumer = PushConsumer.builder("readers")
                        .nameServers(cluster.nameServerAddresses())
                        .startPosition(StartPosition.first())
                        .subscribe("traced-ours", "*")
                        .tracing(traces)
                        .start((ConcurrentListener) messages -> {
                            consumed.countDown();
                            return ConcurrentListener.Result.SUCCESS;
                        })) {
            id = producer.send(new Message("traced-ours", bytes("traced"))).msgId();
            assertTrue(consumed.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
        assertTraced(id, "senders", "readers");
    }

    private static void assertTraced(String id, String senders, String readers) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        List<TraceStep> steps = admin.messages().trace(id);
        while (steps.size() < 2 && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(50); // traces come a moment after what they tell of
            steps = admin.messages().trace(id);
        }
        assertEquals(
                List.of("sent " + senders + " true", "consumed " + readers + " true"),
                steps.stream()
                        .map(step -> step.kind() + " " + step.group() + " " + step.success())
                        .toList());
        try (StockMqadmin tool = new StockMqadmin(cluster.nameServerAddresses(), directory.resolve("tool"))) {
            Pattern both =
                    Pattern.compile("Pub +" + senders + " .*success.*Sub +" + readers + " .*success", Pattern.DOTALL);
            String shown = tool.ask(
                    List.of("queryMsgTraceById", "-n", cluster.nameServerAddresses(), "-i", id), both, PATIENCE);
            assertTrue(both.matcher(shown).find(), shown);
        }
    }
}
