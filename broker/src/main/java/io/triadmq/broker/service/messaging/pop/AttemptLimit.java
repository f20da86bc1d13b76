package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;

/**
 * Decides which redeliveries one POP request may take. A message that crashes its consumer uses up an attempt of every
 * message that the process holds. So after crashes, a member may hold only one such message on its last attempt;
 * {@link LastAttempts} implements that.
 *
 * <p>A lease is a consumer's time-limited hold on one POP message. Times are log times: milliseconds on the clock with
 * which the leader stamps log entries.
 */
public interface AttemptLimit {
    AttemptLimit NONE = new AttemptLimit() {};

    /** Whether the next delivery of a due message counts against the limit. */
    default boolean covers(QueueId queue, Lease lease) {
        return false;
    }

    /** Whether the pop's member may take no further message that the limit covers. */
    default boolean isReached(long now) {
        return false;
    }

    /** Counts a covered message for the pop's member. Returns false if the limit is reached. */
    default boolean tryTake(QueueId queue, Lease lease, long now) {
        return true;
    }

    /** Notes the messages that the pop's member gets, once their leases are applied. */
    default void delivered(PopBatch batch) {}
}
