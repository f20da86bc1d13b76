package io.triadmq.raftlog.jraft.rpc;

import static io.triadmq.raftlog.jraft.rpc.FollowerLinger.MAX_REQUEST_BYTES;
import static io.triadmq.raftlog.jraft.rpc.FollowerLinger.NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class FollowerLingerTest {
    private final FollowerLinger linger = new FollowerLinger();

    @Test
    void spareFollower_waitsUntilTheMajorityNeedsIt() {
        linger.sent(100, true, 0);
        assertEquals(0, linger.remainingNanos(1));
        linger.acknowledged(true);
        assertEquals(NANOS - 1, linger.remainingNanos(1));
        assertEquals(0, linger.remainingNanos(NANOS + 1));
        linger.acknowledged(false);
        assertEquals(0, linger.remainingNanos(1));
    }

    @Test
    void followerThatIsBehindOrGetsLargeRequests_neverWaits() {
        linger.acknowledged(true);
        linger.sent(100, false, 0);
        assertEquals(0, linger.remainingNanos(0));
        linger.sent(MAX_REQUEST_BYTES + 1, true, 0);
        assertEquals(0, linger.remainingNanos(0));
    }
}
