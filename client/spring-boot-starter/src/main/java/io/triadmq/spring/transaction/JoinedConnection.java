package io.triadmq.spring.transaction;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.MarkBatch;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A {@link JdbcTransaction} on the connection of Spring's transaction, with Spring's exceptions. */
final class JoinedConnection {
    private static final Logger LOG = LoggerFactory.getLogger(JoinedConnection.class);

    private final ConnectionHolder holder;
    private final Connection connection;
    private final JdbcTransaction transaction;
    private final HolderGuard guard;

    /** @param reserved the row that was written before a savepoint, if any */
    JoinedConnection(JdbcProducer producer, DataSource dataSource, @Nullable ReservedRow reserved) {
        if (!(TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder bound)) {
            throw new IllegalStateException(
                    "TriadMQ cannot join the transaction: its transaction manager exposes no JDBC connection."
                            + " A JpaTransactionManager needs the JpaDialect of its provider.");
        }
        holder = bound;
        connection = holder.getConnection();
        try {
            transaction = reserved != null ? reserved.transaction() : producer.joinManaged(connection);
        } catch (SQLException e) {
            throw translate("joining the transaction", e);
        }
        guard = new HolderGuard(holder, connection, transaction.connection());
    }

    /** Whether a transaction that begins now on this data source would find this connection. */
    boolean isBoundTo(DataSource dataSource) {
        return holder.equals(TransactionSynchronizationManager.getResource(dataSource));
    }

    void send(Message message) {
        try {
            transaction.send(message);
        } catch (SQLException e) {
            throw translate("sending to topic " + message.topic(), e);
        }
    }

    /** Marks the messages of a listener, whose transaction has just begun. */
    MarkBatch markAll(String group, List<ReceivedMessage> messages) {
        try {
            return transaction.markAllFirst(group, messages);
        } catch (SQLException e) {
            throw translate("marking message " + messages.get(0).msgId(), e);
        }
    }

    void keepFirst(MarkBatch marks, int count) {
        try {
            marks.keepFirst(count);
        } catch (SQLException e) {
            throw translate("taking back the marks of the remaining messages", e);
        }
    }

    void prepare() {
        guard.remove();
        try {
            transaction.prepare();
        } catch (SQLException e) {
            throw translate("preparing the transaction's messages", e);
        }
    }

    void rollBack() {
        guard.remove();
        try {
            connection.rollback();
            transaction.closeAfterRollback();
        } catch (SQLException e) {
            throw translate("rolling back", e);
        }
    }

    /** Rolls the connection back, which Spring omits after some failures. It would then commit by restoring auto-commit. */
    void closeWithoutCommit() {
        guard.remove();
        try {
            // Hibernate has rolled back and restored auto-commit by now. MySQL's driver would throw, and the pool drop
            // the connection.
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        } catch (SQLException e) {
            LOG.debug("the connection of transaction {} is broken", transaction.id(), e);
        }
        transaction.closeAfterFailedCommit();
    }

    void close() {
        guard.remove();
        transaction.close();
    }

    /** Applications retry deadlocks and serialization failures by the exception's type. */
    static DataAccessException translate(String task, SQLException cause) {
        DataAccessException known = new SQLExceptionSubclassTranslator().translate(task, null, cause);
        return known != null ? known : new UncategorizedSQLException(task, null, cause);
    }
}
