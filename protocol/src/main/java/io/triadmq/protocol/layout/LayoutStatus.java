package io.triadmq.protocol.layout;

import io.triadmq.protocol.body.Body;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answer to GET_LAYOUT: what one broker group knows of a topic's layout, and how far consumer groups are from its barriers.
 *
 * @param layout the queues of the topic's keys in the whole cluster
 * @param epoch of the last change in key order; 0 if there was none
 * @param committedId id of the last change that this broker group knows to be decided
 * @param pendingId id of the change that this broker group has sealed the topic for; 0 if none
 * @param writeQueues of the topic in this broker group
 * @param drainedQueues the number of queues that a drain has taken out of the layout; else 0
 * @param ordered whether the topic has had orderly consumers or a change in key order, or is of type FIFO
 * @param hasMessages whether this broker group has ever had a message in a queue of the topic
 * @param supported always true; clients of 0.8.0 need it
 * @param obstacle why this broker group cannot take part in a change now; null if it can
 * @param consumerGroups those that this broker group knows to read the topic
 * @param newcomer the progress of any other consumer group
 */
public record LayoutStatus(
        String layout,
        long epoch,
        long committedId,
        long pendingId,
        int writeQueues,
        int drainedQueues,
        boolean draining,
        boolean ordered,
        boolean hasMessages,
        boolean supported,
        @Nullable String obstacle,
        Map<String, Progress> consumerGroups,
        Progress newcomer)
        implements Body {

    /**
     * @param passed the highest barrier number before which nothing is left to consume in this broker group
     * @param waitsFor what is left before the next barrier; empty if there is none
     */
    public record Progress(long passed, String waitsFor) {
        public static final Progress COMPLETE = new Progress(Long.MAX_VALUE, "");
    }

    public Progress progressOf(String consumerGroup) {
        return consumerGroups.getOrDefault(consumerGroup, newcomer);
    }
}
