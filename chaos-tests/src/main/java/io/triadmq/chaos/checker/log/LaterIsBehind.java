package io.triadmq.chaos.checker.log;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.facts.LongColumn;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.checker.fault.LostTail;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a send gets a higher offset than every send to its queue that was acknowledged before it started, from any producer.
 * This is the only order that a client keeps if it pipelines and retries without sequence numbers. {@link OneValuePerOffset} checks
 * that the acknowledged offsets are true.
 */
public final class LaterIsBehind implements Checker {
    private final Findings findings = new Findings(this);
    private final LostTail tail = new LostTail();
    /** The highest acknowledged offset, by queue. */
    private final Map<Long, Long> ends = new HashMap<>();
    /** By process: the queue's highest acknowledged offset when the send in flight started. */
    private final Map<Integer, Long> endsAtBegin = new HashMap<>();

    @Override
    public String promise() {
        return "later-is-behind";
    }

    @Override
    public String claim() {
        return "A message sent after another one was acknowledged has a higher offset in their queue.";
    }

    @Override
    public void see(Operation operation) {
        tail.accept(operation);
        if (operation.isNemesis() && tail.isCut(operation, FaultWindows.END)) {
            // The queues may be shorter now than their last acknowledged offsets.
            ends.clear();
            endsAtBegin.clear();
        }
        if (operation.isNemesis() || !operation.f().equals("send")) {
            return;
        }
        List<MicroOp> sends = MicroOp.of(operation);
        if (sends.size() != 1) {
            return;
        }
        MicroOp send = sends.get(0);
        if (operation.type() == OpType.INVOKE) {
            endsAtBegin.put(operation.process(), ends.getOrDefault(send.key(), LongColumn.NONE));
            return;
        }
        Long before = endsAtBegin.remove(operation.process());
        if (operation.type() != OpType.OK || send.offset() < 0 || before == null) {
            return;
        }
        findings.judged(1);
        if (send.offset() <= before) {
            findings.violation(
                    Anomaly.REORDERED,
                    "overtook",
                    "operation " + operation.index() + " stored at offset " + send.offset() + " of queue " + send.key()
                            + "; when it began, offset " + before + " was acknowledged");
        }
        ends.merge(send.key(), send.offset(), Math::max);
    }

    @Override
    public Result result() {
        return findings.result();
    }
}
