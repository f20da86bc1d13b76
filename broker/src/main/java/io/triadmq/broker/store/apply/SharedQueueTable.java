package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.kv.QueueGroupKey;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.Attempt;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.RetryCount;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.store.state.Trash;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Stores the POP leases of all consumer groups, in memory and in table POPS. The apply thread writes; any thread reads.
 *
 * <p>A lease is a consumer's time-limited hold on one message. Numbers after the fields below are sizes in bytes.
 *
 * <pre>
 * queue 8, group name, offset 8  -> pop time 8, time to come again 8, deliveries 8 [, of a message that was written again:
 *                                   position 8, size 8, tag hash 8, store time 8, position that consumers know 8]
 *                                   [, of an ordered pop: 1 if acknowledged 4, order key 4
 *                                   [, with order per key: key hash 8, attempt hash 8]]
 * queue 8, group name, -1        -> next offset 8
 * queue 8, group name, -2        -> pop time 8, name of the last attempt to take messages in order
 * queue 8, group name, -3        -> with order per key: time of the last use by a consumer 8
 * </pre>
 */
final class SharedQueueTable implements SharedQueues {
    private static final long NEXT = -1;
    private static final long ATTEMPT = -2;
    private static final long USED = -3;

    /** The time of the last use is compared with the retention time, so it is stored at most once per second. */
    private static final long USED_PRECISION_MILLIS = 1_000;

    /** Where a row's value has the index row of a copied record. */
    private static final int KEPT_AT = 3 * Long.BYTES;

    private static final int KEPT_BYTES = 5 * Long.BYTES;
    private static final long ACKNOWLEDGED = 1L << 32;

    private final GaplessLogTime gaplessTime;
    private final TopicTable topics;

    /** Per group, per packed queue id. */
    private volatile ConcurrentHashMap<String, ConcurrentHashMap<Long, SharedQueue>> groups = new ConcurrentHashMap<>();

    private final AtomicLong leaseBalance = new AtomicLong();

    SharedQueueTable(GaplessLogTime gaplessTime, TopicTable topics) {
        this.topics = topics;
        this.gaplessTime = gaplessTime;
    }

    void load(StateStore store) {
        ConcurrentHashMap<String, ConcurrentHashMap<Long, SharedQueue>> loaded = new ConcurrentHashMap<>();
        try (StoreCursor rows = store.cursor(Table.POPS)) {
            for (boolean more = rows.first(); more; more = rows.next()) {
                int groupEnd = rows.keyLength() - Long.BYTES;
                SharedQueue queue = loaded.computeIfAbsent(
                                QueueGroupKey.groupOf(rows.key(), groupEnd), g -> new ConcurrentHashMap<>())
                        .computeIfAbsent(QueueGroupKey.queueOf(rows.key()), q -> new SharedQueue());
                long offset = BigEndian.getLong(rows.key(), groupEnd);
                byte[] value = rows.value();
                if (offset == NEXT) {
                    queue.moveTo(BigEndian.getLong(value, 0));
                } else if (offset == USED) {
                    queue.setUsedAt(BigEndian.getLong(value, 0));
                } else if (offset == ATTEMPT) {
                    int length = rows.valueLength() - Long.BYTES;
                    String id = new String(value, Long.BYTES, length, StandardCharsets.UTF_8);
                    queue.setAttempt(new Attempt(id, BigEndian.getLong(value, 0)));
                } else {
                    queue.put(leaseOf(offset, value, rows.valueLength()));
                }
            }
        }
        groups = loaded;
    }

    /** @param length of the value; the array may go on */
    private static Lease leaseOf(long offset, byte[] value, int length) {
        IndexRow kept = length < KEPT_AT + KEPT_BYTES
                ? null
                : new IndexRow(
                        offset,
                        BigEndian.getLong(value, KEPT_AT),
                        (int) BigEndian.getLong(value, KEPT_AT + 8),
                        (int) BigEndian.getLong(value, KEPT_AT + 16),
                        BigEndian.getLong(value, KEPT_AT + 24),
                        new Move(BigEndian.getLong(value, KEPT_AT + 32), /* wasHalf= */ false, null));
        int orderAt = kept == null ? KEPT_AT : KEPT_AT + KEPT_BYTES;
        long order = length > orderAt ? BigEndian.getLong(value, orderAt) : 0;
        boolean keyed = length > orderAt + Long.BYTES;
        return new Lease(
                offset,
                BigEndian.getLong(value, 0),
                BigEndian.getLong(value, 8),
                (int) BigEndian.getLong(value, 16),
                kept,
                (int) order,
                (order & ACKNOWLEDGED) != 0,
                keyed ? BigEndian.getLong(value, orderAt + 8) : Lease.NO_HASH,
                keyed ? BigEndian.getLong(value, orderAt + 16) : Lease.NO_HASH);
    }

    private static byte[] valueOf(Lease lease) {
        byte[] unordered = unorderedValueOf(lease);
        boolean hashes = lease.hasKey() || lease.attemptHash() != Lease.NO_HASH;
        if (!lease.isOrdered() && !hashes) {
            return unordered;
        }
        byte[] value = Arrays.copyOf(unordered, unordered.length + (hashes ? 3 : 1) * Long.BYTES);
        BigEndian.putLong(
                value,
                unordered.length,
                (lease.acknowledged() ? ACKNOWLEDGED : 0) | Integer.toUnsignedLong(lease.orderKey()));
        if (hashes) {
            BigEndian.putLong(value, unordered.length + 8, lease.keyHash());
            BigEndian.putLong(value, unordered.length + 16, lease.attemptHash());
        }
        return value;
    }

    private static byte[] unorderedValueOf(Lease lease) {
        IndexRow kept = lease.kept();
        return kept == null
                ? BigEndian.longs(lease.popTime(), lease.visibleAt(), lease.deliveries())
                : BigEndian.longs(
                        lease.popTime(),
                        lease.visibleAt(),
                        lease.deliveries(),
                        kept.position(),
                        kept.size(),
                        kept.tagHash(),
                        kept.storeTime(),
                        kept.visibleAt());
    }

    @Nullable
    SharedQueue find(String group, QueueId queue) {
        Map<Long, SharedQueue> queues = groups.get(group);
        return queues == null ? null : queues.get(queue.packed());
    }

    SharedQueue getOrCreate(String group, QueueId queue) {
        return groups.computeIfAbsent(group, g -> new ConcurrentHashMap<>())
                .computeIfAbsent(queue.packed(), q -> new SharedQueue());
    }

    void moveTo(String group, QueueId queue, SharedQueue shared, long offset, StoreBatch batch) {
        shared.moveTo(offset);
        batch.put(Table.POPS, key(queue.packed(), group, NEXT), BigEndian.longs(offset));
    }

    void putAttempt(String group, QueueId queue, SharedQueue shared, Attempt attempt, StoreBatch batch) {
        shared.setAttempt(attempt);
        byte[] id = attempt.id().getBytes(StandardCharsets.UTF_8);
        byte[] value = Arrays.copyOf(BigEndian.longs(attempt.popTime()), Long.BYTES + id.length);
        System.arraycopy(id, 0, value, Long.BYTES, id.length);
        batch.put(Table.POPS, key(queue.packed(), group, ATTEMPT), value);
    }

    /** Records that a consumer uses the queue; see {@link #unusedSince}. */
    void markUsed(String group, QueueId queue, SharedQueue shared, long now, StoreBatch batch) {
        if (shared.hasKeys() && now - shared.usedAt() >= USED_PRECISION_MILLIS) {
            shared.setUsedAt(now);
            batch.put(Table.POPS, key(queue.packed(), group, USED), BigEndian.longs(now));
        }
    }

    void put(String group, QueueId queue, SharedQueue shared, Lease lease, StoreBatch batch) {
        int before = shared.count();
        shared.put(lease);
        leaseBalance.addAndGet(shared.count() - before);
        batch.put(Table.POPS, key(queue.packed(), group, lease.offset()), valueOf(lease));
    }

    /** Ends a lease, and those whose acknowledgements waited only for it. */
    void finish(String group, QueueId queue, SharedQueue shared, Lease lease, StoreBatch batch) {
        remove(group, queue, shared, lease.offset(), batch);
        finishAcknowledged(group, queue, shared, lease, batch);
    }

    /** Completes the acknowledgements that waited only for a lease that has left its ordered batch. */
    void finishAcknowledged(String group, QueueId queue, SharedQueue shared, Lease gone, StoreBatch batch) {
        for (Lease later : shared.acknowledgedFollowing(gone)) {
            if (!shared.hasPredecessor(later)) {
                remove(group, queue, shared, later.offset(), batch);
            }
        }
    }

    private void remove(String group, QueueId queue, SharedQueue shared, long offset, StoreBatch batch) {
        int before = shared.count();
        shared.remove(offset);
        leaseBalance.addAndGet(shared.count() - before);
        batch.delete(Table.POPS, key(queue.packed(), group, offset));
    }

    /**
     * Finishes the leases below an offset that a pull consumer has committed. Leases of copied records stay, because a
     * pull finds nothing at their offsets and skips them.
     */
    void finishedBelow(String group, QueueId queue, long offset, StoreBatch batch) {
        SharedQueue shared = find(group, queue);
        if (shared == null || shared.finishedBelow() >= offset) {
            return;
        }
        shared.below(offset).stream()
                .filter(lease -> lease.kept() == null)
                .forEach(lease -> finish(group, queue, shared, lease, batch));
        if (shared.next() < offset) {
            moveTo(group, queue, shared, offset, batch);
        }
    }

    /** Drops all leases of the queue, and continues at the given offset. */
    void reset(String group, QueueId queue, long offset, StoreBatch batch) {
        SharedQueue shared = find(group, queue);
        if (shared != null && offset >= 0) {
            List.copyOf(shared.all()).forEach(lease -> remove(group, queue, shared, lease.offset(), batch));
            moveTo(group, queue, shared, offset, batch);
        }
    }

    void deleteGroup(String group, StoreBatch batch) {
        Map<Long, SharedQueue> queues = groups.remove(group);
        if (queues != null) {
            queues.forEach((queue, shared) -> deleteRows(group, queue, shared, batch));
        }
    }

    void deleteSubscription(String group, int topicId, StoreBatch batch) {
        groups.computeIfPresent(group, (name, queues) -> {
            new TreeMap<>(queues).forEach((queue, shared) -> {
                if (QueueId.unpack(queue).topicId() == topicId) {
                    queues.remove(queue);
                    deleteRows(group, queue, shared, batch);
                }
            });
            return queues.isEmpty() ? null : queues;
        });
    }

    private static void deleteRows(String group, long queue, SharedQueue shared, StoreBatch batch) {
        shared.all().forEach(lease -> batch.delete(Table.POPS, key(queue, group, lease.offset())));
        batch.delete(Table.POPS, key(queue, group, NEXT));
        batch.delete(Table.POPS, key(queue, group, ATTEMPT));
        if (shared.usedAt() != 0) {
            batch.delete(Table.POPS, key(queue, group, USED));
        }
    }

    /** Gives a consumer group's leases to a name that has none. */
    void moveGroup(String from, String to, StoreBatch batch) {
        groups.getOrDefault(from, new ConcurrentHashMap<>()).forEach((packed, old) -> {
            QueueId queue = QueueId.unpack(packed);
            SharedQueue moved = getOrCreate(to, queue);
            moveTo(to, queue, moved, old.next(), batch);
            old.all().forEach(lease -> put(to, queue, moved, lease, batch));
            Attempt attempt = old.attempt();
            if (attempt != null) {
                putAttempt(to, queue, moved, attempt, batch);
            }
            markUsed(to, queue, moved, old.usedAt(), batch);
        });
        deleteGroup(from, batch);
    }

    void deleteTopic(int topicId, StoreBatch batch) {
        QueueGroupKey.deleteTopic(Table.POPS, topicId, batch);
        groups.values()
                .forEach(queues ->
                        queues.keySet().removeIf(queue -> QueueId.unpack(queue).topicId() == topicId));
        groups.values().removeIf(Map::isEmpty);
    }

    private static byte[] key(long queue, String group, long offset) {
        byte[] prefix = QueueGroupKey.of(queue, group);
        byte[] key = Arrays.copyOf(prefix, prefix.length + Long.BYTES);
        BigEndian.putLong(key, prefix.length, offset);
        return key;
    }

    @Override
    public OptionalLong next(String group, QueueId queue) {
        SharedQueue shared = find(group, queue);
        return shared == null ? OptionalLong.empty() : OptionalLong.of(shared.next());
    }

    @Override
    public @Nullable Lease lease(String group, QueueId queue, long offset) {
        SharedQueue shared = find(group, queue);
        Lease lease = shared == null ? null : shared.get(offset);
        return lease == null || lease.acknowledged() ? null : lease;
    }

    @Override
    public List<Lease> first(String group, QueueId queue, int max) {
        SharedQueue shared = find(group, queue);
        return shared == null ? List.of() : shared.all().stream().limit(max).toList();
    }

    @Override
    public NavigableMap<Long, Lease> byOffset(String group, QueueId queue) {
        SharedQueue shared = find(group, queue);
        return shared == null ? Collections.emptyNavigableMap() : shared.byOffset();
    }

    @Override
    public @Nullable Object pass(String group, QueueId queue) {
        SharedQueue shared = find(group, queue);
        return shared == null ? null : shared.pass();
    }

    @Override
    public int undelivered(String group, QueueId queue) {
        SharedQueue shared = find(group, queue);
        return shared == null ? 0 : shared.undelivered();
    }

    @Override
    public RetryCount retries(String group, QueueId queue) {
        SharedQueue shared = find(group, queue);
        return shared == null ? RetryCount.NONE : shared.retries();
    }

    @Override
    public List<Lease> due(String group, QueueId queue, long byMillis, int max) {
        SharedQueue shared = find(group, queue);
        return shared == null ? List.of() : shared.due(gaplessTime.at(byMillis), max);
    }

    @Override
    public List<Lease> repeatable(String group, QueueId queue, String attempt) {
        SharedQueue shared = attempt.isEmpty() ? null : find(group, queue);
        Attempt last = shared == null ? null : shared.attempt();
        return shared == null || last == null || !last.id().equals(attempt)
                ? List.of()
                : shared.all().stream()
                        .filter(lease -> shared.isOf(attempt, lease))
                        .toList();
    }

    @Override
    public List<Lease> ofAttempt(String group, QueueId queue, String attempt) {
        SharedQueue shared = attempt.isEmpty() ? null : find(group, queue);
        return shared == null ? List.of() : shared.ofAttempt(attempt);
    }

    @Override
    public boolean hasKey(String group, QueueId queue, long keyHash) {
        SharedQueue shared = find(group, queue);
        return shared != null && shared.isBlocked(Lease.waiting(Long.MAX_VALUE, 0, keyHash));
    }

    @Override
    public List<Lease> withoutKey(String group, QueueId queue, int max) {
        SharedQueue shared = find(group, queue);
        return shared == null
                ? List.of()
                : shared.all().stream()
                        .filter(lease -> !lease.hasKey())
                        .limit(Math.min(max, shared.withoutKey()))
                        .toList();
    }

    @Override
    public long unusedSince(String group, QueueId queue, Lease lease) {
        SharedQueue shared = lease.hasKey() ? find(group, queue) : null;
        return shared == null
                ? dueAt(lease)
                : Math.max(lastDue(group, queue), gaplessTime.toLogTime(Math.max(shared.usedAt(), lease.visibleAt())));
    }

    @Override
    public long dueAt(Lease lease) {
        return gaplessTime.toLogTime(lease.visibleAt());
    }

    @Override
    public long firstDue(String group, QueueId queue) {
        SharedQueue shared = find(group, queue);
        Lease first = shared == null ? null : shared.firstDue();
        return first == null ? Long.MAX_VALUE : dueAt(first);
    }

    @Override
    public long lastDue(String group, QueueId queue) {
        SharedQueue shared = find(group, queue);
        Lease last = shared == null ? null : shared.lastDue();
        return last == null ? Long.MIN_VALUE : dueAt(last);
    }

    @Override
    public void forEach(Visitor visitor) {
        groups.forEach((group, queues) -> queues.forEach((queue, shared) -> {
            // Leases in the trash keep no log, and count towards no limit.
            if (shared.count() > 0
                    && !Trash.isHolder(group)
                    && !topics.isDeleted(QueueId.unpack(queue).topicId())) {
                visitor.visit(group, QueueId.unpack(queue), shared.all());
            }
        }));
    }

    @Override
    public int leased(String group, QueueId queue) {
        SharedQueue shared = find(group, queue);
        return shared == null ? 0 : shared.count();
    }

    @Override
    public long leaseBalance() {
        return leaseBalance.get();
    }

    @Override
    public long leasedInAll() {
        long[] sum = {0};
        forEach((group, queue, leases) -> sum[0] += leased(group, queue));
        return sum[0];
    }

    @Override
    public Map<String, ? extends Map<Long, ?>> byGroup() {
        return groups;
    }
}
