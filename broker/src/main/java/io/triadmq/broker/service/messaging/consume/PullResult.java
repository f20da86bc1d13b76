package io.triadmq.broker.service.messaging.consume;

import io.triadmq.broker.store.model.QueueRange;
import org.jspecify.annotations.Nullable;

/**
 * The result of a pull that was executed.
 *
 * @param suggestedBrokerId the node for the next pull; 0 is the leader
 * @param nextOffset the offset for the next pull
 * @param records the messages in the stored format, not copied; null unless the status is {@link Status#FOUND}
 * @param lastReset number of the consumer group's last offset reset, or of the last loss of the log's end. Set with
 *     {@code OFFSET_RESET}, {@code AFTER_LOSS} and {@code NUMBER_ONLY}; 0 otherwise
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PullResult(
        Status status,
        long suggestedBrokerId,
        long nextOffset,
        QueueRange range,
        byte @Nullable [] records,
        long lastReset) {

    public PullResult withNextPullOnLeader() {
        return withNextPullOn(0);
    }

    public PullResult withNextPullOn(long brokerId) {
        return new PullResult(status, brokerId, nextOffset, range, records, lastReset);
    }

    public enum Status {
        FOUND,
        /** No message arrived before the long poll ended. */
        NO_NEW_MESSAGE,
        /** The messages that were read did not match the filter. The consumer should pull again at once. */
        NO_MATCH,
        /** The offset is outside the queue. The consumer must continue at the next offset. */
        OFFSET_MOVED,
        /** The consumer group was reset. The consumer must continue at the next offset. */
        OFFSET_RESET,
        /** The log has lost its end. The consumer must continue at the next offset, or at an earlier unfinished message. */
        AFTER_LOSS,
        /** Carries only {@code lastReset}, which the consumer asked for. The consumer should pull again at once. */
        NUMBER_ONLY
    }
}
