package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.config.Restrictions;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.message.SystemTopic;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks whether a consumer group may read a topic, in the order of a stock broker's checks. Thread-safe. */
public final class ConsumeChecks {
    private final TopicTable topics;
    private final GroupTable groups;
    private final ConsumeQueueIndex index;
    private final LiveConfig config;
    private final Consumer<String> createGroup;
    private final BiConsumer<String, String> groupMissing;

    /**
     * @param createGroup starts the automatic creation of a consumer group
     * @param groupMissing gets the consumer group and topic of a request that was refused because the group does not exist
     */
    public ConsumeChecks(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            LiveConfig config,
            Consumer<String> createGroup,
            BiConsumer<String, String> groupMissing) {
        this.topics = topics;
        this.groups = groups;
        this.index = index;
        this.config = config;
        this.createGroup = createGroup;
        this.groupMissing = groupMissing;
    }

    /**
     * The refusal when this node's {@code brokerPermission} forbids reads; else null. Each node applies its own setting, so a
     * follower checks it before it forwards a request.
     */
    public <T> @Nullable Outcome<T> readRestriction() {
        Restrictions now = config.restrictions();
        return now.readable()
                ? null
                : Outcome.refused(
                        Cause.FORBIDDEN, "this broker serves no messages: brokerPermission=" + now.permission());
    }

    /**
     * Returns the topic, and creates an unknown consumer group if the policy allows that.
     *
     * @throws RefusedException the consumer group may not read the queue
     */
    public TopicSettings check(String groupName, String topicName, int queueId) {
        TopicSettings topic = topics.get(topicName);
        GroupSettings group = groups.get(groupName);
        LaneRule deleted = group == null ? groups.lanes().formerLane(groupName) : null;
        if (deleted != null) {
            throw new RefusedException(
                    Cause.NO_SUCH_GROUP,
                    "consumer group " + groupName
                            + " was a lane, and is deleted; stop this consumer, or run: triad group create "
                            + ShellWords.quote(groupName) + " --lane-of " + ShellWords.quote(deleted.parent())
                            + " --lane " + deleted.lane());
        }
        if (group == null && !config.topics().autoCreateGroups()) {
            if (topic != null) {
                groupMissing.accept(groupName, topicName);
            }
            throw new RefusedException(
                    Cause.NO_SUCH_GROUP,
                    "subscription group [" + groupName + "] does not exist, create it with: triad group create "
                            + ShellWords.quote(groupName));
        }
        if (group != null && !group.consumeEnable()) {
            throw new RefusedException(Cause.FORBIDDEN, "subscription group no permission, " + groupName);
        }
        if (group != null && lacksLaneRule(group)) {
            throw new RefusedException(
                    Cause.FORBIDDEN,
                    "consumer group " + groupName + " uses lanes, which need feature level " + Feature.LANES.level()
                            + " in this broker group; start all its nodes, and run triad upgrade finalize");
        }
        TopicSettings existing = Queues.requireTopic(topic, topicName);
        if (!existing.readable()) {
            throw new RefusedException(Cause.FORBIDDEN, "the topic[" + topicName + "] pulling message is forbidden");
        }
        // A tool may read any queue that has held messages, even after the topic was shrunk.
        boolean browsesUsedQueue =
                groupName.equals(SystemTopic.ADMIN_GROUP) && queueId >= 0 && queueId < index.usedQueues(existing.id());
        if (!browsesUsedQueue) {
            Queues.requireQueue(existing, queueId);
        }
        if (group == null) {
            createGroup.accept(groupName);
        }
        return existing;
    }

    /** See {@link GroupTable#lastDeletion}. */
    public long lastDeletion(String groupName) {
        return groups.lastDeletion(groupName);
    }

    /** Whether a request that has passed {@link #check} may still get messages. An operator may have acted during its long poll. */
    public boolean stillAllows(String groupName, String topicName, int topicId) {
        TopicSettings topic = topics.get(topicId);
        GroupSettings group = groups.get(groupName);
        return topic != null
                && topic.name().equals(topicName)
                && topic.readable()
                && config.restrictions().readable()
                && (group == null
                        ? config.topics().autoCreateGroups() && groups.lanes().formerLane(groupName) == null
                        : group.consumeEnable() && !lacksLaneRule(group));
    }

    /** A broker group can join a cluster with lanes before it has their feature level. A read would then ignore the lanes. */
    private boolean lacksLaneRule(GroupSettings group) {
        return groups.lanes().ruleOf(group.name()) == null
                && (group.hasLanes() || !group.laneOf().isEmpty());
    }
}
