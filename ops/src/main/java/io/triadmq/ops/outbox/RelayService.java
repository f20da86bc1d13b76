package io.triadmq.ops.outbox;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.internal.ErrorText;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.internal.sql.SqlConflicts;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.client.jdbc.internal.outbox.LocalRelay;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.metrics.Readiness;
import io.triadmq.ops.jdbc.LoginException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the connection pool and the producer of a standalone relay. The producer's threads send the rows, and outlast outages. This
 * class covers the time before the producer has started. One thread starts and closes it, and any thread may read its status.
 */
public final class RelayService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RelayService.class);

    /** One each for the rounds, the retries, the brokers' checks, the clean-up and a drain's queries. */
    private static final int MAX_CONNECTIONS = 5;

    private static final long BORROW_TIMEOUT_MILLIS = 10_000;

    /**
     * A switchover can leave the connections to the former primary open, and the pool's validation accepts them. The relay reaches
     * the new primary only when the pool replaces them. This is HikariCP's minimum; its default is 30 minutes.
     */
    private static final long CONNECTION_LIFETIME_MILLIS = 30_000;

    /** The brokers' first answer takes seconds in a busy JVM. */
    private static final long FIRST_ANSWER_MILLIS = 10_000;

    /** Examines the database before the producer writes to it. */
    public interface StartCheck {
        void run(Connection connection) throws SQLException;
    }

    private final DataSource database;
    private final StartCheck startCheck;
    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcProducerBuilder builder;
    private final String silence;
    private final long createdMillis = ClientRuntime.monotonicMillis();
    private volatile @Nullable JdbcProducer producer;
    private volatile String startProblem = "the relay is starting";
    private long silenceWarningDueMillis = Long.MAX_VALUE;

    /** @param settings configures a producer on the pool */
    public RelayService(
            DataSource database,
            String nameServers,
            StartCheck startCheck,
            Function<DataSource, JdbcProducerBuilder> settings) {
        this.silence = "no broker has answered yet; the NameServers' address is " + nameServers;
        this.database = database;
        this.startCheck = startCheck;
        pool.setPoolName("triad-outbox");
        pool.setDataSource(database);
        pool.setMaximumPoolSize(MAX_CONNECTIONS);
        pool.setMinimumIdle(2);
        pool.setConnectionTimeout(BORROW_TIMEOUT_MILLIS);
        pool.setMaxLifetime(CONNECTION_LIFETIME_MILLIS);
        // These two defaults exceed the lifetime, so HikariCP would warn of them.
        pool.setIdleTimeout(0);
        pool.setKeepaliveTime(0);
        pool.setInitializationFailTimeout(-1);
        // On MySQL, each switch of auto-commit would cost a poll one more round trip.
        pool.setAutoCommit(false);
        this.builder = settings.apply(pool).outbox(true);
    }

    /**
     * Starts the producer unless it runs. The brokers may be down.
     *
     * @return null while the database is unavailable
     * @throws SQLException if the failure needs an operator, as a wrong password or a missing table does
     */
    public @Nullable JdbcProducer tryStart() throws SQLException {
        if (producer != null) {
            warnOfSilence();
            return producer;
        }
        try {
            // The pool would hide the cause of a failed login behind its timeout.
            try (ConnectionLease connection = ConnectionLease.from(database)) {
                startCheck.run(connection.get());
            }
            JdbcProducer started = builder.build();
            producer = started;
            silenceWarningDueMillis = ClientRuntime.monotonicMillis() + FIRST_ANSWER_MILLIS;
            LOG.info("the relay has started as producer group {}", started.producerGroup());
        } catch (SQLException e) {
            if (!isTemporary(e)) {
                throw e;
            }
            String problem = "the database is unavailable: " + ErrorText.messageWithCause(e);
            // MariaDB's driver names the connection's number in each error.
            if (!problem.replaceAll("\\d", "").equals(startProblem.replaceAll("\\d", ""))) {
                LOG.warn("{}; the relay keeps trying", problem);
            }
            startProblem = problem;
        }
        return producer;
    }

    /** The producer reports missing brokers only while rows wait, so a wrong address would show only with the first row. */
    private void warnOfSilence() {
        if (ClientRuntime.monotonicMillis() >= silenceWarningDueMillis) {
            silenceWarningDueMillis = Long.MAX_VALUE;
            if (!LocalRelay.hasBeenPermittedOn(pool) && status().error() == null) {
                LOG.warn("{}", silence);
            }
        }
    }

    /**
     * The SQLSTATE classes are: a broken connection, a rollback, exhausted resources, and a server that starts or stops. 25006 is a
     * read-only server during a failover. 08004 is a rejected login, unless MySQL has too many connections.
     */
    private static boolean isTemporary(SQLException failure) {
        String state =
                String.valueOf(failure instanceof LoginException login ? login.driverState() : failure.getSQLState());
        return state.matches("(?!08004)(08|40|53|57)...|25006")
                || SqlConflicts.isSnapshotConflict(failure)
                || failure instanceof SQLTransientException
                || String.valueOf(failure.getMessage()).contains("Too many connections");
    }

    public DataSource pool() {
        return pool;
    }

    /** Never blocks. Before the start, the counts are unknown and the age is the time that the start has taken. */
    public OutboxStatus status() {
        JdbcProducer running = producer;
        if (running != null) {
            return Objects.requireNonNull(running.outboxStatus());
        }
        Duration waited = Duration.ofMillis(ClientRuntime.monotonicMillis() - createdMillis);
        return new OutboxStatus(OutboxStatus.UNKNOWN, OutboxStatus.UNKNOWN, waited, startProblem);
    }

    /**
     * Tells whether the relay has reached its database and its cluster at some time, which proves its settings. A later outage or a
     * held row does not change the answer. Never blocks.
     */
    public Readiness startup() {
        return LocalRelay.hasBeenPermittedOn(pool)
                ? Readiness.yes("the relay has reached its database and its cluster")
                : Readiness.no(Objects.requireNonNullElse(status().error(), silence));
    }

    /** Tells whether the rows flow. An empty table proves nothing before the {@linkplain #startup start} is complete. Never blocks. */
    public Readiness readiness() {
        Readiness rows = RelayMetrics.readiness(status());
        return rows.ready() && !LocalRelay.hasBeenPermittedOn(pool) ? startup() : rows;
    }

    /** Sends the remaining rows and resolves their transactions, within the producer's close timeout. */
    @Override
    public void close() {
        try (pool) {
            JdbcProducer running = producer;
            if (running != null) {
                running.close();
                LOG.info("the relay has stopped");
            }
        }
    }
}
