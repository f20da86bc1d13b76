package io.triadmq.client.jdbc.internal.binding;

import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.outcome.HeartbeatRows;
import io.triadmq.client.jdbc.internal.outcome.OutcomeReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a relay away from a metadata table that was emptied or replaced while the relay was running. Such a table says nothing about
 * the binding, and a restore may still be loading it. The heartbeats decide whether the producer refills or accepts the table.
 * Thread-safe.
 *
 * <p>A relay without {@code --create-tables} writes nothing into an emptied {@code triad_metadata}. A producer with
 * {@code createTables(false)} refills that table only for a transaction of the application, or in a Spring test. Other
 * producers refill it at once, unless it lacks its primary key on PostgreSQL.
 *
 * <p><b>Restores.</b> If an application was running on a copy after the restore, the outbox table also has its rows,
 * and no row says where it was committed. To keep those, an operator deletes only the rows whose {@code created_at} is
 * before the start of the restore. Several rows of one name in {@code triad_metadata} mean that the restore has failed
 * to add the primary key.
 */
record MetadataCheck(Schema schema, HeartbeatRows heartbeats, OutcomeReader reader) {
    /** The wait is short, because the heartbeat may need the connection that the relay holds meanwhile. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(500);

    /** Returns why the relay must not use the table; null if it may. It may roll the connection back. */
    @Nullable
    String refusal(Connection connection) throws SQLException {
        Long id = Schema.readId(connection, schema.prefix());
        if (!isAccepted(id)) {
            connection.rollback(); // The query's lock on the table would delay a restore.
            reader.awaitHeartbeat(HEARTBEAT_TIMEOUT);
            id = Schema.readId(connection, schema.prefix());
        }
        if (isAccepted(id)) {
            return null;
        }
        String finding = id == null
                ? " was emptied, so this instance sends no rows. If a restore is running, let it finish. Then restart"
                : " was replaced by another database's, as by a restore of a dump, so this instance sends no rows. Restart";
        return schema.metadataTable() + finding + " this instance. " + Schema.COPY_PAGE;
    }

    private boolean isAccepted(@Nullable Long id) {
        return id != null
                && (id == schema.databaseId() || id.equals(heartbeats.server().databaseId()));
    }
}
