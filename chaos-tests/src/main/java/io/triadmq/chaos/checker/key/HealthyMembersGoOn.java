package io.triadmq.chaos.checker.key;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.history.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the progress of the healthy members during each failed rollout. A delivery after the rollback does not count.
 *
 * <p>The sick member may cost its own share. As 1 of 3 members it gets at most half of the queues, so the others must consume half
 * of the messages.
 */
public final class HealthyMembersGoOn implements Checker {
    /** Extra of an acknowledged send and of a delivery: the name of the failed rollout that was in progress. */
    public static final String FAILED_ROLLOUT = "failed-rollout";

    private record During(String rollout, String group) {}

    private final List<String> groups;
    private final Map<String, Set<Long>> sentByRollout = new TreeMap<>();
    private final Map<During, Set<Long>> consumed = new HashMap<>();

    /** By rollout: from its first operation to its last. */
    private final Map<String, Overrun> periods = new HashMap<>();

    public HealthyMembersGoOn(List<String> groups) {
        this.groups = groups;
    }

    @Override
    public String promise() {
        return "healthy-members-go-on";
    }

    @Override
    public String claim() {
        return "While a new version with a wider subscription crashes in a loop, the healthy members consume at least their"
                + " share of the messages.";
    }

    @Override
    public void see(Operation operation) {
        String rollout = operation.text(FAILED_ROLLOUT);
        if (rollout == null || !(operation.value() instanceof Long value)) {
            return;
        }
        periods.merge(
                rollout,
                Overrun.ofPeriod(operation.time(), operation.time()),
                (earlier, now) -> Overrun.ofPeriod(earlier.from(), now.to()));
        String group = operation.text(KeyFacts.GROUP);
        if (group != null) {
            consumed.computeIfAbsent(new During(rollout, group), key -> new HashSet<>())
                    .add(value);
        } else if (!operation.extras().containsKey(KeyFacts.UNWANTED)) {
            sentByRollout.computeIfAbsent(rollout, key -> new HashSet<>()).add(value);
        }
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        sentByRollout.forEach((rollout, sent) -> {
            for (String group : groups) {
                long count = consumed.getOrDefault(new During(rollout, group), Set.of()).stream()
                        .filter(sent::contains)
                        .count();
                findings.judged(sent.size());
                findings.count("consumed by " + group + " during " + rollout + ", %", 100 * count / sent.size());
                if (2 * count < sent.size()) {
                    findings.missed(
                            Objects.requireNonNull(periods.get(rollout)),
                            "stalled for " + group,
                            count + " of " + sent.size() + " messages during " + rollout);
                }
            }
        });
        return findings.result();
    }
}
