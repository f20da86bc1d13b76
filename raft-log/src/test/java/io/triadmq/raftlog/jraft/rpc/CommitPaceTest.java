package io.triadmq.raftlog.jraft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class CommitPaceTest {
    private final CommitPace pace = new CommitPace();

    @Test
    void smallEntries_advanceTheIndexOncePerStep() {
        assertEquals(10, pace.tell(10, 100, 0));
        assertEquals(10, pace.tell(11, 100, 1));
        assertEquals(10, pace.tell(12, 100, CommitPace.STEP_NANOS - 1));
        assertEquals(13, pace.tell(13, 100, CommitPace.STEP_NANOS));
        assertEquals(13, pace.tell(14, 100, CommitPace.STEP_NANOS + 1));
    }

    @Test
    void manyBytes_advanceItAtOnce() {
        assertEquals(10, pace.tell(10, 100, 0));
        assertEquals(10, pace.tell(11, CommitPace.STEP_BYTES - 1, 1));
        assertEquals(12, pace.tell(12, 1, 2));
    }

    @Test
    void entriesAfterAHeartbeat_repeatItsIndex() {
        assertEquals(10, pace.tell(10, 100, 0));
        pace.heartbeatTold(12);
        assertEquals(12, pace.tell(13, 100, 1));
    }
}
