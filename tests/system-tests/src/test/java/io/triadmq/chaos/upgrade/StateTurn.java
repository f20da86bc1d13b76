package io.triadmq.chaos.upgrade;

import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.StoreOptions;
import io.triadmq.broker.store.kv.Table;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.rocksdb.RocksDB;

/**
 * One turn of {@link StateRollbackIT}: checks the state and the checkpoint that the previous turn has left, and then changes every
 * table. The changes follow from their number, so each process can compute what the tables must hold.
 */
final class StateTurn {
    private static final int FLUSHES = 6;
    private static final int KEYS = 20_000;
    private static final Table[] TABLES = Table.values();

    private final NavigableMap<Integer, Long> expected = new TreeMap<>();

    private StateTurn() {}

    /** @param args the directory, and the number of the turn */
    public static void main(String[] args) throws IOException {
        new StateTurn().run(Path.of(args[0]), Integer.parseInt(args[1]));
        System.out.println("turn " + args[1] + " with RocksDB " + RocksDB.rocksdbVersion());
    }

    private void run(Path directory, int turn) throws IOException {
        try (StateStore store = StateStore.open(directory.resolve("state"), StoreOptions.DEFAULT)) {
            try (StoreBatch discarded = store.newBatch()) {
                for (int number = 0; number < turn * FLUSHES; number++) {
                    change(number, discarded);
                }
            }
            verify(store);
            if (turn > 0) {
                store.install(directory.resolve("checkpoint-" + (turn - 1)));
                verify(store);
            }
            for (int flush = 0; flush < FLUSHES; flush++) {
                int number = turn * FLUSHES + flush;
                store.update(batch -> change(number, batch));
                store.flush(() -> {});
                // The later files stay beside the compacted ones, with their deletions.
                if (flush == 1) {
                    compactAll(store);
                }
            }
            store.checkpoint(directory.resolve("checkpoint-" + turn), () -> {});
        }
    }

    private static void compactAll(StateStore store) {
        for (Table table : TABLES) {
            try {
                store.compact(table);
            } catch (IOException busy) {
                System.out.println("RocksDB compacts " + table + " itself: " + busy.getMessage());
            }
        }
    }

    private void change(int number, StoreBatch batch) {
        Random random = new Random(number);
        for (int i = 0; i < 1_000; i++) {
            int key = random.nextInt(KEYS);
            long value = random.nextLong();
            int deleted = random.nextInt(KEYS);
            expected.put(key, value);
            expected.remove(deleted);
            for (Table table : TABLES) {
                batch.put(
                        table, key(key), ByteBuffer.allocate(64).putLong(value).array());
                batch.delete(table, key(deleted));
            }
        }
        int from = random.nextInt(KEYS);
        expected.subMap(from, from + 500).clear();
        for (Table table : TABLES) {
            batch.deleteRange(table, key(from), key(from + 500));
        }
    }

    /** Reads by key too, because only such a read asks the Bloom filters. */
    private void verify(StateStore store) {
        for (Table table : TABLES) {
            Map<Integer, Long> found = new TreeMap<>();
            try (StoreCursor cursor = store.cursor(table)) {
                for (boolean more = cursor.first(); more; more = cursor.next()) {
                    int key = ByteBuffer.wrap(cursor.key()).getInt();
                    found.put(key, ByteBuffer.wrap(store.get(table, key(key))).getLong());
                }
            }
            if (!found.equals(expected)) {
                throw new AssertionError(table + " differs: " + found.size() + " rows, expected " + expected.size());
            }
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(16).putInt(number).array();
    }
}
