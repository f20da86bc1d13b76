package io.triadmq.broker.service.messaging.group;

import io.triadmq.protocol.internal.LockTimes;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides whether the leader may release the queue locks of a client that has left a consumer group, before their lease
 * ends. The leader must not release a lock that its holder may still trust. {@link LockReleaser} gathers the facts, and
 * carries the decision out.
 *
 * <p>The functions are pure.
 *
 * <p>With TriadMQ's client, a running listener call keeps its queue, and a paused broker or an election moves nothing.
 * If a member crashes just before a restarted node becomes the leader, that node has not seen it leave, so its queues
 * wait up to 60 s until the locks expire.
 *
 * <p>RocketMQ's clients have no fencing token, and trust a lock for 30 s after its renewal, also without a connection.
 * The leader cannot tell a crash from a broken connection, so it keeps their locks for 31 s after the last renewal
 * unless they unlock. The other members of clients 4.9.8 and 5.5 then continue at once. Those of client 4.3.2 wait up
 * to 23 s more with any server, because they notice the lock of a new queue only at their next renewal of all locks.
 */
final class LockReleaseRule {
    /** Whether the client is in the consumer group's member list again. */
    enum Membership {
        /** The list is not complete. The client may be behind a follower that has not reported, or may pull before its heartbeat. */
        UNKNOWN,
        /** Also a member that is refused for its subscription. It trusts its locks until its next rebalance unlocks them. */
        MEMBER,
        /** The complete list lacks the client. */
        ABSENT
    }

    /**
     * What the leader knows about one departed client of one consumer group.
     *
     * @param takeoverMillis the log time at which a site takeover began this generation; empty if none did
     * @param departedNanos when the client left, or when its grace last restarted
     * @param heldUntilMillis the log time at which the client's last lease ends; empty if it holds no lock
     * @param stockClient whether the holder is RocketMQ's client, which trusts its locks after a disconnect too
     */
    record Facts(
            OptionalLong takeoverMillis,
            long departedNanos,
            OptionalLong heldUntilMillis,
            boolean stockClient,
            Membership membership,
            HolderConnection connection) {}

    /** The time on both clocks. Departures use the node's monotonic clock, and leases use the log's. */
    record Now(long nanos, long logMillis) {}

    enum Decision {
        /** Keep the locks, and decide again later. */
        WAIT,
        /** As {@link #WAIT}, and count the grace from now. The client then gets the whole grace after it disconnects. */
        RESTART_GRACE,
        /** Forget the departure, because the client is back or holds no lock. */
        FORGET,
        RELEASE
    }

    private LockReleaseRule() {}

    static Decision mayRelease(Facts facts, Now now) {
        if (isInTakeoverHold(facts, now)) {
            return Decision.WAIT;
        }
        boolean holdsWithoutMembership = facts.heldUntilMillis().isPresent() && facts.membership() != Membership.MEMBER;
        if (holdsWithoutMembership && isRenewing(facts, now)) {
            return Decision.RESTART_GRACE;
        }
        if (now.nanos() - facts.departedNanos() < LockTimes.DISCONNECT_GRACE.toNanos()) {
            return Decision.WAIT;
        }
        if (facts.membership() == Membership.UNKNOWN) {
            boolean obsolete = facts.heldUntilMillis().isEmpty()
                    && now.nanos() - facts.departedNanos() > LockTimes.LEASE.toNanos();
            return obsolete ? Decision.FORGET : Decision.WAIT;
        }
        if (holdsWithoutMembership && facts.stockClient() && isRenewedWithin(LockTimes.STOCK_HOLD, facts, now)) {
            return Decision.WAIT;
        }
        return holdsWithoutMembership ? Decision.RELEASE : Decision.FORGET;
    }

    /**
     * Decides on a node that does not lead, and keeps the departure in case it is elected. After a whole lease under a leader, the
     * client has lost its locks or has renewed them. Leases stand still without a leader, so the departure must then stay.
     */
    static Decision whileNotLeading(boolean hasLeader, long ageNanos) {
        if (hasLeader) {
            return ageNanos > LockTimes.LEASE.toNanos() ? Decision.FORGET : Decision.WAIT;
        }
        // A restart at every look would add the grace to each short election.
        return ageNanos > LockTimes.LEASE.toNanos() / 2 ? Decision.RESTART_GRACE : Decision.WAIT;
    }

    /**
     * A consumer at the cut-off site is gone for the new leader. But its connections to the old nodes stay open, so it still trusts its
     * locks. A clock that was set far back ends the hold.
     */
    private static boolean isInTakeoverHold(Facts facts, Now now) {
        return facts.takeoverMillis().isPresent()
                && Math.abs(now.logMillis() - facts.takeoverMillis().getAsLong()) < LockTimes.TAKEOVER_HOLD.toMillis();
    }

    /**
     * Whether the client is connected, and may still trust its last renewal. A client that is not silent unlocks its queues itself, so
     * it gets the whole lease.
     */
    private static boolean isRenewing(Facts facts, Now now) {
        if (facts.connection() instanceof HolderConnection.Unknown) {
            return false;
        }
        Duration kept = facts.connection() instanceof HolderConnection.Silent silent
                ? LockTimes.silenceGrace(silent.memberTimeout())
                : LockTimes.LEASE;
        return isRenewedWithin(kept, facts, now);
    }

    private static boolean isRenewedWithin(Duration time, Facts facts, Now now) {
        long renewedAtMillis = facts.heldUntilMillis().getAsLong() - LockTimes.LEASE.toMillis();
        return now.logMillis() - renewedAtMillis < time.toMillis();
    }
}
