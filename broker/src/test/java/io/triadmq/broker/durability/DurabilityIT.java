package io.triadmq.broker.durability;

import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs the seeds of each power-cut scenario side by side, because they mostly wait.
 *
 * <p>Even seeds use {@code SYNC_FLUSH}, and odd seeds {@code ASYNC_FLUSH}. {@code -Ddurability.first=N} chooses the
 * first batch, and {@code -Ddurability.scenarios=REGEX} the scenarios. A failure prints the seed, its last steps and
 * the last operations of each disk. The threads are real, so a seed need not fail again at the same operation. The
 * stores lie in {@code /dev/shm} if it has 1 GiB free, and otherwise in the temporary directory.
 *
 * <p>The scenario {@code tools} calls the classes that write backups and stores, not the {@code triad} commands. The
 * files of the Java client are not covered. {@code FaultyDiskIT} and {@code FailedFsyncTest} cover I/O errors, and
 * {@code PowerCutIT} runs whole brokers on the same disk and checks the catalog.
 */
final class DurabilityIT {
    private static final int FIRST_BATCH = Integer.getInteger("durability.first", 0);
    private static final int BATCHES = Integer.getInteger("durability.batches", 4);
    private static final String SCENARIOS = System.getProperty("durability.scenarios", ".*");

    private interface Script {
        void run(PowerTrial trial) throws Exception;
    }

    private record Scenario(String name, int seedsPerBatch, Script script) {}

    @TestFactory
    Stream<DynamicTest> promises_surviveAFewPowerCuts() {
        return tests(
                IntStream.of(0),
                List.of(
                        new Scenario("files", 1, trial -> new FileScenario(trial).run(6)),
                        new Scenario("log", 4, trial -> new LogScenario(trial).run(15)),
                        new Scenario("state", 2, trial -> new StateScenario(trial).run(3)),
                        new Scenario("node", 2, trial -> new GroupScenario(trial, 1).runAllActivities(3)),
                        new Scenario("tools", 1, trial -> new ToolScenario(trial).run()),
                        new Scenario("group", 2, trial -> new GroupScenario(trial, 3).runAllActivities(2))));
    }

    /** Four batches take a broker group through every activity in both flush modes. */
    @Tag("release")
    @TestFactory
    Stream<DynamicTest> promises_surviveManyPowerCuts() {
        return tests(
                IntStream.range(FIRST_BATCH, FIRST_BATCH + BATCHES),
                List.of(
                        new Scenario("files", 2, trial -> new FileScenario(trial).run(6)),
                        new Scenario("log", 4, trial -> new LogScenario(trial).run(70)),
                        new Scenario("state", 2, trial -> new StateScenario(trial).run(8)),
                        new Scenario("tools", 2, trial -> new ToolScenario(trial).run()),
                        new Scenario("node", 2, trial -> new GroupScenario(trial, 1).runAllActivities(7)),
                        new Scenario("majority", 2, trial -> new GroupScenario(trial, 3).runBareMajority()),
                        new Scenario("members", 2, trial -> new MemberScenario(trial).run()),
                        new Scenario("takeover", 2, trial -> new TakeoverScenario(trial).run()),
                        new Scenario("install", 2, trial -> new GroupScenario(trial, 3).runInstalls(3)),
                        new Scenario("group", 4, trial -> new GroupScenario(trial, 3).runAllActivities(2))));
    }

    private static Stream<DynamicTest> tests(IntStream batches, List<Scenario> scenarios) {
        OperationCounts counts = new OperationCounts();
        return batches.boxed()
                .flatMap(batch -> scenarios.stream()
                        .filter(scenario -> scenario.name().matches(SCENARIOS))
                        .map(scenario -> DynamicTest.dynamicTest(
                                scenario.name() + ", batch " + batch, () -> run(scenario, batch, counts))));
    }

    private static void run(Scenario scenario, int batch, OperationCounts counts) throws Throwable {
        int seeds = scenario.seedsPerBatch();
        long began = System.nanoTime();
        ExecutorService threads = Executors.newFixedThreadPool(seeds);
        try {
            CompletionService<Integer> trials = new ExecutorCompletionService<>(threads);
            for (int i = 0; i < seeds; i++) {
                int seed = batch * seeds + i;
                var unused = trials.submit(() -> runSeed(scenario, seed, counts));
            }
            int cuts = 0;
            for (int i = 0; i < seeds; i++) {
                cuts += trials.take().get();
            }
            System.out.println("durability: " + scenario.name() + ", batch " + batch + ": " + cuts + " power cuts in "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms");
        } catch (ExecutionException e) {
            throw e.getCause();
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(20, TimeUnit.SECONDS);
        }
    }

    private static int runSeed(Scenario scenario, int seed, OperationCounts counts) throws Exception {
        try (PowerTrial trial = new PowerTrial(seed, counts)) {
            try {
                scenario.script().run(trial);
                return trial.powerCuts();
            } catch (Exception | AssertionError e) {
                String name = scenario.name() + ", seed " + seed;
                if (!Thread.currentThread().isInterrupted()) {
                    System.out.println(name + " failed: " + trial.report());
                }
                throw new AssertionError(name + ": " + e, e);
            }
        }
    }
}
