package io.triadmq.broker.store.model;

import org.jspecify.annotations.Nullable;

/**
 * A message that a group has taken in shared consumption and not finished: it comes again at a time, unless it is
 * acknowledged before.
 *
 * @param popTime when it was taken; names this lease among those of the message, whatever time it is given
 * @param visibleAt from when on it may be taken again: log time without what lay between two leaders
 * @param deliveries how often the group has taken it
 * @param kept where the message stands that was written again for this group, since the log was to be deleted where it
 *     stood before; null: the queue's index knows
 * @param orderKey hash of the message group, if an ordered pop took the message; else {@link #UNORDERED}
 * @param acknowledged the acknowledgement waits for an earlier message of the same batch and message group
 * @param keyHash with order per key, the {@linkplain #hashOf hash} of the message's key; else {@link #NO_HASH}
 * @param attemptHash the hash of the attempt id that took the message; {@link #NO_HASH} without one, or in queue order
 */
public record Lease(
        long offset,
        long popTime,
        long visibleAt,
        int deliveries,
        @Nullable IndexRow kept,
        int orderKey,
        boolean acknowledged,
        long keyHash,
        long attemptHash) {
    public static final long NO_HASH = 0;

    public static final int UNORDERED = 0;

    /** The pop time of a lease that no consumer holds. */
    private static final long REVOKED = 0;

    public Lease(long offset, long popTime, long visibleAt, int deliveries, @Nullable IndexRow kept) {
        this(offset, popTime, visibleAt, deliveries, kept, UNORDERED, false, NO_HASH, NO_HASH);
    }

    /** The first lease of a message. */
    public Lease(long offset, long popTime, long visibleAt, int deliveries) {
        this(offset, popTime, visibleAt, deliveries, null);
    }

    /** A message that the consumer group has read past, and that no consumer has had. */
    public static Lease waiting(long offset, long now, long keyHash) {
        return new Lease(offset, REVOKED, now, 0).withKey(keyHash, NO_HASH);
    }

    /** 64-bit FNV-1a over UTF-16 code units; never {@link #NO_HASH}. Stored rows hold the result, so it must not change. */
    public static long hashOf(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return hash == NO_HASH ? 1 : hash;
    }

    public boolean hasKey() {
        return keyHash != NO_HASH;
    }

    /** Whether the lease is as {@link #waiting} made it. */
    public boolean isWaiting() {
        return hasKey() && popTime == REVOKED;
    }

    public Lease withKey(long key, long attempt) {
        return new Lease(offset, popTime, visibleAt, deliveries, kept, orderKey, acknowledged, key, attempt);
    }

    /** The same message, for whom it is taken by next. */
    public Lease takenAgain(long byPopTime, long until) {
        return new Lease(offset, byPopTime, until, deliveries + 1, kept);
    }

    /** The same delivery to who has not heard of it. */
    public Lease repeated(long byPopTime, long until) {
        return new Lease(offset, byPopTime, until, deliveries, kept);
    }

    /** The same message and consumer, for another time. */
    public Lease postponed(long until) {
        return new Lease(offset, popTime, until, deliveries, kept, orderKey, acknowledged, keyHash, attemptHash);
    }

    /** As if this delivery had not been. */
    public Lease uncounted() {
        return new Lease(
                offset,
                popTime,
                visibleAt,
                Math.max(0, deliveries - 1),
                kept,
                orderKey,
                acknowledged,
                keyHash,
                attemptHash);
    }

    /** By what its consumer names it. */
    public LeaseId idIn(QueueId queue) {
        return new LeaseId(queue, offset, popTime);
    }

    public Lease keptAt(IndexRow place) {
        return new Lease(offset, popTime, visibleAt, deliveries, place, orderKey, acknowledged, keyHash, attemptHash);
    }

    /** Whether the message waits for its first attempt, as a staged retry or a revoked lease does. */
    public boolean isUndelivered() {
        return deliveries == 0 && !acknowledged;
    }

    public boolean isOrdered() {
        return orderKey != UNORDERED;
    }

    /** Whether one ordered pop delivered this message after the other. */
    public boolean follows(Lease other) {
        return isOrdered() && other.isOrdered() && popTime == other.popTime && offset > other.offset;
    }

    public Lease withOrderKey(int key) {
        return new Lease(offset, popTime, visibleAt, deliveries, kept, key, acknowledged, keyHash, attemptHash);
    }

    public Lease asAcknowledged() {
        return new Lease(offset, popTime, visibleAt, deliveries, kept, orderKey, true, keyHash, attemptHash);
    }

    /** Due now and never tried. The consumer's receipt is no longer valid. */
    public Lease revoked(long now) {
        return new Lease(offset, REVOKED, now, 0, kept);
    }
}
