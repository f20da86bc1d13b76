package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.store.model.QueueId;

/**
 * Tells how far a consumer group may read a queue. After a topic's queues change, a sharding key may move to another
 * queue, where its newer messages could overtake the older ones. An <i>order barrier</i> is each queue's end at that
 * change. A consumer group that keeps order passes it only after it has finished the messages before it in all queues.
 *
 * <p>Read the queue's end before asking: a barrier is known before any message beyond it. Thread-safe; never blocks.
 *
 * <p>Broadcasting consumers get each queue in order, but report no progress, so no barrier holds them. RocketMQ's
 * remoting producers choose their own queues, so the brokers pause them for one route poll during a change. A message
 * from before the change that keeps failing also holds back the messages sent after it.
 */
public interface OrderBarriers {
    /** The limit of a read that no barrier stops. */
    long UNLIMITED = Long.MAX_VALUE;

    /** Stops no read. */
    OrderBarriers NONE = new OrderBarriers() {};

    /** Returns the first offset that a pull must not get. The leader also records the pull as the consumer group's progress. */
    default long limitFor(Pull pull) {
        return UNLIMITED;
    }

    /** As {@link #limitFor}, for an ordered pop that would take messages from this offset on. */
    default long limitForOrderedPop(String consumerGroup, QueueId queue, long offset) {
        return UNLIMITED;
    }

    /**
     * Whether the leader applies a limit only because it does not know yet whether the consumer keeps order. A heartbeat or a timeout
     * can end such a limit, although the consumer commits nothing.
     */
    default boolean isProvisional(String consumerGroup, QueueId queue) {
        return false;
    }
}
