package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.DaemonThreads;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Measures the outbox table for a producer in the default mode, which has no relay. A trigger or an earlier deployment may have
 * left rows there. Thread-safe.
 */
public final class DefaultModeWatch implements AutoCloseable {
    private static final long PERIOD_MILLIS = 10_000;

    /** How often the producer looks for a table that it has not seen. */
    private static final long SEARCH_PERIOD_MILLIS = 60_000;

    private final OutboxMonitor monitor;
    private final DataSource database;
    private final ClientRuntime runtime;

    // Guarded by this.
    private @Nullable Future<?> nextRun;
    private boolean closed;

    public DefaultModeWatch(OutboxMonitor monitor, DataSource database, ClientRuntime runtime) {
        this.monitor = monitor;
        this.database = database;
        this.runtime = runtime;
    }

    public void start() {
        logAndSchedule();
    }

    private synchronized void logAndSchedule() {
        if (!closed) {
            monitor.logProblems();
            nextRun = runtime.timer()
                    .schedule(
                            () -> DaemonThreads.named("triad-outbox-watch")
                                    .newThread(this::measure)
                                    .start(),
                            monitor.hasTable() ? PERIOD_MILLIS : SEARCH_PERIOD_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    private void measure() {
        try (RelayConnection connection =
                new RelayConnection(database, monitor.table().schema().dialect())) {
            monitor.measure(connection);
        } finally {
            logAndSchedule();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (nextRun != null) {
            nextRun.cancel(false);
        }
    }
}
