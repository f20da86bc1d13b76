package io.triadmq.bench.report;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Draws a report as an SVG bar chart. */
public final class Chart {
    private static final int MARGIN = 24;
    private static final int PANEL_WIDTH = 416;
    private static final int PANEL_GAP = 24;
    private static final int WIDTH = 2 * MARGIN + 2 * PANEL_WIDTH + PANEL_GAP;
    private static final int HEADER_HEIGHT = 76;
    private static final int TITLE_HEIGHT = 42;
    private static final int LABEL_WIDTH = 176;
    private static final int LONGEST_BAR = 168;
    private static final int BAR_HEIGHT = 16;
    private static final int LINE = 22;

    /** The chart has a background of its own, so it stays legible when the page's theme is not the system's. */
    private static final String STYLE = """
            <style>
            text { font: 12px system-ui, "Segoe UI", Helvetica, Arial, sans-serif; fill: #1f2328 }
            .card { fill: #ffffff; stroke: #d0d7de }
            .head { font-size: 17px; font-weight: 600 }
            .title { font-size: 13px; font-weight: 600 }
            .strong { font-weight: 600 }
            .note { font-size: 11px; fill: #59636e }
            .ours { fill: #0969da }
            .peer { fill: #9aa4af }
            @media (prefers-color-scheme: dark) {
              text { fill: #e6edf3 }
              .card { fill: #0d1117; stroke: #3d444d }
              .note { fill: #9da7b3 }
              .ours { fill: #4493f8 }
              .peer { fill: #656f7b }
            }
            </style>
            """;

    private final StringBuilder shapes = new StringBuilder();

    private Chart() {}

    /** @throws IOException also if the report has nothing to draw */
    public static void write(Report report, Path svg) throws IOException {
        Files.writeString(svg, draw(JsonMappers.plain().valueToTree(report.toMap())));
    }

    private static String draw(JsonNode report) throws IOException {
        List<ChartPanel> throughput = ChartPanel.throughput(report.path("results"));
        List<ChartPanel> lowRate = ChartPanel.lowRate(report.path("results"));
        if (throughput.isEmpty() && lowRate.isEmpty()) {
            throw new IOException("the run has no throughput or latency result to draw");
        }
        Chart chart = new Chart();
        JsonNode conditions = report.path("conditions");
        chart.text(MARGIN, 36, "head", "start", "TriadMQ and its peers on one machine");
        chart.text(
                MARGIN,
                56,
                "note",
                "start",
                conditions.path("machine").asString("") + "; servers and clients share it; commit "
                        + conditions.path("commit").asString(""));
        int bottom = chart.grid(lowRate, chart.grid(throughput, HEADER_HEIGHT));
        boolean isWarm = Stream.concat(throughput.stream(), lowRate.stream())
                .flatMap(panel -> panel.bars().stream())
                .allMatch(ChartPanel.Bar::isWarm);
        chart.text(
                MARGIN,
                bottom + 8,
                "note",
                "start",
                "Unless labelled: stock clients, acknowledged without fsync. Each panel has its own scale."
                        + (isWarm ? "" : " ~ The JIT compilers were still busy."));
        return chart.document(bottom + 8 + MARGIN);
    }

    /** Draws two panels per line, and returns the position below them. */
    private int grid(List<ChartPanel> panels, int top) {
        int y = top;
        for (int i = 0; i < panels.size(); i += 2) {
            int bottom = panel(panels.get(i), MARGIN, y);
            if (i + 1 < panels.size()) {
                bottom = Math.max(bottom, panel(panels.get(i + 1), MARGIN + PANEL_WIDTH + PANEL_GAP, y));
            }
            y = bottom + PANEL_GAP / 2;
        }
        return y;
    }

    private int panel(ChartPanel panel, int left, int top) {
        text(left, top + 16, "title", "start", panel.title());
        text(left, top + 32, "note", "start", panel.unit());
        double most =
                panel.bars().stream().mapToDouble(ChartPanel.Bar::value).max().orElseThrow();
        int x = left + LABEL_WIDTH;
        int y = top + TITLE_HEIGHT;
        for (ChartPanel.Bar bar : panel.bars()) {
            int length = Math.max(1, (int) Math.round(LONGEST_BAR * bar.value() / most));
            String weight = bar.isOurs() ? "strong" : "plain";
            text(x - 8, y + 12, weight, "end", bar.label());
            shapes.append(String.format(
                    Locale.ROOT,
                    "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"2\"/>%n",
                    bar.isOurs() ? "ours" : "peer",
                    x,
                    y,
                    length,
                    BAR_HEIGHT));
            text(x + length + 6, y + 12, weight, "start", bar.text() + (bar.isWarm() ? "" : " ~"));
            y += LINE;
        }
        return y;
    }

    private void text(int x, int y, String style, String anchor, String words) {
        shapes.append(String.format(
                Locale.ROOT,
                "<text class=\"%s\" x=\"%d\" y=\"%d\" text-anchor=\"%s\">%s</text>%n",
                style,
                x,
                y,
                anchor,
                words.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")));
    }

    private String document(int height) {
        return String.format(
                Locale.ROOT,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\" role=\"img\">%n"
                        + "<title>Throughput, latency and CPU of TriadMQ and its peers</title>%n%s"
                        + "<rect class=\"card\" x=\"0.5\" y=\"0.5\" width=\"%d\" height=\"%d\" rx=\"8\"/>%n%s</svg>%n",
                WIDTH,
                height,
                WIDTH,
                height,
                STYLE,
                WIDTH - 1,
                height - 1,
                shapes);
    }
}
