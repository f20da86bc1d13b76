package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.filter.PropertyKey;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Collects the messages that one POP request leases from a queue, for a consumer group with order per key. With order
 * per key, only the oldest unfinished message of each sharding key is delivered. The resulting log command therefore
 * lists the key hashes of all messages that were read, including those that must wait. Used by one thread.
 */
final class KeyedBatch {
    private static final PropertyKey KEY = new PropertyKey(PropertyName.SHARDING_KEY);

    private final RecordProperties properties = new RecordProperties();
    private final ByteArrayOutputStream records = new ByteArrayOutputStream();
    private final SortedMap<Long, Long> keys = new TreeMap<>();
    private final List<Long> offsets = new ArrayList<>();
    private final List<LeaseId> again;
    private final DeliveryPolicy.Order order;

    /** Starts with the messages that have a lease already. */
    KeyedBatch(DeliveryPolicy.Order order, List<LeaseId> again, byte[] theirRecords) {
        this.order = order;
        this.again = again;
        records.writeBytes(theirRecords);
    }

    /** @param record empty if retention has deleted the message */
    void addKeyOf(Lease lease, byte[] record) {
        keys.put(lease.offset(), record.length == 0 ? hashWithoutKey(lease.offset()) : keyAt(record, 0));
    }

    /** Adds new messages. The first of each key that is not busy is offered, up to {@code max} in all; the others wait. */
    void addNew(byte[] read, LongPredicate isBusy, int max) {
        Set<Long> seen = new HashSet<>();
        for (int at = 0; at < read.length; at += MessageRecord.totalSize(read, at)) {
            long offset = MessageRecord.queueOffset(read, at);
            long key = keyAt(read, at);
            keys.put(offset, key);
            if (seen.add(key) && again.size() + offsets.size() < max && !isBusy.test(key)) {
                offsets.add(offset);
                records.write(read, at, MessageRecord.totalSize(read, at));
            }
        }
    }

    private long keyAt(byte[] read, int at) {
        String key = properties.moveTo(read, at).get(KEY);
        return key == null ? hashWithoutKey(MessageRecord.queueOffset(read, at)) : Lease.hashOf(key);
    }

    /** Where all messages are ordered, those without a key share one, because a producer that selects the queue relies on its order. */
    private long hashWithoutKey(long offset) {
        return order == DeliveryPolicy.Order.KEYED_MESSAGES ? Lease.ownKeyAt(offset) : Lease.hashOf("");
    }

    byte[] records() {
        return records.toByteArray();
    }

    LeaseCommand.TakeMessages command(ValidatedPop pop, QueueId queue, long popTime, long from, long to) {
        return new LeaseCommand.TakeMessages(
                pop.group().name(),
                queue,
                popTime,
                pop.invisibleMillis(),
                from,
                to,
                offsets,
                again,
                pop.attempt(),
                List.of(),
                keys);
    }
}
