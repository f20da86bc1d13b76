package io.triadmq.chaos.checker;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of one checker.
 *
 * @param promise the checker's name
 * @param claim the promise in a sentence
 * @param judged the number of checked items, such as messages or faults
 * @param counts figures by name, including the number of violations of each kind
 * @param evidence the first violations of each kind
 * @param note a remark, such as why the promise was not judged; may be empty
 * @param anomalies the classes of the violations that make the promise broken or inconclusive
 * @param misses the violations of time limits that no outside load has explained
 */
public record Result(
        String promise,
        String claim,
        Status status,
        long judged,
        Map<String, Long> counts,
        List<String> evidence,
        String note,
        Set<Anomaly> anomalies,
        List<Miss> misses) {
    public enum Status {
        HELD,
        BROKEN,
        /** The history has nothing that tests the promise. */
        NOT_JUDGED,
        /** The checker found violations, but outside load or a stuck cluster may have caused all of them. */
        INCONCLUSIVE
    }

    public Result {
        // Map.copyOf would lose the order of the figures.
        counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
        evidence = List.copyOf(evidence);
        anomalies = Set.copyOf(anomalies);
        misses = List.copyOf(misses);
    }

    public static Result notJudged(String promise, String claim, String why) {
        return new Result(promise, claim, Status.NOT_JUDGED, 0, Map.of(), List.of(), why, Set.of(), List.of());
    }

    /**
     * Stops counting the violations of one class. The promise is inconclusive if it has no other violation.
     *
     * @param why is added to the note in that case
     */
    public Result excusing(Anomaly excused, String why) {
        if (!isBroken() || !anomalies.contains(excused)) {
            return this;
        }
        Set<Anomaly> others = new HashSet<>(anomalies);
        others.remove(excused);
        if (!others.isEmpty()) {
            return new Result(promise, claim, status, judged, counts, evidence, note, others, misses);
        }
        String notes = note.isEmpty() ? why : note + "; " + why;
        return new Result(promise, claim, Status.INCONCLUSIVE, judged, counts, evidence, notes, anomalies, misses);
    }

    Result withMisses(List<Miss> newMisses, List<String> newEvidence) {
        return new Result(promise, claim, status, judged, counts, newEvidence, note, anomalies, newMisses);
    }

    /** Whether the promise is broken by more than a missed time limit. */
    public boolean breaksSafety() {
        return isBroken() && !anomalies.equals(Set.of(Anomaly.LATE));
    }

    public boolean isInconclusive() {
        return status == Status.INCONCLUSIVE;
    }

    public boolean isBroken() {
        return status == Status.BROKEN;
    }

    @Override
    public String toString() {
        return promise + ": " + status + ", " + judged + " judged" + (counts.isEmpty() ? "" : " " + counts)
                + (note.isEmpty() ? "" : " (" + note + ")")
                + (evidence.isEmpty() ? "" : "\n  " + String.join("\n  ", evidence));
    }
}
