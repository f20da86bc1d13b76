package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.leak.NoSteadyGrowth;
import io.triadmq.chaos.checker.leak.NoSteadyGrowth.Resource;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.run.result.Verdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a soak, or of its rounds so far.
 *
 * @param judgement the promises of all rounds, and those about the whole soak under {@link #SOAK}
 * @param weaknesses why the soak is inconclusive unless a promise broke
 */
public record SoakReport(
        RunSpec spec, Judgement judgement, List<String> weaknesses, SoakTotals totals, Measurements measurements) {
    /** Stands in the place of a workload, for the promises that no single round can judge. */
    public static final String SOAK = "soak";

    /**
     * Adds the leak checks to the totals.
     *
     * @param ofWholeSoak further results that belong to no round
     * @param finished false while rounds are still to come
     */
    public static SoakReport of(
            RunSpec spec, SoakTotals totals, Measurements measurements, List<Result> ofWholeSoak, boolean finished) {
        List<Result> whole = new ArrayList<>(List.of(
                new NoSteadyGrowth(Resource.THREADS, measurements.of(Measure.THREADS)).result(),
                new NoSteadyGrowth(Resource.OPEN_FILES, measurements.of(Measure.OPEN_FILES)).result(),
                new NoSteadyGrowth(Resource.LIVE_HEAP, measurements.of(Measure.LIVE_HEAP)).result()));
        whole.addAll(ofWholeSoak);
        List<String> weaknesses = new ArrayList<>(totals.weaknesses());
        if (!finished) {
            weaknesses.add("the soak had not ended when it wrote this report, after round " + totals.rounds());
        }
        whole.stream()
                .filter(result -> result.status() == Result.Status.NOT_JUDGED)
                .forEach(result -> weaknesses.add(result.promise() + ": " + result.note()));
        Map<String, List<Result>> results = new LinkedHashMap<>(Map.of(SOAK, whole));
        results.putAll(totals.results());
        return new SoakReport(spec, new Judgement(results), weaknesses, totals, measurements);
    }

    public Verdict verdict() {
        if (judgement.isBroken()) {
            return Verdict.BROKEN;
        }
        return weaknesses.isEmpty() ? Verdict.HELD : Verdict.WEAK;
    }

    /** The verdict and the size of the soak, in one line. */
    public String headline() {
        return String.format(
                Locale.ROOT,
                "%s: %,d operations acknowledged, %,d faults, %,d rounds in %,d minutes",
                Headline.of(verdict(), judgement),
                totals.acknowledged(),
                totals.faults().values().stream().mapToLong(Long::longValue).sum(),
                totals.rounds(),
                measurements.elapsedSeconds() / 60);
    }

    /** Replaces both files atomically, because users read them while the soak runs. */
    public void write(Path directory) throws IOException {
        Map<String, String> settings = BrokerSettings.of(directory);
        replace(
                directory.resolve(Report.HTML),
                new SoakPage(this, settings).text().getBytes(StandardCharsets.UTF_8));
        replace(directory.resolve(Report.JSON), ReportJson.bytes(json(settings)));
    }

    private static void replace(Path file, byte[] content) throws IOException {
        Path next = Files.write(file.resolveSibling(file.getFileName() + ".new"), content);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private Map<String, Object> json(Map<String, String> settings) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("verdict", verdict().name().toLowerCase(Locale.ROOT));
        json.put("command", spec.command());
        json.put("headline", Headline.of(verdict(), judgement));
        json.put("safety", Safety.of(judgement));
        json.put("notJudged", Headline.notJudged(judgement));
        json.put("profile", spec.profile());
        json.put("seed", spec.seed());
        json.put("acknowledged", totals.acknowledged());
        json.put("seconds", measurements.elapsedSeconds());
        json.put("rounds", totals.rounds());
        json.put("faultCounts", totals.faults());
        json.put("weaknesses", weaknesses);
        json.put("stage", totals.setup());
        json.put("settings", settings);
        json.put("promises", ReportJson.promises(judgement));
        Map<String, Object> timelines = new LinkedHashMap<>();
        for (Measure measure : Measure.values()) {
            timelines.put(measure.jsonName, measurements.of(measure));
        }
        json.put("timelines", timelines);
        return json;
    }
}
