package io.triadmq.client.jdbc;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.DedupKey;
import io.triadmq.client.consume.dedup.MarkBatch;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.internal.sql.DriverStatus;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.TransactionOrigin;
import io.triadmq.client.jdbc.internal.outbox.Outbox;
import io.triadmq.client.jdbc.internal.outcome.OutcomeQuery;
import io.triadmq.client.jdbc.internal.transaction.DedupMarks;
import io.triadmq.client.jdbc.internal.transaction.GuardedConnection;
import io.triadmq.client.jdbc.internal.transaction.MessageBuffer;
import io.triadmq.client.jdbc.internal.transaction.SqlClassifier.SqlEffect;
import io.triadmq.client.produce.HalfProducer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.internal.send.ThreadTransactions;
import io.triadmq.client.route.Settings;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the messages of one database transaction, and has them delivered if and only if that transaction commits.
 * One thread uses it at a time.
 *
 * <p>The transaction writes an <i>outcome row</i> next to the application's data, from which producers answer the
 * brokers' transaction checks. It can also hold <i>marks</i>: rows that record received messages as consumed, so that a
 * redelivery is skipped.
 *
 * <p>{@link JdbcProducer#run} ends the transaction by itself. After {@link JdbcProducer#join}, the caller either calls
 * {@link #commit}, or calls {@link #prepare} and then commits the connection. In both cases the caller finally calls
 * {@link #close}.
 *
 * <p><b>Joined transactions.</b> If the application forgets {@code close} as well as {@code prepare}, the thread's next
 * {@code join} or the producer's {@code close} closes a committed transaction, and throws. A crash before that loses
 * the messages. {@code close} waits up to 10 s for the outcome of a transaction without {@code prepare}. Join the
 * connection again for each transaction. Behind PgBouncer above READ COMMITTED, {@code prepare} fails with SQLSTATE
 * 25000 if you have committed or rolled back the connection since a send, and another session answers.
 *
 * <p><b>Sends.</b> On PostgreSQL above READ COMMITTED, the producer counts sends in the setting {@code triadmq.sent}.
 * If {@code RESET ALL} or a second {@code join} of the same connection removes that count, the transaction fails with
 * SQLSTATE 25000. Each send in a joined transaction runs an SQL statement. On MySQL, therefore, read
 * {@code ROW_COUNT()}, {@code FOUND_ROWS()} and warnings before you send. In {@code run}, a send runs a statement only
 * after a savepoint or a procedure call.
 *
 * <p><b>Marks.</b> Set the isolation level before the first mark. On MySQL, {@code markAll} uses a single statement
 * only at the start of {@code run}. On PostgreSQL, the mark's {@code INSERT} starts the transaction's snapshot.
 * {@code run}, {@code once} and {@code joinManaged} avoid that for marks that precede all statements and sends. These
 * methods need a connection that unwraps to PostgreSQL's driver, as those of the usual pools do.
 *
 * <p><b>Locks on MySQL and MariaDB.</b> An open transaction locks only its own outcome row and its own marks, so
 * unrelated transactions do not wait for it. The producer's rows and locks count when InnoDB chooses the victim of a
 * deadlock among your own statements. At READ COMMITTED, InnoDB locks no gap in the producer's tables. Above it, InnoDB
 * locks a gap until the transaction ends in three cases:
 *
 * <ul>
 *   <li>On MySQL, a rollback to a savepoint undoes a mark, or undoes the first send and the producer has not seen the
 *       savepoint. Transactions that mark a neighbouring key then wait, and after a send so do all newer senders of the
 *       producer group. To avoid that, mark before the savepoint, and set savepoints on {@code connection()} or with
 *       Spring's {@code NESTED}.
 *   <li>A mark finds a duplicate in a joined transaction or after the application's statements, and that mark is the
 *       first row of its page. Transactions that mark a key in the gap before it then wait. To avoid that, use
 *       {@code once}, mark first in {@code run}, or call {@code markAllFirst}.
 *   <li>A batch reaches its time limit and deletes its unused marks, one of which is the first row of its page; only
 *       READ COMMITTED avoids that.
 * </ul>
 */
public final class JdbcTransaction implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcTransaction.class);

    private enum Phase {
        /** The application may send messages. */
        OPEN,
        /** {@link JdbcTransaction#prepare} has started, so half messages may exist. */
        PREPARED,
        /** The transaction is closed. Its resolution may still run in the background. */
        ENDED
    }

    private final TransactionContext context;
    private final String id;

    /** The underlying connection. The producer's own statements run on it directly. */
    private final Connection connection;

    /** The application's view of the connection, which reports each statement to {@link #beforeStatement}. */
    private final Connection guardedConnection;

    private final MessageBuffer buffer;
    private final HalfProducer.Batch halfMessages;
    private final DedupMarks marks;

    /** Ends the transaction if it is closed in the phase OPEN, that is, without {@link #prepare}. */
    private final UnpreparedCloser unpreparedCloser;

    /** Whether the connection's owner always calls {@link #prepare} before a commit. */
    private final boolean managed;

    /** Volatile, because the threads that answer checks read it through {@link #mayCommit}. */
    private volatile Phase phase = Phase.OPEN;

    /** Whether the callback of {@link #execute} is running. The callback must not prepare or commit the transaction. */
    private boolean inCallback;

    /**
     * Whether the application is known to have run no statement yet. Never true in a joined transaction, where the
     * application can bypass the guarded connection.
     */
    private boolean noStatementYet;

    /**
     * Whether the application may have committed without the guarded connection seeing it. This is always possible in a
     * joined transaction. In {@link #execute}, it becomes possible with a procedure call or an {@code unwrap}.
     */
    private boolean mayCommitUnobserved = true;

    /** Set once the transaction stores half messages, behind which a send of its thread may wait. */
    private ThreadTransactions.@Nullable Entry ofThread;

    /** The thread under which {@link UnclosedTransactions} lists this transaction; null while it is not listed. */
    private @Nullable Thread sender;

    JdbcTransaction(
            TransactionContext context,
            String id,
            Connection connection,
            HalfProducer.Batch halfMessages,
            boolean managed) {
        this.context = context;
        this.id = id;
        this.connection = connection;
        this.halfMessages = halfMessages;
        this.managed = managed;
        boolean mayUseSessionCounter = managed || !context.counterPolicy().requiresRowCounter();
        this.buffer = new MessageBuffer(context.table(), context.reader(), connection, id, mayUseSessionCounter);
        this.marks = new DedupMarks(connection, context.reader());
        this.guardedConnection = GuardedConnection.of(connection, context.dialect(), this::beforeStatement);
        this.unpreparedCloser = new UnpreparedCloser(
                context, id, connection, buffer, managed, () -> prepare(/* verifiesMarks= */ false), this::end);
    }

    /**
     * Runs the callback and commits, or rolls back if the callback throws. The callback has only the guarded
     * connection, so this class sees every statement.
     */
    <T, E extends Exception> T execute(JdbcProducer.Computation<T, E> work) throws SQLException, E {
        context.active().add(id, this::mayCommit);
        buffer.deferCounting();
        noStatementYet = true;
        mayCommitUnobserved = false;
        T result;
        try {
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

    /**
     * Refuses the application's next action if it would commit too early, and otherwise prepares the counter and the
     * marks for that action.
     */
    private void beforeStatement(Set<SqlEffect> effects) throws SQLException {
        if (phase == Phase.ENDED) {
            return;
        }
        boolean hasMessagesOrMarks = !buffer.isEmpty() || !marks.isEmpty();
        if (effects.contains(SqlEffect.COMMIT) && hasMessagesOrMarks) {
            throw new SQLNonTransientException(
                    "the statement would commit transaction " + id
                            + " without its messages; run it outside the transaction",
                    "2D000");
        }
        // The isolation level can be set only before the transaction's first write.
        boolean onlyMarksWritten = noStatementYet && marks.anyWritten();
        if (effects.contains(SqlEffect.ISOLATION) && onlyMarksWritten) {
            marks.rollBackAndPostpone();
        }
        if (effects.contains(SqlEffect.FULL_ROLLBACK)) {
            marks.beforeFullRollback();
        }
        noStatementYet = false;
        mayCommitUnobserved |= effects.contains(SqlEffect.CALL);
        watchForUnobservedRollback();
        // Outside PostgreSQL, the buffer counts the transaction's start. That count must precede any savepoint.
        boolean needsStartCount =
                effects.contains(SqlEffect.SAVEPOINT_OR_ROLLBACK) && context.dialect() != SqlDialect.POSTGRESQL;
        if (effects.contains(SqlEffect.DATA) || needsStartCount) {
            buffer.beforeDataAccess(marks.anyWritten());
        }
        if (effects.contains(SqlEffect.SAVEPOINT_OR_ROLLBACK) || effects.contains(SqlEffect.CALL)) {
            buffer.startCounting();
        }
        if (effects.contains(SqlEffect.SAVEPOINT) && phase == Phase.OPEN) {
            buffer.beforeSavepoint();
        }
    }

    /** An application that can commit without the guarded connection can also roll back without it. */
    private void watchForUnobservedRollback() throws SQLException {
        if (mayCommitUnobserved && context.dialect() == SqlDialect.POSTGRESQL) {
            marks.watchForRollback();
        }
    }

    /** Whether the application can still commit the transaction; true if that cannot be determined. */
    private boolean mayCommit() {
        try {
            return phase != Phase.ENDED && !connection.isClosed();
        } catch (SQLException e) {
            return true;
        }
    }

    /** Returns the id of the transaction in the outcome table and in its messages. */
    public String id() {
        return id;
    }

    /**
     * Returns the connection for the application's statements. The connection allows savepoints, and ignores
     * {@code close()}. It refuses the methods that end the transaction, and SQL that would commit the work without its
     * messages or marks.
     */
    public Connection connection() {
        return guardedConnection;
    }

    /** Returns the underlying connection, for the producer's own statements. */
    Connection unguardedConnection() {
        return connection;
    }

    /**
     * Adds a message, which is delivered if and only if the transaction commits. A rollback to an earlier savepoint
     * drops the message.
     *
     * @throws IllegalArgumentException if the message goes to a retry topic, or has a name but no delay
     * @throws SQLException if a database operation fails
     * @throws IllegalStateException if the transaction is prepared or has ended, or auto-commit is on
     */
    public void send(Message message) throws SQLException {
        requireOpen();
        HalfProducer.requireTransactional(message);
        buffer.add(message);
        if (!managed && sender == null) {
            sender = context.unclosed().add(this);
        }
    }

    /**
     * Removes the pending message of a {@linkplain Message#withName name} if and only if the transaction commits. The
     * message may be delivered before the commit stores the cancel, so its consumer must still check the database.
     *
     * @throws SQLException if a database operation fails
     * @throws IllegalStateException if the transaction is prepared or has ended, or auto-commit is on
     */
    public void cancel(String topic, String name) throws SQLException {
        send(Message.cancellation(topic, name));
    }

    /**
     * Records in this transaction that a consumer group has processed the message. The mark consists of the topic, the
     * message's id and, for a message of RocketMQ's clients, its {@linkplain DedupKey content}.
     *
     * @return false if the consumer group has processed the message before; the caller then skips it
     * @throws SQLException if a database operation fails
     * @throws IllegalStateException if the transaction is prepared or has ended, or auto-commit is on
     */
    public boolean markOnce(String consumerGroup, ReceivedMessage message) throws SQLException {
        return markKeys(consumerGroup, List.of(context.dedupKeyOf(message))).isNew(0);
    }

    /** As {@link #markOnce(String, ReceivedMessage)}, with a key of the application of at most 255 characters. */
    public boolean markOnce(String consumerGroup, String key) throws SQLException {
        return markKeys(consumerGroup, List.of(DedupKey.of(Settings.given("key", key))))
                .isNew(0);
    }

    /** As {@link #markOnce(String, ReceivedMessage)}, for several messages. PostgreSQL and MariaDB need only one statement. */
    public MarkBatch markAll(String consumerGroup, List<ReceivedMessage> messages) throws SQLException {
        return markKeys(
                consumerGroup, messages.stream().map(context::dedupKeyOf).toList());
    }

    /**
     * As {@link #markAll}, for a framework that has just begun the transaction: it has no savepoint, and no {@code SET TRANSACTION}
     * has run. On MySQL and MariaDB, a duplicate then locks no gap in the table of marks. For that, this method may roll the
     * connection back, if the driver reports that the transaction holds no work.
     */
    public MarkBatch markAllFirst(String consumerGroup, List<ReceivedMessage> messages) throws SQLException {
        return markKeys(
                consumerGroup, messages.stream().map(context::dedupKeyOf).toList(), /* first= */ true);
    }

    MarkBatch markKeys(String consumerGroup, List<DedupKey> keys) throws SQLException {
        return markKeys(consumerGroup, keys, /* first= */ noStatementYet);
    }

    private MarkBatch markKeys(String consumerGroup, List<DedupKey> keys, boolean first) throws SQLException {
        requireOpen();
        if (noStatementYet && marks.isEmpty() && context.dialect() == SqlDialect.POSTGRESQL) {
            // A data source may have begun the transaction with a statement of its own, such as SET LOCAL.
            noStatementYet = DriverStatus.of(connection) != DriverStatus.IN_TRANSACTION;
        }
        watchForUnobservedRollback();
        return marks.add(context.dedupStores().apply(consumerGroup), keys, /* mayPostpone= */ managed, first);
    }

    /**
     * Writes the outcome row and stores the messages as half messages. Call it after the last statement and before the
     * commit: the transaction's row locks then put the messages in commit order. Any failure rolls the connection back.
     * In {@linkplain JdbcProducerBuilder#outbox outbox mode}, it inserts the messages as rows, and needs no broker.
     *
     * @throws io.triadmq.client.SendException if a message could not be stored; no message is delivered then
     * @throws SQLException if a database operation fails
     * @throws IllegalStateException if the transaction is prepared or has ended, auto-commit is on, or {@link
     *     JdbcProducer#run} controls the transaction
     */
    public void prepare() throws SQLException {
        requireOpen();
        if (inCallback) {
            throw new IllegalStateException("the producer commits this transaction when the callback returns");
        }
        if (!managed) {
            context.counterPolicy().recordPrepare();
        }
        prepare(/* verifiesMarks= */ true);
    }

    /** @param verifiesMarks false at a close, which must not fail an application that has undone a mark and will roll back */
    private void prepare(boolean verifiesMarks) throws SQLException {
        enter(Phase.PREPARED);
        context.active().add(id, this::mayCommit);
        try {
            if (verifiesMarks) {
                marks.verify(buffer.mayBeUndone());
            }
            Outbox outbox = context.outbox();
            if (outbox == null) {
                storeHalfMessages();
            } else {
                writeRows(outbox);
            }
        } catch (SQLException | RuntimeException | Error e) {
            rollBack(e);
            throw e;
        }
    }

    private void storeHalfMessages() throws SQLException {
        List<Message> messages = buffer.prepareCommit();
        TransactionOrigin origin = buffer.origin();
        if (origin == null) {
            requireNotAborted();
        } else {
            ofThread = ThreadTransactions.begin(this::mayCommit);
            halfMessages.store(messages, origin.encode());
        }
    }

    /** The rows get their ids after the transaction has taken its locks, so a key's ids follow the commit order. */
    private void writeRows(Outbox outbox) throws SQLException {
        List<Message> messages = buffer.prepareOutboxCommit();
        if (messages.isEmpty()) {
            requireNotAborted();
            return;
        }
        try {
            if (buffer.origin() != null) {
                outbox.write(connection, messages); // The write of the outcome row has checked the tables.
            } else {
                outbox.writeChecked(connection, messages, context.reader());
            }
        } catch (SQLException e) {
            context.table().heartbeats().recordFailure(e);
            throw e;
        }
    }

    /**
     * Throws if PostgreSQL has aborted a transaction that writes no outcome row. The driver reports success for the
     * commit of an aborted transaction, but fails any statement in it.
     */
    private void requireNotAborted() throws SQLException {
        if (context.dialect() == SqlDialect.POSTGRESQL) {
            Statements.number(connection, "SELECT 1");
        }
    }

    /** Whether it is too late for {@link #send}. */
    public boolean isPrepared() {
        return phase != Phase.OPEN;
    }

    /**
     * Prepares the transaction, commits the connection, and commits the half messages in the background.
     *
     * @throws CommitUnknownException if the outcome is unknown; after any other exception nothing is committed
     * @throws IllegalStateException after {@link #prepare}, whose caller commits the connection itself
     */
    public void commit() throws SQLException {
        prepare();
        try {
            connection.commit();
        } catch (SQLException e) {
            recoverFromFailedCommit(e);
            return;
        }
        end(Resolution.COMMIT);
    }

    /**
     * Finds the outcome after the connection's commit has thrown, and ends the transaction. Returns normally if the
     * commit took effect anyway. Without an outcome row, only the error's SQLSTATE can prove a rollback.
     */
    private void recoverFromFailedCommit(SQLException failure) throws SQLException {
        CompletableFuture<Resolution> outcome = buffer.origin() != null
                ? outcomeAfterFailedCommit()
                : CompletableFuture.completedFuture(
                        isDefiniteRollback(failure) ? Resolution.ROLLBACK : Resolution.UNKNOWN);
        if (buffer.origin() == null) {
            tryRollBackConnection(failure);
        }
        end(outcome);
        Resolution found = outcome.join();
        if (found != Resolution.COMMIT) {
            throw found == Resolution.ROLLBACK ? failure : new CommitUnknownException(id, failure);
        }
    }

    /**
     * Reads the outcome on the transaction's connection, or else through the {@code OutcomeReader}. The transaction's
     * connection comes first, because the pool may have moved to a server that cannot know the outcome.
     */
    private CompletableFuture<Resolution> outcomeAfterFailedCommit() {
        OutcomeQuery query = preparedQuery();
        try (ConnectionLease ownConnection = ConnectionLease.readCommittedOn(connection)) {
            Resolution outcome = context.table().decide(ownConnection.get(), query);
            if (outcome != Resolution.UNKNOWN) {
                return CompletableFuture.completedFuture(outcome);
            }
        } catch (SQLException e) {
            LOG.debug("the connection of transaction {} cannot tell its outcome", id, e);
        }
        return context.reader().findForSender(query);
    }

    private OutcomeQuery preparedQuery() {
        return OutcomeQuery.fromSender(id, buffer.origin(), OutcomeQuery.Purpose.PREPARED);
    }

    /** Whether the commit failed by a constraint violation, a serialization failure or a deadlock. */
    private static boolean isDefiniteRollback(SQLException failure) {
        return String.valueOf(failure.getSQLState()).matches("23...|4000[012]|40P01");
    }

    /** Rolls back a transaction whose commit has not been tried. */
    private void rollBack(Throwable cause) {
        boolean rolledBack = phase != Phase.ENDED && tryRollBackConnection(cause);
        // Before prepare(), an unobserved commit may have made messages final. closeAfterRollback() looks for them.
        boolean rollbackCoversAllMessages = phase == Phase.PREPARED || !mayCommitUnobserved;
        if (rolledBack && rollbackCoversAllMessages) {
            end(Resolution.ROLLBACK);
        }
        closeAfterRollback();
    }

    /** Returns whether the rollback succeeded. A failure is added to {@code cause} as a suppressed exception. */
    private boolean tryRollBackConnection(Throwable cause) {
        try {
            connection.rollback();
            return true;
        } catch (SQLException e) {
            cause.addSuppressed(new SQLException("the rollback failed", e));
            return false;
        }
    }

    /**
     * Ends this object after the connection's commit or rollback, whatever its result. The producer then reads the
     * outcome from the database and resolves the messages in the background.
     *
     * <p>If the transaction has messages and {@link #prepare} was not called, this method blocks while it looks for a
     * commit, and may use the connection for that. If the transaction is still open, this method prepares it, so that a
     * later commit loses nothing. It never commits the application's work, and rolls it back only if that step fails.
     *
     * @throws IllegalStateException if the connection was committed without {@link #prepare}; this method first sends
     *     the messages, outside the commit order. Also if {@link #prepare} was not called, and the outcome cannot be
     *     read or the open transaction cannot be prepared; nothing is sent then
     */
    @Override
    public void close() {
        if (phase == Phase.ENDED) {
            return;
        }
        if (phase == Phase.PREPARED) {
            end(readPreparedOutcome());
        } else {
            unpreparedCloser.close();
        }
    }

    /**
     * Replaces {@link #close} after a rollback, and does not wait for the outcome. The database still decides: if a
     * part of the transaction was committed, the producer sends the messages of that part.
     */
    public void closeAfterRollback() {
        if (phase == Phase.ENDED) {
            return;
        }
        if (phase == Phase.PREPARED) {
            end(readPreparedOutcome());
        } else {
            unpreparedCloser.closeAfterRollback();
        }
    }

    /**
     * Replaces {@link #close} if the commit of a prepared transaction has failed or was not tried, and the caller still
     * holds the connection. This method rolls the connection back and reads the outcome on it, so it works even on a
     * primary that has just been demoted.
     */
    public void closeAfterFailedCommit() {
        if (phase == Phase.PREPARED && buffer.origin() != null) {
            end(outcomeAfterFailedCommit());
        }
        closeAfterRollback();
    }

    /** Reads the outcome row in the background. Returns UNKNOWN without a query if there is nothing to resolve. */
    private CompletableFuture<Resolution> readPreparedOutcome() {
        return buffer.hasRowAndMessages() && context.outbox() == null
                ? context.reader().findForSender(preparedQuery())
                : CompletableFuture.completedFuture(Resolution.UNKNOWN);
    }

    private void end(Resolution outcome) {
        end(CompletableFuture.completedFuture(outcome));
    }

    /**
     * Ends the transaction. When the outcome is complete, this method resolves the half messages and unregisters the
     * transaction. UNKNOWN leaves the half messages to the brokers' checks.
     */
    private void end(CompletableFuture<Resolution> outcome) {
        Outbox outbox = context.outbox();
        if (outbox != null && phase == Phase.PREPARED && !buffer.isEmpty()) {
            outbox.wakeRelay();
        }
        enter(Phase.ENDED);
        if (ofThread != null) {
            ofThread.end();
        }
        var _ = outcome.thenCompose(halfMessages::resolve)
                .whenComplete((done, failure) -> context.active().remove(id));
    }

    private void enter(Phase next) {
        phase = next;
        if (sender != null) {
            context.unclosed().remove(sender, this);
            sender = null;
        }
    }

    /** Closes the transaction if the application has committed it, or given its connection up, without {@link #prepare}. */
    void closeIfAbandoned() {
        if (phase == Phase.OPEN && unpreparedCloser.seemsOver()) {
            close();
        }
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
