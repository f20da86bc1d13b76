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
import java.util.List;
import java.util.Map;

/** Checks that the offsets of each queue have no gap, and end at the same offset on all replicas. */
public final class DenseOffsets implements Checker {
    private final LogFacts facts;

    public DenseOffsets(LogFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "dense-offsets";
    }

    @Override
    public String claim() {
        return "The offsets of a queue are 0, 1, 2, ... without a gap, and end at the same offset"
                + " on every replica.";
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        List<LogCopy> copies = facts.nodeCopies();
        for (LogCopy copy : copies) {
            copy.queues().forEach((key, queue) -> {
                findings.judged(queue.size());
                for (int offset = 0; offset < queue.size(); offset++) {
                    if (queue.get(offset) == LongColumn.NONE) {
                        findings.violation(Anomaly.LOST, "hole", describe(copy, key, offset));
                    }
                }
            });
        }
        Map<Long, LogCopy> first = new HashMap<>();
        for (LogCopy copy : copies) {
            for (long key : copy.assigned()) {
                compareEnds(key, first.computeIfAbsent(key, absent -> copy), copy, findings);
            }
        }
        return findings.result();
    }

    private String describe(LogCopy copy, long key, long offset) {
        String others = facts.copies().stream()
                .filter(other -> other.value(key, offset) != LongColumn.NONE)
                .findFirst()
                .map(other -> ", where " + Values.name(other.value(key, offset)) + " stands for " + other.reader())
                .orElse("");
        return copy.reader() + " has nothing at offset " + offset + " of queue " + key + others;
    }

    private static void compareEnds(long key, LogCopy one, LogCopy other, Findings findings) {
        if (one.end(key) != other.end(key)) {
            findings.violation(
                    "ends differ",
                    "queue " + key + " ends at " + one.end(key) + " on " + one.reader() + " and at " + other.end(key)
                            + " on " + other.reader());
        }
    }
}
