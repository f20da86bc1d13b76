package io.triadmq.chaos.checker.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.chaos.checker.Result.Status;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.history.Keyword;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests the checker that NameServers report the current leader. Node n0 leads term 3, and n1 term 4. Times are in
 * seconds.
 */
final class LeaderIsKnownTest {
    private static final String NAME_SERVER = "namesrv-0";

    private final LeaderIsKnown checker = new LeaderIsKnown();

    @Test
    void leaderThatIsNamed_isFine_andAnotherOneIsNot() {
        serves(0, "n0", 3);
        told(1, "n1");
        told(4, "n0");
        serves(9, "n0", 3);
        assertEquals(Status.HELD, checker.result().status());
        told(10, "n1");
        serves(11, "n0", 3);
        assertEquals(Status.HELD, checker.result().status(), "n1 may have been elected a moment before");
        serves(14, "n0", 3);
        assertEquals(Status.BROKEN, checker.result().status());
    }

    @Test
    void newLeader_mayBeNamedBeforeItServes() {
        serves(0, "n0", 3);
        told(5, "n1");
        serves(5.1, "n0", 3);
        serves(5.2, "n1", 4);
        serves(20, "n0", 3);
        serves(20, "n1", 4);
        assertEquals(Status.HELD, checker.result().status());
    }

    @Test
    void leaderThatComesBack_mayNotBeNamedAgain() {
        serves(0, "n0", 3);
        serves(5, "n1", 4);
        told(9, "n0");
        serves(13, "n1", 4);
        assertEquals(Status.BROKEN, checker.result().status());
    }

    /** Faults that do not affect the NameServer give it no extra time. */
    @Test
    void nameServerThatIsCutOffOrNew_hasTimeToLearn() {
        told(0, "n0");
        serves(0, "n0", 3);
        fault(5, "start-partition", "broker-a-n0>namesrv-0", FaultWindows.BEGIN);
        told(9, "n1");
        serves(13, "n0", 3);
        fault(14, Recovers.RECOVERED, "", "");
        told(16, "n1");
        fault(20, "kill", NAME_SERVER, FaultWindows.BEGIN);
        told(24, "n1");
        fault(25, Recovers.RECOVERED, "", "");
        serves(28, "n0", 3);
        assertEquals(Status.NOT_JUDGED, checker.result().status());
        fault(29, "kill", "broker-a-n2", FaultWindows.BEGIN);
        told(30, "n1");
        serves(34, "n0", 3);
        assertEquals(Status.BROKEN, checker.result().status());
    }

    @Test
    void pausedLeader_needNotBeNamed_untilItHasResumed() {
        serves(0, "n0", 3);
        fault(5, "pause", "n2,n0", FaultWindows.BEGIN);
        told(9, "n1");
        serves(13, "n0", 3);
        fault(13.1, "resume", "n2,n0", "end");
        told(14, "n1");
        serves(18, "n0", 3);
        assertEquals(Status.NOT_JUDGED, checker.result().status());
        told(19, "n1");
        serves(23, "n0", 3);
        assertEquals(Status.BROKEN, checker.result().status());
    }

    @Test
    void leaderThatAPowerFaultPauses_needNotBeNamed_untilTheRecovery() {
        serves(0, "n0", 3);
        Map<String, Object> extras =
                Map.of(FaultWindows.PHASE, FaultWindows.BEGIN, FaultWindows.FAULT, "power-with-isolated-follower");
        checker.see(new Operation(0, nanos(1), Operation.NEMESIS, OpType.INFO, "power-cut", "n1", null, extras));
        told(9, "n1");
        serves(13, "n0", 3);
        assertEquals(Status.NOT_JUDGED, checker.result().status());

        fault(14, Recovers.RECOVERED, "", "");
        told(18, "n1");
        serves(22, "n0", 3);
        assertEquals(Status.BROKEN, checker.result().status());
    }

    @Test
    void successorOfAPausedLeader_mustBeNamed() {
        serves(0, "n0", 3);
        fault(5, "pause", "n0", FaultWindows.BEGIN);
        serves(7, "n1", 4);
        told(11, "n0");
        serves(15, "n1", 4);
        assertEquals(Status.BROKEN, checker.result().status());
    }

    private void serves(double time, String node, long term) {
        see(
                time,
                "observe",
                Map.of(
                        Keyword.of("node"),
                        node,
                        Keyword.of("group"),
                        "broker-a",
                        Keyword.of("term"),
                        term,
                        Keyword.of("serving"),
                        true));
    }

    private void told(double time, String leader) {
        see(time, LeaderIsKnown.TELL, LeaderIsKnown.told(NAME_SERVER, "broker-a", leader));
    }

    private void see(double time, String f, Object value) {
        checker.see(new Operation(0, nanos(time), 1, OpType.OK, f, value, null, Map.of()));
    }

    private void fault(double time, String f, String target, String phase) {
        Map<String, Object> extras = Map.of(FaultWindows.PHASE, phase);
        checker.see(new Operation(0, nanos(time), Operation.NEMESIS, OpType.INFO, f, target, null, extras));
    }

    private static long nanos(double seconds) {
        return (long) (seconds * TimeUnit.SECONDS.toNanos(1));
    }
}
