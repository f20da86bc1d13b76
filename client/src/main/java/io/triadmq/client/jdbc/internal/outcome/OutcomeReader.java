package io.triadmq.client.jdbc.internal.outcome;

import io.triadmq.client.internal.ErrorText;
import io.triadmq.client.jdbc.internal.database.ServerInfo;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.route.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers {@link OutcomeQuery outcome queries} and writes the producer's heartbeats, on one background thread with one
 * database connection.
 *
 * <p>A query asks whether a {@code JdbcProducer}'s database transaction has committed. A heartbeat is a timestamp in
 * the database, which later tells a current server from a stale copy; see {@link HeartbeatRows}.
 *
 * <p>In each round, the thread first reads the committed rows of all new queries in batches, which answers most of
 * them. It then writes a heartbeat if one is due, and passes one of the remaining queries to {@link
 * OutcomeTable#decide}. A round decides only one query, because a decision may wait for a row lock and must not delay
 * the new queries for long.
 *
 * <p>Any thread may call the methods that are not private. The reader's thread owns the connection and the undecided
 * queries.
 */
public final class OutcomeReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomeReader.class);

    /** The capacity of each of the two queues. A query that does not fit ends as UNKNOWN, and a broker checks again. */
    private static final int MAX_WAITING = 20_000;

    private static final int IDS_PER_READ = 200;

    private static final long HEARTBEAT_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a sender tries to read the outcome of its own transaction. After that, only the brokers' checks do. */
    private static final Duration SENDER_TIMEOUT = Duration.ofSeconds(10);

    /** The pause after a database error, and the shortest time between two heartbeats. */
    private static final long RETRY_MILLIS = 200;

    private static final long CLOSE_WAIT_MILLIS = 5_000;

    /** The pause before a query is retried. Without it, a query that stays undecided without a lock wait would spin. */
    private static final long UNDECIDED_PAUSE_MILLIS = 10;

    /** How long {@link #requireProducerTables} waits for a heartbeat before it refuses a transaction. */
    private static final long HEARTBEAT_WAIT_MILLIS = 2_000;

    /** How long a transaction waits for the creation of the tables. */
    private static final long RECREATE_WAIT_MILLIS = 10_000;

    /** How long a transaction waits for {@link #read}. The thread may be busy, or may find no connection in the pool. */
    private static final long READ_WAIT_MILLIS = 2_000;

    /** A short query that waits for no lock. */
    public interface Read<T> {
        T from(Connection connection) throws SQLException;
    }

    private record PendingRead<T>(Read<T> read, CompletableFuture<@Nullable T> result) {
        void run(Connection connection) throws SQLException {
            try {
                result.complete(read.from(connection));
            } finally {
                result.complete(null);
            }
            connection.rollback();
        }
    }

    private record PendingQuery(OutcomeQuery query, CompletableFuture<Resolution> outcome) {}

    /** A completed query that only wakes the thread. An interrupt would close the file of an embedded database. */
    private static final PendingQuery WAKE_UP = new PendingQuery(
            new OutcomeQuery("", null, OutcomeQuery.Purpose.BROKER_CHECK, /* senderMayCommit= */ false),
            CompletableFuture.completedFuture(Resolution.UNKNOWN));

    private final OutcomeTable table;
    private final CheckConnection connection;
    private final boolean createsTables;
    private final BooleanSupplier mayReserve;

    /** The queries that the thread has not seen yet. */
    private final BlockingQueue<PendingQuery> arrived = new LinkedBlockingQueue<>(MAX_WAITING);

    /** The queries that the batch read has not answered. They take turns in {@link #decideOne}. */
    private final Deque<PendingQuery> undecided = new ArrayDeque<>();

    /** At most one for each thread of the application. */
    private final WaitQueue<PendingRead<?>> reads = new WaitQueue<>();

    /** The sends that wait for the connection. A round serves one, so that they delay no check for long. */
    private final WaitQueue<CompletableFuture<SendConnections.Loan>> loans = new WaitQueue<>();

    private final Thread thread;

    /** Set while a transaction needs a heartbeat before the period is over. Completes after the attempt to write it. */
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> requestedHeartbeat = new AtomicReference<>();

    /** Whether the last round failed. Only the first of consecutive failures is logged. */
    private boolean failing;

    private long lastHeartbeatNanos = System.nanoTime();
    private volatile boolean closed;

    /** Whether a transaction waits for the next heartbeat to create the tables. */
    private final AtomicBoolean recreationRequested = new AtomicBoolean();

    /**
     * @param createsTables whether the reader may create missing tables, and refill emptied ones at any time
     * @param mayReserve whether the reader may keep its connection while it has no work
     */
    public OutcomeReader(
            OutcomeTable table, CheckConnection connection, boolean createsTables, BooleanSupplier mayReserve) {
        this.createsTables = createsTables;
        this.mayReserve = mayReserve;
        this.table = table;
        this.connection = connection;
        this.thread = DaemonThreads.named("triad-jdbc-outcomes").newThread(this::run);
    }

    public void start() {
        thread.start();
    }

    /**
     * Queues a query, and never blocks. The result is UNKNOWN after the timeout, or if the reader is closed or full.
     */
    public CompletableFuture<Resolution> find(OutcomeQuery query, Duration timeout) {
        CompletableFuture<Resolution> outcome = new CompletableFuture<>();
        if (closed || !arrived.offer(new PendingQuery(query, outcome))) {
            outcome.complete(Resolution.UNKNOWN);
        }
        return outcome.completeOnTimeout(Resolution.UNKNOWN, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** As {@link #find}, for a sender that needs the outcome of its own transaction. */
    public CompletableFuture<Resolution> findForSender(OutcomeQuery query) {
        return find(query, SENDER_TIMEOUT);
    }

    /** Runs a query outside the caller's transaction, and waits for it. Returns null after a failure or a timeout. */
    public <T> @Nullable T read(Read<T> read) {
        PendingRead<T> pending = new PendingRead<>(read, new CompletableFuture<>());
        reads.add(pending);
        wakeUp();
        T result = pending.result
                .completeOnTimeout(null, READ_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        reads.remove(pending);
        return result;
    }

    /** Offers the reserved connection to the loan soon. Without a reserved connection, the loan stays incomplete. */
    void requestLoan(CompletableFuture<SendConnections.Loan> loan) {
        loans.add(loan);
        wakeUp();
    }

    /** The loan's sender waits no longer. */
    void withdrawLoan(CompletableFuture<SendConnections.Loan> loan) {
        loans.remove(loan);
    }

    /** Any entry of {@link #arrived} starts a round. One wake-up for each waiting thread would leave no room for queries. */
    private void wakeUp() {
        if (arrived.isEmpty()) {
            boolean unused = arrived.offer(WAKE_UP);
        }
    }

    /**
     * Throws if a transaction has written its outcome row to other tables than the producer's, where no check would
     * find the row.
     *
     * <p>If the transaction has reached a new server or emptied tables, this method requests a heartbeat. If the tables
     * look foreign, it waits for that heartbeat before it throws, because the producer's view may be out of date after
     * a failover.
     */
    public void requireProducerTables(ServerInfo server) throws SQLException {
        HeartbeatRows heartbeats = table.heartbeats();
        boolean hasProducerTables = heartbeats.hasProducerTables(server);
        boolean needsNoHeartbeat = hasProducerTables
                && heartbeats.hasHeartbeatOn(server)
                && server.databaseId() != null
                && !table.needsNewSentinel();
        if (needsNoHeartbeat) {
            return;
        }
        CompletableFuture<Boolean> heartbeat = requestHeartbeat();
        if (!hasProducerTables) {
            heartbeat
                    .completeOnTimeout(false, HEARTBEAT_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
            if (!heartbeats.hasProducerTables(server)) {
                throw table.schema().wrongDatabaseError();
            }
        }
    }

    /** Requests an early heartbeat, and waits until the attempt to write it has ended, or until the timeout. */
    public void awaitHeartbeat(Duration timeout) {
        requestHeartbeat()
                .copy()
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Requests an early heartbeat. The result completes after the attempt to write it, even if that attempt fails. */
    private CompletableFuture<Boolean> requestHeartbeat() {
        CompletableFuture<Boolean> heartbeat = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier = requestedHeartbeat.compareAndExchange(null, heartbeat);
        if (earlier == null) {
            wakeUp();
        }
        return Objects.requireNonNullElse(earlier, heartbeat);
    }

    /**
     * Creates the tables again if they may have been dropped, and waits for that. The producer calls this method before
     * each transaction, and the relay when rows wait. The reader never creates the tables by itself, because Flyway
     * needs an empty schema between its clean and its migration.
     */
    public void recreateMissingTables() {
        if (createsTables && !closed && table.heartbeats().tablesMayBeMissing()) {
            recreationRequested.set(true);
            awaitHeartbeat(Duration.ofMillis(RECREATE_WAIT_MILLIS));
        }
    }

    private void run() {
        try {
            while (!closed) {
                step();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            connection.close();
            arrived.drainTo(undecided);
            undecided.forEach(pending -> pending.outcome.complete(Resolution.UNKNOWN));
        }
    }

    private void step() throws InterruptedException {
        List<PendingQuery> batch = nextBatch();
        if (closed) {
            undecided.addAll(batch);
            return;
        }
        try {
            if (!batch.isEmpty()) {
                readStoredOutcomes(batch);
            }
            for (PendingRead<?> read = reads.poll(); read != null; read = reads.poll()) {
                read.run(connection.get());
            }
            if (nanosUntilHeartbeat() <= 0) {
                writeHeartbeat();
            }
            decideOne();
            CompletableFuture<SendConnections.Loan> loan = loans.poll();
            if (loan != null) {
                connection.lend(loan);
            }
            failing = false;
        } catch (SQLException | RuntimeException | OutOfMemoryError e) {
            if (!failing && !closed) {
                LOG.warn(
                        "cannot decide the outcomes of transactions; their messages wait until the database answers: {}",
                        ErrorText.withCause(e));
            }
            failing = true;
            connection.release();
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }

    private long nanosUntilHeartbeat() {
        boolean urgent = failing || requestedHeartbeat.get() != null;
        return lastHeartbeatNanos
                + (urgent ? TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS) : HEARTBEAT_PERIOD_NANOS)
                - System.nanoTime();
    }

    private void writeHeartbeat() throws SQLException, InterruptedException {
        CompletableFuture<Boolean> requested = requestedHeartbeat.getAndSet(null);
        boolean recreatesTables = recreationRequested.getAndSet(false);
        lastHeartbeatNanos = System.nanoTime();
        try {
            Connection current = connection.get();
            try {
                if (recreatesTables) {
                    table.heartbeats().recreateMissingTables(current);
                }
                if (createsTables) {
                    table.heartbeats().allowRefill();
                }
                table.writeHeartbeat(current);
            } catch (SQLException e) {
                table.heartbeats().recordFailure(e);
                current.rollback();
                // A demoted primary refuses heartbeats, but can still decide its own transactions.
                decideOne();
                throw e;
            }
        } finally {
            if (requested != null) {
                requested.complete(true);
            }
        }
    }

    /**
     * Returns the new queries. If there is no work, waits for a query, the next heartbeat or the connection's
     * maintenance.
     */
    private List<PendingQuery> nextBatch() throws InterruptedException {
        undecided.removeIf(pending -> pending.outcome.isDone());
        List<PendingQuery> batch = new ArrayList<>();
        boolean idle = undecided.isEmpty() && arrived.isEmpty() && loans.isEmpty();
        long nanosUntilMaintenance = connection.maintain(idle, mayReserve.getAsBoolean());
        if (idle) {
            PendingQuery first =
                    arrived.poll(Math.min(nanosUntilHeartbeat(), nanosUntilMaintenance), TimeUnit.NANOSECONDS);
            if (first != null) {
                batch.add(first);
            }
        }
        arrived.drainTo(batch);
        batch.removeIf(pending -> pending.outcome.isDone());
        return batch;
    }

    /** Answers the queries that a committed row answers, and adds the others to {@link #undecided}. */
    private void readStoredOutcomes(List<PendingQuery> batch) throws SQLException {
        try {
            for (int from = 0; from < batch.size(); from += IDS_PER_READ) {
                List<PendingQuery> part = batch.subList(from, Math.min(batch.size(), from + IDS_PER_READ));
                Map<String, Resolution> found = table.read(
                        connection.get(),
                        part.stream()
                                .map(pending -> pending.query.transactionId())
                                .toList());
                for (PendingQuery pending : part) {
                    Resolution outcome = found.getOrDefault(pending.query.transactionId(), Resolution.UNKNOWN);
                    OutcomeQuery.Purpose purpose = pending.query.purpose();
                    boolean answeredByRow = outcome != Resolution.UNKNOWN && !purpose.isUnprepared();
                    if (answeredByRow || purpose == OutcomeQuery.Purpose.FOREIGN_LOOKUP) {
                        pending.outcome.complete(outcome);
                    }
                }
            }
        } finally {
            batch.forEach(this::keepIfUndecided);
        }
    }

    /** Tries to decide the first undecided query. A sender's query that stays UNKNOWN goes to the end of the queue. */
    private void decideOne() throws SQLException, InterruptedException {
        PendingQuery pending = undecided.poll();
        if (pending == null) {
            return;
        }
        if (pending.query.purpose() == OutcomeQuery.Purpose.FOREIGN_LOOKUP) {
            // A lookup gets here only if the batch read has failed, and a lookup must not insert a row.
            pending.outcome.complete(Resolution.UNKNOWN);
            return;
        }
        try {
            Resolution outcome = table.decide(connection.get(), pending.query);
            if (outcome != Resolution.UNKNOWN || pending.query.purpose() == OutcomeQuery.Purpose.BROKER_CHECK) {
                pending.outcome.complete(outcome);
            } else if (arrived.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(UNDECIDED_PAUSE_MILLIS);
            }
        } finally {
            keepIfUndecided(pending);
        }
    }

    private void keepIfUndecided(PendingQuery pending) {
        if (!pending.outcome.isDone() && undecided.size() < MAX_WAITING) {
            undecided.add(pending);
        }
    }

    @Override
    public void close() {
        closed = true;
        wakeUp();
        try {
            thread.join(CLOSE_WAIT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
