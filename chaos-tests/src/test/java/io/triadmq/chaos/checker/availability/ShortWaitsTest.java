package io.triadmq.chaos.checker.availability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.checker.OutsideLoad;
import io.triadmq.chaos.checker.Panel;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Result.Status;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the checker that limits how long each kind of fault may make a queue unavailable. */
final class ShortWaitsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long BETWEEN = 20 * SECOND;

    private final List<Operation> history = new ArrayList<>();
    private long now = SECOND;

    @Test
    void leaderKilled_mayTakeFiveSeconds_butNotMostly() {
        fault("kill-leader", 4.9);
        fault("kill-leader", 0.3);
        fault("kill-leader", 1.9);
        assertEquals(Status.HELD, judge().status());
        fault("kill-leader", 2.1);
        fault("kill-leader", 2.1);
        Result result = judge();
        assertEquals(1, result.counts().get("mostly too long"), result.toString());
        assertEquals(2100, result.counts().get("kill-leader p50, ms"));
        assertEquals(4900, result.counts().get("kill-leader max, ms"));
    }

    @Test
    void eachKindOfFault_hasItsOwnBar() {
        fault("kill-leader", 5.1);
        fault("kill-follower", 1.1);
        fault("isolate-leader", 8.1);
        fault("pause-leader", 7.9);
        fault("rolling-restart", 25);
        Result result = judge();
        assertEquals(3, result.counts().get("too long"), result.toString());
        assertEquals(4, result.judged());
    }

    @Test
    void waitThatIsTooLong_namesTheOperationsAtItsEnds() {
        fault("kill-leader", 5.1);
        assertEquals(
                List.of("too long: kill-leader of broker-a-n0 at 21.000 s: a queue waited 5.100 s, from operation 1 to"
                        + " operation 2; the limit is 5 s"),
                judge().evidence());
    }

    /** The wait cannot be attributed to one of the faults. The general availability limit still applies. */
    @Test
    void faultsThatComeTogether_areNotHeldAgainstIt() {
        nemesis("kill", Map.of(FaultWindows.FAULT, "pause-follower", FaultWindows.PHASE, FaultWindows.BEGIN));
        fault("kill-leader", 15);
        nemesis("kill", Map.of(FaultWindows.FAULT, "pause-follower", FaultWindows.PHASE, FaultWindows.END));
        assertEquals(Status.NOT_JUDGED, judge().status());
    }

    @Test
    void median_isInconclusive_onlyIfItWouldHoldWithoutTheWaitsUnderLoad() {
        List<OutsideLoad.Sample> load = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            fault("kill-leader", 3);
            load.add(new OutsideLoad.Sample(now - 3 * SECOND, now, 60));
        }

        assertEquals(
                Status.BROKEN,
                new OutsideLoad(load.subList(0, 1)).applyTo(judge()).status());
        assertEquals(
                Status.INCONCLUSIVE,
                new OutsideLoad(load.subList(0, 2)).applyTo(judge()).status());
    }

    @Test
    void waitOnAQuietMachine_breaksIt_andLeadsTheEvidence_afterManyWaitsUnderLoad() {
        for (int i = 0; i < 6; i++) {
            fault("pause-leader", 9);
        }
        OutsideLoad load = new OutsideLoad(List.of(new OutsideLoad.Sample(0, now, 60)));
        fault("pause-leader", 8.5);

        Result result = load.applyTo(judge());

        assertEquals(Status.BROKEN, result.status());
        assertTrue(result.evidence().get(0).contains("waited 8.500 s"), result.toString());
        assertTrue(result.evidence().get(1).endsWith(", under an outside load of 60 %"), result.toString());
    }

    /** Clients also wait without a fault, for example for the disk. */
    @Test
    void whatClientsWaitWithoutAFault_isNotTheFaults() {
        send(0.9);
        fault("kill-follower", 1.8);
        assertEquals(Status.HELD, judge().status());
        fault("kill-follower", 2);
        assertEquals(Status.BROKEN, judge().status());
    }

    @Test
    void stallBeforeTheFirstFault_excusesOnlyOneSecondOfALaterWait() {
        send(11);
        fault("kill-leader", 5.9);
        assertEquals(Status.HELD, judge().status());
        fault("kill-leader", 6.1);
        assertEquals(Status.BROKEN, judge().status());
    }

    private Result judge() {
        FaultWindows faults = new FaultWindows();
        Availability availability = new Availability(faults, Set.of("send"), Duration.ofSeconds(30));
        Panel panel = new Panel(List.of(faults), List.of(availability, new ShortWaits(faults, availability)));
        history.forEach(panel::see);
        return panel.results().get(1);
    }

    private void fault(String name, double waitSeconds) {
        now += BETWEEN;
        nemesis(
                "kill",
                Map.of(FaultWindows.FAULT, name, FaultWindows.PHASE, FaultWindows.BEGIN, FaultWindows.MINORITY, true));
        send(waitSeconds);
        nemesis("start", Map.of(FaultWindows.FAULT, name, FaultWindows.PHASE, FaultWindows.END));
        nemesis(Recovers.RECOVERED, Map.of());
    }

    private void send(double seconds) {
        add(0, OpType.INVOKE, "send", MicroOp.send(0, history.size()), Map.of());
        now += (long) (seconds * SECOND);
        add(0, OpType.OK, "send", MicroOp.send(0, history.size()), Map.of());
    }

    private void nemesis(String f, Map<String, Object> extras) {
        add(Operation.NEMESIS, OpType.INFO, f, "broker-a-n0", extras);
    }

    private void add(int process, OpType type, String f, Object value, Map<String, Object> extras) {
        history.add(new Operation(history.size(), now, process, type, f, value, null, extras));
    }
}
