package io.triadmq.broker.service.messaging.group;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.AppendOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the queue locks of departed consumers, so that other members need not wait for the 60 s lease to expire.
 *
 * <p>Every node records departures, and the leader releases the locks through the log. A new leader therefore knows of
 * clients that left during the election or died with the old leader. A client has departed once a complete member list
 * lacks it after {@link #GRACE}. A client that has reconnected by then, or already pulls on a new connection, keeps its
 * locks. So does a client that this node never saw, until its lease expires.
 *
 * <p>A TriadMQ client that is connected but not a member has timed out, or is closing with a listener call in flight.
 * It keeps its locks until it stops renewing them, and so do {@link UnregisteredLockers}. The grace starts again when such
 * a client disconnects. Every client keeps its locks during a {@link TakeoverLockHold}.
 *
 * <p>Thread-safe.
 */
public final class LockReleaser {
    private static final Logger LOG = LoggerFactory.getLogger(LockReleaser.class);

    /** Long enough to connect and pull again, short against the three seconds in which queues must be taken over. */
    static final Duration GRACE = Duration.ofSeconds(1);

    /** The lease of a queue lock, as in a stock broker. After it there is nothing left to release. */
    public static final Duration LEASE = Duration.ofSeconds(60);

    private static final long RETRY_MILLIS = 100;

    /** Limits the recorded departures. Further clients keep their locks until the lease expires. */
    private final int maxDeparted = Environment.current().tableSize(100_000, 160);

    private final ScheduledExecutorService timer;
    private final LongSupplier nanoClock;
    private final Leadership leadership;
    private final GroupMembership membership;
    private final MemberTimeouts timeouts;
    private final UnregisteredLockers lockers;
    private final LongSupplier logClock;
    private final QueueLocks locks;
    private final TakeoverLockHold hold;
    private final Proposals proposals;
    private final Consumer<String> released;
    /** When each member departed, in nanoseconds. */
    private final Map<Member, Long> departed = new ConcurrentHashMap<>();

    private final AtomicBoolean scheduled = new AtomicBoolean();

    private record Member(String group, String clientId) {}

    /** @param released told the name of a group whose queues have become free; must not block */
    public LockReleaser(
            ScheduledExecutorService timer,
            LongSupplier nanoClock,
            Leadership leadership,
            GroupMembership membership,
            MemberTimeouts timeouts,
            UnregisteredLockers lockers,
            LongSupplier logClock,
            QueueLocks locks,
            TakeoverLockHold hold,
            Proposals proposals,
            Consumer<String> released) {
        this.timer = timer;
        this.nanoClock = nanoClock;
        this.leadership = leadership;
        this.membership = membership;
        this.timeouts = timeouts;
        this.lockers = lockers;
        this.logClock = logClock;
        this.locks = locks;
        this.hold = hold;
        this.proposals = proposals;
        this.released = released;
    }

    /** No node knows this client as a member of the group any more, as far as this node can tell. */
    public void memberGone(String group, String clientId) {
        if (departed.size() < maxDeparted) {
            departed.put(new Member(group, clientId), nanoClock.getAsLong());
            schedule(GRACE.toMillis());
        }
    }

    /** Starts to release the locks of the clients that departed before this node became leader. */
    public void leaderStarted() {
        schedule(0);
    }

    private void schedule(long delayMillis) {
        if (!departed.isEmpty() && scheduled.compareAndSet(false, true)) {
            try {
                timer.schedule(this::look, delayMillis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                LOG.debug("stopping, the next leader releases locks");
            }
        }
    }

    private void look() {
        scheduled.set(false);
        long now = nanoClock.getAsLong();
        departed.values().removeIf(since -> now - since > LEASE.toNanos());
        if (!leadership.current().leading()) {
            return;
        }
        if (hold.isActiveAt(logClock.getAsLong())) {
            schedule(RETRY_MILLIS);
            return;
        }
        departed.forEach((member, since) -> {
            // Read before the next check, so that the release leaves out a renewal that the check has not seen.
            OptionalLong until = locks.heldUntil(member.group(), member.clientId());
            Optional<List<ConsumerMember>> members = membership.members(member.group());
            boolean back = members.orElse(List.of()).stream()
                    .anyMatch(one -> one.clientId().equals(member.clientId()));
            if (!back && until.isPresent() && isRenewing(member, until.getAsLong())) {
                departed.replace(member, since, now);
            } else if (now - since >= GRACE.toNanos() && members.isPresent()) {
                departed.remove(member, since);
                if (!back && until.isPresent()) {
                    release(member, since, until.getAsLong());
                }
            }
        });
        schedule(RETRY_MILLIS);
    }

    /** Whether the client is connected, and may still trust its last renewal. */
    private boolean isRenewing(Member member, long heldUntil) {
        Duration trust = timeouts.lockGrace(member.clientId());
        if (trust.isZero() && lockers.contains(member.clientId())) {
            trust = LEASE;
        }
        long renewedAt = heldUntil - LEASE.toMillis();
        return !trust.isZero() && logClock.getAsLong() - renewedAt < trust.toMillis();
    }

    private void release(Member gone, long since, long heldUntil) {
        proposals.propose(new ConsumerCommand.ReleaseLocks(gone.group(), gone.clientId(), heldUntil), outcome -> {
            boolean held = locks.heldUntil(gone.group(), gone.clientId()).isPresent();
            if (outcome instanceof AppendOutcome.Applied && !held) { // leases may have been prolonged just before
                LOG.info("released the queue locks of {} in group {}, which is gone", gone.clientId(), gone.group());
                released.accept(gone.group());
            } else {
                departed.putIfAbsent(gone, since);
                schedule(RETRY_MILLIS);
            }
        });
    }
}
