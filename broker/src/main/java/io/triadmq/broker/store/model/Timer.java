package io.triadmq.broker.store.model;

import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import org.jspecify.annotations.Nullable;

/**
 * A pending delayed message or retry, which enters its queue at the due time.
 *
 * @param due milliseconds since 1970
 * @param id CommitLog position of the record or send-back command that set the timer; unchanged when the record is
 *     copied
 * @param queue where the message becomes visible
 * @param position of the message's record
 * @param size bytes of the record; 0 if the message was recalled
 * @param tagHash {@code String.hashCode()} of the tag, 0 without tag
 * @param retry null unless the message was sent back
 * @param previous id of the same idempotent producer's previous timer for this queue, or -1. For a half message that
 *     was committed during a shift of timers, the position of the commit
 * @param name null unless this is a named delayed message
 * @param timeToLive milliseconds from {@code due} until the message expires, so that the deadline follows a shift of the timer; 0 if
 *     it never expires
 */
public record Timer(
        long due,
        long id,
        QueueId queue,
        long position,
        int size,
        int tagHash,
        @Nullable Retry retry,
        long previous,
        @Nullable String name,
        long timeToLive) {
    /** {@link #previous} of a timer without predecessor, and {@link #id} of one that is not set yet. */
    public static final long NONE = -1;

    /** A timer without a name or a time to live. */
    public Timer(
            long due,
            long id,
            QueueId queue,
            long position,
            int size,
            int tagHash,
            @Nullable Retry retry,
            long previous) {
        this(due, id, queue, position, size, tagHash, retry, previous, null, 0);
    }

    /**
     * The timer, not set yet, that delivers a failed message again. It is due before the deadline at the latest, so that an expired
     * retry does not wait on as unfinished work.
     *
     * @param expiresAt the message's deadline, which the retry keeps; {@link IndexRow#NEVER} for a dead letter
     */
    public static Timer redelivering(IndexRow row, QueueId queue, long due, @Nullable Retry retry, long expiresAt) {
        long at = Math.min(due, expiresAt - 1);
        long timeToLive = expiresAt == IndexRow.NEVER ? 0 : expiresAt - at;
        return new Timer(at, NONE, queue, row.position(), row.size(), row.tagHash(), retry, NONE, null, timeToLive);
    }

    public long expiresAt() {
        return IndexRow.deadline(due, timeToLive);
    }

    /** Whether a record's due time comes from a delay, and not from a delivery time. */
    public static boolean isRelative(long due, byte[] data, int recordAt) {
        return !Long.toString(due)
                .equals(MessageProperties.get(MessageRecord.properties(data, recordAt), PropertyName.TIMER_DELIVER_MS));
    }

    public boolean isRecalled() {
        return size == 0;
    }

    /**
     * Returns the tombstone of a recalled timer. It stays until the due time, so that a retried recall succeeds too.
     */
    public Timer recalled() {
        return new Timer(due, id, queue, position, 0, tagHash, retry, previous);
    }

    /** Returns this timer with the given log position as its id. */
    public Timer setAt(long position) {
        return new Timer(due, position, queue, this.position, size, tagHash, retry, previous, null, timeToLive);
    }

    public Timer dueAt(long millis) {
        return new Timer(millis, id, queue, position, size, tagHash, retry, previous, name, timeToLive);
    }
}
