package io.triadmq.ops.perf;

import io.triadmq.ops.load.Fields;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a run measured.
 *
 * @param sends of the whole run, the warm-up included
 * @param received deliveries of the whole run; null without a consumer
 * @param problem why the run counts as failed; null if it does not
 */
public record PerfResult(
        Window window,
        Sends sends,
        @Nullable Long received,
        @Nullable String problem) {
    /** The three counts add up to all sends that began. */
    public record Sends(
            long acknowledged,
            long refused,
            long unknown,
            @Nullable String firstError) {
        static final Sends NONE = new Sends(0, 0, 0, null);

        @Nullable
        String problem() {
            return refused + unknown == 0
                    ? null
                    : refused + " send(s) were refused, and the outcome of " + unknown + " is unknown"
                            + (firstError == null ? "" : ". First error: " + firstError);
        }
    }

    /**
     * @param bodyBytes the average
     * @param latencyNanos by the names in {@link #PERCENTILES}; empty if no latency was measured
     */
    public record Window(long messages, long nanos, double bodyBytes, Map<String, Long> latencyNanos) {
        public static final List<String> PERCENTILES = List.of("p50", "p99", "p999", "max");

        static Window of(Fields report, int bodyBytes) {
            long messages = report.longNumber("messages");
            return new Window(
                    messages,
                    report.longNumber("nanos"),
                    bodyBytes,
                    messages == 0
                            ? Map.of()
                            : PERCENTILES.stream().collect(Collectors.toMap(name -> name, report::longNumber)));
        }

        public double perSecond() {
            return nanos <= 0 ? 0 : messages * 1e9 / nanos;
        }
    }
}
