package io.triadmq.chaos.checker.availability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.checker.OutsideLoad;
import io.triadmq.chaos.checker.Panel;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Result.Status;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the checker of send latency during a follower's fault. Sends normally take 10 ms, so the limit is 45 ms. */
final class FollowerSlowsNobodyTest {
    private static final Duration USUAL = Duration.ofMillis(10);

    @Test
    void sendsThatTakeLongerThroughout_breakIt_thoughNoWaitIsLong() {
        assertEquals(Status.HELD, judge("disk-slow-follower", 43).status());
        Result result = judge("disk-slow-follower", 47);
        assertEquals(Status.BROKEN, result.status());
        assertTrue(result.evidence().get(0).endsWith("from operation 401 to operation 402"), result.toString());
    }

    @Test
    void faultOfALeader_isNotJudged() {
        assertEquals(Status.NOT_JUDGED, judge("disk-slow-leader", 500).status());
    }

    @Test
    void slowdownThatOutsideLoadExplains_isInconclusive() {
        Result result = judge("pause-follower", 47);

        assertEquals(Status.INCONCLUSIVE, throughout(7).applyTo(result).status());
        assertEquals(Status.BROKEN, throughout(2).applyTo(result).status());
    }

    private static OutsideLoad throughout(int percent) {
        return new OutsideLoad(
                List.of(new OutsideLoad.Sample(0, Duration.ofMinutes(1).toNanos(), percent)));
    }

    private static Result judge(String fault, long millis) {
        List<Operation> history = TimedSends.around(fault, USUAL, Duration.ofMillis(millis));
        FaultWindows faults = new FaultWindows();
        Panel panel = new Panel(List.of(faults), List.of(new FollowerSlowsNobody(faults, Set.of("enqueue"))));
        history.forEach(panel::see);
        return panel.results().get(0);
    }
}
