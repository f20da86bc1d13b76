package io.triadmq.broker.store.model;

import org.jspecify.annotations.Nullable;

/**
 * A consumer group's hold on one POP message. The message is delivered again when the lease expires, unless a consumer
 * acknowledges it first.
 *
 * @param popTime when the lease began; identifies it among the message's leases, and stays the same when it is extended
 * @param visibleAt when the lease expires, in log time without the gaps between leaders
 * @param deliveries how often the message was delivered to the consumer group
 * @param kept the index row of a copy that saved the message from retention; null to use the queue's index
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

    /** A key hash that no other message of the queue has, for a message that needs no order. */
    public static long ownKeyAt(long offset) {
        return ~offset;
    }

    /** Whether later messages may have to wait until this one is finished. */
    public boolean holdsBackOthers() {
        return isOrdered() || (hasKey() && keyHash != ownKeyAt(offset));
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

    /** Returns the lease of the message's next delivery. */
    public Lease takenAgain(long byPopTime, long until) {
        return new Lease(offset, byPopTime, until, deliveries + 1, kept);
    }

    /** Returns the lease for a retry after a lost response, which does not count as another delivery. */
    public Lease repeated(long byPopTime, long until) {
        return new Lease(offset, byPopTime, until, deliveries, kept);
    }

    /** Returns this lease with another expiry. */
    public Lease postponed(long until) {
        return new Lease(offset, popTime, until, deliveries, kept, orderKey, acknowledged, keyHash, attemptHash);
    }

    /** Returns this lease with one delivery fewer. */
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

    /** The earlier deliveries of an unfinished message. A lease does not show whether its own delivery has failed too. */
    public int failures() {
        return acknowledged ? 0 : Math.max(0, deliveries - 1);
    }

    public boolean isOrdered() {
        return orderKey != UNORDERED;
    }

    /** Whether one ordered pop delivered this message after the other. */
    public boolean follows(Lease other) {
        return isOrdered() && other.isOrdered() && popTime == other.popTime && offset > other.offset;
    }

    /** Whether this ordered message must wait until an earlier one is finished. */
    public boolean waitsFor(Lease earlier) {
        return hasKey() ? earlier.keyHash == keyHash : !follows(earlier) || earlier.orderKey == orderKey;
    }

    public Lease withOrderKey(int key) {
        return new Lease(offset, popTime, visibleAt, deliveries, kept, key, acknowledged, keyHash, attemptHash);
    }

    public Lease asAcknowledged() {
        return new Lease(
                offset, popTime, visibleAt, deliveries, kept, orderKey, /* acknowledged= */ true, keyHash, attemptHash);
    }

    /** Due now and never tried. The consumer's receipt is no longer valid. */
    public Lease revoked(long now) {
        return new Lease(offset, REVOKED, now, 0, kept);
    }
}
