package io.triadmq.client.jdbc.internal.outcome;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.testing.VirtualThreads;
import io.triadmq.testing.Waiter;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Thousands of virtual threads wait for a small pool. The reader's thread does not run, as if it had lent its connection. */
@Timeout(60)
final class SendConnectionsTest {
    private static final int THREADS = 10_000;

    private final JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:", "", "");

    /** Each request for a connection takes a permit. */
    private final Semaphore answers = new Semaphore(0);

    private final AtomicInteger borrowed = new AtomicInteger();
    private volatile boolean down;
    private OutcomeReader reader;
    private SendConnections connections;

    @BeforeEach
    void open() throws SQLException {
        pool.setMaxConnections(64);
        DataSource gated = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (_, _, _) -> getConnection());
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            OutcomeTable table = new OutcomeTable(connection, Schema.open(connection, "triad_", true), "shop");
            reader = new OutcomeReader(table, new CheckConnection(pool), /* createsTables= */ false, () -> false);
        }
        connections = new SendConnections(gated, reader);
    }

    private Connection getConnection() throws SQLException {
        answers.acquireUninterruptibly();
        if (down) {
            throw new SQLException("the pool has timed out");
        }
        borrowed.incrementAndGet();
        return pool.getConnection();
    }

    @AfterEach
    void close() {
        down = true;
        answers.release(100_000);
        pool.dispose();
    }

    private boolean useConnection() throws SQLException {
        try (SendConnections.Loan loan = connections.borrow()) {
            return !loan.connection().isClosed();
        }
    }

    @Test
    void eachWaitingSender_getsOneConnection() throws Exception {
        try (var senders = VirtualThreads.start(THREADS, _ -> useConnection())) {
            senders.awaitParked();
            answers.release(THREADS);

            assertEquals(Collections.nCopies(THREADS, true), senders.results());
        }
        assertEquals(THREADS, borrowed.get());
        assertEquals(0, pool.getActiveConnections());
    }

    @Test
    void oneTimeoutOfThePool_failsAllWaitingSenders() {
        try (var senders = VirtualThreads.start(THREADS, _ -> useConnection())) {
            senders.awaitParked();
            down = true;
            answers.release();

            for (int i = 0; i < THREADS; i++) {
                Throwable failure = assertThrows(ExecutionException.class, senders.result(i)::get);
                assertEquals("the pool has timed out", failure.getCause().getMessage());
            }
        }
    }

    @Test
    void interruptedSenders_leaveTheQueueAndLeakNoConnection() throws Exception {
        try (var senders = VirtualThreads.start(THREADS, _ -> useConnection())) {
            senders.awaitParked();
            Waiter.within(Duration.ofSeconds(30)).until(() -> answers.getQueueLength() == 8);
            for (int i = 0; i < THREADS; i++) {
                senders.interrupt(i);
            }
            for (int i = 0; i < THREADS; i++) {
                Throwable failure = assertThrows(ExecutionException.class, senders.result(i)::get);
                assertInstanceOf(InterruptedException.class, failure.getCause().getCause());
            }
        }
        answers.release(THREADS);
        useConnection();

        Waiter.within(Duration.ofSeconds(30)).until(() -> borrowed.get() == 8 + 1 && pool.getActiveConnections() == 0);
    }

    @Test
    void moreWaitingSendersThanTheReaderQueuesQueries_leaveRoomForABrokersCheck() {
        for (int i = 0; i < 25_000; i++) {
            reader.requestLoan(new CompletableFuture<>());
        }
        OutcomeQuery check = new OutcomeQuery(
                new TransactionIds().next(), null, OutcomeQuery.Purpose.BROKER_CHECK, /* senderMayCommit= */ false);

        assertFalse(reader.find(check, Duration.ofMinutes(1)).isDone());
    }
}
