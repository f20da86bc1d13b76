package io.triadmq.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.database.ConnectionPool;
import io.triadmq.testing.Waiter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.springframework.transaction.annotation.Isolation;

/** Two regular clusters for a test class, and a database and a topic for each test. All producers are in one producer group. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BindingFixture {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    static final Map<String, String> REGULAR = Map.of("developmentMode", "false", "brokerName", "broker-a");

    EmbeddedCluster production;
    EmbeddedCluster staging;
    ConnectionPool.Open pool;
    String topic;
    String url;
    private int tests;

    String createDatabase(String name) {
        return "jdbc:h2:mem:" + getClass().getSimpleName() + name + ";LOCK_TIMEOUT=60000";
    }

    @BeforeAll
    void startClusters() {
        production = EmbeddedCluster.start(1, REGULAR);
        staging = EmbeddedCluster.start(1, REGULAR);
    }

    @AfterAll
    void stopClusters() {
        production.close();
        staging.close();
    }

    @BeforeEach
    void createDatabaseAndTopic() throws SQLException {
        topic = "orders" + ++tests;
        production.createTopic(topic, 1);
        staging.createTopic(topic, 1);
        url = createDatabase(topic);
        pool = ConnectionPool.druidWithFilters(url, 12, Isolation.DEFAULT);
    }

    @AfterEach
    void closeDatabase() {
        pool.close();
    }

    JdbcProducerBuilder builder(String nameServers) {
        return JdbcProducer.builder("shop", pool).nameServers(nameServers).outbox(true);
    }

    JdbcProducer instanceOf(EmbeddedCluster cluster) throws SQLException {
        return builder(cluster.nameServers()).build();
    }

    void send(JdbcProducer producer, String body) throws SQLException {
        producer.run(tx -> tx.send(new Message(topic, body.getBytes(UTF_8)).withShardingKey("0")));
    }

    List<String> bodies(EmbeddedCluster cluster) {
        List<String> found = new ArrayList<>();
        cluster.admin().messages().browse(topic, 0, message -> found.add(new String(message.body(), UTF_8)));
        return found;
    }

    void awaitBodies(EmbeddedCluster cluster, String... expected) throws Exception {
        await("an empty outbox", () -> rows() == 0);
        await(expected.length + " messages", () -> bodies(cluster).size() >= expected.length);
        assertEquals(List.of(expected), bodies(cluster));
    }

    /** Commits a message, and returns the error with which the instance refuses to send it. No other instance may send it either. */
    String sendAndAwaitRefusal(JdbcProducer producer, String body) throws Exception {
        send(producer, body);
        await(
                "a refusal",
                () -> rows() == 0
                        || String.valueOf(producer.outboxStatus().error()).contains("is bound to"));
        assertTrue(rows() > 0, "the row was sent");
        return awaitError(producer, "is bound to");
    }

    static String awaitError(JdbcProducer producer, String part) throws Exception {
        AtomicReference<String> error = new AtomicReference<>();
        Waiter.within(TIMEOUT).everyMillis(10).until(() -> "'" + part + "' in the error: " + error, () -> {
            error.set(String.valueOf(producer.outboxStatus().error()));
            return error.get().contains(part);
        });
        return error.get();
    }

    void runStatementIn(String error) throws SQLException {
        Matcher statement = Pattern.compile("`(UPDATE [^`]+)`").matcher(error);
        assertTrue(statement.find(), error);
        assertEquals(1, update(statement.group(1)));
    }

    long rows() throws SQLException {
        return number("SELECT count(*) FROM triad_outbox");
    }

    long number(String sql) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return Statements.number(connection, sql);
        }
    }

    int update(String sql, Object... values) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return Statements.update(connection, sql, values);
        }
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT).everyMillis(10).until(what, condition);
    }
}
