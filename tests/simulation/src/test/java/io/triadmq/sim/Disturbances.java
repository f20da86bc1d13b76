package io.triadmq.sim;

import io.triadmq.sim.Consumers.Style;
import io.triadmq.sim.Oracle.Reader;
import java.time.Duration;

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
        Reader reader = call.reader;
        long since = call.began - REBALANCE_NANOS;
        if (hasFaultOrResetSince(reader, since)) {
            return true;
        }
        boolean leaderChanged = leaders.changedSince(call.queue().brokerName(), since);
        return switch (reader.style) {
            // A leaving member's last commit may find no leader.
            case ORDERLY -> hasRebalanced(call) && leaderChanged;
            // A lease may end while its acknowledgement finds no leader.
            case SHARED -> leaderChanged;
            case CONCURRENT, BROADCASTING -> hasRebalanced(call);
        };
    }

    private boolean hasFaultOrResetSince(Reader reader, long since) {
        return reader.offsetsMovedUntil >= 0 || reader.memberFaultUntil >= since || leaders.failedRequestsSince(since);
    }

    /**
     * Whether a concurrent member had finished the call before any handover of its queue, and nothing has disturbed the handovers
     * since. The next owner then leaves the message out, although {@link #mayRepeat} holds.
     */
    boolean wasHandedOverAsFinished(Call call) {
        Reader reader = call.reader;
        long since = call.began - REBALANCE_NANOS;
        // The members ask any of the topic's broker groups for the member list.
        boolean disturbed = hasFaultOrResetSince(reader, since)
                || reader.queuesChanged >= since
                || leaders.anyChangedSince(call.began - REBALANCE_IN_FAILOVER_NANOS);
        return reader.style == Style.CONCURRENT
                && !disturbed
                && reader.memberChanges.stream()
                        .noneMatch(
                                change -> change.ended >= since && change.began - SEND_BACK_NANOS <= call.batchEnded);
    }

    /** A partition can delay a pop until its member has given it up. That pop still takes a lease, which no listener sees. */
    boolean mayHaveLostLeaseSince(long time) {
        return leaders.hadNetworkFaultSince(time);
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
