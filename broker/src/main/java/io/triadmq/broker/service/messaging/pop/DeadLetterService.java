package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.catalog.topic.TopicMaker;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.function.Consumer;

/**
 * Moves a popped message to the dead letters at its consumer's request. Runs on the leader. Callbacks run on any thread
 * and must not block. Thread-safe; never blocks.
 *
 * <p>A lease is a consumer's time-limited hold on one POP message. A Raft read confirms that this node still leads
 * and has applied every committed log entry.
 */
public final class DeadLetterService {
    private final TopicTable topicTable;
    private final ConsumeQueueIndex index;
    private final SharedQueues sharedQueues;
    private final DeadLetters deadLetters;
    private final TopicMaker topics;
    private final CommandProposer proposer;
    private final CoalescedCall raftRead;
    private final TrafficMeter traffic;
    private final PullPool pool;

    /** @param pool reads the index */
    public DeadLetterService(
            TopicTable topicTable,
            ConsumeQueueIndex index,
            SharedQueues sharedQueues,
            DeadLetters deadLetters,
            TopicMaker topics,
            CommandProposer proposer,
            CoalescedCall raftRead,
            TrafficMeter traffic,
            PullPool pool) {
        this.topicTable = topicTable;
        this.index = index;
        this.sharedQueues = sharedQueues;
        this.deadLetters = deadLetters;
        this.topics = topics;
        this.proposer = proposer;
        this.raftRead = raftRead;
        this.traffic = traffic;
        this.pool = pool;
    }

    /**
     * Ends the lease and stores the dead letter with one log entry, so the caller may repeat the request. A lease that has ended
     * is refused with {@link Cause#NOT_LEASED}; a Raft read makes that answer true on a deposed leader too.
     */
    public void move(PopService.Receipt receipt, Consumer<Outcome<CommandResult>> done) {
        var unused = raftRead.await().whenComplete((certain, failure) -> {
            if (failure == null) {
                onPool(receipt, done);
            } else {
                done.accept(proposer.outcomes().notLeader());
            }
        });
    }

    private void onPool(PopService.Receipt receipt, Consumer<Outcome<CommandResult>> done) {
        if (!pool.tryExecute(() -> propose(receipt, done))) {
            done.accept(Outcome.refused(Cause.OVERLOADED, pool.fullness()));
        }
    }

    private void propose(PopService.Receipt receipt, Consumer<Outcome<CommandResult>> done) {
        String group = receipt.group();
        TopicSettings topic = topicTable.get(receipt.topic());
        QueueId queue = topic == null ? null : new QueueId(topic.id(), receipt.queueId());
        Lease lease = queue == null ? null : sharedQueues.lease(group, queue, receipt.offset());
        if (queue == null || lease == null || lease.popTime() != receipt.popTime()) {
            done.accept(Outcome.refused(Cause.NOT_LEASED, "the consumer no longer holds the message"));
            return;
        }
        TopicSettings target = topics.find(SystemTopic.deadLetterTopic(group));
        if (target == null) {
            createTopic(receipt, done);
            return;
        }
        LeaseId id = lease.idIn(queue);
        IndexRow row = HeldMessages.rowOf(index, queue, lease);
        // Without a row, retention has deleted the message.
        proposer.propose(
                row == null
                        ? new LeaseCommand.FinishMessages(group, List.of(id))
                        : deadLetters.command(group, target, id, row, lease.deliveries()),
                outcome -> {
                    if (outcome instanceof Outcome.Done<CommandResult> applied
                            && applied.value() instanceof CommandResult.Done) {
                        traffic.sentBack(receipt.topic(), group, /* first= */ lease.failures() == 0);
                    }
                    done.accept(outcome);
                });
    }

    private void createTopic(PopService.Receipt receipt, Consumer<Outcome<CommandResult>> done) {
        String name = SystemTopic.deadLetterTopic(receipt.group());
        topics.create(TopicMaker.retryTopic(name, 1), appended -> {
            Outcome<CommandResult> created = proposer.outcomes().of(appended);
            if (topics.find(name) != null) {
                onPool(receipt, done);
            } else {
                done.accept(created.then(result -> Outcome.refused(Cause.NOT_READY, name + " has just been deleted")));
            }
        });
    }
}
