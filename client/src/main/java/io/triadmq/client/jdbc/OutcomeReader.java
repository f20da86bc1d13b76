package io.triadmq.client.jdbc;

import io.triadmq.client.jdbc.sql.BorrowedConnection;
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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the outcomes of transactions, on one thread with one connection. One query answers all waiting requests whose rows are
 * committed. The others may wait for a lock, so only one of them runs between two such queries.
 *
 * <p>{@link #find} and {@link #close} are thread-safe. The reader's thread owns the connection and the undecided requests.
 */
final class OutcomeReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomeReader.class);

    /** Beyond this number a request ends as UNKNOWN, and a broker asks again. */
    private static final int MAX_WAITING = 20_000;

    private static final int READ_TOGETHER = 200;

    /** The period of {@link HeartbeatRows}. It also keeps an idle connection from being found broken when the pool is exhausted. */
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_MILLIS = 200;
    private static final long CLOSE_MILLIS = 5_000;

    /** Keeps a request that stays undecided without a lock wait from spinning. */
    private static final long UNDECIDED_PAUSE_MILLIS = 10;

    /** What a request does if the transaction has no committed row. */
    enum IfMissing {
        /** For a transaction that was never prepared: inserts nothing, and gives COMMIT if it has a row, else ROLLBACK. */
        IGNORE,
        DECIDE_ONCE,
        DECIDE_UNTIL_TIMEOUT
    }

    private record Request(String id, IfMissing ifMissing, CompletableFuture<Resolution> outcome) {}

    private final OutcomeTable table;
    private final DataSource source;
    private final boolean reserves;
    private final BlockingQueue<Request> arrived = new LinkedBlockingQueue<>(MAX_WAITING);
    private final Deque<Request> undecided = new ArrayDeque<>();
    private final Thread thread;
    private @Nullable BorrowedConnection connection;
    private boolean failing;
    private long heartbeatDue = System.nanoTime() + HEARTBEAT_NANOS;
    private volatile boolean closed;

    /** @param reserved a connection that the reader keeps, and replaces when it breaks; null to borrow one only while there is work */
    OutcomeReader(OutcomeTable table, DataSource source, @Nullable BorrowedConnection reserved) {
        this.table = table;
        this.source = source;
        this.reserves = reserved != null;
        this.connection = reserved;
        this.thread = DaemonThreads.named("triad-jdbc-outcomes").newThread(this::run);
    }

    void start() {
        thread.start();
    }

    /** Never blocks. The result is UNKNOWN after the timeout. */
    CompletableFuture<Resolution> find(String id, IfMissing ifMissing, Duration timeout) {
        CompletableFuture<Resolution> outcome = new CompletableFuture<>();
        if (closed || !arrived.offer(new Request(id, ifMissing, outcome))) {
            outcome.complete(Resolution.UNKNOWN);
        }
        return outcome.completeOnTimeout(Resolution.UNKNOWN, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void run() {
        try {
            while (!closed) {
                step();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            release();
            arrived.drainTo(undecided);
            undecided.forEach(request -> request.outcome.complete(Resolution.UNKNOWN));
        }
    }

    private void step() throws InterruptedException {
        List<Request> batch = nextBatch();
        if (closed) {
            undecided.addAll(batch);
            return;
        }
        try {
            if (!batch.isEmpty()) {
                readAll(batch);
            }
            if (System.nanoTime() - heartbeatDue >= 0 || (failing && batch.isEmpty() && undecided.isEmpty())) {
                heartbeatDue = System.nanoTime() + HEARTBEAT_NANOS;
                table.heartbeat(connection());
            }
            decideOne();
            failing = false;
        } catch (SQLException | RuntimeException | OutOfMemoryError e) {
            if (!failing && !closed) {
                LOG.warn(
                        "cannot read the outcomes of transactions; their messages wait until the database answers: {}",
                        e.toString());
            }
            failing = true;
            release();
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
    }

    private List<Request> nextBatch() throws InterruptedException {
        undecided.removeIf(request -> request.outcome.isDone());
        List<Request> batch = new ArrayList<>();
        if (undecided.isEmpty() && arrived.isEmpty()) {
            if (!reserves) {
                release();
            }
            Request first = failing
                    ? arrived.poll(RETRY_MILLIS, TimeUnit.MILLISECONDS)
                    : arrived.poll(heartbeatDue - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (first != null) {
                batch.add(first);
            }
        }
        arrived.drainTo(batch);
        return batch;
    }

    private void readAll(List<Request> batch) throws SQLException {
        try {
            for (int from = 0; from < batch.size(); from += READ_TOGETHER) {
                List<Request> part = batch.subList(from, Math.min(batch.size(), from + READ_TOGETHER));
                Map<String, Resolution> found =
                        table.read(connection(), part.stream().map(Request::id).toList());
                for (Request request : part) {
                    Resolution outcome = found.getOrDefault(request.id, Resolution.UNKNOWN);
                    if (request.ifMissing == IfMissing.IGNORE) {
                        if (!found.containsKey(request.id)) {
                            request.outcome.complete(Resolution.ROLLBACK);
                        }
                    } else if (outcome != Resolution.UNKNOWN) {
                        request.outcome.complete(outcome);
                    }
                }
            }
        } finally {
            batch.forEach(this::keepIfUndecided);
        }
    }

    private void decideOne() throws SQLException, InterruptedException {
        Request request = undecided.poll();
        if (request == null) {
            return;
        }
        try {
            Resolution outcome = request.ifMissing == IfMissing.IGNORE
                    ? endUnprepared(request.id)
                    : table.decide(connection(), request.id);
            if (outcome != Resolution.UNKNOWN || request.ifMissing != IfMissing.DECIDE_UNTIL_TIMEOUT) {
                request.outcome.complete(outcome);
            } else if (arrived.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(UNDECIDED_PAUSE_MILLIS);
            }
        } finally {
            keepIfUndecided(request);
        }
    }

    /** Reads the row again, because the query for the whole batch may have failed. */
    private Resolution endUnprepared(String id) throws SQLException {
        if (table.read(connection(), List.of(id)).isEmpty()) {
            return Resolution.ROLLBACK;
        }
        table.decide(connection(), id);
        return Resolution.COMMIT;
    }

    private void keepIfUndecided(Request request) {
        if (!request.outcome.isDone() && undecided.size() < MAX_WAITING) {
            undecided.add(request);
        }
    }

    private Connection connection() throws SQLException {
        if (connection == null) {
            connection = BorrowedConnection.readCommitted(source);
        }
        return connection.get();
    }

    private void release() {
        BorrowedConnection held = connection;
        connection = null;
        if (held != null) {
            held.close();
        }
    }

    /** Wakes the thread with a request, because an interrupt would close the file of an embedded database. */
    @Override
    public void close() {
        closed = true;
        boolean unused = arrived.offer(new Request("", IfMissing.IGNORE, new CompletableFuture<>()));
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
