package io.triadmq.chaos.checker.log;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.fault.LostTail;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.history.Values;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that each poll of a consumer continues at the offset after its previous poll, also across failovers. A consumer may go back
 * once for each power cut that may lose the tail of the log.
 */
public final class PollsGoOn implements Checker {
    private record Reader(int process, long key) {}

    private final Findings findings = new Findings(this);
    private final Map<Reader, Long> next = new HashMap<>();
    private final Map<Reader, Integer> rewinds = new HashMap<>();
    private final LostTail tail = new LostTail();

    @Override
    public String promise() {
        return "polls-go-on";
    }

    @Override
    public String claim() {
        return "A consumer that reads a queue sequentially sees no gaps and no duplicates.";
    }

    @Override
    public void see(Operation operation) {
        tail.accept(operation);
        if (operation.isNemesis() || operation.type() != OpType.OK) {
            return;
        }
        if (operation.f().equals("assign")) {
            next.keySet().removeIf(reader -> reader.process() == operation.process());
            return;
        }
        for (MicroOp part : MicroOp.of(operation)) {
            part.polled().forEach(message -> follow(operation, message));
        }
    }

    private void follow(Operation operation, MicroOp.Polled message) {
        findings.judged(1);
        Reader reader = new Reader(operation.process(), message.key());
        Long expected = next.put(reader, message.offset() + 1);
        if (expected == null || expected == message.offset()) {
            return;
        }
        if (message.offset() < expected && rewinds.merge(reader, 1, Integer::sum) <= tail.count()) {
            return;
        }
        findings.violation(
                message.offset() > expected ? Anomaly.LOST : Anomaly.DUPLICATED,
                message.offset() > expected ? "skipped" : "went back",
                "process " + operation.process() + " got offset " + message.offset() + " of queue " + message.key()
                        + " (" + Values.name(message.value()) + ") where " + expected + " comes next, in operation "
                        + operation.index());
    }

    @Override
    public Result result() {
        return findings.result();
    }
}
