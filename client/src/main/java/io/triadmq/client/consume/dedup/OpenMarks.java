package io.triadmq.client.consume.dedup;

import io.triadmq.client.consume.dedup.ContentMarks.Inserted;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the marks of a {@link JdbcDedupStore} in one open database transaction. A mark is a row which records that the
 * message with a given key was consumed, and it must commit together with the listener's own writes. Before the commit,
 * {@link #verify} checks that no rollback has undone the work.
 *
 * <p>Marks are either written at once, or postponed until {@code verify}. A written mark reveals a rollback because its
 * row is gone. A postponed mark has no row yet, so on PostgreSQL {@link #watchForRollback} sets a variable with {@code
 * SET LOCAL}. A rollback resets that variable.
 *
 * <p>Public only for the package {@code jdbc}. Not thread-safe.
 */
public final class OpenMarks implements MarkBatch, JdbcDedupStore.Mark {
    private final Connection connection;
    private final ContentMarks rows;
    private final List<DedupKey> keys;

    /** The keys that this object has marked, each with its first index in {@link #keys}, in that order. */
    private final Map<DedupKey, Integer> indexes = new LinkedHashMap<>();

    /** The rows of the marks. Null while the marks are postponed. */
    private @Nullable Inserted inserted;

    /** The name of the PostgreSQL variable that {@link #watchForRollback} has set; null if it has set none. */
    private @Nullable String witness;

    private boolean undone;

    private OpenMarks(Connection connection, ContentMarks rows, List<DedupKey> keys, Set<DedupKey> newKeys) {
        this.connection = connection;
        this.rows = rows;
        this.keys = keys;
        for (int index = 0; index < keys.size(); index++) {
            if (newKeys.contains(keys.get(index))) {
                indexes.putIfAbsent(keys.get(index), index);
            }
        }
    }

    static OpenMarks written(Connection connection, ContentMarks rows, List<DedupKey> keys, Inserted inserted) {
        OpenMarks marks = new OpenMarks(connection, rows, keys, inserted.marks().keySet());
        marks.inserted = inserted;
        return marks;
    }

    static OpenMarks postponed(Connection connection, ContentMarks rows, List<DedupKey> keys, Set<DedupKey> newKeys) {
        return new OpenMarks(connection, rows, keys, newKeys);
    }

    @Override
    public boolean isNew(int index) {
        return indexes.getOrDefault(keys.get(index), -1) == index;
    }

    @Override
    public void keepFirst(int count) throws SQLException {
        List<DedupKey> unused = new ArrayList<>();
        for (int index = count; index < keys.size(); index++) {
            if (isNew(index)) {
                unused.add(keys.get(index));
            }
        }
        Inserted written = inserted;
        if (written != null && !unused.isEmpty()) {
            rows.delete(unused, written);
        }
        unused.forEach(indexes::remove);
    }

    @Override
    public void abortTransaction() throws SQLException {
        RunningStatement.cancel(connection); // The rollback would wait for it.
        connection.rollback();
    }

    public boolean isEmpty() {
        return indexes.isEmpty();
    }

    /** Whether this object is responsible for the key's mark. */
    public boolean has(DedupKey key) {
        return indexes.containsKey(key);
    }

    /** As {@link #has(DedupKey)}, for a key without a content. */
    public boolean has(String key) {
        return has(DedupKey.of(key));
    }

    /** Ends the responsibility for a key that another object of the same transaction has marked. */
    public void disown(DedupKey key) {
        indexes.remove(key);
    }

    /** As {@link #disown(DedupKey)}, for a key without a content. */
    public void disown(String key) {
        disown(DedupKey.of(key));
    }

    @Override
    public boolean isWritten() {
        return inserted != null;
    }

    /** Postpones the marks. The caller has just rolled back a transaction that held nothing but marks. */
    public void postpone() {
        inserted = null;
        witness = null;
    }

    /** Treats the marks as written and then rolled back, so {@link #verify} fails. */
    public void undo() {
        inserted = new Inserted(Map.of(), Map.of());
        undone = true;
    }

    /**
     * Makes {@link #verify} fail if a later rollback undoes the effects of postponed marks. Only for PostgreSQL. The statement begins
     * the transaction, but not its snapshot, and leaves nothing in the session.
     *
     * @param number differs among the objects of one transaction
     */
    public void watchForRollback(int number) throws SQLException {
        if (!isWritten() && !isEmpty() && witness == null) {
            String name = "triadmq.marks_" + number;
            Statements.execute(connection, "SET LOCAL " + name + " = '" + witnessValue() + "'");
            witness = name;
        }
    }

    /** Differs from the value of other keys, which a later transaction on the connection may have set under the same name. */
    private String witnessValue() {
        return Integer.toString(keys.hashCode());
    }

    /** Calls {@link #undo} if a rollback has happened since {@link #watchForRollback}. Does not start the snapshot. */
    public void noticeRollback() throws SQLException {
        if (!isWritten() && witness != null && !witnessValue().equals(Statements.text(connection, "SHOW " + witness))) {
            undo();
        }
    }

    @Override
    public void verify() throws SQLException {
        if (isEmpty()) {
            return;
        }
        DedupKey anyKey = indexes.keySet().iterator().next();
        if (undone) {
            throw MarkRows.rolledBack(anyKey.id());
        }
        if (inserted != null) {
            // No savepoint lies between the rows, so a rollback removes all of them or none.
            rows.verify(anyKey, inserted);
            return;
        }
        if (witness != null
                && !witnessValue().equals(Statements.text(connection, "SELECT current_setting(?, true)", witness))) {
            throw MarkRows.rolledBack(anyKey.id());
        }
        Inserted written = rows.insertAll(indexes.keySet());
        for (DedupKey key : indexes.keySet()) {
            if (!written.marks().containsKey(key)) {
                throw new SQLTransactionRollbackException(
                        "another transaction has marked " + key.id() + " meanwhile", "40001");
            }
        }
        inserted = written;
    }
}
