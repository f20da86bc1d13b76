package io.triadmq.chaos.checker.pop;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.history.Values;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a pop never returns a message whose acknowledgement completed before the pop started. An earlier pop may have leased
 * the message before the acknowledgement.
 */
public final class FinishedIsOver implements Checker {
    /** The {@code :f} of an acknowledgement; its value is that of the message. */
    public static final String ACK = "ack";

    private final Findings findings = new Findings(this);

    /** By value: the history index of the first successful acknowledgement. */
    private final Map<Long, Long> finished = new HashMap<>();

    /** By process: the history index at which its operation in flight started. */
    private final Map<Integer, Long> begins = new HashMap<>();

    @Override
    public String promise() {
        return "finished-is-over";
    }

    @Override
    public String claim() {
        return "A message is not delivered again after a consumer has acknowledged it.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.isNemesis()) {
            return;
        }
        if (operation.type() == OpType.INVOKE) {
            begins.put(operation.process(), operation.index());
            return;
        }
        Long begin = begins.remove(operation.process());
        if (operation.type() != OpType.OK || !(operation.value() instanceof Long value) || begin == null) {
            return;
        }
        if (operation.f().equals(ACK)) {
            findings.judged(1);
            finished.putIfAbsent(value, operation.index());
        } else if (operation.f().equals("dequeue")) {
            Long end = finished.get(value);
            if (end != null && end < begin) {
                findings.violation(
                        Anomaly.DUPLICATED,
                        "again after its end",
                        "value " + Values.name(value) + " was acknowledged by operation " + end + " and delivered at "
                                + Times.text(operation.time()) + " by operation " + operation.index()
                                + ", which began with " + begin);
            }
        }
    }

    @Override
    public Result result() {
        return findings.result();
    }
}
