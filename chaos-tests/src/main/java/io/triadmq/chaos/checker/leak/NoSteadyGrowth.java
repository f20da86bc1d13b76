package io.triadmq.chaos.checker.leak;

import io.triadmq.chaos.checker.Checker;
import io.triadmq.chaos.checker.Findings;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.leak.Timeline.Sample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds leaks: threads, open files or live heap that grow for as long as a process runs.
 *
 * <p>Each process is judged alone, so a restart neither hides growth nor looks like it. The first quarter of its life is warm-up.
 * The rest is cut into four parts, and the <i>floor</i> of a part is its lowest sample. Growth is steady if all of these hold:
 *
 * <ul>
 *   <li>Each floor is above the one before it by the resource's least step. A pool that grows once does not do that.
 *   <li>The last step is at least half of the smaller earlier one. The steps of a slow warm-up shrink faster.
 *   <li>The last floor is above the median of the first part. The floors of a sawtooth can creep up, but not that far.
 * </ul>
 *
 * <p>After each round, when no client is connected, the harness counts each process's threads and open files.
 * {@code jcmd} then measures the live heap with a full collection. The current files of the store do not count, but a
 * deleted file that is still open does. The check judges each process that has run for at least 40 minutes. The least
 * step is 1 thread or 1 file. For the heap it is 1 MiB for each hour of a part, at least 512 KiB and at most 4 MiB. An
 * hour thus finds a leak of 3 MiB an hour, and a week one of 3 MiB a day.
 */
public final class NoSteadyGrowth implements Checker {
    /** In a shorter life, class loading and thread pools that start lazily look like a leak. */
    public static final Duration SHORTEST_LIFE = Duration.ofMinutes(40);

    private static final int PARTS = 4;
    private static final int LEAST_SAMPLES_OF_A_PART = 3;

    /**
     * New names fill a broker's bounded tables, such as its traffic statistics, by about 0.4 MiB an hour, and by less than 12 MiB in
     * all. The least step of the heap therefore grows with the length of a part, between these limits.
     */
    private static final long HEAP_STEP_PER_HOUR = 1 << 20;

    private static final long SMALLEST_HEAP_STEP = 512 << 10;
    private static final long LARGEST_HEAP_STEP = 4 << 20;

    /** What can leak. */
    public enum Resource {
        THREADS("no-thread-leak", "The threads of a process do not grow steadily.", 1, "threads"),
        OPEN_FILES("no-file-leak", "The open files and sockets of a process do not grow steadily.", 1, "files"),
        LIVE_HEAP("no-heap-leak", "The live heap of a process does not grow steadily.", 1 << 10, "KiB");

        private final String promise;
        private final String claim;
        private final long unit;
        private final String unitName;

        Resource(String promise, String claim, long unit, String unitName) {
            this.promise = promise;
            this.claim = claim;
            this.unit = unit;
            this.unitName = unitName;
        }
    }

    private final Resource resource;
    private final Map<String, List<Sample>> samplesByNode;

    public NoSteadyGrowth(Resource resource, Map<String, List<Sample>> samplesByNode) {
        this.resource = resource;
        this.samplesByNode = samplesByNode;
    }

    @Override
    public String promise() {
        return resource.promise;
    }

    @Override
    public String claim() {
        return resource.claim;
    }

    @Override
    public Result result() {
        Findings findings = new Findings(this);
        List<String> judged = new ArrayList<>();
        samplesByNode.forEach((node, samples) -> {
            for (List<Sample> life : Timeline.byProcess(samples)) {
                List<List<Sample>> parts = partsAfterWarmUp(life);
                if (!parts.isEmpty()) {
                    findings.judged(1);
                    String floors = node + " " + floorsInWords(parts);
                    judged.add(floors);
                    if (growsSteadily(parts)) {
                        findings.violation(
                                "steady growth",
                                floors + ", from minute " + parts.get(0).get(0).second() / 60 + " to minute "
                                        + life.get(life.size() - 1).second() / 60);
                    }
                }
            }
        });
        findings.note(
                judged.isEmpty()
                        ? "too short to tell: no process was sampled for " + SHORTEST_LIFE.toMinutes() + " minutes and "
                                + PARTS * LEAST_SAMPLES_OF_A_PART + " times after its warm-up"
                        : "lowest values in four periods after the warm-up: " + String.join("; ", judged));
        return findings.result();
    }

    /** Empty if the life is too short, or has too few samples. */
    private static List<List<Sample>> partsAfterWarmUp(List<Sample> life) {
        long start = life.get(0).second();
        long length = life.get(life.size() - 1).second() - start;
        List<Sample> warm = life.stream()
                .filter(sample -> sample.second() >= start + length / 4)
                .toList();
        if (length < SHORTEST_LIFE.toSeconds() || warm.size() < PARTS * LEAST_SAMPLES_OF_A_PART) {
            return List.of();
        }
        List<List<Sample>> parts = new ArrayList<>();
        for (int part = 0; part < PARTS; part++) {
            parts.add(warm.subList(part * warm.size() / PARTS, (part + 1) * warm.size() / PARTS));
        }
        return parts;
    }

    private boolean growsSteadily(List<List<Sample>> parts) {
        LongSummaryStatistics earlierSteps = new LongSummaryStatistics();
        for (int part = 1; part < PARTS - 1; part++) {
            earlierSteps.accept(floor(parts.get(part)) - floor(parts.get(part - 1)));
        }
        long lastFloor = floor(parts.get(PARTS - 1));
        long lastStep = lastFloor - floor(parts.get(PARTS - 2));
        boolean alwaysRises = Math.min(earlierSteps.getMin(), lastStep) >= leastStep(parts);
        boolean levelsOff = 2 * lastStep < earlierSteps.getMin();
        return alwaysRises && !levelsOff && lastFloor > median(parts.get(0));
    }

    private long leastStep(List<List<Sample>> parts) {
        if (resource != Resource.LIVE_HEAP) {
            return 1;
        }
        long partSeconds = parts.get(1).get(0).second() - parts.get(0).get(0).second();
        long byTime = HEAP_STEP_PER_HOUR * partSeconds / Duration.ofHours(1).toSeconds();
        return Math.max(SMALLEST_HEAP_STEP, Math.min(LARGEST_HEAP_STEP, byTime));
    }

    private static long floor(List<Sample> part) {
        return part.stream().mapToLong(Sample::value).min().orElseThrow();
    }

    private static long median(List<Sample> part) {
        return part.stream().mapToLong(Sample::value).sorted().toArray()[part.size() / 2];
    }

    private String floorsInWords(List<List<Sample>> parts) {
        return parts.stream()
                .map(part -> String.format(Locale.ROOT, "%d", floor(part) / resource.unit))
                .collect(Collectors.joining(", ", "", " " + resource.unitName));
    }
}
