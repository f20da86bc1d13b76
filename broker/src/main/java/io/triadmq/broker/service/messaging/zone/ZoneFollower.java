package io.triadmq.broker.service.messaging.zone;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.state.GroupTable;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Holds a follower's side of reads in a zone: whether it is current, and the content of its next report. It reports nothing unless the
 * node has a zone and some consumer group reads in its zone. Thread-safe.
 */
public final class ZoneFollower {
    public static final long REPORT_MILLIS = 250;

    /** Longer than a long poll. */
    private static final long READERS_NANOS = TimeUnit.SECONDS.toNanos(25);

    private final String nodeId;
    private final String zone;
    private final IntSupplier brokerId;
    private final GroupTable groups;
    private final Leadership leadership;
    private final LongSupplier appliedIndex;
    private final Runnable endLongPolls;
    private final LongSupplier nanoClock;
    private final ServedReads served = new ServedReads();

    private volatile boolean current;
    private volatile boolean stopping;
    private volatile long lastPullNanos;

    // Guarded by this.
    private final FollowerCurrency currency = new FollowerCurrency();
    private long groupsVersion = -1;
    private boolean isWanted;
    private boolean wasCurrent;

    /** @param zone empty if the node has none */
    public ZoneFollower(
            String nodeId,
            String zone,
            IntSupplier brokerId,
            GroupTable groups,
            Leadership leadership,
            LongSupplier appliedIndex,
            Runnable endLongPolls,
            LongSupplier nanoClock) {
        this.nodeId = nodeId;
        this.zone = zone;
        this.brokerId = brokerId;
        this.groups = groups;
        this.leadership = leadership;
        this.appliedIndex = appliedIndex;
        this.endLongPolls = endLongPolls;
        this.nanoClock = nanoClock;
        this.lastPullNanos = nanoClock.getAsLong() - READERS_NANOS;
    }

    String zone() {
        return zone;
    }

    int brokerId() {
        return brokerId.getAsInt();
    }

    ServedReads served() {
        return served;
    }

    /** As of the last {@link #check}. */
    public boolean isCurrent() {
        return current && !stopping;
    }

    /** Records a pull from this node's zone. */
    void pulled() {
        lastPullNanos = nanoClock.getAsLong();
    }

    public boolean hasReaders() {
        return nanoClock.getAsLong() - lastPullNanos < READERS_NANOS;
    }

    /** From now on the node sends its consumers back, and its reports say so. */
    public void beginStop() {
        stopping = true;
    }

    /** Decides whether the node is current. Call it every {@link #REPORT_MILLIS}. */
    public void check() {
        if (hasLapsed() && hasReaders()) {
            endLongPolls.run();
        }
    }

    /** True twice in a row, because a pull that was admitted before the lapse may begin to wait after it. */
    private synchronized boolean hasLapsed() {
        boolean recently = current || wasCurrent;
        wasCurrent = current;
        current = !stopping
                && reports()
                && !leadership.isStalledFollower()
                && currency.isCurrent(appliedIndex.getAsLong(), nanoClock.getAsLong());
        return recently && !current;
    }

    /** Whether this node takes part as a follower. */
    public synchronized boolean reports() {
        if (zone.isEmpty() || leadership.current().leading()) {
            return false;
        }
        long version = groups.version();
        if (version != groupsVersion) {
            groupsVersion = version;
            isWanted = groups.all().stream().anyMatch(ZoneReads::readsInZone);
        }
        return isWanted;
    }

    public ZoneReport takeReport() {
        ServedReads.Taken taken = served.take();
        return new ZoneReport(nodeId, brokerId(), zone, isCurrent(), hasReaders(), taken.reads(), taken.refusals());
    }

    /** Records the leader's response to the report that left at {@code askedNanos}. */
    public synchronized void confirmed(long leaderAppliedIndex, long askedNanos) {
        currency.leaderHadApplied(leaderAppliedIndex, askedNanos);
    }
}
