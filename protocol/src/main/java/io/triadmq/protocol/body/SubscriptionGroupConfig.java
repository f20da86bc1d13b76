package io.triadmq.protocol.body;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a consumer group.
 *
 * @param consumeFromMinEnable a group without offsets may begin at the first message
 * @param retryQueueNums queues of its retry topic
 * @param retryMaxTimes deliveries before a message goes to the dead-letter topic
 * @param groupRetryPolicy of 5.x, as maps, lists and scalars; null when absent
 * @param brokerId id of the broker to pull from
 * @param whichBrokerWhenConsumeSlowly broker id to suggest to a group that lags
 * @param consumeTimeoutMinute minutes after which a message in flight counts as failed
 */
public record SubscriptionGroupConfig(
        String groupName,
        boolean consumeEnable,
        boolean consumeFromMinEnable,
        boolean consumeBroadcastEnable,
        boolean consumeMessageOrderly,
        int retryQueueNums,
        int retryMaxTimes,
        @Nullable Object groupRetryPolicy,
        long brokerId,
        long whichBrokerWhenConsumeSlowly,
        boolean notifyConsumerIdsChangedEnable,
        int groupSysFlag,
        int consumeTimeoutMinute,
        Map<String, String> attributes)
        implements Body {
    /** TriadMQ's attribute: "true" gives POP and gRPC consumers order per key. It implies {@code consumeMessageOrderly}. */
    public static final String ORDER_PER_KEY = "order.per.key";

    private static final int DEFAULT_RETRIES = 16;
    private static final int DEFAULT_TIMEOUT_MINUTES = 15;

    public SubscriptionGroupConfig {
        groupName = Absent.text(groupName);
        attributes = Absent.map(attributes);
    }

    /** Stock's defaults for a group. */
    public static SubscriptionGroupConfig defaults(String groupName) {
        return fromJson(groupName, null, null, null, false, null, null, null, 0, null, null, 0, null, null);
    }

    /** Absent fields have stock's defaults. */
    @JsonCreator
    static SubscriptionGroupConfig fromJson(
            @JsonProperty("groupName") @Nullable String groupName,
            @JsonProperty("consumeEnable") @Nullable Boolean consumeEnable,
            @JsonProperty("consumeFromMinEnable") @Nullable Boolean consumeFromMinEnable,
            @JsonProperty("consumeBroadcastEnable") @Nullable Boolean consumeBroadcastEnable,
            @JsonProperty("consumeMessageOrderly") boolean consumeMessageOrderly,
            @JsonProperty("retryQueueNums") @Nullable Integer retryQueueNums,
            @JsonProperty("retryMaxTimes") @Nullable Integer retryMaxTimes,
            @JsonProperty("groupRetryPolicy") @Nullable Object groupRetryPolicy,
            @JsonProperty("brokerId") long brokerId,
            @JsonProperty("whichBrokerWhenConsumeSlowly") @Nullable Long whichBrokerWhenConsumeSlowly,
            @JsonProperty("notifyConsumerIdsChangedEnable") @Nullable Boolean notifyConsumerIdsChangedEnable,
            @JsonProperty("groupSysFlag") int groupSysFlag,
            @JsonProperty("consumeTimeoutMinute") @Nullable Integer consumeTimeoutMinute,
            @JsonProperty("attributes") @Nullable Map<String, String> attributes) {
        return new SubscriptionGroupConfig(
                Absent.text(groupName),
                ConsumerData.or(consumeEnable, true),
                ConsumerData.or(consumeFromMinEnable, true),
                ConsumerData.or(consumeBroadcastEnable, true),
                consumeMessageOrderly,
                ConsumerData.or(retryQueueNums, 1),
                ConsumerData.or(retryMaxTimes, DEFAULT_RETRIES),
                groupRetryPolicy,
                brokerId,
                ConsumerData.or(whichBrokerWhenConsumeSlowly, 1L),
                ConsumerData.or(notifyConsumerIdsChangedEnable, true),
                groupSysFlag,
                ConsumerData.or(consumeTimeoutMinute, DEFAULT_TIMEOUT_MINUTES),
                Absent.map(attributes));
    }

    /** Returns a copy with only these attributes. */
    public SubscriptionGroupConfig withAttributes(Map<String, String> replacement) {
        return new SubscriptionGroupConfig(
                groupName,
                consumeEnable,
                consumeFromMinEnable,
                consumeBroadcastEnable,
                consumeMessageOrderly,
                retryQueueNums,
                retryMaxTimes,
                groupRetryPolicy,
                brokerId,
                whichBrokerWhenConsumeSlowly,
                notifyConsumerIdsChangedEnable,
                groupSysFlag,
                consumeTimeoutMinute,
                replacement);
    }
}
