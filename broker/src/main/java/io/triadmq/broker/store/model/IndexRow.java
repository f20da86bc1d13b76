package io.triadmq.broker.store.model;

import org.jspecify.annotations.Nullable;

/**
 * One row of a ConsumeQueue.
 *
 * @param position byte position of the message record in the CommitLog
 * @param size bytes of the record
 * @param tagHash {@code String.hashCode()} of the tag, 0 without tag
 * @param storeTime milliseconds, log time
 * @param move how it came here when it had been stored before; null for a message that was visible from the beginning
 * @param expiresAt the log time at which the message expires, or {@link #NEVER}. {@code ExpiryTime} corrects it for later steps of
 *     the clock
 */
public record IndexRow(
        long queueOffset,
        long position,
        int size,
        int tagHash,
        long storeTime,
        @Nullable Move move,
        long expiresAt) {
    public static final long NEVER = Long.MAX_VALUE;

    /** The shortest time to live. Such a message is expired when it enters its queue, so not even a waiting long poll gets it. */
    public static final long NO_TIME_LEFT = 1;

    /** A message that does not expire. */
    public IndexRow(long queueOffset, long position, int size, int tagHash, long storeTime, @Nullable Move move) {
        this(queueOffset, position, size, tagHash, storeTime, move, NEVER);
    }

    /**
     * Returns the {@link #expiresAt} of a message that is deliverable from a time on.
     *
     * @param timeToLive milliseconds; 0 for none
     */
    public static long deadline(long deliverableAt, long timeToLive) {
        if (timeToLive == 0) {
            return NEVER;
        }
        return timeToLive == NO_TIME_LEFT ? deliverableAt : deliverableAt + timeToLive;
    }

    public boolean expires() {
        return expiresAt != NEVER;
    }

    /** A message that was visible from the beginning. */
    public IndexRow(long queueOffset, long position, int size, int tagHash, long storeTime) {
        this(queueOffset, position, size, tagHash, storeTime, null);
    }

    /**
     * Position in the CommitLog of what made the message visible: its own record, or the command that moved it here.
     * Grows along a queue.
     */
    public long visibleAt() {
        return move == null ? position : move.visibleAt();
    }

    /** Returns this row with another record position, such as that of a copy. */
    public IndexRow at(long newPosition) {
        return new IndexRow(queueOffset, newPosition, size, tagHash, storeTime, move, expiresAt);
    }

    /** Returns the position that identified the message at its first delivery. */
    public long origin() {
        return move == null || move.retry() == null ? visibleAt() : move.retry().origin();
    }
}
