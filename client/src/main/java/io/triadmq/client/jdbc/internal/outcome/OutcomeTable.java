package io.triadmq.client.jdbc.internal.outcome;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.SqlConflicts;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.database.ServerInfo;
import io.triadmq.client.jdbc.internal.database.ServerInfoQuery;
import io.triadmq.client.jdbc.internal.database.TransactionOrigin;
import io.triadmq.client.produce.Resolution;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTimeoutException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and reads the outcome rows of one producer group. Thread-safe. Every connection passed in has auto-commit off.
 *
 * <p>An <i>outcome row</i> records in the application's database whether a transaction committed, so that any producer
 * of the group can answer a broker's transaction check.
 *
 * <p>A transaction writes its own row, with COMMIT, before it sends a half message ({@link #write}). A check that finds
 * no row inserts one with ROLLBACK ({@link #decide}), if {@link RollbackRules} allows that on the check's server. The
 * primary key blocks this insert while the transaction is open, and fails it after a commit. The insert therefore
 * succeeds only if the transaction can never commit, or if the table has lost its row. {@link SentinelRows} and the clean-up's
 * watermark rule out such a loss.
 *
 * <p>The column {@code steps} is the counter that {@code RowCounter} maintains.
 */
public final class OutcomeTable {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomeTable.class);

    /** The values of the column {@code outcome}. */
    public enum StoredOutcome {
        /** The transaction uses the row to count its messages, and has not been prepared. */
        OPEN,
        /** The transaction was prepared. Other connections see this value only after the transaction has committed. */
        COMMIT,
        /** A query has proved that the transaction cannot commit its messages. */
        ROLLBACK
    }

    /** The row's counter after a write, the server that executed the write, and the {@link TransactionOrigin#sentinel}. */
    public record WriteResult(int counter, ServerInfo server, int sentinel) {}

    static final String BY_KEY = " WHERE producer_group = ? AND transaction_id = ?";

    private static final int MYSQL_LOCK_TIMEOUT = 1205;
    private static final int MYSQL_LOCK_NOWAIT = 3572;

    private final Schema schema;
    private final String table;
    private final String group;
    private final OutcomeWriter writer;
    private final ServerInfoQuery serverInfoQuery;
    private final HeartbeatRows heartbeats;
    private final RollbackRules rollbackRules;
    private final SentinelRows sentinels;
    private final OutcomePurger purger;

    /** Opens the table for one producer, and commits that producer's first heartbeat. */
    public OutcomeTable(Connection connection, Schema schema, String group) throws SQLException {
        this.schema = schema;
        this.table = schema.outcomeTable();
        this.group = group;
        this.purger = new OutcomePurger(schema, group);
        this.serverInfoQuery = ServerInfoQuery.open(connection, schema);
        this.heartbeats = new HeartbeatRows(connection, schema, serverInfoQuery, group);
        this.rollbackRules = new RollbackRules(
                schema.dialect(), ServerInfoQuery.urlOf(connection).hashCode(), heartbeats);
        this.sentinels = new SentinelRows(schema);
        this.writer = new OutcomeWriter(schema, group, serverInfoQuery, sentinels);
        sentinels.renew(connection);
    }

    public Schema schema() {
        return schema;
    }

    public ServerInfoQuery serverInfoQuery() {
        return serverInfoQuery;
    }

    public HeartbeatRows heartbeats() {
        return heartbeats;
    }

    /** Commits the next heartbeat, and replaces a lost sentinel. */
    void writeHeartbeat(Connection connection) throws SQLException {
        if (heartbeats.write(connection)) {
            sentinels.renew(connection);
        }
    }

    /** Whether a transaction has found the table emptied since the last heartbeat. */
    boolean needsNewSentinel() {
        return sentinels.needsRenewal();
    }

    /** Returns the origin of the transaction that has just written its row. */
    public TransactionOrigin originOf(WriteResult written) {
        return heartbeats.originOn(written.server(), rollbackRules.urlHash(), written.sentinel());
    }

    /** Returns the origin that a transaction would have on the server of the last heartbeat. */
    public TransactionOrigin currentOrigin() {
        return heartbeats.originOn(heartbeats.server(), rollbackRules.urlHash(), sentinels.current());
    }

    /** Throws if the connection leads to another database, or to a copy or a replica of the producer's database. */
    public void requireSameServer(Connection connection) throws SQLException {
        ServerInfo server = serverInfoQuery.read(connection);
        if (!schema.matchesDatabaseId(server)) {
            throw schema.wrongDatabaseError();
        }
        if (!heartbeats.hasProducerTables(server) || !heartbeats.hasHeartbeatOn(server)) {
            throw new SQLNonTransientException(
                    "checkDataSource leads to a copy or a replica of the producer's database, not to the primary");
        }
    }

    /**
     * Writes a row in the application's transaction, and adds {@code increment} to its counter. On PostgreSQL, the
     * write also turns {@code synchronous_commit} on for the transaction, if it is off.
     */
    public WriteResult write(Connection connection, String key, StoredOutcome outcome, int increment)
            throws SQLException {
        try {
            return writer.write(connection, key, outcome, increment);
        } catch (SQLException e) {
            heartbeats.recordFailure(e);
            throw e;
        }
    }

    /** As {@link #write}, for a transaction's first write. A first write with COMMIT must also be the last. */
    public WriteResult writeFirst(Connection connection, String transactionId, StoredOutcome outcome, int counter)
            throws SQLException {
        try {
            return writer.writeFirst(connection, transactionId, outcome, counter);
        } catch (SQLException e) {
            heartbeats.recordFailure(e);
            throw e;
        }
    }

    /** Returns the counter of a row; null if the connection sees no such row. */
    public @Nullable Integer readCounter(Connection connection, String transactionId) throws SQLException {
        Long counter = Statements.number(connection, "SELECT steps FROM " + table + BY_KEY, group, transactionId);
        return counter == null ? null : counter.intValue();
    }

    /**
     * Returns the outcomes of those transactions that have a committed row, without waiting for locks. A row that is
     * still OPEN gives UNKNOWN. Commits the connection.
     */
    Map<String, Resolution> read(Connection connection, List<String> ids) throws SQLException {
        Map<String, Resolution> found = new HashMap<>();
        List<String> padded = Statements.padded(ids);
        try (PreparedStatement select = connection.prepareStatement("SELECT transaction_id, outcome FROM " + table
                + " WHERE producer_group = ? AND transaction_id IN (?" + ", ?".repeat(padded.size() - 1) + ")")) {
            Statements.bind(
                    select, Stream.concat(Stream.of(group), padded.stream()).toArray());
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    found.put(
                            rows.getString(1),
                            switch (StoredOutcome.valueOf(rows.getString(2))) {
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

    /**
     * Returns the outcome of a transaction, and stores ROLLBACK if that makes the outcome final. Ends the connection's
     * transaction. For a transaction with half messages:
     *
     * <ul>
     *   <li>A row with COMMIT or ROLLBACK is the answer.
     *   <li>A missing row gives ROLLBACK if {@link #proveRollback} succeeds. It gives UNKNOWN while the transaction is
     *       open, and on a server that cannot know the outcome.
     *   <li>A committed row that is still OPEN becomes ROLLBACK, because the commit that included the row came before
     *       {@code prepare()}.
     * </ul>
     *
     * <p>{@link OutcomeQuery.Purpose#UNPREPARED} gives the rules for a transaction without half messages.
     */
    public Resolution decide(Connection connection, OutcomeQuery query) throws SQLException {
        String transactionId = query.transactionId();
        boolean unprepared = query.purpose().isUnprepared();
        try {
            Resolution stored = read(connection, List.of(transactionId)).get(transactionId);
            if (stored == null && proveRollback(connection, query)) {
                if (unprepared) {
                    // Discard any ROLLBACK row: no broker will ask, and an unprepared query takes any row for a commit.
                    connection.rollback();
                } else {
                    connection.commit();
                }
                return Resolution.ROLLBACK;
            }
            if (stored == Resolution.UNKNOWN && !unprepared) {
                rollBackOpenRow(connection, transactionId);
                connection.commit();
            }
        } catch (SQLException e) {
            if (!isConflict(e)) {
                throw e;
            }
        }
        // Read the row again, because the sender or another check may have committed it meanwhile.
        connection.rollback();
        Resolution stored = read(connection, List.of(transactionId)).get(transactionId);
        if (stored == null) {
            return Resolution.UNKNOWN;
        }
        return unprepared ? Resolution.COMMIT : stored;
    }

    /**
     * Whether the error is a duplicate key, a deadlock or a lock timeout. These errors mean that another transaction
     * has written or locked the row.
     */
    private boolean isConflict(SQLException e) {
        return e instanceof SQLTimeoutException
                || SqlConflicts.isWrittenByAnother(e)
                || String.valueOf(e.getSQLState()).matches("55P03|57014|70100")
                || (schema.dialect().isMySqlFamily()
                        && (e.getErrorCode() == MYSQL_LOCK_TIMEOUT || e.getErrorCode() == MYSQL_LOCK_NOWAIT));
    }

    /**
     * Returns true if the transaction has no row, and this server would have the row after a commit. It may leave an
     * uncommitted ROLLBACK row, which the caller commits or discards. Throws a {@linkplain #isConflict conflict} if
     * another transaction holds the row.
     *
     * <p>All statements run in one database transaction, so they reach one server even through a proxy.
     */
    private boolean proveRollback(Connection connection, OutcomeQuery query) throws SQLException {
        String transactionId = query.transactionId();
        ServerInfo server = serverInfoQuery.read(connection);
        TransactionOrigin origin = query.origin();
        String reasonToRefuse = origin == null
                ? "it names no origin, so no server can prove that it would have its row"
                : rollbackRules.reasonToRefuse(connection, server, origin, query.senderMayCommit());
        if (reasonToRefuse != null) {
            logRefusal(query, reasonToRefuse);
            return false;
        }
        if (query.purpose() == OutcomeQuery.Purpose.UNPREPARED) {
            return read(connection, List.of(transactionId)).isEmpty();
        }
        if (schema.dialect().isMySqlFamily() && lockRow(connection, transactionId)) {
            return false;
        }
        long created = TransactionIds.millisOf(transactionId);
        // A demoted primary cannot insert the row. There, lockRow has proved that the transaction has ended.
        if (!server.readOnly()) {
            updateWithShortLockWait(
                    connection, writer.insertSql(), group, transactionId, StoredOutcome.ROLLBACK.name(), 0, created);
        }
        // The row may be missing because the clean-up has deleted it. The clean-up commits its watermark
        // before it deletes a row, so a read after the insert cannot miss that.
        Long deletedBefore = purger.watermark(connection);
        if (deletedBefore != null && created < deletedBefore) {
            LOG.error(
                    "the outcome of transaction {} is unknown, because the rows of {} before {} are deleted;"
                            + " an operator must commit or roll back its messages",
                    transactionId,
                    table,
                    Instant.ofEpochMilli(deletedBefore));
            return false;
        }
        // Without prepare() there is no half message to protect, and no write has looked for the sentinel.
        if (!query.purpose().isUnprepared() && !sentinels.provesRowsKept(connection, query)) {
            logRefusal(query, table + " was emptied or dropped, and may have held its commit");
            return false;
        }
        return true;
    }

    private static void logRefusal(OutcomeQuery query, String reason) {
        if (query.purpose() == OutcomeQuery.Purpose.BROKER_CHECK) {
            LOG.warn(
                    "transaction {} has no outcome in this database, and stays open: {}. If no other producer resolves it,"
                            + " use triad transaction commit or rollback",
                    query.transactionId(),
                    reason);
        }
    }

    /**
     * Takes a shared lock on the row in MySQL or MariaDB, and returns whether the row exists. Throws at once if an open
     * transaction holds the row, because other checks wait for this connection. MySQL before version 8 has no NOWAIT,
     * and waits for the lock.
     */
    private boolean lockRow(Connection connection, String transactionId) throws SQLException {
        String lock = " LOCK IN SHARE MODE NOWAIT";
        if (schema.dialect() == SqlDialect.MYSQL) {
            lock = connection.getMetaData().getDatabaseMajorVersion() < 8 ? " LOCK IN SHARE MODE" : " FOR SHARE NOWAIT";
        }
        return Statements.number(
                        DriverConnection.of(connection), "SELECT 1 FROM " + table + BY_KEY + lock, group, transactionId)
                != null;
    }

    /** Changes a committed row from OPEN to ROLLBACK. */
    private void rollBackOpenRow(Connection connection, String transactionId) throws SQLException {
        if (schema.dialect().isMySqlFamily()) {
            lockRow(connection, transactionId);
        }
        String update = "UPDATE " + table + " SET outcome = 'ROLLBACK'" + BY_KEY + " AND outcome = 'OPEN'";
        if (updateWithShortLockWait(connection, update, group, transactionId) > 0) {
            LOG.error(
                    "the connection of transaction {} was committed before JdbcTransaction.prepare(), so its messages are not part of that commit",
                    transactionId);
        }
    }

    /**
     * Runs an update that waits for a row lock for at most 100 ms on PostgreSQL, and 1 s on H2. On MySQL and MariaDB,
     * the caller has used {@link #lockRow} to show that no open transaction holds the row.
     */
    private int updateWithShortLockWait(Connection connection, String sql, Object... values) throws SQLException {
        if (schema.dialect() == SqlDialect.POSTGRESQL) {
            Statements.execute(connection, "SET LOCAL lock_timeout = 100");
        }
        if (schema.dialect() != SqlDialect.STANDARD) {
            return Statements.update(connection, sql, values);
        }
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            Statements.bind(statement, values);
            int previousTimeout = statement.getQueryTimeout();
            statement.setQueryTimeout(1);
            try {
                return statement.executeUpdate();
            } finally {
                statement.setQueryTimeout(previousTimeout); // H2 keeps it for the whole connection.
            }
        }
    }

    /** Deletes the rows of transactions that started before the time, and returns their number. */
    int deleteBefore(Connection connection, long millis) throws SQLException {
        return purger.deleteBefore(connection, millis);
    }
}
