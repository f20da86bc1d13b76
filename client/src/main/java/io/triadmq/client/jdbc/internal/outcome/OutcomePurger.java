package io.triadmq.client.jdbc.internal.outcome;

import io.triadmq.client.internal.sql.RowPurger;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.Schema;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the old outcome rows and heartbeats of one producer group. Thread-safe.
 *
 * <p>An outcome row records in the application's database whether a transaction committed. Producers answer the
 * brokers' transaction checks from it.
 *
 * <p>Before it deletes a row, the purger commits a watermark in the metadata row {@code deleted-before:GROUP}. A check
 * never answers ROLLBACK for a missing row below the watermark, because the deleted row may have said COMMIT.
 *
 * @param group the producer group as the rows name it: with the namespace, and without the database's id
 */
public record OutcomePurger(Schema schema, String group) {
    /** Producers of 0.3.0 have left such rows. */
    private static final String OLD_HEARTBEAT_PREFIX = "alive:";

    /**
     * How much longer heartbeats are kept than outcome rows. A check needs the heartbeat that preceded its transaction,
     * and that heartbeat can be much older if the sender's {@link CheckConnection} was broken.
     */
    public static final Duration HEARTBEAT_EXTRA_RETENTION = Duration.ofDays(1);

    /**
     * Raises the watermark to the time, deletes the rows of earlier transactions, and returns the number of deleted
     * outcome rows.
     */
    public int deleteBefore(Connection connection, long millis) throws SQLException {
        if (watermark(connection) == null) {
            String insert = "INSERT INTO " + schema.metadataTable() + " (name, content) VALUES (?, ?)";
            Statements.update(connection, insert, watermarkRow(), millis);
        } else {
            String raise = "UPDATE " + schema.metadataTable() + " SET content = ? WHERE name = ? AND content < ?";
            Statements.update(connection, raise, millis, watermarkRow(), millis);
        }
        connection.commit();
        deleteHeartbeats(connection, millis - HEARTBEAT_EXTRA_RETENTION.toMillis());
        return new RowPurger(schema.outcomeTable(), "producer_group", "transaction_id", "created_at")
                .delete(connection, group, millis, TransactionIds.prefixAt(millis));
    }

    /** Returns the time before which outcome rows may have been deleted; null before the first clean-up. */
    @Nullable
    Long watermark(Connection connection) throws SQLException {
        return Statements.number(
                connection, "SELECT content FROM " + schema.metadataTable() + " WHERE name = ?", watermarkRow());
    }

    private String watermarkRow() {
        return "deleted-before:" + group;
    }

    /**
     * Deletes each old heartbeat by its key. In InnoDB, a range delete would wait for the locks that open transactions
     * hold on the row with the database's id.
     */
    private void deleteHeartbeats(Connection connection, long before) throws SQLException {
        List<String> names = new ArrayList<>();
        try (PreparedStatement old =
                connection.prepareStatement("SELECT name FROM " + schema.metadataTable() + " WHERE content < ?")) {
            Statements.bind(old, before);
            try (ResultSet rows = old.executeQuery()) {
                while (rows.next()) {
                    names.add(rows.getString(1));
                }
            }
        }
        for (String name : names) {
            boolean heartbeat = name.startsWith(HeartbeatRows.PREFIX) || name.startsWith(OLD_HEARTBEAT_PREFIX);
            if (heartbeat && name.endsWith(":" + group)) {
                Statements.update(connection, "DELETE FROM " + schema.metadataTable() + " WHERE name = ?", name);
                if (name.startsWith(HeartbeatRows.OUTBOX_PREFIX)) {
                    Statements.update(
                            connection,
                            "DELETE FROM " + schema.metadataTable() + " WHERE name = ?",
                            HeartbeatRows.relayRowOf(name));
                }
            }
        }
        connection.commit();
    }
}
