package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.ConnectionPool;
import io.triadmq.database.DatabaseServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.annotation.Isolation;

@Tag("system")
class JdbcOnMariaDbIT extends JdbcServerContract {
    JdbcOnMariaDbIT() {
        super(DatabaseServer.Kind.MARIADB);
    }

    @Override
    List<Setup> setups() {
        return List.of(new Setup(ConnectionPool.DBCP2, Isolation.REPEATABLE_READ));
    }

    @Test
    void sendInRun_keepsTheRowCountOfTheStatementBefore() throws Exception {
        producer.run(tx -> {
            Statements.update(tx.connection(), "UPDATE account SET version = 7");
            tx.send(message("a"));
            assertEquals(2, Statements.number(tx.connection(), "SELECT ROW_COUNT()"));
        });

        expectDelivered("a");
    }

    @Test
    void snapshotConflict_isRepeatedWithoutAnAttempt() throws Exception {
        List<ReceivedMessage> input = inputs("a");
        AtomicInteger runs = new AtomicInteger();
        try (Connection other = DriverManager.getConnection(url)) {
            OnceListener<JdbcTransaction> listener = producer.once(topic, (ReceivedMessage _, JdbcTransaction tx) -> {
                        Statements.update(tx.connection(), "SET innodb_snapshot_isolation = ON");
                        try {
                            Statements.number(tx.connection(), "SELECT sum(version) FROM account");
                            if (runs.incrementAndGet() == 1) {
                                increment(other, 1);
                            }
                            increment(tx.connection(), 1);
                        } finally {
                            Statements.update(tx.connection(), "SET innodb_snapshot_isolation = DEFAULT");
                        }
                    })
                    .batched(TIMEOUT);

            assertEquals("+", fates(input, listener.orderly().consume(input)));
        }
        assertEquals(2, runs.get());
        assertEquals(2, increments());
    }

    @Test
    void uncommittedMark_isNoDuplicateUnderReadUncommitted() throws Exception {
        JdbcDedupStore store = new JdbcDedupStore(pool, "triad_consumed", topic);
        try (Connection first = begin();
                Connection second = DriverManager.getConnection(url)) {
            Statements.update(second, "SET innodb_lock_wait_timeout = 0");
            second.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            second.setAutoCommit(false);
            assertTrue(store.mark(first, "key"));

            assertThrows(SQLException.class, () -> store.mark(second, "key"));
            first.commit();
            assertFalse(store.mark(second, "key"));
        }
    }
}
