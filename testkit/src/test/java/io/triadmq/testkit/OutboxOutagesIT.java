package io.triadmq.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.triadmq.client.Message;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.client.produce.Producer;
import io.triadmq.database.ConnectionPool;
import io.triadmq.protocol.body.Quota;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.transaction.annotation.Isolation;

/** The outbox mode while brokers are down or refuse a topic, and beside senders that bypass the table. */
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OutboxOutagesIT {
    private EmbeddedCluster cluster;
    private ConnectionPool.Open pool;
    private String topic;
    private int topics;

    @BeforeAll
    void startCluster() {
        cluster = EmbeddedCluster.start(1, Map.of("brokerName", "broker-a", "autoCreateTopicEnable", "false"));
    }

    @AfterAll
    void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void createDatabase() throws SQLException {
        topic = "T" + ++topics;
        cluster.createTopic(topic, 1);
        pool = ConnectionPool.HIKARI.open("jdbc:h2:mem:outages" + topic + ";LOCK_TIMEOUT=60000", 8, Isolation.DEFAULT);
    }

    @AfterEach
    void dropDatabase() {
        pool.close();
    }

    @Test
    void transactions_commitWithoutBrokers_andAnotherInstanceDrainsThem() throws Exception {
        try (JdbcProducer first =
                builder(cluster).closeTimeout(Duration.ofMillis(1)).build()) {
            send(first, topic, "key", "before");
            awaitBodies(cluster, topic, List.of("before"));
            cluster.killLeader();
            send(first, topic, "key", "during");
            awaitError(first, "down");
        }
        try (JdbcProducer second = builder(cluster).build()) {
            send(second, topic, "key", "after a start");
            await(() -> second.outboxStatus().rows() == 2
                    && !second.outboxStatus().oldestAge().isZero());

            cluster.restartKilledNodes();
            awaitBodies(cluster, topic, List.of("before", "during", "after a start"));
            await(() -> second.outboxStatus().equals(new OutboxStatus(0, 0, Duration.ZERO, null)));
        }
    }

    @Test
    void deadBrokerGroup_holdsOnlyItsKeys(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster own = EmbeddedCluster.start(1, Map.of("brokerName", "broker-a"))) {
            own.createTopic("First", 1);
            EmbeddedNode second = new EmbeddedNode(NodeConfigs.of(
                            1,
                            false,
                            own.nameServers(),
                            directory,
                            Map.of("brokerName", "broker-b"),
                            TestPorts::freePort)
                    .get(0));
            second.start();
            try {
                await(() -> own.admin().groups().stream()
                                .filter(group -> group.leader() != null)
                                .count()
                        == 2);
                own.createTopic(topic, 1);
                // The hash of "0" chooses broker-a, and the hash of "1" chooses broker-b.
                try (JdbcProducer running = builder(own).build()) {
                    send(running, topic, "1", "b1");
                    awaitBodies(own, topic, List.of("b1"));
                    second.kill();
                    send(running, topic, "1", "b2");
                    send(running, topic, "0", "a1");
                    awaitOnlyHeldRows(1);
                    awaitError(running, "broker-b");
                }
                await(() -> own.admin().groups().size() == 1);
                try (JdbcProducer startedLater = builder(own).build()) {
                    send(startedLater, topic, "1", "b3");
                    send(startedLater, topic, "0", "a2");
                    awaitOnlyHeldRows(2);

                    second.start();
                    awaitOnlyHeldRows(0);
                    await(() -> bodies(own, topic).size() >= 5);
                    assertEquals(
                            List.of("a1", "a2", "b1", "b2", "b3"),
                            bodies(own, topic).stream()
                                    .sorted(Comparator.comparing(body -> body.charAt(0)))
                                    .toList());
                }
            } finally {
                second.kill();
            }
        }
    }

    @Test
    void missingAndReadOnlyTopics_holdOnlyTheirRows_untilTheyAreRepaired() throws Exception {
        cluster.createTopic("Closed", 1);
        try (JdbcProducer producer = builder(cluster).build()) {
            send(producer, "Closed", "key", "1");
            awaitBodies(cluster, "Closed", List.of("1"));
            cluster.admin().putTopic(TopicSpec.permission("Closed", TopicSpec.READ));
            for (String name : List.of("Missing", "Closed", topic)) {
                send(producer, name, "key", "2");
                send(producer, name, "key", "3");
            }
            awaitBodies(cluster, topic, List.of("2", "3"));
            awaitOnlyHeldRows(4);

            cluster.admin().putTopic(TopicSpec.permission("Closed", TopicSpec.READ_WRITE));
            awaitBodies(cluster, "Closed", List.of("1", "2", "3"));
            awaitError(producer, "triad topic create Missing");
            cluster.createTopic("Missing", 1);
            awaitBodies(cluster, "Missing", List.of("2", "3"));
        }
    }

    @Test
    void backlogAboveAQuota_drainsInOrder() throws Exception {
        cluster.admin().quotas().put(new Quota(Quota.TOPIC, topic, 100L, null, null, null));
        List<String> expected =
                IntStream.range(0, 700).mapToObj(Integer::toString).toList();
        try (JdbcProducer producer = builder(cluster).build()) {
            producer.run(tx -> {
                for (String body : expected) {
                    tx.send(message(topic, "key", body));
                }
            });
            awaitOnlyHeldRows(0);
            awaitBodies(cluster, topic, expected);
        }
    }

    @Test
    void producerInTheDefaultMode_isReported() throws Exception {
        try (JdbcProducer outbox = builder(cluster).build();
                JdbcProducer alike = builder(cluster).build()) {
            try (JdbcProducer direct = builder(cluster).outbox(false).build()) {
                assertNull(direct.outboxStatus());
                awaitError(outbox, "not in outbox mode");
            }
            await(() -> outbox.outboxStatus().error() == null);
        }
    }

    @Test
    void advanceTime_coversTheTimersAndCancelsThatAreStillRows() throws Exception {
        Duration hour = Duration.ofHours(1);
        try (JdbcProducer producer = builder(cluster).build()) {
            producer.run(tx ->
                    tx.send(message(topic, "paid", "paid").withName("paid").withDelay(hour)));
            await(() -> producer.countOutboxRows() == 0);
            producer.run(tx -> {
                tx.send(message("Missing", "key", "held for ever"));
                tx.cancel(topic, "paid");
                tx.send(message(topic, "unpaid", "unpaid").withName("unpaid").withDelay(hour));
            });

            cluster.advanceTime(hour);

            awaitBodies(cluster, topic, List.of("unpaid"));
        }
    }

    /** The manual states both limits. */
    @Test
    void unsentRows_stopNeitherATimerNorAPlainSend() throws Exception {
        try (Producer plain = Producer.builder("plain")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(Duration.ofMinutes(1))
                        .build();
                JdbcProducer producer = builder(cluster).build();
                Connection turn = pool.getConnection()) {

            turn.setAutoCommit(false);
            Statements.number(turn, "SELECT content FROM triad_metadata WHERE name = 'outbox:shop' FOR UPDATE");
            producer.run(tx -> tx.cancel(topic, "name"));
            send(producer, topic, "key", "row");

            plain.send(message(topic, "key", "plain"));
            // The timer runs in real time, because advanceTime would wait for the rows.
            plain.send(message(topic, "name", "timeout").withName("name").withDelay(Duration.ofMillis(1)));
            awaitBodies(cluster, topic, List.of("plain", "timeout"));
            turn.rollback();
            awaitBodies(cluster, topic, List.of("plain", "timeout", "row"));
        }
    }

    private JdbcProducerBuilder builder(EmbeddedCluster brokers) {
        return JdbcProducer.builder("shop", pool)
                .nameServers(brokers.nameServers())
                .sendTimeout(Duration.ofSeconds(2))
                .outbox(true);
    }

    private static Message message(String topic, String key, String body) {
        return new Message(topic, body.getBytes(UTF_8)).withShardingKey(key);
    }

    private static void send(JdbcProducer producer, String topic, String key, String body) throws SQLException {
        producer.run(tx -> tx.send(message(topic, key, body)));
    }

    private static List<String> bodies(EmbeddedCluster brokers, String topic) {
        List<String> bodies = new ArrayList<>();
        brokers.admin().messages().browse(topic, 0, message -> bodies.add(new String(message.body(), UTF_8)));
        return bodies;
    }

    private static void awaitBodies(EmbeddedCluster brokers, String topic, List<String> expected) throws Exception {
        await(() -> bodies(brokers, topic).size() >= expected.size());
        assertEquals(expected, bodies(brokers, topic));
    }

    private void awaitOnlyHeldRows(long count) throws Exception {
        try (Connection connection = pool.getConnection()) {
            await(() -> Statements.number(connection, "SELECT count(*) FROM triad_outbox") == count
                    && Statements.number(connection, "SELECT count(*) FROM triad_outbox WHERE held_key > 0") == count);
        }
    }

    private static void awaitError(JdbcProducer producer, String part) throws Exception {
        await(() -> String.valueOf(producer.outboxStatus().error()).contains(part));
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        Waiter.within(Duration.ofMinutes(2)).everyMillis(50).until("the expected state", condition);
    }
}
