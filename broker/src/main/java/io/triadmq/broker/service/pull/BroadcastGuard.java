package io.triadmq.broker.service.pull;

import io.triadmq.broker.service.group.ClientSession;
import io.triadmq.broker.service.group.ConsumerMember;
import io.triadmq.broker.service.group.GroupDirectory;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.MarkBroadcaster;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.BroadcastPosition;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.env.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps RocketMQ's broadcasting consumers from pulling at an offset that they reached in an earlier topic of the same name.
 *
 * <p>Their requests and files do not say which topic an offset belongs to, so the log records it at a consumer's first pull. The guard
 * checks the first pull of a queue on each connection. Every doubt ends in duplicates. Runs on every node. Thread-safe, never blocks.
 *
 * <table>
 *   <caption>The rows</caption>
 *   <tr><td>consumer group and topic name<td>the first topic that any broadcasting member has read
 *   <tr><td>with the client id<td>the first topic that this member has read
 *   <tr><td>with the queue number too<td>the later topic to whose start the member was moved
 * </table>
 */
final class BroadcastGuard {
    /** How far a consumer's file may be behind its pulls: RocketMQ's default {@code consumeConcurrentlyMaxSpan}, and one response. */
    private static final long FILE_LAG = 2_000 + 1_024;

    /** At the limit the set is emptied, and the log's rows decide again. */
    private final int maxAdmitted = Environment.current().tableSize(100_000, 160);

    private static final int ALL_QUEUES = -1;

    private record Reader(StaleOffsetGuard.SessionId session, String clientId, String group, QueueId queue) {}

    private final ReplicaState state;
    private final GroupDirectory directory;
    private final CommandProposer proposer;
    private final Set<Reader> admitted = ConcurrentHashMap.newKeySet();

    BroadcastGuard(ReplicaState state, GroupDirectory directory, CommandProposer proposer) {
        this.state = state;
        this.directory = directory;
        this.proposer = proposer;
    }

    /**
     * Either runs {@code serve}, or answers {@code done} itself.
     *
     * @param local the member on this session; null before its heartbeat, and for a forwarded pull
     */
    void admitPull(
            ClientSession session,
            PullRequest request,
            @Nullable ConsumerMember local,
            QueueId queue,
            Consumer<Outcome<PullResult>> done,
            Runnable serve) {
        ConsumerMember member = request.forwarded() ? directory.member(request.group(), request.savedBy()) : local;
        if (member == null && mayBeStaleMember(request, queue)) {
            done.accept(Outcome.refused(
                    Cause.NO_SUBSCRIPTION,
                    "offset " + request.queueOffset()
                            + " may be from a deleted topic of this name; pull again after the next heartbeat"));
        } else if (member == null
                || member.messageModel() != MessageModel.BROADCASTING
                || !state.featureLevel().allows(Feature.BROADCAST_POSITIONS)) {
            serve.run();
        } else {
            Reader reader =
                    new Reader(StaleOffsetGuard.SessionId.of(session), member.clientId(), request.group(), queue);
            if (admitted.contains(reader)) {
                serve.run();
            } else {
                // After "offset moved", RocketMQ's push consumer would read its offset file again.
                boolean pushes = member.consumeType() != ConsumeType.CONSUME_ACTIVELY && request.subVersion() > 0;
                check(
                        reader,
                        request,
                        pushes ? PullResult.Status.NO_MATCH : PullResult.Status.OFFSET_MOVED,
                        done,
                        serve);
            }
        }
    }

    private boolean mayBeStaleMember(PullRequest request, QueueId queue) {
        if (request.commitOffset() >= 0 || !(request.fromMember() || request.subVersion() > 0)) {
            return false;
        }
        BroadcastPosition first = state.offsets().broadcastPosition(key(request, "", ALL_QUEUES));
        return first != null
                && first.topicId() != queue.topicId()
                && request.queueOffset() > state.index().range(queue).min();
    }

    private void check(
            Reader reader,
            PullRequest request,
            PullResult.Status moved,
            Consumer<Outcome<PullResult>> done,
            Runnable serve) {
        int topicId = reader.queue.topicId();
        long offset = request.queueOffset();
        long ofQueue = key(request, reader.clientId, reader.queue.number());
        long ofTopic = key(request, reader.clientId, ALL_QUEUES);
        BroadcastPosition later = state.offsets().broadcastPosition(ofQueue);
        BroadcastPosition known = later != null ? later : state.offsets().broadcastPosition(ofTopic);
        List<GroupCommand> marks = new ArrayList<>();
        if (known == null) {
            for (long key : List.of(ofTopic, key(request, "", ALL_QUEUES))) {
                if (state.offsets().broadcastPosition(key) == null) {
                    marks.add(new MarkBroadcaster(key, topicId, 0, 0));
                }
            }
        } else if (known.topicId() != topicId) {
            marks.add(new MarkBroadcaster(ofQueue, topicId, offset, Math.max(offset, known.highestStale())));
        }
        QueueRange range = state.index().range(reader.queue);
        boolean stale = known != null
                && offset > range.min()
                && (known.topicId() != topicId
                        || isJustBelow(offset, known.lastStale())
                        || isJustBelow(offset, known.highestStale()));
        Runnable answer = () -> {
            if (stale) {
                done.accept(Outcome.done(new PullResult(moved, 0, range.min(), range, null, 0)));
            } else {
                if (admitted.size() >= maxAdmitted) {
                    admitted.clear();
                }
                admitted.add(reader);
                serve.run();
            }
        };
        Leadership.View view = state.leadership().current();
        if (marks.isEmpty()) {
            answer.run();
        } else if (view.leading()) {
            // A full disk must not stop consumers. Without the rows, the next connection is checked in the same way.
            proposer.propose(new GroupCommand.Together(marks), outcome -> answer.run());
        } else if (known == null && view.leaderAddress() == null) {
            serve.run();
        } else {
            done.accept(new Outcome.NotLeader<>(view.leaderAddress()));
        }
    }

    private static boolean isJustBelow(long offset, long stale) {
        return offset <= stale && offset >= stale - FILE_LAG;
    }

    /** FNV-1a of the names. Rows store it, so it must not change. */
    private static long key(PullRequest request, String clientId, int queue) {
        return String.join("\n", request.group(), request.topic(), clientId, Integer.toString(queue))
                .chars()
                .asLongStream()
                .reduce(0xcbf29ce484222325L, (hash, character) -> (hash ^ character) * 0x100000001b3L);
    }
}
