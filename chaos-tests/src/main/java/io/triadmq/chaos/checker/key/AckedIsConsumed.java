package io.triadmq.chaos.checker.key;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.history.Values;

/** Compares the sends with the deliveries of each consumer group. */
public final class AckedIsConsumed implements Checker {
    private final KeyFacts facts;

    public AckedIsConsumed(KeyFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return "acked-is-consumed";
    }

    @Override
    public String claim() {
        return "Every consumer group gets every acknowledged message, and none that was refused or rolled back.";
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        facts.delivered.forEach((group, values) -> {
            findings.judged(facts.acknowledged.size());
            facts.acknowledged.stream()
                    .filter(value -> !values.containsKey(value))
                    .forEach(value -> findings.violation(Anomaly.UNDELIVERED, "lost for " + group, Values.name(value)));
            values.keySet().stream()
                    .filter(value -> !facts.mayBeStored.contains(value))
                    .forEach(value -> findings.violation("unexpected for " + group, Values.name(value)));
        });
        return findings.result();
    }
}
