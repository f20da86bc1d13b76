package io.triadmq.client.consume.dedup;

import io.triadmq.client.internal.sql.PostgresSql;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the marks of a {@link JdbcDedupStore} in the caller's transaction. A mark is a row which records that the
 * message with a given key was consumed.
 *
 * <p>The table's collation may treat two different keys as equal. The second key is then stored as its SHA-256 digest,
 * as is a key that the database cannot store.
 *
 * <p>On MySQL, a transaction's first plain SELECT fixes the snapshot that its later reads see. Until {@link #verify}, this class
 * uses only writes and locking reads there, so the snapshot is not taken before the application's own first read. Above READ
 * COMMITTED, a locking read may also lock the gap before its row. The insert of a new mark needs no read.
 */
final class MarkRows {
    private static final String BY_KEY = " WHERE scope = ? AND message_key = ?";

    /**
     * The age from which a colliding row gets a new timestamp. Longer than any transaction, because {@link #verify}
     * recognizes its row by the timestamp.
     */
    private static final long REFRESH_AFTER_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final String SQLSTATE_DUPLICATE = "23505";

    /** Keeps a statement below the drivers' limits on parameters. */
    private static final int KEYS_PER_STATEMENT = 1_000;

    record Row(String key, long markedAt) {}

    private final Connection connection;
    private final SqlDialect dialect;
    private final String table;
    private final String scope;
    private final long now;

    MarkRows(Connection connection, String table, String scope, long now) throws SQLException {
        this.connection = connection;
        this.dialect = SqlDialect.of(connection);
        this.table = table;
        this.scope = scope;
        this.now = now;
    }

    /** The time that new rows get, in milliseconds since 1970. */
    long time() {
        return now;
    }

    /** Returns an object that gives new rows another time. */
    MarkRows at(long time) throws SQLException {
        return new MarkRows(connection, table, scope, time);
    }

    /**
     * Marks the keys that are not marked yet, and returns them, each with the key of its row. It inserts in sorted order, so that two
     * transactions with common keys wait for each other instead of deadlocking.
     */
    Map<String, String> insertAll(Collection<String> keys) throws SQLException {
        Map<String, String> rowKeys = new HashMap<>();
        List<String> sorted = keys.stream().distinct().sorted().toList();
        for (int from = 0; from < sorted.size(); from += KEYS_PER_STATEMENT) {
            List<String> some = sorted.subList(from, Math.min(sorted.size(), from + KEYS_PER_STATEMENT));
            for (String key : insertTogether(some, rowKeys)) {
                String rowKey = insert(key);
                if (rowKey != null) {
                    rowKeys.put(key, rowKey);
                }
            }
        }
        return rowKeys;
    }

    /**
     * As {@link #insertAll}, for keys that may well be marked. A duplicate makes MySQL undo the statement's other rows and lock the gaps
     * in their place, where new keys go. So each key gets its own statement there.
     */
    Map<String, String> insertExpectingDuplicates(List<String> keys) throws SQLException {
        if (dialect != SqlDialect.MYSQL) {
            return insertAll(keys);
        }
        Map<String, String> rowKeys = new HashMap<>();
        for (String key : new TreeSet<>(keys)) {
            rowKeys.putAll(insertAll(List.of(key)));
        }
        return rowKeys;
    }

    /**
     * As {@link #insertAll}, for keys that are probably new. If a key is marked already, this method rolls the whole transaction back
     * and returns null. Only for PostgreSQL, MySQL and MariaDB.
     */
    @Nullable
    Map<String, String> insertAllOrRollBack(List<String> keys) throws SQLException {
        if (!areStorable(keys)) {
            return null;
        }
        Map<String, String> rowKeys = new HashMap<>(2 * keys.size());
        keys.forEach(key -> rowKeys.put(key, key));
        List<String> sorted = rowKeys.keySet().stream().sorted().toList();
        if (dialect == SqlDialect.POSTGRESQL ? insertNewOnPostgres(sorted) : insertNewOnMySql(sorted)) {
            return rowKeys;
        }
        connection.rollback();
        return null;
    }

    /** A plain INSERT takes about 5 µs for each row, and 10 µs with ON CONFLICT. */
    private boolean insertNewOnPostgres(List<String> keys) throws SQLException {
        String insert = "WITH marks AS (" + insertArray() + ") SELECT " + PostgresSql.DURABLE_COMMIT;
        try {
            Statements.text(connection, insert, scope, arrayOf(keys), now);
            return true;
        } catch (SQLException e) {
            if (!SQLSTATE_DUPLICATE.equals(e.getSQLState())) {
                throw e;
            }
            return false;
        }
    }

    /** IGNORE keeps the statement from failing, because MySQL would lock the gap of each row that it undoes. */
    private boolean insertNewOnMySql(List<String> keys) throws SQLException {
        for (int from = 0; from < keys.size(); from += KEYS_PER_STATEMENT) {
            List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_STATEMENT));
            try (PreparedStatement insert = connection.prepareStatement("INSERT IGNORE" + intoRows(some.size()))) {
                Statements.bind(insert, valuesOf(some));
                // IGNORE also turns other errors into warnings, such as a key that is too long for the column.
                if (insert.executeUpdate() != some.size() || insert.getWarnings() != null) {
                    return false;
                }
            }
        }
        return true;
    }

    private String intoRows(int count) {
        return " INTO " + table + " (scope, message_key, marked_at) VALUES "
                + String.join(", ", Collections.nCopies(count, "(?, ?, ?)"));
    }

    private Object[] valuesOf(List<String> keys) {
        return keys.stream().flatMap(key -> Stream.<Object>of(scope, key, now)).toArray();
    }

    /** With {@code preferQueryMode=simple}, the driver sends the array without its type. */
    private String insertArray() {
        return "INSERT INTO " + table + " (scope, message_key, marked_at) SELECT ?, unnest(CAST(? AS varchar[])), ?";
    }

    /** Inserts the keys in one statement where that works, and adds them to {@code rowKeys}. Returns the keys that are still undecided. */
    private List<String> insertTogether(List<String> keys, Map<String, String> rowKeys) throws SQLException {
        if (keys.size() == 1 || dialect == SqlDialect.STANDARD || !areStorable(keys)) {
            return keys;
        }
        return dialect == SqlDialect.POSTGRESQL ? insertOnPostgres(keys, rowKeys) : insertOnMySql(keys, rowKeys);
    }

    private List<String> insertOnPostgres(List<String> keys, Map<String, String> rowKeys) throws SQLException {
        String insert = insertArray() + " ON CONFLICT DO NOTHING RETURNING message_key, " + PostgresSql.DURABLE_COMMIT;
        Set<String> inserted = texts(insert, scope, arrayOf(keys), now);
        inserted.forEach(key -> rowKeys.put(key, key));
        List<String> others =
                keys.stream().filter(key -> !inserted.contains(key)).toList();
        if (others.isEmpty()) {
            return others;
        }
        // A conflict does not prove that a key is marked: the collation may treat a different key or scope as equal.
        // Look for exact matches.
        Set<String> marked = texts(
                "SELECT message_key FROM " + table + " WHERE scope = ? AND message_key = ANY (?)"
                        + " AND convert_to(scope, 'UTF8') = convert_to(?, 'UTF8')",
                scope,
                arrayOf(others),
                scope);
        return others.stream().filter(key -> !marked.contains(key)).toList();
    }

    private Array arrayOf(List<String> keys) throws SQLException {
        return connection.createArrayOf("varchar", keys.toArray(String[]::new));
    }

    private Set<String> texts(String sql, Object... values) throws SQLException {
        Set<String> texts = new HashSet<>();
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            Statements.bind(statement, values);
            try (ResultSet found = statement.executeQuery()) {
                while (found.next()) {
                    texts.add(found.getString(1));
                }
            }
        }
        return texts;
    }

    /** One duplicate undoes the whole statement, and only that statement. */
    private List<String> insertOnMySql(List<String> keys, Map<String, String> rowKeys) throws SQLException {
        try {
            Statements.update(connection, "INSERT" + intoRows(keys.size()), valuesOf(keys));
        } catch (SQLException e) {
            if (!mayBeDuplicate(e)) {
                throw e;
            }
            return keys;
        }
        keys.forEach(key -> rowKeys.put(key, key));
        return List.of();
    }

    /**
     * Deletes marks that this transaction has inserted.
     *
     * @param rowKeys the result of {@link #insertAll}
     */
    void delete(List<String> keys, Map<String, String> rowKeys) throws SQLException {
        // A redelivery looks for a digest only after colliding with another key's row. Deleting that row would hide the
        // digest.
        if (!rowKeys.entrySet().stream().allMatch(row -> row.getKey().equals(row.getValue()))) {
            throw new SQLTransactionRollbackException(
                    "table " + table + " does not distinguish some of the keys, so their batch cannot be divided");
        }
        try (PreparedStatement delete = connection.prepareStatement("DELETE FROM " + table + BY_KEY)) {
            for (String key : keys) {
                Statements.bind(delete, scope, key);
                delete.addBatch();
            }
            delete.executeBatch();
        }
    }

    /** Returns the row that marks a key, or null. It does not write, and does not reflect transactions that are still open. */
    @Nullable
    Row findMark(String key) throws SQLException {
        if (isStorable(key)) {
            Row row = find(key);
            if (row == null || row.key.equals(key)) {
                return row;
            }
        }
        return find(digestOf(key));
    }

    /** Returns the first row in a range of keys that is not older than a time, or null. */
    @Nullable
    Row findBetween(String from, String to, long minTime) throws SQLException {
        // The limit keeps MySQL from locking the row behind the range.
        return select(
                " WHERE scope = ? AND message_key BETWEEN ? AND ? AND marked_at >= ? ORDER BY message_key"
                        + (dialect == SqlDialect.STANDARD ? "" : " LIMIT 1") + lockOnMySql(),
                scope,
                from,
                to,
                minTime);
    }

    /** Gives an existing row the time of new rows. Throws if a clean-up has deleted the row. */
    void refresh(String rowKey) throws SQLException {
        // With useAffectedRows, MySQL's drivers do not count a row that has the time already.
        if (setTime(rowKey) == 0 && find(rowKey) == null) {
            throw justChanged(rowKey);
        }
    }

    private int setTime(String rowKey) throws SQLException {
        return Statements.update(connection, "UPDATE " + table + " SET marked_at = ?" + BY_KEY, now, scope, rowKey);
    }

    private boolean areStorable(List<String> keys) throws SQLException {
        return isStorable(String.join(" ", keys));
    }

    private boolean isStorable(String key) throws SQLException {
        // A Latin-1 connection replaces other characters, so a redelivery would not recognize its mark.
        // The query reads no table, and so starts no snapshot.
        if (dialect.isMySqlFamily()) {
            return key.chars().allMatch(character -> character < 0x80)
                    || key.equals(Statements.text(connection, "SELECT ?", key));
        }
        return dialect != SqlDialect.POSTGRESQL || key.indexOf('\0') < 0;
    }

    /** Returns the key of the new row, or null if the key is marked already. */
    private @Nullable String insert(String key) throws SQLException {
        if (isStorable(key)) {
            Row other = insertOrFind(key);
            if (other == null) {
                return key;
            }
            if (other.key.equals(key)) {
                return null;
            }
            // A redelivery looks for the digest only after colliding with this row, so the clean-up must keep both
            // equally long.
            if (other.markedAt < now - REFRESH_AFTER_MILLIS) {
                setTime(key);
            }
        }
        String digest = digestOf(key);
        return insertOrFind(digest) == null ? digest : null;
    }

    /**
     * Inserts a mark and returns null, or returns the existing row that conflicts with it. That row may hold a
     * different key that the collation treats as equal. A conflict leaves the transaction usable.
     */
    private @Nullable Row insertOrFind(String key) throws SQLException {
        String insert = "INSERT" + intoRows(1);
        if (dialect == SqlDialect.POSTGRESQL) {
            // The broker never redelivers an acknowledged message, so the database commit must be durable.
            String returning = " ON CONFLICT DO NOTHING RETURNING 1, " + PostgresSql.DURABLE_COMMIT;
            return Statements.number(connection, insert + returning, scope, key, now) != null
                    ? null
                    : findOrThrow(key, justChanged(key));
        }
        // Some databases end a transaction in which a statement failed; going back to the savepoint keeps it alive.
        Savepoint before = dialect.isMySqlFamily() ? null : connection.setSavepoint();
        try {
            Statements.update(connection, insert, scope, key, now);
            return null;
        } catch (SQLException e) {
            if (!mayBeDuplicate(e)) {
                throw e;
            }
            try {
                if (before != null) {
                    connection.rollback(before);
                }
            } catch (SQLException broken) {
                e.addSuppressed(broken);
                throw e;
            }
            return findOrThrow(key, e);
        }
    }

    /**
     * Databases do not agree on how to report a duplicate, so the key is looked up after any error. But after a lock timeout, READ
     * UNCOMMITTED would show the mark of a transaction that may still roll back.
     */
    private boolean mayBeDuplicate(SQLException failure) {
        try {
            return String.valueOf(failure.getSQLState()).startsWith("23")
                    || (!dialect.isMySqlFamily()
                            && connection.getTransactionIsolation() != Connection.TRANSACTION_READ_UNCOMMITTED);
        } catch (SQLException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    private Row findOrThrow(String key, SQLException ifMissing) throws SQLException {
        try {
            Row row = find(key);
            if (row != null) {
                return row;
            }
        } catch (SQLException e) {
            ifMissing.addSuppressed(e);
        }
        throw ifMissing;
    }

    /**
     * Throws if this transaction's mark is gone. The application's code may have ignored an error that rolled the
     * transaction back, such as a deadlock in MySQL. Its later statements would then commit without the mark. The
     * timestamp distinguishes this mark from one that another consumer has inserted since.
     *
     * <p>The read needs no lock, because every snapshot shows the transaction's own rows. It may start the snapshot, because the
     * application's last statement has run.
     */
    void verify(String key) throws SQLException {
        Row row = select(BY_KEY, scope, key);
        if (row == null || row.markedAt != now) {
            throw rolledBack(key);
        }
    }

    static SQLException justChanged(String key) {
        return new SQLTransactionRollbackException("the mark of " + key + " has just changed", "40001");
    }

    static SQLException rolledBack(String key) {
        return new SQLTransactionRollbackException(
                "the transaction was rolled back while the effect of " + key + " was running");
    }

    private @Nullable Row find(String key) throws SQLException {
        return select(BY_KEY + lockOnMySql(), scope, key);
    }

    private String lockOnMySql() {
        return dialect.isMySqlFamily() ? " LOCK IN SHARE MODE" : "";
    }

    private @Nullable Row select(String condition, Object... values) throws SQLException {
        try (PreparedStatement find =
                connection.prepareStatement("SELECT scope, message_key, marked_at FROM " + table + condition)) {
            Statements.bind(find, values);
            try (ResultSet found = find.executeQuery()) {
                if (!found.next()) {
                    return null;
                }
                if (!scope.equals(found.getString(1))) {
                    throw new IllegalStateException("table " + table + " does not distinguish '" + scope + "' from '"
                            + found.getString(1) + "': its scope needs a collation that compares exactly");
                }
                return new Row(found.getString(2), found.getLong(3));
            }
        }
    }

    private static String digestOf(String key) {
        return "sha256:" + HexFormat.of().formatHex(Digests.sha256(key));
    }
}
