package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.leak.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Renders the report of a soak as one HTML page: the verdict, a chart for each {@link Measure}, and the promises. */
final class SoakPage {
    private static final List<String> COLORS =
            List.of("#0b5cad", "#e08a00", "#1a9e63", "#c4261d", "#8c5bc0", "#5b6b7b", "#00a3b5", "#a66a3c", "#d464a8");
    private static final int CHART_HEIGHT = 190;

    private final SoakReport report;
    private final Map<String, String> settings;
    private final StringBuilder page = new StringBuilder();

    /** Gives each name the same color in every chart. */
    private final List<String> names = new ArrayList<>();

    SoakPage(SoakReport report, Map<String, String> settings) {
        this.report = report;
        this.settings = settings;
    }

    String text() {
        page.append("<!doctype html><html lang='en'><head><meta charset='utf-8'><title>TriadMQ soak</title><style>")
                .append(PageStyle.CSS)
                .append("</style></head><body>\n<h1>TriadMQ soak</h1>\n");
        verdict();
        page.append(PromiseSection.findings(report.judgement()));
        page.append(
                "<h2>Over time</h2>\n<p class='small'>A line is interrupted where its node was restarted, and bold if its"
                        + " process ran throughout. The harness holds the clients.</p>\n");
        for (Measure measure : Measure.values()) {
            chart(measure);
        }
        page.append(PromiseSection.of(report.judgement()));
        page.append(ClusterSection.of(report.totals().setup(), settings));
        page.append("<h2>Repeat this run</h2>\n<p><code>")
                .append(Html.escaped(report.spec().command()))
                .append(
                        "</code></p>\n<p class='small'>The directory <code>rounds</code> holds the histories, logs and reports of"
                                + " the last round, and of the first rounds that did not pass.</p>\n</body></html>\n");
        return page.toString();
    }

    private void verdict() {
        page.append("<div class='verdict ")
                .append(Html.css(report.verdict().name()))
                .append("'><b>")
                .append(Html.escaped(HtmlPage.capital(report.headline())))
                .append(".</b>");
        report.weaknesses().forEach(weakness -> page.append("<br>").append(Html.escaped(weakness)));
        List<String> faults = new ArrayList<>();
        report.totals().faults().forEach((name, count) -> faults.add(count + " × " + name));
        page.append("</div>\n<p class='small'>Faults: ")
                .append(Html.escaped(String.join(", ", faults)))
                .append(".</p>\n");
    }

    private void chart(Measure measure) {
        List<Chart.Line> lines = new ArrayList<>();
        report.measurements()
                .of(measure)
                .forEach((name, samples) -> lines.add(new Chart.Line(
                        name, colorOf(name), Timeline.byProcess(samples).size() == 1, samples)));
        Chart chart =
                new Chart(measure.title, CHART_HEIGHT, report.measurements().elapsedSeconds(), List.of());
        Chart drawn =
                switch (measure.unit) {
                    case BYTES -> chart.lines(lines, 1 << 20, "MiB");
                    case COUNT -> chart.lines(lines, 1, "");
                    case NANOS -> chart.latencyLines(lines);
                };
        page.append(drawn.done()).append("<p class='key small legend'>");
        lines.forEach(line -> page.append("<span style='background:")
                .append(line.color())
                .append("'></span>")
                .append(Html.escaped(line.name())));
        page.append("</p>\n");
    }

    private String colorOf(String name) {
        if (!names.contains(name)) {
            names.add(name);
        }
        return COLORS.get(names.indexOf(name) % COLORS.size());
    }
}
