package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.internal.sql.SqlDialect;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Borrows a connection for each step of a relay thread, so that the application has its whole pool in between. An unpooled
 * PostgreSQL connection stays open instead, because each login starts a server process. Not thread-safe.
 */
final class RelayConnection implements AutoCloseable {
    private final DataSource source;
    private final boolean postgres;
    private @Nullable ConnectionLease kept;

    RelayConnection(DataSource source, SqlDialect dialect) {
        this.source = source;
        this.postgres = dialect == SqlDialect.POSTGRESQL;
    }

    interface Step<T> {
        T run(Connection connection) throws SQLException;
    }

    interface Action {
        void run(Connection connection) throws SQLException;
    }

    /** As {@link #call}, without a result. */
    void run(Action action) throws SQLException {
        boolean unused = call(connection -> {
            action.run(connection);
            return true;
        });
    }

    /** Runs the step at READ COMMITTED, and rolls back the work that the step has not committed. */
    <T> T call(Step<T> step) throws SQLException {
        ConnectionLease lease = kept != null ? kept : ConnectionLease.readCommitted(source);
        kept = null;
        try {
            T result = step.run(lease.get());
            if (postgres && lease.isUnpooled()) {
                lease.get().rollback();
                kept = lease;
            }
            return result;
        } finally {
            if (kept == null) {
                lease.close();
            }
        }
    }

    @Override
    public void close() {
        if (kept != null) {
            kept.close();
            kept = null;
        }
    }
}
