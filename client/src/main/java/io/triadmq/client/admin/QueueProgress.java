package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group's progress in a queue.
 *
 * @param endOffset the offset of the queue's next message
 * @param savedOffset the committed offset: the next message to consume
 * @param lastConsumedMillis the store time of the message before that, in milliseconds since 1970; 0 if unknown
 * @param acknowledgedAhead the messages after the committed offset that are finished: acknowledged by POP or gRPC consumers, of
 *     another lane, or expired
 * @param lagMillis the broker's value for {@link #lagTime()}. It grows without any progress, so {@link #equals} ignores it
 * @param expiredUnread the part of {@code acknowledgedAhead} that has expired before the consumer group has read it
 */
public record QueueProgress(
        MessageQueue queue,
        long endOffset,
        long savedOffset,
        long lastConsumedMillis,
        long acknowledgedAhead,
        @Nullable Long lagMillis,
        long expiredUnread) {

    /** The progress in a queue without expired messages. */
    public QueueProgress(
            MessageQueue queue,
            long endOffset,
            long savedOffset,
            long lastConsumedMillis,
            long acknowledgedAhead,
            @Nullable Long lagMillis) {
        this(queue, endOffset, savedOffset, lastConsumedMillis, acknowledgedAhead, lagMillis, 0);
    }

    /**
     * How long the oldest unconsumed message has been in the queue, by the broker's clock. Zero without a backlog. Empty if the
     * broker is older than 0.6.0.
     */
    public Optional<Duration> lagTime() {
        return lag() == 0
                ? Optional.of(Duration.ZERO)
                : Optional.ofNullable(lagMillis).map(Duration::ofMillis);
    }

    /** Messages that are still to be consumed. */
    public long lag() {
        return Math.max(0, endOffset - savedOffset - acknowledgedAhead);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof QueueProgress that
                && queue.equals(that.queue)
                && endOffset == that.endOffset
                && savedOffset == that.savedOffset
                && lastConsumedMillis == that.lastConsumedMillis
                && acknowledgedAhead == that.acknowledgedAhead
                && expiredUnread == that.expiredUnread;
    }

    @Override
    public int hashCode() {
        return Objects.hash(queue, endOffset, savedOffset, lastConsumedMillis, acknowledgedAhead, expiredUnread);
    }
}
