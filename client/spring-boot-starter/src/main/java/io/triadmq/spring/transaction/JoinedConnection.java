package io.triadmq.spring.transaction;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A {@link JdbcTransaction} on the connection of Spring's transaction, with Spring's exceptions. Only this class needs spring-jdbc. */
final class JoinedConnection {
    private final Connection connection;
    private final JdbcTransaction transaction;

    JoinedConnection(JdbcProducer producer, DataSource dataSource) {
        if (!(TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder holder)) {
            throw new IllegalStateException(
                    "TriadMQ cannot join the transaction: its transaction manager exposes no JDBC connection."
                            + " A JpaTransactionManager needs the JpaDialect of its provider.");
        }
        connection = holder.getConnection();
        try {
            transaction = producer.join(connection);
        } catch (SQLException e) {
            throw translate("joining the transaction", e);
        }
    }

    void send(Message message) {
        try {
            transaction.send(message);
        } catch (SQLException e) {
            throw translate("sending to topic " + message.topic(), e);
        }
    }

    /** Returns false for a duplicate. */
    boolean markOnce(String group, ReceivedMessage message) {
        try {
            return transaction.markOnce(group, message);
        } catch (SQLException e) {
            throw translate("marking message " + message.msgId(), e);
        }
    }

    void prepare() {
        try {
            transaction.prepare();
        } catch (SQLException e) {
            throw translate("preparing the transaction's messages", e);
        }
    }

    void rollBack() {
        try {
            connection.rollback();
            closeAfterRollback();
        } catch (SQLException e) {
            throw translate("rolling back", e);
        }
    }

    void closeAfterRollback() {
        transaction.closeAfterRollback();
    }

    void close() {
        transaction.close();
    }

    /** Applications retry deadlocks and serialization failures by the exception's type. */
    private static DataAccessException translate(String task, SQLException cause) {
        DataAccessException known = new SQLExceptionSubclassTranslator().translate(task, null, cause);
        return known != null ? known : new UncategorizedSQLException(task, null, cause);
    }
}
