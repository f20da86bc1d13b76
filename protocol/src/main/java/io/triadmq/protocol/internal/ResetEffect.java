package io.triadmq.protocol.internal;

import io.triadmq.protocol.body.Body;
import java.util.List;

/**
 * What a reset would do in one broker group.
 *
 * @param retriesDropped the waiting retries of the messages that the reset skips
 * @param retriesKept the topic's other waiting retries, which still arrive
 */
public record ResetEffect(List<Queue> queues, long retriesDropped, long retriesKept) implements Body {
    /**
     * @param before the consumer group's position; -1 if it has none
     * @param end the offset of the queue's next message
     * @param again the finished messages that are delivered again
     * @param skipped the unfinished messages that are not delivered
     */
    public record Queue(int queueId, long before, long after, long end, long again, long skipped) {}

    public ResetEffect {
        queues = List.copyOf(queues);
    }
}
