package io.triadmq.chaos.cli;

import io.triadmq.chaos.report.Headline;
import io.triadmq.chaos.report.Report;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.ops.text.Texts;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;

/** Prints a run's verdict and the result of each guarantee to the terminal, and writes the full report. */
final class Summary {
    private Summary() {}

    /** Writes the report last, so that a failed write cannot hide the verdict. */
    static void print(Report report, Path directory, CommandLine command) {
        PrintWriter out = command.getOut();
        printPromises(report.judgement(), out);
        Map<String, List<String>> skipped = new LinkedHashMap<>();
        report.runLog().skipped().forEach((name, why) -> skipped.computeIfAbsent(why, reason -> new ArrayList<>())
                .add(name));
        skipped.forEach((why, names) -> out.println("  skipped " + String.join(", ", names) + ": " + why));
        report.weaknesses().forEach(each -> out.println("  weak: " + each));
        Headline.facts(report).forEach(out::println);
        out.println(Headline.of(report)
                + String.format(
                        Locale.ROOT,
                        ": %,d operations acknowledged, %d faults",
                        report.runLog().acknowledged(),
                        report.runLog().faults().size()));
        try {
            report.write(directory);
            out.println("report: " + directory.resolve(Report.HTML));
        } catch (IOException e) {
            command.getErr().println("triad: the report could not be written: " + Texts.reason(e));
            command.getErr().flush();
        }
        out.flush();
    }

    static void printPromises(Judgement judgement, PrintWriter out) {
        judgement
                .results()
                .forEach((workload, results) -> results.forEach(result -> {
                    out.println(String.format(
                            Locale.ROOT,
                            "  %-12s %-28s %-12s %,d judged",
                            workload,
                            result.promise(),
                            result.status().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                            result.judged()));
                    if (result.isBroken() || result.isInconclusive()) {
                        result.evidence().forEach(evidence -> out.println("      " + evidence));
                    }
                }));
    }
}
