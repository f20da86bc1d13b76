package io.triadmq.spring.transaction;

import io.triadmq.client.jdbc.JdbcProducer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.TransactionException;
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
    private enum Phase {
        OPEN,
        COMMITTING,
        COMMITTED
    }

    private final String managerName;
    private final @Nullable DataSource dataSource;
    private final DefaultTransactionStatus status;
    private Phase phase = Phase.OPEN;
    private @Nullable JoinedConnection joined;

    TrackedTransaction(String managerName, @Nullable DataSource dataSource, DefaultTransactionStatus status) {
        this.managerName = managerName;
        this.dataSource = dataSource;
        this.status = status;
    }

    /** The transaction that this thread began last; null if it is suspended or has completed. */
    static @Nullable TrackedTransaction current() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
                if (each instanceof TrackedTransaction transaction) {
                    return transaction;
                }
            }
        }
        return null;
    }

    boolean isCommitted() {
        return phase == Phase.COMMITTED;
    }

    JoinedConnection join(Function<DataSource, @Nullable JdbcProducer> producers) {
        if (status.isReadOnly()) {
            throw cannotJoin("it is read-only");
        }
        if (phase != Phase.OPEN) {
            throw cannotJoin(
                    "its commit has begun. To send from a JPA entity callback, call flush() before the transaction ends");
        }
        if (joined == null) {
            if (dataSource == null) {
                throw cannotJoin("transaction manager '" + managerName + "' has no JDBC data source");
            }
            JdbcProducer producer = producers.apply(dataSource);
            if (producer == null) {
                throw cannotJoin("transaction manager '" + managerName + "' " + Databases.NOT_SELECTED);
            }
            joined = new JoinedConnection(producer, dataSource);
        }
        return joined;
    }

    static IllegalStateException cannotJoin(String reason) {
        return new IllegalStateException("TriadMQ cannot join the transaction: " + reason
                + ". TriadTemplate.sendNow sends outside the transaction.");
    }

    /** Stores the half messages. An exception makes Spring roll back. */
    void prepare() {
        if (joined != null && status.isGlobalRollbackOnly()) {
            // Spring will report a rollback, but commits a JDBC transaction that a callback has marked.
            joined.rollBack();
        } else if (joined != null) {
            try {
                status.flush(); // JPA takes its row locks only now, and they order the half messages
            } catch (TransactionException e) {
                throw new IllegalStateException("the flush before the commit failed: " + e.getMessage(), e);
            }
            joined.prepare();
        }
        phase = Phase.COMMITTING;
    }

    /** Resolves the messages before the application's callbacks run, which may be slow. */
    @Override
    public void afterCommit() {
        phase = Phase.COMMITTED;
        resolve();
    }

    /** The status does not decide the outcome: Spring reports a rollback after a commit that failed with an unknown outcome. */
    @Override
    public void afterCompletion(int completion) {
        if (joined != null && completion == STATUS_ROLLED_BACK) {
            joined.closeAfterRollback();
        }
        resolve();
    }

    private void resolve() {
        if (joined != null) {
            joined.close();
            joined = null;
        }
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
