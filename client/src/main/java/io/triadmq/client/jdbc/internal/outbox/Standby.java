package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.route.ClientRuntime;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an {@linkplain Destinations#impairment impaired} relay leave the ready rows to the other instances. Its rounds would hold or
 * delay rows that a healthy instance sends at once. If no other instance sends the rows, the relay takes over until it notices one.
 *
 * <p>This class affects only the delay. The turn alone keeps the rounds apart. Owned by the relay's thread.
 */
final class Standby {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);

    /** The relay takes over if the first ready row stays for this long, which is 4 default poll intervals. */
    private static final long TAKEOVER_MILLIS = 1_000;

    /** A takeover outlasts its impairment by this time, so that a recurring failure delays the only instance once. */
    private static final long MEMORY_MILLIS = 60_000;

    private static final long WARNING_PERIOD_MILLIS = 60_000;

    private final OutboxTable table;
    private final Destinations destinations;

    private @Nullable Long firstRow;
    private long firstRowSinceMillis;
    private long takenOverUntilMillis = Long.MIN_VALUE;
    private long warningDueMillis = Long.MIN_VALUE;

    Standby(OutboxTable table, Destinations destinations) {
        this.table = table;
        this.destinations = destinations;
    }

    /** Returns whether the relay may run a round now. A healthy relay always may, and runs no statement for that. */
    boolean allowsRound(RelayConnection connection) throws SQLException {
        String impairment = destinations.impairment();
        if (impairment == null) {
            return true;
        }
        long now = ClientRuntime.monotonicMillis();
        if (now < takenOverUntilMillis
                || connection.call(open -> hasStayed(table.firstId(open, RowQueue.Kind.READY), now))) {
            takenOverUntilMillis = now + MEMORY_MILLIS;
            return true;
        }
        if (now >= warningDueMillis) {
            warningDueMillis = now + WARNING_PERIOD_MILLIS;
            LOG.warn("the relay of producer group {} lets other instances send first: {}", table.group(), impairment);
        }
        return false;
    }

    private boolean hasStayed(@Nullable Long first, long now) {
        if (first == null || !first.equals(firstRow)) {
            firstRow = first;
            firstRowSinceMillis = now;
        }
        return now - firstRowSinceMillis >= TAKEOVER_MILLIS;
    }

    /** Call this at a sign of another relay's work: the turn is taken, or the held rows are gone. */
    void endTakeover() {
        takenOverUntilMillis = Long.MIN_VALUE;
    }
}
