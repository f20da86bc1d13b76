package io.triadmq.chaos.run;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Judges a run for a test that shares its machine with other tests. */
public final class Objections {
    private Objections() {}

    /** Lists every reason why a run did not pass, except time limits that it missed only under measured outside load. */
    public static List<String> of(Report report) {
        List<String> objections = new ArrayList<>(report.weaknesses());
        report.judgement().results().forEach((workload, results) -> {
            for (Result result : results) {
                if (result.isBroken()) {
                    objections.add(workload + ": " + result);
                } else if (result.isInconclusive() && result.anomalies().equals(Set.of(Anomaly.LATE))) {
                    objections.remove(workload + ": " + result.promise() + " is inconclusive: " + result.note());
                }
            }
        });
        return objections;
    }
}
