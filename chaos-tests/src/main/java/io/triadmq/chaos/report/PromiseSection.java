package io.triadmq.chaos.report;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Renders the section of the HTML report that shows, for each workload, whether each guarantee (promise) held. */
final class PromiseSection {
    private final StringBuilder page = new StringBuilder();

    private PromiseSection() {}

    static String of(Judgement judgement) {
        PromiseSection section = new PromiseSection();
        section.page.append("<h2>The promises</h2>\n<p class='small'>Judged from what clients did and saw during the"
                + " whole run. <i>Not judged</i>: nothing happened that could have broken it. <i>Inconclusive</i>: the"
                + " findings may come from outside load, or from a stuck cluster.</p>\n");
        judgement.results().forEach(section::group);
        return section.page.toString();
    }

    /** Renders the first findings of the broken promises, and then those of the inconclusive ones. */
    static String findings(Judgement judgement) {
        return findings(judgement, Result.Status.BROKEN, "What broke")
                + findings(judgement, Result.Status.INCONCLUSIVE, "What is inconclusive");
    }

    private static String findings(Judgement judgement, Result.Status status, String title) {
        List<String> lines = new ArrayList<>();
        judgement.results().forEach((workload, results) -> results.stream()
                .filter(result -> result.status() == status)
                .forEach(result -> result.evidence()
                        .forEach(line -> lines.add(workload + ": " + result.promise() + ": " + line))));
        return lines.isEmpty()
                ? ""
                : "<h2>" + title + "</h2>\n<p>The first findings of each kind.</p><pre>"
                        + Html.escaped(String.join("\n", lines)) + "</pre>\n";
    }

    private void group(String workload, List<Result> results) {
        page.append("<h3>").append(Html.escaped(title(workload))).append("</h3>\n<table>");
        results.forEach(this::row);
        page.append("</table>\n");
    }

    private static String title(String workload) {
        if (workload.equals(Judgement.CLUSTER)) {
            return "cluster: the nodes themselves";
        }
        if (workload.equals(SoakReport.SOAK)) {
            return "soak: all rounds together";
        }
        return Workloads.known().stream()
                .filter(known -> known.name().equals(workload))
                .map(Workload::description)
                .findFirst()
                .map(description -> workload + ": " + description)
                .orElse(workload);
    }

    private void row(Result result) {
        String status = Html.css(result.status().name());
        page.append("<tr><td class='status ").append(status).append("'>");
        page.append(status.replace('_', ' ')).append("</td><td>").append(Html.escaped(result.claim()));
        page.append("<br><span class='small'>").append(Html.escaped(detail(result)));
        page.append("</span></td></tr>\n");
    }

    private static String detail(Result result) {
        List<String> said = new ArrayList<>();
        said.add(result.promise() + ", " + String.format(Locale.ROOT, "%,d checked", result.judged()));
        result.counts().forEach((what, count) -> said.add(what + ": " + String.format(Locale.ROOT, "%,d", count)));
        if (!result.note().isEmpty()) {
            said.add(result.note());
        }
        return String.join("; ", said);
    }
}
