package io.triadmq.sim;

import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import java.time.Duration;
import java.util.Optional;

/** Knows when at-least-once delivery allows a consumer group to get a message again. */
final class Disturbances {
    /** The members of a consumer group need so long to agree on their queues. */
    private static final long REBALANCE_NANOS = Duration.ofSeconds(3).toNanos();

    /** The same if their first attempts meet a failover, and time out. */
    private static final long REBALANCE_IN_FAILOVER_NANOS =
            Duration.ofSeconds(20).toNanos();

    /** A concurrent member needs so long to send the failed messages of a batch back. */
    private static final long SEND_BACK_NANOS = Duration.ofMillis(100).toNanos();

    private final Leaders leaders;

    Disturbances(Leaders leaders) {
        this.leaders = leaders;
    }

    /** Whether something has happened since the call that may repeat it, or may start the count of its attempts again. */
    boolean mayRepeat(Call call) {
        return causeOfRepeat(call).isPresent();
    }

    /** The first reason for which {@link #mayRepeat} holds. */
    Optional<Allowance> causeOfRepeat(Call call) {
        return resetOrFaultAfter(call).or(() -> failoverOrRebalanceAfter(call));
    }

    private Optional<Allowance> resetOrFaultAfter(Call call) {
        Reader reader = call.reader;
        long since = call.began - REBALANCE_NANOS;
        // A reset moves no offset back over a message that enters its queue later.
        long inQueue = Math.max(call.message.began, call.message.due);
        if (inQueue <= Math.min(reader.offsetsMovedUntil, reader.firstFailedReset)) {
            return Optional.of(Allowance.REPEAT_AFTER_RESET);
        }
        return when(reader.memberFaultUntil >= since, Allowance.REPEAT_AFTER_MEMBER_FAULT)
                .or(() -> when(leaders.failedRequestsSince(since), Allowance.REPEAT_AFTER_FAILED_REQUESTS))
                .or(() -> when(inQueue <= reader.offsetsMovedUntil, Allowance.REPEAT_AFTER_FAILED_RESET));
    }

    private Optional<Allowance> failoverOrRebalanceAfter(Call call) {
        boolean leaderChanged = leaders.changedSince(call.queue().brokerName(), call.began - REBALANCE_NANOS);
        return switch (call.reader.style) {
            // A leaving member's last commit may find no leader.
            case ORDERLY -> when(hasRebalanced(call) && leaderChanged, Allowance.REPEAT_AFTER_FAILOVER);
            // A lease may end while its acknowledgement finds no leader.
            case SHARED -> when(leaderChanged, Allowance.REPEAT_AFTER_FAILOVER);
            case CONCURRENT, BROADCASTING -> when(hasRebalanced(call), Allowance.REPEAT_IN_REBALANCE);
        };
    }

    private static Optional<Allowance> when(boolean condition, Allowance allowance) {
        return condition ? Optional.of(allowance) : Optional.empty();
    }

    /**
     * Whether a concurrent member had finished the call before any handover of its queue, and nothing has disturbed the handovers
     * since. The next owner then leaves the message out, although {@link #mayRepeat} holds.
     */
    boolean wasHandedOverAsFinished(Call call) {
        Reader reader = call.reader;
        long since = call.began - REBALANCE_NANOS;
        // The members ask any of the topic's broker groups for the member list.
        boolean disturbed = resetOrFaultAfter(call).isPresent()
                || reader.queuesChanged >= since
                || leaders.anyChangedSince(call.began - REBALANCE_IN_FAILOVER_NANOS);
        return reader.style == Style.CONCURRENT
                && !disturbed
                && reader.memberChanges.stream()
                        .noneMatch(
                                change -> change.ended >= since && change.began - SEND_BACK_NANOS <= call.batchEnded);
    }

    /** Whether something has happened since that time that can keep a shared member from renewing a lease, or from ending it. */
    boolean mayHaveLetLeaseExpire(Reader reader, long since) {
        return reader.memberFaultUntil >= since || leaders.failedRequestsSince(since) || leaders.anyChangedSince(since);
    }

    /** An orderly member makes no dead letter while an outage keeps it from renewing its lock. It calls the listener again later. */
    boolean mayHaveDeferredDeadLetter(Call call) {
        return call.reader.style == Style.ORDERLY
                && !call.reader.deadLetters.contains(call.message.id)
                && leaders.changedSince(call.queue().brokerName(), call.began);
    }

    /** Whether a member has joined or left, or the members have got other queues, since shortly before the call. */
    boolean hasRebalanced(Call call) {
        long changed = Math.max(call.reader.membersChanged, call.reader.queuesChanged);
        // The failover of any broker group can delay a rebalance, because a member may ask it for the member list.
        return changed >= call.began - REBALANCE_NANOS
                || (changed >= Math.max(0, call.began - REBALANCE_IN_FAILOVER_NANOS)
                        && leaders.anyChangedSince(changed - REBALANCE_NANOS));
    }
}
