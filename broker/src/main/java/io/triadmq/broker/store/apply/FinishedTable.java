package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.kv.QueueGroupKey;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.QueueId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Stores which messages beyond a consumer offset are finished. Any thread reads; the apply thread changes.
 *
 * <p>A concurrent consumer, or an orderly one with keys in parallel, finishes messages out of offset order. The queue's next
 * owner skips those messages, which are stored as runs of adjacent offsets.
 *
 * <pre>
 * META  "FINISHED/", queue 8, group name -> consumer offset 8, number of the last reset or loss 8, runs as ASCII
 * </pre>
 */
final class FinishedTable {
    private static final byte[] PREFIX = "FINISHED/".getBytes(StandardCharsets.US_ASCII);

    private record Key(QueueId queue, String group) {
        byte[] toBytes() {
            return new ByteSink(64)
                    .putBytes(PREFIX)
                    .putBytes(QueueGroupKey.of(queue.packed(), group))
                    .toArray();
        }
    }

    private record Row(long offset, long lastReset, String runs) {}

    private volatile Map<Key, Row> rows = new ConcurrentHashMap<>();

    void load(StateStore store) {
        Map<Key, Row> loaded = new ConcurrentHashMap<>();
        try (StoreCursor cursor = store.cursor(Table.META)) {
            for (boolean more = cursor.seek(PREFIX); more && hasPrefix(cursor); more = cursor.next()) {
                ByteCursor key = new ByteCursor().over(cursor.key(), PREFIX.length, cursor.keyLength());
                ByteCursor value = new ByteCursor().over(cursor.value(), 0, cursor.valueLength());
                loaded.put(
                        new Key(QueueId.unpack(key.getLong()), rest(key)),
                        new Row(value.getLong(), value.getLong(), rest(value)));
            }
        }
        rows = loaded;
    }

    private static boolean hasPrefix(StoreCursor cursor) {
        return cursor.keyLength() > PREFIX.length
                && Arrays.equals(cursor.key(), 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    private static String rest(ByteCursor from) {
        return new String(from.getBytes(from.remaining()), StandardCharsets.UTF_8);
    }

    void put(SaveOffsets.Offset commit, String runs, StoreBatch batch) {
        if (runs.isEmpty()) {
            delete(commit.group(), commit.queue(), batch);
            return;
        }
        Key key = new Key(commit.queue(), commit.group());
        ByteSink value = new ByteSink(64)
                .putLong(commit.offset())
                .putLong(commit.lastReset())
                .putBytes(runs.getBytes(StandardCharsets.UTF_8));
        batch.put(Table.META, key.toBytes(), value.toArray());
        rows.put(key, new Row(commit.offset(), commit.lastReset(), runs));
    }

    /** Empty unless the row belongs to this offset, and no reset or loss has come since. */
    String get(String group, QueueId queue, long offset, long lastReset) {
        Row row = rows.get(new Key(queue, group));
        return row != null && row.offset == offset && row.lastReset == lastReset ? row.runs : "";
    }

    void delete(String group, QueueId queue, StoreBatch batch) {
        Key key = new Key(queue, group);
        if (!rows.isEmpty() && rows.remove(key) != null) {
            batch.delete(Table.META, key.toBytes());
        }
    }

    void deleteIf(BiPredicate<String, QueueId> matches, StoreBatch batch) {
        for (Key key : rows.keySet()) {
            if (matches.test(key.group, key.queue)) {
                delete(key.group, key.queue, batch);
            }
        }
    }
}
