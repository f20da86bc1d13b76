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
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that an unacknowledged message is redelivered. At the end of a run the consumers acknowledge all that they get, so each
 * message's last delivery must have an acknowledgement.
 *
 * <p>An acknowledgement with an unknown outcome counts, unless a pop that starts after it returns the message again.
 */
public final class UnfinishedComesAgain implements Checker {
    private final Findings findings = new Findings(this);

    /** By process: the history index at which its operation in flight started. */
    private final Map<Integer, Long> begins = new HashMap<>();

    private final Set<Long> finished = new HashSet<>();

    /** By value: the history index of the last acknowledgement with an unknown outcome. */
    private final Map<Long, Long> perhapsFinished = new HashMap<>();

    /** By value: the last delivery, while it is unacknowledged. */
    private final Map<Long, Operation> unfinished = new HashMap<>();

    @Override
    public String promise() {
        return "unfinished-comes-again";
    }

    @Override
    public String claim() {
        return "A message that was delivered but not acknowledged is redelivered.";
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
        if (operation.type() == OpType.FAIL || !(operation.value() instanceof Long value) || begin == null) {
            return;
        }
        if (operation.f().equals(FinishedIsOver.ACK)) {
            unfinished.remove(value);
            if (operation.type() == OpType.OK) {
                finished.add(value);
            } else {
                perhapsFinished.put(value, operation.index());
            }
        } else if (operation.f().equals("dequeue") && operation.type() == OpType.OK) {
            findings.judged(1);
            // A late response can carry a message that another consumer has acknowledged meanwhile.
            if (!finished.contains(value) && perhapsFinished.getOrDefault(value, -1L) < begin) {
                unfinished.put(value, operation);
            }
        }
    }

    @Override
    public Result result() {
        unfinished.forEach((value, delivery) -> findings.violation(
                Anomaly.UNDELIVERED,
                "never came again",
                "value " + Values.name(value) + " was delivered at " + Times.text(delivery.time()) + ", operation "
                        + delivery.index() + ", and neither acknowledged nor redelivered"));
        return findings.result();
    }
}
