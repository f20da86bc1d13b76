package io.triadmq.testkit.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** What a JdbcProducer promises on every database. */
abstract class JdbcContract extends BatchedOnceContract {
    @Test
    void messages_areDeliveredOnlyIfTheWorkCommits() throws Exception {
        String other = newTopic();
        assertThrows(
                IOException.class,
                () -> producer.run(tx -> {
                    increment(tx.connection(), 1);
                    tx.send(message("rolled back"));
                    throw new IOException("failed");
                }));
        producer.run(tx -> {
            increment(tx.connection(), 1);
            tx.send(message("a"));
            tx.send(new Message(other, "b".getBytes(UTF_8)));
            tx.send(message("c"));
        });

        expectDelivered("a", "c");
        await("the other topic", () -> bodies(other).equals(List.of("b")));
        assertEquals(1, increments());
    }

    @Test
    void refusedMessage_rollsBackEvenIfTheCallerCommits() throws Exception {
        try (Connection connection = begin();
                JdbcTransaction tx = producer.join(connection)) {
            increment(connection, 1);
            tx.send(message("stored"));
            tx.send(new Message(topic, new byte[5 << 20]));
            assertThrows(SendRefusedException.class, tx::prepare);
            connection.commit();
        }

        expectDelivered();
        assertEquals(0, increments());
    }

    @Test
    void rollbackToASavepoint_dropsTheLaterMessages() throws Exception {
        producer.run(tx -> {
            tx.send(message("a"));
            Savepoint savepoint = tx.connection().setSavepoint();
            tx.send(message("undone"));
            tx.connection().rollback(savepoint);
            tx.send(message("b"));
        });
        producer.run(tx -> {
            tx.send(message("c"));
            DruidWall.runAllowed(pool, tx.connection(), "savepoint s");
            tx.send(message("undone"));
            Statements.update(tx.connection(), "rollback to savepoint s");
        });
        try (Connection connection = begin();
                JdbcTransaction tx = producer.join(connection)) {
            Savepoint savepoint = connection.setSavepoint();
            tx.send(message("undone"));
            connection.rollback(savepoint);
            tx.send(message("d"));
            tx.commit();
        }

        expectDelivered("a", "b", "c", "d");
    }

    @Test
    void rollbackAfterTheClose_leavesNoRowAndNoMessage() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build();
                Connection connection = begin()) {
            try (JdbcTransaction tx = sender.join(connection)) {
                increment(connection, 1);
                tx.send(message("rolled back"));
            }
            connection.rollback();
        }

        expectDelivered();
        assertEquals(0, increments());
    }

    @Test
    void commitAfterTheClose_stillSendsItsMessages() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build();
                Connection connection = begin()) {
            try (JdbcTransaction tx = sender.join(connection)) {
                increment(connection, 1);
                tx.send(message("late"));
            }
            connection.commit();
            await("the late message", () -> !bodies(topic).isEmpty());
        }

        expectDelivered("late");
    }

    @Test
    void laterMarks_keepTheWorkOfEarlierOnes() throws Exception {
        producer.run(tx -> {
            for (String payment : List.of("a", "b", "c")) {
                if (tx.markOnce(topic, payment)) {
                    increment(tx.connection(), 1);
                    tx.send(message(payment));
                }
            }
        });

        expectDelivered("a", "b", "c");
        assertEquals(3, increments());
    }

    @Test
    void mark_isNotCommittedAfterARollbackOfItsEffect() throws Exception {
        assertThrows(
                SQLTransactionRollbackException.class,
                () -> producer.dedupStore(topic).runOnce("key", tx -> {
                    increment(tx.connection(), 1);
                    Statements.execute(tx.connection(), "ROLLBACK");
                }));

        assertTrue(producer.dedupStore(topic).runOnce("key", tx -> increment(tx.connection(), 1)));
        assertEquals(1, increments());
    }

    @Test
    void savepoints_workAmongHundredsOfSends() throws Exception {
        for (boolean prepares : List.of(true, false)) {
            topic = newTopic();
            List<String> kept = new ArrayList<>();
            try (JdbcProducer sender = builder(topic, pool).build();
                    Connection connection = begin()) {
                JdbcTransaction tx = sender.join(connection);
                for (int sends : List.of(99, 1, 3)) {
                    for (int i = 0; i < sends; i++) {
                        kept.add("kept " + kept.size());
                        tx.send(message(kept.get(kept.size() - 1)));
                    }
                    Savepoint savepoint = connection.setSavepoint();
                    for (int i = 0; i < (sends == 1 ? 2 : 110); i++) {
                        tx.send(message("undone"));
                    }
                    connection.rollback(savepoint);
                }
                if (prepares) {
                    tx.commit();
                } else {
                    connection.commit();
                    expectError("sent afterwards", tx::close);
                }
            }
            expectDelivered(kept.toArray(String[]::new));
        }
    }

    @Test
    void joinedTransaction_isResolvedFromTheTable() throws Exception {
        for (boolean commits : List.of(false, true)) {
            try (Connection connection = begin();
                    JdbcTransaction tx = producer.join(connection)) {
                tx.send(message("commits: " + commits));
                tx.prepare();
                if (commits) {
                    connection.commit();
                }
            }
        }

        expectDelivered("commits: true");
    }

    @Test
    void commitWithoutPrepare_failsTheClose_andStillSendsWhatWasCommitted() throws Exception {
        try (Connection connection = begin()) {
            try (JdbcTransaction abandoned = producer.join(connection)) {
                abandoned.send(message("rolled back"));
            }
            connection.rollback();
            JdbcTransaction tx = producer.join(connection);
            tx.send(message("committed"));
            Savepoint savepoint = connection.setSavepoint();
            tx.send(message("undone"));
            connection.rollback(savepoint);
            connection.commit();

            expectError("without prepare()", tx::close);
            tx.close();
        }
        expectDelivered("committed");
    }

    @Test
    void closeBeforeTheCommit_losesNothing_evenIfTheProcessDies() throws Exception {
        try (Connection connection = begin()) {
            try (JdbcProducer dying = builder(topic, pool)
                            .closeTimeout(Duration.ofMillis(1))
                            .build();
                    JdbcTransaction tx = dying.join(connection)) {
                increment(connection, 1);
                tx.send(message("committed"));
            }
            connection.commit();
        }
        try (JdbcProducer successor = builder(topic, pool).build()) {
            expectDelivered("committed");
        }
    }

    @Test
    void closeBeforeARollbackToASavepoint_stillSendsWhatIsCommitted() throws Exception {
        try (Connection connection = begin()) {
            Savepoint savepoint;
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            try (JdbcTransaction tx = producer.join(connection)) {
                tx.send(message("committed"));
                savepoint = connection.setSavepoint();
                tx.send(message("undone"));
            }
            connection.rollback(savepoint);
            connection.commit();
        }
        await("the late send", () -> !bodies(topic).isEmpty());
        expectDelivered("committed");
    }

    @Test
    void commitWithoutPrepareOrClose_failsTheNextJoinOrTheProducersClose_whichSendTheMessages() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build();
                Connection connection = begin()) {
            sender.join(connection).send(message("rolled back"));
            connection.rollback();
            sender.join(connection).send(message("first"));
            connection.commit();
            expectError("sent afterwards", () -> sender.join(connection));

            sender.join(connection).send(message("second"));
            connection.commit();
            expectError("sent afterwards", sender::close);
        }
        expectDelivered("first", "second");
    }

    @Test
    void unpreparedRollback_isNoCommit_whenTheFirstLookUpFails() throws Exception {
        AtomicBoolean failsOnce = new AtomicBoolean();
        DataSource flaky = intercept(DataSource.class, pool, "getConnection", () -> {
            if (failsOnce.getAndSet(false)) {
                throw new SQLException("the database is down", "08001");
            }
            return pool.getConnection();
        });
        try (JdbcProducer sender = builder(topic, pool).checkDataSource(flaky).build();
                Connection connection = begin()) {
            JdbcTransaction tx = sender.join(connection);
            tx.send(message("rolled back"));
            connection.rollback();
            failsOnce.set(true);
            tx.close();
        }
        expectDelivered();
    }

    @Test
    void unpreparedRollback_thatTheCallerKnows_needsNoDatabase() throws Exception {
        AtomicBoolean down = new AtomicBoolean();
        try (JdbcProducer sender = builder(topic, pool)
                        .checkDataSource(failingWhile(down))
                        .closeTimeout(Duration.ofMillis(1))
                        .build();
                Connection connection = begin();
                JdbcTransaction tx = sender.join(connection)) {
            tx.send(message("rolled back"));
            connection.rollback();
            down.set(true);
            tx.closeAfterRollback();
        }
        expectDelivered();
    }

    @Test
    void unpreparedCommit_failsTheClose_whenItsOutcomeCannotBeRead() throws Exception {
        try (Connection connection = begin()) {
            // Above this level, PostgreSQL's session would still tell the outcome.
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            JdbcTransaction tx;
            try (JdbcProducer sender = builder(topic, pool).build()) {
                tx = sender.join(connection);
                tx.send(message("committed"));
            }
            connection.commit();
            expectError("were not sent", tx::close);
        }
    }

    @Test
    void commitThatThrows_endsAsTheDatabaseDecided() throws Exception {
        commitAndFail("answer lost", true);
        SQLException failure = assertThrows(SQLException.class, () -> commitAndFail("request lost", false));

        assertEquals("08006", failure.getSQLState());
        expectDelivered("answer lost");
    }

    private void commitAndFail(String body, boolean commits) throws SQLException {
        try (Connection real = begin();
                JdbcTransaction tx = producer.join(breakingAtCommit(real, commits))) {
            tx.send(message(body));
            tx.commit();
        }
    }

    static Connection breakingAtCommit(Connection real, boolean commits) {
        return intercept(Connection.class, real, "commit", () -> {
            if (commits) {
                real.commit();
            }
            real.close();
            throw new SQLException("connection reset", "08006");
        });
    }

    @Test
    void crashedProducer_isResolvedByANewOneWithAnExhaustedPool() throws Exception {
        try (Connection connection = begin()) {
            prepareAndCrash(connection, "rolled back");
            connection.rollback();
            prepareAndCrash(connection, "a", "b");
            connection.commit();
        }

        try (HikariDataSource small = pool(url, 2);
                JdbcProducer successor = builder(topic, small).build();
                Connection last = small.getConnection()) {
            expectDelivered("a", "b");
        }
    }

    @Test
    void producerOnACopyOfTheDatabase_leavesTheOriginalsMessagesAlone() throws Exception {
        AtomicInteger decisions = new AtomicInteger();
        try (HikariDataSource copy = pool(createDatabase("staging"), 3);
                Connection connection = begin()) {
            prepareAndCrash(connection, "rolled back");
            connection.rollback();
            prepareAndCrash(connection, "committed");
            copyMetadata(copy);
            connection.commit();
            DataSource counting = intercept(DataSource.class, copy, "getConnection", () -> {
                decisions.incrementAndGet();
                return copy.getConnection();
            });

            try (JdbcProducer staging =
                    builder(topic, copy).checkDataSource(counting).build()) {
                await("checks in the copy", () -> decisions.get() > 3 || outcomesIn(copy) > 0);
                assertEquals(0, outcomesIn(copy));
                try (JdbcProducer original = builder(topic, pool).build()) {
                    assertEquals(original.producerGroup(), staging.producerGroup());
                    expectDelivered("committed");
                }
            }
        }
    }

    @Test
    void connectionToACopyOfTheDatabase_isRefused() throws Exception {
        try (HikariDataSource copy = pool(createDatabase("tenant"), 3)) {
            copyMetadata(copy);
            try (Connection connection = copy.getConnection()) {
                connection.setAutoCommit(false);

                expectError("is a copy", () -> producer.join(connection).send(message("a")));
            }
        }
    }

    private void copyMetadata(DataSource copy) throws SQLException {
        builder(topic, copy).build().close();
        try (Connection from = pool.getConnection();
                Connection to = copy.getConnection();
                ResultSet rows = from.createStatement().executeQuery("SELECT name, content FROM triad_metadata")) {
            Statements.update(to, "DELETE FROM triad_metadata");
            while (rows.next()) {
                Statements.update(to, "INSERT INTO triad_metadata VALUES (?, ?)", rows.getString(1), rows.getLong(2));
            }
        }
    }

    private static long outcomesIn(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return Statements.number(
                    connection, "SELECT COUNT(*) FROM triad_outcomes WHERE producer_group <> '!sentinel'");
        }
    }

    @Test
    void redeliveredMessage_updatesAndSendsOnce() throws Exception {
        List<ReceivedMessage> input = inputs("input");
        AtomicInteger attempts = new AtomicInteger();
        ConcurrentListener listener = producer.once("billing", (message, tx) -> {
            increment(tx.connection(), 1);
            tx.send(message("attempt " + attempts.incrementAndGet()));
            if (attempts.get() == 1) {
                throw new IOException("failed");
            }
        });

        assertThrows(IOException.class, () -> listener.consume(input));
        listener.consume(input);
        listener.consume(input);

        expectDelivered("attempt 2");
        assertEquals(1, increments());
    }

    @Test
    void cleanUp_keepsTheOutcomeOfAnUnresolvedMessage() throws Exception {
        try (Connection connection = begin()) {
            AtomicBoolean down = new AtomicBoolean();
            try (JdbcProducer cleaning = builder(topic, pool)
                    .checkDataSource(failingWhile(down))
                    .retention(Duration.ofMillis(1))
                    .build()) {
                down.set(true);
                prepareAndCrash(connection, "a");
                connection.commit();
                assertEquals(0, cleaning.cleanUp());

                down.set(false);
                expectDelivered("a");
                // MySQL and MariaDB have a fence row beside the outcome row.
                long rows = number("SELECT COUNT(*) FROM triad_outcomes WHERE producer_group = ?", topic);
                assertTrue(rows > 0);
                await("the clean-up", () -> cleaning.cleanUp() == rows);
            }
        }
    }

    @Test
    void cleanUp_keepsAMarkWhileTheBrokerHasItsMessage() throws Exception {
        ReceivedMessage input = inputs("input").get(0);
        JdbcDedupStore own = new JdbcDedupStore(pool, "processed", topic);
        own.createTable();
        try (JdbcProducer cleaning = builder(topic, pool)
                .retention(Duration.ofMillis(1))
                .cleanUp(own, topic)
                .build()) {
            ConcurrentListener listener = cleaning.once(topic, (message, tx) -> increment(tx.connection(), 1));
            listener.consume(List.of(input));
            for (String table : List.of("triad_consumed", "processed")) {
                update("INSERT INTO " + table + " VALUES (?, 'old', 1), (?, 'OLD', 1)", topic, topic);
            }
            assertEquals(0, cleaning.cleanUp(), "the broker does not know the consumer group");

            cluster.admin().consumerGroups().put(GroupSpec.of(topic));
            cluster.admin().setOffsets(topic, Map.of(input.queue(), 1L));
            await("the clean-up", () -> cleaning.cleanUp() > 0);
            listener.consume(List.of(input));
        }

        assertEquals(1, increments());
        assertEquals(
                0,
                number("SELECT COUNT(*) FROM triad_consumed WHERE marked_at = 1")
                        + number("SELECT COUNT(*) FROM processed"));
    }

    @Test
    void keysThatDifferInTrailingSpaces_areTwoKeys() throws Exception {
        List<String> keys = List.of("k", "k ", "k  ", "j ", "j", "nul\0");
        for (boolean first : List.of(true, false)) {
            producer.run(tx -> {
                for (String key : keys) {
                    assertEquals(first, tx.markOnce(topic, key), key);
                }
            });
        }
    }

    @Test
    void poolOfOne_sendsAndResolves() throws Exception {
        try (HikariDataSource one = pool(url, 1);
                JdbcProducer sender = builder(topic, one).build()) {
            sender.run(tx -> tx.send(message("run")));
            try (Connection connection = one.getConnection()) {
                connection.setAutoCommit(false);
                try (JdbcTransaction tx = sender.join(connection)) {
                    tx.send(message("joined"));
                    tx.prepare();
                    connection.commit();
                }
            }
            expectDelivered("run", "joined");
        }
    }

    @Test
    void reservedConnection_goesBackToThePool() throws Exception {
        AtomicInteger open = new AtomicInteger();
        AtomicInteger closed = new AtomicInteger();
        DataSource watched = intercept(DataSource.class, pool, "getConnection", () -> {
            Connection real = pool.getConnection();
            open.incrementAndGet();
            return intercept(Connection.class, real, "close", () -> {
                real.close();
                return closed.incrementAndGet();
            });
        });
        try (JdbcProducer idle = builder(topic, watched).build()) {
            int atStart = open.get();
            await("the exchange", () -> closed.get() >= atStart && open.get() > closed.get());
        }
        await("all connections", () -> open.get() == closed.get());
    }

    @Test
    void sends_workAfterAllTablesWereEmptied() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).tablePrefix("emptied_").build()) {
            for (String table : List.of("outcomes", "consumed", "metadata")) {
                update("TRUNCATE TABLE emptied_" + table);
            }
            sender.run(tx -> tx.send(message("a")));

            await(
                    "the database's id",
                    () -> number("SELECT COUNT(*) FROM emptied_metadata WHERE name = 'database'") == 1);
            sender.run(tx -> tx.send(message("b")));
            expectDelivered("a", "b");
        }
    }

    @Test
    void callback_cannotCommitBehindTheProducersBack() throws Exception {
        List<JdbcProducer.Work<SQLException>> commits = List.of(
                tx -> DruidWall.runAllowed(pool, tx.connection(), "/* done */ COMMIT"),
                tx -> tx.connection().createStatement().getConnection().commit(),
                tx -> tx.connection().getMetaData().getConnection().commit(),
                tx -> tx.connection().unwrap(Connection.class).setAutoCommit(true),
                tx -> tx.connection()
                        .prepareStatement("SELECT 1")
                        .executeQuery()
                        .getStatement()
                        .execute("COMMIT"));
        for (JdbcProducer.Work<SQLException> commit : commits) {
            expectError(
                    "without its messages",
                    () -> producer.run(tx -> {
                        increment(tx.connection(), 1);
                        tx.send(message("a"));
                        commit.run(tx);
                    }));
        }

        expectDelivered();
        assertEquals(0, increments());
    }

    @Test
    void rollbackAfterARawCommit_sendsTheCommittedPart() throws Exception {
        try (Connection connection = begin()) {
            JdbcTransaction tx = producer.joinManaged(connection);
            tx.send(message("committed"));
            connection.commit();
            tx.send(message("rolled back"));
            connection.rollback();
            tx.closeAfterFailedCommit();
        }

        await("the late message", () -> !bodies(topic).isEmpty());
        expectDelivered("committed");
    }

    @Test
    void misuse_isRefusedWithItsCause() throws Exception {
        try (Connection autoCommit = pool.getConnection()) {
            expectError("setAutoCommit(false)", () -> producer.join(autoCommit));
        }
        expectError(
                "would end the transaction",
                () -> producer.run(tx -> tx.connection().commit()));
        expectError("when the callback returns", () -> producer.run(JdbcTransaction::commit));
        expectError("has ended", () -> producer.call(tx -> tx).send(message("late")));
        expectError("tablePrefix", () -> builder("shop", pool).tablePrefix("a b"));
        try (HikariDataSource other = pool(createDatabase("other"), 3)) {
            expectError(
                    "io/triadmq/client/jdbc/schema",
                    () -> builder("shop", other).createTables(false).build());
            try (JdbcProducer foreign = builder("shop", other).build();
                    Connection connection = begin()) {
                assertFalse(foreign.producerGroup().equals(producer.producerGroup()));
                expectError("another database", () -> {
                    JdbcTransaction tx = foreign.join(connection);
                    tx.send(message("a"));
                    tx.prepare();
                });
            }
            expectError(
                    "another database",
                    () -> builder("shop", pool).checkDataSource(other).build());
        }
    }

    static void expectError(String part, org.junit.jupiter.api.function.Executable action) {
        Exception error = assertThrows(Exception.class, action);
        assertTrue(String.valueOf(error.getMessage()).contains(part), error::toString);
    }
}
