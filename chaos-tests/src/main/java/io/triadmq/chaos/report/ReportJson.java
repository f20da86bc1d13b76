package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.protocol.json.JsonMappers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** Serializes a {@link Report} as JSON. */
final class ReportJson {
    private static final JsonMapper MAPPER = JsonMappers.builder()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
            .build();

    private ReportJson() {}

    static byte[] of(Report report) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("verdict", report.verdict().name().toLowerCase(Locale.ROOT));
        json.put("command", report.spec().command());
        json.put("headline", Headline.of(report));
        json.put("safety", Safety.of(report.judgement()));
        report.runLog().outsideLoad().summary().ifPresent(load -> json.put("outsideLoad", load));
        json.put("notJudged", Headline.notJudged(report.judgement()));
        json.put("coverage", Coverage.of(report));
        json.put("started", report.runLog().started());
        json.put("commit", report.runLog().commit());
        json.put("profile", report.spec().profile());
        json.put("seed", report.spec().seed());
        json.put("flush", report.spec().flush().name().toLowerCase(Locale.ROOT));
        json.put("client", report.spec().load().client().name().toLowerCase(Locale.ROOT));
        json.put("acknowledged", report.runLog().acknowledged());
        report.runLog().acknowledgedPerSecond().ifPresent(rate -> json.put("acknowledgedPerSecond", rate));
        json.put("powerCuts", PowerCuts.of(report.runLog().faults()));
        json.put("seconds", report.runLog().endNanos() / 1_000_000_000);
        json.put("phaseMillis", report.runLog().phaseMillis());
        json.put("weaknesses", report.weaknesses());
        json.put("skipped", report.runLog().skipped());
        json.put("stage", report.runLog().stage());
        json.put("settings", report.settings());
        json.put("damages", report.runLog().damages());
        json.put("faults", faults(report));
        json.put("waits", waits(report));
        json.put("promises", promises(report.judgement()));
        json.put("acknowledgedBySecond", acknowledgedBySecond(report));
        return bytes(json);
    }

    static byte[] bytes(Map<String, Object> json) {
        try {
            return MAPPER.writeValueAsBytes(json);
        } catch (JacksonException e) {
            throw new IllegalStateException("maps of texts and numbers can always be written as JSON", e);
        }
    }

    private static List<Object> faults(Report report) {
        List<Object> faults = new ArrayList<>();
        for (FaultWindows.Window window : report.runLog().faults()) {
            Map<String, Object> fault = new LinkedHashMap<>();
            fault.put("name", window.name());
            fault.put("target", window.target());
            fault.put("beginMillis", window.begin() / 1_000_000);
            fault.put("endMillis", window.end() == Long.MAX_VALUE ? -1 : window.end() / 1_000_000);
            fault.put("longestGapMillis", Gaps.of(report, window).toMillis());
            faults.add(fault);
        }
        return faults;
    }

    private static Map<String, Object> acknowledgedBySecond(Report report) {
        Map<String, Object> all = new LinkedHashMap<>();
        report.series().forEach((workload, series) -> all.put(workload, series.acknowledgedBySecond()));
        return all;
    }

    /** The statistics of the clients' waits, by fault name. */
    private static Map<String, Object> waits(Report report) {
        Map<String, Object> waits = new LinkedHashMap<>();
        Gaps.byFault(report).forEach((name, all) -> {
            Map<String, Object> wait = new LinkedHashMap<>();
            wait.put("times", all.size());
            wait.put("p50Millis", Gaps.quantile(all, 0.5).toMillis());
            wait.put("p99Millis", Gaps.quantile(all, 0.99).toMillis());
            wait.put("maxMillis", Gaps.quantile(all, 1).toMillis());
            waits.put(name, wait);
        });
        return waits;
    }

    static List<Object> promises(Judgement judgement) {
        List<Object> promises = new ArrayList<>();
        judgement
                .results()
                .forEach((workload, results) -> results.forEach(result -> {
                    Map<String, Object> promise = new LinkedHashMap<>();
                    promise.put("workload", workload);
                    promise.put("promise", result.promise());
                    promise.put("status", result.status().name().toLowerCase(Locale.ROOT));
                    promise.put("anomalies", new TreeSet<>(result.anomalies()));
                    promise.put("claim", result.claim());
                    promise.put("judged", result.judged());
                    promise.put("counts", result.counts());
                    promise.put("evidence", result.evidence());
                    promise.put("note", result.note());
                    promises.add(promise);
                }));
        return promises;
    }
}
