package io.triadmq.broker.remoting.group;

import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.json.JsonMappers;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Converts consumer group settings to their wire format. */
public final class GroupConfigs {
    private static final JsonMapper JSON = JsonMappers.plain();

    private GroupConfigs() {}

    public static SubscriptionGroupConfig of(GroupSettings group) {
        return new SubscriptionGroupConfig(
                group.name(),
                group.consumeEnable(),
                group.consumeFromMinEnable(),
                group.consumeBroadcastEnable(),
                group.consumeMessageOrderly(),
                group.retryQueueNums(),
                group.retryMaxTimes(),
                json(group.retryPolicy()),
                group.brokerId(),
                group.slowBrokerId(),
                group.notifyConsumerIdsChangedEnable(),
                0,
                group.consumeTimeoutMinutes(),
                group.attributes());
    }

    private static @Nullable Object json(@Nullable String text) {
        try {
            return text == null ? null : JSON.readValue(text, Object.class);
        } catch (JacksonException e) {
            throw new IllegalStateException("the stored value is not valid JSON: " + text, e);
        }
    }
}
