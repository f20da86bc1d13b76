package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.DedupStore;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.ConnectionPool;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.PgBouncer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.annotation.Isolation;

@Tag("system")
class JdbcOnPostgresIT extends JdbcServerContract {
    private static final String REPEATABLE_READ = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ";

    JdbcOnPostgresIT() {
        super(DatabaseServer.Kind.POSTGRESQL);
    }

    @Override
    List<Setup> setups() {
        return List.of(
                new Setup(ConnectionPool.HIKARI, Isolation.READ_COMMITTED),
                Setup.behindWall(Isolation.REPEATABLE_READ, "preferQueryMode=simple"));
    }

    @Test
    void abortedTransaction_neitherSendsNorCountsAsConsumed() throws Exception {
        if (survivesErrors()) {
            producer.run(tx -> {
                increment(tx.connection(), 1);
                tx.send(message("kept"));
                abort(tx.connection());
            });
            expectDelivered("kept");
            assertEquals(1, increments());
            return;
        }
        expectError(
                "aborted",
                () -> producer.run(tx -> {
                    tx.send(message("aborted"));
                    abort(tx.connection());
                }));
        expectError("aborted", () -> producer.dedupStore("billing").runOnce("key", tx -> abort(tx.connection())));
        try (Connection connection = begin();
                JdbcTransaction tx = producer.join(connection)) {
            tx.send(message("aborted after prepare"));
            tx.prepare();
            abort(connection);
            connection.commit();
        }

        expectDelivered();
    }

    @Test
    void sendUnderRepeatableRead_followsSavepointsAndRawCommits_withoutStartingTheSnapshot() throws Exception {
        try (JdbcProducer producer = builder(topic, pool).build();
                Connection connection = begin()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            try (JdbcTransaction tx = producer.join(connection)) {
                tx.send(message("a"));
                Savepoint savepoint = connection.setSavepoint();
                tx.send(message("undone"));
                connection.rollback(savepoint);
                update("UPDATE account SET version = 1 WHERE id = 1");
                assertEquals(2, increment(connection, 1));
                tx.commit();
            }
            try (JdbcTransaction abandoned = producer.join(connection)) {
                abandoned.send(message("rolled back"));
            }
            connection.rollback();
            JdbcTransaction unprepared = producer.join(connection);
            unprepared.send(message("b"));
            connection.commit();
            expectError("sent afterwards", unprepared::close);
            assertEquals("", Statements.text(connection, "SHOW triadmq.sent"));
        }

        expectDelivered("a", "b");
    }

    @Test
    void rawCommitUnderRepeatableRead_losesNothing_ifTheConnectionIsClosedFirst() throws Exception {
        try (HikariDataSource own = pool(url, 3)) {
            try (JdbcProducer sender = builder(topic, own).build()) {
                endAndCloseFirst(own, sender, "rolled back", false, false).close();
                expectError("sent afterwards", endAndCloseFirst(own, sender, "a", true, true)::close);
            }
            try (JdbcProducer sender = builder(topic, own).build()) {
                expectError("sent afterwards", endAndCloseFirst(own, sender, "b", true, false)::close);
                expectError("sent afterwards", endAndCloseFirst(own, sender, "c", true, true)::close);
            }
        }

        expectDelivered("a", "b", "c");
    }

    /** @param evicts whether the session ends, as without a pool */
    private JdbcTransaction endAndCloseFirst(
            HikariDataSource connections, JdbcProducer sender, String body, boolean commits, boolean evicts)
            throws SQLException {
        try (Connection connection = connections.getConnection()) {
            connection.setAutoCommit(false);
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            JdbcTransaction tx = sender.join(connection);
            tx.send(message(body));
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
            if (evicts) {
                connections.getHikariPoolMXBean().softEvictConnections();
            }
            return tx;
        }
    }

    @Test
    void marksOfAManagedTransaction_doNotStartTheSnapshot() throws Exception {
        try (Connection connection = begin()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            try (JdbcTransaction tx = producer.joinManaged(connection)) {
                assertTrue(tx.markOnce(topic, "a"));
                assertTrue(tx.markOnce(topic, "b"));
                update("UPDATE account SET version = 1 WHERE id = 1");
                assertEquals(2, increment(connection, 1));
                tx.commit();
            }
        }

        assertEquals(2, number("SELECT COUNT(*) FROM triad_consumed WHERE scope = ?", topic));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollback", "rollback and go on", "rollback and mark", "rollback to a savepoint"})
    void rawRollback_failsAManagedTransactionWithAPostponedMark(String mistake) throws Exception {
        try (Connection connection = begin()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            try (JdbcTransaction tx = producer.joinManaged(connection)) {
                assertTrue(tx.markOnce(topic, "a"));
                assertFalse(tx.markOnce(topic, "a"));
                if (mistake.endsWith("savepoint")) {
                    Savepoint savepoint = connection.setSavepoint();
                    assertTrue(tx.markOnce(topic, "b"));
                    increment(connection, 1);
                    connection.rollback(savepoint);
                } else {
                    increment(connection, 1);
                    connection.rollback();
                }
                if (mistake.endsWith("go on")) {
                    increment(connection, 2);
                } else if (mistake.endsWith("mark")) {
                    assertTrue(tx.markOnce(topic, "b"));
                }

                expectError("was rolled back", tx::commit);
            }
        }

        assertEquals(0, number("SELECT COUNT(*) FROM triad_consumed WHERE scope = ?", topic));
    }

    @Test
    void rawRollbackInAnEffect_leavesNoMark() throws Exception {
        JdbcDedupStore own = new JdbcDedupStore(pool, "triad_consumed", topic);
        expectError(
                "was rolled back",
                () -> own.runOnce("own store", connection -> {
                    increment(connection, 1);
                    connection.rollback();
                }));
        expectError(
                "was rolled back",
                () -> producer.dedupStore(topic).runOnce("unwrapped", tx -> {
                    increment(tx.connection(), 1);
                    ((Connection) tx.connection().unwrap(Class.forName("org.postgresql.PGConnection"))).rollback();
                }));
        try (Connection connection = begin()) {
            JdbcDedupStore.Mark mark =
                    own.tryMarkFirst(connection, "own transaction").orElseThrow();
            increment(connection, 1);
            connection.rollback();
            expectError("was rolled back", mark::verify);
        }

        assertEquals(0, number("SELECT COUNT(*) FROM triad_consumed WHERE scope = ?", topic));
    }

    @Test
    void effectWithAPostponedMark_mayChooseItsIsolationLevel() throws Exception {
        DedupStore.Effect<Connection> effect = connection -> {
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            assertEquals("serializable", Statements.text(connection, "SHOW transaction_isolation"));
            increment(connection, 1);
        };
        try (ConnectionPool.Open own = setup.open(url, 3, Isolation.REPEATABLE_READ);
                JdbcProducer sender = builder(topic, own).build()) {
            assertTrue(new JdbcDedupStore(own, "triad_consumed", topic).runOnce("a", effect));
            assertTrue(sender.dedupStore(topic).runOnce("b", tx -> effect.run(tx.connection())));
        }

        assertEquals(2, increments());
    }

    @Test
    void behindPgBouncer_aRawCommitDropsNoMessageSilently_andSavepointsStillWork() throws Exception {
        assumeTrue(PgBouncer.isInstalled(), "pgbouncer is not installed");
        String plainUrl = urlForPgBouncer();
        try (JdbcProducer sender = builder(topic, pool).build();
                PgBouncer bouncer = PgBouncer.start(server());
                Connection connection = DriverManager.getConnection(bouncer.inFrontOf(plainUrl));
                Connection other = DriverManager.getConnection(bouncer.inFrontOf(plainUrl))) {
            connection.setAutoCommit(false);
            other.setAutoCommit(false);
            List<Executable> refusals = new ArrayList<>();
            // In the first round, the second session has never had the setting.
            for (String next : List.of("work", "work", "send", "savepoint")) {
                Statements.execute(connection, REPEATABLE_READ);
                try (JdbcTransaction tx = sender.join(connection)) {
                    tx.send(message("committed without prepare"));
                    connection.commit();
                    occupySessionOf(tx, other);
                    String outcome = goOnAndCommit(tx, connection, next);
                    refusals.add(() -> assertTrue(outcome.contains("without prepare()"), next + ": " + outcome));
                }
                other.rollback();
            }
            assertAll(refusals);

            Statements.execute(connection, REPEATABLE_READ);
            Savepoint savepoint = connection.setSavepoint();
            try (JdbcTransaction tx = sender.join(connection)) {
                tx.send(message("undone"));
                connection.rollback(savepoint);
                tx.send(message("a"));
                tx.commit();
            }
        }

        assertEquals(0, increments());
        expectDelivered("a");
    }

    @Test
    void behindPgBouncer_anApplicationThatNeverPrepares_getsTheOutcomeRow() throws Exception {
        assumeTrue(PgBouncer.isInstalled(), "pgbouncer is not installed");
        String plainUrl = urlForPgBouncer();
        try (JdbcProducer sender = builder(topic, pool).build();
                PgBouncer bouncer = PgBouncer.start(server());
                Connection connection = DriverManager.getConnection(bouncer.inFrontOf(plainUrl));
                Connection other = DriverManager.getConnection(bouncer.inFrontOf(plainUrl))) {
            connection.setAutoCommit(false);
            other.setAutoCommit(false);
            // Both sessions know the setting, as on a server that has run for a while.
            Statements.execute(connection, "SET triadmq.sent = ''");
            Statements.execute(other, "SET triadmq.sent = ''");
            connection.commit();
            other.commit();

            Statements.execute(connection, REPEATABLE_READ);
            try (JdbcTransaction tx = sender.join(connection)) {
                tx.send(message("only in the log's warning"));
                connection.commit();
                occupySessionOf(tx, other);
            }
            other.rollback();

            Statements.execute(connection, REPEATABLE_READ);
            JdbcTransaction next = sender.join(connection);
            next.send(message("a"));
            String count = String.valueOf(Statements.text(connection, "SHOW triadmq.sent"));
            assertFalse(count.startsWith(next.id()), "the count still depends on the session");
            connection.commit();
            assertThrows(IllegalStateException.class, next::close);
        }

        expectDelivered("a");
    }

    @Test
    void behindPgBouncer_closeAfterAPlainRollback_needsNoSecondConnection() throws Exception {
        assumeTrue(PgBouncer.isInstalled(), "pgbouncer is not installed");
        String plainUrl = urlForPgBouncer();
        Thread caller = Thread.currentThread();
        AtomicInteger borrowed = new AtomicInteger();
        DataSource counting = intercept(DataSource.class, pool, "getConnection", () -> {
            borrowed.addAndGet(Thread.currentThread() == caller ? 1 : 0);
            return pool.getConnection();
        });
        try (JdbcProducer sender = builder(topic, counting).build();
                PgBouncer bouncer = PgBouncer.start(server());
                Connection connection = DriverManager.getConnection(bouncer.inFrontOf(plainUrl))) {
            connection.setAutoCommit(false);
            Statements.execute(connection, REPEATABLE_READ);
            try (JdbcTransaction tx = sender.join(connection)) {
                tx.send(message("rolled back"));
                connection.rollback();
                borrowed.set(0);
            }
            assertEquals(0, borrowed.get());

            sender.run(tx -> tx.send(message("a")));
        }

        expectDelivered("a");
    }

    /** PgBouncer refuses two of the driver's options, so the database itself must choose the schema. */
    private String urlForPgBouncer() throws SQLException {
        try (Connection direct = DriverManager.getConnection(url)) {
            Statements.execute(
                    direct, "ALTER DATABASE " + direct.getCatalog() + " SET search_path = " + direct.getSchema());
        }
        return url.replaceAll("&(currentSchema|options)=[^&]*", "");
    }

    /** Leaves the connection in the session that holds the transaction's count, so that PgBouncer gives its other clients another. */
    private static void occupySessionOf(JdbcTransaction tx, Connection connection) throws Exception {
        await("the session", () -> {
            connection.rollback();
            String count = Statements.text(connection, "SELECT current_setting('triadmq.sent', true)");
            return String.valueOf(count).startsWith(tx.id());
        });
    }

    /** Returns the error. */
    private String goOnAndCommit(JdbcTransaction tx, Connection connection, String next) {
        try {
            Statements.execute(connection, REPEATABLE_READ);
            if (next.equals("send")) {
                tx.send(message("later"));
            } else if (next.equals("savepoint")) {
                tx.connection().rollback(tx.connection().setSavepoint());
            }
            increment(connection, 1);
            tx.commit();
            return "committed without an error";
        } catch (SQLException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void markInAManagedTransaction_keepsTheFrameworksSettings() throws Exception {
        try (Connection connection = begin()) {
            Statements.execute(connection, "SET LOCAL shop.tenant = 'acme'");
            try (JdbcTransaction tx = producer.joinManaged(connection)) {
                assertTrue(tx.markOnce(topic, "key"));
                assertEquals("acme", Statements.text(connection, "SHOW shop.tenant"));
                tx.commit();
            }
        }
    }

    @Test
    void commitAndRollbackWithoutPrepare_sendTheCommittedPart() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build();
                Connection connection = begin()) {
            JdbcTransaction tx = sender.join(connection);
            tx.send(message("committed"));
            connection.commit();
            tx.send(message("rolled back"));
            expectError("sent afterwards", tx::close);
            connection.rollback();
        }

        expectDelivered("committed");
    }

    @Test
    void driverThatCannotBeUnwrapped_losesNoWorkAndCommitsNone() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build();
                Connection real = begin()) {
            Connection opaque = intercept(Connection.class, real, "unwrap", () -> {
                throw new SQLException("not a wrapper");
            });
            try (JdbcTransaction tx = sender.joinManaged(opaque)) {
                increment(opaque, 1);
                assertTrue(tx.markOnce(topic, "key"));
                tx.send(message("a"));
                tx.commit();
            }
            try (JdbcTransaction tx = sender.join(opaque)) {
                increment(opaque, 1);
                tx.send(message("rolled back"));
            }
            opaque.rollback();
        }

        expectDelivered("a");
        assertEquals(1, increments());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void resetOfAllSettings_failsTheTransaction_andDropsNoMessageSilently(int earlierRollbacks) throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build();
                Connection connection = begin()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            try (JdbcTransaction tx = sender.join(connection)) {
                for (int i = 0; i < earlierRollbacks; i++) {
                    tx.send(message("undone"));
                    connection.rollback();
                }
                increment(connection, 1);
                tx.send(message("a"));
                DruidWall.runAllowed(pool, connection, "RESET ALL");

                expectError("cannot tell", tx::commit);
            }
        }

        expectDelivered();
        assertEquals(0, increments());
    }

    @Test
    void twoJoinsOfOneConnection_dropNoMessageSilently() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build();
                Connection connection = begin()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            try (JdbcTransaction first = sender.join(connection);
                    JdbcTransaction second = sender.join(connection)) {
                first.send(message("a"));
                second.send(message("b"));
                second.prepare();

                expectError("cannot tell", first::commit);
            }
        }

        expectDelivered();
    }

    @Test
    void pagesPerSend_doNotGrowWithTheTransaction() throws Exception {
        long few = pagesReadBy(200);
        long many = pagesReadBy(2_000);

        assertTrue(many < 13 * few, "200 sends read " + few + " pages, and 2,000 sends read " + many);
    }

    /** Spring's transactions join in the same way. */
    private long pagesReadBy(int sends) throws SQLException {
        String pages = "SELECT pg_stat_get_xact_blocks_fetched(CAST('triad_outcomes' AS regclass))";
        try (Connection connection = begin()) {
            long before = Statements.number(connection, pages);
            JdbcTransaction tx = producer.joinManaged(connection);
            for (int i = 0; i < sends; i++) {
                tx.send(message("a"));
            }
            long read = Statements.number(connection, pages) - before;
            connection.rollback();
            tx.closeAfterRollback();
            return Math.max(read, sends);
        }
    }

    @Test
    void transactionsWithMessagesOrMarks_commitDurably() throws Exception {
        for (boolean sends : List.of(true, false)) {
            try (Connection connection = begin();
                    JdbcTransaction tx = producer.join(connection)) {
                Statements.execute(connection, "SET LOCAL synchronous_commit = off");
                if (sends) {
                    tx.send(message("a"));
                } else {
                    tx.markOnce(topic, "key");
                }
                tx.prepare();
                assertEquals("on", Statements.text(connection, "SHOW synchronous_commit"));
                connection.commit();
            }
        }
    }

    @Test
    void batchesOfMarks_commitDurably_withAndWithoutDuplicates() throws Exception {
        List<ReceivedMessage> input = inputs("a", "b", "c");
        for (List<ReceivedMessage> batch : List.of(input.subList(0, 2), input)) {
            try (Connection connection = pool.getConnection()) {
                Statements.execute(connection, "SET synchronous_commit = off");
                connection.setAutoCommit(false);
                try (JdbcTransaction tx = producer.joinManaged(connection)) {
                    assertTrue(tx.markAll(topic, batch).isNew(batch.size() - 1));
                    tx.prepare();
                    assertEquals("on", Statements.text(connection, "SHOW synchronous_commit"));
                    connection.commit();
                }
                connection.setAutoCommit(true);
                DruidWall.runAllowed(pool, connection, "RESET synchronous_commit");
            }
        }
    }

    private static void abort(Connection connection) {
        assertThrows(SQLException.class, () -> Statements.number(connection, "SELECT 1 / 0"));
    }

    @Test
    void constraintThatFailsAtTheCommit_rollsTheMessagesBack() throws Exception {
        try (Connection connection = pool.getConnection()) {
            DruidWall.runAllowed(pool, connection, "CREATE TABLE seat (id INT UNIQUE DEFERRABLE INITIALLY DEFERRED)");
        }

        SQLException failure = assertThrows(
                SQLException.class,
                () -> producer.run(tx -> {
                    Statements.update(tx.connection(), "INSERT INTO seat VALUES (1), (1)");
                    tx.send(message("a"));
                }));

        assertEquals("23505", failure.getSQLState());
        expectDelivered();
    }
}
