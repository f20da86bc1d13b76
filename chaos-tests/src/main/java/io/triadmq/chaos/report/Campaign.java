package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.run.result.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Aggregates a series of chaos runs into a table with one line per seed, the clients' waits per fault, and one exit
 * code. Not thread-safe.
 */
public final class Campaign {
    /** The exit code when a run could not be completed and all others passed. */
    private static final int NOT_DONE = 1;

    private final List<String> runs = new ArrayList<>();
    private final Map<String, List<Duration>> gaps = new TreeMap<>();
    private Verdict verdict = Verdict.HELD;
    private PowerCuts cuts = PowerCuts.NONE;
    private long notJudged;
    private String origin = "";
    private long acknowledged;
    private int faults;
    private long broken;
    private long missedLimits;
    private long inconclusive;
    private int notDone;

    /** Adds a run's figures, without retaining its report. */
    public void add(Report report) {
        List<FaultWindows.Window> inflicted = report.runLog().faults();
        Gaps.byFault(report).forEach((name, all) -> gaps.computeIfAbsent(name, fresh -> new ArrayList<>())
                .addAll(all));
        List<Result> violations =
                report.judgement().all().stream().filter(Result::isBroken).toList();
        acknowledged += report.runLog().acknowledged();
        faults += inflicted.size();
        broken += violations.size();
        missedLimits +=
                violations.stream().filter(result -> !result.breaksSafety()).count();
        inconclusive += Headline.count(report.judgement(), Result.Status.INCONCLUSIVE);
        cuts = cuts.plus(PowerCuts.of(inflicted));
        long open = Headline.count(report.judgement(), Result.Status.NOT_JUDGED);
        notJudged += open;
        if (origin.isEmpty()) {
            origin = "started " + report.runLog().started() + ", commit "
                    + report.runLog().commit();
        }
        if (report.verdict() == Verdict.BROKEN || verdict == Verdict.HELD) {
            verdict = report.verdict();
        }
        runs.add(String.format(
                Locale.ROOT,
                "%8d %8.1f %7d %6d %12d  %s",
                report.spec().seed(),
                report.runLog().endNanos() / 60e9,
                inflicted.size(),
                inflicted.stream().map(FaultWindows.Window::name).distinct().count(),
                report.runLog().acknowledged(),
                violations.isEmpty()
                        ? word(report.verdict()) + (open == 0 ? "" : ", " + open + " not judged")
                        : violations.stream().map(Result::promise).distinct().collect(Collectors.joining(", "))));
    }

    /**
     * Counts a run that ended without a report.
     *
     * @param why the reason, in one line
     */
    public void addNotDone(long seed, String why) {
        notDone++;
        runs.add(String.format(Locale.ROOT, "%8d %8s %7s %6s %12s  not done: %s", seed, "-", "-", "-", "-", why));
    }

    private static String word(Verdict verdict) {
        return verdict == Verdict.WEAK ? "weak" : "held";
    }

    /** The exit code of the worst run. A violation ranks first, then an inconclusive run, then an incomplete run. */
    public int exitCode() {
        return verdict == Verdict.HELD && notDone > 0 ? NOT_DONE : verdict.exitCode();
    }

    /** The table as lines of text. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("    seed  minutes  faults  kinds acknowledged  promises");
        lines.addAll(runs);
        lines.add("");
        lines.add(String.format(Locale.ROOT, "%-42s %5s %8s %8s", "longest client wait", "times", "p50", "max"));
        gaps.forEach((name, all) -> {
            all.sort(null);
            lines.add(String.format(
                    Locale.ROOT,
                    "%-42s %5d %6.2f s %6.2f s",
                    name,
                    all.size(),
                    Gaps.quantile(all, 0.5).toMillis() / 1000.0,
                    Gaps.quantile(all, 1).toMillis() / 1000.0));
        });
        lines.add("");
        if (!origin.isEmpty()) {
            lines.add(origin);
        }
        if (!cuts.equals(PowerCuts.NONE)) {
            lines.add(cuts.toString());
        }
        lines.add(String.format(
                Locale.ROOT,
                "%d runs: %,d operations acknowledged, %d faults of %d kinds, %d promises broke%s%s%s%s",
                runs.size(),
                acknowledged,
                faults,
                gaps.size(),
                broken,
                missedLimits == 0 ? "" : " (" + missedLimits + " only by a time limit)",
                inconclusive == 0 ? "" : ", " + inconclusive + " inconclusive",
                notJudged == 0 ? "" : ", " + notJudged + " not judged",
                notDone == 0 ? "" : ", " + notDone + " of the runs could not be completed"));
        return lines;
    }
}
