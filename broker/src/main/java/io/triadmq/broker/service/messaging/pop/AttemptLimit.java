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
 *
 * <p>The broker counts leases as attempts, and not listener calls. So a message can become a dead letter after fewer
 * calls than its retry limit allows, or without any call. An attempt is also used up by:
 *
 * <ul>
 *   <li>a member that crashes or freezes;
 *   <li>a response that is lost or late, unless an ordered or gRPC consumer repeats its request with the same attempt
 *       id in time;
 *   <li>a leader that fails after it has stored the lease;
 *   <li>a renewal or an acknowledgement that does not reach the leader in time.
 * </ul>
 *
 * <p>With a limit of 0 retries, 1 such event makes a dead letter of a healthy message.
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
