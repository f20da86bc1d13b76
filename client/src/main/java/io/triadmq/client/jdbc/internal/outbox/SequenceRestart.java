package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the order after PostgreSQL's sequence has restarted below waiting rows, as it does after a migration by logical replication.
 * The older rows get negative ids, which come before all new ones. InnoDB never sets its counter below a row. Thread-safe.
 */
final class SequenceRestart {
    private static final Logger LOG = LoggerFactory.getLogger(SequenceRestart.class);

    private static final long ID_SHIFT = 1L << 62;
    private static final int ROWS_PER_MOVE = 500;
    private static final Pattern DUPLICATE_ID = Pattern.compile("\\(id\\)=\\((\\d+)\\)");

    private final OutboxTable table;

    SequenceRestart(OutboxTable table) {
        this.table = table;
    }

    /**
     * Returns an SQL condition that is true for a row that may precede older rows. Such a row is younger than the row with the
     * highest id, or is part of an unfinished move. Concurrent inserts and clock steps look the same, so this is no proof.
     */
    static String suspectCondition(String tableName) {
        return "(id < 0 OR created_at > (SELECT created_at FROM " + tableName + " ORDER BY id DESC LIMIT 1))";
    }

    /** Returns the highest ids that the sequence has not reached, although their rows exist. */
    List<Long> findOlderRows(Connection connection, long suspectId) throws SQLException {
        // The rows are read first. A row that is inserted after the probe has a higher id without any restart.
        List<Long> highest = OutboxTable.query(
                connection,
                "SELECT id FROM " + table.name() + " WHERE id > ? AND producer_group = ? ORDER BY id DESC LIMIT "
                        + ROWS_PER_MOVE,
                row -> row.getLong(1),
                Math.max(0, suspectId),
                table.group());
        Long next = highest.isEmpty() ? null : nextId(connection);
        return highest.stream().filter(id -> next != null && id >= next).toList();
    }

    /** Inserts a row and undoes that, because reading the sequence needs a further right. Returns null if the id stays unknown. */
    private @Nullable Long nextId(Connection connection) throws SQLException {
        Savepoint before = connection.setSavepoint();
        try {
            return Statements.number(
                    connection,
                    "INSERT INTO " + table.name() + " (producer_group, topic, body) VALUES (?, '', '') RETURNING id",
                    table.group());
        } catch (SQLException e) {
            LOG.debug("cannot insert a row into {} to learn the next id", table.name(), e);
            Matcher duplicate = DUPLICATE_ID.matcher(String.valueOf(e.getMessage()));
            return "23505".equals(e.getSQLState()) && duplicate.find() ? Long.valueOf(duplicate.group(1)) : null;
        } finally {
            connection.rollback(before);
            connection.releaseSavepoint(before);
        }
    }

    /** Deletes the rows and inserts them again, because an identity column allows no UPDATE. The caller has both turns. */
    void moveToFront(Connection connection, List<Long> ids) throws SQLException {
        LOG.warn(
                "the sequence of {} has restarted below waiting rows; {} rows get negative ids to keep their order",
                table.name(),
                ids.size());
        String columns = String.join(", ", RowFormat.WRITTEN_COLUMNS) + ", created_at, held_key, last_error";
        // Druid's filter cannot parse this statement.
        Statements.update(
                DriverConnection.of(connection),
                "WITH moved AS (DELETE FROM " + table.name()
                        + " WHERE id = ANY(CAST(? AS bigint[])) RETURNING *) INSERT INTO " + table.name() + " (id, "
                        + columns + ") OVERRIDING SYSTEM VALUE SELECT id - " + ID_SHIFT + ", " + columns
                        + " FROM moved",
                connection.createArrayOf("int8", ids.toArray(Long[]::new)));
    }
}
