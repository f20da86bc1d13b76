package io.triadmq.testkit.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.ConnectionPool;
import io.triadmq.testing.Waiter;
import io.triadmq.testkit.EmbeddedCluster;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.springframework.transaction.annotation.Isolation;

/** One broker, one database and one producer for a test class, and a topic and two accounts for each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class JdbcFixture {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    static final int POOL_SIZE = 12;

    private final AtomicInteger names = new AtomicInteger();
    EmbeddedCluster cluster;
    String url;
    ConnectionPool.Open pool;
    JdbcProducer producer;
    String topic;

    /** Returns the JDBC URL of a new database. */
    abstract String createDatabase(String name);

    void stopDatabase() {}

    /** Whether the producers run in outbox mode. */
    boolean outbox() {
        return false;
    }

    @BeforeAll
    void start() throws SQLException {
        url = createDatabase("shop");
        cluster = EmbeddedCluster.start(
                1, Map.of("transactionTimeOut", "200", "transactionCheckInterval", "200", "transactionCheckMax", "2"));
        connect(firstPool());
    }

    ConnectionPool.Open firstPool() throws SQLException {
        return ConnectionPool.HIKARI.open(url, POOL_SIZE, Isolation.DEFAULT);
    }

    /** Continues with a new database behind another pool. */
    void reconnect(String newUrl, ConnectionPool.Open newPool) throws SQLException {
        producer.close();
        pool.close();
        url = newUrl;
        connect(newPool);
    }

    private void connect(ConnectionPool.Open newPool) throws SQLException {
        pool = newPool;
        producer = builder("shop", pool).build();
        update("CREATE TABLE account (id INT PRIMARY KEY, version INT NOT NULL)");
        update("INSERT INTO account VALUES (1, 0), (2, 0)");
    }

    @BeforeEach
    void reset() throws SQLException {
        topic = newTopic();
        update("UPDATE account SET version = 0");
    }

    /** The library tolerates the failure of some statements, so a test can pass although the filter has refused one. */
    @AfterEach
    void filterHasRefusedNothing() {
        DruidWall.of(pool).ifPresent(wall -> {
            long refused = wall.getViolationCount();
            String statements = wall.getBlackList().toString();
            wall.reset();
            assertEquals(0, refused, "Druid has refused " + statements);
        });
    }

    @AfterAll
    void stop() {
        try (EmbeddedCluster broker = cluster;
                ConnectionPool.Open connections = pool;
                JdbcProducer sender = producer) {
            topic = null;
        } finally {
            stopDatabase();
        }
    }

    String newTopic() {
        String name = "T" + names.incrementAndGet();
        cluster.createTopic(name, 1);
        return name;
    }

    static HikariDataSource pool(String url, int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        pool.setMinimumIdle(0);
        return pool;
    }

    JdbcProducerBuilder builder(String group, DataSource database) {
        return JdbcProducer.builder(group, database)
                .nameServers(cluster.nameServers())
                .outbox(outbox())
                .sendTimeout(TIMEOUT);
    }

    Message message(String body) {
        return new Message(topic, body.getBytes(UTF_8)).withShardingKey("key");
    }

    Connection begin() throws SQLException {
        Connection connection = pool.getConnection();
        connection.setAutoCommit(false);
        return connection;
    }

    /** Stores half messages from a producer that then disappears. Its group has the topic's name. The transaction stays open. */
    void prepareAndCrash(Connection connection, String... bodies) throws SQLException {
        AtomicBoolean built = new AtomicBoolean();
        try (JdbcProducer crashing = builder(topic, pool)
                .outbox(false) // Its half messages stand for those of a crashed relay.
                .checkDataSource(failingWhile(built))
                .closeTimeout(Duration.ofMillis(1))
                .build()) {
            built.set(true);
            JdbcTransaction transaction = crashing.join(connection);
            for (String body : bodies) {
                transaction.send(message(body));
            }
            transaction.prepare();
        }
    }

    DataSource failingWhile(AtomicBoolean down) {
        return intercept(DataSource.class, pool, "getConnection", () -> {
            if (down.get()) {
                throw new SQLException("the database is down", "08001");
            }
            return pool.getConnection();
        });
    }

    static <T> T intercept(Class<T> type, T target, String name, Callable<?> replacement) {
        return type.cast(Proxy.newProxyInstance(
                JdbcFixture.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals(name) ? replacement.call() : method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    static long increment(Connection connection, int account) throws SQLException {
        Statements.update(connection, "UPDATE account SET version = version + 1 WHERE id = ?", account);
        return Statements.number(connection, "SELECT version FROM account WHERE id = ?", account);
    }

    long increments() throws SQLException {
        return number("SELECT SUM(version) FROM account");
    }

    long number(String sql, Object... values) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return Statements.number(connection, sql, values);
        }
    }

    void update(String sql, Object... values) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            Statements.update(connection, sql, values);
        }
    }

    List<ReceivedMessage> messages(String name) {
        List<ReceivedMessage> found = new ArrayList<>();
        cluster.admin().messages().browse(name, 0, found::add);
        return found;
    }

    List<String> bodies(String name) {
        return messages(name).stream()
                .map(message -> new String(message.body(), UTF_8))
                .toList();
    }

    /** A last message with the same key arrives only after all earlier ones are resolved, so no other can follow. */
    void expectDelivered(String... expected) throws Exception {
        if (outbox()) { // The last message could overtake the rows of another producer group.
            await(
                    "the relays",
                    () -> bodies(topic).size() >= expected.length
                            && number("SELECT count(*) FROM triad_outbox WHERE topic = ?", topic) == 0);
        }
        producer.run(tx -> tx.send(message("end")));
        await("the last message", () -> bodies(topic).contains("end"));
        assertEquals(Stream.concat(Stream.of(expected), Stream.of("end")).toList(), bodies(topic));
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT).everyMillis(10).until(what, condition);
    }

    static <T> List<T> inParallel(List<Callable<T>> tasks) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> result : threads.invokeAll(tasks, 2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                results.add(result.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }
}
