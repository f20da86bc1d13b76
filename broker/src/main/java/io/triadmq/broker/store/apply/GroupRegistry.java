package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.entry.GroupRow;
import io.triadmq.broker.store.entry.WireFormat;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.broker.store.state.Settings;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Stores the settings of consumer groups, in memory and in table GROUPS. The apply thread writes; any thread reads. */
final class GroupRegistry implements GroupTable {
    private static final WireFormat<GroupRow> ROWS = new WireFormat<>(GroupRow.class);

    /** Only requests that were in flight at a deletion ask for it. */
    private static final int REMEMBERED_DELETIONS = 1_000;

    private final Map<String, Long> deletions = new ConcurrentHashMap<>();
    private volatile ConcurrentHashMap<String, GroupSettings> groups = new ConcurrentHashMap<>();
    private volatile long version;
    private volatile boolean anyHasLanes;

    private final Lanes lanes;

    GroupRegistry(Settings settings) {
        lanes = new Lanes(settings, name -> get(name) != null, () -> anyHasLanes);
    }

    @Override
    public Lanes lanes() {
        return lanes;
    }

    void load(StateStore store) {
        ConcurrentHashMap<String, GroupSettings> loaded = new ConcurrentHashMap<>();
        try (StoreCursor rows = store.cursor(Table.GROUPS)) {
            for (boolean more = rows.first(); more; more = rows.next()) {
                GroupSettings group = ROWS.decode(Arrays.copyOf(rows.value(), rows.valueLength()))
                        .toSettings();
                loaded.put(group.name(), group);
            }
        }
        groups = loaded;
        findLanes();
        version = MetaRow.GROUPS_VERSION.get(store, 0);
    }

    void put(GroupSettings wanted, boolean onlyIfAbsent, long logIndex, StoreBatch batch) {
        GroupSettings known = groups.get(wanted.name());
        if (known != null && (onlyIfAbsent || known.equals(wanted))) {
            return;
        }
        batch.put(Table.GROUPS, key(wanted.name()), ROWS.encode(GroupRow.of(wanted)));
        groups.put(wanted.name(), wanted);
        if (wanted.hasLanes() || (known != null && known.hasLanes())) {
            findLanes();
        }
        changed(logIndex, batch);
    }

    void delete(String name, long logIndex, StoreBatch batch) {
        GroupSettings deleted = groups.remove(name);
        if (deleted != null) {
            if (deleted.hasLanes()) {
                findLanes();
            }
            deletions.put(name, logIndex);
            if (deletions.size() > REMEMBERED_DELETIONS) {
                deletions.values().remove(Collections.min(deletions.values()));
            }
            batch.delete(Table.GROUPS, key(name));
            changed(logIndex, batch);
        }
    }

    private void findLanes() {
        anyHasLanes = groups.values().stream().anyMatch(GroupSettings::hasLanes);
    }

    private void changed(long logIndex, StoreBatch batch) {
        MetaRow.GROUPS_VERSION.put(batch, logIndex);
        version = logIndex;
    }

    private static byte[] key(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public @Nullable GroupSettings get(String name) {
        return groups.get(name);
    }

    @Override
    public Collection<GroupSettings> all() {
        return List.copyOf(groups.values());
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public long lastDeletion(String name) {
        return deletions.getOrDefault(name, 0L);
    }
}
