package io.triadmq.client.jdbc;

import io.triadmq.client.jdbc.sql.Dialect;
import io.triadmq.client.jdbc.sql.ExpiredRows;
import io.triadmq.client.jdbc.sql.Sql;
import io.triadmq.client.produce.Resolution;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outcomes of one producer group's transactions. Thread-safe. All connections are without auto-commit.
 *
 * <p>A transaction writes its own row, with COMMIT, before it sends a half message. A check inserts the row with ROLLBACK. The
 * primary key makes that insert wait while the transaction is open, so it succeeds only if the transaction can never commit.
 */
final class OutcomeTable {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomeTable.class);

    /** The values of the column {@code outcome}. */
    enum State {
        OPEN,
        COMMIT,
        ROLLBACK
    }

    private static final String BY_KEY = " WHERE producer_group = ? AND transaction_id = ?";

    private final Schema schema;
    private final String table;
    private final String group;
    private final String insert;
    private final String postgresUpsert;
    private final HeartbeatRows heartbeats;
    private final TransactionIds ids = new TransactionIds();

    /** The metadata row with the time before which a missing outcome proves nothing. */
    private final String watermark;

    private OutcomeTable(Schema schema, String group) {
        this.heartbeats = new HeartbeatRows(schema, group);
        this.schema = schema;
        this.table = schema.outcomes();
        this.group = group;
        this.watermark = "deleted-before:" + group;
        String row = " (producer_group, transaction_id, outcome, steps, created_at) SELECT ?, ?, ?, ?, ?"
                + schema.fromThisDatabase();
        this.insert = "INSERT INTO " + table + row;
        this.postgresUpsert = "INSERT INTO " + table + " AS o" + row + " AND " + HeartbeatRows.POSTGRES_LOCATION
                + " = ?" + " ON CONFLICT (producer_group, transaction_id)"
                + " DO UPDATE SET outcome = EXCLUDED.outcome, steps = o.steps + EXCLUDED.steps RETURNING steps";
    }

    /** Opens the table for one producer, and commits that producer's first heartbeat. */
    static OutcomeTable open(Connection connection, Schema schema, String group) throws SQLException {
        OutcomeTable table = new OutcomeTable(schema, group);
        table.heartbeat(connection);
        return table;
    }

    Schema schema() {
        return schema;
    }

    String newId() {
        return ids.next();
    }

    /** Refuses a connection to another database, or to a copy of this one. */
    void requireOwnHeartbeat(Connection connection) throws SQLException {
        schema.requireSameDatabase(connection);
        if (!heartbeats.cover(connection, newId())) {
            throw new SQLNonTransientException(
                    "checkDataSource leads to a copy or a replica of the producer's database, not to the primary");
        }
    }

    void heartbeat(Connection connection) throws SQLException {
        heartbeats.write(connection, ids);
    }

    /**
     * Writes the row in the application's transaction, and adds to its counter. It uses an upsert, because a search would make
     * unrelated transactions conflict: through predicate locks in PostgreSQL, and through gap locks in InnoDB.
     *
     * @return the counter
     */
    int write(Connection connection, String id, State state, int steps) throws SQLException {
        Object[] row = {group, id, state.name(), steps, TransactionIds.millisOf(id)};
        Long counter;
        if (schema.dialect() == Dialect.POSTGRESQL) {
            counter = Sql.number(
                    connection,
                    postgresUpsert,
                    Stream.concat(Stream.of(row), Stream.of(heartbeats.lastLocation()))
                            .toArray());
        } else if (!heartbeats.location(connection).equals(heartbeats.lastLocation())) {
            throw schema.otherDatabase();
        } else {
            if (schema.dialect().isMySqlFamily()) {
                Sql.update(
                        connection,
                        insert + " ON DUPLICATE KEY UPDATE outcome = VALUES(outcome), steps = steps + VALUES(steps)",
                        row);
            } else if (Sql.update(
                            connection,
                            "UPDATE " + table + " SET outcome = ?, steps = steps + ?" + BY_KEY,
                            state.name(),
                            steps,
                            group,
                            id)
                    == 0) {
                Sql.update(connection, insert, row);
            }
            return steps(connection, id);
        }
        return existing(counter);
    }

    /** The counter of a transaction that has a row. */
    int steps(Connection connection, String id) throws SQLException {
        return existing(Sql.number(connection, "SELECT steps FROM " + table + BY_KEY, group, id));
    }

    private int existing(@Nullable Long counter) throws SQLException {
        if (counter == null) {
            throw schema.otherDatabase();
        }
        return counter.intValue();
    }

    /** Returns the committed rows among these, without waiting for locks. A row that is still OPEN gives UNKNOWN. */
    Map<String, Resolution> read(Connection connection, List<String> ids) throws SQLException {
        Map<String, Resolution> found = new HashMap<>();
        try (PreparedStatement query = connection.prepareStatement("SELECT transaction_id, outcome FROM " + table
                + " WHERE producer_group = ? AND transaction_id IN (?" + ", ?".repeat(ids.size() - 1) + ")")) {
            Sql.bind(query, Stream.concat(Stream.of(group), ids.stream()).toArray());
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    found.put(
                            rows.getString(1),
                            switch (State.valueOf(rows.getString(2))) {
                                case COMMIT -> Resolution.COMMIT;
                                case ROLLBACK -> Resolution.ROLLBACK;
                                case OPEN -> Resolution.UNKNOWN;
                            });
                }
            }
        }
        connection.commit();
        return found;
    }

    /** Makes the outcome final and returns it. It is UNKNOWN while the transaction is open. */
    Resolution decide(Connection connection, String id) throws SQLException {
        try {
            Resolution stored = read(connection, List.of(id)).get(id);
            if (stored == null) {
                insertRollback(connection, id);
            } else if (stored == Resolution.UNKNOWN) {
                rollBackUnprepared(connection, id);
            }
            connection.commit();
        } catch (SQLException e) {
            if (!isConflict(e)) {
                throw e;
            }
            connection.rollback();
        }
        return read(connection, List.of(id)).getOrDefault(id, Resolution.UNKNOWN);
    }

    /** A duplicate key, a deadlock or a lock timeout. Any other error is logged, and the check is repeated later. */
    private static boolean isConflict(SQLException e) {
        return e instanceof java.sql.SQLTimeoutException
                || String.valueOf(e.getSQLState()).matches("(23|40)...|55P03|57014|70100|90131");
    }

    private void insertRollback(Connection connection, String id) throws SQLException {
        long created = TransactionIds.millisOf(id);
        if (updateBriefly(connection, insert, group, id, State.ROLLBACK.name(), 0, created) == 0) {
            throw schema.otherDatabase();
        }
        // After the insert: the clean-up commits the watermark before it deletes a row.
        Long deletedBefore = readWatermark(connection);
        if (deletedBefore != null && created < deletedBefore) {
            connection.rollback();
            LOG.error(
                    "the outcome of transaction {} is unknown, because the rows of {} before {} are deleted;"
                            + " an operator must commit or roll back its messages",
                    id,
                    table,
                    Instant.ofEpochMilli(deletedBefore));
        } else if (!heartbeats.cover(connection, id)) {
            connection.rollback();
            LOG.warn(
                    "transaction {} ran in another copy of this database, whose producers must resolve it;"
                            + " if that copy is gone, run triad transaction rollback",
                    id);
        }
    }

    private void rollBackUnprepared(Connection connection, String id) throws SQLException {
        if (updateBriefly(
                        connection,
                        "UPDATE " + table + " SET outcome = 'ROLLBACK'" + BY_KEY + " AND outcome = 'OPEN'",
                        group,
                        id)
                > 0) {
            LOG.error(
                    "the connection of transaction {} was committed before JdbcTransaction.prepare(), so its messages are not part of that commit",
                    id);
        }
    }

    /** Other checks share the connection, so the statement waits only briefly for an open transaction. */
    private int updateBriefly(Connection connection, String sql, Object... values) throws SQLException {
        if (schema.dialect() == Dialect.POSTGRESQL) {
            Sql.update(connection, "SET LOCAL lock_timeout = 100");
            return Sql.update(connection, sql, values);
        }
        if (schema.dialect() == Dialect.MARIADB) {
            return Sql.update(connection, "SET STATEMENT max_statement_time = 0.2 FOR " + sql, values);
        }
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            Sql.bind(statement, values);
            int before = statement.getQueryTimeout();
            statement.setQueryTimeout(1);
            try {
                return statement.executeUpdate();
            } finally {
                statement.setQueryTimeout(before); // H2 keeps it for the whole connection.
            }
        }
    }

    /** Deletes the rows of older transactions, and returns their number. */
    int deleteBefore(Connection connection, long millis) throws SQLException {
        if (readWatermark(connection) == null) {
            Sql.update(
                    connection,
                    "INSERT INTO " + schema.metadata() + " (name, content) VALUES (?, ?)",
                    watermark,
                    millis);
        } else {
            Sql.update(
                    connection,
                    "UPDATE " + schema.metadata() + " SET content = ? WHERE name = ? AND content < ?",
                    millis,
                    watermark,
                    millis);
        }
        connection.commit();
        heartbeats.deleteBefore(connection, millis);
        return new ExpiredRows(table, "producer_group", "transaction_id", "created_at")
                .delete(connection, group, millis, TransactionIds.prefixAt(millis));
    }

    private @Nullable Long readWatermark(Connection connection) throws SQLException {
        return Sql.number(connection, "SELECT content FROM " + schema.metadata() + " WHERE name = ?", watermark);
    }
}
