package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.consume.ConnectionReads;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.pull.OffsetCommitter;
import io.triadmq.broker.service.messaging.pull.Queues;
import io.triadmq.broker.service.messaging.stale.StaleOffsetGuard;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.StateBudget;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.FinishedOffsets;
import io.triadmq.raftlog.AppendOutcome;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Saves consumer offsets; {@link OffsetQueries} reads them. Runs on the leader. Thread-safe.
 *
 * <p>A consumer's progress never lowers the saved offset. A late update, from a member that has lost the queue or from
 * a retry, must not overwrite a newer one. Only a reset or a seek lowers it. Stock clients mark neither, so this
 * service treats an anonymous update that expects a result as a reset, and the update of a {@linkplain
 * GroupReads#takeBackwardSeek rewound} consumer as a seek.
 *
 * <p>A stock client is an unmodified Apache RocketMQ client. A loss is an event, such as a restore from a backup, in
 * which the broker group gives up acknowledged messages and then reuses their queue offsets. A commit from before a
 * loss could therefore skip new messages; {@link StaleOffsetGuard} checks for that.
 */
public final class OffsetService implements OffsetCommitter {

    public enum SaveResult {
        SAVED,
        /** Not saved: another member has locked the queue since. */
        LOCK_LOST
    }

    private final TopicTable topics;
    private final GroupTable groups;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Losses losses;
    private final OffsetBuffer buffer;
    private final StateBudget budget;
    private final CommandProposer proposer;
    private final StaleOffsetGuard guard;
    private final GroupReads groupReads;
    private final ConnectionReads connectionReads;

    public OffsetService(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Losses losses,
            OffsetBuffer buffer,
            StateBudget budget,
            CommandProposer proposer,
            StaleOffsetGuard guard,
            GroupReads groupReads,
            ConnectionReads connectionReads) {
        this.topics = topics;
        this.groups = groups;
        this.index = index;
        this.offsets = offsets;
        this.losses = losses;
        this.buffer = buffer;
        this.budget = budget;
        this.proposer = proposer;
        this.guard = guard;
        this.groupReads = groupReads;
        this.connectionReads = connectionReads;
    }

    /**
     * Returns the number of the latest loss. A consumer uses it as its reset number if its consumer group has no
     * offset.
     */
    public long lastLoss() {
        return losses.last();
    }

    /** See {@link StaleOffsetGuard#epochOf}. */
    public @Nullable String epochOf(String topic) {
        return guard.epochOf(topic);
    }

    /** Whether the update was meant for a deleted topic of the same name. */
    public boolean isOfEarlierTopic(OffsetUpdate update, @Nullable String epoch) {
        return guard.isOfEarlierTopic(update.topic(), epoch, update.lastReset());
    }

    /** Saves a consumer's progress with the next batch, whatever the update's kind. Drops an invalid update. */
    public void saveLater(OffsetUpdate update) {
        SaveOffsets.Offset offset;
        try {
            offset = validate(update, /* oneWay= */ true);
        } catch (RefusedException e) {
            return;
        }
        if (!isForeign(update) && isRewound(offset)) {
            var unused = buffer.seek(offset);
        } else {
            buffer.save(offset);
        }
    }

    /**
     * After a loss, an anonymous update may come from a consumer that has reconnected. It then counts as a reset only if it skips
     * nothing, or if its sender has looked the offset up, as RocketMQ's tools do.
     */
    public OffsetUpdate classify(ClientSession session, OffsetUpdate update) {
        if (update.kind() != OffsetUpdate.Kind.ANONYMOUS) {
            return update;
        }
        Outcome<Boolean> safe = Queues.lookUp(
                topics,
                update.topic(),
                update.queueId(),
                queue -> !guard.hasPendingLoss(update.group(), update.topic(), queue)
                        || connectionReads.hasLookedUp(session, queue, update.offset())
                        || update.offset() <= offsets.get(update.group(), queue).orElse(0));
        // The save refuses an update for a queue that does not exist.
        return !(safe instanceof Outcome.Done<Boolean> known) || known.value()
                ? update
                : new OffsetUpdate(
                        update.group(),
                        update.topic(),
                        update.queueId(),
                        update.offset(),
                        OffsetUpdate.Kind.UNTRACKED_PROGRESS,
                        update.savedBy(),
                        update.lockEpoch(),
                        update.lastReset());
    }

    /** Runs several saves so that they share a log entry. The work must not block. */
    public void inOneEntry(Runnable saves) {
        proposer.inOneEntry(saves);
    }

    /** Saves an offset, and reports when it is committed. */
    public void save(OffsetUpdate update, Consumer<? super Outcome<SaveResult>> done) {
        SaveOffsets.Offset offset;
        try {
            offset = validate(update, /* oneWay= */ false);
        } catch (RefusedException e) {
            done.accept(e.<SaveResult>outcome());
            return;
        }
        // An offset beyond the queue's end would hide future messages, so only an explicit reset may set one.
        boolean inQueue = offset.offset() <= end(offset.queue());
        boolean reset =
                update.kind() == OffsetUpdate.Kind.RESET || (update.kind() == OffsetUpdate.Kind.ANONYMOUS && inQueue);
        CompletableFuture<AppendOutcome<CommandResult>> saved;
        if (reset) {
            saved = buffer.reset(List.of(new SaveOffsets.Offset(offset.group(), offset.queue(), offset.offset())));
        } else if (inQueue && !isForeign(update) && (update.kind() == OffsetUpdate.Kind.SEEK || isRewound(offset))) {
            saved = buffer.seek(offset);
        } else {
            saved = buffer.saveNow(offset);
        }
        var unused = saved.thenAccept(outcome ->
                done.accept(proposer.outcomes().of(outcome).then(result -> saveResult(offset, reset, result))));
    }

    /** Saves a consumer's offset together with the later messages that it has finished. */
    public void saveProgress(
            OffsetUpdate update, FinishedOffsets finished, Consumer<? super Outcome<SaveResult>> done) {
        SaveOffsets.Offset offset;
        try {
            offset = validate(update, /* oneWay= */ false);
        } catch (RefusedException e) {
            done.accept(e.<SaveResult>outcome());
            return;
        }
        // Runs beyond the queue's end are from before a loss or a deletion, and would hide future messages.
        String runs = finished.end() <= end(offset.queue()) ? finished.runs() : "";
        proposer.propose(
                new ConsumerCommand.SaveProgress(offset, runs),
                outcome -> done.accept(outcome.then(result -> saveResult(offset, /* reset= */ false, result))));
    }

    private SaveOffsets.Offset validate(OffsetUpdate update, boolean oneWay) {
        QueueId queue = Queues.resolve(topics, update.topic(), update.queueId());
        // RocketMQ's client does not wait for its last commits. A running one recreates its consumer group by pulling.
        if (update.kind() == OffsetUpdate.Kind.UNTRACKED_PROGRESS
                && groups.get(update.group()) == null
                && groups.lastDeletion(update.group()) > 0) {
            throw new RefusedException(Cause.NO_SUCH_GROUP, "consumer group " + update.group() + " was deleted");
        }
        if (update.offset() < 0) {
            throw new RefusedException(
                    Cause.INVALID_PARAMETER, "commitOffset is " + update.offset() + ", expected 0 or more");
        }
        requireRoom(budget, update.group(), queue);
        return new SaveOffsets.Offset(
                update.group(),
                queue,
                admittedOffset(update, queue, oneWay),
                update.savedBy(),
                Math.max(0, update.lockEpoch()),
                Math.max(SaveOffsets.Offset.NOT_SAID, update.lastReset()));
    }

    /** Whether a consumer has reached the offset in another history. */
    private boolean isForeign(OffsetUpdate update) {
        return update.kind() != OffsetUpdate.Kind.RESET && guard.isForeign(update.lastReset());
    }

    private long admittedOffset(OffsetUpdate update, QueueId queue, boolean oneWay) {
        if (isForeign(update)) {
            // The queue's start raises no saved offset. The commit still goes through the log, because a deposed leader
            // takes
            // its successor's numbers for foreign ones, and must not answer that the commit is superseded.
            return index.range(queue).min();
        }
        SaveOffsets.Offset commit = new SaveOffsets.Offset(
                update.group(),
                queue,
                update.offset(),
                update.savedBy(),
                0,
                Math.max(SaveOffsets.Offset.NOT_SAID, update.lastReset()));
        if (update.kind() == OffsetUpdate.Kind.PROGRESS) {
            return guard.admitTrackedCommit(update.topic(), commit);
        }
        if (update.kind() != OffsetUpdate.Kind.UNTRACKED_PROGRESS) {
            return update.offset();
        }
        return guard.admitUntrackedCommit(update.topic(), commit, oneWay);
    }

    private boolean isRewound(SaveOffsets.Offset offset) {
        return offset.offset() < offsets.get(offset.group(), offset.queue()).orElse(0)
                && offsets.resetTo(offset.group(), offset.queue()).isEmpty()
                && groupReads.takeBackwardSeek(offset.group(), offset.queue(), offset.savedBy());
    }

    private Outcome<SaveResult> saveResult(SaveOffsets.Offset offset, boolean reset, CommandResult result) {
        if (result instanceof CommandResult.NotOwned) {
            return Outcome.done(SaveResult.LOCK_LOST);
        }
        long end = end(offset.queue());
        boolean beforeLoss = offset.lastReset() != SaveOffsets.Offset.NOT_SAID && offset.lastReset() < lastLoss();
        return reset || beforeLoss || offset.offset() <= end
                ? Outcome.done(SaveResult.SAVED)
                : Outcome.refused(
                        Cause.INVALID_PARAMETER,
                        "not saved: " + offset.offset() + " is beyond the end of the queue, " + end);
    }

    @Override
    public void commit(ClientSession session, Commit commit) {
        saveLater(progress(commit));
    }

    @Override
    public void commitNow(ClientSession session, Commit commit, Consumer<Outcome<?>> done) {
        save(progress(commit), done);
    }

    private static OffsetUpdate progress(Commit commit) {
        return new OffsetUpdate(
                commit.group(),
                commit.topic(),
                commit.queueId(),
                commit.offset(),
                OffsetUpdate.Kind.UNTRACKED_PROGRESS,
                Objects.requireNonNullElse(commit.savedBy(), ""),
                0,
                SaveOffsets.Offset.NOT_SAID);
    }

    private long end(QueueId queue) {
        return index.range(queue).next();
    }

    static void requireRoom(StateBudget budget, String group, QueueId queue) {
        String refusal = budget.offsetRefusal(group, queue);
        if (refusal != null) {
            throw new RefusedException(Cause.OVERLOADED, refusal);
        }
    }
}
