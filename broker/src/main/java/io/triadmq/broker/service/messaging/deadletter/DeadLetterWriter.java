package io.triadmq.broker.service.messaging.deadletter;

import io.triadmq.broker.service.catalog.topic.TopicMaker;
import io.triadmq.broker.service.messaging.history.FailureNotes;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.internal.explain.FailureReport;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Moves a message that an operator skips to the dead-letter topic. One log entry both stores the dead letter and marks
 * the message as consumed, so a failover leaves both or neither. Thread-safe.
 */
public final class DeadLetterWriter {
    private static final FailureReport SKIP = new FailureReport(0, "", /* skipped= */ true);

    private final TopicMaker topics;
    private final FailureNotes notes;
    private final OldRecords old;
    private final CommandProposer proposer;
    private final Executor pool;

    /** @param pool may read from disk */
    public DeadLetterWriter(
            TopicMaker topics, OldRecords old, CommandProposer proposer, FailureNotes notes, Executor pool) {
        this.notes = notes;
        this.topics = topics;
        this.old = old;
        this.proposer = proposer;
        this.pool = pool;
    }

    /** @param ending the command after which the consumer group no longer gets the message */
    CompletableFuture<Outcome<CommandResult>> store(String group, IndexRow row, GroupCommand ending) {
        String name = SystemTopic.deadLetterTopic(group);
        CompletableFuture<Outcome<CommandResult>> created = new CompletableFuture<>();
        if (topics.find(name) != null) {
            created.complete(Outcome.done(new CommandResult.Done()));
        } else {
            topics.create(
                    TopicMaker.retryTopic(name, 1),
                    appended -> created.complete(proposer.outcomes().of(appended)));
        }
        return created.thenComposeAsync(creation -> propose(group, name, creation, row, ending), pool);
    }

    /** Stores only the command that passes a message. */
    CompletableFuture<Outcome<CommandResult>> storeWithoutLetter(GroupCommand ending) {
        CompletableFuture<Outcome<CommandResult>> applied = new CompletableFuture<>();
        proposer.propose(ending, applied::complete);
        return applied;
    }

    private CompletableFuture<Outcome<CommandResult>> propose(
            String group, String name, Outcome<CommandResult> creation, IndexRow row, GroupCommand ending) {
        TopicSettings topic = topics.find(name);
        if (topic == null) {
            return CompletableFuture.completedFuture(
                    creation.then(result -> Outcome.refused(Cause.NOT_READY, name + " has just been deleted")));
        }
        Timer letter = Timer.redelivering(
                row,
                new QueueId(topic.id(), 0),
                old.dueAtOnce(row.position()),
                new Retry(1, row.origin()),
                IndexRow.NEVER);
        CompletableFuture<Outcome<CommandResult>> applied = new CompletableFuture<>();
        proposer.propose(
                notes.attach(List.of(ending, new DelayCommand.SendBack(letter)), group, row, SKIP), applied::complete);
        return applied;
    }
}
