package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.protocol.message.MessageRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/** Reads the messages that a pop could return now, without leasing them. Thread-safe; reads from disk. */
public final class MessagePeeker {
    private static final int MAX_BYTES = 256 * 1024;

    /**
     * Limits the reads in search of a matching message. Unlike a pop, a peek does not advance past filtered messages.
     */
    private static final int MAX_PIECES = 16;

    private final ConsumeQueueIndex index;
    private final SharedQueues shared;
    private final QueueReader reader;
    private final MessageReader messages;
    private final PopStarts starts;
    private final DueLeases dueLeases;

    public MessagePeeker(
            ConsumeQueueIndex index,
            SharedQueues shared,
            MessageReader messages,
            PopStarts starts,
            DueLeases dueLeases) {
        this.index = index;
        this.shared = shared;
        this.reader = new QueueReader(index, messages);
        this.messages = messages;
        this.starts = starts;
        this.dueLeases = dueLeases;
    }

    /** Records of up to {@code max} messages of a queue, in its order. */
    byte[] look(ValidatedPop validated, QueueId queue, long now, int max) throws IOException {
        String group = validated.group().name();
        List<Lease> again = dueLeases.repeatable(validated, queue);
        if (again.isEmpty()) {
            if (validated.inQueueOrder() && shared.lastDue(group, queue) > now) {
                return new byte[0];
            }
            again = validated.inQueueOrder()
                    ? dueLeases.dueInOrder(group, queue, now, max)
                    : shared.due(group, queue, now, max);
        }
        return look(validated, queue, again, max, /* readsOn= */ true);
    }

    /** Records of these leased messages of a queue. */
    byte[] lookAt(ValidatedPop validated, QueueId queue, List<Lease> leases) throws IOException {
        return look(validated, queue, leases, leases.size(), /* readsOn= */ false);
    }

    private byte[] look(ValidatedPop validated, QueueId queue, List<Lease> again, int max, boolean readsOn)
            throws IOException {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        int count = 0;
        for (Lease lease : again.stream()
                .sorted(Comparator.comparingLong(Lease::offset))
                .limit(max)
                .toList()) {
            IndexRow row = HeldMessages.rowOf(index, queue, lease);
            byte[] record = row == null ? new byte[0] : messages.read(queue, List.of(row));
            if (records.size() > 0 && records.size() + record.length > MAX_BYTES) {
                return records.toByteArray();
            }
            if (row != null
                    && record.length > 0
                    && !HeldMessages.isExpired(index, row, record)
                    && RedeliveryFilter.isWanted(validated, record)) {
                MessageRecord.setReconsumeTimes(
                        record, 0, MessageRecord.reconsumeTimes(record, 0) + lease.deliveries());
                records.writeBytes(record);
                count++;
            }
        }
        if (readsOn && count < max && !(validated.inQueueOrder() && count > 0)) {
            records.writeBytes(lookAtNew(validated, queue, max - count));
        }
        return records.toByteArray();
    }

    /** The size of the message that a pop would most likely get next; 0 if there is none. */
    int nextSize(ValidatedPop validated, QueueId queue, long now) {
        List<Lease> due = shared.due(validated.group().name(), queue, now, 1);
        IndexRow again = due.isEmpty() ? null : HeldMessages.rowOf(index, queue, due.get(0));
        return again != null ? again.size() : reader.sizeAt(queue, starts.beginning(validated, queue));
    }

    private byte[] lookAtNew(ValidatedPop validated, QueueId queue, int max) throws IOException {
        long from =
                Math.max(starts.beginning(validated, queue), index.range(queue).min());
        for (int i = 0; i < MAX_PIECES && from < index.range(queue).next(); i++) {
            QueueReader.Batch batch = reader.read(queue, from, validated.wanted(), max, MAX_BYTES);
            if (batch.records().length > 0 || batch.nextOffset() <= from) {
                return batch.records();
            }
            from = batch.nextOffset();
        }
        return new byte[0];
    }
}
