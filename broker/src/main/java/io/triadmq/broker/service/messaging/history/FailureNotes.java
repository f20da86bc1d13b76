package io.triadmq.broker.service.messaging.history;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.internal.explain.FailureReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Puts consumers' failure reports into the log. Below the feature level that stores them, it drops them. An error can be several times as
 * large as the rest of a retry, so a report with an unchanged error writes only its count. Runs on the leader. Thread-safe.
 */
public final class FailureNotes {
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final MessageReader reader;
    private final FailureTable stored;
    private final FeatureLevel level;
    private final CommandProposer proposer;
    private final PullPool pool;

    /** The start of the log at the last note. Old notes are deleted only when it has moved, because a range deletion is costly. */
    private final AtomicLong forgottenBefore = new AtomicLong();

    public FailureNotes(
            TopicTable topics,
            ConsumeQueueIndex index,
            MessageReader reader,
            FailureTable stored,
            FeatureLevel level,
            CommandProposer proposer,
            PullPool pool) {
        this.topics = topics;
        this.index = index;
        this.reader = reader;
        this.stored = stored;
        this.level = level;
        this.proposer = proposer;
        this.pool = pool;
    }

    /** Joins the commands that retry or give up a message with the note of its failure, so that a failover keeps both or neither. Reads from disk. */
    public GroupCommand attach(
            List<GroupCommand> commands, String group, IndexRow row, @Nullable FailureReport report) {
        List<GroupCommand> all = new ArrayList<>(commands);
        if (report != null && level.allows(Feature.CONSUMPTION_HISTORY)) {
            all.add(all.size() - 1, noteOf(group, row, report)); // A note precedes the dead letter that it explains.
        }
        return all.size() == 1 ? all.get(0) : new GroupCommand.Together(all);
    }

    /** Notes the failure of a POP message in the background. An overloaded or deposed leader drops the note. Never blocks. */
    public void failed(String group, String topic, int queueId, long offset, FailureReport report) {
        TopicSettings settings = topics.get(topic);
        if (settings != null && level.allows(Feature.CONSUMPTION_HISTORY)) {
            var unused = pool.tryExecute(() -> {
                IndexRow row = index.get(new QueueId(settings.id(), queueId), offset);
                if (row != null) {
                    proposer.propose(noteOf(group, row, report), outcome -> {});
                }
            });
        }
    }

    private GroupCommand noteOf(String group, IndexRow row, FailureReport report) {
        if (level.allows(Feature.FAILURE_COUNTS)
                && !report.skipped()
                && stored.hasLastError(group, row.origin(), report.error())) {
            return new ConsumerCommand.CountFailure(group, row.origin(), report.failures());
        }
        long start = reader.minPosition();
        long forgetBefore = forgottenBefore.getAndSet(start) < start ? start : 0;
        return new ConsumerCommand.NoteFailure(
                group, row.origin(), report.failures(), report.error(), report.skipped(), forgetBefore);
    }
}
