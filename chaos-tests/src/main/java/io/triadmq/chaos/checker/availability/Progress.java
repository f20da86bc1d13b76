package io.triadmq.chaos.checker.availability;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Overrun;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Times;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks that each broker group acknowledges sends during a fault that leaves a healthy majority. Recovering after the fault is not
 * enough.
 */
public final class Progress implements Checker {
    /** Shorter faults may end before a new leader is elected. */
    public static final Duration SHORTEST_JUDGED = Duration.ofSeconds(8);

    /** For each fault, divided among the broker groups. */
    private static final long LEAST_ACKS = 100;

    private final FaultWindows faults;
    private final Set<String> sends;
    private final Predicate<String> judged;
    private final SentTo sentTo = new SentTo();
    private final Set<String> groups = new TreeSet<>();
    private final Map<FaultWindows.Window, Map<String, Long>> acks = new HashMap<>();

    /** @param sends the {@code :f} of the operations that send */
    public Progress(FaultWindows faults, Set<String> sends) {
        this(faults, sends, fault -> true);
    }

    /** @param judged selects the faults that are judged, by name */
    public Progress(FaultWindows faults, Set<String> sends, Predicate<String> judged) {
        this.judged = judged;
        this.faults = faults;
        this.sends = Set.copyOf(sends);
    }

    @Override
    public String promise() {
        return "progress-in-minority-faults";
    }

    @Override
    public String claim() {
        return "While a majority is up and connected, sends are acknowledged.";
    }

    @Override
    public void see(Operation operation) {
        if (operation.isNemesis() || !sends.contains(operation.f())) {
            return;
        }
        String group = sentTo.queue(operation).group();
        groups.add(group);
        if (operation.type() != OpType.OK) {
            return;
        }
        for (FaultWindows.Window window : faults.all()) {
            if (window.isOpen()) {
                acks.computeIfAbsent(window, begun -> new HashMap<>()).merge(group, 1L, Long::sum);
            }
        }
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        long tooShort = 0;
        long least = Long.MAX_VALUE;
        for (FaultWindows.Window window : faults.all()) {
            if (!window.minority() || window.isOpen() || !judged.test(window.name())) {
                continue;
            }
            Duration allowedWait =
                    StallLimit.of(window.name()).map(StallLimit::longest).orElse(Duration.ZERO);
            if (window.end() - window.begin() < Math.max(SHORTEST_JUDGED.toNanos(), allowedWait.toNanos())) {
                tooShort++;
                continue;
            }
            findings.judged(1);
            for (String group : groups) {
                long count = acks.getOrDefault(window, Map.of()).getOrDefault(group, 0L);
                least = Math.min(least, count);
                judge(window, group, count, findings);
            }
        }
        findings.count("faults shorter than " + SHORTEST_JUDGED.toSeconds() + " s, not judged", tooShort);
        if (least != Long.MAX_VALUE) {
            findings.count("fewest acknowledgements", least);
        }
        return findings.result();
    }

    private void judge(FaultWindows.Window window, String group, long count, Findings findings) {
        long expected = LEAST_ACKS / groups.size();
        if (count < expected) {
            findings.missed(
                    Overrun.ofPeriod(window.begin(), window.end()),
                    "stood still",
                    window.name() + " of " + window.target() + " from " + Times.text(window.begin()) + " to "
                            + Times.text(window.end()) + ": " + count + " acknowledgements"
                            + (group.isEmpty() ? "" : " of " + group) + ", expected at least " + expected);
        }
    }
}
