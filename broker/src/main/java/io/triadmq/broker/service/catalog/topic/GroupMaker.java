package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.config.TopicPolicy;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Creates a consumer group and its retry topic when a consumer first uses them, if the settings allow that. Does
 * nothing on a follower. Thread-safe.
 */
public final class GroupMaker {
    /** Limits the creations in flight. A later heartbeat creates a consumer group that exceeded the limit. */
    private static final int MAX_CREATING = 1000;

    private final GroupTable groups;
    private final Leadership leadership;
    private final Proposals proposals;
    private final TopicMaker topics;
    private final Supplier<TopicPolicy> policy;
    private final Set<String> creating = ConcurrentHashMap.newKeySet();

    public GroupMaker(
            GroupTable groups,
            Leadership leadership,
            Proposals proposals,
            TopicMaker topics,
            Supplier<TopicPolicy> policy) {
        this.groups = groups;
        this.leadership = leadership;
        this.proposals = proposals;
        this.topics = topics;
        this.policy = policy;
    }

    /** Creates the consumer group with default settings unless it exists. Does not wait for the result. */
    public void createIfAbsent(String group) {
        boolean wanted = policy.get().autoCreateGroups()
                && leadership.current().leading()
                && groups.get(group) == null
                && groups.lanes().formerLane(group) == null
                && creating.size() < MAX_CREATING;
        if (wanted && creating.add(group)) {
            proposals.propose(
                    new MetadataCommand.PutGroup(GroupSettings.defaults(group), /* onlyIfAbsent= */ true),
                    outcome -> creating.remove(group));
        }
    }

    /** Whether the consumer group exists, or this leader has proposed its creation. */
    public boolean existsOrIsProposed(String group) {
        return creating.contains(group) || groups.get(group) != null;
    }

    /** Creates a heartbeat's consumer group and its retry topic, unless they exist. */
    public void createWithRetryTopic(String group) {
        createIfAbsent(group);
        createRetryTopic(group);
    }

    /** Creates the consumer group's retry topic, so that consumers find its route before the first retry. */
    public void createRetryTopic(String group) {
        GroupSettings settings = groups.get(group);
        boolean wanted = leadership.current().leading()
                && (settings != null
                        || (policy.get().autoCreateGroups() && groups.lanes().formerLane(group) == null));
        if (wanted) {
            int queues = settings == null ? 1 : settings.retryQueueNums();
            topics.createIfAbsent(TopicMaker.retryTopic(SystemTopic.retryTopic(group), queues));
        }
    }
}
