package io.triadmq.client.jdbc;

import io.triadmq.client.Message;
import io.triadmq.client.internal.sql.DriverStatus;
import io.triadmq.client.jdbc.internal.outcome.OutcomeQuery;
import io.triadmq.client.jdbc.internal.outcome.OutcomeQuery.Purpose;
import io.triadmq.client.jdbc.internal.transaction.MessageBuffer;
import io.triadmq.client.jdbc.internal.transaction.SessionCounter;
import io.triadmq.client.jdbc.internal.transaction.SessionCounter.SessionInspection;
import io.triadmq.client.jdbc.internal.transaction.SessionCounter.TransactionState;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.route.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a {@link JdbcTransaction} that is closed without {@code prepare()}.
 *
 * <p>Such a transaction has no half messages, so no broker will check it. Usually the application has rolled back. But
 * if the application has committed by mistake, only this process has the messages. This class therefore finds out what
 * happened to the database transaction:
 *
 * <ul>
 *   <li>After a commit, it sends the messages in a new transaction, outside the commit order, and reports the mistake.
 *   <li>After a rollback, or without proof of a commit, it sends nothing.
 *   <li>If {@link #close} finds the transaction still open, it prepares the transaction, so that the database decides.
 * </ul>
 *
 * <p>The proof of a commit is the counter of the {@link MessageBuffer}: a committed outcome row, or a {@link
 * SessionCounter} that has outlived the transaction. This class never commits the application's work.
 *
 * <p>The thread that uses the transaction calls one of the two close methods. A late send may follow on another thread.
 *
 * <p>On PostgreSQL above READ COMMITTED, only the transaction's database session knows whether a transaction without
 * {@code prepare} has committed. {@code close} queries your connection or, if that is closed, the next connection from
 * the pool. If {@code close} finds no commit there, it sends nothing and logs a warning.
 *
 * <p>To protect later transactions, the producer can write a row at each send, so that the outcome does not depend on
 * the session. Writing the row starts the transaction's snapshot. If {@code close} found no commit, and the connection
 * was closed or goes through PgBouncer, the producer writes such rows until the application next calls {@code prepare}.
 * If the application has committed without {@code prepare}, the producer writes them from then on.
 */
final class UnpreparedCloser {
    /** Logs under the name of the public class, by which applications configure their logging. */
    private static final Logger LOG = LoggerFactory.getLogger(JdbcTransaction.class);

    private final TransactionContext context;
    private final String id;
    private final Connection connection;
    private final MessageBuffer buffer;
    private final boolean managed;
    private final Preparation preparation;
    private final Consumer<CompletableFuture<Resolution>> endTransaction;

    /** The number of committed messages according to the session counter; 0 if the session has shown no commit. */
    private int committedInSession;

    /** Prepares the transaction. After a failure, the connection is rolled back and the transaction has ended. */
    interface Preparation {
        void run() throws SQLException;
    }

    /**
     * @param managed whether the connection's owner always calls {@code prepare()} before a commit
     * @param endTransaction marks the transaction as ended at once, and unregisters it when the outcome is complete
     */
    UnpreparedCloser(
            TransactionContext context,
            String id,
            Connection connection,
            MessageBuffer buffer,
            boolean managed,
            Preparation preparation,
            Consumer<CompletableFuture<Resolution>> endTransaction) {
        this.context = context;
        this.id = id;
        this.connection = connection;
        this.buffer = buffer;
        this.managed = managed;
        this.preparation = preparation;
        this.endTransaction = endTransaction;
    }

    /**
     * Implements {@link JdbcTransaction#close}. If the transaction has messages, this method waits for the outcome, so
     * that it can report a commit to the caller.
     */
    void close() {
        SessionCounter session = buffer.sessionCounter();
        if (buffer.isEmpty()) {
            end(Resolution.UNKNOWN); // Without messages, the outcome does not matter.
        } else if (session != null) {
            closeBySessionCounter(session);
        } else {
            closeByOutcomeRow();
        }
    }

    /** Implements {@link JdbcTransaction#closeAfterRollback}. If the database shows a commit, the messages follow in the background. */
    void closeAfterRollback() {
        SessionCounter session = buffer.sessionCounter();
        // The caller may have closed the connection, or may use it for other work by now.
        boolean sessionUnavailable = session != null && !managed && DriverStatus.of(connection) != DriverStatus.IDLE;
        if (sessionUnavailable) {
            end(Resolution.ROLLBACK);
            return;
        }
        keepProducerOpenUntilEnd();
        endTransaction.accept(
                session != null
                        ? sendLateIfCommitted(recordOutcome(session.inspect()))
                        : readOutcomeRow().thenCompose(this::sendLateIfCommitted));
    }

    /** Whether the transaction has committed, or its connection is closed. It may also be true after a rollback. */
    boolean seemsOver() {
        try {
            if (connection.isClosed()) {
                return true;
            }
        } catch (SQLException e) {
            return true;
        }
        return buffer.sessionCounter() != null
                ? DriverStatus.of(connection) == DriverStatus.IDLE
                : readOutcomeRow().join() == Resolution.COMMIT;
    }

    private void closeByOutcomeRow() {
        Resolution outcome = readOutcomeRow().join();
        if (outcome == Resolution.ROLLBACK && !managed && connectionHasUncommittedRow()) {
            prepareAndAwaitEnd();
            return;
        }
        if (outcome == Resolution.ROLLBACK) {
            // A commit may yet follow: the transaction may be open in a session that this class cannot use.
            awaitEndInBackground();
            return;
        }
        end(outcome);
        if (outcome == Resolution.COMMIT) {
            throw sendLate();
        }
        throw new IllegalStateException("transaction " + id
                + " ended without prepare(), and its outcome cannot be read. Its messages were not sent; if it was"
                + " committed, send them again. After a rollback, call closeAfterRollback()");
    }

    /** Asks the connection only if it may be in a transaction, because the query would begin one. */
    private boolean connectionHasUncommittedRow() {
        try {
            boolean idle = context.dialect().isMySqlFamily()
                    ? DriverStatus.isIdleOnMySql(connection)
                    : DriverStatus.of(connection) == DriverStatus.IDLE;
            return !idle && context.table().readCounter(connection, id) != null;
        } catch (SQLException e) {
            LOG.debug("the connection of transaction {} is closed, or its transaction has failed", id, e);
            return false;
        }
    }

    /**
     * Prepares a transaction that the application may still commit. Usually a {@code catch} block is about to roll it back. But after a
     * commit, only stored messages would survive a crash.
     */
    private void prepareAndAwaitEnd() {
        try {
            preparation.run();
        } catch (SQLException | RuntimeException e) {
            throw new IllegalStateException(
                    "transaction " + id + " was closed without prepare() while it was open, and its messages cannot be"
                            + " stored, so it was rolled back: " + e.getMessage(),
                    e);
        }
        endTransaction.accept(findOutcome(Purpose.PREPARED)
                .thenCompose(outcome -> outcome == Resolution.ROLLBACK
                        ? CompletableFuture.supplyAsync(this::sendLateIfPartlyCommitted, Thread::startVirtualThread)
                        : CompletableFuture.completedFuture(outcome)));
    }

    /** A rollback to a savepoint undoes the preparation, and a commit may then include the messages from before that savepoint. */
    private Resolution sendLateIfPartlyCommitted() {
        Integer committed = context.reader()
                .read(other -> Objects.requireNonNullElse(context.table().readCounter(other, id), 0));
        if (committed != null && committed > 0) {
            LOG.error("a transaction was committed in part after it was closed", sendLate());
        }
        return Resolution.ROLLBACK;
    }

    private void closeBySessionCounter(SessionCounter session) {
        SessionInspection inspection = session.inspect();
        boolean unknown = inspection.state().leavesOutcomeUnknown() && !managed;
        if (unknown) {
            context.counterPolicy().recordUnknownOutcome();
        }
        // While the caller holds a working connection, a request for a second one could wait for an exhausted pool.
        if (inspection.state() == TransactionState.NO_ANSWER && !managed) {
            inspection = inspectPooledSession(session, inspection);
        }
        if (recordOutcome(inspection) == Resolution.COMMIT) {
            end(Resolution.COMMIT);
            throw sendLate();
        }
        if (inspection.state() == TransactionState.OPEN && !unknown && !managed) {
            prepareAndAwaitEnd();
            return;
        }
        if (inspection.state() == TransactionState.OPEN && tryMoveCountToRow()) {
            awaitEndInBackground();
            return;
        }
        // The session does not prove a rollback, because behind PgBouncer another session may have answered.
        LOG.warn(
                "transaction {} was closed without prepare(), and its connection shows no commit. Its messages were not sent."
                        + " After a rollback, call closeAfterRollback()",
                id);
        end(Resolution.ROLLBACK);
    }

    /**
     * Writes the outcome row of a transaction that is still open, so that another connection can observe a commit.
     * Returns false after a failure. A failure also aborts the transaction, unless the row was written to other tables
     * than the producer's.
     */
    private boolean tryMoveCountToRow() {
        try {
            buffer.moveCountToRow();
            return true;
        } catch (SQLException e) {
            LOG.warn("cannot write the outcome row of transaction {}", id, e);
            return false;
        }
    }

    /** Polls the outcome row until the application commits or rolls back its connection, or until the query times out. */
    private void awaitEndInBackground() {
        keepProducerOpenUntilEnd();
        endTransaction.accept(findOutcome(Purpose.UNPREPARED_AWAIT_END).thenCompose(outcome -> {
            if (outcome == Resolution.UNKNOWN) {
                LOG.error(
                        "transaction {} was closed without prepare(), and has not been seen to end. Its messages are"
                                + " not sent, even if its connection commits",
                        id);
            }
            return sendLateIfCommitted(outcome);
        }));
    }

    /** Makes {@link JdbcProducer#close} wait for this transaction's background work. */
    private void keepProducerOpenUntilEnd() {
        context.active().add(id, /* mayCommit= */ () -> false);
    }

    /** Returns UNKNOWN without a query if the transaction has no row or no messages. */
    private CompletableFuture<Resolution> readOutcomeRow() {
        return buffer.hasRowAndMessages()
                ? findOutcome(Purpose.UNPREPARED)
                : CompletableFuture.completedFuture(Resolution.UNKNOWN);
    }

    private CompletableFuture<Resolution> findOutcome(Purpose purpose) {
        return context.reader().findForSender(OutcomeQuery.fromSender(id, buffer.origin(), purpose));
    }

    /** Remembers how many messages the session shows as committed, and returns COMMIT if there are any. */
    private Resolution recordOutcome(SessionInspection inspection) {
        committedInSession = inspection.committedMessages();
        if (committedInSession > 0 && !managed) {
            context.counterPolicy().recordUnpreparedCommit();
        }
        return committedInSession > 0 ? Resolution.COMMIT : Resolution.ROLLBACK;
    }

    /**
     * Looks for the counter on the pool's next connection, because the transaction's own connection gave no answer. A
     * pool usually gives a thread the session that the thread has just returned.
     */
    private SessionInspection inspectPooledSession(SessionCounter session, SessionInspection fallback) {
        AtomicReference<SessionInspection> found = new AtomicReference<>(fallback);
        try {
            runInNewTransaction(other -> found.set(session.inspect(other.unguardedConnection())));
        } catch (SQLException | RuntimeException e) {
            LOG.debug("no other connection can tell the outcome of transaction {}", id, e);
        }
        return Objects.requireNonNull(found.get());
    }

    /**
     * After a commit, sends the messages and logs the error, because the caller has already returned. The send gets a
     * thread of its own, because the {@code OutcomeReader}'s thread must not wait for a transaction.
     */
    private CompletableFuture<Resolution> sendLateIfCommitted(Resolution outcome) {
        if (outcome != Resolution.COMMIT) {
            return CompletableFuture.completedFuture(outcome);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    LOG.error("a transaction that seemed to roll back was committed in part or in full", sendLate());
                    return outcome;
                },
                task -> DaemonThreads.named("triad-jdbc-late-send")
                        .newThread(task)
                        .start());
    }

    /**
     * Sends the committed messages in a new transaction, and returns the error to report. There is an error even if
     * the send succeeds, because a crash between the application's commit and this call would have lost the messages.
     */
    private IllegalStateException sendLate() {
        String misuse = "transaction " + id + " was committed without prepare(); call prepare() before the commit. ";
        try {
            runInNewTransaction(late -> {
                List<Message> committed = committedInSession > 0
                        ? buffer.truncateTo(committedInSession)
                        : buffer.committedMessages(late.unguardedConnection());
                for (Message message : committed) {
                    late.send(message);
                }
            });
            return new IllegalStateException(misuse + "Its messages were sent afterwards, possibly out of order");
        } catch (SQLException | RuntimeException e) {
            return new IllegalStateException(misuse + "Sending its messages afterwards failed: " + e.getMessage(), e);
        }
    }

    /**
     * Runs the work on a connection from the pool, after a rollback. Some pools hand out a connection with the open
     * transaction that its last user has abandoned, and the producer must not commit that user's work.
     */
    private void runInNewTransaction(JdbcProducer.Work<SQLException> work) throws SQLException {
        context.runner().run(transaction -> {
            transaction.unguardedConnection().rollback();
            work.run(transaction);
        });
    }

    private void end(Resolution outcome) {
        endTransaction.accept(CompletableFuture.completedFuture(outcome));
    }
}
