package io.triadmq.protocol.explain;

import io.triadmq.protocol.body.Body;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What has happened to one message.
 *
 * @param storedMillis when the broker stored the send
 * @param queuedMillis when the message entered its queue; 0 unless it is there
 * @param dueMillis the due time of a delayed message; 0 for other messages
 * @param producerGroup the producer group of a transactional message; null for other messages
 * @param checks the transaction checks so far, while the transaction is open or parked
 * @param producerAbsent whether the transaction is open, and the leader knows no connected producer that can answer its check
 * @param groups the topic's consumer groups that the user may see, by name. For a message outside its queue, only those with a
 *     scheduled retry
 * @param groupsOmitted whether the topic has further consumer groups, which the user's rights hide or which exceed the limit of 200
 * @param fromOutbox whether the relay of an outbox table has sent the message
 */
public record MessageStory(
        MessageRef message,
        MessageState state,
        long storedMillis,
        long queuedMillis,
        long dueMillis,
        @Nullable String producerGroup,
        int checks,
        boolean producerAbsent,
        List<GroupStory> groups,
        boolean groupsOmitted,
        boolean fromOutbox)
        implements Body {
    /** Replaces a state of a later release with {@link MessageState#UNKNOWN}. */
    public MessageStory {
        state = Objects.requireNonNullElse(state, MessageState.UNKNOWN);
        groups = List.copyOf(groups);
    }

    /** Returns a copy with another state. */
    public MessageStory withState(MessageState changed) {
        return new MessageStory(
                message,
                changed,
                storedMillis,
                queuedMillis,
                dueMillis,
                producerGroup,
                checks,
                producerAbsent,
                groups,
                groupsOmitted,
                fromOutbox);
    }

    /** Returns a copy with other consumer groups. */
    public MessageStory withGroups(List<GroupStory> changed, boolean omitted) {
        return new MessageStory(
                message,
                state,
                storedMillis,
                queuedMillis,
                dueMillis,
                producerGroup,
                checks,
                producerAbsent,
                changed,
                omitted,
                fromOutbox);
    }

    /** The story in one consumer group; empty if {@link #groups} lacks it. */
    public Optional<GroupStory> in(String group) {
        return groups.stream().filter(story -> story.group().equals(group)).findFirst();
    }

    /** Whether the message is in a topic that no consumer group reads, as after a send to a misspelt topic. */
    public boolean hasNoReader() {
        return state == MessageState.IN_QUEUE && groups.isEmpty() && !groupsOmitted;
    }

    /** What an operator can do, apart from the steps of each consumer group. */
    public NextStep next() {
        return switch (state) {
            case TRANSACTION_OPEN, TRANSACTION_PARKED, BEHIND_TRANSACTION -> NextStep.INSPECT_TRANSACTION;
            case WITHDRAWN -> message.name() == null ? NextStep.NONE : NextStep.EXPLAIN_NAME;
            case TOPIC_DELETED -> NextStep.INSPECT_TRASH;
            case EXPIRED -> NextStep.INSPECT_TOPIC;
            default -> hasNoReader() ? NextStep.INSPECT_TOPIC : NextStep.NONE;
        };
    }
}
