package io.triadmq.broker.service.messaging.stale;

import io.triadmq.broker.service.messaging.consume.ConnectionReads;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.start.StartChooser;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.TopicEpochs;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the offset in a pull or a commit is stale, and moves the consumer if it is. A queue reuses its
 * offsets after a loss (the log has lost its end, as in a restore), after a wipe (a restart with empty stores), and
 * when its topic is deleted and created again. A consumer that kept its old offset would skip new messages.
 *
 * <p>TriadMQ's client is <em>tracked</em>: each request has the number of the last loss or offset reset that it has
 * followed, and the topic's epoch, which tells topics of the same name apart. RocketMQ's clients are
 * <em>untracked</em>, and send only the offset. The package comment has a table of all cases.
 *
 * <p>Runs on every node. A follower may be behind, so it leaves a move that needs current state to the leader, by
 * answering {@link Outcome.NotLeader}. Thread-safe; never blocks.
 */
public final class StaleOffsetGuard {
    private static final String MOVING_BACK =
            "both sites had taken over, and the leader is moving the consumer groups back";

    /**
     * Serves a pull whose offset has passed all checks. The method receives the whole pull, so that one instance serves all pulls.
     *
     * @param <F> the pull's message filter, which the guard only passes on
     */
    public interface PullReader<F> {
        /** @param pendingReset the offset of a reset that no consumer has followed yet; empty if there is none */
        void read(
                ClientSession session,
                PullRequest request,
                @Nullable ConsumerMember member,
                QueueId queue,
                F filter,
                OptionalLong pendingReset,
                Consumer<Outcome<PullResult>> done);
    }

    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Losses losses;
    private final AbandonedHistories abandoned;
    private final TopicEpochs epochs;
    private final Leadership leadership;
    private final GroupDirectory directory;
    private final BooleanSupplier mayHoldReplacedTopic;
    private final NumberedOffsetGuard numberedGuard;
    private final BroadcastGuard broadcastGuard;
    private final LossGuard lossGuard;
    private final UnrecordedWipeGuard wipeGuard;

    /**
     * @param hasHeartbeat whether a client has sent a heartbeat on a session
     * @param mayHoldReplacedTopic whether this node may have missed the deletion of a topic that was created again
     */
    public StaleOffsetGuard(
            GroupTable groups,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Losses losses,
            AbandonedHistories abandoned,
            TopicEpochs epochs,
            Leadership leadership,
            GroupDirectory directory,
            Predicate<ClientSession> hasHeartbeat,
            YoungQueues young,
            StartChooser starts,
            GroupReads groupReads,
            ConnectionReads connectionReads,
            CommandProposer proposer,
            BooleanSupplier mayHoldReplacedTopic) {
        this.index = index;
        this.offsets = offsets;
        this.losses = losses;
        this.abandoned = abandoned;
        this.epochs = epochs;
        this.leadership = leadership;
        this.directory = directory;
        this.mayHoldReplacedTopic = mayHoldReplacedTopic;
        this.numberedGuard = new NumberedOffsetGuard(index, offsets, losses, abandoned, starts, hasHeartbeat);
        this.broadcastGuard = new BroadcastGuard(index, offsets, leadership, losses, connectionReads, proposer);
        this.lossGuard = new LossGuard(
                index, offsets, leadership, losses, abandoned, groupReads, connectionReads, starts, proposer);
        this.wipeGuard = new UnrecordedWipeGuard(
                groups, index, offsets, leadership, young, groupReads, connectionReads, proposer);
    }

    /** The epoch that a response names to TriadMQ's client; null if there is no such topic. See {@link TopicEpochs}. */
    public @Nullable String epochOf(String topic) {
        return epochs.of(topic);
    }

    /**
     * Whether a follower must forward a pull, because the client knows the topic by another epoch. Either side may be out of date,
     * and only the leader can tell which.
     *
     * @param epoch null if the request names none
     */
    public boolean needsLeader(String topic, @Nullable String epoch) {
        return epoch != null && !leadership.current().leading() && !epoch.equals(epochOf(topic));
    }

    /**
     * Checks the offset of a pull. Either passes the pull to {@code reader}, or answers {@code done} without messages.
     *
     * @param member the consumer on this session; null before its heartbeat, and for a forwarded pull
     */
    public <F> void admitPull(
            ClientSession session,
            PullRequest request,
            @Nullable ConsumerMember member,
            QueueId queue,
            F filter,
            PullReader<F> reader,
            Consumer<Outcome<PullResult>> done) {
        long lastLoss = losses.last();
        long lastReset = offsets.lastReset(request.group(), queue);
        OptionalLong pendingReset = offsets.resetTo(request.group(), queue);
        Consumer<Outcome<PullResult>> answer = unlessMovedSince(lastLoss, lastReset, request, queue, done);
        if (!abandoned.isSettled() && leadership.current().leading()) {
            done.accept(Outcome.refused(Cause.NOT_READY, MOVING_BACK));
        } else if (numberedGuard.missedLoss(request, lastLoss, lastReset)) {
            done.accept(ifLeading(numberedGuard.moveAfterLoss(session, request, queue, lastLoss)));
        } else if (numberedGuard.missedReset(request, lastReset, pendingReset)) {
            done.accept(ifLeading(numberedGuard.moveAfterReset(request.group(), queue, lastReset)));
        } else if (request.follows() == PullRequest.ASKS) {
            done.accept(withoutMoving(PullResult.Status.NUMBER_ONLY, request, queue, lastReset));
        } else if (NumberedOffsetGuard.followedNumber(request) >= 0) {
            reader.read(session, request, member, queue, filter, pendingReset, answer);
        } else {
            Consumer<Consumer<Outcome<PullResult>>> serve = callback ->
                    reader.read(session, request, member, queue, filter, pendingReset, keepOnLeader(request, callback));
            admitUntrackedPull(session, request, member, queue, answer, serve);
        }
    }

    /**
     * Checks a pull of RocketMQ's client for a recreated topic, a pending loss, or an unrecorded wipe. Either runs
     * {@code serve} with the callback for the pull's result, or answers {@code done}.
     */
    private void admitUntrackedPull(
            ClientSession session,
            PullRequest request,
            @Nullable ConsumerMember localMember,
            QueueId queue,
            Consumer<Outcome<PullResult>> done,
            Consumer<Consumer<Outcome<PullResult>>> serve) {
        Leadership.View view = leadership.current();
        if (!view.leading() && mayHoldReplacedTopic.getAsBoolean()) {
            done.accept(new Outcome.NotLeader<>(view.leaderAddress()));
            return;
        }
        ConsumerMember member =
                request.forwarded() ? directory.member(request.group(), request.savedBy()) : localMember;
        broadcastGuard.admitPull(session, request, member, queue, done, () -> {
            if (hasPendingLoss(request.group(), request.topic(), queue)) {
                lossGuard.admitPull(session, request, member, queue, done, serve);
            } else {
                wipeGuard.admitPull(session, request, member, queue, done, () -> serve.accept(done));
            }
        });
    }

    /**
     * Directs an untracked consumer's next pull to the leader if the topic was created again. A follower that is behind may still have
     * the deleted topic, and the consumer could not tell. The same holds while {@link LossGuard} compares each pull with the leader's
     * earlier responses.
     */
    private Consumer<Outcome<PullResult>> keepOnLeader(PullRequest request, Consumer<Outcome<PullResult>> done) {
        boolean needsLeader = losses.isReused(request.topic()) || lossGuard.expectsAbandonedSite();
        return needsLeader && leadership.current().leading()
                ? outcome -> done.accept(outcome.map(PullResult::withNextPullOnLeader))
                : done;
    }

    /**
     * Drops the result of a long poll that has outlasted a loss or a reset, because its offset was not checked against that event.
     * The consumer's next pull gets the new offset, from which it would read the same messages again.
     */
    private Consumer<Outcome<PullResult>> unlessMovedSince(
            long loss, long reset, PullRequest request, QueueId queue, Consumer<Outcome<PullResult>> done) {
        return outcome -> {
            boolean current = losses.last() == loss && offsets.lastReset(request.group(), queue) == reset;
            done.accept(current ? outcome : withoutMoving(PullResult.Status.NO_NEW_MESSAGE, request, queue, 0));
        };
    }

    /** The result that makes a consumer send the same pull to the leader at once. */
    public PullResult pullAgainOnLeader(PullRequest request, QueueId queue) {
        return new PullResult(PullResult.Status.NO_MATCH, 0, request.queueOffset(), index.range(queue), null, 0);
    }

    private Outcome<PullResult> withoutMoving(
            PullResult.Status status, PullRequest request, QueueId queue, long number) {
        return Outcome.done(new PullResult(status, 0, request.queueOffset(), index.range(queue), null, number));
    }

    private Outcome<PullResult> ifLeading(Outcome<PullResult> outcome) {
        Leadership.View view = leadership.current();
        return view.leading() ? outcome : new Outcome.NotLeader<>(view.leaderAddress());
    }

    /**
     * Whether an untracked client of this consumer group may hold a stale offset in a queue. That is so after a loss, a recorded wipe,
     * or the new creation of a topic that the consumer group had read, until the consumer group has passed that event.
     */
    public boolean hasPendingLoss(String group, String topic, QueueId queue) {
        return lossGuard.isPending(group, topic, queue);
    }

    /**
     * The highest offset at which a consumer can continue from a position that its application has stored, without skipping a message.
     * Call it after a Raft read.
     *
     * @param followedNumber the last loss or reset that the position follows
     * @param epoch null if the position names none
     * @return {@link Long#MAX_VALUE} if the queue has reused no offset since
     */
    public Outcome<Long> validUpTo(String topic, QueueId queue, long followedNumber, @Nullable String epoch) {
        if (!abandoned.isSettled()) {
            return Outcome.refused(Cause.NOT_READY, MOVING_BACK);
        }
        boolean ofAnotherQueue = isForeign(followedNumber)
                || isOfEarlierTopic(topic, epoch, followedNumber)
                || (epoch != null && !epoch.startsWith(queue.topicId() + "@"));
        long end = ofAnotherQueue ? 0 : numberedGuard.validUpTo(followedNumber, queue);
        return Outcome.done(Math.max(end, index.range(queue).min()));
    }

    /**
     * Whether a commit of TriadMQ's client belongs to an earlier topic of this name, and must be ignored. A restore changes the epoch
     * too, but {@link #admitTrackedCommit} decides about a commit from before a loss.
     *
     * @param followedNumber the last loss or reset that the commit names
     */
    public boolean isOfEarlierTopic(String topic, @Nullable String epoch, long followedNumber) {
        String current = epochs.of(topic);
        return epoch != null && current != null && !epoch.equals(current) && followedNumber >= losses.last();
    }

    /** Whether a commit's number may come from another history. Apply only compares numbers, so it would trust a higher one. */
    public boolean isForeign(long followedNumber) {
        return numberedGuard.isForeign(followedNumber);
    }

    /**
     * Returns the offset to save for a commit of TriadMQ's client. If the commit is from before a loss that took the consumer group's
     * offset, the result is from {@link StartChooser#afterLoss}. Apply ignores any other commit with an old number.
     */
    public long admitTrackedCommit(String topic, SaveOffsets.Offset commit) {
        return numberedGuard.admitCommit(topic, commit);
    }

    /**
     * Returns the offset to save for a commit of RocketMQ's client.
     *
     * @param oneWay whether the request expects no response. Push consumers send such commits even before their first heartbeat
     * @throws RefusedException if the offset may be stale
     */
    public long admitUntrackedCommit(String topic, SaveOffsets.Offset commit, boolean oneWay) {
        if (!hasPendingLoss(commit.group(), topic, commit.queue())) {
            wipeGuard.recordCommit(commit.group(), commit.queue(), commit.offset());
            return commit.offset();
        }
        return lossGuard
                .admitCommit(topic, commit, oneWay)
                .orElseThrow(
                        () -> new RefusedException(
                                Cause.INVALID_PARAMETER,
                                "not saved: offset " + commit.offset()
                                        + " may be from before the broker group lost messages, or from a deleted topic of this name; pull from the queue first"));
    }

    /** Records that a consumer has asked for its consumer group's offset, so the consumer group did not bring one from elsewhere. */
    public void recordOffsetQuery(String group, QueueId queue) {
        wipeGuard.recordOffsetQuery(group, queue);
    }
}
