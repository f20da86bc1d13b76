package io.triadmq.broker.service.messaging.stale;

import static io.triadmq.broker.store.model.BroadcastPosition.OF_GROUP;
import static io.triadmq.broker.store.model.BroadcastPosition.UNKNOWN_TOPIC;

import io.triadmq.broker.service.messaging.consume.ConnectionReads;
import io.triadmq.broker.service.messaging.consume.PullRequest;
import io.triadmq.broker.service.messaging.consume.PullResult;
import io.triadmq.broker.service.messaging.consume.ReaderKey;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.MarkBroadcaster;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.BroadcastPosition;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps RocketMQ's broadcasting consumers from pulling at an offset from an earlier topic of the same name. A stale
 * consumer is moved to the queue's start.
 *
 * <p>Such a consumer keeps its offsets in a local file, which does not say which topic they belong to. So the leader
 * logs the topic's id at a consumer's first pull, and the guard checks the first pull of a queue on each connection.
 * The records never expire by age, because a consumer may return at any time. There are three kinds of {@link
 * BroadcastPosition} record:
 *
 * <ul>
 *   <li>Per consumer group and topic name: the first topic that any broadcasting consumer of the consumer group has
 *       read.
 *   <li>Per consumer: the first topic that this consumer has read.
 *   <li>Per consumer and queue: the later topic to whose start the consumer was moved, and the stale offset that it
 *       had.
 * </ul>
 *
 * <p>A consumer without a record may be new, may come from a wiped store, or may have lost its record to the table's
 * size limit. If the last two are possible, the consumer must begin each queue at the queue's start, or at an offset
 * that it has looked up. Otherwise the guard trusts the consumer, because some clients keep their offsets under a new
 * client id after each restart. Runs on every node. Thread-safe; never blocks.
 *
 * <p>A wipe is a restart of the broker group with empty stores.
 */
final class BroadcastGuard {
    /** How far a consumer's file may be behind its pulls: RocketMQ's default {@code consumeConcurrentlyMaxSpan}, and one response. */
    private static final long FILE_LAG = 2_000 + 1_024;

    /**
     * Stands in for the client id of a reader that started at a safe offset before its heartbeat, or before the log
     * could record the reader.
     */
    private static final String UNRECORDED = "";

    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Leadership leadership;
    private final Losses losses;
    private final CommandProposer proposer;
    private final ConnectionReads connectionReads;

    BroadcastGuard(
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Leadership leadership,
            Losses losses,
            ConnectionReads connectionReads,
            CommandProposer proposer) {
        this.connectionReads = connectionReads;
        this.index = index;
        this.offsets = offsets;
        this.leadership = leadership;
        this.losses = losses;
        this.proposer = proposer;
    }

    /**
     * Either runs {@code serve}, or answers {@code done} without messages.
     *
     * @param member null before the consumer's heartbeat
     */
    void admitPull(
            ClientSession session,
            PullRequest request,
            @Nullable ConsumerMember member,
            QueueId queue,
            Consumer<Outcome<PullResult>> done,
            Runnable serve) {
        if (member == null && mayBeStaleMember(request, queue)) {
            done.accept(Outcome.refused(
                    Cause.NO_SUBSCRIPTION,
                    "offset " + request.queueOffset()
                            + " may be from a deleted topic of this name; pull again after the next heartbeat"));
        } else if (member != null && member.messageModel() != MessageModel.BROADCASTING) {
            serve.run();
        } else if (member == null) {
            if (mayBroadcast(request) && startsAtSafeOffset(session, request, queue, /* seeks= */ false)) {
                connectionReads.admitBroadcaster(session, request.group(), queue, UNRECORDED);
            }
            serve.run();
        } else if (connectionReads.isAdmittedBroadcaster(session, request.group(), queue, member.clientId())) {
            serve.run();
        } else {
            check(session, request, member, queue, done, serve);
        }
    }

    /**
     * Whether the pull is at the queue's start, or at an offset that the client has looked up.
     *
     * @param seeks true for a pull consumer, which looks up the queue's bounds and then seeks to any offset between
     *     them
     */
    private boolean startsAtSafeOffset(ClientSession session, PullRequest request, QueueId queue, boolean seeks) {
        return request.queueOffset() <= index.range(queue).min()
                || (seeks
                        ? connectionReads.hostHasLookedUpAny(session, queue)
                        : connectionReads.hostHasLookedUp(session, queue, request.queueOffset()));
    }

    private static boolean mayBroadcast(PullRequest request) {
        return request.commitOffset() < 0 && (request.fromMember() || request.subVersion() > 0);
    }

    /**
     * Whether a pull must wait for its consumer's heartbeat, because broadcasting consumers of this consumer group have
     * read an earlier topic.
     */
    private boolean mayBeStaleMember(PullRequest request, QueueId queue) {
        if (!mayBroadcast(request)) {
            return false;
        }
        BroadcastPosition first = offsets.broadcastPosition(ReaderKey.ofGroup(request.group(), request.topic()));
        return first != null
                && first.topicId() != queue.topicId()
                && request.queueOffset() > index.range(queue).min();
    }

    /** Checks a consumer's first pull of a queue on a connection. */
    private void check(
            ClientSession session,
            PullRequest request,
            ConsumerMember member,
            QueueId queue,
            Consumer<Outcome<PullResult>> done,
            Runnable serve) {
        boolean seeks = member.consumeType() == ConsumeType.CONSUME_ACTIVELY;
        boolean safeStart = startsAtSafeOffset(session, request, queue, seeks)
                || connectionReads.isAdmittedBroadcaster(session, request.group(), queue, UNRECORDED);
        // After "offset moved", RocketMQ's push consumer would read its offset file again.
        boolean isPushConsumer = !seeks && request.subVersion() > 0;
        PullResult.Status moved = isPushConsumer ? PullResult.Status.NO_MATCH : PullResult.Status.OFFSET_MOVED;

        int topicId = queue.topicId();
        long offset = request.queueOffset();
        long ofQueue = ReaderKey.ofQueue(request.group(), request.topic(), member.clientId(), queue.number());
        long ofMember = ReaderKey.ofMember(request.group(), request.topic(), member.clientId());
        long ofGroup = ReaderKey.ofGroup(request.group(), request.topic());
        BroadcastPosition group = offsets.broadcastPosition(ofGroup);
        BroadcastPosition afterMove = offsets.broadcastPosition(ofQueue);
        BroadcastPosition known = afterMove != null ? afterMove : offsets.broadcastPosition(ofMember);
        List<GroupCommand> records = new ArrayList<>();
        if (known == null) {
            known = new BroadcastPosition(trustsNewMembers(group, topicId) ? topicId : UNKNOWN_TOPIC, 0, 0);
            records.add(new MarkBroadcaster(ofMember, known.topicId(), 0, 0));
        }
        QueueRange range = index.range(queue);
        boolean fromUnknownTopic = known.topicId() == UNKNOWN_TOPIC;
        boolean fromEarlierTopic = known.topicId() != topicId
                || isJustBelow(offset, known.lastStale())
                || isJustBelow(offset, known.highestStale());
        boolean stale = fromUnknownTopic ? !safeStart : offset > range.min() && fromEarlierTopic;
        if (known.topicId() != topicId) {
            long staleOffset = fromUnknownTopic && safeStart ? 0 : offset;
            records.add(
                    new MarkBroadcaster(ofQueue, topicId, staleOffset, Math.max(staleOffset, known.highestStale())));
        }
        if (group == null || (fromUnknownTopic && stale && group.topicId() == topicId)) {
            records.add(new MarkBroadcaster(ofGroup, fromUnknownTopic && stale ? UNKNOWN_TOPIC : topicId, OF_GROUP, 0));
        }
        Runnable answer = () -> {
            if (stale) {
                done.accept(Outcome.done(new PullResult(moved, 0, range.min(), range, null, 0)));
            } else {
                connectionReads.admitBroadcaster(session, request.group(), queue, member.clientId());
                serve.run();
            }
        };
        Leadership.View view = leadership.current();
        if (records.isEmpty()) {
            answer.run();
        } else if (view.leading()) {
            // Answer even if the proposal fails, because a full disk must not stop consumers. The next connection is
            // then checked in the same way.
            proposer.propose(new GroupCommand.Together(records), outcome -> answer.run());
        } else if (!stale && view.leaderAddress() == null) {
            // Only this connection can show that the next pull follows a safe start. Forwarded pulls share theirs.
            if (safeStart && !request.forwarded()) {
                connectionReads.admitBroadcaster(session, request.group(), queue, UNRECORDED);
            }
            serve.run();
        } else {
            done.accept(new Outcome.NotLeader<>(view.leaderAddress()));
        }
    }

    /** Whether a consumer without a record is presumed to hold offsets of the current topic. */
    private boolean trustsNewMembers(@Nullable BroadcastPosition group, int topicId) {
        if (losses.hasWipeWithin(Losses.TRACKED)) {
            return false;
        }
        return group == null
                ? !offsets.recordsAllBroadcasts(topicId)
                : group.topicId() == topicId
                        || (group.topicId() != UNKNOWN_TOPIC && !offsets.mayHaveForgottenBroadcasters());
    }

    /**
     * Whether an offset may come from a file that still holds this stale offset. RocketMQ's client never lowers the
     * offset in its file.
     */
    private static boolean isJustBelow(long offset, long stale) {
        return offset <= stale && offset >= stale - FILE_LAG;
    }
}
