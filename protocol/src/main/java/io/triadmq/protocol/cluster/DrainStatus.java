package io.triadmq.protocol.cluster;

import io.triadmq.protocol.body.Body;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to DRAIN_STATUS: what would be lost if a broker group were switched off.
 *
 * @param state {@link #SERVING}, {@link #CLOSING}, {@link #DRAINING} or {@link #DRAINED}
 * @param graceLeftMillis in the state {@link #CLOSING}, the time until the broker group refuses sends
 */
public record DrainStatus(String state, long graceLeftMillis, List<Item> items) implements Body {
    /** No drain was ordered. */
    public static final String SERVING = "serving";

    /** The broker group is out of the producers' routes, and still accepts their sends. */
    public static final String CLOSING = "closing";

    /** The broker group refuses sends, and an item blocks. */
    public static final String DRAINING = "draining";

    /** The broker group refuses sends and can be switched off. */
    public static final String DRAINED = "drained";

    public DrainStatus {
        items = items == null ? List.of() : List.copyOf(items);
    }

    /**
     * Something that the broker group still holds.
     *
     * @param kind one of the constants of this record
     * @param topic null for an item that is counted over all topics
     * @param consumerGroup null for an item that belongs to no consumer group
     * @param count messages; queues for {@link #ORDERED_TOPIC} and {@link #ONLY_HERE}
     * @param blocks whether the item keeps the broker group from being switched off
     */
    public record Item(
            String kind, @Nullable String topic, @Nullable String consumerGroup, long count, boolean blocks) {
        public static final String UNREAD = "unread";
        public static final String RETRIES = "retries";
        public static final String IN_FLIGHT = "in-flight";
        public static final String NO_CONSUMER = "no-consumer";

        /** Messages that name a lane which the consumer group lacks, or that the broker has not yet scanned for their lane. */
        public static final String NO_LANE = "no-lane";

        public static final String DEAD_LETTERS = "dead-letters";
        public static final String DELAYED = "delayed";
        public static final String UNRESOLVED = "unresolved";
        public static final String ORDERED_TOPIC = "ordered-topic";
        public static final String ONLY_HERE = "only-here";

        /** Messages that a consumer would still get after an undelete of their topic or consumer group. They never block. */
        public static final String TRASH = "trash";

        /** The broker group is empty, but no other broker group has stored that it leaves the catalog. */
        public static final String MEMBERSHIP = "membership";
    }
}
