package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.run.result.Judgement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds up the rounds of a soak, in memory that does not depend on their number. Not thread-safe. */
public final class SoakTotals {
    static final int MAX_LINES = 20;
    private static final String BROKEN_ROUNDS = "rounds in which it broke";

    /** A soak corrupts no file. */
    private static final String NEVER_TRIED = "damage-is-noticed";

    /** The last of these that any round has is the status of the whole soak. */
    private static final List<Result.Status> RANK =
            List.of(Result.Status.NOT_JUDGED, Result.Status.HELD, Result.Status.INCONCLUSIVE, Result.Status.BROKEN);

    /** By workload and promise. */
    private final Map<String, Map<String, Result>> results = new LinkedHashMap<>();

    private final Map<String, Long> faults = new TreeMap<>();
    private final List<String> weaknesses = new ArrayList<>();
    private List<String> setup = List.of();
    private int rounds;
    private long acknowledged;

    public void add(Report round) {
        add(round.judgement());
        acknowledged += round.runLog().acknowledged();
        round.runLog().faults().forEach(fault -> faults.merge(fault.name(), 1L, Long::sum));
        round.weaknesses().forEach(weakness -> addWeakness("round " + rounds + ": " + weakness));
        if (rounds == 1) {
            setup = Stream.concat(
                            Stream.of("started " + round.runLog().started() + ", "
                                    + round.runLog().origin()),
                            round.runLog().stage().stream())
                    .toList();
        }
    }

    void add(Judgement round) {
        rounds++;
        round.results().forEach((workload, judged) -> judged.stream()
                .filter(result -> !result.promise().equals(NEVER_TRIED))
                .forEach(result -> results.computeIfAbsent(workload, absent -> new LinkedHashMap<>())
                        .merge(result.promise(), ofRound(result), SoakTotals::sum)));
    }

    /** Leaves out the counts, because percentiles and maxima cannot be added up. */
    private Result ofRound(Result result) {
        return new Result(
                result.promise(),
                result.claim(),
                result.status(),
                result.judged(),
                result.isBroken() ? Map.of(BROKEN_ROUNDS, 1L) : Map.of(),
                result.evidence().stream()
                        .map(line -> "round " + rounds + ": " + line)
                        .toList(),
                result.status() == Result.Status.NOT_JUDGED || result.isInconclusive() ? result.note() : "",
                result.anomalies(),
                List.of());
    }

    private static Result sum(Result earlier, Result later) {
        Result decisive = RANK.indexOf(later.status()) >= RANK.indexOf(earlier.status()) ? later : earlier;
        List<Result> ofThatStatus = Stream.of(earlier, later)
                .filter(result -> result.status() == decisive.status())
                .toList();
        long broken = earlier.counts().getOrDefault(BROKEN_ROUNDS, 0L)
                + later.counts().getOrDefault(BROKEN_ROUNDS, 0L);
        return new Result(
                later.promise(),
                later.claim(),
                decisive.status(),
                earlier.judged() + later.judged(),
                broken == 0 ? Map.of() : Map.of(BROKEN_ROUNDS, broken),
                ofThatStatus.stream()
                        .flatMap(result -> result.evidence().stream())
                        .limit(MAX_LINES)
                        .toList(),
                decisive.note(),
                ofThatStatus.stream()
                        .flatMap(result -> result.anomalies().stream())
                        .collect(Collectors.toSet()),
                List.of());
    }

    /** Records a reason why the soak is inconclusive. Only the first reasons are kept. */
    public void addWeakness(String weakness) {
        if (weaknesses.size() < MAX_LINES && !weaknesses.contains(weakness)) {
            weaknesses.add(weakness);
        }
    }

    /** By workload. */
    Map<String, List<Result>> results() {
        Map<String, List<Result>> all = new LinkedHashMap<>();
        results.forEach((workload, byPromise) -> all.put(workload, List.copyOf(byPromise.values())));
        return all;
    }

    List<String> weaknesses() {
        return List.copyOf(weaknesses);
    }

    /** The date, the commit, the cluster and the machine, a line each. */
    List<String> setup() {
        return setup;
    }

    /** How often each fault was injected. */
    Map<String, Long> faults() {
        return faults;
    }

    public int rounds() {
        return rounds;
    }

    long acknowledged() {
        return acknowledged;
    }
}
