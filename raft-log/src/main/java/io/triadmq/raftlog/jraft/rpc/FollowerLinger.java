package io.triadmq.raftlog.jraft.rpc;

import java.util.concurrent.TimeUnit;

/**
 * Batches small entries for a follower that the majority does not need at present. A request costs nearly the same CPU for one
 * small entry as for ten, on both nodes.
 *
 * <p>A follower is spare while its acknowledgements arrive after the commit. It then gets one request per {@link #NANOS}. If a
 * faster follower pauses, the spare one's next acknowledgement commits, which ends its linger. The commit rule is not affected.
 *
 * <p>Thread-safe. An outdated value only moves a request by the linger time.
 */
final class FollowerLinger {
    static final long NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** In a larger request, the bytes cost more than the request. */
    static final long MAX_REQUEST_BYTES = 64 * 1024;

    private volatile boolean spare;
    private volatile long untilNanos;

    /** @param caughtUp whether the request ends with the leader's last entry */
    void sent(long bytes, boolean caughtUp, long nowNanos) {
        untilNanos = caughtUp && bytes <= MAX_REQUEST_BYTES ? nowNanos + NANOS : nowNanos;
    }

    void acknowledged(boolean alreadyCommitted) {
        spare = alreadyCommitted;
    }

    /** The time until the next request; 0 if it may leave now. */
    long remainingNanos(long nowNanos) {
        return spare ? Math.max(0, untilNanos - nowNanos) : 0;
    }
}
