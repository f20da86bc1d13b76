package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.model.Attempt;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.RetryCount;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory POP state of one consumer group in one queue. Each message below {@link #next} either has a lease or is
 * finished. The apply thread writes; any thread reads.
 *
 * <p>With POP, consumers share single messages instead of owning queues. A lease is a consumer's time-limited hold on
 * one message.
 */
final class SharedQueue {
    private static final Comparator<Lease> BY_TIME =
            Comparator.comparingLong(Lease::visibleAt).thenComparingLong(Lease::offset);

    private static final Comparator<Lease> BY_KEY =
            Comparator.comparingLong(Lease::keyHash).thenComparingLong(Lease::offset);

    private static final Comparator<Lease> BY_ATTEMPT =
            Comparator.comparingLong(Lease::attemptHash).thenComparingLong(Lease::offset);

    private static final Comparator<Lease> BY_ORDER_KEY = Comparator.comparingLong(Lease::popTime)
            .thenComparingInt(Lease::orderKey)
            .thenComparingLong(Lease::offset);

    private final ConcurrentSkipListMap<Long, Lease> leases = new ConcurrentSkipListMap<>();

    /** Without the acknowledged leases, and without those behind an earlier lease of their key. */
    private final NavigableSet<Lease> byTime = new ConcurrentSkipListSet<>(BY_TIME);

    /** The leases of ordered pops, by offset. Apply thread only. */
    private final NavigableMap<Long, Lease> ordered = new TreeMap<>();

    /** The acknowledged leases among {@link #ordered}. Apply thread only. */
    private final NavigableMap<Long, Lease> acknowledged = new TreeMap<>();

    /** The leases of {@link #ordered}, by batch and message group. Apply thread only. */
    private final NavigableSet<Lease> byOrderKey = new TreeSet<>(BY_ORDER_KEY);

    /** The leases with a key. Only key and offset are current. */
    private final NavigableSet<Lease> byKey = new ConcurrentSkipListSet<>(BY_KEY);

    private final NavigableSet<Lease> byAttempt = new ConcurrentSkipListSet<>(BY_ATTEMPT);

    private volatile int withoutKey;

    /** When a consumer last used the queue while it had leases with a key, in gapless log time. */
    private volatile long usedAt;

    private volatile long next;
    private volatile @Nullable Attempt attempt;

    /** The number of leases that are not acknowledged. */
    private volatile int count;

    private volatile int undelivered;
    private volatile RetryCount retries = RetryCount.NONE;
    private volatile Object pass = new Object();

    long next() {
        return next;
    }

    void moveTo(long offset) {
        boolean back = offset < next;
        next = offset;
        if (back) {
            pass = new Object();
        }
    }

    Object pass() {
        return pass;
    }

    int undelivered() {
        return undelivered;
    }

    RetryCount retries() {
        return retries;
    }

    NavigableMap<Long, Lease> byOffset() {
        return Collections.unmodifiableNavigableMap(leases);
    }

    int count() {
        return count;
    }

    @Nullable
    Attempt attempt() {
        return attempt;
    }

    void setAttempt(Attempt last) {
        attempt = last;
    }

    /** Whether the lease belongs to the last pop attempt, and that attempt has this id. */
    boolean isOf(String attemptId, Lease lease) {
        Attempt last = attempt;
        return last != null && last.id().equals(attemptId) && last.popTime() == lease.popTime();
    }

    @Nullable
    Lease get(long offset) {
        return leases.get(offset);
    }

    void put(Lease lease) {
        // Replace atomically: without a lease the message counts as finished, and retention may delete it.
        Lease before = leases.put(lease.offset(), lease);
        if (before != null) {
            byTime.remove(before);
            byAttempt.remove(before);
            leaveOrder(before);
        }
        if (before == null || before.keyHash() != lease.keyHash()) {
            if (before != null) {
                leaveKey(before);
            }
            joinKey(lease);
        }
        if (lease.attemptHash() != Lease.NO_HASH) {
            byAttempt.add(lease);
        }
        updateByTime(lease);
        count = count + countOf(lease) - countOf(before);
        undelivered = undelivered + undeliveredOf(lease) - undeliveredOf(before);
        countRetries(before, lease);
        joinOrder(lease);
    }

    private void joinOrder(Lease lease) {
        if (lease.isOrdered()) {
            ordered.put(lease.offset(), lease);
            byOrderKey.add(lease);
            if (lease.acknowledged()) {
                acknowledged.put(lease.offset(), lease);
            }
        }
    }

    private void leaveOrder(Lease lease) {
        if (lease.isOrdered()) {
            ordered.remove(lease.offset());
            byOrderKey.remove(lease);
            acknowledged.remove(lease.offset());
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the apply thread writes.
    void remove(long offset) {
        Lease gone = leases.remove(offset);
        if (gone != null) {
            byTime.remove(gone);
            byAttempt.remove(gone);
            leaveKey(gone);
            leaveOrder(gone);
            count = count - countOf(gone);
            undelivered = undelivered - undeliveredOf(gone);
            countRetries(gone, null);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the apply thread writes.
    private void joinKey(Lease lease) {
        if (lease.hasKey()) {
            byKey.add(lease);
            updateByTime(nextOfKey(lease));
        } else {
            withoutKey++;
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the apply thread writes.
    private void leaveKey(Lease lease) {
        if (lease.hasKey()) {
            byKey.remove(lease);
            updateByTime(nextOfKey(lease));
        } else {
            withoutKey--;
        }
    }

    private @Nullable Lease nextOfKey(Lease lease) {
        Lease later = byKey.higher(lease);
        return later != null && later.keyHash() == lease.keyHash() ? leases.get(later.offset()) : null;
    }

    private void updateByTime(@Nullable Lease lease) {
        if (lease == null) {
            return;
        }
        if (lease.acknowledged() || isBlocked(lease)) {
            byTime.remove(lease);
        } else {
            byTime.add(lease);
        }
    }

    /** Whether an earlier message with the lease's key is unfinished. */
    boolean isBlocked(Lease lease) {
        Lease earlier = lease.hasKey() ? byKey.lower(lease) : null;
        return earlier != null && earlier.keyHash() == lease.keyHash();
    }

    boolean hasKeys() {
        return !byKey.isEmpty();
    }

    int withoutKey() {
        return withoutKey;
    }

    /** The leases that hold the hash of this attempt, by offset. */
    List<Lease> ofAttempt(String id) {
        long hash = Lease.hashOf(id);
        return List.copyOf(byAttempt.subSet(
                new Lease(0, 0, 0, 0).withKey(Lease.NO_HASH, hash),
                new Lease(Long.MAX_VALUE, 0, 0, 0).withKey(Lease.NO_HASH, hash)));
    }

    long usedAt() {
        return usedAt;
    }

    void setUsedAt(long time) {
        usedAt = time;
    }

    private static int undeliveredOf(@Nullable Lease lease) {
        return lease != null && lease.isUndelivered() ? 1 : 0;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the apply thread writes.
    private void countRetries(@Nullable Lease before, @Nullable Lease after) {
        int was = before == null ? 0 : before.failures();
        int is = after == null ? 0 : after.failures();
        if (was != is) {
            retries = retries.minus(RetryCount.ofFailures(was)).plus(RetryCount.ofFailures(is));
        }
    }

    private static int countOf(@Nullable Lease lease) {
        return lease == null || lease.acknowledged() ? 0 : 1;
    }

    /** The later messages of a lease's ordered batch. Apply thread only. */
    List<Lease> following(Lease lease) {
        return following(lease, ordered);
    }

    /** As {@link #following}, but only the acknowledged messages. */
    List<Lease> acknowledgedFollowing(Lease lease) {
        return following(lease, acknowledged);
    }

    private static List<Lease> following(Lease lease, NavigableMap<Long, Lease> among) {
        return lease.isOrdered()
                ? among.tailMap(lease.offset(), false).values().stream()
                        .filter(other -> other.follows(lease))
                        .toList()
                : List.of();
    }

    /** Whether an earlier message of the same batch and message group is unfinished. Apply thread only. */
    boolean hasPredecessor(Lease lease) {
        Lease earlier = byOrderKey.lower(lease);
        return earlier != null && lease.follows(earlier) && earlier.orderKey() == lease.orderKey();
    }

    Collection<Lease> all() {
        return leases.values();
    }

    /** Leases of messages below an offset. */
    List<Lease> below(long offset) {
        return List.copyOf(leases.headMap(offset).values());
    }

    /** Everything below is finished. */
    long finishedBelow() {
        var first = leases.firstEntry();
        return first == null ? next : Math.min(first.getKey(), next);
    }

    List<Lease> due(long byMillis, int max) {
        List<Lease> found = new ArrayList<>();
        for (Lease lease : byTime) {
            if (lease.visibleAt() > byMillis || found.size() >= max) {
                break;
            }
            found.add(lease);
        }
        return found;
    }

    @Nullable
    Lease firstDue() {
        for (Lease lease : byTime) {
            return lease;
        }
        return null;
    }

    @Nullable
    Lease lastDue() {
        for (Lease lease : byTime.descendingSet()) {
            return lease;
        }
        return null;
    }
}
