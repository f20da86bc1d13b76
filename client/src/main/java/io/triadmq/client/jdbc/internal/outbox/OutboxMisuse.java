package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.route.ClientRuntime;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Detects mistakes that no round notices: mixed modes, and rows that no relay sends. Not thread-safe. */
final class OutboxMisuse {
    /** A producer group has no working relay after this time without a heartbeat or without progress. That is 4 heartbeats. */
    private static final long SILENCE_MILLIS = 20_000;

    private static final int MAX_MARKED_ROWS = 100;

    /** @param oldestAgeMillis the age of the oldest row that waits because of the mistake; 0 if none does */
    record Mistake(String error, long oldestAgeMillis) {}

    /** Remembers a value for each producer group. Watching for a change needs no two clocks to agree. */
    private static final class Observations {
        private record Seen(Object value, long sinceMillis) {}

        private final Map<String, Seen> byGroup = new HashMap<>();

        /** Records the value, and returns whether it has been the same for {@link #SILENCE_MILLIS}. */
        boolean hasStayed(String group, Object value) {
            long now = ClientRuntime.monotonicMillis();
            Seen seen = byGroup.get(group);
            if (seen == null || !seen.value.equals(value)) {
                seen = new Seen(value, now);
                byGroup.put(group, seen);
            }
            return now - seen.sinceMillis >= SILENCE_MILLIS;
        }

        void retain(List<String> groups) {
            byGroup.keySet().retainAll(groups);
        }
    }

    private final OutboxTable table;
    private final OutboxSurvey survey;

    // Of the other producer groups that had rows at the last search.
    private final Observations relayHeartbeats = new Observations();
    private final Observations firstReadyRows = new Observations();

    /** The heartbeats of the producers in the default mode at the last search; null before the first one. */
    private @Nullable Map<String, Long> defaultModeHeartbeats;

    OutboxMisuse(OutboxTable table) {
        this.table = table;
        this.survey = new OutboxSurvey(table.schema());
    }

    /** Returns the mistake that has kept rows waiting longest; null if there is no mistake. Commits the connection. */
    @Nullable
    Mistake find(Connection connection) throws SQLException {
        Mistake worst = table.schema().hasOutbox() ? findMixedModes(connection) : null;
        List<String> groups = survey.groups(connection);
        relayHeartbeats.retain(groups);
        firstReadyRows.retain(groups);
        for (String group : groups) {
            Mistake mistake = table.isOwnGroup(group) ? null : findMissingRelay(connection, group);
            if (mistake != null && (worst == null || mistake.oldestAgeMillis > worst.oldestAgeMillis)) {
                worst = mistake;
            }
        }
        connection.commit();
        return worst;
    }

    /** A producer is alive if its heartbeat changes between two searches. */
    private @Nullable Mistake findMixedModes(Connection connection) throws SQLException {
        Map<String, Long> before = defaultModeHeartbeats;
        Map<String, Long> now = survey.heartbeats(connection, table.group(), /* ofDefaultMode= */ true);
        defaultModeHeartbeats = now;
        return before == null || before.entrySet().containsAll(now.entrySet())
                ? null
                : new Mistake(
                        "another producer of the producer group is not in outbox mode, so its messages can overtake the rows of their"
                                + " keys. See docs/develop/outbox.md#changing-the-mode",
                        0);
    }

    private @Nullable Mistake findMissingRelay(Connection connection, String group) throws SQLException {
        OutboxTable rows = new OutboxTable(table.schema(), group);
        boolean hasEverRun = Turn.existsFor(connection, rows);
        String cause = hasEverRun ? whyNotRelayed(connection, rows) : "no producer of that name has run in outbox mode";
        if (cause == null) {
            return null;
        }
        String error = OutboxTable.storable("rows have the producer_group '" + group + "', but " + cause
                + ". See docs/develop/outbox.md#rows-without-a-relay");
        if (!hasEverRun && table.schema().hasOutbox()) {
            rows.showError(connection, error, MAX_MARKED_ROWS);
        }
        return new Mistake(error, survey.backlog(connection, group).oldestAgeMillis());
    }

    /** Heartbeats alone prove too little, because a stray instance writes them and may send nothing. */
    private @Nullable String whyNotRelayed(Connection connection, OutboxTable rows) throws SQLException {
        Long first = rows.firstId(connection, RowQueue.Kind.READY);
        boolean stuck = first != null && firstReadyRows.hasStayed(rows.group(), first);
        if (relayHeartbeats.hasStayed(rows.group(), survey.relayHeartbeats(connection, rows.group()))) {
            return "no producer of that name runs in outbox mode";
        }
        return stuck ? "its relays do not send them" : null;
    }
}
