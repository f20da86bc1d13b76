package io.triadmq.broker.service.upkeep.condition;

import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.message.SystemTopic;

/**
 * Finds the team that owns a condition, in the settings of the condition's consumer group or topic. Thread-safe; never
 * blocks.
 *
 * <p>A problem of a consumer group, or of its retry or dead-letter topic, has the consumer group's team. A problem of a
 * topic's queues, permission or quota has the topic's team. Open or parked transactions have the team of the oldest
 * one's topic. No team owns a consumer group that does not exist, a user's quota or previous password, or all leases or
 * receives of a node. A node's other budgets belong to the cluster, because a full budget refuses the clients of every
 * team.
 */
public final class TeamLookup {
    private final TopicTable topics;
    private final GroupTable groups;

    public TeamLookup(TopicTable topics, GroupTable groups) {
        this.topics = topics;
        this.groups = groups;
    }

    /** Returns the empty text if the condition has no team. */
    public String teamOf(NodeCondition condition) {
        String topic = condition.topic();
        String group = SystemTopic.consumerGroupOf(topic).orElse(condition.consumerGroup());
        if (!group.isEmpty()) {
            GroupSettings settings = groups.get(group);
            return settings == null ? "" : GroupAttributes.TEAM.read(settings.attributes());
        }
        TopicSettings settings = topic.isEmpty() ? null : topics.get(topic);
        return settings == null ? "" : TopicAttributes.TEAM.read(settings.attributes());
    }
}
