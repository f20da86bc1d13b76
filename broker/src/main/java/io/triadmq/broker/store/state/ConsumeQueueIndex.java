package io.triadmq.broker.store.state;

import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.time.ExpiryTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The ConsumeQueues as of the last applied entry. Thread-safe; may read from disk, so not for event loops. */
public interface ConsumeQueueIndex {
    /** Range of a queue; {@code (0, 0)} for a queue that never had a message. Never touches the disk. */
    QueueRange range(QueueId queue);

    /**
     * One more than the highest number of a topic's queues that ever had a message; 0 if none had. It can exceed the topic's
     * queue count, because removing queues keeps their messages. Never touches the disk.
     */
    int usedQueues(int topicId);

    /** Up to {@code maxRows} rows in order, starting at {@code fromOffset} or the first row after it. */
    List<IndexRow> scan(QueueId queue, long fromOffset, int maxRows);

    /** Up to {@code maxRows} rows from exactly {@code fromOffset}; none if they are not in memory. Never touches the disk. */
    default List<IndexRow> recentRows(QueueId queue, long fromOffset, int maxRows) {
        return List.of();
    }

    @Nullable
    IndexRow get(QueueId queue, long offset);

    /**
     * First offset whose store time is at or after {@code timeMillis}; the queue's next offset when there is none.
     */
    long firstOffsetAtOrAfter(QueueId queue, long timeMillis);

    /** The first offset that became visible at or after a log position; the queue's next offset when there is none. */
    long firstOffsetAtOrAfterPosition(QueueId queue, long position);

    /** The moment by which this node judges expiry now. Never touches the disk. */
    default ExpiryTime expiryTime() {
        return ExpiryTime.UNKNOWN;
    }

    /** Whether the message's time to live has passed. It costs nothing for a message without one. Never touches the disk. */
    default boolean isExpired(IndexRow row) {
        return row.expires() && expiryTime().isExpired(row);
    }

    /** See {@link ExpiryTime#deadlineOf}. Never touches the disk. */
    default long deadlineOf(IndexRow row) {
        return row.expires() ? expiryTime().deadlineOf(row) : IndexRow.NEVER;
    }

    /** Whether the queue has ever had a message with a time to live. Never touches the disk. */
    default boolean hasExpiring(QueueId queue) {
        return false;
    }

    /**
     * Returns the offset after the expired messages that begin at {@code offset}, or {@code offset} itself if there are none. A consumer
     * group at {@code offset} has finished them. Reads from disk only if the queue {@link #hasExpiring}.
     */
    default long pastExpired(QueueId queue, long offset) {
        return offset;
    }

    /** The log position that a record or a move depends on: that of its newest copy, or else its own. Reads from disk. */
    default long placeOf(long position) {
        return position;
    }
}
