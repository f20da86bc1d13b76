package io.triadmq.spring.transaction;

import io.triadmq.client.Message;
import io.triadmq.client.jdbc.JdbcProducer;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * One Spring transaction and, from its first send, its {@link JdbcTransaction}. Spring suspends it with the other synchronizations,
 * so {@code REQUIRES_NEW} gets its own. Owned by the transaction's thread.
 *
 * <p>Nothing here throws a {@link TransactionException}. Spring does not roll back after one from a callback, and then commits the
 * work by restoring auto-commit.
 */
final class TrackedTransaction implements TransactionSynchronization, PriorityOrdered {
    /** Unlike the synchronizations, this also leads to suspended transactions, and to those whose last callbacks run. */
    private static final ThreadLocal<TrackedTransaction> INNERMOST = new ThreadLocal<>();

    private enum Phase {
        OPEN,
        COMMITTING,
        COMMITTED
    }

    private final String managerName;
    private final ConfigurableTransactionManager manager;
    private final @Nullable Routing routing;
    private final DefaultTransactionStatus status;
    private final @Nullable TrackedTransaction outer = unfinished().findFirst().orElse(null);

    /** The database that gave the connection, if that is known. The thread's tenant may change before the first send. */
    private final @Nullable DataSource database;

    private Phase phase = Phase.OPEN;

    /** Whether this is among the thread's synchronizations: neither suspended nor completed. */
    private boolean registered = true;

    private @Nullable JoinedConnection joined;

    /** Null from the first send on. */
    private @Nullable ReservedRow reserved;

    private @Nullable RuntimeException prepareFailure;

    private boolean suspensionForbidden;
    private Runnable beforePrepare = () -> {};
    private Runnable beforeRelease = () -> {};

    /** The refusal of a suspension. It fails the transaction even if the application has caught it. */
    private @Nullable IllegalStateException refusedSuspension;

    private TrackedTransaction(
            String managerName,
            ConfigurableTransactionManager manager,
            @Nullable Routing routing,
            DefaultTransactionStatus status) {
        this.managerName = managerName;
        this.manager = manager;
        this.routing = routing;
        this.status = status;
        this.database = routing == null || status.isReadOnly() || routing.isLazy() ? null : routing.current();
    }

    /** @param routing null if the transaction manager has no data source */
    static void begin(
            String managerName,
            ConfigurableTransactionManager manager,
            @Nullable Routing routing,
            DefaultTransactionStatus status) {
        TrackedTransaction transaction = new TrackedTransaction(managerName, manager, routing, status);
        TransactionSynchronizationManager.registerSynchronization(transaction);
        INNERMOST.set(transaction);
    }

    /** Call this after the last callback of a transaction. It throws a failure of {@link #prepare} that Hibernate has wrapped. */
    @SuppressWarnings("ReferenceEquality")
    static void finish(TransactionExecution execution) {
        TrackedTransaction last = unfinished().findFirst().orElse(null);
        if (last == null || last.status != execution) {
            return;
        }
        if (last.outer == null) {
            INNERMOST.remove();
        } else {
            INNERMOST.set(last.outer);
        }
        if (last.prepareFailure != null) {
            throw last.prepareFailure;
        }
    }

    /** From the inside out. After some exceptions of callbacks, Spring completes a transaction without {@link #finish}. */
    private static Stream<TrackedTransaction> unfinished() {
        return Stream.iterate(INNERMOST.get(), Objects::nonNull, each -> each.outer)
                .filter(each -> !each.status.isCompleted());
    }

    /**
     * The transaction that this thread began last; null if it is suspended or has completed. Spring's own list is no help to a send:
     * Spring sorts it at each call, and it may have one synchronization for each event of the transaction.
     */
    static @Nullable TrackedTransaction current() {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return null;
        }
        return unfinished().findFirst().filter(last -> last.registered).orElse(null);
    }

    /** Whether this thread runs the callbacks that follow a commit. */
    static boolean isAfterCommit() {
        return unfinished().anyMatch(TrackedTransaction::isCommitted);
    }

    /** Spring lets a JDBC transaction manager inside a JPA transaction commit the connection of that transaction. */
    static void refuseSharedConnection(String managerName, DataSource source) {
        unfinished().forEach(other -> {
            if (other.joined != null && other.joined.isBoundTo(source)) {
                throw new IllegalStateException(
                        "transaction manager '" + managerName + "' would commit the connection of '"
                                + other.managerName + "' without that transaction's messages. Use '" + other.managerName
                                + "' for both");
            }
        });
    }

    boolean isCommitted() {
        return phase == Phase.COMMITTED;
    }

    /** @param producers returns the producer for the name of a transaction manager and its database */
    JoinedConnection join(BiFunction<String, @Nullable DataSource, JdbcProducer> producers) {
        if (status.isReadOnly()) {
            throw cannotJoin("it is read-only");
        }
        if (phase != Phase.OPEN) {
            throw cannotJoin("its commit has begun. With another JPA provider than Hibernate,"
                    + " a send from an entity callback needs flush() before the transaction ends");
        }
        if (joined == null) {
            if (routing == null) {
                throw cannotJoin("transaction manager '" + managerName + "' has no JDBC data source");
            }
            joined = new JoinedConnection(
                    producers.apply(managerName, database != null ? database : routing.current()),
                    routing.source(),
                    reserved);
            reserved = null;
        }
        return joined;
    }

    /**
     * Writes a {@link ReservedRow} if the transaction needs one. The transaction may never send, so this neither waits for a producer
     * nor fails without one.
     *
     * @param running as for {@link #join}, but returns null for a database without a running producer
     */
    void beforeSavepoint(BiFunction<String, @Nullable DataSource, @Nullable JdbcProducer> running) {
        if (joined != null || reserved != null || phase != Phase.OPEN || status.isReadOnly() || routing == null) {
            return;
        }
        JdbcProducer producer = running.apply(managerName, database != null ? database : routing.current());
        if (producer != null) {
            reserved = ReservedRow.ifNeeded(producer, routing.source());
        }
    }

    /**
     * In the callbacks that follow a commit, sends in a new transaction on the connection that the thread still holds. A second
     * connection could exhaust the pool. Returns false if there is no such connection.
     *
     * @param producers as for {@link #join}, but returns null for a database without a producer
     */
    static boolean sendAfterCommit(
            Supplier<Message> message, BiFunction<String, @Nullable DataSource, @Nullable JdbcProducer> producers) {
        TrackedTransaction last = unfinished().findFirst().orElse(null);
        Routing routing = last == null ? null : last.routing;
        if (last == null || routing == null || !last.isCommitted() || last.status.isReadOnly()) {
            return false;
        }
        JdbcProducer producer =
                producers.apply(last.managerName, last.database != null ? last.database : routing.current());
        return producer != null && SingleSend.onBoundConnection(producer, routing.source(), message.get());
    }

    static IllegalStateException cannotJoin(String reason) {
        return new IllegalStateException("TriadMQ cannot join the transaction: " + reason
                + ". TriadTemplate.sendNow sends outside the transaction.");
    }

    /**
     * Has the half messages stored after JPA's last flush: it takes the row locks that order them, and its entity callbacks may
     * send. An exception makes Spring roll back.
     *
     * @param hibernateFactory the transaction manager's {@code EntityManagerFactory}, if the application has Hibernate
     */
    void commitBegins(@Nullable Object hibernateFactory) {
        if (status.isGlobalRollbackOnly()) {
            phase = Phase.COMMITTING;
            if (joined != null) {
                joined.rollBack(); // Spring will report a rollback, but commits a JDBC transaction that a callback
                // has marked
                joined = null;
            }
        } else if (hibernateFactory == null || !HibernateCommit.afterFlush(hibernateFactory, this::prepare)) {
            if (joined != null) {
                flushWork();
            }
            prepare();
        }
    }

    private void flushWork() {
        try {
            status.flush();
        } catch (TransactionException e) {
            throw new IllegalStateException("the flush before the commit failed: " + e.getMessage(), e);
        }
    }

    private void prepare() {
        phase = Phase.COMMITTING;
        try {
            beforePrepare.run();
            if (refusedSuspension != null) {
                throw refusedSuspension;
            }
            if (joined != null) {
                joined.prepare();
            }
        } catch (RuntimeException e) {
            prepareFailure = e;
            throw e;
        }
    }

    /**
     * Makes this transaction fail at an attempt to suspend it, as by {@code REQUIRES_NEW}. A batch needs that: the inner transaction
     * would not see the batch's earlier calls, and could wait for their locks for ever.
     */
    void forbidSuspension() {
        suspensionForbidden = true;
    }

    boolean hasRefusedSuspension() {
        return refusedSuspension != null;
    }

    ConfigurableTransactionManager manager() {
        return manager;
    }

    boolean isRollbackOnly() {
        return status.isRollbackOnly();
    }

    /** Sets the two actions of a {@link CallBoundary}. */
    void onEnd(Runnable beforePrepare, Runnable beforeRelease) {
        this.beforePrepare = beforePrepare;
        this.beforeRelease = beforeRelease;
    }

    /** Spring calls this before all other synchronizations, so nothing is suspended yet if it throws. */
    @Override
    public void suspend() {
        if (suspensionForbidden && phase == Phase.OPEN) {
            refusedSuspension = new IllegalStateException(
                    "a call that begins a second transaction cannot share a batch; it will run again alone");
            throw refusedSuspension;
        }
        registered = false;
    }

    @Override
    public void resume() {
        registered = true;
    }

    /** Resolves the messages before the application's callbacks run, which may be slow. */
    @Override
    public void afterCommit() {
        phase = Phase.COMMITTED;
        if (joined != null) {
            joined.close();
            joined = null;
        }
    }

    /** The status does not decide the outcome: Spring reports a rollback after a commit that failed with an unknown outcome. */
    @Override
    public void afterCompletion(int completion) {
        beforeRelease.run();
        registered = false;
        if (reserved != null) {
            reserved.transaction().close();
            reserved = null;
        }
        if (completion == STATUS_COMMITTED) {
            afterCommit();
        } else if (joined != null) {
            joined.closeWithoutCommit();
            joined = null;
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
