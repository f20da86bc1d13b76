package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.service.messaging.pull.ReadDecision.Action;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Decides each read of a pull: serve up to an offset, wait, ask the leader, or move the consumer. A pull reads again
 * after each wait, and every read begins at {@link #decide}, on whichever thread it runs. {@link PullProcessor} carries
 * the decision out.
 *
 * <p>A consumer that gets "offset moved" overwrites the offset that its consumer group has saved. So only the leader
 * gives that result, and for an offset beyond the queue's end only after a Raft read.
 *
 * <p>Thread-safe; never blocks.
 *
 * <p>A pull beyond the end of a queue continues at its consumer group's offset, or else at the beginning. RocketMQ
 * continues at the end. But the consumer has read messages that no longer exist, so it may have missed those that do.
 *
 * <p>A {@code DefaultLitePullConsumer} with a filter commits the offset after the last message that {@code poll}
 * returned. Filtered messages after that count as backlog, and are retained, until another message matches. Push
 * consumers move past them after an empty long poll, about 20 s.
 */
public final class ReadRules {
    /**
     * The most messages by which a healthy follower lags. A pull that is further ahead goes to the leader instead of
     * waiting.
     */
    private static final long MAX_FOLLOWER_LAG = 10_000;

    private final Leadership leadership;
    private final OrderBarriers barriers;
    private final ReadConfirmation confirmation;
    private final BiFunction<String, QueueId, OptionalLong> saved;
    private final BooleanSupplier survivorMode;

    /**
     * @param saved the offset of a consumer group in a queue
     * @param survivorMode whether this node lets new consumer groups start although it does not lead
     */
    public ReadRules(
            Leadership leadership,
            OrderBarriers barriers,
            ReadConfirmation confirmation,
            BiFunction<String, QueueId, OptionalLong> saved,
            BooleanSupplier survivorMode) {
        this.leadership = leadership;
        this.barriers = barriers;
        this.confirmation = confirmation;
        this.saved = saved;
        this.survivorMode = survivorMode;
    }

    /**
     * @param range read before this call. A barrier or a wider subscription is known before any message that it protects, so
     *     the decision holds for all messages of that range, and for no later one
     */
    ReadDecision decide(Pull pull, QueueRange range) {
        long offset = pull.offset();
        // The barriers come first, because they also record the pulls outside the queue.
        long limit = pull.gate().needsLeader() ? 0 : barriers.limitFor(pull);
        if (offset > range.next()) {
            return beyondEnd(offset - range.next());
        }
        if (offset < range.min()) {
            return belowBegin(pull, range);
        }
        if (offset >= limit) {
            return hold(offset < range.next() && barriers.isProvisional(pull.consumerGroup(), pull.queue()));
        }
        if (offset == range.next()) {
            return ReadDecision.WAIT;
        }
        if (!pull.isConfirmed() && confirmation.isNeeded(pull)) {
            return ReadDecision.CONFIRM_READ;
        }
        return limit == OrderBarriers.UNLIMITED ? ReadDecision.SERVE_ALL : new ReadDecision(Action.SERVE, limit);
    }

    /** A follower may be behind, so it waits for the messages, unless it lacks too many. */
    private ReadDecision beyondEnd(long distance) {
        Leadership.View view = leadership.current();
        if (view.leading()) {
            return ReadDecision.CONFIRM_END;
        }
        return distance > MAX_FOLLOWER_LAG && view.leaderAddress() != null
                ? ReadDecision.ASK_LEADER
                : ReadDecision.WAIT;
    }

    /** The leader may still have the messages that a follower has deleted. */
    private ReadDecision belowBegin(Pull pull, QueueRange range) {
        if (leadership.current().leading()) {
            return new ReadDecision(Action.MOVE, range.min());
        }
        // RocketMQ's consumers ask for the oldest message by offset 0. "Offset moved" would make them save, and start
        // over.
        boolean startsOnSurvivor = survivorMode.getAsBoolean()
                && pull.offset() == 0
                && saved.apply(pull.consumerGroup(), pull.queue()).isEmpty();
        return startsOnSurvivor ? new ReadDecision(Action.SKIP, range.min()) : ReadDecision.ASK_LEADER;
    }

    /**
     * Decides for a pull that must not get its next message. The leader opens barriers and gates, so it must see the
     * consumers that wait.
     *
     * @param isTemporary whether the wait ends without any action of the consumer
     */
    ReadDecision hold(boolean isTemporary) {
        Leadership.View view = leadership.current();
        if (!view.leading() && view.leaderAddress() != null) {
            return ReadDecision.ASK_LEADER;
        }
        return isTemporary ? ReadDecision.HOLD_AND_RETRY : ReadDecision.HOLD;
    }

    /** See {@link ReadConfirmation#confirm}. May read from disk. */
    CompletableFuture<Boolean> confirm(Pull pull) {
        return confirmation.confirm(pull);
    }

    /**
     * Returns the offset for a consumer that is beyond the queue's confirmed end. Its topic was deleted and created again,
     * or the log lost its end while its format could not record that (below feature level 4). The saved offset is valid for
     * this log in both cases.
     */
    long lastKnownOffset(Pull pull, QueueRange range) {
        long offset = saved.apply(pull.consumerGroup(), pull.queue()).orElse(range.min());
        return offset >= range.min() && offset <= range.next() ? offset : range.min();
    }
}
