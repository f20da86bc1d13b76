package io.triadmq.raftlog.jraft.rpc;

import java.util.concurrent.TimeUnit;

/**
 * Chooses the commit index that a request with entries tells a follower. The index advances in steps, so the follower
 * applies many small entries in one round. An older commit index is always safe. Heartbeats, including those of a read
 * barrier, carry the current one.
 *
 * <p>Guarded by the replicator's lock.
 */
final class CommitPace {
    static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A follower keeps entries on its heap until it has applied them. */
    static final long STEP_BYTES = 256 * 1024;

    private long told;
    private long toldAt;
    private long bytesSince = STEP_BYTES;

    long tell(long committed, long requestBytes, long nowNanos) {
        bytesSince += requestBytes;
        if (bytesSince >= STEP_BYTES || nowNanos - toldAt >= STEP_NANOS) {
            told = committed;
            toldAt = nowNanos;
            bytesSince = 0;
        }
        return Math.min(told, committed);
    }

    /** A follower cannot use a heartbeat's index for entries that it lacks. So their request repeats the index. */
    void heartbeatTold(long committed) {
        told = Math.max(told, committed);
    }
}
