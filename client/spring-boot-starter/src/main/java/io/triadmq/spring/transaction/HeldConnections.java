package io.triadmq.spring.transaction;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.DriverStatus;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Finds the connections that a thread holds outside a transaction. It does so with {@code open-in-view}, in a scope such as
 * {@code SUPPORTS}, and in the callbacks after a transaction. Threads that each wait for a second connection can deadlock their pool.
 */
final class HeldConnections {
    private static final Logger LOG = LoggerFactory.getLogger(HeldConnections.class);

    private static final boolean HAS_HIBERNATE = Stream.of(
                    "org.hibernate.Session", "org.springframework.orm.jpa.EntityManagerHolder")
            .allMatch(name -> ClassUtils.isPresent(name, HeldConnections.class.getClassLoader()));

    private HeldConnections() {}

    /** Returns a held connection that leads to these tables, is writable and has no open transaction; null if there is none. */
    static @Nullable Connection idleAt(TableLocation location, String prefix) {
        for (Object resource :
                List.copyOf(TransactionSynchronizationManager.getResourceMap().values())) {
            try {
                Connection connection = connectionOf(resource);
                if (connection != null && isIdleAt(connection, location, prefix)) {
                    return connection;
                }
            } catch (SQLException | RuntimeException | LinkageError e) {
                LOG.debug("a send cannot use the connection of {}", resource, e);
            }
        }
        return null;
    }

    private static @Nullable Connection connectionOf(Object resource) {
        if (resource instanceof ConnectionHolder holder) {
            return holder.getConnectionHandle() == null ? null : holder.getConnection();
        }
        return HAS_HIBERNATE ? HibernateSession.connectionOutsideTransaction(resource) : null;
    }

    private static boolean isIdleAt(Connection connection, TableLocation location, String prefix) throws SQLException {
        if (!location.url().equals(TableLocation.urlOf(connection))
                || connection.isReadOnly()
                || mayHaveTransaction(connection)) {
            return false;
        }
        try {
            return location.equals(TableLocation.of(connection, prefix));
        } finally {
            if (!connection.getAutoCommit()) {
                connection.rollback();
            }
        }
    }

    /** Without auto-commit, any statement of the application has begun a transaction, which a send must not commit. */
    private static boolean mayHaveTransaction(Connection connection) throws SQLException {
        return switch (SqlDialect.of(connection)) {
            case POSTGRESQL -> {
                DriverStatus status = DriverStatus.of(connection);
                yield status == DriverStatus.UNKNOWN ? !connection.getAutoCommit() : status != DriverStatus.IDLE;
            }
            case MARIADB -> !"0".equals(Statements.text(connection, "SELECT @@in_transaction"));
            case MYSQL -> {
                // MySQL has no such variable, but refuses this statement inside a transaction.
                Statements.execute(DriverConnection.of(connection), "SET TRANSACTION READ WRITE");
                yield false;
            }
            case STANDARD ->
                Statements.number(
                                connection,
                                "SELECT 1 FROM INFORMATION_SCHEMA.SESSIONS WHERE SESSION_ID = SESSION_ID() AND CONTAINS_UNCOMMITTED")
                        != null;
        };
    }
}
