package io.triadmq.broker.store.broadcast;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.BroadcastPosition;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link BroadcastPosition}s. At its limit it forgets the one that was written first. Any thread reads; the apply thread
 * changes.
 *
 * <pre>
 * META  "BROADCAST/", reader 8 -> number of the write 8, topic 8, last stale offset 8, highest stale offset 8
 * </pre>
 */
public final class BroadcastTable {
    private static final byte[] PREFIX = "BROADCAST/".getBytes(StandardCharsets.US_ASCII);

    /** About 170 bytes of heap each. */
    private static final int MAX_ROWS = 30_000;

    private record Row(long number, BroadcastPosition position) {}

    private volatile Map<Long, Row> rows = new ConcurrentHashMap<>();
    private final TreeMap<Long, Long> readersByNumber = new TreeMap<>();

    public void load(StateStore store) {
        Map<Long, Row> loaded = new ConcurrentHashMap<>();
        readersByNumber.clear();
        try (StoreCursor cursor = store.cursor(Table.META)) {
            for (boolean more = cursor.seek(PREFIX); more && isRow(cursor); more = cursor.next()) {
                long reader = BigEndian.getLong(cursor.key(), PREFIX.length);
                ByteCursor value = new ByteCursor().over(cursor.value(), 0, cursor.valueLength());
                Row row = new Row(
                        value.getLong(),
                        new BroadcastPosition((int) value.getLong(), value.getLong(), value.getLong()));
                loaded.put(reader, row);
                readersByNumber.put(row.number, reader);
            }
        }
        rows = loaded;
    }

    private static boolean isRow(StoreCursor cursor) {
        return cursor.keyLength() > PREFIX.length
                && Arrays.equals(cursor.key(), 0, PREFIX.length, PREFIX, 0, PREFIX.length);
    }

    public @Nullable BroadcastPosition get(long reader) {
        Row row = rows.get(reader);
        return row == null ? null : row.position;
    }

    public void put(long reader, BroadcastPosition position, StoreBatch batch) {
        long number = readersByNumber.isEmpty() ? 0 : readersByNumber.lastKey() + 1;
        Row before = rows.put(reader, new Row(number, position));
        readersByNumber.put(number, reader);
        if (before != null) {
            readersByNumber.remove(before.number);
        } else if (rows.size() > MAX_ROWS) {
            long oldest = readersByNumber.pollFirstEntry().getValue();
            rows.remove(oldest);
            batch.delete(Table.META, key(oldest));
        }
        batch.put(
                Table.META,
                key(reader),
                BigEndian.longs(number, position.topicId(), position.lastStale(), position.highestStale()));
    }

    private static byte[] key(long reader) {
        return new ByteSink(PREFIX.length + Long.BYTES)
                .putBytes(PREFIX)
                .putLong(reader)
                .toArray();
    }
}
