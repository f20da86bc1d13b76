package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.client.jdbc.sql.Sql;
import io.triadmq.database.DatabaseServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class JdbcOnPostgresIT extends JdbcServerContract {
    JdbcOnPostgresIT() {
        super(DatabaseServer.Kind.POSTGRESQL);
    }

    @Test
    void abortedTransaction_neitherSendsNorCountsAsConsumed() throws Exception {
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
        try (Connection connection = begin()) {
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
            assertEquals("", Sql.text(connection, "SHOW triadmq.sent"));
        }

        expectDelivered("a", "b");
    }

    @Test
    void rawCommitUnderRepeatableRead_losesNothing_ifTheConnectionIsClosedFirst() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build()) {
            endAndCloseFirst(sender, "rolled back", false, false).close();
            expectError("sent afterwards", endAndCloseFirst(sender, "a", true, true)::close);
        }
        try (JdbcProducer sender = builder(topic, pool).build()) {
            expectError("sent afterwards", endAndCloseFirst(sender, "b", true, false)::close);
            expectError("sent afterwards", endAndCloseFirst(sender, "c", true, true)::close);
        }

        expectDelivered("a", "b", "c");
    }

    /** @param evicts whether the session ends, as without a pool */
    private JdbcTransaction endAndCloseFirst(JdbcProducer sender, String body, boolean commits, boolean evicts)
            throws SQLException {
        try (Connection connection = begin()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            JdbcTransaction tx = sender.join(connection);
            tx.send(message(body));
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
            if (evicts) {
                pool.getHikariPoolMXBean().softEvictConnections();
            }
            return tx;
        }
    }

    @Test
    void transactionsWithMessagesOrMarks_commitDurably() throws Exception {
        for (boolean sends : List.of(true, false)) {
            try (Connection connection = begin();
                    JdbcTransaction tx = producer.join(connection)) {
                Sql.execute(connection, "SET LOCAL synchronous_commit = off");
                if (sends) {
                    tx.send(message("a"));
                } else {
                    tx.markOnce(topic, "key");
                }
                tx.prepare();
                assertEquals("on", Sql.text(connection, "SHOW synchronous_commit"));
                connection.commit();
            }
        }
    }

    private static void abort(Connection connection) {
        assertThrows(SQLException.class, () -> Sql.number(connection, "SELECT 1 / 0"));
    }

    @Test
    void constraintThatFailsAtTheCommit_rollsTheMessagesBack() throws Exception {
        update("CREATE TABLE seat (id INT UNIQUE DEFERRABLE INITIALLY DEFERRED)");

        SQLException failure = assertThrows(
                SQLException.class,
                () -> producer.run(tx -> {
                    Sql.update(tx.connection(), "INSERT INTO seat VALUES (1), (1)");
                    tx.send(message("a"));
                }));

        assertEquals("23505", failure.getSQLState());
        expectDelivered();
    }
}
