package io.triadmq.chaos.checker.availability;

import io.triadmq.chaos.checker.StoredRun;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Generates the history of one producer with given send latencies. */
public final class TimedSends {
    private static final int SENDS = 200;

    private final List<Operation> history = new ArrayList<>();
    private long now;

    private TimedSends() {}

    /** Generates equally many sends before and during a fault. */
    public static List<Operation> around(String fault, Duration usual, Duration during) {
        TimedSends sends = new TimedSends();
        sends.send(usual);
        sends.nemesis(
                "fault",
                Map.of(FaultWindows.FAULT, fault, FaultWindows.PHASE, FaultWindows.BEGIN, FaultWindows.MINORITY, true));
        sends.send(during);
        sends.nemesis("heal", Map.of(FaultWindows.FAULT, fault, FaultWindows.PHASE, FaultWindows.END));
        sends.nemesis(Recovers.RECOVERED, Map.of());
        return sends.history;
    }

    private void send(Duration each) {
        for (int i = 0; i < SENDS; i++) {
            long value = history.size();
            history.add(new Operation(history.size(), now, 0, OpType.INVOKE, "enqueue", value, null, Map.of()));
            now += each.toNanos();
            history.add(new Operation(history.size(), now, 0, OpType.OK, "enqueue", value, null, Map.of()));
        }
    }

    private void nemesis(String f, Map<String, Object> extras) {
        history.add(StoredRun.nemesis(history.size(), ++now, f, "broker-a-n1", extras));
    }
}
