package io.triadmq.chaos.checker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Holds the share of each period of a run that was lost to something outside the run, and decides which missed time
 * limits that loss explains. Such a miss makes its promise inconclusive. It never makes the promise hold.
 *
 * <p>Only the load during an {@link Overrun} counts. The load explains the overrun if it took at least the time by which
 * the limit was missed, or at least {@value #OVERLOAD_PERCENT} % of the period.
 */
public final class OutsideLoad {
    /**
     * On an overloaded machine, queues grow and timeouts cause retries, so waits grow by more than the lost time. The figure
     * is low because Linux divides the CPU among sessions, and each node has its own: a build that would fill a machine
     * with 2 cores gets only about 20 % beside a run.
     */
    private static final int OVERLOAD_PERCENT = 10;

    private static final int WHOLE = 100;

    /**
     * One measurement. Times are nanoseconds since the start of the run.
     *
     * @param percent the share of this period that the run lost
     */
    public record Sample(long from, long to, int percent) {}

    /** By start time. */
    private final NavigableMap<Long, Sample> samples = new TreeMap<>();

    /** @param samples must not overlap. A time without a sample counts as free of load. */
    public OutsideLoad(Collection<Sample> samples) {
        samples.forEach(sample -> this.samples.put(sample.from(), sample));
    }

    /** The load over a whole run, in percent. */
    public record Summary(int meanPercent, int peakPercent) {}

    /** Empty if nothing was measured. */
    public Optional<Summary> summary() {
        if (samples.isEmpty()) {
            return Optional.empty();
        }
        int peak = samples.values().stream().mapToInt(Sample::percent).max().orElseThrow();
        long end = samples.lastEntry().getValue().to();
        return Optional.of(new Summary(percentDuring(samples.firstKey(), end), peak));
    }

    /** Returns the result without the violations that this load explains. Those stay in the evidence, after the others. */
    public Result applyTo(Result result) {
        List<Miss> explained = result.misses().stream().filter(this::explains).toList();
        if (explained.isEmpty()) {
            return result;
        }
        List<Miss> standing =
                result.misses().stream().filter(miss -> !explains(miss)).toList();
        List<String> evidence = new ArrayList<>(result.evidence());
        result.misses().forEach(miss -> evidence.remove(miss.line()));
        firstOfEachKind(standing).forEach(miss -> evidence.add(miss.line()));
        firstOfEachKind(explained)
                .forEach(
                        miss -> evidence.add(miss.line() + ", under an outside load of " + percentDuring(miss) + " %"));
        Result shown = result.withMisses(standing, evidence);
        return standing.isEmpty()
                ? shown.excusing(Anomaly.LATE, "its time limit was missed only under outside load")
                : shown;
    }

    private static List<Miss> firstOfEachKind(List<Miss> misses) {
        Map<String, Integer> seen = new HashMap<>();
        List<Miss> first = new ArrayList<>();
        for (Miss miss : misses) {
            if (seen.merge(miss.kind(), 1, Integer::sum) <= Findings.EXAMPLES_OF_EACH) {
                first.add(miss);
            }
        }
        return first;
    }

    private boolean explains(Miss miss) {
        return miss.overruns().stream().filter(overrun -> !explains(overrun)).count() <= miss.tolerated();
    }

    private boolean explains(Overrun overrun) {
        long lost = lostNanos(overrun.from(), overrun.to());
        long overload = (overrun.to() - overrun.from()) * OVERLOAD_PERCENT / WHOLE;
        return lost > 0 && lost >= Math.min(overrun.excess(), overload);
    }

    private int percentDuring(Miss miss) {
        return miss.overruns().stream()
                .mapToInt(overrun -> percentDuring(overrun.from(), overrun.to()))
                .max()
                .orElse(0);
    }

    private int percentDuring(long from, long to) {
        return to <= from ? 0 : (int) Math.round((double) WHOLE * lostNanos(from, to) / (to - from));
    }

    private long lostNanos(long from, long to) {
        if (to <= from) {
            return 0;
        }
        long first = Objects.requireNonNullElse(samples.floorKey(from), from);
        long lost = 0;
        for (Sample sample : samples.subMap(first, to).values()) {
            long overlap = Math.min(to, sample.to()) - Math.max(from, sample.from());
            lost += Math.max(0, overlap) * sample.percent() / WHOLE;
        }
        return lost;
    }
}
