package io.triadmq.broker.service.pull;

import io.triadmq.broker.service.group.ConsumerMember;
import io.triadmq.broker.service.group.GroupDirectory;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.message.SystemTopic;
import java.util.OptionalLong;

/**
 * Says where a push consumer continues after a loss. The lost entries may have held its retries and dead letters, so it returns to
 * its consumer group's offset. If the loss took that offset too, it returns to where a new member would start. Thread-safe.
 */
final class RetryStart {
    private final ReplicaState state;
    private final GroupDirectory directory;
    private final YoungQueues young;

    RetryStart(ReplicaState state, GroupDirectory directory, YoungQueues young) {
        this.state = state;
        this.directory = directory;
        this.young = young;
    }

    /** Whether {@link #withoutOffset} has a member to go by. */
    boolean isKnown(String group) {
        return !directory.members(group).isEmpty();
    }

    /**
     * The queue's first offset. Empty if the members start at the end, or never retry.
     *
     * @param stock RocketMQ's consumers start at the beginning of a young queue in any case
     */
    OptionalLong withoutOffset(String group, String topic, QueueId queue, boolean stock) {
        boolean fromFirst = directory.members(group).stream()
                .filter(RetryStart::retries)
                // A heartbeat does not carry the time at which a member starts.
                .anyMatch(member -> member.consumeFromWhere() != ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET
                        || SystemTopic.isRetry(topic)
                        || (stock && young.contains(queue)));
        return fromFirst ? OptionalLong.of(state.index().range(queue).min()) : OptionalLong.empty();
    }

    private static boolean retries(ConsumerMember member) {
        return member.consumeType() == ConsumeType.CONSUME_PASSIVELY
                && member.messageModel() == MessageModel.CLUSTERING;
    }
}
