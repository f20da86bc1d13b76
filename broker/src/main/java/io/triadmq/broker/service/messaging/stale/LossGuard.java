package io.triadmq.broker.service.messaging.stale;

import io.triadmq.broker.service.messaging.consume.ConnectionReads;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.consume.PullResult.Status;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.start.StartChooser;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.ResumeAfterLoss;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.Losses.Resumption;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps RocketMQ's clients from pulling or committing at an offset from before a loss. A recorded wipe counts as a
 * loss, and so does the deletion of a topic that the consumer group had read ({@link Losses#of}).
 *
 * <p>A request of these clients does not say which life of the queue its offset belongs to. So while a loss
 * {@linkplain #isPending is pending} for a consumer group, a client's first pull of a queue on each connection must be
 * at a safe offset, which skips no message. A client above that offset is moved back. Once the client pulls at a safe
 * offset, the leader logs a {@link Resumption} for the client. Until then, the client's commits cannot raise the saved
 * offset. Runs on every node. Thread-safe; never blocks.
 *
 * <p>After a takeover without a proof, a client that has resumed can still read at the abandoned site, and come back.
 * So the leader then trusts a clustering push consumer only up to the offsets that the leader itself has served.
 *
 * <p>After a loss of a consumer group's offsets, its pending retries may be lost too. So its running push consumers go
 * back to the oldest message, or to the point of the loss if they are set to start at the end. A consumer that comes
 * from an abandoned site with a loss of its own returns to its consumer group's offset. A broadcasting consumer has
 * none, so it reads the queue from its start. After both sites have taken over, every consumer group returns to one
 * minute before the split ({@link CommonForks}).
 *
 * <p>A consumer group without offsets starts at the point of the loss, until retention has deleted the topic's first
 * messages after the loss. A consumer group with other offsets starts a topic there until it has committed a message
 * from after the loss.
 *
 * <p>While this guard applies, a RocketMQ consumer that opens a new connection may wait up to 30 s for its next
 * heartbeat, and a pull consumer that starts at an offset of its own choice may be moved back. After a takeover without
 * a proof, each change of the leader in the first 72 hours also returns RocketMQ's push consumers to their last commit,
 * and no follower serves their backlog. A broadcasting or pull consumer from an abandoned site can still skip, if that
 * site has lost messages too, or if the consumer had resumed at the surviving site before.
 */
final class LossGuard {
    /** How far a push consumer pulls ahead of its listener: RocketMQ's default {@code consumeConcurrentlyMaxSpan}. */
    private static final long PREFETCH_SPAN = 2_000;

    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Leadership leadership;
    private final Losses lossTable;
    private final AbandonedHistories abandoned;
    private final GroupReads groupReads;
    private final ConnectionReads connectionReads;
    private final StartChooser starts;
    private final CommandProposer proposer;

    LossGuard(
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Leadership leadership,
            Losses lossTable,
            AbandonedHistories abandoned,
            GroupReads groupReads,
            ConnectionReads connectionReads,
            StartChooser starts,
            CommandProposer proposer) {
        this.index = index;
        this.offsets = offsets;
        this.leadership = leadership;
        this.lossTable = lossTable;
        this.abandoned = abandoned;
        this.groupReads = groupReads;
        this.connectionReads = connectionReads;
        this.starts = starts;
        this.proposer = proposer;
    }

    /**
     * Whether a consumer group has not passed the last loss in a queue. It has passed the loss once its saved offset lies beyond the
     * queue's end at the loss, and beyond every stale offset that a member has shown. However long that takes, the guard stays.
     */
    boolean isPending(String group, String topic, QueueId queue) {
        Losses losses = lossTable.of(group, topic);
        if (losses.last() == 0 || losses.last() <= losses.lastExpired() || SystemTopic.TOOL_GROUPS.contains(group)) {
            return false;
        }
        Resumption ofAllClients = losses.resumption(group, queue, Losses.ANY_CLIENT);
        long lastDoubtful = Math.max(
                losses.endAfter(losses.last() - 1, queue), ofAllClients == null ? 0 : ofAllClients.staleUpTo());
        return offsets.get(group, queue).orElse(0) <= lastDoubtful || expectsLateMembers(losses);
    }

    /** Whether a member that was cut off may still return with a stale offset, after its consumer group has gone on. */
    private static boolean expectsLateMembers(Losses losses) {
        return losses.anyWithin(Losses.TRACKED);
    }

    /** Whether consumers may come from a site that a recent takeover has abandoned. */
    boolean expectsAbandonedSite() {
        return abandoned.mayStillServe() && expectsLateMembers(lossTable);
    }

    /**
     * Returns the offset to save for a commit; empty if the commit may be stale and must be ignored. A consumer group
     * without a saved offset gets a safe start instead of a stale offset.
     *
     * @param oneWay whether the request expects no response. Push consumers send such commits even before the heartbeat
     *     that says where they start
     */
    OptionalLong admitCommit(String topic, SaveOffsets.Offset commit, boolean oneWay) {
        OptionalLong saved = offsets.get(commit.group(), commit.queue());
        Losses losses = lossTable.of(commit.group(), topic);
        if (commit.offset() <= saved.orElse(-1) || isOfSurvivingLog(losses, commit)) {
            return OptionalLong.of(commit.offset());
        }
        // Keep the saved offset. Even the queue's end at the loss is too high, because the lost entries may have held
        // retries.
        if (saved.isPresent()) {
            return OptionalLong.empty();
        }
        long start = Math.min(
                commit.offset(),
                starts.afterLoss(commit.group(), topic, commit.queue(), /* untracked= */ true)
                        .orElse(endAtLoss(losses, null, commit.queue())));
        if (oneWay && !starts.hasMembers(commit.group())) {
            starts.recordProvisional(commit.group(), topic, commit.queue(), start);
            return OptionalLong.empty();
        }
        return OptionalLong.of(start);
    }

    /**
     * Whether the committing client has resumed since the last loss. An offset that may be stale anyway must also be
     * one that this node has served.
     */
    private boolean isOfSurvivingLog(Losses losses, SaveOffsets.Offset commit) {
        if (!isCurrent(losses, losses.resumption(commit.group(), commit.queue(), commit.savedBy()))) {
            return false;
        }
        Resumption ofAllClients = losses.resumption(commit.group(), commit.queue(), Losses.ANY_CLIENT);
        boolean doubtful = commit.savedBy().isEmpty()
                || expectsAbandonedSite()
                || (ofAllClients != null && ofAllClients.mayBeStale(commit.offset()));
        return !doubtful || commit.offset() <= groupReads.servedAfterLoss(commit.group(), commit.queue());
    }

    /**
     * Either runs {@code serve} with the callback for the pull's result, or answers {@code done} without messages.
     *
     * @param member null before the consumer's heartbeat
     */
    void admitPull(
            ClientSession session,
            PullRequest request,
            @Nullable ConsumerMember member,
            QueueId queue,
            Consumer<Outcome<PullResult>> done,
            Consumer<Consumer<Outcome<PullResult>>> serve) {
        boolean broadcasting = member != null && member.messageModel() == MessageModel.BROADCASTING;
        Losses losses = broadcasting ? lossTable : lossTable.of(request.group(), request.topic());
        if (losses.last() <= losses.lastExpired()) {
            serve.accept(done);
            return;
        }
        long loss = losses.last();
        new Check(losses, session, request, member, queue, done)
                .run(() -> serve.accept(outcome -> {
                    if (outcome instanceof Outcome.Done<PullResult> result) {
                        groupReads.recordServedAfterLoss(
                                request.group(), queue, result.value().nextOffset());
                        groupReads.raiseFurthestAfterLoss(
                                loss, request.group(), queue, result.value().nextOffset());
                    }
                    done.accept(outcome);
                }));
    }

    /** Checks one pull. */
    private final class Check {
        private final ClientSession session;
        private final PullRequest request;
        private final @Nullable ConsumerMember member;
        private final QueueId queue;
        private final Consumer<Outcome<PullResult>> done;
        private final Losses losses;
        private final long loss;
        private final String client;
        private final boolean isBroadcasting;
        private final boolean isPushConsumer;
        private final OptionalLong saved;

        Check(
                Losses losses,
                ClientSession session,
                PullRequest request,
                @Nullable ConsumerMember member,
                QueueId queue,
                Consumer<Outcome<PullResult>> done) {
            this.session = session;
            this.losses = losses;
            this.loss = losses.last();
            this.request = request;
            this.member = member;
            this.queue = queue;
            this.done = done;
            this.client = member == null ? Losses.ANY_CLIENT : member.clientId();
            this.isBroadcasting = member != null && member.messageModel() == MessageModel.BROADCASTING;
            this.isPushConsumer =
                    member == null ? request.commitOffset() >= 0 : member.consumeType() != ConsumeType.CONSUME_ACTIVELY;
            this.saved = isBroadcasting ? OptionalLong.empty() : offsets.get(request.group(), queue);
        }

        /**
         * Moves the consumer back if this is its first pull and the offset is unsafe. Otherwise logs the consumer's
         * resumption if that is missing, and serves the pull.
         */
        void run(Runnable serve) {
            long offset = request.queueOffset();
            Leadership.View view = leadership.current();
            if (!connectionReads.isAdmittedAfterLoss(session, request, queue, loss) || mayComeFromAbandonedSite()) {
                QueueRange range = index.range(queue);
                long safe = Math.max(range.min(), highestSafeOffset());
                if (offset > safe && !connectionReads.hasLookedUp(session, queue, offset)) {
                    moveBack(safe, range, view);
                    return;
                }
                connectionReads.admitAfterLoss(session, request, queue, loss);
                groupReads.recordServedAfterLoss(request.group(), queue, offset);
                if (expectsAbandonedSite() && isPushConsumer) {
                    groupReads.raiseFurthestAfterLoss(loss, request.group(), queue, offset);
                }
            }
            if (isCurrent(resumptionOf(client))) {
                serve.run();
            } else if (view.leading()) {
                // A full disk must not stop consumers. After a failure the next pull proposes again.
                proposer.propose(resumeCommand(0, 0), outcome -> serve.run());
            } else if (member != null && view.leaderAddress() != null) {
                done.accept(new Outcome.NotLeader<>(view.leaderAddress()));
            } else {
                serve.run();
            }
        }

        /** Whether a clustering push consumer has got further than this leader has served its consumer group. */
        private boolean mayComeFromAbandonedSite() {
            return expectsAbandonedSite()
                    && isPushConsumer
                    && !isBroadcasting
                    && leadership.current().leading()
                    && request.queueOffset() > groupReads.furthestAfterLoss(loss, request.group(), queue);
        }

        /**
         * The highest offset at which this consumer skips no message. For a clustering push consumer, that is the
         * consumer group's offset, because the lost entries may have held retries of later messages. Other consumers
         * retry nothing, so the queue's end at the loss is safe for them.
         */
        private long highestSafeOffset() {
            Resumption resumption = awaitsHeartbeat() ? null : resumptionOf(client);
            boolean mayHaveLostRetries =
                    (member == null || !isCurrent(resumption)) && isPushConsumer && !isBroadcasting;
            if (mayHaveLostRetries || mayComeFromAbandonedSite()) {
                OptionalLong start = saved.isPresent()
                        ? saved
                        : starts.afterLoss(request.group(), request.topic(), queue, /* untracked= */ true);
                if (start.isPresent()) {
                    return start.getAsLong();
                }
            }
            boolean usesSharedRecord = member == null;
            if (resumption == null && member != null && !isBroadcasting) {
                // An application that stores its own offsets comes back under a new client id after each restart.
                resumption = resumptionOf(Losses.ANY_CLIENT);
                usesSharedRecord = true;
            }
            if (usesSharedRecord
                    && expectsLateMembers(losses)
                    && isCurrent(resumption)
                    && request.queueOffset() > groupReads.furthestAfterLoss(loss, request.group(), queue)) {
                // Another client may have written the shared resumption. It proves nothing beyond the offsets that the
                // consumer group has pulled since.
                resumption = null;
            }
            long end = resumption != null && resumption.mayBeStale(request.queueOffset())
                    ? resumption.from()
                    : endAtLoss(losses, resumption, queue);
            // Before its heartbeat, a push consumer that pulls from a follower cannot be told from other kinds.
            return awaitsHeartbeat() ? saved.orElse(0) : Math.max(end, saved.orElse(0));
        }

        /** Whether the consumer will send a heartbeat, which tells its kind, and has not done so yet. */
        private boolean awaitsHeartbeat() {
            return member == null && request.fromMember();
        }

        /**
         * Answers an unsafe pull with the status that makes this kind of consumer continue at a safe offset. Only the
         * leader moves a consumer.
         */
        private void moveBack(long safe, QueueRange range, Leadership.View view) {
            if (!view.leading()) {
                done.accept(new Outcome.NotLeader<>(view.leaderAddress()));
            } else if (awaitsHeartbeat()
                    && (!isPushConsumer || saved.isEmpty() || isCurrent(resumptionOf(Losses.ANY_CLIENT)))) {
                done.accept(
                        Outcome.refused(
                                Cause.NO_SUBSCRIPTION,
                                "offset " + request.queueOffset()
                                        + " may be from before the broker group lost messages, or from a deleted topic of this name; pull again after the next heartbeat"));
            } else if (!isPushConsumer) {
                answerAfter(resumeCommand(safe, request.queueOffset()), Status.OFFSET_MOVED, safe, range);
            } else if (isBroadcasting && request.subVersion() > 0) {
                // After "offset moved", RocketMQ's broadcasting consumer reads its offset file again.
                answerAfter(resumeCommand(safe, request.queueOffset()), Status.NO_MATCH, safe, range);
            } else if (saved.isPresent()) {
                done.accept(Outcome.done(new PullResult(Status.OFFSET_MOVED, 0, safe, range, null, 0)));
            } else {
                // The consumer drops what it has prefetched, and then asks for its consumer group's offset.
                long consumed =
                        request.commitOffset() >= 0 ? request.commitOffset() : request.queueOffset() - PREFETCH_SPAN;
                long start = Math.max(range.min(), Math.min(safe, consumed));
                GroupCommand record = isBroadcasting
                        ? resumeCommand(safe, request.queueOffset())
                        : new SaveOffsets(
                                List.of(new SaveOffsets.Offset(request.group(), queue, start)), /* reset= */ false);
                answerAfter(record, Status.OFFSET_MOVED, start, range);
            }
        }

        /** Logs a command, and then tells the consumer to continue at {@code next}. */
        private void answerAfter(GroupCommand command, Status status, long next, QueueRange range) {
            groupReads.recordServedAfterLoss(request.group(), queue, next);
            proposer.propose(
                    command,
                    outcome -> done.accept(outcome.map(applied -> new PullResult(status, 0, next, range, null, 0))));
        }

        /**
         * The command that logs this client's resumption. Offsets above {@code from} and up to {@code staleUpTo} stay
         * suspect, because the client may have stored one of them.
         */
        private ResumeAfterLoss resumeCommand(long from, long staleUpTo) {
            return new ResumeAfterLoss(request.group(), client, queue, loss, from, staleUpTo);
        }

        private @Nullable Resumption resumptionOf(String clientId) {
            return losses.resumption(request.group(), queue, clientId);
        }

        private boolean isCurrent(@Nullable Resumption resumption) {
            return LossGuard.isCurrent(losses, resumption);
        }
    }

    /** Whether the client has resumed after the last loss, and not only after an earlier loss. */
    private static boolean isCurrent(Losses losses, @Nullable Resumption resumption) {
        return resumption != null && resumption.loss() == losses.last();
    }

    /** The queue's end at the first pending loss after the client's last resumption, or at its common fork. */
    private long endAtLoss(Losses losses, @Nullable Resumption resumption, QueueId queue) {
        long followed = Math.max(resumption == null ? 0 : resumption.loss(), losses.lastExpired());
        return Math.min(losses.endAfter(followed, queue), abandoned.endAfter(followed, queue));
    }
}
