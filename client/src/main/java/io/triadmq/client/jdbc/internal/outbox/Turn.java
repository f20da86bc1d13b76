package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.internal.sql.SqlConflicts;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.Schema;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets one process at a time run a round, by a lock on a row of the metadata table. A round stores its half messages under that
 * lock, so the brokers deliver the rounds in commit order. The lock ends with the transaction, and so works behind PgBouncer.
 *
 * <p>A frozen process would keep the lock. The database therefore ends a session that has the turn and stays idle for too long.
 * Its round then rolls back.
 *
 * <p>The row's content is the <i>version</i> of the rows' order. An operator or a relay that changes the order takes both turns and
 * raises their versions. Each relay then drops its listing. Not thread-safe.
 */
final class Turn {
    private final Schema schema;
    private final SqlDialect dialect;
    private final String table;
    private final String rowName;
    private final List<String> bothRowNames;
    private final Duration idleTimeout;
    private final Runnable onMissingRow;

    /** The session's own {@code wait_timeout} on MySQL and MariaDB, while this class has replaced it. */
    private @Nullable Long originalWaitTimeout;

    /** @param onMissingRow runs when a turn's row has disappeared */
    Turn(OutboxTable outbox, RowQueue.Kind kind, Duration idleTimeout, Runnable onMissingRow) {
        this.schema = outbox.schema();
        this.onMissingRow = onMissingRow;
        this.dialect = outbox.schema().dialect();
        this.table = outbox.schema().metadataTable();
        this.rowName = rowName(kind, outbox.group());
        this.bothRowNames = rowNames(outbox);
        this.idleTimeout = idleTimeout;
    }

    private static String rowName(RowQueue.Kind kind, String group) {
        return (kind == RowQueue.Kind.READY ? "outbox:" : "outbox-held:") + group;
    }

    private static List<String> rowNames(OutboxTable outbox) {
        return Stream.of(RowQueue.Kind.values())
                .map(kind -> rowName(kind, outbox.group()))
                .toList();
    }

    private static String lockQuery(String table) {
        return "SELECT content FROM " + table + " WHERE name = ? FOR UPDATE SKIP LOCKED";
    }

    /** Whether a producer of the table's producer group has ever run in outbox mode. */
    static boolean existsFor(Connection connection, OutboxTable outbox) throws SQLException {
        return exists(connection, outbox.schema().metadataTable(), rowName(RowQueue.Kind.READY, outbox.group()));
    }

    private static boolean exists(Connection connection, String table, String rowName) throws SQLException {
        return Statements.number(connection, "SELECT content FROM " + table + " WHERE name = ?", rowName) != null;
    }

    /**
     * Takes the turn unless another process has it. The transaction then {@linkplain OutboxTable#preferIndexes prefers indexes}. The
     * caller must call {@link #release} in any case.
     *
     * @return the version, or null without the turn
     */
    @Nullable
    Long tryTake(Connection connection) throws SQLException {
        Long version = configureAndLock(connection);
        if (version == null) {
            repairIfMissing(connection, rowName);
        }
        return version;
    }

    /** Adds the other turn to this one, and raises both versions. Returns false if another session has the other turn. */
    boolean tryTakeBoth(Connection connection) throws SQLException {
        for (String name : bothRowNames) {
            if (Statements.number(connection, lockQuery(table), name) == null) {
                repairIfMissing(connection, name);
                return false;
            }
            Statements.update(connection, "UPDATE " + table + " SET content = content + 1 WHERE name = ?", name);
        }
        return true;
    }

    static void createRows(Connection connection, OutboxTable outbox) throws SQLException {
        for (String name : rowNames(outbox)) {
            createIfMissing(connection, outbox.schema(), name);
            connection.rollback();
        }
    }

    /** A test or a restore may have emptied the table. */
    private void repairIfMissing(Connection connection, String name) throws SQLException {
        if (!exists(connection, table, name)) {
            onMissingRow.run();
            createIfMissing(connection, schema, name);
        }
    }

    private static void createIfMissing(Connection connection, Schema schema, String rowName) throws SQLException {
        if (!schema.needsMetadataRow(connection, rowName)) {
            return;
        }
        try {
            Statements.update(
                    connection, "INSERT INTO " + schema.metadataTable() + " (name, content) VALUES (?, 0)", rowName);
            connection.commit();
        } catch (SQLException e) {
            if (!SqlConflicts.isWrittenByAnother(e)) {
                throw e;
            }
        }
    }

    /** On PostgreSQL, this takes one statement, because each round trip delays the round's messages. */
    private @Nullable Long configureAndLock(Connection connection) throws SQLException {
        String lock = lockQuery(table);
        if (dialect == SqlDialect.POSTGRESQL) {
            // A session is not idle while it writes a large result to a frozen client.
            // The TCP timeout covers that time.
            String select = "SELECT (" + lock + "), set_config('idle_in_transaction_session_timeout', ?, true),"
                    + " set_config('tcp_user_timeout', ?, true), " + OutboxTable.PREFER_INDEXES;
            String millis = Long.toString(Math.min(Integer.MAX_VALUE, idleTimeout.toMillis()));
            String version = Statements.text(connection, select, rowName, millis, millis);
            return version == null ? null : Long.valueOf(version);
        }
        if (dialect.isMySqlFamily()) {
            originalWaitTimeout = Statements.number(connection, "SELECT @@session.wait_timeout");
            Statements.execute(connection, "SET SESSION wait_timeout = " + idleTimeout.toSeconds());
        }
        return Statements.number(connection, lock, rowName);
    }

    /** Rolls back any open transaction, and restores the session before its connection returns to the pool. */
    void release(Connection connection) throws SQLException {
        Long original = originalWaitTimeout;
        originalWaitTimeout = null;
        if (original != null) {
            Statements.execute(connection, "SET SESSION wait_timeout = " + original);
        }
        connection.rollback();
    }
}
