package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.run.result.Verdict;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Renders a chaos run's report as one self-contained HTML page, with the verdict and any violations first. */
final class HtmlPage {
    private final Report report;
    private final StringBuilder page = new StringBuilder();

    HtmlPage(Report report) {
        this.report = report;
    }

    String text() {
        page.append("<!doctype html><html lang='en'><head><meta charset='utf-8'><title>Chaos run: ")
                .append(Html.escaped(Headline.of(report)))
                .append("</title><style>")
                .append(PageStyle.CSS)
                .append("</style></head><body>\n");
        head();
        tiles();
        evidence();
        page.append(FaultSection.of(report));
        charts();
        page.append(PromiseSection.of(report.judgement()));
        page.append(ClusterSection.of(report));
        repeat();
        page.append("</body></html>\n");
        return page.toString();
    }

    private void head() {
        page.append("<h1>TriadMQ chaos run</h1><p class='small'>The harness put load on real brokers"
                + " during faults, then compared every node's data with the responses that clients"
                + " received. Profile <b>");
        page.append(Html.escaped(report.spec().profile())).append("</b>: ");
        page.append(Html.escaped(report.profile().description())).append(".</p>\n<div class='verdict ");
        page.append(Html.css(report.verdict().name()))
                .append("'><b>")
                .append(Html.escaped(capital(Headline.of(report))))
                .append(".</b>");
        if (report.verdict() != Verdict.HELD) {
            report.weaknesses().forEach(each -> page.append("<br>").append(Html.escaped(each)));
        }
        page.append("</div>\n<p class='small'>")
                .append(Html.escaped(capital(String.join("; ", Headline.facts(report)))))
                .append(".</p>\n");
    }

    private void tiles() {
        List<FaultWindows.Window> faults = report.runLog().faults();
        long kinds = faults.stream().map(FaultWindows.Window::name).distinct().count();
        Duration longest = faults.stream()
                .filter(FaultWindows.Window::minority)
                .map(window -> Gaps.of(report, window))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        page.append("<div class='tiles'>");
        tile(number(report.runLog().acknowledged()), "operations acknowledged");
        tile(Headline.lost(report), "of them lost");
        tile(number(faults.size()), "faults of " + kinds + " kinds in " + minutes());
        tile(
                report.series().isEmpty() ? "not measured" : Html.seconds(longest),
                "longest wait with a healthy majority");
        page.append("</div>\n");
    }

    private void tile(String value, String what) {
        page.append("<div><b>").append(value).append("</b>").append(what).append("</div>");
    }

    private void charts() {
        double length = report.runLog().endNanos() / 1e9;
        List<FaultWindows.Window> faults = report.runLog().faults();
        page.append("<h2>What clients saw</h2>\n<p class='key small'><span"
                + " style='background:#2f6fbb'></span>acknowledged<span"
                + " style='background:#e08a00'></span>outcome unknown to the client<span"
                + " style='background:#c4261d'></span>refused<span"
                + " style='background:#f3a79e'></span>fault active</p>\n");
        page.append(new Chart("Faults", 150, length, faults).names(faults).done());
        page.append(new Chart("Leaders", 40 + 26 * report.spec().groups(), length, faults)
                .leaders(report.leaders().reigns())
                .done());
        report.series().forEach((workload, series) -> {
            page.append(new Chart(
                            workload + ": acknowledgements per second, with other outcomes on top", 150, length, faults)
                    .rates(series.perSecond())
                    .done());
            page.append(new Chart(workload + ": send latency (sampled), by outcome", 220, length, faults)
                    .latencies(series.points())
                    .done());
        });
    }

    private void evidence() {
        page.append(PromiseSection.findings(report.judgement()));
        report.excerpts()
                .forEach((workload, subjects) -> subjects.forEach((subject, operations) -> {
                    if (!operations.isEmpty()) {
                        page.append("<p>History of <b>")
                                .append(Html.escaped(workload))
                                .append("</b>, ")
                                .append(Html.escaped(subject))
                                .append(":</p><pre>")
                                .append(Html.escaped(String.join("\n", operations)))
                                .append("</pre>\n");
                    }
                }));
    }

    private void repeat() {
        page.append("<h2>Repeat this run</h2>\n<p>The same seed gives the same schedule of faults: <code>");
        page.append(Html.escaped(report.spec().command())).append("</code></p>\n<p class='small'>");
        page.append("This page's directory holds the histories of every operation (<code>*/history.edn</code>)"
                + (report.spec().isOfRunningCluster() ? "" : " and the logs of all nodes (<code>nodes/</code>)")
                + ".</p>\n");
    }

    private String minutes() {
        Duration duration = Duration.ofNanos(report.runLog().endNanos());
        return duration.toMinutes() + " min " + duration.toSecondsPart() + " s";
    }

    private static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    static String capital(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }
}
