package io.triadmq.client.consume.internal.assignment;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.consume.internal.offset.OffsetStore;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.RouteListener;
import io.triadmq.protocol.body.FinishedOffsets;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Ordered;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the queues that are assigned to this consumer, and commits their offsets. An assignment acquires the queue
 * lock if one is needed, looks up the start offset, and starts fetching. A revocation waits for running listener calls,
 * commits the offset, and releases the queue lock.
 *
 * <p>A reassigned queue starts only after its revocation is complete, so the listener calls of two assignments never
 * overlap. Thread-safe, never blocks; the monitor makes each change of the assignment atomic.
 */
public final class AssignedQueues implements RouteListener {
    private static final Logger LOG = LoggerFactory.getLogger(AssignedQueues.class);

    /** The retry interval for a queue lock. It is short, because the previous owner soon releases the lock. */
    private static final long LOCK_RETRY_MILLIS = 200;

    /**
     * The delay before an unlocked queue starts. The previous owner needs about 100 ms to rebalance and commit. An
     * earlier start would redeliver the messages since that owner's last periodic commit.
     */
    private static final long HANDOVER_MILLIS = 500;

    /**
     * When a revoked queue without a lock is committed once more, if a listener call still runs. Most calls have ended by then,
     * and the next owner has not started yet.
     */
    private static final long HANDOVER_COMMIT_MILLIS = 300;

    private static final long START_RETRY_MILLIS = 500;
    private static final long QUIET_POLL_MILLIS = 10;
    private static final long NEVER = Long.MAX_VALUE;

    private final ClientRuntime runtime;
    private final Function<MessageQueue, AssignedQueue> factory;
    private final OffsetStore offsets;
    private final @Nullable QueueLocks locks;
    private final long trustMillis;
    private final Map<MessageQueue, AssignedQueue> assigned = new ConcurrentHashMap<>();
    private final Map<MessageQueue, Leaving> leaving = new ConcurrentHashMap<>();
    private final Set<MessageQueue> saving = ConcurrentHashMap.newKeySet();
    /** The broker groups with a lock renewal in flight. */
    private final Set<String> renewing = ConcurrentHashMap.newKeySet();

    private boolean suspended;
    private boolean closed;

    /** A queue whose revocation is in progress; {@code gone} completes at its end. */
    private record Leaving(AssignedQueue queue, CompletableFuture<Void> gone) {}

    /** @param locks null if the consumer does not lock its queues */
    public AssignedQueues(
            ClientRuntime runtime,
            Function<MessageQueue, AssignedQueue> factory,
            OffsetStore offsets,
            @Nullable QueueLocks locks) {
        this.runtime = runtime;
        this.factory = factory;
        this.offsets = offsets;
        this.locks = locks;
        this.trustMillis = locks == null ? 0 : locks.trustMillis();
    }

    public Set<MessageQueue> queues() {
        return Ordered.copyOf(assigned.keySet());
    }

    /** False from the revocation of a queue until its running listener calls have ended, even if the queue is assigned again. */
    public boolean isActive(MessageQueue queue) {
        return assigned.containsKey(queue) && !leaving.containsKey(queue);
    }

    public Collection<AssignedQueue> all() {
        return List.copyOf(assigned.values());
    }

    /** Returns the assigned queues, and those whose revocation is still in progress. */
    public Collection<AssignedQueue> assignedOrRevoking() {
        return Stream.concat(
                        assigned.values().stream(), leaving.values().stream().map(Leaving::queue))
                .toList();
    }

    public void take(MessageQueue queue) {
        take(queue, /* fromMember= */ false);
    }

    /** @param fromMember whether another member may still own the queue, with uncommitted progress */
    void take(MessageQueue queue, boolean fromMember) {
        AssignedQueue fresh = factory.apply(queue);
        CompletableFuture<Void> free;
        synchronized (this) {
            if (closed || suspended || assigned.putIfAbsent(queue, fresh) != null) {
                return;
            }
            free = gone(queue);
        }
        begin(fresh, free, fromMember);
    }

    private void begin(AssignedQueue fresh, CompletableFuture<Void> free, boolean fromMember) {
        LOG.info("taking {}", fresh.queue().describe());
        free.whenComplete((done, failure) -> {
            if (fromMember && locks == null) { // a queue lock would already wait for the previous owner
                later(HANDOVER_MILLIS, () -> start(fresh));
            } else {
                lockAndStart(fresh);
            }
        });
    }

    /** Completes when this consumer's pending revocation of the queue, if any, has ended. */
    private CompletableFuture<Void> gone(MessageQueue queue) {
        Leaving before = leaving.get(queue);
        return before == null ? CompletableFuture.completedFuture(null) : before.gone();
    }

    private void lockAndStart(AssignedQueue queue) {
        if (locks == null) {
            start(queue);
            return;
        }
        if (assigned.get(queue.queue()) != queue) {
            return;
        }
        long asked = ClientRuntime.monotonicMillis();
        locks.lock(queue.queue().brokerName(), Set.of(queue.queue())).whenComplete((granted, failure) -> {
            Long epoch = granted == null ? null : granted.get(queue.queue());
            if (epoch != null && ((LockedQueue) queue).locked(asked, epoch, trustMillis)) {
                start(queue);
                unlockUnassigned(granted.keySet());
            } else {
                later(LOCK_RETRY_MILLIS, () -> lockAndStart(queue));
            }
        });
    }

    private void start(AssignedQueue queue) {
        if (assigned.get(queue.queue()) != queue) {
            return;
        }
        offsets.start(queue.queue()).whenComplete((offset, failure) -> {
            if (offset != null) {
                queue.start(offsets.finished(queue.queue(), offset));
            } else {
                LOG.warn(
                        "cannot look up the start offset of {}; retrying: {}",
                        queue.queue().describe(),
                        failure.getMessage());
                later(START_RETRY_MILLIS, () -> start(queue));
            }
        });
    }

    /** Revokes a queue. Completes after the running listener calls, the offset commit and the unlock. */
    public CompletableFuture<Void> revoke(MessageQueue queue) {
        Revocation revocation;
        synchronized (this) {
            revocation = unassign(queue);
        }
        return end(revocation);
    }

    /**
     * The result of removing a queue from the assignment.
     *
     * @param old null if the queue was not assigned
     * @param waited whether the queue never started, because it waited for an earlier revocation
     * @param gone completes when the revocation has ended
     */
    private record Revocation(@Nullable AssignedQueue old, boolean waited, CompletableFuture<Void> gone) {}

    /** Removes a queue from the assignment. The caller holds the monitor. */
    private Revocation unassign(MessageQueue queue) {
        AssignedQueue old = assigned.get(queue);
        boolean waited = leaving.containsKey(queue);
        CompletableFuture<Void> gone = gone(queue);
        if (old != null && !waited) {
            gone = new CompletableFuture<>();
            leaving.put(queue, new Leaving(old, gone)); // first: a queue in neither map gets unlocked
        }
        assigned.remove(queue);
        return new Revocation(old, waited, gone);
    }

    /** Carries out a revocation. Runs without the monitor, because it notifies objects that also call this class. */
    private CompletableFuture<Void> end(Revocation revocation) {
        AssignedQueue old = revocation.old;
        if (old == null) {
            return revocation.gone;
        }
        old.release();
        if (revocation.waited) { // a renewal may have locked the queue again
            var unused = revocation.gone.thenRun(() -> unlockUnassigned(Set.of(old.queue())));
            return revocation.gone;
        }
        LOG.info("revoking {}", old.queue().describe());
        long commitAgainAt = locks == null ? ClientRuntime.monotonicMillis() + HANDOVER_COMMIT_MILLIS : NEVER;
        CompletableFuture<Void> saved = save(old); // commit early: the next owner may start at any moment
        var unused = saved.whenComplete((done, failure) -> leaveWhenQuiet(old, commitAgainAt, revocation.gone));
        return revocation.gone;
    }

    /** @param commitAgainAt when to commit although a listener call still runs, in monotonic milliseconds */
    private void leaveWhenQuiet(AssignedQueue old, long commitAgainAt, CompletableFuture<Void> gone) {
        if (!old.isQuiet()) {
            if (ClientRuntime.monotonicMillis() >= commitAgainAt) {
                var unused = save(old).whenComplete((done, failure) -> leaveWhenQuiet(old, NEVER, gone));
            } else if (!later(QUIET_POLL_MILLIS, () -> leaveWhenQuiet(old, commitAgainAt, gone))) {
                gone.complete(null);
            }
            return;
        }
        save(old)
                .thenCompose(
                        done -> locks == null ? CompletableFuture.completedFuture(null) : locks.unlock(old.queue()))
                .whenComplete((done, failure) -> {
                    synchronized (this) {
                        leaving.remove(old.queue());
                    }
                    gone.complete(null);
                });
    }

    /** Revokes all queues, and ignores assignments until {@link #resume}. */
    public void suspend() {
        synchronized (this) {
            suspended = true;
        }
        queues().forEach(queue -> {
            var unused = revoke(queue);
        });
    }

    /** Accepts assignments again. */
    public synchronized void resume() {
        suspended = false;
    }

    /** Revokes all queues permanently. Completes when all revocations have ended, including earlier ones. */
    public CompletableFuture<Void> close() {
        synchronized (this) {
            closed = true;
        }
        queues().forEach(queue -> {
            var unused = revoke(queue);
        });
        return CompletableFuture.allOf(
                leaving.values().stream().map(Leaving::gone).toArray(CompletableFuture[]::new));
    }

    /** Commits the progress in the revoked queues whose listener calls still run. */
    public CompletableFuture<Void> saveLeaving() {
        return CompletableFuture.allOf(
                leaving.values().stream().map(each -> save(each.queue())).toArray(CompletableFuture[]::new));
    }

    /** Revokes and reassigns a queue, so that it restarts at the committed offset. */
    public void reassign(MessageQueue queue) {
        AssignedQueue fresh = factory.apply(queue);
        Revocation revocation;
        synchronized (this) { // atomic, so that a concurrent revocation is not undone
            if (closed || suspended || !assigned.containsKey(queue)) {
                return;
            }
            revocation = unassign(queue);
            assigned.put(queue, fresh);
        }
        var unused = end(revocation);
        begin(fresh, revocation.gone, /* fromMember= */ false);
    }

    /**
     * Replaces a queue with one that starts at this offset, and drops the prefetched messages.
     *
     * @return the replacement; null if {@code old} is no longer assigned
     */
    public @Nullable AssignedQueue seek(LockedQueue old, long offset) {
        LockedQueue fresh = (LockedQueue) factory.apply(old.queue());
        fresh.inherit(old);
        synchronized (this) {
            if (!assigned.replace(old.queue(), old, fresh)) {
                return null;
            }
        }
        old.release();
        fresh.start(offset);
        return fresh;
    }

    /** Commits the offsets that have advanced, with at most one periodic commit in flight per queue. */
    public void saveAll() {
        for (AssignedQueue queue : assigned.values()) {
            if (saving.add(queue.queue())) {
                try {
                    save(queue).whenComplete((done, failure) -> saving.remove(queue.queue()));
                } catch (Error e) { // such as OutOfMemoryError; the next call retries
                    saving.remove(queue.queue());
                    throw e;
                }
            }
        }
    }

    /**
     * Checks the queues with a full buffer for an offset reset. Pull responses normally report a reset, but a full
     * queue sends no pulls, and the reset may be meant to skip the message that blocks it.
     */
    public void lookForResets() {
        for (AssignedQueue queue : assigned.values()) {
            if (queue.isFull()) {
                offsets.wasReset(queue.queue()).thenAccept(reset -> {
                    queue.resumeIf(reset); // the next pull response has the new offset
                });
            }
        }
    }

    /** Commits a queue's progress. The future never fails; the next commit covers a failed one. */
    private CompletableFuture<Void> save(AssignedQueue queue) {
        int moves = queue.moves();
        long lastReset = offsets.lastReset(queue.queue());
        FinishedOffsets progress = queue.progress();
        long offset = progress.offset();
        if (offset < 0 || queue.isSaved(progress)) {
            return CompletableFuture.completedFuture(null);
        }
        long epoch = queue.lockEpoch();
        return offsets.saveProgress(queue.queue(), progress, epoch, lastReset).handle((done, failure) -> {
            if (failure == null) {
                queue.markSaved(progress, moves);
            } else if (isLockLost(failure) && epoch == queue.lockEpoch() && assigned.get(queue.queue()) == queue) {
                LOG.warn("{}, reacquiring the queue", failure.getMessage());
                reassign(queue.queue());
            } else {
                LOG.warn(
                        "offset {} of {} is not saved: {}",
                        offset,
                        queue.queue().describe(),
                        failure.getMessage());
            }
            return null;
        });
    }

    private static boolean isLockLost(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RequestFailedException refused && refused.code() == TriadCode.LOCK_LOST;
    }

    /** Renews the queue locks, including those of revoked queues whose listener calls still run. */
    public void renewLocks() {
        Stream.concat(assigned.keySet().stream(), leaving.keySet().stream())
                .map(MessageQueue::brokerName)
                .distinct()
                .forEach(this::renewLocks);
    }

    /**
     * Renews the locks at one broker group, so that a slow broker group delays no other. A queue that had another owner
     * meanwhile is reassigned. An expired lock stops consumption, so it is retried until it is granted.
     */
    private void renewLocks(String brokerName) {
        List<AssignedQueue> held = assigned.values().stream()
                .filter(queue -> queue.queue().brokerName().equals(brokerName))
                .toList();
        List<AssignedQueue> ending = leaving.values().stream()
                .map(Leaving::queue)
                .filter(queue -> queue.queue().brokerName().equals(brokerName) && !queue.isQuiet())
                .toList();
        Set<MessageQueue> wanted = new HashSet<>();
        held.forEach(queue -> wanted.add(queue.queue()));
        ending.forEach(queue -> wanted.add(queue.queue()));
        if (locks == null || wanted.isEmpty() || !renewing.add(brokerName)) {
            return;
        }
        long asked = ClientRuntime.monotonicMillis();
        CompletableFuture<Map<MessageQueue, Long>> answer;
        try {
            answer = locks.lock(brokerName, wanted);
        } catch (Error e) { // such as OutOfMemoryError; the next call retries
            renewing.remove(brokerName);
            throw e;
        }
        answer.whenComplete((granted, failure) -> {
            renewing.remove(brokerName);
            if (granted != null) {
                unlockUnassigned(granted.keySet());
                held.forEach(queue -> renewed((LockedQueue) queue, asked, granted.get(queue.queue())));
                ending.stream()
                        .filter(queue -> !granted.containsKey(queue.queue()))
                        .forEach(queue -> ((LockedQueue) queue).refused(asked));
            }
            if (held.stream().anyMatch(AssignedQueues::lockIsExpiring)) {
                later(LOCK_RETRY_MILLIS, () -> renewLocks(brokerName));
            }
        });
    }

    /** @param epoch null if another member holds the lock */
    private void renewed(LockedQueue queue, long asked, @Nullable Long epoch) {
        if (epoch == null) {
            queue.refused(asked);
        } else if (assigned.get(queue.queue()) != queue || leaving.containsKey(queue.queue())) {
            LOG.debug("{} was revoked meanwhile; the response belongs to an earlier assignment", queue.queue());
        } else if (queue.fetchedBefore() >= 0 && hadAnotherOwner(queue, epoch)) {
            LOG.warn(
                    "the lock of {} expired; reacquiring the queue",
                    queue.queue().describe());
            reassign(queue.queue());
        } else {
            queue.locked(asked, epoch, trustMillis);
        }
    }

    /** Whether a started queue's lock has expired, or is about to expire, as after a disconnect. */
    private static boolean lockIsExpiring(AssignedQueue queue) {
        return queue.fetchedBefore() >= 0 && ((LockedQueue) queue).lockLapsesWithin(QueueLocks.CUT_OFF_MILLIS);
    }

    /**
     * Handles the loss of all connections to a broker group, which may soon give the locks to other members. Shortens
     * the locks, and tries to renew them before consumption has to stop.
     */
    public void cutOff(BrokerGroup group) {
        if (locks == null) {
            return;
        }
        assignedOrRevoking().stream()
                .filter(queue -> queue.queue().brokerName().equals(group.name()))
                .forEach(queue -> ((LockedQueue) queue).cutOff());
        renewLocks(group.name());
    }

    /** Each grant to a new holder raises the epoch by 1. So a larger step shows that another member held the lock. */
    private static boolean hadAnotherOwner(LockedQueue queue, long epoch) {
        return epoch == 0 ? queue.lockHasLapsed() : epoch > queue.lockEpoch() + 1;
    }

    /** Releases locks that were granted after a revocation. They would block the next owner until they expire. */
    private synchronized void unlockUnassigned(Set<MessageQueue> granted) {
        for (MessageQueue queue : granted) {
            if (locks != null && !assigned.containsKey(queue) && !leaving.containsKey(queue)) {
                var unused = locks.unlock(queue);
            }
        }
    }

    @Override
    public void leaderChanged(BrokerGroup group) {
        for (AssignedQueue queue : assigned.values()) {
            if (queue.queue().brokerName().equals(group.name())) {
                queue.leaderChanged();
            }
        }
    }

    private boolean later(long millis, Runnable what) {
        try {
            runtime.timer().schedule(what, millis, TimeUnit.MILLISECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
