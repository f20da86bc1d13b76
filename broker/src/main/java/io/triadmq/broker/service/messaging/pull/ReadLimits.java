package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.store.model.QueueId;

/**
 * Tells how far a consumer group may read a queue. After a topic's queues change, a sharding key may move to another
 * queue. Orderly consumers must then finish the messages from before the change before they get later ones.
 *
 * <p>Read the queue's end before asking: a limit is known before any message beyond it. Thread-safe; never blocks.
 */
public interface ReadLimits {
    long UNLIMITED = Long.MAX_VALUE;

    ReadLimits NONE = new ReadLimits() {};

    /** The first offset that a pull must not get. */
    default long forPull(String consumerGroup, QueueId queue, long offset, Pull.Origin origin, Selection wanted) {
        return UNLIMITED;
    }

    /** Whether a limit holds only until the leader knows the kind of the reader. It then ends without a commit. */
    default boolean isProvisional(String consumerGroup, QueueId queue) {
        return false;
    }

    /** The first offset that an ordered pop must not take. */
    default long forOrderedPop(String consumerGroup, QueueId queue, long offset) {
        return UNLIMITED;
    }
}
