package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.raftlog.AppendOutcome;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Moves POP messages that have used up their deliveries to the consumer group's dead-letter topic. One command ends the
 * lease and stores the dead letter. A message therefore moves at most once, and not at all if a late acknowledgement
 * comes first. Thread-safe.
 */
public final class DeadLetters {
    private final Proposals proposals;
    private final OldRecords old;
    private final ConsumeQueueIndex index;
    private final Function<String, @Nullable TopicSettings> topics;

    /** @param topics the dead-letter topic of a group; null: it is being created, and the message waits until it is there */
    public DeadLetters(
            Proposals proposals,
            OldRecords old,
            ConsumeQueueIndex index,
            Function<String, @Nullable TopicSettings> topics) {
        this.proposals = proposals;
        this.old = old;
        this.index = index;
        this.topics = topics;
    }

    /**
     * Proposes the move of a leased message to the dead-letter topic.
     *
     * @param deliveries the number of failed deliveries
     * @param done gets whether the command was applied; may be called directly
     */
    public void bury(String group, LeaseId lease, IndexRow row, int deliveries, Consumer<Boolean> done) {
        TopicSettings topic = topics.apply(group);
        if (topic == null) {
            done.accept(false);
            return;
        }
        proposals.propose(
                command(group, topic, lease, row, deliveries),
                outcome -> done.accept(outcome instanceof AppendOutcome.Applied<CommandResult>));
    }

    /** Proposes the end of a lease whose message is expired, and returns true; else does nothing. */
    public boolean finishIfExpired(HeldMessages.Held held, byte[] record, Consumer<Boolean> done) {
        boolean expired = HeldMessages.isExpired(index, held.row(), record);
        if (expired) {
            proposals.propose(
                    new LeaseCommand.FinishMessages(
                            held.group(), List.of(held.lease().idIn(held.queue()))),
                    outcome -> done.accept(outcome instanceof AppendOutcome.Applied<CommandResult>));
        }
        return expired;
    }

    /** The command that ends the lease and appends its message to {@code topic}; it does neither if the lease has ended. */
    GroupCommand command(String group, TopicSettings topic, LeaseId lease, IndexRow row, int deliveries) {
        GroupCommand finish = new LeaseCommand.FinishMessages(group, List.of(lease));
        if (index.isExpired(row)) {
            return finish; // an expired message is no dead letter
        }
        Retry retry = new Retry(Math.max(1, deliveries), row.origin());
        Timer timer = Timer.redelivering(
                row, new QueueId(topic.id(), 0), old.dueAtOnce(row.position()), retry, IndexRow.NEVER);
        return new GroupCommand.Together(List.of(finish, new DelayCommand.SendBack(timer)));
    }
}
