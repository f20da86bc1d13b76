package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.availability.SendsGoOn;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Formats a run's verdict and key facts, for both the terminal and the report. A promise is a guarantee that a checker
 * tests.
 */
public final class Headline {
    private Headline() {}

    /**
     * The verdict. It first says whether anything was lost, duplicated or reordered. It says "every promise held" only when
     * every promise was judged.
     */
    public static String of(Report report) {
        return of(report.verdict(), report.judgement());
    }

    static String of(Verdict result, Judgement judgement) {
        long open = count(judgement, Result.Status.NOT_JUDGED);
        String verdict = Safety.of(judgement) + "; "
                + switch (result) {
                    case HELD ->
                        open == 0 ? "every promise held" : promises(count(judgement, Result.Status.HELD)) + " held";
                    case BROKEN -> violations(judgement);
                    case WEAK -> "inconclusive: " + doubt(judgement);
                };
        if (open == 0) {
            return verdict;
        }
        List<String> names = new ArrayList<>();
        notJudged(judgement)
                .forEach((promise, workloads) -> names.add(promise + " of " + String.join(", ", workloads)));
        return verdict + ", " + open + " not judged (" + String.join("; ", names) + ")";
    }

    private static String violations(Judgement judgement) {
        long unsafe = judgement.all().stream().filter(Result::breaksSafety).count();
        long late = count(judgement, Result.Status.BROKEN) - unsafe;
        if (unsafe == 0) {
            return missedLimits(late);
        }
        return promises(unsafe) + " broke" + (late == 0 ? "" : ", and " + missedLimits(late));
    }

    private static String doubt(Judgement judgement) {
        long late = judgement.all().stream()
                .filter(result -> result.isInconclusive() && result.anomalies().contains(Anomaly.LATE))
                .count();
        return late == 0
                ? "no promise broke, but the run tested too little"
                : missedLimits(late) + " under outside load";
    }

    private static String missedLimits(long count) {
        return count + (count == 1 ? " time limit was" : " time limits were") + " missed";
    }

    /** The lines that go with the verdict: date and commit, rate, outside load, power cuts, coverage, losses. */
    public static List<String> facts(Report report) {
        List<String> lines = new ArrayList<>();
        lines.add("started " + report.runLog().started() + ", "
                + report.runLog().origin() + ", " + report.spec().flush() + "_FLUSH");
        report.runLog()
                .acknowledgedPerSecond()
                .ifPresent(rate -> lines.add(
                        String.format(Locale.ROOT, "%,d acknowledgements per second under load, on average", rate)));
        lines.add(outsideLoad(report));
        PowerCuts cuts = PowerCuts.of(report.runLog().faults());
        if (!cuts.equals(PowerCuts.NONE)) {
            lines.add(cuts.toString());
        }
        report.judgement().all().stream()
                .filter(result -> result.promise().equals(SendsGoOn.PROMISE) && result.judged() > 0)
                .forEach(result -> lines.add(result.note()));
        lines.addAll(Coverage.of(report).lines());
        lines.add("acknowledged messages lost: " + lost(report)
                + (Safety.of(report.judgement()).lost() != Safety.Loss.ALLOWED
                        ? ""
                        : ", all of them shortly before a majority lost power under ASYNC_FLUSH"));
        return lines;
    }

    private static String outsideLoad(Report report) {
        String what = report.spec().isOfRunningCluster() ? "stalls of this tool" : "CPU taken by other processes";
        return report.runLog()
                .outsideLoad()
                .summary()
                .map(load -> "outside load (" + what + "): " + load.meanPercent() + " % on average, "
                        + load.peakPercent() + " % at most")
                .orElse("outside load: not measured, so it excuses no missed time limit");
    }

    /** The workloads of each promise that was not judged. */
    static Map<String, List<String>> notJudged(Judgement judgement) {
        Map<String, List<String>> promises = new LinkedHashMap<>();
        judgement.results().forEach((workload, results) -> results.stream()
                .filter(result -> result.status() == Result.Status.NOT_JUDGED)
                .forEach(result -> promises.computeIfAbsent(result.promise(), name -> new ArrayList<>())
                        .add(workload)));
        return promises;
    }

    static long count(Judgement judgement, Result.Status status) {
        return judgement.all().stream()
                .filter(result -> result.status() == status)
                .count();
    }

    private static String promises(long count) {
        return count + (count == 1 ? " promise" : " promises");
    }

    /** The number of lost acknowledged messages, as text; "not known" if the loss checks could not be evaluated. */
    static String lost(Report report) {
        Safety.Loss loss = Safety.of(report.judgement()).lost();
        if (loss == Safety.Loss.FOUND) {
            long least = report.judgement().results().values().stream()
                    .mapToLong(Headline::leastLost)
                    .sum();
            return String.format(Locale.ROOT, "%,d or more", Math.max(1, least));
        }
        if (loss == Safety.Loss.ALLOWED) {
            return String.format(Locale.ROOT, "%,d", Safety.allowedLoss(report.judgement()));
        }
        return loss == Safety.Loss.NONE ? "none" : "not known";
    }

    /**
     * A lower bound for one workload. Takes the maximum and not the sum, because each node may report the same message.
     */
    private static long leastLost(List<Result> results) {
        return results.stream()
                .filter(Safety::isAboutLoss)
                .filter(Result::isBroken)
                .flatMap(result -> result.counts().entrySet().stream())
                .filter(count -> count.getKey().startsWith("lost"))
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }
}
