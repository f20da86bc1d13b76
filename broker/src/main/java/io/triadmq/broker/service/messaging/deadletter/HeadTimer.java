package io.triadmq.broker.service.messaging.deadletter;

import org.jspecify.annotations.Nullable;

/**
 * Measures how long the listener of RocketMQ's orderly consumer has held up a queue whose consumer offset does not move.
 *
 * <p>That consumer keeps a thread on one queue for up to 60 s. With a backlog in more queues than it has threads, the other queues wait
 * for their turn. This wait does not count, because the listener has not seen their first messages. Thread-safe.
 */
final class HeadTimer {
    private MemberCalls.@Nullable Head previous;

    /** Whether the listener has got the queue's first message. */
    private boolean delivered;

    /** The part of the offset's standstill that the first message has not caused. */
    private long excusedSeconds;

    /**
     * Records the consumer's latest answer, and returns for how many seconds the first message has held up the queue.
     *
     * @param busy whether the consumer runs a listener call in any queue; an idle consumer keeps no message waiting for a thread
     * @param unmovedSeconds how long the consumer offset has not moved
     */
    synchronized long update(MemberCalls.Head head, boolean busy, long unmovedSeconds) {
        boolean advanced = previous != null && previous.offset() != head.offset();
        boolean calledMeanwhile = previous != null && previous.lastCallMillis() != head.lastCallMillis();
        boolean deliveredBefore = !advanced && (delivered || calledMeanwhile);
        delivered = deliveredBefore || head.running() || !busy;
        if (advanced || !delivered) {
            excusedSeconds = unmovedSeconds;
        }
        // A single answer cannot tell a hung call from a turn that has just begun.
        boolean undecided = previous == null && head.running();
        previous = head;
        return undecided ? 0 : unmovedSeconds - excusedSeconds;
    }
}
