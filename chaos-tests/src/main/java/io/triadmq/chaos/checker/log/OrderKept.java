package io.triadmq.chaos.checker.log;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.facts.LogCopy;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.facts.LongColumn;
import io.triadmq.chaos.history.Values;
import java.util.HashMap;
import java.util.Map;

/** Checks that each queue stores the messages of one producer in send order. */
public final class OrderKept implements Checker {
    private final LogFacts facts;

    public OrderKept(LogFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "order-kept";
    }

    @Override
    public String claim() {
        return "Messages from one producer to one queue are stored in send order.";
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        for (LogCopy copy : facts.copies()) {
            copy.queues().forEach((key, queue) -> {
                Map<Integer, Long> last = new HashMap<>();
                for (int offset = 0; offset < queue.size(); offset++) {
                    long value = queue.get(offset);
                    if (value == LongColumn.NONE) {
                        continue;
                    }
                    findings.judged(1);
                    Long before = last.put(Values.producer(value), value);
                    if (before != null && before > value) {
                        findings.violation(
                                Anomaly.REORDERED,
                                "reordered",
                                "value " + Values.name(value) + " is at offset " + offset + " of queue " + key
                                        + ", after " + Values.name(before) + ", according to " + copy.reader());
                    }
                }
            });
        }
        return findings.result();
    }
}
