package io.triadmq.broker.store.model;

import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.env.Ordered;
import io.triadmq.protocol.internal.GroupChoices;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a consumer group, with RocketMQ's meaning and defaults.
 *
 * @param retryPolicy RocketMQ's {@code groupRetryPolicy} as JSON
 * @param brokerId RocketMQ's node to consume from; stored, but does not affect which node serves
 * @param slowBrokerId RocketMQ's node for a lagging consumer group; likewise without effect
 */
public record GroupSettings(
        String name,
        boolean consumeEnable,
        boolean consumeFromMinEnable,
        boolean consumeBroadcastEnable,
        boolean consumeMessageOrderly,
        int retryQueueNums,
        int retryMaxTimes,
        int consumeTimeoutMinutes,
        boolean notifyConsumerIdsChangedEnable,
        @Nullable String retryPolicy,
        long brokerId,
        long slowBrokerId,
        Map<String, String> attributes) {
    /** RocketMQ's default for {@code slowBrokerId}. */
    public static final long FIRST_FOLLOWER = 1;

    public GroupSettings {
        attributes = Ordered.copyOf(attributes);
    }

    /** Whether POP leases only the oldest unfinished message of each key. */
    public boolean ordersPerKey() {
        return GroupAttributes.ORDER_PER_KEY.read(attributes);
    }

    /** The consumer group of which this one is a lane; empty if it is no lane. */
    public String laneOf() {
        return GroupAttributes.LANE_OF.read(attributes);
    }

    /** The lane's name; empty if this consumer group is no lane. */
    public String lane() {
        return GroupAttributes.LANE.read(attributes);
    }

    /** Whether the consumer group leaves the messages with a lane to its lanes. */
    public boolean hasLanes() {
        return GroupAttributes.LANES.read(attributes);
    }

    /** Whether a user has set {@code retryMaxTimes}. Otherwise it limits only unordered delivery. */
    public boolean hasRetryLimit() {
        return GroupChoices.hasRetryLimit(retryMaxTimes, attributes);
    }

    /** Whether a user has switched order off, also for FIFO topics. */
    public boolean declinesOrder() {
        return GroupChoices.declinesOrder(consumeMessageOrderly, attributes);
    }

    public static GroupSettings defaults(String name) {
        return new GroupSettings(
                name,
                /* consumeEnable= */ true,
                /* consumeFromMinEnable= */ true,
                /* consumeBroadcastEnable= */ true,
                /* consumeMessageOrderly= */ false,
                1,
                GroupChoices.DEFAULT_RETRIES,
                15,
                /* notifyConsumerIdsChangedEnable= */ true,
                null,
                0,
                FIRST_FOLLOWER,
                Map.of());
    }
}
