package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.DatabaseServer;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The outcome table loses all its rows. A missing row then proves the rollback of later transactions only. */
abstract class EmptiedOutcomesContract extends JdbcFixture {
    enum Loss {
        TRUNCATE,
        DELETE,
        DROP,
        ALL_TABLES;

        List<String> statements() {
            return switch (this) {
                case TRUNCATE -> List.of("TRUNCATE TABLE triad_outcomes");
                case DELETE -> List.of("DELETE FROM triad_outcomes");
                case DROP -> List.of("DROP TABLE triad_outcomes");
                case ALL_TABLES ->
                    List.of("DELETE FROM triad_outcomes", "DELETE FROM triad_consumed", "DELETE FROM triad_metadata");
            };
        }
    }

    /** Null for H2. */
    private final DatabaseServer.Kind kind;

    private DatabaseServer server;

    EmptiedOutcomesContract(DatabaseServer.Kind kind) {
        this.kind = kind;
    }

    @Override
    String createDatabase(String name) {
        if (kind == null) {
            return "jdbc:h2:mem:emptied_" + name + ";LOCK_TIMEOUT=60000";
        }
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        server = DatabaseServer.start(kind);
        return server.createDatabase(name);
    }

    @Override
    void stopDatabase() {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void earlierCommit_staysOpenForTheOperator(Loss loss) throws Exception {
        String group;
        try (Connection connection = begin();
                JdbcProducer crashing = crashingProducer()) {
            group = crashing.producerGroup();
            prepare(crashing, connection, "committed");
            connection.commit();
        }
        lose(loss, producer);

        expectOpenUntilTheOperatorCommits(group);
    }

    /** The transaction sees no sentinel, although the table was never emptied. A tenant's producer is built in such a transaction. */
    @Test
    void commitWhoseSnapshotPrecedesTheFirstSentinel_staysOpenToo() throws Exception {
        update("DELETE FROM triad_metadata WHERE name = 'outcomes-emptied'");
        update("DELETE FROM triad_outcomes");
        String group;
        try (Connection connection = begin()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            assertEquals(2, Statements.number(connection, "SELECT COUNT(*) FROM account"));
            try (JdbcProducer crashing = crashingProducer()) {
                group = crashing.producerGroup();
                prepare(crashing, connection, "committed");
            }
            connection.commit();
        }
        lose(Loss.DELETE, producer);

        expectOpenUntilTheOperatorCommits(group);
    }

    @Test
    void serializableRollbackAfterAllTablesWereEmptied_isResolved() throws Exception {
        try (Connection connection = begin();
                JdbcProducer crashing = crashingProducer()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            for (String statement : Loss.ALL_TABLES.statements()) {
                update(statement);
            }
            prepare(crashing, connection, "rolled back");
            connection.rollback();
        }
        awaitDatabaseId();

        try (JdbcProducer successor = builder(topic, pool).build()) {
            expectDelivered();
        }
    }

    @Test
    void serializableTransactions_doNotConflictOverTheSentinel() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).build();
                Connection first = begin();
                Connection second = begin()) {
            first.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            second.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            try (JdbcTransaction older = sender.join(first);
                    JdbcTransaction newer = sender.join(second)) {
                newer.send(message("newer"));
                newer.prepare();
                older.send(message("older"));
                older.prepare();
                first.commit();
                second.commit();
            }
            expectDelivered("newer", "older");
        }
    }

    private void expectOpenUntilTheOperatorCommits(String group) throws Exception {
        try (JdbcProducer successor = builder(topic, pool).build()) {
            await("several checks", () -> openIn(group).stream().allMatch(message -> message.checks() >= 3));
        }

        List<PendingMessage> open = openIn(group);
        assertEquals(1, open.size());
        cluster.admin().transactions().commit(open);
        expectDelivered("committed");
    }

    /** The sender writes no heartbeat, so only the transaction itself can notice the loss. */
    @ParameterizedTest
    @EnumSource(names = {"TRUNCATE", "DELETE", "ALL_TABLES"})
    void laterRollbackOfACrashedSender_isResolved(Loss loss) throws Exception {
        try (Connection connection = begin();
                JdbcProducer crashing = crashingProducer()) {
            for (String statement : loss.statements()) {
                update(statement);
            }
            prepare(crashing, connection, "rolled back");
            connection.rollback();
        }
        awaitDatabaseId();

        try (JdbcProducer successor = builder(topic, pool).build()) {
            expectDelivered();
        }
    }

    /** As between the cases of an application's tests. */
    @ParameterizedTest
    @EnumSource
    void runningProducer_resolvesItsTransactionsAfterEachLoss(Loss loss) throws Exception {
        for (int round = 1; round <= 2; round++) {
            lose(loss, producer);
            for (boolean commits : List.of(false, true)) {
                try (Connection connection = begin();
                        JdbcTransaction transaction = producer.join(connection)) {
                    transaction.send(message(commits ? "committed" : "rolled back"));
                    transaction.prepare();
                    if (commits) {
                        connection.commit();
                    } else {
                        connection.rollback();
                    }
                }
            }
            int delivered = round;
            await("the committed message", () -> bodies(topic).size() == delivered);
        }

        expectDelivered("committed", "committed");
    }

    /** Returns when the producer has the tables and their id back, so that later producers are in its producer group. */
    private void lose(Loss loss, JdbcProducer running) throws Exception {
        for (String statement : loss.statements()) {
            update(statement);
        }
        if (loss == Loss.DROP || loss == Loss.ALL_TABLES) {
            running.expectMissingTables();
            running.run(transaction -> {});
        }
        awaitDatabaseId();
    }

    private void awaitDatabaseId() throws Exception {
        await("the database's id", () -> number("SELECT COUNT(*) FROM triad_metadata WHERE name = 'database'") == 1);
    }

    /** Returns a producer that answers no check, writes no further heartbeat, and does not wait when it closes. */
    private JdbcProducer crashingProducer() throws SQLException {
        AtomicBoolean built = new AtomicBoolean();
        JdbcProducer crashing = builder(topic, pool)
                .checkDataSource(failingWhile(built))
                .closeTimeout(Duration.ofMillis(1))
                .build();
        built.set(true);
        return crashing;
    }

    private void prepare(JdbcProducer sender, Connection connection, String body) throws SQLException {
        JdbcTransaction transaction = sender.join(connection);
        transaction.send(message(body));
        transaction.prepare();
    }

    private List<PendingMessage> openIn(String group) {
        return cluster.admin().transactions().list(TransactionFilter.ALL, 100).messages().stream()
                .filter(message -> message.producerGroup().equals(group))
                .toList();
    }
}
