package io.triadmq.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.database.ConnectionPool;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import io.triadmq.testkit.ClientNetwork.Fault;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.annotation.Isolation;

/**
 * Two instances of an application share a database, and one of them is <i>impaired</i>: it cannot send some or all messages. The
 * application's user may only send. The broker group broker-a has three nodes, and broker-b has one.
 */
@Tag("long")
@ParameterizedClass(name = "outbox={0}")
@ValueSource(booleans = {true, false})
final class PartialPartitionsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(10);
    private static final Credentials SENDER = new Credentials("shop", "shop-secret");
    private static final int STEPS = 12;

    /** The first key's hash chooses broker-a, and the second key's hash chooses broker-b. */
    private static final List<String> KEYS = List.of("0", "1");

    private static EmbeddedCluster cluster;
    private static EmbeddedNode secondGroup;
    private static Admin admin;
    private static int topics;

    @Parameter
    boolean outbox;

    /** The bodies of the committed messages of the current topic, by key. */
    private final Map<String, List<String>> committed = new TreeMap<>();

    private final AtomicBoolean impairedRelayRan = new AtomicBoolean();
    private ConnectionPool.Open pool;
    private ClientNetwork network;
    private String topic;
    private int transactions;

    enum Servers {
        ALL_BROKERS,
        ONE_BROKER_GROUP,
        ONE_LEADER,
        NAME_SERVER
    }

    @ParameterizedTest
    @CsvSource({
        "ALL_BROKERS, RESET",
        "ALL_BROKERS, DROP_ALL",
        "ALL_BROKERS, DROP_RESPONSES",
        "ONE_BROKER_GROUP, RESET",
        "ONE_BROKER_GROUP, DROP_ALL",
        "ONE_LEADER, DROP_ALL",
        "NAME_SERVER, DROP_ALL"
    })
    void instanceThatIsCutOff_leavesTheWorkToTheOther_andWorksAfterTheRepair(Servers servers, Fault fault)
            throws Exception {
        try (JdbcProducer impaired = impaired().build()) {
            sendUntilDelivered(impaired);
            List<String> unreachable = addressesOf(servers);
            network.cut(unreachable, fault);
            if (servers == Servers.NAME_SERVER) {
                useNewTopic(); // The instance keeps the routes that it knows.
            }
            expectHealthyInstanceToDoTheWork(impaired);

            network.heal(unreachable);
            sendUntilDelivered(impaired);
        }
    }

    @Test
    void instanceThatNeverReachedANameServer_leavesTheWorkToTheOther() throws Exception {
        network.cut(addressesOf(Servers.NAME_SERVER), Fault.RESET);
        try (JdbcProducer impaired = impaired().build()) {
            expectHealthyInstanceToDoTheWork(impaired);
        }
    }

    @ParameterizedTest
    @CsvSource({"shop, outdated-secret", "without-rights, other-secret"})
    void instanceWithWrongCredentials_leavesTheWorkToTheOther(String user, String secret) throws Exception {
        try (JdbcProducer impaired =
                impaired().credentials(new Credentials(user, secret)).build()) {
            expectHealthyInstanceToDoTheWork(impaired);
        }
    }

    @Test
    void instanceWithASmallerSizeLimit_stopsNoLargeMessageOfTheOther() throws Exception {
        try (JdbcProducer impaired = impaired().maxMessageBytes(1_024).build();
                JdbcProducer healthy = healthy()) {
            for (int step = 0; step < 5 * STEPS; step++) {
                send(healthy, " ".repeat(2_048));
                trySend(impaired);
            }
            expectCommittedMessages();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RESET", "DROP_ALL"})
    void onlyInstance_sendsThroughTheFollowers_alsoAfterAnOutage(Fault fault) throws Exception {
        try (JdbcProducer impaired = impaired().build()) {
            sendUntilDelivered(impaired);
            network.cut(addressesOf(Servers.ONE_LEADER), fault);
            for (int step = 0; step < 3; step++) {
                sendUntilDelivered(impaired);
            }

            network.cut(addressesOf(Servers.ALL_BROKERS), fault);
            trySend(impaired);
            WAIT.until("the outage", () -> !outbox || impaired.outboxStatus().error() != null);
            List<String> others = new ArrayList<>(addressesOf(Servers.ALL_BROKERS));
            others.removeAll(addressesOf(Servers.ONE_LEADER));
            network.heal(others);
            sendUntilDelivered(impaired);
        }
    }

    /** In each step, the impaired instance commits first. Its relay thus has the first chance to take the turn. */
    private void expectHealthyInstanceToDoTheWork(JdbcProducer impaired) throws Exception {
        int disturbedSteps = 0;
        List<Long> stepMillis = new ArrayList<>();
        try (JdbcProducer healthy = healthy()) {
            for (int step = 0; step < STEPS; step++) {
                impairedRelayRan.set(false);
                if (outbox || step == 0) { // In the default mode, each attempt may take the whole send timeout.
                    trySend(impaired);
                }
                long start = System.nanoTime();
                send(healthy, "");
                expectCommittedMessages();
                stepMillis.add(Duration.ofNanos(System.nanoTime() - start).toMillis());
                disturbedSteps += impairedRelayRan.get() ? 1 : 0;
            }
        }
        System.out.println(
                "outbox=" + outbox + ": " + disturbedSteps + " disturbed steps; delivery in ms: " + stepMillis);
        assertTrue(disturbedSteps <= STEPS / 2, "the impaired relay wanted a turn in " + disturbedSteps + " steps");
    }

    private void send(JdbcProducer producer, String padding) throws SQLException {
        String body = Integer.toString(++transactions);
        producer.run(tx -> {
            for (String key : KEYS) {
                tx.send(new Message(topic, (body + padding).getBytes(UTF_8)).withShardingKey(key));
            }
        });
        KEYS.forEach(key ->
                committed.computeIfAbsent(key, first -> new ArrayList<>()).add(body));
    }

    private boolean trySend(JdbcProducer producer) throws SQLException {
        try {
            send(producer, "");
            return true;
        } catch (SendException e) {
            assertFalse(outbox, e::toString);
            return false;
        }
    }

    private void sendUntilDelivered(JdbcProducer producer) throws Exception {
        WAIT.until("a commit", () -> trySend(producer));
        expectCommittedMessages();
    }

    private void expectCommittedMessages() throws Exception {
        int count = committed.values().stream().mapToInt(List::size).sum();
        WAIT.until(
                count + " messages",
                () -> admin.content(topic).stream()
                                .mapToLong(QueueContent::endOffset)
                                .sum()
                        >= count);
        List<ReceivedMessage> messages = new ArrayList<>();
        admin.messages().browse(topic, 0, messages::add);
        messages.sort(Comparator.comparingLong(ReceivedMessage::queueOffset));
        Map<String, List<String>> delivered = new TreeMap<>();
        for (ReceivedMessage message : messages) {
            delivered
                    .computeIfAbsent(message.shardingKey(), first -> new ArrayList<>())
                    .add(new String(message.body(), UTF_8).strip());
        }
        assertEquals(committed, delivered);
    }

    private JdbcProducer healthy() throws SQLException {
        return builder(pool)
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .build();
    }

    private JdbcProducerBuilder impaired() {
        return builder(noteTurns(DataSource.class, pool)).nameServers(network.nameServers());
    }

    private JdbcProducerBuilder builder(DataSource database) {
        return JdbcProducer.builder("shop", database)
                .credentials(SENDER)
                .outbox(outbox)
                .closeTimeout(Duration.ofSeconds(1));
    }

    /** Wraps a pool and its connections, and notes each statement that takes a turn. */
    private <T> T noteTurns(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (arguments != null && String.valueOf(arguments[0]).contains("FOR UPDATE SKIP LOCKED")) {
                        impairedRelayRan.set(true);
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return method.getName().equals("getConnection")
                                ? noteTurns(Connection.class, (Connection) result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private static List<String> addressesOf(Servers servers) {
        List<GroupMembers> groups = admin.groups();
        return switch (servers) {
            case ALL_BROKERS ->
                groups.stream()
                        .flatMap(group -> group.addresses().values().stream())
                        .toList();
            case ONE_BROKER_GROUP -> List.copyOf(groups.get(1).addresses().values());
            case ONE_LEADER -> List.of(groups.get(0).leader());
            case NAME_SERVER -> List.of(cluster.nameServers());
        };
    }

    private void useNewTopic() {
        topic = "T" + ++topics;
        admin.putTopic(TopicSpec.of(topic, 1));
        admin.awaitRoute(topic, List.of("broker-a", "broker-b"));
        committed.clear();
    }

    @BeforeEach
    void connect() throws SQLException {
        useNewTopic();
        pool = ConnectionPool.HIKARI.open(
                "jdbc:h2:mem:partitions" + topic + ";LOCK_TIMEOUT=60000", 12, Isolation.DEFAULT);
        network = new ClientNetwork(cluster.nameServers(), admin.groups());
    }

    @AfterEach
    void disconnect() {
        network.close();
        pool.close();
    }

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws Exception {
        Path key = Files.writeString(
                directory.resolve("cluster.key"),
                Base64.getEncoder().encodeToString("0123456789abcdefghijklmnopqrstuv".getBytes(UTF_8)));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Map<String, String> settings = new HashMap<>(Map.of(
                "brokerName", "broker-a",
                "electionTimeout", "5000",
                "transactionTimeOut", "1000",
                "transactionCheckInterval", "1000",
                "authorizationEnabled", "true",
                "clusterKeyFile", key.toString(),
                "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"root-secret\"}",
                "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"node\",\"secretKey\":\"the-secret-of-all-nodes\"}"));
        // A development cluster's relay would wait while it cannot tell which cluster the impaired instance uses.
        settings.put("developmentMode", "false");
        cluster = EmbeddedCluster.start(3, settings);
        admin = new Admin(cluster.nameServers(), TIMEOUT, new Credentials("root", "root-secret"));
        awaitUser("root", 1);
        admin.users().create(new UserInfo("without-rights", "other-secret", null, null));
        admin.users().create(new UserInfo(SENDER.accessKey(), SENDER.secretKey(), null, null));
        AclInfo.Entry mayOnlySend = new AclInfo.Entry("Topic:T*", List.of("Pub"), List.of(), "Allow");
        admin.users().putRules(new AclInfo("User:shop", List.of(new AclInfo.Policy(null, List.of(mayOnlySend)))));

        settings.put("brokerName", "broker-b");
        secondGroup = new EmbeddedNode(
                NodeConfigs.of(1, false, cluster.nameServers(), directory, settings, TestPorts::freePort)
                        .get(0));
        secondGroup.start();
        awaitUser(SENDER.accessKey(), 2);
    }

    private static void awaitUser(String name, int brokerGroups) throws Exception {
        WAIT.until("the user " + name, () -> {
            try {
                return admin.users().all().values().stream()
                                .flatMap(List::stream)
                                .filter(user -> name.equals(user.username()))
                                .count()
                        == brokerGroups;
            } catch (RequestFailedException noUsersYet) {
                return false;
            }
        });
    }

    @AfterAll
    static void stopCluster() {
        try (EmbeddedCluster brokers = cluster;
                Admin client = admin) {
            if (secondGroup != null) {
                secondGroup.kill();
            }
        }
    }
}
