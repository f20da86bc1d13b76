package io.triadmq.broker.store.index;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.QueueId;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All queues that ever had a message, by topic id and queue number. Any thread reads; the apply thread adds and
 * removes. Topic ids are dense small numbers, so plain arrays find a queue without hashing or boxing.
 */
final class QueueDirectory {
    /** The value in table QUEUES of a queue that has had a message with a time to live. */
    static final byte[] EXPIRING = {1};

    private static final int QUEUE_KEY_BYTES = 8;
    private static final QueueTail[] NO_QUEUES = {};

    /** Queues per topic id; the inner arrays are never changed once they are in here. */
    private volatile AtomicReferenceArray<QueueTail @Nullable []> topics = new AtomicReferenceArray<>(64);

    static QueueDirectory load(StateStore store) {
        QueueDirectory directory = new QueueDirectory();
        try (StoreCursor rows = store.cursor(Table.QUEUES);
                StoreCursor index = store.cursor(Table.INDEX)) {
            for (boolean more = rows.first(); more; more = rows.next()) {
                QueueId queue = QueueId.unpack(BigEndian.getLong(rows.key(), 0));
                long min = minimum(store, rows.key());
                QueueTail tail = new QueueTail(
                        queue, BigEndian.longs(queue.packed()), min, Math.max(min, endOfRows(index, queue)));
                if (rows.valueLength() == EXPIRING.length) {
                    tail.markExpiring();
                }
                directory.put(tail);
            }
        }
        return directory;
    }

    /** Returns the queue's first offset after retention. For an empty queue it is also the end. */
    private static long minimum(StateStore store, byte[] queueKey) {
        byte[] min = store.get(Table.LOCAL, Arrays.copyOf(queueKey, QUEUE_KEY_BYTES));
        return min == null ? 0 : BigEndian.getLong(min, 0);
    }

    private static long endOfRows(StoreCursor index, QueueId queue) {
        boolean any = index.seekBefore(indexKey(queue, Long.MAX_VALUE)) && isOf(index.key(), queue);
        return any
                ? IndexChunk.of(offsetOf(index.key()), index.value(), index.valueLength())
                        .endOffset()
                : 0;
    }

    @Nullable
    QueueTail get(int topicId, int number) {
        AtomicReferenceArray<QueueTail @Nullable []> all = topics;
        QueueTail[] queues = topicId >= 0 && topicId < all.length() ? all.get(topicId) : null;
        return queues != null && number >= 0 && number < queues.length ? queues[number] : null;
    }

    int usedQueues(int topicId) {
        AtomicReferenceArray<QueueTail @Nullable []> all = topics;
        QueueTail[] queues = topicId >= 0 && topicId < all.length() ? all.get(topicId) : null;
        return queues == null ? 0 : queues.length;
    }

    QueueTail getOrCreate(int topicId, int number) {
        QueueTail known = get(topicId, number);
        if (known != null) {
            return known;
        }
        QueueId queue = new QueueId(topicId, number);
        QueueTail tail = new QueueTail(queue, BigEndian.longs(queue.packed()), 0, 0);
        put(tail);
        return tail;
    }

    private void put(QueueTail tail) {
        int topicId = tail.id.topicId();
        int number = tail.id.number();
        AtomicReferenceArray<QueueTail @Nullable []> all = topics;
        if (topicId >= all.length()) {
            all = new AtomicReferenceArray<>(Math.max(topicId + 1, 2 * all.length()));
            for (int i = 0; i < topics.length(); i++) {
                all.set(i, topics.get(i));
            }
        }
        QueueTail[] queues = all.get(topicId);
        QueueTail[] longer = queues == null ? NO_QUEUES : queues;
        longer = Arrays.copyOf(longer, Math.max(longer.length, number + 1));
        longer[number] = tail;
        all.set(topicId, longer);
        topics = all;
    }

    void removeTopic(int topicId, StoreBatch batch) {
        if (topicId < topics.length()) {
            topics.set(topicId, null);
        }
        byte[] from = topicKey(topicId);
        byte[] to = topicKey(topicId + 1);
        batch.deleteRange(Table.QUEUES, from, to);
        batch.deleteRange(Table.LOCAL, from, to);
        batch.deleteRange(Table.INDEX, from, to);
    }

    /** Every queue, in no order. */
    void forEach(Consumer<QueueTail> action) {
        AtomicReferenceArray<QueueTail @Nullable []> all = topics;
        for (int i = 0; i < all.length(); i++) {
            QueueTail[] queues = all.get(i);
            if (queues != null) {
                for (QueueTail tail : queues) {
                    if (tail != null) {
                        action.accept(tail);
                    }
                }
            }
        }
    }

    private static byte[] topicKey(int topicId) {
        byte[] key = new byte[Integer.BYTES];
        BigEndian.putInt(key, 0, topicId);
        return key;
    }

    static byte[] indexKey(QueueId queue, long offset) {
        return BigEndian.longs(queue.packed(), offset);
    }

    /** Whether a key of table INDEX belongs to the queue. */
    static boolean isOf(byte[] indexKey, QueueId queue) {
        return BigEndian.getLong(indexKey, 0) == queue.packed();
    }

    static long offsetOf(byte[] indexKey) {
        return BigEndian.getLong(indexKey, QUEUE_KEY_BYTES);
    }
}
