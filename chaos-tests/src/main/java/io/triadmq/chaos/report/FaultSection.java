package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.Damages;
import io.triadmq.chaos.checker.FaultWindows;
import io.triadmq.chaos.checker.WaitBar;
import io.triadmq.chaos.workload.LoadSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What was done to the cluster, what clients felt of it, and what could not be done. */
final class FaultSection {
    private final Report report;
    private final StringBuilder page = new StringBuilder();

    private FaultSection(Report report) {
        this.report = report;
    }

    static String of(Report report) {
        FaultSection section = new FaultSection(report);
        section.byKind();
        section.each();
        section.damages();
        section.skipped();
        return section.page.toString();
    }

    private void byKind() {
        page.append("<h2>What was done to the cluster, and how long clients waited</h2>\n<table><tr><th>fault</th>"
                + "<th>what it does</th><th class='number'>times</th><th class='number'>median wait</th>"
                + "<th class='number'>99 % at most</th><th class='number'>longest wait</th><th>allowed</th>"
                + "<th>waits up to " + WaitBars.LABELS + "</th></tr>\n");
        Gaps.byFault(report).forEach((name, all) -> {
            page.append("<tr><td class='name'>").append(Html.escaped(name)).append("</td><td>");
            page.append(Html.escaped(FaultWords.of(name.replace(Gaps.WITH_OTHERS, ""))))
                    .append("</td>");
            page.append(Html.number(Integer.toString(all.size())));
            page.append(Html.number(Html.seconds(Gaps.quantile(all, 0.5))));
            page.append(Html.number(Html.seconds(Gaps.quantile(all, 0.99))));
            page.append(Html.number(Html.seconds(Gaps.quantile(all, 1))));
            page.append("<td>").append(allowed(name)).append("</td>");
            page.append("<td>").append(WaitBars.of(all)).append("</td></tr>\n");
        });
        page.append(
                "</table>\n<p class='small'>A wait is the longest time, from the begin of a fault to that of the next"
                        + " one, in which clients sent to some queue and nothing was acknowledged. Faults that take a majority of"
                        + " the brokers away must keep clients waiting until they are over. What is allowed is for a fault"
                        + " that comes alone, on a machine that has nothing else to do: others' part of it is left out.</p>\n");
    }

    /** For a single fault of this name. */
    private String allowed(String fault) {
        Optional<WaitBar> bar =
                report.spec().load().client() == LoadSpec.ClientKind.OWN ? WaitBar.of(fault) : Optional.empty();
        return bar.map(WaitBar::toString).orElse("");
    }

    private void each() {
        page.append("<details><summary>Every single fault</summary><table><tr><th class='number'>at</th><th>fault</th>"
                + "<th>target</th><th class='number'>lasted</th><th class='number'>wait</th></tr>\n");
        for (FaultWindows.Window window : report.diary().faults()) {
            boolean open = window.end() == Long.MAX_VALUE;
            page.append("<tr>").append(Html.number(Html.seconds(Duration.ofNanos(window.begin()))));
            page.append("<td class='name'>").append(Html.escaped(window.name())).append("</td><td>");
            page.append(Html.escaped(window.target().replace(",", ", "))).append("</td>");
            page.append(
                    Html.number(open ? "to the end" : Html.seconds(Duration.ofNanos(window.end() - window.begin()))));
            page.append(Html.number(Html.seconds(Gaps.of(report, window)))).append("</tr>\n");
        }
        page.append("</table></details>\n");
    }

    private void damages() {
        if (report.diary().damages().isEmpty()) {
            return;
        }
        page.append(
                "<h3>Damage to what one node had on disk, and what the node made of it</h3>\n<table><tr><th>fault</th>"
                        + "<th>node</th><th>what was changed</th><th>outcome</th><th>noticed</th></tr>\n");
        for (Damages.Damage damage : report.diary().damages()) {
            page.append("<tr><td class='name'>").append(Html.escaped(damage.fault()));
            for (String cell : List.of(damage.node(), damage.what(), damage.outcome(), noticed(damage))) {
                page.append("</td><td>").append(Html.escaped(cell));
            }
            page.append("</td></tr>\n");
        }
        page.append(
                "</table>\n<p class='small'>A node that <i>runs</i> has mended itself or was not hurt by it: at the end"
                        + " all copies of a group are compared. Times count from the first words of the node after the damage.</p>\n");
    }

    private static String noticed(Damages.Damage damage) {
        String after = damage.afterMillis() < 0 ? "" : "after " + Html.seconds(Duration.ofMillis(damage.afterMillis()));
        return switch (damage.fate()) {
            case NOTICED -> after + (after.isEmpty() ? "" : ": ") + damage.evidence();
            case EXCUSED -> "need not be: " + damage.evidence();
            case UNNOTICED -> "NO: " + (damage.evidence().isEmpty() ? "the node said nothing" : damage.evidence());
            case OPEN -> "not yet when the run broke off";
        };
    }

    private void skipped() {
        Map<String, String> skipped = report.diary().skipped();
        if (skipped.isEmpty()) {
            return;
        }
        page.append("<h3>Skipped, and why</h3>\n<table>");
        skipped.forEach((name, why) -> page.append("<tr><td class='name'>")
                .append(Html.escaped(name))
                .append("</td><td>")
                .append(Html.escaped(why))
                .append("</td></tr>\n"));
        page.append("</table>\n");
    }
}
