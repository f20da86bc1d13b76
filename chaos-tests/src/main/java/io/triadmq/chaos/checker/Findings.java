package io.triadmq.chaos.checker;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects what a checker finds: counts of everything, and the first few violations of each kind. */
public final class Findings {
    static final int EXAMPLES_OF_EACH = 5;

    private final Checker checker;
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final Map<String, Long> violations = new LinkedHashMap<>();
    private final List<String> evidence = new ArrayList<>();
    private final Set<Anomaly> anomalies = EnumSet.noneOf(Anomaly.class);
    private final List<Miss> misses = new ArrayList<>();
    private long judged;
    private String note = "";

    public Findings(Checker checker) {
        this.checker = checker;
    }

    public void judged(long more) {
        judged += more;
    }

    /** Adds a figure to the report. */
    public void count(String what, long value) {
        counts.put(what, value);
    }

    /** Records a safety violation that is no loss, duplicate or reordering. */
    public void violation(String kind, String example) {
        violation(Anomaly.OTHER, kind, example);
    }

    /** Records a missed time limit, which outside load during the overrun may explain. */
    public void missed(Overrun overrun, String kind, String example) {
        missed(new Miss(kind, example, List.of(overrun), 0));
    }

    public void missed(Miss miss) {
        misses.add(miss);
        violation(Anomaly.LATE, miss.kind(), miss.example());
    }

    public void violation(Anomaly anomaly, String kind, String example) {
        anomalies.add(anomaly);
        if (violations.merge(kind, 1L, Long::sum) <= EXAMPLES_OF_EACH) {
            evidence.add(kind + ": " + example);
        }
    }

    public void note(String text) {
        note = text;
    }

    /** Broken when there is a violation, not judged when there was nothing to judge. */
    public Result result() {
        Map<String, Long> all = new LinkedHashMap<>(counts);
        all.putAll(violations);
        Result.Status status = !violations.isEmpty()
                ? Result.Status.BROKEN
                : judged == 0 ? Result.Status.NOT_JUDGED : Result.Status.HELD;
        String why = status == Result.Status.NOT_JUDGED && note.isEmpty() ? "nothing to judge" : note;
        return new Result(checker.promise(), checker.claim(), status, judged, all, evidence, why, anomalies, misses);
    }
}
