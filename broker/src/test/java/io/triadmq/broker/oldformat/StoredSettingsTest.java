package io.triadmq.broker.oldformat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.cluster.ClusterSetting;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The rows are a stored format of feature level 3. */
final class StoredSettingsTest {
    private final SortedMap<String, String> rows = new TreeMap<>(Map.of(
            "cluster/closed-group/b", "7=", "cluster/closed-topic/T", "8", "cluster/ordered-topic/T", "9=a:4;b=c:4"));

    @Test
    void rows_areReadAsValuesAndTombstones() {
        assertEquals(
                List.of(
                        new ClusterSetting("closed-group/b", 7, ""),
                        new ClusterSetting("closed-topic/T", 8, null),
                        new ClusterSetting("ordered-topic/T", 9, "a:4;b=c:4")),
                List.copyOf(StoredSettings.read(new Rows()).all()));
    }

    @Test
    void valuesAndTombstones_areWrittenAsTheyAreRead() {
        StoredSettings.read(new Rows()).all().stream()
                .map(StoredSettings::row)
                .forEach(row -> assertEquals(rows.get(row.name()), row.text()));
    }

    private final class Rows implements Settings {
        @Override
        public @Nullable String get(String name) {
            return rows.get(name);
        }

        @Override
        public SortedMap<String, String> startingWith(String prefix) {
            return rows.subMap(prefix, prefix + Character.MAX_VALUE);
        }

        @Override
        public long version() {
            return 1;
        }
    }
}
