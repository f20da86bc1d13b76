package io.triadmq.bench.features;

import java.util.Locale;

/** The outcomes of one row and of its baseline, and their line in the Markdown table. */
public record FeatureResult(
        Feature feature, Outcome small, Outcome large, Outcome smallBaseline, Outcome largeBaseline) {
    public static final String HEADER = """
            | row | items | ms | entries per item | fsyncs per item | beside | its ms | ratio |
            |---|--:|--:|--:|--:|---|--:|--:|""";

    /** Whether the row itself finished in time and with the right result, at both sizes. */
    public boolean passed() {
        return small instanceof Outcome.Timed && large instanceof Outcome.Timed;
    }

    /** A cell with two figures has the small input's first. The counts are those of the large input. */
    public String line() {
        double items = feature.largeItems();
        return String.format(
                Locale.ROOT,
                "| `%s` | %,d; %,d | %s; %s | %s | %s | %s | %s; %s | %s; %s |",
                feature.name(),
                feature.smallItems(),
                feature.largeItems(),
                millis(small),
                millis(large),
                large instanceof Outcome.Timed timed ? perItem(timed.entries() / items) : "-",
                large instanceof Outcome.Timed timed ? perItem(timed.fsyncs() / items) : "-",
                feature.baseline() instanceof Baseline.Floor floor ? floor.name() : "RocketMQ's pair",
                millis(smallBaseline),
                millis(largeBaseline),
                ratio(small, smallBaseline),
                ratio(large, largeBaseline));
    }

    private static String perItem(double count) {
        return String.format(Locale.ROOT, count < 0.1 ? "%.4f" : "%.2f", count);
    }

    private static String millis(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Timed timed -> String.format(Locale.ROOT, "%,.0f", timed.nanos() / 1e6);
            case Outcome.TooSlow slow -> "too slow (over " + slow.limit().toSeconds() + " s)";
            case Outcome.Failed failed -> "failed (" + failed.reason().replaceAll("[|\\s]+", " ") + ")";
        };
    }

    private static String ratio(Outcome row, Outcome baseline) {
        return row instanceof Outcome.Timed ours && baseline instanceof Outcome.Timed theirs
                ? String.format(Locale.ROOT, "%.2f", (double) ours.nanos() / theirs.nanos())
                : "-";
    }
}
