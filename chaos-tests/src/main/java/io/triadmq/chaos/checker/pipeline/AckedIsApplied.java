package io.triadmq.chaos.checker.pipeline;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import java.util.HashSet;
import java.util.Set;

/** Checks that the pipeline loses nothing, also if the application never learned of the commit. */
public final class AckedIsApplied implements Checker {
    private final PipelineFacts facts;

    public AckedIsApplied(PipelineFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "acked-is-applied";
    }

    @Override
    public String claim() {
        return "An acknowledged transaction has committed, and the message of every commit is stored and applied.";
    }

    @Override
    public Result result() {
        return facts.judge(this, this::check);
    }

    private void check(Findings findings) {
        findings.judged(facts.committed.size());
        for (long value : facts.acknowledged) {
            if (!facts.committed.containsKey(value)) {
                findings.violation(Anomaly.LOST, "lost in the database", PipelineFacts.name(value));
            }
        }
        for (PipelineFacts.Stage stage : facts.stages) {
            Set<Long> arrived = new HashSet<>(stage.values());
            for (long value : facts.committed.keySet()) {
                if (!arrived.contains(value)) {
                    findings.violation(Anomaly.UNDELIVERED, "lost before " + stage.name(), PipelineFacts.name(value));
                }
            }
        }
    }
}
