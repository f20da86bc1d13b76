package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import java.util.List;

/**
 * What a reset of a consumer group in one topic would do. It leaves out the messages that running members have in flight.
 *
 * @param queues the queues whose offsets the reset sets
 * @param retriesDropped the waiting retries of the messages that the reset skips
 * @param retriesKept the topic's other waiting retries, which still arrive
 * @param uncounted the broker groups that neither count nor drop retries, because they run an older release or RocketMQ
 */
public record ResetPlan(List<Queue> queues, long retriesDropped, long retriesKept, List<String> uncounted) {
    /**
     * The effect on one queue.
     *
     * @param before the consumer group's position; -1 if it has none
     * @param end the offset of the queue's next message
     * @param again the finished messages that are delivered again
     * @param skipped the unfinished messages that are not delivered, including the failed messages of POP and gRPC consumers
     */
    public record Queue(MessageQueue queue, long before, long after, long end, long again, long skipped) {}

    /** Copies the lists. */
    public ResetPlan {
        queues = List.copyOf(queues);
        uncounted = List.copyOf(uncounted);
    }

    /** The finished messages that are delivered again. */
    public long again() {
        return queues.stream().mapToLong(Queue::again).sum();
    }

    /** The unfinished messages and the waiting retries that are never delivered. */
    public long skipped() {
        return queues.stream().mapToLong(Queue::skipped).sum() + retriesDropped;
    }

    /** The messages of {@link #queues} and the retries that the consumer group gets after the reset, before any filter. */
    public long toDeliver() {
        return queues.stream()
                        .mapToLong(queue -> Math.max(0, queue.end() - queue.after()))
                        .sum()
                + retriesKept;
    }
}
