package io.triadmq.spring.transaction;

import io.triadmq.client.Message;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.jdbc.CommitUnknownException;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Writes one message to the outbox table, in a transaction of its own.
 *
 * <p>In outbox mode and outside a transaction, {@code TriadTemplate} writes a message with a key or a name to the
 * table, and waits for that commit. It uses the database of the default transaction manager and the thread's tenant.
 * Without such a database, and for all other messages, it needs the brokers. Such a send fails while the database is
 * down, and a key keeps its order only within one database.
 *
 * <p>If the router chooses a replica, the row goes to that replica's primary. If the starter does not know the primary,
 * the send goes straight to the brokers.
 *
 * <p>The thread may already hold a connection, as it does with {@code spring.jpa.open-in-view} and Hibernate. The send
 * uses that connection if it leads to the row's database, is writable, and has no open transaction. It takes a second
 * connection if {@code NOT_SUPPORTED} has suspended a transaction, on another thread for which the thread with the
 * connection waits, in a callback at the end of a read-only transaction, and if the pool has auto-commit off and a
 * statement such as a lazy load has begun a transaction.
 *
 * <p>If the pool is exhausted, such sends take turns on the connection that the producer reserves for checks. A
 * producer reserves none with a pool of 1, with {@code check-data-source}, or for a tenant that has been idle for a
 * minute. Then keep the pool larger than the number of such threads, or use {@code sendNow} there.
 */
final class SingleSend {
    private static final String READ_ONLY_TRANSACTION = "25006";

    private SingleSend() {}

    /** @param held an idle connection that the thread holds to the producer's database; null takes one from the pool */
    static void run(JdbcProducer producer, @Nullable Connection held, Message message) {
        try {
            if (held == null || !commitIfAllowed(producer, held, message)) {
                producer.send(message);
            }
        } catch (SQLException e) {
            throw JoinedConnection.translate("sending to topic " + message.topic(), e);
        }
    }

    /** Returns false if the connection may not write. A pool for reads can lead to the primary too, as another user. */
    private static boolean commitIfAllowed(JdbcProducer producer, Connection connection, Message message)
            throws SQLException {
        try {
            commit(producer, connection, message);
            return true;
        } catch (SQLException e) {
            boolean refused = SetupErrors.isMissingTableOrRight(e) || READ_ONLY_TRANSACTION.equals(e.getSQLState());
            if (refused && !(e instanceof CommitUnknownException)) {
                return false;
            }
            throw e;
        }
    }

    /** Leaves the connection without a transaction and with its auto-commit setting, also after a failure. */
    private static void commit(JdbcProducer producer, Connection connection, Message message) throws SQLException {
        try (ConnectionLease lease =
                        ConnectionLease.from(new SingleConnectionDataSource(connection, /* suppressClose= */ true));
                JdbcTransaction transaction = producer.joinManaged(lease.get())) {
            transaction.send(message);
            transaction.commit();
        }
    }

    /** Uses the connection of a transaction that has just committed. Returns false if the thread no longer has that connection. */
    static boolean onBoundConnection(JdbcProducer producer, DataSource source, Message message) {
        if (!(TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder)) {
            return false;
        }
        Connection connection = holder.getConnection();
        try {
            if (connection.isClosed()) {
                return false;
            }
            commit(producer, connection, message);
            return true;
        } catch (SQLException e) {
            throw JoinedConnection.translate("sending to topic " + message.topic(), e);
        }
    }
}
