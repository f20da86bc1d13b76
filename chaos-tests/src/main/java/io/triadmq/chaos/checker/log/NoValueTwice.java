package io.triadmq.chaos.checker.log;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.facts.LogCopy;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.facts.LongColumn;
import io.triadmq.chaos.history.Values;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** Checks that no message is stored twice, which happens if the broker fails to deduplicate a retry. */
public final class NoValueTwice implements Checker {
    private final LogFacts facts;

    public NoValueTwice(LogFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "no-value-twice";
    }

    @Override
    public String claim() {
        return "A message is stored once, however often its send is retried.";
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        for (LogCopy copy : facts.copies()) {
            Map<Integer, BitSet> seen = new HashMap<>();
            copy.queues().forEach((key, queue) -> {
                for (int offset = 0; offset < queue.size(); offset++) {
                    look(copy, key, offset, queue.get(offset), seen, findings);
                }
            });
        }
        return findings.result();
    }

    private static void look(
            LogCopy copy, long key, int offset, long value, Map<Integer, BitSet> seen, Findings findings) {
        if (value == LongColumn.NONE) {
            return;
        }
        findings.judged(1);
        BitSet sequences = seen.computeIfAbsent(Values.producer(value), producer -> new BitSet());
        if (sequences.get(Values.sequence(value))) {
            findings.violation(
                    Anomaly.DUPLICATED,
                    "stored twice",
                    "value " + Values.name(value) + " is duplicated at offset " + offset + " of queue " + key
                            + ", according to " + copy.reader());
        }
        sequences.set(Values.sequence(value));
    }
}
