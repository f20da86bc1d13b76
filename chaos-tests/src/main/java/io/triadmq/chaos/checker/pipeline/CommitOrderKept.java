package io.triadmq.chaos.checker.pipeline;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.history.Values;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/** Compares the first arrivals of each key's messages with the order in which the database committed them. */
public final class CommitOrderKept implements Checker {
    private final PipelineFacts facts;

    public CommitOrderKept(PipelineFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "commit-order-kept";
    }

    @Override
    public String claim() {
        return "The messages of a key are stored and applied in commit order, whichever instances sent them.";
    }

    @Override
    public Result result() {
        return facts.judge(this, this::check);
    }

    private void check(Findings findings) {
        for (PipelineFacts.Stage stage : facts.stages) {
            Map<Integer, Integer> latestByKey = new HashMap<>();
            for (long value : new LinkedHashSet<>(stage.values())) {
                Integer position = facts.committed.get(value);
                if (position == null) {
                    continue;
                }
                findings.judged(1);
                if (latestByKey.merge(Values.producer(value), position, Math::max) > position) {
                    findings.violation(
                            Anomaly.REORDERED,
                            "out of order in " + stage.name(),
                            PipelineFacts.name(value) + " follows a later commit");
                }
            }
        }
    }
}
