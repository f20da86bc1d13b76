package io.triadmq.sim;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Counts the seeds of a batch that reached each guarantee and each kind of fault, and the seeds that needed each {@link Allowance}.
 * Fails a batch that has missed something or exceeds a cap. The JVMs of a batch add their counts up in files.
 *
 * <p>A guarantee counts only in the situation in which it could break. For example, {@code STORED_ONCE} counts when a
 * producer has retried a send that was already stored.
 *
 * <p>A batch of 100 seeds or more fails if a guarantee or a kind of fault has a count of zero, or if more than 11 % of
 * the explanations are unsure. These two limits do not apply with {@code sim.families}, {@code sim.only}, {@code
 * sim.archiveDamage} or {@code sim.producer}. It also fails if more than 2 % of the seeds pass by an excuse, or if an
 * allowance exceeds its cap; with selected seeds, those shares refer to the whole range.
 *
 * <p>Most unsure answers come from the support cases. Their share is 8.4 % in 1,861 of the seeds 1 to 2,000, but ranges
 * from 6 to 11.4 % in batches of 120. Seeds 1 to 120 alone need 2 excuses. The release gate therefore runs 240 seeds.
 */
public final class Coverage {
    /** A batch of so many seeds must reach everything, and must stay within the caps. A smaller batch varies too much. */
    static final int FULL_BATCH = 100;

    /** The highest share of seeds that may pass by any {@linkplain Allowance#isExcuse excuse}. */
    static final int EXCUSED_CAP_PERCENT = 2;

    /** The highest share of unsure answers of {@code explain}. */
    static final int UNSURE_CAP_PERCENT = 11;

    /** How a batch has drawn the history of a seed. */
    enum Histories {
        USUAL,
        /** With {@code sim.producer}. */
        ONE_PRODUCER_STYLE,
        /** With {@code sim.archiveDamage}. */
        ARCHIVE_DAMAGE
    }

    private static final String SEEDS = "seeds";
    private static final String SKIPPED = "skipped";
    private static final String EXCUSED = "excused";
    private static final String ANSWERS = "answers";
    private static final String UNSURE = "unsure";

    private final Map<String, Long> counts = new TreeMap<>();

    /** Prints the sum of the files in a directory. The exit code is 1 if the batch fails. */
    public static void main(String[] arguments) throws IOException {
        System.exit(sumOf(Path.of(arguments[0])).report(System.out) ? 0 : 1);
    }

    static Coverage sumOf(Path directory) throws IOException {
        Coverage sum = new Coverage();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                for (String line : Files.readAllLines(file)) {
                    String[] entry = line.split("=", 2);
                    sum.counts.merge(entry[0], Long.parseLong(entry[1]), Long::sum);
                }
            }
        }
        return sum;
    }

    void writeTo(Path file) throws IOException {
        Files.write(file, counts.entrySet().stream().map(Object::toString).toList());
    }

    void addSeed(Histories histories, Collection<? extends Enum<?>> reached, Collection<Allowance> allowances) {
        counts.merge(SEEDS, 1L, Long::sum);
        increment(histories);
        reached.forEach(this::increment);
        allowances.forEach(this::increment);
        counts.merge(EXCUSED, allowances.stream().anyMatch(Allowance::isExcuse) ? 1L : 0L, Long::sum);
    }

    /** Adds a seed of the batch's range that a filter has left out. */
    void addSkippedSeed() {
        counts.merge(SKIPPED, 1L, Long::sum);
    }

    /** Adds the answers of {@code explain} about TriadMQ's push and shared consumers. */
    void addAnswers(long all, long unsure) {
        counts.merge(ANSWERS, all, Long::sum);
        counts.merge(UNSURE, unsure, Long::sum);
    }

    private void increment(Enum<?> counted) {
        counts.merge(keyOf(counted), 1L, Long::sum);
    }

    /** Two enums may have constants of the same name. */
    private static String keyOf(Enum<?> counted) {
        return counted.getDeclaringClass().getSimpleName() + "." + counted.name();
    }

    private long count(Enum<?> counted) {
        return count(keyOf(counted));
    }

    private long count(String name) {
        return counts.getOrDefault(name, 0L);
    }

    /** Prints the counts, and returns whether the batch passes. */
    boolean report(PrintStream out) {
        print(out, "seeds that exercised each guarantee:", Guarantee.values());
        print(out, "seeds with each kind of fault during traffic:", FaultKind.values());
        out.println("seeds that needed each allowance:");
        for (Allowance it : Allowance.values()) {
            out.printf(
                    Locale.ROOT,
                    "%6d %-30s %5.1f %%, cap %d %%%n",
                    count(it),
                    it,
                    percent(count(it), range()),
                    capPercent(it));
        }
        out.printf(
                Locale.ROOT,
                "%d of %d answers of explain (%.1f %%) about push and shared consumers were unsure; cap %d %%%n",
                count(UNSURE),
                count(ANSWERS),
                percent(count(UNSURE), count(ANSWERS)),
                UNSURE_CAP_PERCENT);
        out.printf(
                Locale.ROOT,
                "%d of %d seeds (%.1f %%) passed by an excuse; cap %d %%%n",
                count(EXCUSED),
                range(),
                percent(count(EXCUSED), range()),
                EXCUSED_CAP_PERCENT);
        List<String> failures = count(SEEDS) < FULL_BATCH ? List.of() : failures();
        failures.forEach(reason -> out.println("the batch fails, because " + reason));
        return failures.isEmpty();
    }

    /**
     * The seeds to which the caps refer. A filter may select just the seeds that need an allowance, so a filtered batch may need it as
     * often as its whole range could.
     */
    private long range() {
        return count(SEEDS) + count(SKIPPED);
    }

    private List<String> failures() {
        List<String> failures = new ArrayList<>();
        for (Allowance it : Allowance.values()) {
            if (percent(count(it), range()) > capPercent(it)) {
                failures.add("more than " + capPercent(it) + " % of the seeds needed the allowance " + it);
            }
        }
        if (percent(count(EXCUSED), range()) > EXCUSED_CAP_PERCENT) {
            failures.add("more than " + EXCUSED_CAP_PERCENT + " % of the seeds passed by an excuse");
        }
        // Other histories reach less, and ask explain about other messages.
        if (count(Histories.USUAL) == range()) {
            if (percent(count(UNSURE), count(ANSWERS)) > UNSURE_CAP_PERCENT) {
                failures.add("more than " + UNSURE_CAP_PERCENT + " % of the answers of explain were unsure");
            }
            List<String> missed = Stream.<Enum<?>[]>of(Guarantee.values(), FaultKind.values())
                    .flatMap(Stream::of)
                    .filter(it -> count(it) == 0)
                    .map(Enum::name)
                    .toList();
            if (!missed.isEmpty()) {
                failures.add("no seed reached " + String.join(", ", missed));
            }
        }
        return failures;
    }

    private int capPercent(Allowance allowance) {
        return count(Histories.ARCHIVE_DAMAGE) > 0 ? allowance.archiveDamageCapPercent : allowance.capPercent;
    }

    private static double percent(long part, long whole) {
        return 100.0 * part / Math.max(1, whole);
    }

    private void print(PrintStream out, String title, Enum<?>[] expected) {
        out.print(title);
        for (int i = 0; i < expected.length; i++) {
            out.printf("%s%6d %-26s", i % 4 == 0 ? "\n" : "", count(expected[i]), expected[i]);
        }
        out.println();
    }
}
