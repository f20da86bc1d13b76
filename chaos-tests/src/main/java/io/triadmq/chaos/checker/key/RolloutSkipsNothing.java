package io.triadmq.chaos.checker.key;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.history.Values;
import java.util.List;

/** Compares the sends that the newest version of the applications wants with the deliveries of each consumer group. */
public final class RolloutSkipsNothing implements Checker {
    public static final String PROMISE = "rollout-skips-nothing";

    private final KeyFacts facts;

    public RolloutSkipsNothing(KeyFacts facts) {
        this.facts = facts;
    }

    @Override
    public String promise() {
        return PROMISE;
    }

    @Override
    public String claim() {
        return "While a rolling deployment adds or removes a tag or a topic, every consumer group gets every acknowledged"
                + " message that the new version wants.";
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        List<Long> wanted = facts.acknowledged.stream()
                .filter(value -> !facts.unwanted.contains(value))
                .toList();
        facts.delivered.forEach((group, values) -> {
            findings.judged(wanted.size());
            wanted.stream()
                    .filter(value -> !values.containsKey(value))
                    .forEach(value ->
                            findings.violation(Anomaly.UNDELIVERED, "skipped for " + group, Values.name(value)));
            values.keySet().stream()
                    .filter(value -> !facts.mayBeStored.contains(value))
                    .forEach(value -> findings.violation("unexpected for " + group, Values.name(value)));
        });
        return findings.result();
    }
}
