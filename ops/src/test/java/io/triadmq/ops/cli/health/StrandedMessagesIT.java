package io.triadmq.ops.cli.health;

import static io.triadmq.testing.TestPorts.freePort;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.Waiter;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Settings that keep messages from consumers, in two broker groups that do not create consumer groups by themselves. */
@Tag("system")
final class StrandedMessagesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("stranded.timeoutSeconds", 60));
    private static final String A = "broker-a";
    private static final String B = "broker-b";
    private static final Logger LOGS = (Logger) LoggerFactory.getLogger("io.triadmq");
    private static final Queue<String> WARNINGS = new ConcurrentLinkedQueue<>();

    private static final AppenderBase<ILoggingEvent> RECORDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.WARN) {
                WARNINGS.add(event.getFormattedMessage());
            }
        }
    };

    private static OneBroker cluster;
    private static Broker brokerB;
    private static Admin admin;
    private static Producer producer;
    private static RpcClient rpc;

    private final Set<String> consumed = ConcurrentHashMap.newKeySet();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        RECORDER.start();
        LOGS.addAppender(RECORDER);
        cluster = new OneBroker(directory.resolve("a"));
        brokerB = startWithMetrics(directory.resolve("b"));
        admin = new Admin(cluster.nameServers(), Duration.ofSeconds(60));
        cluster.runUntilDone("topic", "create", "Ready", "-g", A, "-g", B);
        admin.nodes().changeSetting(address(A), "autoCreateSubscriptionGroup", "false");
        producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .build();
        rpc = RpcClients.create();
    }

    private static Broker startWithMetrics(Path directory) throws Exception {
        Map<String, String> keys = new HashMap<>();
        keys.put("brokerName", B);
        keys.put("bindAddress", "127.0.0.1");
        keys.put("listenPort", "0");
        keys.put("raftPort", Integer.toString(freePort()));
        keys.put("namesrvAddr", cluster.nameServers());
        keys.put("mappedFileSizeCommitLog", "1048576");
        keys.put("storePathRootDir", directory.toString());
        keys.put("autoCreateSubscriptionGroup", "false");
        keys.put("metricsExporterType", "PROM");
        keys.put("metricsPromExporterHost", "127.0.0.1");
        keys.put("metricsPromExporterPort", Integer.toString(freePort()));
        BrokerConfig config = BrokerConfig.of(keys, directory);
        return Broker.start(config, cause -> {
            throw new AssertionError("broken", cause);
        });
    }

    @AfterEach
    void forgetWarnings() {
        WARNINGS.clear();
    }

    @AfterAll
    static void stop() {
        LOGS.detachAppender(RECORDER);
        rpc.close();
        producer.close();
        admin.close();
        brokerB.close();
        cluster.close();
    }

    @Test
    void writeQueuesBeyondTheReadQueues_areBacklog_andAreDeliveredAfterTheRepair() throws Exception {
        put(new TopicSpec("Typo", 1, 3, null, null, Map.of()), B);
        join("typo-readers", queue("Typo", B, 0));
        send("Typo", B, 1, "first");
        send("Typo", B, 2, "second");

        assertEquals(2, backlog("typo-readers"));
        run("group", "show", "typo-readers");
        assertEquals(
                3, cluster.out().lines().filter(line -> line.startsWith("Typo")).count(), cluster.out());
        assertTrue(metrics().contains("triad_consumer_backlog{consumer_group=\"typo-readers\",topic=\"Typo\"} 2"));
        awaitFailure("topic Typo has 2 messages that consumer group typo-readers cannot read");
        assertTrue(cluster.out().contains("triad topic create Typo --existing --read-queues 3"), cluster.out());
        assertTrue(metrics()
                .contains("triad_condition_active{kind=\"unreadable-queues\",severity=\"error\",subject=\"Typo\"} 1"));
        assertTrue(warned("kind=unreadable-queues subject=Typo severity=error"), WARNINGS::toString);

        run("topic", "create", "Typo", "--existing", "--read-queues", "3");
        try (PushConsumer consumer = consume("typo-readers", "Typo")) {
            until("the stranded messages", () -> consumed.equals(Set.of("first", "second")));
        }
        awaitHealth();
        assertTrue(metrics().contains("triad_conditions{severity=\"error\"} 0"));
    }

    @Test
    void removedQueues_areBacklogOfTheGroupsThatHadNotDrainedThem() throws Exception {
        put(TopicSpec.of("Shrunk", 2), A);
        join("slow", queue("Shrunk", A, 1));
        join("fast", queue("Shrunk", A, 1));
        send("Shrunk", A, 1, "old");
        admin.setOffsets("fast", Map.of(queue("Shrunk", A, 1), 1L));
        run("topic", "create", "Shrunk", "--queues", "1", "--force");
        join("later", queue("Shrunk", A, 0));

        assertEquals(List.of(1L, 0L, 0L), List.of(backlog("slow"), backlog("fast"), backlog("later")));
        awaitFailure("topic Shrunk has 1 message that consumer group slow cannot read");

        run("group", "reset", "fast", "--topic", "Shrunk", "--to", "begin");
        run("group", "reset", "slow", "--topic", "Shrunk", "--to", "now");
        assertEquals(List.of(0L, 0L), List.of(backlog("slow"), backlog("fast")));
        awaitHealth();
    }

    @Test
    void topicWithoutReadPermission_failsTheChecksWhileItHasABacklog() throws Exception {
        put(TopicSpec.of("Sealed", 1), A);
        join("sealed-readers", queue("Sealed", A, 0));
        send("Sealed", A, 0, "waits");
        run("topic", "create", "Sealed", "--permission", "2");

        assertEquals(1, backlog("sealed-readers"));
        awaitFailure("it has no read permission");

        run("topic", "create", "Sealed", "--existing", "--permission", "6");
        awaitHealth();
    }

    @Test
    void pausedGroupWithABacklog_isAWarning() throws Exception {
        put(TopicSpec.of("Resting", 1), A);
        join("resting", queue("Resting", A, 0));
        run("group", "create", "resting", "--paused");
        send("Resting", A, 0, "waits");

        String warning = "consumer group resting may not consume";
        until(
                "the warning",
                () -> cluster.run("status") == ExitCode.OK && cluster.out().contains(warning));
        run("doctor");
        assertTrue(cluster.out().contains(warning), cluster.out());

        run("group", "create", "resting", "--no-paused");
        until(
                "no warning",
                () -> cluster.run("status") == ExitCode.OK && !cluster.out().contains(warning));
    }

    @Test
    void extendedTopic_bringsItsConsumerGroupsAndSettings() throws Exception {
        put(new TopicSpec("Orders", 1, 1, null, true, Map.of("dedup.uniqKey", "2m", "reserve.time", "5")), A);
        onlyInA("billing", queue("Orders", A, 0));
        setPopModeInA("billing", "Orders");

        run("topic", "create", "Orders", "-g", B, "--queues", "1", "--attributes=-reserve.time");

        Map<String, SubscriptionGroupConfig> inB = admin.consumerGroups().settings(B);
        assertEquals(admin.consumerGroups().settings(A).get("billing"), inB.get("billing"));
        TopicConfig extended = admin.topicSettings("Orders", B).orElseThrow();
        assertTrue(extended.order());
        assertEquals(Map.of("dedup.uniqKey", "2m"), extended.attributes());
        Command consumers =
                ask(B, Command.request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO).with("topic", "Orders"));
        assertEquals("billing:2", consumers.fields().get("popModes"));
        send("Orders", B, 0, "in b");
        try (PushConsumer consumer = consume("billing", "Orders")) {
            until("the message of the new broker group", () -> consumed.contains("in b"));
        }
    }

    @Test
    void importThatExtendsATopic_bringsABroadcastingGroup(@TempDir Path directory) throws Exception {
        put(TopicSpec.of("Prices", 1), A);
        admin.consumerGroups().put(SubscriptionGroupConfig.defaults("caches"), List.of(A));
        Path file = Files.writeString(
                directory.resolve("topics.json"),
                "[{\"topicName\":\"Prices\",\"readQueueNums\":1,\"writeQueueNums\":1,\"perm\":6}]");

        try (PushConsumer consumer = builder("caches", "Prices")
                .broadcasting(directory.resolve("offsets"))
                .start(recorder())) {
            until("the member", () -> admin.consumersOf("Prices").contains("caches"));
            run("config", "import", file.toString());
            assertTrue(admin.consumerGroups().settings(B).containsKey("caches"));

            admin.consumerGroups().put(new GroupSpec("caches", true, false, 16));
            send("Prices", A, 0, "refused");
            awaitFailure("they broadcast and the group forbids that");
        }
        awaitHealth();
    }

    /** Waits until status fails with this problem, and checks that doctor does too. */
    private static void awaitFailure(String problem) throws Exception {
        until(
                problem,
                () -> cluster.run("status") == ExitCode.FAILED && cluster.err().contains(problem));
        assertEquals(ExitCode.FAILED, cluster.run("doctor"), cluster.out());
        assertTrue(cluster.out().replaceAll("\\s+", " ").contains(problem), cluster.out());
    }

    private static void awaitHealth() throws Exception {
        until("a healthy cluster", () -> cluster.run("status") == ExitCode.OK && cluster.run("doctor") == ExitCode.OK);
    }

    private static void until(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT).everyMillis(100).until(() -> what + "\n" + cluster.out() + cluster.err(), condition);
    }

    private static boolean warned(String text) {
        return WARNINGS.stream().anyMatch(line -> line.contains(text));
    }

    private static void run(String... arguments) {
        assertEquals(ExitCode.OK, cluster.run(arguments), () -> cluster.out() + cluster.err());
    }

    private static void put(TopicSpec topic, String brokerName) {
        admin.putTopic(topic, List.of(brokerName));
        admin.awaitRoute(topic.name(), List.of(brokerName));
    }

    private static MessageQueue queue(String topic, String brokerName, int number) {
        return new MessageQueue(topic, brokerName, number);
    }

    private static void join(String group, MessageQueue queue) {
        admin.consumerGroups().put(GroupSpec.of(group));
        admin.setOffsets(group, Map.of(queue, 0L));
    }

    /** Creates a consumer group, with 3 retries, as it is when the second broker group was added later. */
    private static void onlyInA(String group, MessageQueue queue) throws Exception {
        String settings = "{\"groupName\":\"" + group + "\",\"retryMaxTimes\":3}";
        ask(A, Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP).withBody(settings.getBytes(UTF_8)));
        admin.setOffsets(group, Map.of(queue, 0L));
    }

    private static void setPopModeInA(String group, String topic) throws Exception {
        String mode = "{\"consumerGroup\":\"" + group + "\",\"topic\":\"" + topic
                + "\",\"mode\":\"POP\",\"popShareQueueNum\":2}";
        ask(A, Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE).withBody(mode.getBytes(UTF_8)));
    }

    private static String address(String brokerName) {
        return admin.groups().stream()
                .filter(group -> group.brokerName().equals(brokerName))
                .findFirst()
                .orElseThrow()
                .leader();
    }

    private static Command ask(String brokerName, Command request) throws Exception {
        Command answer = rpc.invoke(address(brokerName), request, TIMEOUT).get();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    private static void send(String topic, String brokerName, int queue, String text) {
        producer.send(new Message(topic, text.getBytes(UTF_8)), queue(topic, brokerName, queue));
    }

    private static long backlog(String group) {
        return admin.progress(group, null).stream()
                .mapToLong(QueueProgress::lag)
                .sum();
    }

    private static String metrics() throws Exception {
        URI page = URI.create("http://127.0.0.1:" + brokerB.metricsPort() + "/metrics");
        try (InputStream body = page.toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    private PushConsumer consume(String group, String topic) {
        return builder(group, topic).start(recorder());
    }

    private static PushConsumerBuilder builder(String group, String topic) {
        return PushConsumer.builder(group).nameServers(cluster.nameServers()).subscribe(topic, "*");
    }

    private ConcurrentListener recorder() {
        return messages -> {
            messages.forEach(message -> consumed.add(new String(message.body(), UTF_8)));
            return ConcurrentListener.Result.SUCCESS;
        };
    }
}
