package io.triadmq.chaos.checker.pipeline;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import java.util.HashSet;
import java.util.Set;

/** Checks for duplicates. No fault excuses one. */
public final class StoredAndAppliedOnce implements Checker {
    private final PipelineFacts facts;

    public StoredAndAppliedOnce(PipelineFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "stored-and-applied-once";
    }

    @Override
    public String claim() {
        return "The topic holds no message twice, and the consumer applies none twice.";
    }

    @Override
    public Result result() {
        return facts.judge(this, this::check);
    }

    private void check(Findings findings) {
        for (PipelineFacts.Stage stage : facts.stages) {
            findings.judged(stage.values().size());
            Set<Long> seen = new HashSet<>();
            for (long value : stage.values()) {
                if (!seen.add(value)) {
                    findings.violation(Anomaly.DUPLICATED, "twice in " + stage.name(), PipelineFacts.name(value));
                }
            }
        }
    }
}
