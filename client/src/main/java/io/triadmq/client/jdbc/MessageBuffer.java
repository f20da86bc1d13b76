package io.triadmq.client.jdbc;

import io.triadmq.client.Message;
import io.triadmq.client.jdbc.OutcomeTable.State;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the messages of a transaction, and drops those whose work the database has undone. Not thread-safe.
 *
 * <p>Each message adds 1 to a counter in the transaction's outcome row. A deadlock or a rollback to a savepoint resets that counter
 * with the application's work, so the counter tells how many messages are still valid.
 */
final class MessageBuffer {
    private final OutcomeTable table;
    private final Connection connection;
    private final String id;
    private final List<Message> messages = new ArrayList<>();
    private boolean deferred;
    private boolean written;

    /** The counter before the first message. */
    private int base;

    private boolean lost;

    MessageBuffer(OutcomeTable table, Connection connection, String id) {
        this.table = table;
        this.connection = connection;
        this.id = id;
    }

    /** Counts the start of the transaction. If the database undoes everything, the statements after that cannot commit alone. */
    void countStart() throws SQLException {
        base = write(State.OPEN, 1);
    }

    /**
     * Saves the statement per message. This is safe in PostgreSQL, where a failed statement aborts the transaction, if
     * {@link #stopDeferring} is called before the first savepoint.
     */
    void defer() {
        deferred = true;
    }

    void stopDeferring() throws SQLException {
        if (deferred && !messages.isEmpty()) {
            write(State.OPEN, messages.size());
        }
        deferred = false;
    }

    boolean isDeferred() {
        return deferred;
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    /** Whether the transaction has an outcome row, from which its outcome can be read. */
    boolean hasRow() {
        return written;
    }

    void add(Message message) throws SQLException {
        if (!deferred) {
            truncate(write(State.OPEN, 1) - 1);
        }
        messages.add(message);
    }

    /** Sets the outcome row to COMMIT, if the transaction needs one, and returns the messages to send. */
    List<Message> seal() throws SQLException {
        if (written || !messages.isEmpty()) {
            truncate(write(State.COMMIT, deferred ? messages.size() : 0));
            deferred = false;
        }
        return messages;
    }

    /** The messages that the committed row counts, as another connection reads it. */
    List<Message> committed(Connection other) throws SQLException {
        truncate(table.steps(other, id));
        return messages;
    }

    private int write(State state, int steps) throws SQLException {
        written = true;
        return table.write(connection, id, state, steps);
    }

    private void truncate(int counter) throws SQLException {
        int valid = counter - base;
        lost |= valid < 0 || valid > messages.size();
        if (lost) {
            throw new SQLTransactionRollbackException(
                    "transaction " + id
                            + " cannot commit: it went on after an error that undid its work, such as a deadlock",
                    "40000");
        }
        messages.subList(valid, messages.size()).clear();
    }
}
