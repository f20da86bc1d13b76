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
    /** A producer group has no live relay after this time without a heartbeat, which is 4 periods. */
    private static final long SILENCE_MILLIS = 20_000;

    private static final int MAX_MARKED_ROWS = 100;

    /** @param oldestAgeMillis the age of the oldest row that waits because of the mistake; 0 if none does */
    record Mistake(String error, long oldestAgeMillis) {}

    private record Heartbeats(Map<String, Long> times, long unchangedSinceMillis) {}

    private final OutboxTable table;
    private final OutboxSurvey survey;

    /** The heartbeats of the relays of the other producer groups that had rows at the last search. */
    private final Map<String, Heartbeats> otherRelays = new HashMap<>();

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
        otherRelays.keySet().retainAll(groups);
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
        if (hasEverRun && mayHaveLiveRelay(connection, group)) {
            return null;
        }
        String error = OutboxTable.storable("rows have the producer_group '" + group
                + "', but no producer of that name " + (hasEverRun ? "runs" : "has run")
                + " in outbox mode. See docs/reference/outbox-table.md#rows-without-a-relay");
        if (!hasEverRun && table.schema().hasOutbox()) {
            rows.showError(connection, error, MAX_MARKED_ROWS);
        }
        return new Mistake(error, survey.backlog(connection, group).oldestAgeMillis());
    }

    /** Watches the heartbeats for a change, so that no two clocks need to agree. */
    private boolean mayHaveLiveRelay(Connection connection, String group) throws SQLException {
        long now = ClientRuntime.monotonicMillis();
        Heartbeats known = otherRelays.get(group);
        Map<String, Long> times = survey.relayHeartbeats(connection, group);
        if (known == null || !known.times.entrySet().containsAll(times.entrySet())) {
            known = new Heartbeats(times, now);
            otherRelays.put(group, known);
        }
        return now - known.unchangedSinceMillis < SILENCE_MILLIS;
    }
}
