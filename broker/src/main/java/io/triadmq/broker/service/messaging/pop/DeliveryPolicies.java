package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.pop.DeliveryPolicy.Asked;
import io.triadmq.broker.service.messaging.pop.DeliveryPolicy.TopicKind;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.attribute.TopicAttributes;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the current {@link DeliveryPolicy} of a consumer group in a topic. Thread-safe; never blocks. */
public final class DeliveryPolicies {
    private final GroupTable groups;
    private final FeatureLevel level;
    private final Predicate<String> isKeyed;

    /** @param isKeyed whether a topic has had a send with a sharding key */
    public DeliveryPolicies(GroupTable groups, FeatureLevel level, Predicate<String> isKeyed) {
        this.groups = groups;
        this.level = level;
        this.isKeyed = isKeyed;
    }

    DeliveryPolicy of(String group, @Nullable TopicSettings topic, Asked asked) {
        GroupSettings stored = groups.get(group);
        return of(stored == null ? GroupSettings.defaults(group) : stored, topic, asked);
    }

    /** @param topic null if this broker group does not have the topic */
    public DeliveryPolicy of(GroupSettings group, @Nullable TopicSettings topic, Asked asked) {
        return level.allows(Feature.ORDER_BY_DEFAULT)
                ? DeliveryPolicy.of(group, topic == null ? TopicKind.PLAIN : kindOf(topic), asked)
                : DeliveryPolicy.literal(group, asked);
    }

    boolean allowsLargeBatches() {
        return level.allows(Feature.LARGE_POP_BATCHES);
    }

    private TopicKind kindOf(TopicSettings topic) {
        if (TopicAttributes.isFifo(topic.attributes())) {
            return TopicKind.FIFO;
        }
        return isKeyed.test(topic.name()) ? TopicKind.KEYED : TopicKind.PLAIN;
    }
}
