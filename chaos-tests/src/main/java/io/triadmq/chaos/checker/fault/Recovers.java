package io.triadmq.chaos.checker.fault;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the cluster recovered from each fault. After healing, the run records either {@code :recovered} with the recovery time
 * in milliseconds, or {@code :stuck}.
 */
public final class Recovers implements Checker {
    /** All nodes were back, and the cluster acknowledged sends again. */
    public static final String RECOVERED = "recovered";
    /** The cluster did not recover within the timeout. */
    public static final String STUCK = "stuck";
    /** A broker exited by itself, and the harness restarted it as a service manager would. */
    public static final String RESTARTED = "restarted";

    /** A phase of the run starts. */
    public static final String PHASE_STARTS = "phase";

    /** The run's shortest timeout for a recovery. If it gave up sooner, a node had exited, and no time limit was missed. */
    private static final long SHORTEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Findings findings = new Findings(this);
    private final List<Long> millis = new ArrayList<>();

    /** The time of the last event after which the run waits for the cluster. */
    private long waitBegan;

    @Override
    public String promise() {
        return "recovers-by-itself";
    }

    @Override
    public String claim() {
        return "After a fault ends, all nodes recover and the cluster acknowledges sends again,"
                + " without an operator.";
    }

    @Override
    public void see(Operation operation) {
        if (!operation.isNemesis()) {
            return;
        }
        if (operation.f().equals(RECOVERED)
                || operation.f().equals(PHASE_STARTS)
                || FaultWindows.END.equals(operation.text(FaultWindows.PHASE))) {
            waitBegan = operation.time();
        }
        if (operation.f().equals(RECOVERED)) {
            findings.judged(1);
            if (operation.value() instanceof Long value) {
                millis.add(value);
            }
        } else if (operation.f().equals(STUCK)) {
            findings.judged(1);
            String example = Times.text(operation.time()) + " into the run: " + operation.value();
            if (operation.time() - waitBegan >= SHORTEST_TIMEOUT_NANOS) {
                findings.missed(Overrun.ofPeriod(waitBegan, operation.time()), "stuck", example);
            } else {
                findings.violation("stuck", example);
            }
        }
    }

    @Override
    public Result result() {
        if (!millis.isEmpty()) {
            millis.sort(null);
            findings.count("recovery p50, ms", millis.get((millis.size() - 1) / 2));
            findings.count("recovery max, ms", millis.get(millis.size() - 1));
        }
        return findings.result();
    }
}
