package io.triadmq.client.consume.dedup;

import io.triadmq.client.consume.dedup.ContentMarks.Inserted;
import io.triadmq.client.consume.dedup.ContentMarks.Unmarked;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.internal.sql.DriverStatus;
import io.triadmq.client.internal.sql.PostgresSql;
import io.triadmq.client.internal.sql.RowPurger;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates effects with a table in the application's database. It inserts a row, the <i>mark</i>, in each effect's
 * own transaction.
 *
 * <p><b>Guarantees</b> that the changes that an effect makes through its connection happen exactly once per key, for
 * all members of the group that use the same table and scope, through crashes of members, brokers and the database: mark
 * and effect are committed together or not at all, and the primary key lets only one transaction mark a key. This holds
 * as long as the mark is kept ({@link #forget}), the database is durable, and its transactions are atomic. When the
 * outcome of a commit is not known (the connection broke), {@link #runOnce} fails, the message is delivered again, and the mark
 * decides.
 *
 * <p><b>Does not</b> cover what an effect does elsewhere (calls, mails, another database), and not an effect that
 * commits the connection itself.
 *
 * <p>A second member at the same key waits for the first one's transaction, as long as the database lets it, and then
 * sees the mark, or may go first. On PostgreSQL above READ COMMITTED both may run the effect, and only one commits.
 *
 * <p>Works with every database that has primary keys and savepoints. {@link #createTable} creates this table:
 *
 * <pre>
 * CREATE TABLE t (scope VARCHAR(128) NOT NULL, message_key VARCHAR(255) NOT NULL, marked_at BIGINT NOT NULL,
 *                 PRIMARY KEY (scope, message_key))
 * </pre>
 *
 * <p>Keys are compared exactly. If the table's collation treats two keys as equal, as MySQL's does with trailing spaces, the second
 * one is stored as a digest. Two scopes that the table treats as equal give an error.
 *
 * <p>A {@link DedupKey} with a content takes a second row, and its rows count as made up to an hour later.
 *
 * <p>Thread-safe if the data source is.
 */
public final class JdbcDedupStore implements BatchDedupStore<Connection> {
    private static final int MAX_SCOPE_LENGTH = 128;
    static final int MAX_KEY_LENGTH = 255;

    /**
     * After a duplicate, batches use the slower statement that tolerates duplicates for this long. Redeliveries come in bursts, and
     * each failure of the quicker statement leaves an error in PostgreSQL's log.
     */
    private static final long EXPECT_DUPLICATES_MILLIS = 60_000;

    /** Allows only plain SQL names, because the name is concatenated into statements. */
    private static final Pattern TABLE_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*(\\.[A-Za-z_][A-Za-z0-9_]*)?");

    private final DataSource database;
    private final String table;
    private final String scope;
    private final Clock clock;
    private final ReusedIdLog reusedIds = new ReusedIdLog();

    /** When a batch last had a key that was marked already. */
    private volatile @Nullable Long lastDuplicateMillis;

    /**
     * Creates a store without accessing the database.
     *
     * @param table a table only for marks, as described above
     * @param scope separates the marks of independent effects; usually the consumer group
     * @throws IllegalArgumentException if the table's name is not a plain SQL name, or the scope does not have 1 to 128
     *     characters
     */
    public JdbcDedupStore(DataSource database, String table, String scope) {
        this(database, table, scope, Clock.systemUTC());
    }

    JdbcDedupStore(DataSource database, String table, String scope, Clock clock) {
        if (!TABLE_NAME.matcher(table).matches()) {
            throw new IllegalArgumentException("not a table name: " + table);
        }
        if (scope.isEmpty() || scope.length() > MAX_SCOPE_LENGTH) {
            throw new IllegalArgumentException("a scope has 1 to " + MAX_SCOPE_LENGTH + " characters: " + scope);
        }
        this.database = database;
        this.table = table;
        this.scope = scope;
        this.clock = clock;
    }

    /**
     * Creates the table if it is not there.
     *
     * @throws SQLException if a database operation fails
     */
    public void createTable() throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS " + table + " (scope VARCHAR(" + MAX_SCOPE_LENGTH
                    + ") NOT NULL, message_key VARCHAR(" + MAX_KEY_LENGTH
                    + ") NOT NULL, marked_at BIGINT NOT NULL, PRIMARY KEY (scope, message_key))"
                    + (SqlDialect.of(connection).isMySqlFamily()
                            ? " ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"
                            : ""));
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        }
    }

    /**
     * Runs the effect and marks the key in one transaction, unless the key is already marked.
     *
     * @return whether the effect ran
     * @throws IllegalArgumentException if the key has more than 255 characters
     * @throws Exception from the effect or the database; a retry is safe
     */
    @Override
    public boolean runOnce(String key, Effect<? super Connection> effect) throws Exception {
        return runOnce(DedupKey.of(key), effect);
    }

    /** As {@link #runOnce(String, Effect)}, and tells different contents under one id apart. */
    @Override
    public boolean runOnce(DedupKey key, Effect<? super Connection> effect) throws Exception {
        OpenMarks committed = commit(List.of(key), (marks, connection) -> {
            if (marks.isNew(0)) {
                effect.run(connection);
            }
        });
        return committed.isNew(0);
    }

    /**
     * Marks the keys, runs the effects and commits, all in one transaction.
     *
     * @throws IllegalArgumentException if a key has more than 255 characters
     * @throws Exception from the effects or the database; a retry is safe
     */
    @Override
    public void runBatch(List<String> keys, Effects<? super Connection> effects) throws Exception {
        runBatchOf(withoutContent(keys), effects);
    }

    /** As {@link #runBatch}, and tells different contents under one id apart. */
    @Override
    public void runBatchOf(List<DedupKey> keys, Effects<? super Connection> effects) throws Exception {
        var unused = commit(keys, effects);
    }

    private static List<DedupKey> withoutContent(List<String> keys) {
        return keys.stream().map(DedupKey::of).toList();
    }

    private OpenMarks commit(List<DedupKey> keys, Effects<? super Connection> effects) throws Exception {
        try (Connection connection = database.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            OpenMarks marks;
            try {
                marks = markAllFirst(connection, keys, /* mayPostpone= */ true);
                effects.run(marks, marks.isWritten() ? connection : FirstUse.watching(connection, marks));
                marks.verify();
                connection.commit();
            } catch (Throwable e) {
                rollBack(connection, autoCommit, e);
                throw e;
            }
            connection.setAutoCommit(autoCommit);
            return marks;
        }
    }

    /** Enabling auto-commit commits the open transaction, so it may only follow a successful rollback. */
    private static void rollBack(Connection connection, boolean autoCommit, Throwable cause) {
        try {
            connection.rollback();
            connection.setAutoCommit(autoCommit);
        } catch (SQLException e) {
            cause.addSuppressed(e); // the connection is broken, and the database ends its transaction
        }
    }

    /**
     * Marks a key in the caller's transaction. If the result is true, the caller runs the effect on the same
     * connection, and commits both. A caller that ignores a failed statement must not commit, because the failure may
     * have undone the mark.
     *
     * @param connection without auto-commit
     * @return false if the key is already marked; the transaction stays usable
     * @throws IllegalArgumentException if the connection has auto-commit on, or a key has more than 255 characters
     * @throws SQLException if a database operation fails
     */
    public boolean mark(Connection connection, String key) throws SQLException {
        return tryMark(connection, key).isPresent();
    }

    /** A mark in a transaction that is still open. */
    @FunctionalInterface
    public interface Mark {
        /** Call this just before the commit. It throws if a deadlock or a rollback has undone the mark. */
        void verify() throws SQLException;

        /** False if only {@link #verify} writes the mark. It then throws if another transaction has marked the key meanwhile. */
        default boolean isWritten() {
            return true;
        }
    }

    /** As {@link #mark}, for an effect that may continue after a failed statement. Empty if the key is marked already. */
    public Optional<Mark> tryMark(Connection connection, String key) throws SQLException {
        return tryMark(connection, DedupKey.of(key));
    }

    /** As {@link #tryMark(Connection, String)}, and tells different contents under one id apart. */
    public Optional<Mark> tryMark(Connection connection, DedupKey key) throws SQLException {
        return ifNew(markAllOf(connection, List.of(key), List.of(key), /* mayPostpone= */ false));
    }

    private static Optional<Mark> ifNew(OpenMarks mark) {
        return mark.isEmpty() ? Optional.empty() : Optional.of(mark);
    }

    /**
     * As {@link #tryMark}, for a caller that always verifies the mark. If PostgreSQL has reported that no transaction is open yet,
     * and the mark would start the snapshot before the effect does, this only looks the key up in a transaction of its own.
     * {@link Mark#verify} then writes the mark. In either case, the caller's transaction has begun when this method returns.
     */
    public Optional<Mark> tryMarkFirst(Connection connection, String key) throws SQLException {
        return tryMarkFirst(connection, DedupKey.of(key));
    }

    /** As {@link #tryMarkFirst(Connection, String)}, and tells different contents under one id apart. */
    public Optional<Mark> tryMarkFirst(Connection connection, DedupKey key) throws SQLException {
        OpenMarks mark = markAllOf(connection, List.of(key), List.of(key), /* mayPostpone= */ true);
        mark.watchForRollback(0);
        return ifNew(mark);
    }

    /**
     * Marks several keys in the caller's transaction, with one statement on PostgreSQL and MariaDB.
     *
     * @param keys the keys to which the result's indexes refer
     * @param candidates the keys without those that the caller knows to be marked
     * @param mayPostpone whether to act as {@link #tryMarkFirst} instead of {@link #tryMark}
     * @throws IllegalArgumentException if the connection has auto-commit on, or a key has more than 255 characters
     * @throws SQLException if a database operation fails
     */
    public OpenMarks markAll(Connection connection, List<String> keys, List<String> candidates, boolean mayPostpone)
            throws SQLException {
        return markAllOf(connection, withoutContent(keys), withoutContent(candidates), mayPostpone);
    }

    /** As {@link #markAll}, and tells different contents under one id apart. The contents take a second statement. */
    public OpenMarks markAllOf(
            Connection connection, List<DedupKey> keys, List<DedupKey> candidates, boolean mayPostpone)
            throws SQLException {
        requireTransaction(connection);
        requireValid(keys);
        ContentMarks rows = rowsOn(connection, keys);
        boolean idle = mayPostpone
                && SqlDialect.of(connection) == SqlDialect.POSTGRESQL
                && DriverStatus.of(connection) == DriverStatus.IDLE;
        boolean hasOneSnapshot = idle && PostgresSql.hasOneSnapshot(connection);
        // The query above began a transaction. If the driver reports that too, its earlier IDLE was about this session,
        // so a rollback loses none of the caller's work.
        boolean mayRollBack = idle && DriverStatus.of(connection) == DriverStatus.IN_TRANSACTION;
        if (mayRollBack && hasOneSnapshot) {
            try (ConnectionLease lookUp = ConnectionLease.readCommittedOn(connection)) {
                Set<DedupKey> unmarked =
                        rowsOn(lookUp.get(), keys).insertAll(candidates).marks().keySet();
                return OpenMarks.postponed(connection, rows, keys, unmarked);
            }
        }
        boolean isBatch = mayRollBack && candidates.size() > 1;
        return OpenMarks.written(
                connection,
                rows,
                keys,
                rows.insertAll(candidates, isBatch ? this::insertBatch : MarkRows::insertExpectingDuplicates));
    }

    /**
     * As {@link #markAllOf}, for a caller that has just begun the transaction: it has no savepoint, and no {@code SET TRANSACTION} has
     * run. On MySQL and MariaDB, one statement then marks all keys, and a duplicate locks no gap.
     * If the driver reports that the transaction holds no work, this method
     * rolls it back and reads the existing marks in a transaction of its own.
     */
    public OpenMarks markAllFirst(Connection connection, List<DedupKey> keys, boolean mayPostpone) throws SQLException {
        if (!SqlDialect.of(connection).isMySqlFamily() || !DriverStatus.isIdleOnMySql(connection)) {
            return markAllOf(connection, keys, keys, mayPostpone);
        }
        requireTransaction(connection);
        requireValid(keys);
        ContentMarks rows = rowsOn(connection, keys);
        Inserted inserted = rows.insertAllOrRollBack(keys);
        if (inserted == null) {
            inserted = needsReadCommitted(connection)
                    ? rows.insertUnmarked(lookUp(connection, keys))
                    : rows.insertAll(keys, MarkRows::insertExpectingDuplicates);
        }
        return OpenMarks.written(connection, rows, keys, inserted);
    }

    private Unmarked lookUp(Connection connection, List<DedupKey> keys) throws SQLException {
        try (ConnectionLease lease = ConnectionLease.readCommittedOn(connection)) {
            Unmarked unmarked = rowsOn(lease.get(), keys).lookUp(keys);
            lease.get().commit();
            return unmarked;
        }
    }

    /** Whether READ COMMITTED keeps InnoDB from locking gaps. A server that logs statements refuses writes at that level. */
    private static boolean needsReadCommitted(Connection connection) throws SQLException {
        return SqlDialect.of(connection).isMySqlFamily()
                && !"STATEMENT".equals(Statements.text(connection, "SELECT @@binlog_format"));
    }

    private static void requireTransaction(Connection connection) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalArgumentException(
                    "a deduplication mark needs a transaction; otherwise it would remain after a failed effect");
        }
    }

    /** Inserts the first marks of a PostgreSQL transaction that holds nothing else yet. */
    private Map<String, String> insertBatch(MarkRows rows, List<String> keys) throws SQLException {
        Long last = lastDuplicateMillis;
        boolean expectsDuplicates = last != null && Math.abs(clock.millis() - last) < EXPECT_DUPLICATES_MILLIS;
        Map<String, String> inserted = expectsDuplicates ? null : rows.insertAllOrRollBack(keys);
        if (inserted == null) {
            inserted = rows.insertAll(keys);
            if (!inserted.keySet().containsAll(keys)) {
                lastDuplicateMillis = clock.millis();
            }
        }
        return inserted;
    }

    /**
     * Returns the keys that no committed transaction has marked. It only reads, and waits for no other transaction.
     *
     * @throws SQLException if a database operation fails
     */
    public Set<String> findUnmarked(Connection connection, List<String> keys) throws SQLException {
        return findUnmarkedOf(connection, withoutContent(keys)).stream()
                .map(DedupKey::id)
                .collect(Collectors.toSet());
    }

    /** As {@link #findUnmarked}, and tells different contents under one id apart. */
    public Set<DedupKey> findUnmarkedOf(Connection connection, List<DedupKey> keys) throws SQLException {
        ContentMarks rows = rowsOn(connection, keys);
        Set<DedupKey> unmarked = new HashSet<>();
        for (DedupKey key : keys) {
            if (!rows.isMarked(key)) {
                unmarked.add(key);
            }
        }
        return unmarked;
    }

    /**
     * Returns postponed marks for the keys that {@link #findUnmarked} has returned.
     *
     * @throws IllegalArgumentException if a key has more than 255 characters
     * @throws SQLException if a database operation fails
     */
    public OpenMarks postpone(Connection connection, List<String> keys, Set<String> unmarked) throws SQLException {
        return postponeOf(
                connection,
                withoutContent(keys),
                unmarked.stream().map(DedupKey::of).collect(Collectors.toSet()));
    }

    /** As {@link #postpone}, for the keys that {@link #findUnmarkedOf} has returned. */
    public OpenMarks postponeOf(Connection connection, List<DedupKey> keys, Set<DedupKey> unmarked)
            throws SQLException {
        requireValid(keys);
        return OpenMarks.postponed(connection, rowsOn(connection, keys), keys, unmarked);
    }

    private static void requireValid(List<DedupKey> keys) {
        for (DedupKey key : keys) {
            if (key.id().length() > MAX_KEY_LENGTH) {
                throw new IllegalArgumentException("a key has at most " + MAX_KEY_LENGTH + " characters: " + key.id());
            }
        }
    }

    private ContentMarks rowsOn(Connection connection, List<DedupKey> keys) throws SQLException {
        return new ContentMarks(new MarkRows(connection, table, scope, clock.millis()), keys, reusedIds);
    }

    /** A mark that {@link Mark#verify} writes. Unlike that of {@link #tryMarkFirst}, it does not notice a rollback. */
    public Mark markOnVerify(Connection connection, String key) {
        return new Mark() {
            @Override
            public void verify() throws SQLException {
                postpone(connection, List.of(key), Set.of(key)).verify();
            }

            @Override
            public boolean isWritten() {
                return false;
            }
        };
    }

    /**
     * Deletes marks that were made before a time. A message that is delivered again after that has its effect again:
     * keep marks for longer than messages are kept and retried.
     *
     * <p>{@code JdbcProducerBuilder.cleanUp} does this by itself, and asks the brokers which marks are still needed.
     *
     * @return the number of deleted marks
     * @throws SQLException if a database operation fails
     */
    public int forget(Instant before) throws SQLException {
        RowPurger purger = new RowPurger(table, "scope", "message_key", "marked_at");
        try (ConnectionLease connection = ConnectionLease.from(database)) {
            if (!needsReadCommitted(connection.get())) {
                return purger.delete(connection.get(), scope, before.toEpochMilli(), null);
            }
            try (ConnectionLease readCommitted = ConnectionLease.readCommittedOn(connection.get())) {
                return purger.delete(readCommitted.get(), scope, before.toEpochMilli(), null);
            }
        }
    }
}
