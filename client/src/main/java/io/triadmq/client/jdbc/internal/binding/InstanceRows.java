package io.triadmq.client.jdbc.internal.binding;

import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.outcome.HeartbeatRows;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the instances of a producer group which clusters the other live instances use. Each heartbeat row of the outbox mode has a
 * {@linkplain HeartbeatRows#relayRowOf relay row}, whose content is the instance's state. The state is one of the constants below, or
 * the binding to the instance's development cluster. An instance writes the row only when its state changes.
 *
 * <p>One thread publishes, and any thread may read.
 */
final class InstanceRows {
    /** No broker has answered the instance yet. A relay row is inserted with this state. */
    static final long STARTING = 0;

    /** The instance has closed, or its development cluster has no id. */
    static final long NO_CLUSTER = 1;

    /** The instance uses a regular cluster. An instance of an older release has no relay row, and counts as such. */
    static final long REGULAR = 2;

    /** The instance uses a cluster that {@linkplain ClusterView#needsUpgrade cannot be bound}. */
    static final long NEEDS_UPGRADE = 3;

    /** An instance counts as dead when it has missed 4 heartbeats. */
    static final long ALIVE_MILLIS = 20_000;

    private final String table;
    private final String group;
    private final HeartbeatRows heartbeats;

    /** This instance's heartbeat rows, with their stored states. It gets a new row when the database restarts or is emptied. */
    private final Map<String, Long> published = new ConcurrentHashMap<>();

    /** The first heartbeat that this instance has read of each instance of a regular cluster. */
    private final Map<String, Long> firstRegularHeartbeats = new ConcurrentHashMap<>();

    /** Whether one of those heartbeats has advanced. A fresh one alone may be from the same laptop's last run. */
    private volatile boolean ranBesideRegular;

    InstanceRows(BindingRow row, HeartbeatRows heartbeats) {
        this.table = row.schema().metadataTable();
        this.group = row.group();
        this.heartbeats = heartbeats;
        published.put(heartbeats.currentRow(), STARTING);
    }

    static long stateOf(ClusterView view) {
        if (view.isDevelopment()) {
            return view.binding().isDevelopment() ? view.binding().content() : NO_CLUSTER;
        }
        return view.needsUpgrade() ? NEEDS_UPGRADE : REGULAR;
    }

    /** Commits this instance's state if it has changed. */
    void publish(Connection connection, long state) throws SQLException {
        published.putIfAbsent(heartbeats.currentRow(), STARTING);
        for (Map.Entry<String, Long> own : published.entrySet()) {
            if (own.getValue() != state) {
                Statements.update(
                        connection,
                        "UPDATE " + table + " SET content = ? WHERE name = ?",
                        state,
                        HeartbeatRows.relayRowOf(own.getKey()));
                connection.commit();
                own.setValue(state);
            }
        }
    }

    /**
     * Returns the states of the other instances that have a fresh heartbeat. Nothing else protects an unbound table, so an instance of
     * a regular cluster that has run beside this one still counts there. It may only be restarting.
     */
    Set<Long> statesOfOthers(Connection connection, Binding stored) throws SQLException {
        Set<Long> states = new HashSet<>();
        for (Map.Entry<String, Long> fresh : freshHeartbeats(connection).entrySet()) {
            String heartbeat = fresh.getKey();
            boolean own = published.containsKey(heartbeat) || heartbeat.equals(heartbeats.currentRow());
            if (!own && heartbeat.endsWith(":" + group)) {
                Long state = Statements.number(
                        connection,
                        "SELECT content FROM " + table + " WHERE name = ?",
                        HeartbeatRows.relayRowOf(heartbeat));
                states.add(Objects.requireNonNullElse(state, REGULAR));
                boolean regular = state == null || state == REGULAR || state == NEEDS_UPGRADE;
                if (regular
                        && !ranBesideRegular
                        && fresh.getValue()
                                > firstRegularHeartbeats.computeIfAbsent(heartbeat, name -> fresh.getValue())) {
                    ranBesideRegular = true;
                }
            }
        }
        if (ranBesideRegular && stored.equals(Binding.NONE)) {
            states.add(REGULAR);
        }
        return states;
    }

    private Map<String, Long> freshHeartbeats(Connection connection) throws SQLException {
        Map<String, Long> times = new HashMap<>();
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT name, content FROM " + table + " WHERE name LIKE ? AND content > ?")) {
            Statements.bind(select, HeartbeatRows.OUTBOX_PREFIX + "%", System.currentTimeMillis() - ALIVE_MILLIS);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    times.put(rows.getString(1), rows.getLong(2));
                }
            }
        }
        return times;
    }
}
