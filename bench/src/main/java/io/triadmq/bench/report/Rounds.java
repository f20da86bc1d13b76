package io.triadmq.bench.report;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * One row and client, measured by two builds in turn. Only the two turns of a round are compared with each other.
 *
 * @param all at least {@link #LEAST}
 */
public record Rounds(List<Round> all) {
    /** With fewer, one of two equal builds wins them all by chance too often. */
    public static final int LEAST = 6;

    /** How often chance alone may put the interval on one given side of the true ratio. */
    private static final double CHANCE = 0.025;

    public record Round(Result ours, Result baseline) {
        /** Above 1 when ours is better. */
        double ratio() {
            return ours.compared().ratio(ours, baseline);
        }

        double quotient(Cost cost) {
            return Compared.quotient(ours, baseline, cost.figure());
        }
    }

    /**
     * The median of the rounds' ratios, and its 95 % confidence interval.
     *
     * @param from the lower end of the interval
     */
    public record Interval(double ratio, double from, double to) {}

    public enum Verdict {
        FASTER,
        /** The rounds do not tell the two apart. */
        LEVEL,
        SLOWER
    }

    public Rounds {
        if (all.size() < LEAST) {
            throw new IllegalArgumentException("at least " + LEAST + " rounds, got " + all.size());
        }
        all = List.copyOf(all);
    }

    /** The ratio of the row's compared figure; above 1 when ours is better. */
    Interval compared() {
        return interval(Round::ratio);
    }

    /** The costs that both builds have in every round. */
    List<Cost> costs() {
        return Arrays.stream(Cost.values())
                .filter(cost -> all.stream().allMatch(round -> Double.isFinite(round.quotient(cost))))
                .toList();
    }

    /** Our figure divided by the baseline's. */
    Interval interval(Cost cost) {
        return interval(round -> round.quotient(cost));
    }

    private Interval interval(ToDoubleFunction<Round> ratio) {
        List<Double> ratios = ascending(ratio);
        return new Interval(Result.median(ratios), ratios.get(outliers()), ratios.get(all.size() - 1 - outliers()));
    }

    public Verdict verdict() {
        if (compared().to() < 1) {
            return Verdict.SLOWER;
        }
        return compared().from() > 1 ? Verdict.FASTER : Verdict.LEVEL;
    }

    /**
     * Rounds that lie outside the interval, at each end. It is that of the sign test (Conover, Practical Nonparametric
     * Statistics, 3.2), which assumes no distribution: a turn that a pause spoils counts as one lost round and no more.
     */
    private int outliers() {
        int rounds = all.size();
        double exactly = Math.pow(0.5, rounds);
        double atMost = exactly;
        int count = 0;
        while (true) {
            exactly *= (rounds - count) / (count + 1.0);
            atMost += exactly;
            if (atMost > CHANCE) {
                return count;
            }
            count++;
        }
    }

    double median(ToDoubleFunction<Round> figure) {
        return Result.median(ascending(figure));
    }

    private List<Double> ascending(ToDoubleFunction<Round> figure) {
        return all.stream().map(figure::applyAsDouble).sorted().toList();
    }

    /** Any of ours: all are of the same row and client. */
    Result example() {
        return all.get(0).ours();
    }

    boolean isWarm() {
        return all.stream()
                .allMatch(round -> round.ours().isWarm() && round.baseline().isWarm());
    }

    /** Writes the verdict of each row, and the figures of all its turns. */
    public static void writeJson(Map<String, Object> conditions, List<Rounds> rows, Path file) throws IOException {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("conditions", conditions);
        root.put("rows", rows.stream().map(Rounds::toMap).toList());
        Files.write(file, JsonMappers.plain().writerWithDefaultPrettyPrinter().writeValueAsBytes(root));
    }

    private Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("row", example().row());
        map.put("client", example().client());
        map.put("ratio", compared().ratio());
        map.put("from", compared().from());
        map.put("to", compared().to());
        map.put("verdict", verdict().name().toLowerCase(Locale.ROOT));
        map.put("costs", costs().stream().collect(Collectors.toMap(Cost::figure, this::interval)));
        map.put("compilersQuiet", isWarm());
        map.put("this", all.stream().map(round -> round.ours().toMap()).toList());
        map.put("baseline", all.stream().map(round -> round.baseline().toMap()).toList());
        return map;
    }

    /** One line for the progress of a run. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                "%s %s: %.2f, of",
                example().row(),
                example().client(),
                compared().ratio()));
        all.forEach(round -> text.append(String.format(Locale.ROOT, " %.2f", round.ratio())));
        Round last = all.get(all.size() - 1);
        for (Result turn : List.of(last.ours(), last.baseline())) {
            text.append(
                    turn.threadsInWords().isEmpty()
                            ? ""
                            : "\n    last turn of " + turn.system() + ":" + turn.threadsInWords());
        }
        return text.toString();
    }
}
