package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.offset.OffsetBuffer;
import io.triadmq.broker.service.messaging.offset.RetryChanges;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.message.SystemTopic;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Deletes what this broker group keeps about one topic of a consumer group that no longer reads it. Runs on the leader. Thread-safe. */
public final class SubscriptionRemoval {
    private final TopicTable topics;
    private final GroupDirectory directory;
    private final GroupMembership membership;
    private final OffsetBuffer buffer;
    private final RetryChanges retries;
    private final RolloutTracker tracker;
    private final CommandProposer proposer;

    public SubscriptionRemoval(
            TopicTable topics,
            GroupDirectory directory,
            GroupMembership membership,
            OffsetBuffer buffer,
            RetryChanges retries,
            RolloutTracker tracker,
            CommandProposer proposer) {
        this.topics = topics;
        this.directory = directory;
        this.membership = membership;
        this.buffer = buffer;
        this.retries = retries;
        this.tracker = tracker;
        this.proposer = proposer;
    }

    /** @param dryRun only tells whether the removal would be refused */
    public void remove(String group, String topicName, boolean dryRun, Consumer<Outcome<?>> done) {
        TopicSettings topic = topics.get(topicName);
        Outcome<?> refusal = topic == null ? null : refusal(group, topicName);
        if (topic == null || refusal != null || dryRun) {
            done.accept(refusal != null ? refusal : Outcome.done(group));
            return;
        }
        // The retries go first. The offsets then still show a failed removal, and the operator can repeat it.
        retries.dropTopic(group, topicName, dropped -> {
            if (dropped instanceof Outcome.Done) {
                removeOffsets(group, topic, done);
            } else {
                done.accept(dropped);
            }
        });
    }

    private void removeOffsets(String group, TopicSettings topic, Consumer<Outcome<?>> done) {
        // Saved after the removal, a buffered offset would bring the lag back.
        var unused = buffer.settle()
                .thenRun(() -> proposer.propose(new ConsumerCommand.DropSubscription(group, topic.id()), outcome -> {
                    if (outcome instanceof Outcome.Done) {
                        tracker.change(group, topic.name(), known -> TopicRollout.none(topic.id()), done);
                    } else {
                        done.accept(outcome);
                    }
                }));
    }

    private @Nullable Outcome<?> refusal(String group, String topic) {
        if (SystemTopic.isRetry(topic)) {
            return Outcome.refused(
                    Cause.INVALID_REQUEST,
                    "a retry topic cannot be dropped, because it holds the retries of all topics of " + group);
        }
        if (membership.list(group).isEmpty()) {
            return GroupMembership.membersUnknown(group);
        }
        for (ConsumerMember member : directory.members(group)) {
            if (member.messageModel() == MessageModel.CLUSTERING
                    && member.subscriptions().containsKey(topic)) {
                return Outcome.refused(
                        Cause.INVALID_REQUEST,
                        "member " + member.clientId() + " at " + member.address() + " still subscribes to " + topic
                                + "; deploy a version without that topic first");
            }
        }
        return null;
    }
}
