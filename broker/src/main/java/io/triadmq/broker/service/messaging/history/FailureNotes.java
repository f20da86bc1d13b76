package io.triadmq.broker.service.messaging.history;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.model.FailureKind;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts consumers' failure reports into the log. An error can be several times as
 * large as the rest of a retry, so a report with an unchanged error writes only its count. Runs on the leader. Thread-safe.
 */
public final class FailureNotes {
    /** A consumer group's attempts on the message at an offset. */
    public record Attempted(String group, String topic, int queueId, long offset, FailureReport report) {}

    private static final FailureReport NO_FAILURE = new FailureReport(0, "", /* skipped= */ false);

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final MessageReader reader;
    private final FailureTable stored;
    private final CommandProposer proposer;
    private final PullPool pool;

    /** The start of the log at the last note. Old notes are deleted only when it has moved, because a range deletion is costly. */
    private final AtomicLong forgottenBefore = new AtomicLong();

    public FailureNotes(
            TopicTable topics,
            ConsumeQueueIndex index,
            MessageReader reader,
            FailureTable stored,
            CommandProposer proposer,
            PullPool pool) {
        this.topics = topics;
        this.index = index;
        this.reader = reader;
        this.stored = stored;
        this.proposer = proposer;
        this.pool = pool;
    }

    /** Joins the commands that retry or give up a message with the note of its failure, so that a failover keeps both or neither. Reads from disk. */
    public GroupCommand attach(
            List<GroupCommand> commands, String group, IndexRow row, @Nullable FailureReport report) {
        List<GroupCommand> all = new ArrayList<>(commands);
        if (report != null) {
            FailureKind failed = report.overdue() ? FailureKind.OVERDUE : FailureKind.ERROR;
            FailureKind kind = report.skipped() ? FailureKind.SKIP : failed;
            all.add(
                    all.size() - 1,
                    noteOf(group, row, kind, report)); // A note precedes the dead letter that it explains.
        }
        return all.size() == 1 ? all.get(0) : new GroupCommand.Together(all);
    }

    /** Notes the failure of a POP message in the background. An overloaded or deposed leader drops the note. Never blocks. */
    public void failed(Attempted message) {
        var _ = pool.tryExecute(() -> propose(message, FailureKind.ERROR, outcome -> {}));
    }

    /** As {@link #failed}, for an acknowledgement that has come after the end of its lease. The message may be a dead letter by then. */
    public void acknowledgedLate(Attempted message) {
        var _ = pool.tryExecute(() -> propose(message, FailureKind.OVERDUE, outcome -> {}));
    }

    /** Notes that an operator hands a message to a listener, whose success leaves no other trace. A follower drops the note. Reads from disk. */
    public void deliveredDirectly(String group, IndexRow row) {
        // A second note of the kind would replace the first one's error.
        if (stored.get(group, row.origin()).stream().noneMatch(note -> note.kind() == FailureKind.OVERDUE)) {
            proposer.propose(noteOf(group, row, FailureKind.OVERDUE, NO_FAILURE), outcome -> {});
        }
    }

    /** Notes a leased message that the leader is about to finish without a delivery. Never blocks. */
    public void unwanted(String group, IndexRow row) {
        proposer.propose(noteOf(group, row, FailureKind.UNWANTED, NO_FAILURE), outcome -> {});
    }

    /**
     * Notes that the application has dropped a failed message. Never blocks.
     *
     * @param done called once, on any thread; must not block
     */
    public void dropped(Attempted message, Consumer<Outcome<?>> done) {
        if (!pool.tryExecute(() -> propose(message, FailureKind.DROP, done))) {
            done.accept(Outcome.refused(Cause.OVERLOADED, pool.fullness()));
        }
    }

    /**
     * Notes redelivered POP messages before their acknowledgement enters the log, because nothing else keeps their number of attempts. An
     * overloaded leader drops the notes. Never blocks.
     *
     * @param acknowledge called once, on any thread; must not block
     */
    public void beforeUnconfirmedAck(List<Attempted> messages, Runnable acknowledge) {
        boolean noting = !messages.isEmpty()
                && pool.tryExecute(() -> {
                    try {
                        messages.forEach(message -> propose(message, FailureKind.UNCONFIRMED_ACK, outcome -> {}));
                    } finally {
                        acknowledge.run();
                    }
                });
        if (!noting) {
            acknowledge.run();
        }
    }

    /** A message that is gone needs no note. */
    private void propose(Attempted message, FailureKind kind, Consumer<Outcome<?>> done) {
        TopicSettings topic = topics.get(message.topic());
        IndexRow row = topic == null || message.queueId() < 0 || message.offset() < 0
                ? null
                : index.get(new QueueId(topic.id(), message.queueId()), message.offset());
        if (row == null) {
            done.accept(Outcome.done(false));
        } else {
            proposer.propose(noteOf(message.group(), row, kind, message.report()), done);
        }
    }

    private GroupCommand noteOf(String group, IndexRow row, FailureKind kind, FailureReport report) {
        if (kind == FailureKind.ERROR && stored.hasLastError(group, row.origin(), report.error())) {
            return new ConsumerCommand.CountFailure(group, row.origin(), report.failures());
        }
        long start = reader.minPosition();
        long forgetBefore = forgottenBefore.getAndSet(start) < start ? start : 0;
        return new ConsumerCommand.NoteFailure(
                group, row.origin(), report.failures(), report.error(), kind, forgetBefore);
    }
}
