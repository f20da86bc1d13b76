package io.triadmq.client.jdbc.internal.outcome;

import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.route.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;

/**
 * Finds a connection for a send outside a transaction. The pool's connections may all belong to threads that wait for such sends.
 * So a send takes the {@link OutcomeReader}'s reserved connection if that is free before one of the pool. Thread-safe.
 */
public final class SendConnections {
    /** A pool with a free connection answers in this time, so the reader is rarely involved. */
    private static final long POOL_WAIT_MILLIS = 10;

    private static final int BORROWING_THREADS = 8;
    private static final long THREAD_IDLE_SECONDS = 2;

    /** A connection without auto-commit. Closing the loan returns the connection to its owner. */
    public record Loan(Connection connection, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    private final DataSource pool;
    private final OutcomeReader reader;

    /** The loans that their senders wait for. */
    private final Set<CompletableFuture<Loan>> waiting = ConcurrentHashMap.newKeySet();

    /** Those of them for which no borrowing thread has asked the pool yet. */
    private final WaitQueue<CompletableFuture<Loan>> queued = new WaitQueue<>();

    /**
     * A wait for a pool cannot be given up, so these threads wait instead of the sender. They end when idle. Each task serves
     * {@link #queued} until it is empty, so a further task is not needed while one waits for each thread.
     */
    private final ThreadPoolExecutor borrowers = new ThreadPoolExecutor(
            BORROWING_THREADS,
            BORROWING_THREADS,
            THREAD_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(BORROWING_THREADS),
            DaemonThreads.named("triad-jdbc-borrow"),
            new ThreadPoolExecutor.DiscardPolicy());

    public SendConnections(DataSource pool, OutcomeReader reader) {
        this.pool = pool;
        this.reader = reader;
        borrowers.allowCoreThreadTimeOut(true);
    }

    /** Waits until either connection is free, or the pool gives up. */
    @SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself.
    public Loan borrow() throws SQLException {
        CompletableFuture<Loan> loan = new CompletableFuture<>();
        waiting.add(loan);
        queued.add(loan);
        try {
            borrowers.execute(this::serveQueued);
            return await(loan);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            throw cause instanceof SQLException failure
                    ? failure
                    : new SQLException("the data source has failed: " + cause, e);
        } catch (InterruptedException e) {
            loan.cancel(false);
            var unused = loan.thenAccept(Loan::close);
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted while waiting for a database connection", e);
        } finally {
            waiting.remove(loan);
            queued.remove(loan);
            reader.withdrawLoan(loan);
        }
    }

    private Loan await(CompletableFuture<Loan> loan) throws ExecutionException, InterruptedException {
        try {
            return loan.get(POOL_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException poolIsBusy) {
            reader.requestLoan(loan);
            return loan.get();
        }
    }

    private void serveQueued() {
        for (CompletableFuture<Loan> loan = queued.poll(); loan != null; loan = queued.poll()) {
            if (!loan.isDone()) {
                borrowFromPool(loan);
            }
        }
    }

    private void borrowFromPool(CompletableFuture<Loan> loan) {
        try {
            ConnectionLease lease = ConnectionLease.readCommitted(pool);
            if (!loan.complete(new Loan(lease.get(), lease::close))) {
                lease.close();
            }
        } catch (SQLException | RuntimeException | Error e) {
            if (loan.completeExceptionally(e)) {
                // The sends in the queue would otherwise wait for several of the pool's timeouts in turn.
                waiting.forEach(other -> other.completeExceptionally(e));
            }
        }
    }
}
