package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.route.ClientRuntime;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a relay that cannot run its rounds is stalled. A healthy relay often finds the turn taken, so a wait counts only
 * while the first row stays the same. Not thread-safe.
 */
final class MissedRounds {
    private static final long CHECK_MILLIS = 2_000;

    /** Longer than the database needs to end a frozen relay's session, with the default send timeout. */
    private static final long STALL_MILLIS = 12_000;

    private final OutboxTable table;
    private final RowQueue.Kind kind;
    private boolean waiting;
    private long checkDueMillis;
    private @Nullable Long firstRow;
    private long firstRowSinceMillis;

    MissedRounds(OutboxTable table, RowQueue.Kind kind) {
        this.table = table;
        this.kind = kind;
    }

    void roundRan() {
        waiting = false;
        firstRow = null;
    }

    /** Records a round that could not run, and returns whether the relay is stalled. */
    boolean roundMissed(Connection connection) throws SQLException {
        long now = ClientRuntime.monotonicMillis();
        if (!waiting) {
            waiting = true;
            checkDueMillis = now + CHECK_MILLIS;
        } else if (now >= checkDueMillis) {
            checkDueMillis = now + CHECK_MILLIS;
            Long first = table.firstId(connection, kind);
            if (!Objects.equals(first, firstRow)) {
                firstRow = first;
                firstRowSinceMillis = now;
            }
        }
        return firstRow != null && now - firstRowSinceMillis > STALL_MILLIS;
    }
}
