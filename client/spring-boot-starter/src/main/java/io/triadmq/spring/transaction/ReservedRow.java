package io.triadmq.spring.transaction;

import io.triadmq.client.internal.sql.DriverStatus;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The outcome row of a MySQL transaction that has not sent yet, written before the savepoint of a nested transaction. If a rollback to
 * that savepoint removed the row, InnoDB would block all newer senders.
 *
 * <p>The transaction may never send. So the application keeps its unguarded connection, and may still commit it.
 *
 * @param transaction the first send continues it; without a send, the caller closes it
 */
record ReservedRow(JdbcTransaction transaction) {
    /** Returns null unless the thread's transaction on the data source runs on MySQL, and may have read or written a table. */
    static @Nullable ReservedRow ifNeeded(JdbcProducer producer, DataSource dataSource) {
        try {
            if (TransactionSynchronizationManager.getResource(dataSource) instanceof ConnectionHolder bound
                    && hasWorkOnMySql(bound.getConnection())) {
                return write(producer.joinManaged(bound.getConnection()));
            }
            return null;
        } catch (SQLException e) {
            throw JoinedConnection.translate("writing the outcome row before a savepoint", e);
        }
    }

    private static boolean hasWorkOnMySql(Connection connection) throws SQLException {
        return SqlDialect.of(connection) == SqlDialect.MYSQL
                && !DriverStatus.isIdleOnMySql(connection)
                && !connection.getAutoCommit();
    }

    private static ReservedRow write(JdbcTransaction transaction) throws SQLException {
        try {
            // The producer writes the row before the first savepoint that it sees. The transaction's end releases this
            // one.
            transaction.connection().setSavepoint();
        } catch (SQLException | RuntimeException e) {
            transaction.close();
            throw e;
        }
        return new ReservedRow(transaction);
    }
}
