package io.triadmq.sim;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Runs seeds, and prints a shrunk history for each that fails. {@code .ci/sim} starts it.
 *
 * <p>These system properties control a run:
 *
 * <ul>
 *   <li>{@code sim.families=A,B} selects the seeds that enable those families of steps.
 *   <li>{@code sim.trace=true} prints steps, elections and warnings.
 *   <li>{@code sim.replay=FILE} replays a printed history.
 *   <li>{@code sim.shrink=N} replays a failure at most N times to shrink it. Default: 80.
 *   <li>{@code sim.show=true} also prints the histories that pass only by an excuse.
 *   <li>{@code sim.only=REGEX} runs only the seeds that match.
 *   <li>{@code sim.producer=STYLE} gives each topic's first producer this style, such as {@code named}. A seed then has
 *       another history.
 *   <li>{@code sim.archiveDamage=true} makes every seed a short history in which objects of an archive are damaged
 *       twice. The leader checks every 15 s instead of 40 s, and no seed has exact timers. A replay needs the property
 *       too.
 *   <li>{@code sim.seconds=N} starts no seed after N seconds.
 *   <li>{@code sim.failFast=true} stops a JVM after the step in which a seed first fails.
 *   <li>{@code sim.progress=true} prints a line for each seed, with its allowances.
 *   <li>{@code sim.verbose=true} adds every frame and the log at level INFO to the trace.
 * </ul>
 */
public final class Simulate {
    private Simulate() {}

    /** @param arguments the first seed, or several with commas between them; and how many seeds to run from each */
    public static void main(String[] arguments) throws IOException {
        String file = System.getProperty("sim.replay");
        if (file != null) {
            System.exit(replay(Files.readString(Path.of(file))) ? 0 : 1);
        }
        int count = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 1;
        long[] seeds = Arrays.stream(arguments[0].split(","))
                .mapToLong(Long::parseLong)
                .flatMap(first -> LongStream.range(first, first + count))
                .toArray();
        Duration limit = Duration.ofSeconds(Integer.getInteger("sim.seconds", Integer.MAX_VALUE));
        Coverage coverage = new Coverage();
        boolean passed = failingSeeds(seeds, limit, coverage, System.out).isEmpty();
        String counts = System.getProperty("sim.counts");
        if (counts == null) {
            passed &= coverage.report(System.out);
        } else {
            coverage.writeTo(Path.of(counts));
        }
        System.exit(passed ? 0 : 1);
    }

    /** Replays each history of the text, prints it with its findings, and returns whether there are none. */
    private static boolean replay(String histories) {
        boolean passed = true;
        for (String text : histories.split("(?m)^(?=seed )", -1)) {
            Run run = Run.replay(History.parse(text));
            printTrace(run, System.out);
            Set<String> causes = run.findings().keySet();
            (causes.isEmpty() ? Set.of("no violation") : causes)
                    .forEach(cause -> System.out.println(run.describe(cause)));
            passed &= causes.isEmpty();
        }
        return passed;
    }

    private static void printTrace(Run run, PrintStream out) {
        if (Boolean.getBoolean("sim.trace")) {
            run.trace.lines().forEach(out::println);
        }
    }

    /** Runs the seeds that can start within the limit, and returns those with a violation. */
    static List<Long> failingSeeds(long first, int count, Duration limit, Coverage coverage, PrintStream out) {
        return failingSeeds(LongStream.range(first, first + count).toArray(), limit, coverage, out);
    }

    private static List<Long> failingSeeds(long[] batch, Duration limit, Coverage coverage, PrintStream out) {
        long limitNanos = limit.toNanos();

        List<Long> failing = new ArrayList<>();
        Map<String, List<Long>> seedsByCause = new TreeMap<>();
        List<String> required = Arrays.stream(
                        System.getProperty("sim.families", "").split(","))
                .filter(name -> !name.isEmpty())
                .toList();
        int jvms = Integer.getInteger("sim.jvms", 1);
        int runs = 0;
        long simulatedNanos = 0;
        int withArchive = 0;
        int readArchive = 0;
        long start = System.nanoTime();
        Duration cpuBefore = cpu();
        long last = batch[0];
        for (int i = 0; i < batch.length && System.nanoTime() - start < limitNanos; i++) {
            long seed = batch[i];
            // By tens, so that each JVM gets as many seeds with exact timers.
            if (seed / 10 % jvms != Integer.getInteger("sim.jvm", 0)) {
                continue;
            }
            if (!Long.toString(seed).matches(System.getProperty("sim.only", ".*")) || !Run.enables(seed, required)) {
                coverage.addSkippedSeed();
                continue;
            }
            runs++;
            last = seed;
            Run run = Run.random(seed);
            simulatedNanos += run.nanos;
            // A seed that fails has passed by no allowance.
            coverage.addSeed(histories(), run.reached, run.violations.isEmpty() ? run.allowances : Set.of());
            coverage.addAnswers(run.answers.all, run.answers.unsure);
            withArchive += run.setup.archive() == History.Archive.NONE ? 0 : 1;
            readArchive += run.readArchive ? 1 : 0;
            printTrace(run, out);
            List<String> causes = new ArrayList<>(run.findings().keySet());
            if (Boolean.getBoolean("sim.progress")) {
                out.println("ran seed " + seed + " " + causes + ", "
                        + cpu().minus(cpuBefore).toMillis() + " ms of CPU so far, " + run.answers.unsure + " of "
                        + run.answers.all + " answers unsure, allowances " + run.allowances);
            }
            causes.forEach(cause -> out.println(shrink(run, cause).describe(cause)));
            if (!causes.isEmpty()) {
                failing.add(seed);
            }
            if (run.excused) {
                causes.add("passed by the excuse "
                        + run.allowances.stream().filter(Allowance::isExcuse).toList());
                if (Boolean.getBoolean("sim.show")) {
                    out.println(run.describe(causes.get(0)));
                }
            }
            for (String cause : causes) {
                seedsByCause.computeIfAbsent(cause, unused -> new ArrayList<>()).add(seed);
            }
            if (!failing.isEmpty() && Boolean.getBoolean("sim.failFast")) {
                break;
            }
        }
        seedsByCause.forEach((cause, seeds) -> out.printf(
                "%5d x %s, first in seeds %s%n", seeds.size(), cause, seeds.subList(0, Math.min(8, seeds.size()))));
        out.printf("%d seeds had an archive, and in %d consumers read from it%n", withArchive, readArchive);
        out.printf(
                "%d of %d seeds failed, up to seed %d; %d s simulated in %d s, with %d s of CPU%n",
                failing.size(),
                runs,
                last,
                simulatedNanos / 1_000_000_000,
                (System.nanoTime() - start) / 1_000_000_000,
                cpu().minus(cpuBefore).toSeconds());
        return failing;
    }

    private static Coverage.Histories histories() {
        if (Run.isArchiveDamage()) {
            return Coverage.Histories.ARCHIVE_DAMAGE;
        }
        return System.getProperty("sim.producer") == null
                ? Coverage.Histories.USUAL
                : Coverage.Histories.ONE_PRODUCER_STYLE;
    }

    private static Duration cpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /** Drops ever smaller blocks of steps, and then parts of the cluster, as long as the same cause remains. */
    static Run shrink(Run failed, String cause) {
        int replays = Integer.getInteger("sim.shrink", 80);
        Run best = failed;
        for (int block = failed.steps.size() / 3; block > 0; block = block == 1 ? 0 : (block + 1) / 2) {
            for (int end = best.steps.size() - (endsWithAudit(best) ? 1 : 0); end > 0 && replays-- > 0; end -= block) {
                List<String> steps = new ArrayList<>(best.history().steps());
                steps.subList(Math.min(steps.size(), Math.max(0, end - block)), Math.min(steps.size(), end))
                        .clear();
                best = better(best, new History(failed.seed, best.setup, steps), cause);
            }
        }
        for (int i = best.setup.smaller().size() - 1; i >= 0 && replays-- > 0; i--) {
            List<History.Setup> smaller = best.setup.smaller();
            if (i < smaller.size()) {
                best = better(
                        best,
                        new History(failed.seed, smaller.get(i), best.history().steps()),
                        cause);
            }
        }
        return best;
    }

    private static boolean endsWithAudit(Run run) {
        return run.history().steps().indexOf(Run.END) == run.steps.size() - 1;
    }

    private static Run better(Run best, History candidate, String cause) {
        Run run = Run.replay(candidate);
        return run.findings().containsKey(cause) ? run : best;
    }
}
