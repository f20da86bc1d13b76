package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.consume.ReadListener;
import io.triadmq.broker.service.messaging.pull.LogExtent;
import io.triadmq.broker.service.messaging.pull.OrderBarriers;
import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.SharedQueues;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of a queue that no POP consumer of a consumer group has received yet. Thread-safe; reads from
 * disk.
 */
public final class NewMessageReader {
    private final ConsumeQueueIndex index;
    private final SharedQueues shared;
    private final PopStarts starts;
    private final OrderBarriers barriers;
    private final QueueReader reader;
    private final ReadListener reads;
    private final TrafficMeter traffic;

    /**
     * @param barriers where an ordered pop must stop after a change of the topic's queues, until the older messages are
     *     consumed
     */
    public NewMessageReader(
            ConsumeQueueIndex index,
            SharedQueues shared,
            MessageReader messages,
            PopStarts starts,
            OrderBarriers barriers,
            ReadListener reads,
            TrafficMeter traffic) {
        this.traffic = traffic;
        this.reads = reads;
        this.index = index;
        this.shared = shared;
        this.starts = starts;
        this.barriers = barriers;
        this.reader = new QueueReader(index, messages);
    }

    /** Returns the offset of the first new message. */
    long beginning(ValidatedPop validated, QueueId queue) {
        return starts.beginning(validated, queue);
    }

    /** Reads the messages that no consumer was offered yet; null if there is nothing to propose. */
    QueueReader.@Nullable Batch readNew(ValidatedPop validated, Offers.Key key, Offers open, int max)
            throws IOException {
        long next = open.next();
        QueueRange range = index.range(key.queue());
        long from = Math.max(next, range.min());
        boolean ordered = validated.policy().isOrdered() || validated.group().consumeMessageOrderly();
        long end = Math.min(
                range.next(),
                ordered ? barriers.limitForOrderedPop(key.group(), key.queue(), from) : OrderBarriers.UNLIMITED);
        if (from >= end) {
            // A consumer group that starts at the end must store the current end, or its next pop would skip what
            // arrives meanwhile. An empty batch stores it.
            boolean unmarked = validated.fromEnd()
                    && open.isIdle()
                    && shared.next(key.group(), key.queue()).isEmpty();
            if (unmarked && next > 0) {
                reads.read(
                        key.group(),
                        key.queue(),
                        next,
                        Long.MAX_VALUE,
                        validated.wanted().takesAll());
            }
            return unmarked
                    ? new QueueReader.Batch(new byte[0], 0, next, -1, 0, 0, 0, /* complete= */ true, LogExtent.UNKNOWN)
                    : null;
        }
        reads.read(
                key.group(),
                key.queue(),
                from,
                Long.MAX_VALUE,
                validated.wanted().takesAll());
        long beganMillis = reader.expiryMillis(key.queue());
        QueueReader.Batch batch =
                reader.readThrough(validated.gate(), key.queue(), from, end, validated.wanted(), max, Offer.MAX_BYTES);
        if (batch == null || batch.nextOffset() <= next) {
            return null;
        }
        if (batch.expired() > 0) {
            traffic.expired(validated.topic().name(), key.group(), batch.expired());
            reads.expired(key.group(), key.queue(), from, batch.nextOffset(), beganMillis);
        }
        traffic.leftToOtherLanes(validated.topic().name(), key.group(), batch.ofOtherLanes());

        return batch;
    }
}
