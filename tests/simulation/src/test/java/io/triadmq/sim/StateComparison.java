package io.triadmq.sim;

import io.triadmq.broker.store.apply.Applier;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.sequencer.LeaderTerms;
import io.triadmq.broker.store.state.LeadershipView;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.raftlog.StateMachine;
import io.triadmq.sim.kernel.Servers;
import io.triadmq.sim.log.SimLogs;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the whole replicated state at sampled entries of the log: every row in RocksDB, and the tables in memory. Each node that
 * applies such an entry must reach the state that the first one reached, also when it replays the entry after a crash. That state
 * must also equal the one that a restart would load from the rows.
 *
 * <p>It samples every 400th entry, and the end. Add a field that is no function of the log, such as a cache, to the
 * list in {@code TablesInMemory}.
 */
final class StateComparison implements SimLogs.Sampler {
    /** Each node's retention deletes these rows in its own time. */
    private static final Set<Table> TRIMMED = Set.of(Table.INDEX, Table.KEYS, Table.MOVES);

    private record Sample(
            String node, Map<Table, Map<String, String>> rows, Map<String, String> memory, boolean trimmed) {}

    private final Oracle oracle;
    private final IdentityHashMap<Object, Sample> firstByEntry = new IdentityHashMap<>();

    StateComparison(Oracle oracle) {
        this.oracle = oracle;
    }

    @Override
    public void sample(String node, StateMachine<?> machine, Object entry, long minPosition) {
        Applier applier = (Applier) machine;
        StateStore store = Servers.storeOf(applier);
        Map<Table, Map<String, String>> rows = new TreeMap<>();
        for (Table table : Table.values()) {
            rows.put(table, rowsOf(store, table));
        }
        boolean trimmed = !rows.remove(Table.LOCAL).isEmpty() || minPosition > 0;
        Sample sample = new Sample(node, rows, TablesInMemory.of(applier), trimmed);
        String subject = "at entry " + applier.restored().logIndex() + ", " + node + " differs from ";
        Sample first = firstByEntry.putIfAbsent(entry, sample);
        if (first == null) {
            compare(subject + "itself after a restart in ", sample.memory(), loadedFrom(store), false);
            return;
        }
        rows.forEach((table, own) -> compare(
                subject + first.node() + " in table " + table + ", row ",
                own,
                first.rows().get(table),
                TRIMMED.contains(table) && (trimmed || first.trimmed())));
        compare(subject + first.node() + " in ", sample.memory(), first.memory(), false);
    }

    private void compare(String subject, Map<String, String> own, Map<String, String> other, boolean mayLackKeys) {
        if (own.equals(other)) {
            return;
        }
        Stream.concat(own.keySet().stream(), other.keySet().stream())
                .filter(key -> !Objects.equals(own.get(key), other.get(key)))
                .filter(key -> (own.containsKey(key) && other.containsKey(key))
                        || !oracle.allows(Allowance.TRIMMED_REPLICA, mayLackKeys))
                .min(Comparator.naturalOrder())
                .ifPresent(key -> oracle.report(
                        Violation.Kind.REPLICAS_DIFFER,
                        subject + key + ": " + own.get(key) + " against " + other.get(key)));
    }

    /** A second applier only reads the store, as long as it applies nothing. */
    private static Map<String, String> loadedFrom(StateStore store) {
        try (Applier restarted = new Applier(
                store,
                new LeadershipView(""),
                LeaderTerms.NONE,
                Cluster.SEGMENT_BYTES,
                () -> {},
                () -> 0,
                () -> ExpiryTime.UNKNOWN,
                cause -> {})) {
            return TablesInMemory.of(restarted);
        }
    }

    private static Map<String, String> rowsOf(StateStore store, Table table) {
        HexFormat hex = HexFormat.of();
        Map<String, String> rows = new HashMap<>();
        try (StoreCursor cursor = store.cursor(table)) {
            for (boolean more = cursor.first(); more; more = cursor.next()) {
                rows.put(
                        hex.formatHex(cursor.key(), 0, cursor.keyLength()),
                        hex.formatHex(cursor.value(), 0, cursor.valueLength()));
            }
        }
        return rows;
    }
}
