package io.triadmq.client.jdbc.internal.outcome;

import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.route.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Provides the database connection on which the {@link OutcomeReader} answers checks and writes heartbeats. After the
 * producer has started, only the reader's thread uses this class.
 *
 * <p>By default, one connection of the application's pool stays reserved, so that checks work while the pool is
 * exhausted. Without a reservation, the class borrows a connection only while the reader has work.
 *
 * <p>A reserved connection is replaced regularly, and returns to the pool only when its replacement has arrived. The
 * reservation thus follows the pool to a new server, and the pool's leak detector does not report it.
 */
public final class CheckConnection implements AutoCloseable {
    /** How long a pooled connection is kept. HikariCP's shortest leak detection threshold is 2 s. */
    private static final long POOLED_HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * How long a connection without a pool is kept. No leak detector watches it, and a replacement costs a new login.
     */
    private static final long UNPOOLED_HOLD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * How often {@link #reserve} tries to get a second connection. There are several short attempts instead of a long
     * one, because an attempt blocks the application if the pool has only 1 connection.
     */
    private static final int RESERVE_ATTEMPTS = 3;

    private static final long RESERVE_WAIT_MILLIS = 400;

    /**
     * The idle time after which the borrowing thread ends. It exceeds the hold time of a pooled connection, so the
     * thread lives while one is reserved.
     */
    private static final long BORROWER_IDLE_SECONDS = 2;

    private static final int VALIDATION_SECONDS = 5;

    private final DataSource source;
    /**
     * Borrows replacements, so that the reader's thread does not wait for an exhausted pool while it has a connection.
     */
    private final ExecutorService borrower = new ThreadPoolExecutor(
            0,
            1,
            BORROWER_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            DaemonThreads.named("triad-jdbc-borrow"));

    private boolean reservationEnabled;
    private @Nullable ConnectionLease current;
    private long replaceAtNanos;

    /**
     * The connection that is being borrowed in the background, if any. Completes with null if the data source fails.
     */
    private @Nullable CompletableFuture<@Nullable ConnectionLease> replacement;

    public CheckConnection(DataSource source) {
        this.source = source;
    }

    /**
     * Reserves a connection from now on, if the data source can supply two connections at once. A reservation in a pool
     * of 1 would leave the application none.
     */
    public void reserve() throws SQLException {
        for (int attempt = 0; attempt < RESERVE_ATTEMPTS && !reservationEnabled; attempt++) {
            ConnectionLease first = acquire();
            replacement = borrowInBackground();
            ConnectionLease second = replacement
                    .copy()
                    .completeOnTimeout(null, RESERVE_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
            if (second != null && second.isSameAs(first)) {
                throw new SQLNonTransientException(
                        "the data source gives all callers the same connection, so the producer's"
                                + " checks would end the application's transactions; use a pool, or set checkDataSource");
            }
            reservationEnabled = second != null;
            release();
        }
        if (reservationEnabled) {
            acquire();
        } else {
            discardReplacement();
        }
    }

    /** Returns the current connection. Blocks to borrow one if there is none. */
    public Connection get() throws SQLException {
        return acquire().get();
    }

    /** Completes the loan with the reserved connection, if there is one, and waits until that is returned. */
    void lend(CompletableFuture<SendConnections.Loan> loan) throws SQLException {
        if (!reservationEnabled || current == null || loan.isDone()) {
            return;
        }
        Connection reserved = current.get();
        // The pool is also slow while it reconnects after a restart of the database.
        if (!reserved.isValid(VALIDATION_SECONDS)) {
            release();
            return;
        }
        CompletableFuture<Boolean> returned = new CompletableFuture<>();
        if (loan.complete(new SendConnections.Loan(reserved, () -> returned.complete(true)))) {
            returned.join();
            reserved.rollback();
        }
    }

    private ConnectionLease acquire() throws SQLException {
        if (current != null) {
            return current;
        }
        ConnectionLease arrived = replacement == null ? null : replacement.join();
        replacement = null;
        return makeCurrent(arrived != null ? arrived : ConnectionLease.readCommitted(source));
    }

    private ConnectionLease makeCurrent(ConnectionLease connection) {
        current = connection;
        replacement = null;
        replaceAtNanos = System.nanoTime() + (connection.isUnpooled() ? UNPOOLED_HOLD_NANOS : POOLED_HOLD_NANOS);
        return connection;
    }

    /**
     * Returns the connection to the pool, or replaces it, when that is due. Never waits for the pool.
     *
     * @param idle whether the reader has no queries to answer
     * @param mayReserve false suspends the reservation
     * @return the nanoseconds until the next call is due
     */
    long maintain(boolean idle, boolean mayReserve) {
        boolean reserved = reservationEnabled && mayReserve;
        if (!reserved) {
            discardReplacement();
        }
        long nanosLeft = replaceAtNanos - System.nanoTime();
        boolean returnsToPool = !reserved && (idle || nanosLeft <= 0);
        if (current == null || returnsToPool) {
            release();
            return Long.MAX_VALUE;
        }
        if (nanosLeft > 0) {
            return nanosLeft;
        }
        if (replacement == null || (replacement.isDone() && replacement.join() == null)) {
            replacement = borrowInBackground();
        } else if (replacement.isDone()) {
            release();
            makeCurrent(Objects.requireNonNull(replacement.join()));
        }
        return POLL_NANOS;
    }

    private CompletableFuture<@Nullable ConnectionLease> borrowInBackground() {
        CompletableFuture<@Nullable ConnectionLease> borrowed = new CompletableFuture<>();
        borrower.execute(() -> {
            try {
                borrowed.complete(ConnectionLease.readCommitted(source));
            } catch (SQLException | RuntimeException exhaustedOrDown) {
                // The current connection stays in use until the next attempt. If the database is down,
                // the statements on that connection report it.
            } finally {
                borrowed.complete(null);
            }
        });
        return borrowed;
    }

    /**
     * Returns the current connection to the pool, for example after an error. The next {@link #get} borrows another
     * one.
     */
    public void release() {
        ConnectionLease connection = current;
        current = null;
        if (connection != null) {
            connection.close();
        }
    }

    private void discardReplacement() {
        if (replacement != null) {
            var unused = replacement.thenAccept(late -> {
                if (late != null) {
                    late.close();
                }
            });
            replacement = null;
        }
    }

    @Override
    public void close() {
        release();
        discardReplacement();
        borrower.shutdown();
    }
}
