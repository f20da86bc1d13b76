package io.triadmq.broker.service.messaging.health;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the consumer groups that the node's other conditions block, or whose wait they explain. Immutable. */
final class KnownWaits {
    /** Each names the consumer group or the topic that waits. One that names neither can stop any consumer. */
    private static final Set<ConditionKind> EXPLAINING = Set.of(
            ConditionKind.UNREADABLE_QUEUES,
            ConditionKind.CONSUMER_GROUP_MISSING,
            ConditionKind.BROADCAST_FORBIDDEN,
            ConditionKind.FILTER_REFUSED,
            ConditionKind.LEASE_LIMIT,
            ConditionKind.ORDER_BARRIER,
            ConditionKind.RETRIES_UNREAD,
            ConditionKind.SUBSCRIPTIONS_DIFFER,
            ConditionKind.ROLLOUT_STALLED,
            ConditionKind.DUPLICATE_CLIENT_ID,
            ConditionKind.QUOTA_EXHAUSTED,
            ConditionKind.RECEIVE_LIMIT,
            ConditionKind.LONG_POLL_LIMIT,
            ConditionKind.RESPONSE_MEMORY_LIMIT,
            ConditionKind.POP_MEMORY_LIMIT,
            ConditionKind.OFFSET_LIMIT,
            ConditionKind.ARCHIVE_UNREADABLE);

    private static final Set<String> EXPLAINING_CODES =
            EXPLAINING.stream().map(ConditionKind::code).collect(Collectors.toUnmodifiableSet());

    private final Set<String> blocked = new HashSet<>();
    private final Set<String> waitingGroups = new HashSet<>();
    private final Set<String> waitingTopics = new HashSet<>();
    private final boolean allMayWait;

    /** @param throttledTopics the topics whose reads a quota has just refused */
    KnownWaits(List<NodeCondition> conditions, Set<String> throttledTopics) {
        waitingTopics.addAll(throttledTopics);
        boolean general = false;
        for (NodeCondition condition : conditions) {
            String group = condition.consumerGroup();
            String topic = condition.topic();
            if (ConditionKind.blocks(condition)) {
                blocked.add(group);
            }
            if (!EXPLAINING_CODES.contains(condition.kind())) {
                continue;
            }
            if (!group.isEmpty()) {
                waitingGroups.add(group);
            } else if (!topic.isEmpty()) {
                waitingTopics.add(topic);
            } else {
                general |= condition.fails(); // a budget that is only nearly full refuses nothing
            }
        }
        allMayWait = general;
    }

    boolean blocks(String group) {
        return blocked.contains(group);
    }

    boolean explains(String group, Set<String> topics) {
        return allMayWait || waitingGroups.contains(group) || topics.stream().anyMatch(waitingTopics::contains);
    }
}
