package io.triadmq.broker.store.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.StoreOptions;
import io.triadmq.broker.store.kv.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replicas of different releases must remember the same keys. The checksums are those of release 0.3.0 for these histories, and
 * must never change.
 */
final class UniqueKeyHistoryTest {
    @TempDir
    Path directory;

    /** Topics join one after the other with ever shorter windows, so new keys expire before the eldest. Idle times empty the table. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # rows, topics, sends, longest window, sends per round, checksum
            1000,   3,  12000,  4000,  7,    1926573883
            1000,   3,  12000,  4000,  5000, 1926573883
            1000,   30, 12000,  60000, 300,  4201558861
            100000, 2,  104000, 90000, 3000, 2718856679
            """)
    void answersAndTables_areThoseOfEarlierReleases(
            int maxRows, int topics, int sends, long window, int perRound, long expected) {
        Random random = new Random(1);
        CRC32 checksum = new CRC32();
        try (StateStore store = StateStore.open(directory, StoreOptions.DEFAULT);
                StoreBatch batch = store.newBatch()) {
            UniqueKeyTable table = new UniqueKeyTable(store, new GaplessLogTime(), maxRows);
            table.load();
            long time = 0;
            for (int i = 1; i <= sends; i++) {
                time += i % 4_000 == 0 && maxRows < 4_000 ? window * 3 / 4 : random.nextInt(2);
                int topic = 1 + random.nextInt(Math.min(topics, 1 + Math.max(0, i - maxRows) * topics / 3_000));
                String key = "k" + (random.nextInt(100) == 0 ? i - random.nextInt(2 * maxRows) : i);
                table.sweep(time, batch);
                boolean known = table.get(topic, key, 0, time) != null;
                checksum.update(known ? 1 : 0);
                checksum.update((int) table.count());
                if (!known || i % 2 == 0) {
                    table.put(
                            topic, key, new UniqueKeyTable.Row(time, time + window / topic / topic, 0, 0, i, i), batch);
                }
                if (i % perRound == 0 || i == sends || i == sends / 2) {
                    table.endRound(batch);
                    store.write(batch);
                }
                if (i == sends / 2) {
                    table.load();
                }
            }
            addTables(store, checksum);
        }
        assertEquals(expected, checksum.getValue());
    }

    private static void addTables(StateStore store, CRC32 checksum) {
        for (Table table : List.of(Table.UNIQUE_KEYS, Table.UNIQUE_KEY_AGES)) {
            try (StoreCursor rows = store.cursor(table)) {
                for (boolean more = rows.first(); more; more = rows.next()) {
                    checksum.update(rows.key(), 0, rows.keyLength());
                    checksum.update(rows.value(), 0, rows.valueLength());
                }
            }
        }
    }
}
