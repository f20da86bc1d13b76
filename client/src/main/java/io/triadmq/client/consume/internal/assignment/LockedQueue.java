package io.triadmq.client.consume.internal.assignment;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.consume.internal.fetch.FetchSink;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A queue that is consumed only while its lock at the broker is certainly held. Thread-safe, as {@link AssignedQueue}. */
public abstract class LockedQueue extends AssignedQueue {
    /** The value of {@link #lockedUntil} after the lock is lost. */
    private static final long LOST = Long.MIN_VALUE;

    private final LongSupplier clock;
    private long lockedUntil;
    private long lockEpoch;

    /** When the latest granted request was sent. */
    private long grantedAt = Long.MIN_VALUE;

    private boolean abandoned;

    /** The time of the last disconnect. The brokers may have released a lock that was requested earlier. */
    private long cutOffAt = Long.MIN_VALUE;

    /** @param clock monotonic milliseconds */
    public LockedQueue(MessageQueue queue, Function<FetchSink, QueueFetcher> newFetcher, LongSupplier clock) {
        super(queue, newFetcher);
        this.clock = clock;
        this.lockedUntil = clock.getAsLong();
    }

    /**
     * Records that the broker has granted or renewed the lock.
     *
     * @param asked when the request was sent, in monotonic milliseconds
     * @param epoch the lock epoch; 0 if the broker reports none
     * @param trustMillis how long the lock is valid from {@code asked}
     * @return false if the grant is ignored, because the request preceded a disconnect
     */
    public final boolean locked(long asked, long epoch, long trustMillis) {
        synchronized (this) {
            if (asked < cutOffAt) {
                return false;
            }
            lockedUntil = Math.max(lockedUntil, asked + trustMillis);
            grantedAt = Math.max(grantedAt, asked);
            lockEpoch = epoch;
        }
        wake();
        return true;
    }

    /**
     * Records that another member holds the lock. No listener call starts until the next grant.
     *
     * @param asked when the request was sent; the grant of a later request takes precedence
     */
    final synchronized void refused(long asked) {
        if (asked >= grantedAt) {
            lockedUntil = LOST;
        }
    }

    /**
     * Whether this member still holds the lock, as far as it knows. The renewals of a revoked queue do not update its
     * expiry time, so that queue counts as locked until a renewal is refused.
     */
    public final synchronized boolean isHeld() {
        return isReleased() ? lockedUntil != LOST : !lockHasLapsed();
    }

    /** Whether a running listener call should end early, because the queue is revoked or its lock has expired. */
    public final synchronized boolean isEnding() {
        return isReleased() || lockHasLapsed();
    }

    /** Copies the lock state from the object that this one replaces. */
    final void inherit(LockedQueue before) {
        long until;
        long epoch;
        long cutOff;
        long granted;
        synchronized (before) {
            until = before.lockedUntil;
            epoch = before.lockEpoch;
            cutOff = before.cutOffAt;
            granted = before.grantedAt;
        }
        synchronized (this) {
            lockedUntil = until;
            lockEpoch = epoch;
            cutOffAt = cutOff;
            grantedAt = granted;
        }
    }

    /** Lets the queue run without a lock, for broadcasting and manual assignment. */
    public final synchronized void needsNoLock() {
        lockedUntil = Long.MAX_VALUE;
    }

    /** Shortens the lock to {@link QueueLocks#CUT_OFF_MILLIS} after a disconnect, until a new request renews it. */
    public final synchronized void cutOff() {
        cutOffAt = now();
        lockedUntil = Math.min(lockedUntil, cutOffAt + QueueLocks.CUT_OFF_MILLIS);
    }

    /** Lets a revoked queue start no further listener call. */
    public final synchronized void stopCalls() {
        cutOffAt = Long.MAX_VALUE;
        lockedUntil = Math.min(lockedUntil, now());
    }

    /** Stops waiting for the running calls of a revoked queue. */
    public final synchronized void abandon() {
        abandoned = true;
        lockedUntil = LOST;
    }

    public final synchronized boolean isAbandoned() {
        return abandoned;
    }

    /**
     * A message that the listener has been given and has not finished.
     *
     * @param millis since its first call began, without the waits of its retries for a thread
     * @param callMillis since the running call began; -1 while the message waits for a retry
     */
    public record Delivery(long queueOffset, long millis, long callMillis, int failures) {}

    /** Returns the unfinished deliveries: at most one for the queue, or one per key if keys run in parallel. */
    public List<Delivery> deliveries() {
        return List.of();
    }

    /** Returns the unfinished delivery that a message with this sharding key has to wait for, or is part of. */
    public Optional<Delivery> deliveryOf(@Nullable String shardingKey) {
        return deliveries().stream().findFirst();
    }

    /** Whether the message at this offset is one of several whose call has failed as a whole. */
    public boolean failsInBatch(long offset) {
        return false;
    }

    /**
     * Ends the retry pause of the queue, or sharding key, whose running or failed batch has the message at this offset.
     * The caller must not hold this object's monitor.
     *
     * @return false if no such batch has that message
     */
    public boolean retryNow(long offset) {
        return false;
    }

    /** Whether the lock has expired locally, so that another member may hold it. */
    public final boolean lockHasLapsed() {
        return lockLapsesWithin(0);
    }

    final synchronized boolean lockLapsesWithin(long millis) {
        return now() + millis >= lockedUntil;
    }

    @Override
    public final synchronized long lockEpoch() {
        return lockEpoch;
    }

    public final long now() {
        return clock.getAsLong();
    }

    /** Schedules the delivery of ready messages, unless it is already scheduled. */
    public abstract void wake();
}
