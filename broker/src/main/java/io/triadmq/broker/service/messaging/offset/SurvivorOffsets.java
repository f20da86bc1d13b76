package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.start.StartChooser;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.body.ConsumeFromWhere;
import java.util.Optional;

/**
 * Looks up offsets on a node whose broker group has no leader. The node may be behind, so it reports {@link
 * Outcome.NotLeader} for every answer that could make a consumer skip messages, and for every refusal.
 *
 * <p>The end of a queue is never given: RocketMQ's older consumers take a failed offset query for "no offset", and
 * would continue there. Thread-safe; reads from disk.
 *
 * <p>Such a node is called a survivor. It keeps serving reads until a majority is back.
 *
 * <p>A consumer starts at the last saved offset that the survivor has applied. A new consumer group that starts at the
 * first message reads from there. One that starts at the end or at a time waits for a leader.
 * {@code PullConsumer.committed} and {@code endOffset} fail, and never return a stale value.
 *
 * <p>Of RocketMQ's calls, {@code fetchConsumeOffset} returns the last saved offset, which may be stale, while
 * {@code maxOffset} fails, and so does the {@code seek} of a {@code DefaultLitePullConsumer}. RocketMQ's consumers find
 * a survivor at their next route poll, and new ones get queues at the first rebalance that is at least 4 s after the
 * leader was lost.
 *
 * <p>No offset is saved without a leader. A consumer that keeps its queues gets no duplicates, and commits its position
 * when a leader is back. After each restart or reassignment, the survivor redelivers everything since the last applied
 * commit. A queue is also reassigned if its consumer reaches another broker group but not the survivor. If the survivor
 * missed an offset reset, consumers start at the older offset: TriadMQ's consumers apply the reset when a leader is
 * back, and for RocketMQ's the operator must run it again. The next leader may take a RocketMQ pull consumer's stale
 * offset for a seek and save it, which skips nothing.
 */
public final class SurvivorOffsets {

    private final OffsetQueries queries;
    private final StartChooser starts;
    private final QueueOffsets queues;

    public SurvivorOffsets(OffsetQueries queries, StartChooser starts, QueueOffsets queues) {
        this.queries = queries;
        this.starts = starts;
        this.queues = queues;
    }

    /** The last saved offset that this node has applied. "No offset" is safe only for a member that then reads everything. */
    public Outcome<Optional<OffsetQueries.SavedOffset>> saved(OffsetQueries.Query query) {
        ConsumeFromWhere start = starts.configuredStart(query.group(), query.clientId());
        boolean wouldSkip = start != null && start != ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET;
        return unlessRefused(queries.read(query)
                .then(saved -> saved.isEmpty() && wouldSkip ? new Outcome.NotLeader<>(null) : Outcome.done(saved)));
    }

    public Outcome<Long> minOffset(String topic, int queueId) {
        return unlessRefused(queues.minOffset(topic, queueId));
    }

    /** See {@link QueueOffsets#searchOffset}. The result is certain when this node has a message from after the time. */
    private Outcome<Long> searchOffset(String topic, int queueId, long timeMillis, boolean upper) {
        return unlessRefused(queues.searchOffset(topic, queueId, timeMillis, upper)
                .then(found -> queues.maxOffset(topic, queueId)
                        .then(end -> found + (upper ? 1 : 0) < end
                                ? Outcome.done(found)
                                : new Outcome.NotLeader<Long>(null))));
    }

    /**
     * A search that may set a consumer's start. Its consumer group may have an earlier offset that this node lacks, so only the
     * queue's first offset is given.
     */
    public Outcome<Long> searchStart(String topic, int queueId, long timeMillis, boolean upper) {
        return searchOffset(topic, queueId, timeMillis, upper)
                .then(found -> minOffset(topic, queueId)
                        .then(min -> found <= min ? Outcome.done(found) : new Outcome.NotLeader<Long>(null)));
    }

    private static <T> Outcome<T> unlessRefused(Outcome<T> outcome) {
        return outcome instanceof Outcome.Done ? outcome : new Outcome.NotLeader<>(null);
    }
}
