package io.triadmq.broker.store.apply;

import io.triadmq.broker.oldformat.store.LegacyApplier;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.state.Settings;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Stores the replicated settings, which are named strings, in memory and in table SETTINGS. The apply thread writes;
 * any thread reads.
 */
final class SettingRegistry implements Settings {
    private volatile ConcurrentSkipListMap<String, String> texts = new ConcurrentSkipListMap<>();
    private volatile long version;
    private final AtomicLong revision = new AtomicLong();

    void load(StateStore store) {
        ConcurrentSkipListMap<String, String> loaded = new ConcurrentSkipListMap<>();
        try (StoreCursor rows = store.cursor(Table.SETTINGS)) {
            for (boolean more = rows.first(); more; more = rows.next()) {
                String name = new String(rows.key(), 0, rows.keyLength(), StandardCharsets.UTF_8);
                if (!name.startsWith(Catalog.ROW_PREFIX) && !name.startsWith(LegacyApplier.ROW_PREFIX)) {
                    loaded.put(name, new String(rows.value(), 0, rows.valueLength(), StandardCharsets.UTF_8));
                }
            }
        }
        texts = loaded;
        version = MetaRow.SETTINGS_VERSION.get(store, 0);
        revision.incrementAndGet();
    }

    /** @param text empty: the setting is deleted */
    void put(String name, String text, long logIndex, StoreBatch batch) {
        byte[] key = name.getBytes(StandardCharsets.UTF_8);
        if (text.isEmpty()) {
            batch.delete(Table.SETTINGS, key);
            texts.remove(name);
        } else {
            batch.put(Table.SETTINGS, key, text.getBytes(StandardCharsets.UTF_8));
            texts.put(name, text);
        }
        MetaRow.SETTINGS_VERSION.put(batch, logIndex);
        version = logIndex;
        revision.incrementAndGet();
    }

    @Override
    public @Nullable String get(String name) {
        return texts.get(name);
    }

    @Override
    public SortedMap<String, String> startingWith(String prefix) {
        return new TreeMap<>(texts.subMap(prefix, prefix + Character.MAX_VALUE));
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public long revision() {
        return revision.get();
    }
}
