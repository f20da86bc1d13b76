package io.triadmq.chaos.checker.delivery;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.facts.QueueFacts;
import io.triadmq.chaos.history.Values;

/** Checks that no message is in its topic twice. The history's reader must read each offset only once. */
public final class VisibleOnce implements Checker {
    private final QueueFacts facts;

    public VisibleOnce(QueueFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "visible-once";
    }

    @Override
    public String claim() {
        return "No message appears in its topic twice.";
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        facts.deliveries().forEach((value, times) -> {
            findings.judged(1);
            if (times > 1) {
                findings.violation(
                        Anomaly.DUPLICATED, "twice", "value " + Values.name(value) + " appears " + times + " times");
            }
        });
        return findings.result();
    }
}
