package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.store.model.QueueId;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides for one consumer group whether this broker group needs the wider members to take all queues. A wrong decision
 * delays messages and skips none, because the {@link RolloutGates} hold in any case. Times are monotonic nanoseconds.
 * Thread-safe; no I/O.
 *
 * <p>During a rolling deployment, a consumer group can have wider members, whose subscription takes more messages, and
 * narrower ones. A message that only the wider members want is reserved for them. A narrower member stops at such a
 * message, so its queue stalls until the wider members displace it. Each broker group votes, because all must give
 * consumers the same member list.
 */
public final class Displacement {
    /** Covers a stock client's rebalance, which comes every 20 s, and a queue lock that has to expire. */
    static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(90);

    /** The wider members get another try after this time, because a frozen process or a broken link may have recovered. */
    static final Duration RETRY_PAUSE = Duration.ofMinutes(10);

    /** What a broker group asks for. The last constant that any broker group names holds for all of them. */
    public enum Vote {
        SHARE,
        DISPLACE,
        /** The wider members have left a queue unread, so the narrower members get queues again. */
        GIVE_UP;

        public Vote and(Vote other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /**
     * A queue that has messages after the consumer group's position.
     *
     * @param needsWiderMember whether some members lack the topic, and the queue has a wanted message or no known position
     * @param started false while the position is unknown. The wider member then chooses its start when it gets the queue
     * @param locked whether a member has the queue's lock. A narrower member keeps it until its running call ends
     */
    record Backlog(QueueId queue, long position, boolean needsWiderMember, boolean started, boolean locked) {}

    private record Pulled(String clientId, long offset) {}

    private record Idle(long position, long sinceNanos) {}

    private final Map<QueueId, Pulled> pulledByWider = new HashMap<>();
    private final Map<QueueId, Long> lowestPulls = new HashMap<>();
    private Map<QueueId, Idle> idle = Map.of();
    private Set<String> widerMembers = Set.of();
    private boolean needed;
    private Vote own = Vote.SHARE;
    private Vote elsewhere = Vote.SHARE;
    private long gaveUpNanos;

    /** A narrower member has reached a reserved message. Returns whether it is the first one. */
    synchronized boolean narrowerMemberWaits() {
        boolean first = !needed;
        needed = true;
        return first;
    }

    synchronized void widerMemberPulls(String clientId, QueueId queue, long offset) {
        pulledByWider.put(queue, new Pulled(clientId, offset));
        lowestPulls.merge(queue, offset, Math::min);
    }

    /** Whether a wider member has asked for a message before this offset. */
    synchronized boolean hasPulledBefore(QueueId queue, long offset) {
        return lowestPulls.getOrDefault(queue, offset) < offset;
    }

    /** The offset of a wider member's latest pull; 0 if there was none. */
    synchronized long pulledFrom(QueueId queue) {
        Pulled pulled = pulledByWider.get(queue);
        return pulled == null ? 0 : pulled.offset();
    }

    synchronized void othersVote(Vote vote) {
        elsewhere = vote;
    }

    synchronized Vote vote() {
        return own;
    }

    /** Whether the displacement is active, or has been given up. */
    synchronized boolean hasBegun() {
        return !widerMembers.isEmpty() && own.and(elsewhere) != Vote.SHARE;
    }

    synchronized boolean isActive() {
        return !widerMembers.isEmpty() && own.and(elsewhere) == Vote.DISPLACE;
    }

    /**
     * Updates this broker group's vote. It asks for a displacement once a message needs a wider member, and gives up if
     * those members leave a queue unread for {@link #TAKEOVER_TIMEOUT}.
     *
     * @param wider the client ids of the members that would get all queues. Empty if none of them reaches this broker group,
     *     which then asks for no displacement, but still gives up one that another broker group has begun
     */
    synchronized void look(Set<String> wider, List<Backlog> backlogs, long nowNanos) {
        boolean changed = !wider.equals(widerMembers);
        if (changed) {
            needed &= widerMembers.isEmpty() || !Collections.disjoint(wider, widerMembers);
            widerMembers = wider;
        }
        if (changed || wider.isEmpty()) {
            pulledByWider.values().removeIf(pulled -> !wider.contains(pulled.clientId()));
        }
        if (own == Vote.GIVE_UP && !changed && nowNanos - gaveUpNanos < RETRY_PAUSE.toNanos()) {
            return;
        }
        needed |= backlogs.stream().anyMatch(backlog -> backlog.needsWiderMember() && backlog.started());
        boolean wanted = needed || backlogs.stream().anyMatch(Backlog::needsWiderMember);
        own = wanted && !wider.isEmpty() ? Vote.DISPLACE : Vote.SHARE;
        idle = own.and(elsewhere) == Vote.DISPLACE ? idleAmong(backlogs, nowNanos) : Map.of();
        boolean leftUnread =
                idle.values().stream().anyMatch(queue -> nowNanos - queue.sinceNanos() >= TAKEOVER_TIMEOUT.toNanos());
        if (leftUnread) {
            own = Vote.GIVE_UP;
            gaveUpNanos = nowNanos;
            idle = Map.of();
        }
    }

    /** A position that moves also shows a reader, because a follower of an earlier release serves the wider members itself. */
    private Map<QueueId, Idle> idleAmong(List<Backlog> backlogs, long nowNanos) {
        Map<QueueId, Idle> found = new HashMap<>();
        for (Backlog backlog : backlogs) {
            if (!backlog.locked() && !pulledByWider.containsKey(backlog.queue())) {
                Idle known = idle.get(backlog.queue());
                boolean unmoved = known != null && known.position() == backlog.position();
                found.put(backlog.queue(), unmoved ? known : new Idle(backlog.position(), nowNanos));
            }
        }
        return found;
    }
}
