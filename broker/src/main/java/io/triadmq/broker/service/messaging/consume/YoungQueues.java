package io.triadmq.broker.service.messaging.consume;

import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import java.util.function.LongSupplier;

/**
 * Tells whether a queue is young: its first message still exists, and is recent enough to be in the page cache. As on
 * RocketMQ's broker, a consumer group without an offset starts at 0 in a young queue, whatever its start setting is.
 * Otherwise the default setting would skip the messages that were sent before the first consumer started. Thread-safe.
 *
 * <p>By default, a queue is young until the log has grown by 40 % of the machine's memory since its first message
 * ({@code accessMessageInMemoryMaxRatio}). The rule is for the default start, so {@code CONSUME_FROM_TIMESTAMP} is
 * taken as it is. RocketMQ's POP consumer does not send its time, so it starts as by default.
 */
public final class YoungQueues {
    private final ConsumeQueueIndex index;
    private final LongSupplier endPosition;
    private final long youngBytes;

    /**
     * @param endPosition the end of the CommitLog
     * @param youngBytes a queue is young while its first message is at most this far from the end of the log
     */
    public YoungQueues(ConsumeQueueIndex index, LongSupplier endPosition, long youngBytes) {
        this.index = index;
        this.endPosition = endPosition;
        this.youngBytes = youngBytes;
    }

    public boolean contains(QueueId queue) {
        QueueRange range = index.range(queue);
        if (range.min() > 0) {
            return false;
        }
        IndexRow first = range.next() == 0 ? null : index.get(queue, 0);
        return range.next() == 0 || (first != null && endPosition.getAsLong() - first.position() <= youngBytes);
    }
}
