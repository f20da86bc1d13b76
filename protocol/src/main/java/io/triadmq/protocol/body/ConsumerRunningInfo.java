package io.triadmq.protocol.body;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * Answer of a client to GET_CONSUMER_RUNNING_INFO. The states of queues and topics are kept as maps, lists and scalars: tools read them,
 * brokers only pass them on.
 *
 * @param properties names with the prefix {@code PROP_}
 * @param mqTable state of each queue the client has
 * @param mqPopTable state of each queue in POP mode, 5.x
 * @param statusTable topic to rates
 * @param userConsumerInfo application's own properties; null when absent
 * @param jstack stacks of the client's threads; null when not asked for
 */
public record ConsumerRunningInfo(
        Map<String, String> properties,
        Set<SubscriptionData> subscriptionSet,

        @JsonSerialize(using = QueueMapWriter.class) @JsonDeserialize(keyUsing = MessageQueue.FromKey.class)
        Map<MessageQueue, Object> mqTable,

        @JsonSerialize(using = QueueMapWriter.class) @JsonDeserialize(keyUsing = MessageQueue.FromKey.class)
        Map<MessageQueue, Object> mqPopTable,

        Map<String, Object> statusTable,
        @Nullable Map<String, String> userConsumerInfo,
        @Nullable String jstack)
        implements Body {
    public ConsumerRunningInfo {
        properties = Absent.map(properties);
        subscriptionSet = Absent.set(subscriptionSet);
        mqTable = Absent.map(mqTable);
        mqPopTable = Absent.map(mqPopTable);
        statusTable = Absent.map(statusTable);
    }
}
