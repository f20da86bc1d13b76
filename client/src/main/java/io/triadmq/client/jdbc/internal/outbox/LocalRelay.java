package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.route.ClientRuntime;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Lets the testkit wait for a relay of its JVM. A delayed message or a cancel that is still a row would miss the testkit's step in
 * time. The brokers know nothing of such rows, and a test does not hand its producers to the testkit. Thread-safe.
 */
public final class LocalRelay {
    private static final Set<LocalRelay> RUNNING = ConcurrentHashMap.newKeySet();

    /** A held row may stay for ever, so it counts only if it sets or cancels a timer. */
    private static final String AWAITED = "(held_key = 0 OR message_name <> '' OR delay_millis IS NOT NULL"
            + " OR deliver_at IS NOT NULL OR delay_level IS NOT NULL)";

    private static final long POLL_MILLIS = 20;

    private final OutboxTable table;
    private final DataSource database;
    private final ClientRuntime runtime;
    private final Supplier<@Nullable String> error;

    LocalRelay(OutboxTable table, DataSource database, ClientRuntime runtime, Supplier<@Nullable String> error) {
        this.table = table;
        this.database = database;
        this.runtime = runtime;
        this.error = error;
    }

    /** Returns the running relays that use a NameServer with this port. The host may have several spellings. */
    public static List<LocalRelay> usingNameServerPort(int port) {
        return RUNNING.stream()
                .filter(relay -> relay.runtime.nameServers().addresses().stream()
                        .anyMatch(address -> address.endsWith(":" + port)))
                .toList();
    }

    void register() {
        RUNNING.add(this);
    }

    void unregister() {
        RUNNING.remove(this);
    }

    /**
     * Waits until the rows that are committed now have been sent, and not for later rows. Call it on a thread without a tenant and a
     * transaction, because a data source may depend on both.
     *
     * @return why rows are left after the timeout; null if none is left
     */
    public @Nullable String awaitCommittedRows(Duration timeout) throws SQLException, InterruptedException {
        long deadline = ClientRuntime.monotonicMillis() + timeout.toMillis();
        for (Long last = lastRowUpTo(Long.MAX_VALUE); last != null; last = lastRowUpTo(last)) {
            if (ClientRuntime.monotonicMillis() >= deadline || !RUNNING.contains(this)) {
                return table.name() + " still has rows of producer group " + table.group() + ": "
                        + Objects.requireNonNullElse(error.get(), "its relay reports no error");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return null;
    }

    private @Nullable Long lastRowUpTo(long id) throws SQLException {
        try (ConnectionLease connection = ConnectionLease.readCommitted(database)) {
            return Statements.number(
                    connection.get(),
                    "SELECT id FROM " + table.name() + " WHERE producer_group = ? AND id <= ? AND " + AWAITED
                            + " ORDER BY id DESC LIMIT 1",
                    table.group(),
                    id);
        }
    }
}
