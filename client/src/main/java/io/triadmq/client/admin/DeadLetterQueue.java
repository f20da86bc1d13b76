package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.deadletter.DeadLetterStates;

/**
 * A snapshot of one queue of a consumer group's dead letters, with their states. Immutable.
 *
 * <p>A dead letter is <i>open</i> until an operator resends or discards it.
 */
public final class DeadLetterQueue {
    private final QueueContent content;
    private final DeadLetterStates states;
    private final boolean tracked;

    DeadLetterQueue(QueueContent content, DeadLetterStates states, boolean tracked) {
        this.content = content;
        this.states = states;
        this.tracked = tracked;
    }

    /** Returns the queue of the dead-letter topic. */
    public MessageQueue queue() {
        return content.queue();
    }

    /** The offset of the oldest dead letter. */
    public long beginOffset() {
        return content.beginOffset();
    }

    /** The offset after the newest dead letter. */
    public long endOffset() {
        return content.endOffset();
    }

    /** Whether the broker group stores states. RocketMQ's brokers do not, and all their dead letters are open. */
    public boolean isTracked() {
        return tracked;
    }

    /** Returns the state of the dead letter at this offset. */
    public DeadLetterState stateAt(long offset) {
        return states.of(offset);
    }

    /** The offset of the oldest open dead letter; {@link #endOffset} if there is none. */
    public long firstOpenOffset() {
        return states.firstOpen(beginOffset(), endOffset()).orElse(endOffset());
    }

    /** Counts the dead letters in this state. */
    public long count(DeadLetterState state) {
        return count(state, endOffset());
    }

    /** Counts only the dead letters before an offset. */
    public long count(DeadLetterState state, long beforeOffset) {
        return states.count(state, beginOffset(), Math.min(beforeOffset, endOffset()));
    }
}
