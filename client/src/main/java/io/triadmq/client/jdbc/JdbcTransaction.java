package io.triadmq.client.jdbc;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.jdbc.OutcomeReader.IfMissing;
import io.triadmq.client.jdbc.sql.Dialect;
import io.triadmq.client.jdbc.sql.Sql;
import io.triadmq.client.produce.HalfProducer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.route.Settings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The messages of one database transaction. One thread uses it at a time.
 *
 * <p>{@link JdbcProducer#run} ends the transaction by itself. After {@link JdbcProducer#join}, the caller either calls {@link
 * #commit}, or calls {@link #prepare} and commits the connection. It always calls {@link #close}.
 */
public final class JdbcTransaction implements AutoCloseable {
    /** How long this process tries to read an outcome. The brokers' checks take over after that. */
    private static final Duration OUTCOME_TIMEOUT = Duration.ofSeconds(10);

    /** What all transactions of a producer share. */
    record Shared(
            Dialect dialect,
            OutcomeTable table,
            OutcomeReader reader,
            ActiveTransactions active,
            Function<String, JdbcDedupStore> dedupStores,
            Runner runner) {}

    /** Runs work in a new transaction of the producer. */
    interface Runner {
        void run(JdbcProducer.Work<SQLException> work) throws SQLException;
    }

    private enum Phase {
        OPEN,
        PREPARED,
        ENDED
    }

    private final Shared shared;
    private final String id;
    private final Connection connection;
    private final Connection guarded;
    private final MessageBuffer buffer;
    private final HalfProducer.Batch halves;
    private final List<JdbcDedupStore.Mark> marks = new ArrayList<>();
    private Phase phase = Phase.OPEN;
    private boolean inCallback;

    JdbcTransaction(Shared shared, String id, Connection connection, HalfProducer.Batch halves) {
        this.shared = shared;
        this.id = id;
        this.connection = connection;
        this.halves = halves;
        this.buffer = new MessageBuffer(shared.table, connection, id);
        this.guarded = GuardedConnection.of(connection, buffer);
    }

    /**
     * Runs and commits a transaction whose connection the application gets only through {@link #connection}.
     *
     * @param startsWithMark a deduplication mark comes first, and shows whether the database undid the transaction
     */
    <T, E extends Exception> T execute(boolean startsWithMark, JdbcProducer.Computation<T, E> work)
            throws SQLException, E {
        shared.active.add(id);
        T result;
        try {
            if (shared.dialect == Dialect.POSTGRESQL) {
                buffer.defer();
            } else if (!startsWithMark) {
                buffer.countStart();
            }
            inCallback = true;
            result = work.call(this);
        } catch (Throwable e) {
            rollBack(e);
            throw e;
        }
        inCallback = false;
        commit();
        return result;
    }

    /** The id of the transaction in the outcome table and in its messages. */
    public String id() {
        return id;
    }

    /** The connection for the application's statements. It allows savepoints, refuses to end the transaction, and ignores close. */
    public Connection connection() {
        return guarded;
    }

    /**
     * Adds a message, which is delivered if and only if the transaction commits. A rollback to an earlier savepoint drops it.
     *
     * @throws IllegalArgumentException if the message is delayed or goes to a retry topic
     */
    public void send(Message message) throws SQLException {
        requireOpen();
        HalfProducer.requireTransactional(message);
        buffer.add(message);
    }

    /**
     * Records in this transaction that a message takes effect in a consumer group.
     *
     * @return false if it has taken effect before; the caller then skips it
     */
    public boolean markOnce(String consumerGroup, ReceivedMessage message) throws SQLException {
        return markOnce(consumerGroup, keyOf(message));
    }

    /** As {@link #markOnce(String, ReceivedMessage)}, by a key of the application with at most 255 characters. */
    public boolean markOnce(String consumerGroup, String key) throws SQLException {
        requireOpen();
        Optional<JdbcDedupStore.Mark> mark =
                shared.dedupStores.apply(consumerGroup).tryMark(connection, Settings.given("key", key));
        mark.ifPresent(marks::add);
        return mark.isPresent();
    }

    /** RocketMQ's clients keep the id of a message that they forward to another topic. */
    static String keyOf(ReceivedMessage message) {
        return Settings.given("message", message).topic() + ":" + message.msgId();
    }

    /**
     * Writes the outcome row and stores the messages as half messages. Call it after the last statement, while the transaction
     * holds its row locks: they put the messages in commit order. Any failure rolls the connection back.
     *
     * @throws io.triadmq.client.SendException if a message could not be stored; no message is delivered then
     */
    public void prepare() throws SQLException {
        requireOpen();
        if (inCallback) {
            throw new IllegalStateException("the producer commits this transaction when the callback returns");
        }
        phase = Phase.PREPARED;
        shared.active.add(id);
        try {
            if (!buffer.isDeferred()) {
                for (JdbcDedupStore.Mark mark : marks) {
                    mark.verify();
                }
            }
            List<Message> messages = buffer.seal();
            if (!buffer.hasRow()) {
                requireNotAborted();
            }
            halves.store(messages);
        } catch (SQLException | RuntimeException | Error e) {
            rollBack(e);
            throw e;
        }
    }

    /** PostgreSQL's driver reports success for the commit of an aborted transaction, but fails any statement in it. */
    private void requireNotAborted() throws SQLException {
        if (shared.dialect == Dialect.POSTGRESQL) {
            Sql.number(connection, "SELECT 1");
        }
    }

    /** Whether it is too late for {@link #send}. */
    public boolean isPrepared() {
        return phase != Phase.OPEN;
    }

    /**
     * Prepares the transaction, commits the connection, and releases the messages in the background.
     *
     * @throws CommitUnknownException if the outcome is unknown; after any other exception nothing is committed
     * @throws IllegalStateException after {@link #prepare}, whose caller commits the connection itself
     */
    public void commit() throws SQLException {
        prepare();
        try {
            connection.commit();
        } catch (SQLException e) {
            recover(e);
            return;
        }
        end(CompletableFuture.completedFuture(Resolution.COMMIT));
    }

    /** Returns normally if the commit took effect although it threw. */
    private void recover(SQLException failure) throws SQLException {
        rollBackConnection(failure);
        CompletableFuture<Resolution> outcome = buffer.hasRow()
                ? shared.reader.find(id, IfMissing.DECIDE_UNTIL_TIMEOUT, OUTCOME_TIMEOUT)
                : CompletableFuture.completedFuture(isRefusal(failure) ? Resolution.ROLLBACK : Resolution.UNKNOWN);
        end(outcome);
        Resolution found = outcome.join();
        if (found != Resolution.COMMIT) {
            throw found == Resolution.ROLLBACK ? failure : new CommitUnknownException(id, failure);
        }
    }

    /** A violated constraint, a serialization failure or a deadlock. */
    private static boolean isRefusal(SQLException failure) {
        return String.valueOf(failure.getSQLState()).matches("23...|4000[012]|40P01");
    }

    /** Rolls back a transaction whose commit has not been tried. */
    private void rollBack(Throwable cause) {
        if (phase != Phase.ENDED && rollBackConnection(cause)) {
            end(CompletableFuture.completedFuture(Resolution.ROLLBACK));
        }
        if (phase != Phase.ENDED) {
            end(lookUpOutcome());
        }
    }

    private boolean rollBackConnection(Throwable cause) {
        try {
            connection.rollback();
            return true;
        } catch (SQLException e) {
            cause.addSuppressed(new SQLException("the rollback failed", e));
            return false;
        }
    }

    /**
     * Call this after the connection's commit or rollback, whatever its result. The producer then reads the outcome from the
     * database and resolves the messages. This method does not use the connection. It blocks only if there are
     * messages and {@link #prepare} was not called.
     *
     * @throws IllegalStateException if the connection was committed without {@link #prepare}; this method first sends the messages,
     *     outside the commit order. Also if {@link #prepare} was not called and the outcome cannot be read; nothing is sent then
     */
    @Override
    public void close() {
        if (phase == Phase.ENDED) {
            return;
        }
        boolean unsent = phase == Phase.OPEN && buffer.hasRow() && !buffer.isEmpty();
        CompletableFuture<Resolution> outcome = lookUpOutcome();
        end(outcome);
        if (unsent && outcome.join() == Resolution.COMMIT) {
            throw sendAfterCommit();
        }
        if (unsent && outcome.join() == Resolution.UNKNOWN) {
            throw new IllegalStateException(
                    "transaction " + id
                            + " ended without prepare(), and its outcome cannot be read. Its messages were not sent; if it was committed, send them again");
        }
    }

    /** Replaces {@link #close} after a rollback, and never blocks. A prepared transaction still ends as the database has decided. */
    public void closeAfterRollback() {
        if (phase != Phase.ENDED) {
            end(lookUpOutcome());
        }
    }

    private CompletableFuture<Resolution> lookUpOutcome() {
        IfMissing ifMissing = phase == Phase.PREPARED ? IfMissing.DECIDE_UNTIL_TIMEOUT : IfMissing.IGNORE;
        return buffer.hasRow() && !buffer.isEmpty()
                ? shared.reader.find(id, ifMissing, OUTCOME_TIMEOUT)
                : CompletableFuture.completedFuture(Resolution.UNKNOWN);
    }

    /** Returns the error for the application, which would lose messages at a crash between its commit and this call. */
    private IllegalStateException sendAfterCommit() {
        String misuse = "transaction " + id + " was committed without prepare(); call prepare() before the commit. ";
        try {
            shared.runner.run(late -> {
                for (Message message : buffer.committed(late.connection)) {
                    late.send(message);
                }
            });
            return new IllegalStateException(misuse + "Its messages were sent afterwards, possibly out of order");
        } catch (SQLException | RuntimeException e) {
            return new IllegalStateException(misuse + "Sending its messages afterwards failed: " + e.getMessage(), e);
        }
    }

    private void end(CompletableFuture<Resolution> outcome) {
        phase = Phase.ENDED;
        var unused = outcome.thenCompose(halves::resolve).whenComplete((done, failure) -> shared.active.remove(id));
    }

    private void requireOpen() throws SQLException {
        if (phase != Phase.OPEN) {
            throw new IllegalStateException(
                    "transaction " + id + (phase == Phase.PREPARED ? " is prepared already" : " has ended"));
        }
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("auto-commit was switched on during transaction " + id);
        }
    }
}
