package io.triadmq.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.cluster.ChaosCluster;
import io.triadmq.chaos.nemesis.Nemeses;
import io.triadmq.chaos.nemesis.base.Nemesis;
import io.triadmq.chaos.plant.PlantedBug;
import io.triadmq.chaos.report.Headline;
import io.triadmq.chaos.report.Report;
import io.triadmq.chaos.run.load.LoadRecorder;
import io.triadmq.chaos.run.profile.Profile;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.run.profile.TimedFault;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.run.result.Verdict;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.cluster.JvmSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Shows that the harness can fail: brokers with a planted bug must break the bug's promise within 10 minutes. The first run
 * has only those faults and workloads of a profile that expose the bug. Whole runs of the profile follow if it misses the bug.
 * {@code -Dtriad.plants=no-crc,drop-tail} selects bugs, and {@code none} the control run.
 */
@Tag("long")
final class PlantedBugsIT {
    private static final Duration LONGEST = Duration.ofMinutes(10);

    /** The longest fault phase of one whole run. The final reads and the checks take about as long again. */
    private static final Duration PART = Duration.ofMinutes(2);

    /** A node scrubs its log 5 s after its start. The control run shows that correct brokers need no longer. */
    private static final Duration FINAL_WAIT = Duration.ofSeconds(6);

    private static final long SEED = Long.getLong("triad.seed", 1);

    @TempDir
    Path directory;

    private final Properties propertiesBefore =
            (Properties) System.getProperties().clone();

    /** A run with two sites turns TLS on for every client in this JVM. */
    @AfterEach
    void restoreProperties() {
        System.setProperties(propertiesBefore);
    }

    /** Uses the default profile, except for the bugs that need two sites or a power cut. Power cuts need root privileges. */
    @ParameterizedTest
    @CsvSource({
        "ACK_BEFORE_QUORUM, smoke, acked-is-read, log, isolate-leader",
        "SERVE_UNCOMMITTED, smoke, one-value-per-offset, log, isolate-leader isolate-leader",
        "FORGET_SEQUENCES, smoke, no-value-twice, log, pause-leader pause-leader",
        "REORDER_SENDS, smoke, order-kept, log, pause-follower",
        "OFFSETS_OUTSIDE_LOG, smoke, offsets-never-fall, offsets, pause-leader kill-leader",
        "APPLY_DIFFERENTLY, smoke, replicas-identical, log, pause-follower",
        "DROP_TAIL, smoke, one-value-per-offset, log, pause-follower kill-all",
        "NO_FSYNC, power, acked-is-read, log, power-all",
        "NO_CRC, smoke, replicas-identical, log, bitflip-log",
        "NO_SEAL, two-sites, old-generation-stops, sites, site-cut-heal-proved",
        "PROOF_FROM_ONE_NODE, two-sites, takeover-proves, sites, site-lagging-survivor",
    })
    void plantedBug_breaksItsPromiseWithinTenMinutes(
            PlantedBug bug, String name, String promise, String workloads, String faults) throws Exception {
        assumeSelected(bug.word());
        assumeTrue(!name.equals("power") || ChaosCluster.whyNoDisks().isEmpty(), () -> ChaosCluster.whyNoDisks()
                .orElse(""));
        long begin = System.nanoTime();
        Set<String> broken = brokenBy(bug.word(), shortened(name, faults), Workloads.named(workloads), SEED);
        int wholeRuns = 0;
        while (!broken.contains(promise) && System.nanoTime() - begin < LONGEST.toNanos()) {
            System.out.println(bug + " has not broken " + promise + " yet; a whole run of " + name + " follows");
            broken.addAll(
                    brokenBy(bug.word(), Profiles.named(name).orElseThrow(), Workloads.of(name), SEED + wholeRuns++));
        }
        Duration gone = Duration.ofNanos(System.nanoTime() - begin);
        String found = bug + " broke " + broken + " within " + gone.toSeconds() + " s";
        System.out.println(found);
        assertTrue(broken.contains(promise) && gone.compareTo(LONGEST) < 0, () -> found + ", expected " + promise);
    }

    /** Each of these bugs breaks promises of its own, so one run shows all four. Retries need the usual final waits. */
    @Test
    void bugsOfTimersAndLeases_breakTheirPromises_inOneRunWithLeaderKills() throws Exception {
        String bugs = "forget-timers,fire-twice,fire-early,forget-leases";
        assumeSelected(bugs);
        Profile profile = shortened("smoke", "kill-leader kill-leader");
        RunSpec spec = spec(profile, 400, SEED);
        newRun(bugs, spec, profile, Workloads.named("delays,retries,pop")).run();

        Set<String> broken = new TreeSet<>();
        Judgement.of(files(), spec).results().forEach((workload, results) -> results.stream()
                .filter(Result::isBroken)
                .forEach(result -> broken.add(result.promise() + " of " + workload)));
        System.out.println(bugs + " broke " + broken);
        Set<String> expected = Set.of(
                "acked-is-delivered of delays",
                "acked-is-delivered of retries",
                "visible-once of delays",
                "never-early of delays",
                "unfinished-comes-again of pop");
        assertTrue(broken.containsAll(expected), broken::toString);
    }

    /** Other tests may load the machine. So this run is judged again without its record of the outside load. */
    @Test
    void stalledLeader_missesATimeLimit_andBreaksNoSafetyPromise() throws Exception {
        assumeSelected(PlantedBug.STALL_NEW_LEADER.word());
        Profile profile = shortened("smoke", "kill-leader kill-leader");
        RunSpec spec = spec(profile, 400, SEED);
        newRun(PlantedBug.STALL_NEW_LEADER.word(), spec, profile, Workloads.named("log"))
                .run();

        assertNotEquals(Verdict.HELD, Report.of(files(), spec, profile).verdict());
        Files.delete(files().resolve(LoadRecorder.FILE));
        Report report = Report.of(files(), spec, profile);
        System.out.println(Headline.of(report));
        assertEquals(Verdict.BROKEN, report.verdict());
        List<Result> results = report.judgement().all();
        assertEquals(List.of(), results.stream().filter(Result::breaksSafety).toList());
        assertTrue(
                results.stream()
                        .anyMatch(
                                result -> result.isBroken() && result.promise().equals("short-waits")),
                results::toString);
    }

    @Test
    void withoutABug_aShortRunBreaksNothing() throws Exception {
        assumeSelected("none");
        Profile profile = shortened("smoke", "isolate-leader kill-all bitflip-log");
        assertEquals(Set.of(), brokenBy("", profile, Workloads.named("log,offsets"), SEED));
    }

    private static void assumeSelected(String words) {
        String selected = System.getProperty("triad.plants", "");
        assumeTrue(
                selected.isEmpty() || !Collections.disjoint(List.of(selected.split(",")), List.of(words.split(","))),
                "not selected");
    }

    /** Uses only the profile's own faults and times, so that the profile can find what the short run finds. */
    private static Profile shortened(String name, String faults) {
        Profile profile = Profiles.named(name).orElseThrow();
        List<Nemesis> available = new ArrayList<>(profile.first());
        available.addAll(profile.nemeses());
        List<TimedFault> script = new ArrayList<>();
        for (String fault : faults.split(" ", -1)) {
            assertTrue(available.stream().map(Nemesis::name).anyMatch(fault::equals), name + " has no " + fault);
            boolean silencesLeader = fault.equals("isolate-leader") || fault.equals("pause-leader");
            script.add(new TimedFault(
                    script.size(),
                    profile.calm().dividedBy(2),
                    Nemeses.named(fault).orElseThrow(),
                    silencesLeader ? profile.longestHold() : profile.shortestHold()));
        }
        return profile.withScript(script);
    }

    private Set<String> brokenBy(String bug, Profile profile, List<Workload> workloads, long seed) throws Exception {
        RunSpec spec = spec(profile, 1500, seed);
        ChaosRun run = newRun(bug, spec, profile, workloads);
        (profile.scene().faults().isEmpty() ? run : run.limitFinalWaits(FINAL_WAIT)).run();
        List<Result> broken = Judgement.of(files(), spec).all().stream()
                .filter(Result::isBroken)
                .toList();
        broken.forEach(System.out::println);
        return broken.stream().map(Result::promise).collect(Collectors.toCollection(TreeSet::new));
    }

    private static RunSpec spec(Profile profile, int perSecond, long seed) {
        return new RunSpec(
                profile.name(),
                profile.length().compareTo(PART) < 0 ? profile.length() : PART,
                seed,
                new LoadSpec(perSecond, LoadSpec.LARGEST_BODY_BYTES, seed, LoadSpec.ClientKind.OWN),
                FlushMode.SYNC,
                1);
    }

    private ChaosRun newRun(String bugs, RunSpec spec, Profile profile, List<Workload> workloads) throws Exception {
        JvmSpec jvm = JvmSpec.likeThisOne();
        List<String> options = new ArrayList<>(jvm.arguments());
        options.add("-D" + PlantedBug.PROPERTY + "=" + bugs);
        DirectoryTree.delete(files());
        return new ChaosRun(spec, profile, workloads, jvm.withArguments(options), files(), new Printing());
    }

    private Path files() {
        return directory.resolve("run");
    }
}
