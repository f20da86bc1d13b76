package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.CommitUnknownException;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.outcome.OutcomeQuery;
import io.triadmq.client.jdbc.internal.outcome.OutcomeTable;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.database.ConnectionPool;
import io.triadmq.database.DatabaseServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.transaction.annotation.Isolation;

/** The promises that depend on the locks and isolation levels of a database server. All tests run once for each setup. */
@ParameterizedClass
@MethodSource("setups")
abstract class JdbcServerContract extends JdbcContract {
    /**
     * A connection pool, and the isolation level of its connections.
     *
     * @param filters whether Druid runs with {@code stat,wall}
     * @param options of the JDBC URL, each with its {@code &}
     */
    record Setup(ConnectionPool pool, Isolation level, boolean filters, String options) {
        Setup(ConnectionPool pool, Isolation level) {
            this(pool, level, false, "");
        }

        static Setup behindWall(Isolation level, String... options) {
            return new Setup(
                    ConnectionPool.DRUID,
                    level,
                    true,
                    Stream.of(options).map(option -> "&" + option).collect(Collectors.joining()));
        }

        ConnectionPool.Open open(String url, int size, Isolation wanted) throws SQLException {
            return filters ? ConnectionPool.druidWithFilters(url, size, wanted) : pool.open(url, size, wanted);
        }

        static List<Setup> all() {
            return Stream.of(ConnectionPool.values())
                    .flatMap(pool -> ConnectionPool.LEVELS.stream().map(level -> new Setup(pool, level)))
                    .toList();
        }
    }

    @Parameter
    Setup setup;

    private final DatabaseServer.Kind kind;
    private DatabaseServer server;
    private int databases;

    JdbcServerContract(DatabaseServer.Kind kind) {
        this.kind = kind;
    }

    abstract List<Setup> setups();

    @BeforeParameterizedClassInvocation
    void connectThrough(Setup next) throws SQLException {
        String newUrl = createDatabase("shop") + next.options();
        if (next.options().contains("currentSchema=sales")) {
            try (Connection connection = DriverManager.getConnection(newUrl)) {
                Statements.execute(connection, "CREATE SCHEMA sales");
            }
        }
        reconnect(newUrl, next.open(newUrl, POOL_SIZE, next.level()));
    }

    @Override
    String createDatabase(String name) {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        if (server == null) {
            server = DatabaseServer.start(kind);
        }
        return server.createDatabase(name + ++databases);
    }

    /** Whether the driver undoes only a failed statement, so that the rest of its transaction can commit. */
    boolean survivesErrors() {
        return url.contains("autosave=always");
    }

    DatabaseServer server() {
        return server;
    }

    @Override
    void stopDatabase() {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DEFAULT")
    void updatesOfOneRow_arriveInCommitOrder(Isolation level) throws Exception {
        try (ConnectionPool.Open isolated = setup.open(url, 6, level)) {
            try (JdbcProducer first = builder(topic, isolated).build();
                    JdbcProducer second = builder(topic, isolated).build()) {
                inParallel(List.of(
                        () -> incrementFiveTimes(first),
                        () -> incrementFiveTimes(first),
                        () -> incrementFiveTimes(second)));
            }
        }

        expectDelivered(IntStream.rangeClosed(1, 15).mapToObj(Integer::toString).toArray(String[]::new));
    }

    private int incrementFiveTimes(JdbcProducer sender) {
        int committed = 0;
        while (committed < 5) {
            try {
                sender.run(tx -> tx.send(message(Long.toString(increment(tx.connection(), 1)))));
                committed++;
            } catch (SQLException e) {
                assertEquals("40001", e.getSQLState(), e::toString);
            }
        }
        return committed;
    }

    @Test
    @Tag("release")
    void batchedEffectThatWaitsOnASecondConnection_makesItsBatchGiveWay() throws Exception {
        List<ReceivedMessage> input = inputs("a", "b", "c");
        AtomicInteger timeouts = new AtomicInteger();
        List<String> effects = new ArrayList<>();
        var listener = producer.once(topic, (message, tx) -> {
                    if (message.equals(input.get(1))) {
                        try (Connection second = pool.getConnection();
                                Statement update = second.createStatement()) {
                            update.setQueryTimeout(30);
                            update.executeUpdate("UPDATE account SET version = version WHERE id = 1");
                        } catch (SQLException e) {
                            timeouts.incrementAndGet();
                        }
                    }
                    effects.add("m" + input.indexOf(message) + " wrote version " + increment(tx.connection(), 1));
                    tx.send(message("m" + input.indexOf(message)));
                })
                .batched(Duration.ofSeconds(2));

        assertTrue(listener.consume(input).isConsumed(input));

        assertEquals(0, timeouts.get());
        assertEquals(3, increments(), effects::toString);
        expectDelivered("m0", "m1", "m2");
    }

    /** MySQL goes on in a new transaction after a deadlock, so a batch that swallows it would commit only its last effects. */
    @Test
    void deadlockOfTwoBatches_thatTheEffectSwallows_appliesEachMessageOnce() throws Exception {
        List<ReceivedMessage> input = inputs("1", "2", "1", "2", "1", "2");
        CountDownLatch bothHoldARow = new CountDownLatch(2);
        AtomicInteger deadlocks = new AtomicInteger();
        OrderlyListener listener = producer.once(topic, (message, tx) -> {
                    try {
                        increment(tx.connection(), message.body()[0] - '0');
                    } catch (SQLException e) {
                        if (deadlocks.getAndIncrement() > 0) {
                            throw e;
                        }
                    }
                    bothHoldARow.countDown();
                    assertTrue(bothHoldARow.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
                })
                .batched(TIMEOUT)
                .orderly();
        List<ReceivedMessage> first = input.subList(0, 3);
        List<ReceivedMessage> second = input.subList(3, 6);

        List<Boolean> consumed = inParallel(List.of(
                () -> listener.consume(first).isConsumed(first),
                () -> listener.consume(second).isConsumed(second)));

        assertEquals(List.of(true, true), consumed);
        assertTrue(deadlocks.get() > 0);
        assertEquals(survivesErrors() ? 5 : 6, increments());
    }

    @Test
    void unrelatedSerializableTransactions_doNotConflict() throws Exception {
        try (Connection a = begin();
                Connection b = begin()) {
            a.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            b.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            try (JdbcTransaction first = producer.join(a);
                    JdbcTransaction second = producer.join(b)) {
                first.send(message("a"));
                second.send(message("c"));
                first.send(message("b"));
                second.send(message("d"));
                first.commit();
                second.commit();
            }
        }

        expectDelivered("a", "b", "c", "d");
    }

    @Test
    void checkOfAnOpenTransaction_waitsAndDelaysOnlyItsKey() throws Exception {
        AtomicInteger statements = new AtomicInteger();
        AtomicInteger handWrittenChecks = new AtomicInteger();
        DataSource dirtyReads = intercept(DataSource.class, pool, "getConnection", () -> {
            Connection real = pool.getConnection();
            real.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            return intercept(Connection.class, real, "commit", () -> {
                real.commit();
                return statements.incrementAndGet();
            });
        });
        try (Connection paused = begin();
                JdbcProducer checker =
                        builder(topic, pool).checkDataSource(dirtyReads).build();
                TransactionProducer handWritten = TransactionProducer.builder(topic)
                        .nameServers(cluster.nameServers())
                        .check((message, id) -> {
                            handWrittenChecks.incrementAndGet();
                            return Resolution.ROLLBACK;
                        })
                        .build()) {
            prepareAndCrash(paused, "paused");
            producer.run(tx -> tx.send(message("same key")));
            await("a whole check", () -> statements.get() >= 4);
            producer.run(tx -> tx.send(message("other key").withShardingKey("other")));
            await("the other key", () -> bodies(topic).contains("other key"));
            paused.commit();

            expectDelivered("other key", "paused", "same key");
            assertEquals(0, handWrittenChecks.get());
        }
    }

    @Test
    void ignoredDeadlock_failsTheVictim() throws Exception {
        CountDownLatch locked = new CountDownLatch(2);

        List<Boolean> committed = inParallel(List.of(() -> lockBoth(1, locked), () -> lockBoth(2, locked)));

        if (survivesErrors()) {
            assertEquals(List.of(true, true), committed);
            // Above READ COMMITTED, the other transaction's second update fails too, because the victim commits that
            // row.
            assertEquals(setup.level() == Isolation.READ_COMMITTED ? 3 : 2, increments());
            await("both messages", () -> Set.copyOf(bodies(topic)).equals(Set.of("1", "2")));
            return;
        }
        assertEquals(Set.of(true, false), new HashSet<>(committed));
        expectDelivered(committed.get(0) ? "1" : "2");
        assertEquals(2, increments());
    }

    private boolean lockBoth(int first, CountDownLatch locked) throws InterruptedException {
        try {
            producer.run(tx -> {
                increment(tx.connection(), first);
                locked.countDown();
                locked.await();
                try {
                    increment(tx.connection(), 3 - first);
                } catch (SQLException deadlock) {
                    assertTrue(deadlock.getSQLState().startsWith("40"), deadlock::toString);
                }
                tx.send(message(Integer.toString(first)));
            });
            return true;
        } catch (SQLException victim) {
            return false;
        }
    }

    @Test
    void producersThatStartTogether_shareTheirTables() throws Exception {
        Callable<String> start = () -> {
            try (JdbcProducer started =
                    builder(topic, pool).tablePrefix("together_").build()) {
                return started.producerGroup();
            }
        };

        assertEquals(1, Set.copyOf(inParallel(Collections.nCopies(3, start))).size());
    }

    @Test
    @Tag("long")
    void commitThatThrowsWhileTheDatabaseIsDown_isUnknownAndDeliveredLater() throws Exception {
        AtomicBoolean down = new AtomicBoolean();
        try (JdbcProducer sender =
                        builder(topic, pool).checkDataSource(failingWhile(down)).build();
                Connection real = begin()) {
            JdbcTransaction tx = sender.join(breakingAtCommit(real, true));
            tx.send(message("a"));
            down.set(true);
            assertThrows(CommitUnknownException.class, tx::commit);

            down.set(false);
            expectDelivered("a");
        }
    }

    /** Otherwise only a failover, or a transaction of a 0.3.0 producer, makes the library read the replication status. */
    @Test
    void transactionOfUnknownOrigin_isNotRolledBack() throws Exception {
        String id = producer.call(JdbcTransaction::id);
        try (ConnectionLease lease = ConnectionLease.readCommitted(pool)) {
            OutcomeTable table = new OutcomeTable(lease.get(), Schema.open(lease.get(), "triad_", false), topic);
            OutcomeQuery query = OutcomeQuery.fromSender(id, null, OutcomeQuery.Purpose.PREPARED);
            assertEquals(Resolution.UNKNOWN, table.decide(lease.get(), query));
        }
    }

    @Test
    void producerWithAnotherUrlOfTheSameServer_rollsBack() throws Exception {
        try (Connection connection = begin()) {
            prepareAndCrash(connection, "rolled back");
            connection.rollback();
        }
        assertTrue(url.contains("127.0.0.1"), url);
        try (HikariDataSource alias = pool(url.replace("127.0.0.1", "localhost"), 2);
                JdbcProducer successor = builder(topic, alias).build()) {
            expectDelivered();
        }
    }
}
