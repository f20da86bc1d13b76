package io.triadmq.bench.report;

import io.triadmq.bench.measure.CpuWindow;
import io.triadmq.ops.load.Fields;
import java.util.List;
import java.util.Map;

/** Makes results of a window of one second. */
final class Results {
    private Results() {}

    static Result rate(String system, String row, long perSecond) {
        return window(new Result(system, system, "stock", row, row, false), perSecond, 1, 1);
    }

    static Result paced(String system, double p99Millis, double cores) {
        Result result = new Result(system, system, "stock", "e2e-500", "paced", false).comparedBy(Compared.LATENCY);
        return window(result, 500, p99Millis, cores);
    }

    static Result window(Result result, long messages, double p99Millis, double cores) {
        long p99 = (long) (p99Millis * 1e6);
        result.load(Fields.of("report")
                .with("nanos", 1_000_000_000)
                .with("messages", messages)
                .with("errors", 0)
                .with("firstError", "")
                .with("p50", p99)
                .with("p99", p99)
                .with("p999", p99)
                .with("max", p99));
        result.cpu(new CpuWindow.Use(cores, 0, 0), messages);
        result.cores(cores, 0);
        return result;
    }

    static Report report(Result... results) {
        Report report = new Report(Map.of("machine", "2 x <A&B>", "commit", "abc"));
        report.add(List.of(results));
        return report;
    }
}
