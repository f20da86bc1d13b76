package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.Schema;
import java.sql.Connection;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the commit-order trigger to a PostgreSQL outbox table that an older release has created. The trigger gives each row a new id at
 * its commit, so a key keeps its order even if a program inserts the row before it takes its locks.
 *
 * <p>A producer or relay adds a missing trigger at its start, if it owns the table and may create tables. It waits at
 * most 1 s for the table's lock. Otherwise it logs a warning; run the output of {@code triad outbox schema postgresql}
 * as the table's owner. A partitioned table gets no trigger, and MySQL and MariaDB have no deferred triggers.
 *
 * <p>The transactions of a key must still lock a common row, at any time before their commit. Each row is written
 * twice, and {@code RETURNING id} returns its first id. {@code message_id} does not change. A row keeps an early id if
 * its own transaction updates it, or runs {@code SET CONSTRAINTS ALL IMMEDIATE} before the lock.
 */
final class CommitOrderTrigger {
    private static final Logger LOG = LoggerFactory.getLogger(CommitOrderTrigger.class);

    private CommitOrderTrigger() {}

    /** Adds a missing trigger if that is allowed and possible, and otherwise logs a warning. Ends the connection's transaction. */
    static void ensureExists(Connection connection, Schema schema, boolean mayCreate) throws SQLException {
        if (mayCreate && !exists(connection, schema)) {
            tryCreate(connection, schema);
        }
        if (!exists(connection, schema)) {
            LOG.warn(
                    "the table {} has no commit-order trigger, so a program that inserts its row before it locks its data can"
                            + " reorder a key; run the output of 'triad outbox schema postgresql' as the table's owner",
                    schema.outboxTable());
        }
        connection.commit();
    }

    private static boolean exists(Connection connection, Schema schema) throws SQLException {
        return Statements.number(
                        connection,
                        "SELECT 1 FROM pg_trigger WHERE tgrelid = CAST(? AS regclass) AND tgname = 'commit_order'",
                        schema.outboxTable())
                != null;
    }

    private static void tryCreate(Connection connection, Schema schema) throws SQLException {
        try {
            // The application's INSERTs queue behind a statement that waits for the table's lock.
            Statements.execute(connection, "SET LOCAL lock_timeout = 1000");
            // The script ends with the trigger. Druid's filter cannot parse that statement.
            Statements.execute(
                    DriverConnection.of(connection),
                    Schema.statementsOf(schema.outboxScript(), schema.prefix()).getLast());
            connection.commit();
        } catch (SQLException e) {
            LOG.info("cannot add the commit-order trigger to {}: {}", schema.outboxTable(), e.getMessage());
            connection.rollback();
        }
    }
}
