package io.triadmq.spring.transaction;

import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.jdbc.OutboxStatus;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessResourceFailureException;

/**
 * Starts the {@link JdbcProducer} of one database in the background, and tries again until the database is usable. Thread-safe; no
 * lock is held during a start.
 */
final class DatabaseProducer {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseProducer.class);

    /** A replica behind a router never becomes usable, so the pause between attempts grows up to this. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    private final String name;
    private final ReplicaGuard guard;
    private final JdbcProducerBuilder builder;
    private final Executor executor;
    private volatile @Nullable JdbcProducer producer;

    /** An attempt that a send has waited for in vain. Later sends fail at once, because they hold the connections that it needs. */
    private volatile @Nullable CompletableFuture<Void> stalled;

    // Guarded by this.
    private CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);
    private long nextAttemptNanos = System.nanoTime();
    private long waitingSinceNanos = System.nanoTime();
    private int failures;
    private @Nullable Exception failure;
    private boolean closed;

    DatabaseProducer(String name, ReplicaGuard guard, JdbcProducerBuilder builder, Executor executor) {
        this.name = name;
        this.guard = guard;
        this.builder = builder;
        this.executor = executor;
    }

    String name() {
        return name;
    }

    ReplicaGuard guard() {
        return guard;
    }

    /** Null until the producer has started. */
    @Nullable
    JdbcProducer running() {
        return producer;
    }

    synchronized void startIfDue() {
        if (System.nanoTime() - nextAttemptNanos >= 0) {
            var unused = start();
        }
    }

    synchronized CompletableFuture<Void> latestAttempt() {
        return attempt;
    }

    private synchronized CompletableFuture<Void> start() {
        if (producer == null && !closed && attempt.isDone()) {
            attempt = CompletableFuture.runAsync(this::build, executor);
        }
        return attempt;
    }

    private void build() {
        try {
            if (!guard.allowsStart()) {
                postpone(null);
                return;
            }
            JdbcProducer built = builder.build();
            if (accept(built)) {
                guard.warnIfCopy(built);
            } else {
                built.close();
            }
        } catch (SQLException | RuntimeException e) {
            failed(e);
        }
    }

    private synchronized boolean accept(JdbcProducer built) {
        if (failure != null) {
            LOG.info("TriadMQ can use database '{}' now", name);
        }
        producer = built;
        return !closed;
    }

    private synchronized void failed(Exception cause) {
        // The texts of a pool's timeouts differ in their numbers.
        if (guard.replica() == null && (failure == null || failure.getClass() != cause.getClass())) {
            LOG.warn("{}. It keeps trying; until then, sends in that database's transactions fail", describe(cause));
        }
        postpone(cause);
    }

    private synchronized void postpone(@Nullable Exception cause) {
        if (guard.replica() != null) {
            waitingSinceNanos = System.nanoTime();
        }
        failure = cause;
        nextAttemptNanos = System.nanoTime() + Math.min(TimeUnit.SECONDS.toNanos(failures++), LONGEST_PAUSE.toNanos());
    }

    boolean hasOutboxRows() {
        JdbcProducer running = producer;
        try {
            return running != null && running.countOutboxRows() > 0;
        } catch (SQLException e) {
            throw new DataAccessResourceFailureException(describe(e), e);
        }
    }

    /**
     * Returns the state of the outbox table; null if there is nothing to report. Rows may wait for as long as the producer cannot start,
     * so that time stands for their age.
     */
    synchronized @Nullable OutboxStatus outboxStatus(boolean outboxMode) {
        JdbcProducer running = producer;
        if (running != null) {
            return running.outboxTableStatus();
        }
        Replica replica = guard.replica();
        if (replica != null) {
            return guard.primaries().isEmpty() ? replica.backlog() : null;
        }
        Duration waited = Duration.ofNanos(System.nanoTime() - waitingSinceNanos);
        return outboxMode
                ? new OutboxStatus(OutboxStatus.UNKNOWN, OutboxStatus.UNKNOWN, waited, whyNotRunning())
                : null;
    }

    /** Null if the producer runs. */
    synchronized @Nullable String whyNotRunning() {
        if (producer != null) {
            return null;
        }
        if (guard.replica() != null) {
            return Replica.LEFT_ALONE;
        }
        return failure != null ? describe(failure) : "TriadMQ is still waiting for database '" + name + "'";
    }

    synchronized boolean lacksTableOrRight() {
        return producer == null && SetupErrors.isMissingTableOrRight(failure);
    }

    /** Returns the producer for a transaction of the application. Waits for a start if the producer does not run yet. */
    JdbcProducer get(Duration timeout) {
        if (producer == null) {
            guard.noteApplicationWrite();
            awaitStart(timeout);
        }
        return started();
    }

    /**
     * Returns the database that gets the row of a send outside a transaction. Such a send does not show that the application writes
     * here. So for a replica, the result is its primary, or null if that is unknown.
     */
    @Nullable
    DatabaseProducer forSingleSend(Duration timeout) {
        if (guard.replica() == null) {
            awaitStart(timeout);
        }
        if (guard.replica() == null) {
            return this;
        }
        List<DatabaseProducer> primaries = guard.primaries();
        return primaries.size() == 1 ? primaries.get(0) : null;
    }

    private void awaitStart(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        // The first attempt may have begun before the database returned.
        for (int i = 0; i < 2 && producer == null; i++) {
            CompletableFuture<Void> running = start();
            if (running == stalled || !await(running, Duration.ofNanos(deadline - System.nanoTime()))) {
                stalled = running;
                break;
            }
        }
    }

    /** Throws the cause if the producer does not run. */
    JdbcProducer started() {
        JdbcProducer started = producer;
        if (started == null) {
            throw unusable();
        }
        return started;
    }

    private synchronized RuntimeException unusable() {
        return failure != null && attempt.isDone()
                ? new DataAccessResourceFailureException(describe(failure), failure)
                : new DataAccessResourceFailureException(
                        "TriadMQ could not start on database '" + name
                                + "' within triadmq.producer.send-timeout. It needs a free connection for that, and keeps trying");
    }

    /** The client's errors name its builder's methods. */
    private String describe(Exception cause) {
        return "TriadMQ cannot use database '" + name + "': "
                + String.valueOf(cause.getMessage())
                        .replace("checkDataSource", "triadmq.transaction.check-data-source");
    }

    /** Returns whether the work has ended in time. */
    static boolean await(CompletableFuture<?> work, Duration timeout) {
        try {
            work.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void close() {
        JdbcProducer running;
        synchronized (this) {
            closed = true;
            running = producer;
        }
        if (running != null) {
            running.close();
        }
    }
}
