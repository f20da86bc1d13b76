package io.triadmq.chaos.soak;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.consensus.RouteTermsNeverFall;
import io.triadmq.chaos.checker.node.ArchiveIntact;
import io.triadmq.chaos.cluster.ChaosCluster;
import io.triadmq.chaos.nemesis.operation.SparingRestart;
import io.triadmq.chaos.report.Measurements;
import io.triadmq.chaos.report.Report;
import io.triadmq.chaos.report.SoakReport;
import io.triadmq.chaos.report.SoakTotals;
import io.triadmq.chaos.run.ChaosRun;
import io.triadmq.chaos.run.Round;
import io.triadmq.chaos.run.injection.RunScreen;
import io.triadmq.chaos.run.profile.Profile;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.run.result.Verdict;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs a soak: rounds of load on one cluster, for hours or days.
 *
 * <p>Each round is an ordinary {@link ChaosRun} with new clients and one fault, and is judged at once by the usual checkers. Only its
 * totals and a bounded number of samples remain, so neither memory nor disk depends on the length of the soak. Used once, by one thread.
 *
 * <p>Each round creates topics, consumer groups and clients under new names; only {@code queue} keeps its own. The
 * round sends for 2 minutes, at a rate of 100 by default. Halfway, it kills or stops a broker, or kills a NameServer.
 * {@code broker-a-n0} and {@code namesrv-0} run throughout, and that broker leads at the round's start. The harness
 * then reads every replica back, compares their files, and judges the promises as any other run does. It deletes its
 * topics and consumer groups, lets its log expire, measures every process, and updates {@code report.html}.
 *
 * <p>A short soak has shorter rounds, and runs up to 10 of them until retention has deleted a segment. The soak goes on
 * after a broken promise, unless a message is missing, replicas differ or the cluster does not recover. The promise
 * {@code retention-frees-disk} is broken by an expired segment that still exists after 10 minutes. The promise
 * {@code archive-is-intact} is broken by a corrupt checkpoint or a gap in the archive at the end.
 *
 * <p>The directory {@code rounds} keeps the last round and the first 5 that did not pass. The report keeps 1,000
 * samples for each line of a chart, in {@code timelines} of its JSON form, and 20 findings for each promise. The
 * shortest {@code fileReservedTime} is an hour, so the harness backdates the judged segments, and the brokers delete
 * them. It backdates the archive's files too, because a broker deletes none that is younger than a day.
 *
 * <p>A broker's resident memory consists of its heap, the mapped classes and libraries, RocksDB's block cache of 32 MiB
 * at a soak's default heap, and up to 96 MiB of compiled code. The log is not mapped. The block cache keeps the blocks
 * of replaced files until it is full.
 */
public final class SoakRun {
    /** Below the soak's directory. */
    public static final String ROUNDS = "rounds";

    /** Below the soak's directory. */
    public static final String ARCHIVE = Judgement.ARCHIVE;

    /** The settings that keep the archive and the brokers' disks small, beyond those of retention. */
    public static final Set<String> STORAGE_KEYS = Set.of(
            "archiveUrl", "archiveReservedTime", "archiveCheckpointInterval", "archiveLocalTime", "archiveLocalBytes");

    /** What {@code triad init --secure} writes, apart from addresses, security, the flush mode and the retention time. */
    static final Map<String, String> AS_DEPLOYED = Map.of(
            "autoCreateTopicEnable", "false",
            "autoCreateSubscriptionGroup", "false",
            "metricsExporterType", "PROM");

    private static final Duration LONGEST_ROUND = Duration.ofMinutes(2);
    private static final Duration SHORTEST_ROUND = Duration.ofSeconds(20);
    private static final int ROUNDS_OF_A_SHORT_SOAK = 10;
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);
    private static final long SEGMENT_BYTES = 4 << 20;

    /** Below this rate a healthy cluster misses the 100 acknowledgements that {@code progress-in-minority-faults} asks for. */
    private static final int LEAST_RATE = 20;

    /** If one of these is broken or inconclusive, further rounds would prove nothing, and would delete the evidence. */
    private static final Set<String> ENDS_THE_SOAK =
            Set.of("acked-is-read", "acked-is-delivered", "replicas-identical", "recovers-by-itself");

    private final RunSpec spec;
    private final Profile profile;
    private final List<Workload> workloads;
    private final JvmSpec jvm;
    private final Path directory;
    private final RunScreen screen;
    private final RoundDirectories rounds;
    private final SoakTotals totals = new SoakTotals();

    /** @param profile its broker settings win over the soak's own */
    public SoakRun(RunSpec spec, Profile profile, JvmSpec jvm, Path directory, RunScreen screen) {
        this.spec = spec;
        this.directory = directory.toAbsolutePath();
        this.profile = profile.withBrokerSettings(settings(this.directory))
                .withBrokerSettings(profile.scene().brokerSettings());
        this.workloads = Workloads.of(profile.name());
        // Otherwise most full collections leave some dead objects in place, and those would count as live heap.
        this.jvm = jvm.withArguments(Stream.concat(Stream.of("-XX:MarkSweepDeadRatio=0"), jvm.arguments().stream())
                .toList());
        this.screen = screen;
        this.rounds = new RoundDirectories(this.directory.resolve(ROUNDS));
    }

    /** Why there cannot be such a soak; empty if there can. */
    public static Optional<String> whyNot(RunSpec spec, JvmSpec jvm) {
        if (spec.load().perSecond() < LEAST_RATE) {
            return Optional.of("a soak needs a --rate of at least " + LEAST_RATE + ", got "
                    + spec.load().perSecond());
        }
        return Files.isExecutable(jcmd(jvm))
                ? Optional.empty()
                : Optional.of("a soak measures the live heap with jcmd, and there is no " + jcmd(jvm)
                        + "; name a JDK with --java-home");
    }

    private static Path jcmd(JvmSpec jvm) {
        return jvm.javaHome().resolve("bin").resolve("jcmd");
    }

    private static Map<String, String> settings(Path directory) {
        Map<String, String> settings = new HashMap<>(AS_DEPLOYED);
        settings.put("metricsPromExporterHost", "127.0.0.1");
        settings.put("metricsPromExporterPort", "0");
        settings.put("mappedFileSizeCommitLog", Long.toString(SEGMENT_BYTES));
        settings.put("fileReservedTime", "1");
        settings.put(
                "deleteWhen", IntStream.range(0, 24).mapToObj(Integer::toString).collect(Collectors.joining(";")));
        settings.put("archiveUrl", directory.resolve(ARCHIVE).toString());
        settings.put("archiveReservedTime", "1");
        settings.put(
                "archiveCheckpointInterval", Long.toString(Duration.ofMinutes(1).toMillis()));
        return settings;
    }

    /** Runs, and writes the report after each round. The round that is in progress when the time is over is completed. */
    public SoakReport run() throws Exception {
        Files.createDirectories(directory.resolve(ROUNDS));
        Path archive = Files.createDirectories(directory.resolve(ARCHIVE));
        spec.write(directory, workloads);
        Measurements measurements;
        ShortRetention retention;
        try (ChaosCluster cluster = new ChaosRun(spec, profile, workloads, jvm, directory, screen).startCluster()) {
            measurements = new Measurements(System::nanoTime);
            retention = new ShortRetention(
                    cluster.nodes().nodes().stream()
                            .filter(NodePlan::isBroker)
                            .map(NodePlan::storeDirectory)
                            .toList(),
                    archive);
            runRounds(cluster, measurements, retention);
        }
        screen.note("verifying the archive");
        // A round sees only its own part of the NameServers' logs, so it misses a term that falls between two rounds.
        Result routes = new RouteTermsNeverFall(directory.resolve(Judgement.NODES)).result();
        SoakReport report = SoakReport.of(
                spec,
                totals,
                measurements,
                List.of(retention.result(), new ArchiveIntact(archive).result(), routes),
                true);
        report.write(directory);
        return report;
    }

    private void runRounds(ChaosCluster cluster, Measurements measurements, ShortRetention retention) throws Exception {
        LocalCluster nodes = cluster.nodes();
        Map<String, Long> sparedPids = SparingRestart.spared(nodes).stream()
                .collect(Collectors.toMap(NodePlan::name, node -> nodes.pid(node.name())));
        try (Admin admin = new Admin(nodes.nameServerAddresses(), ADMIN_TIMEOUT);
                RoundLogs logs = new RoundLogs(nodes.nodes());
                ResourceMonitor monitor = new ResourceMonitor(nodes, measurements, directory, jcmd(jvm), screen)) {
            for (int number = 1; needsRound(number, measurements, retention); number++) {
                RoundNames names = new RoundNames(nodes, admin, number);
                Path own = rounds.of(number);
                leadFromSparedBroker(nodes, admin);
                new ChaosRun(spec, profile, workloads, jvm, own, new SoakScreen(screen, measurements))
                        .runRound(cluster, new Round(number, roundLength(), names, () -> logs.copyTo(own)));
                if (!judge(number, measurements)) {
                    screen.note(
                            "the soak ends here, because messages are missing, replicas differ or the cluster is stuck");
                    return;
                }
                cleanUp(names, number);
                retention.expireAll(Instant.now());
                monitor.sampleAtRest();
                sparedPids.forEach((name, pid) -> {
                    if (nodes.pid(name) != pid) {
                        totals.addWeakness(name + " did not run throughout");
                    }
                });
                SoakReport.of(spec, totals, measurements, List.of(retention.result()), false)
                        .write(directory);
            }
        }
    }

    /** A short soak goes on beyond its time until it has seen retention at work, as other runs do for their faults. */
    private boolean needsRound(int number, Measurements measurements, ShortRetention retention) {
        boolean awaitsRetention =
                retention.result().status() == Result.Status.NOT_JUDGED && number <= ROUNDS_OF_A_SHORT_SOAK;
        return measurements.elapsedSeconds() < spec.length().toSeconds() || awaitsRetention;
    }

    private Duration roundLength() {
        long seconds = spec.length().toSeconds() / ROUNDS_OF_A_SHORT_SOAK;
        return Duration.ofSeconds(Math.max(SHORTEST_ROUND.toSeconds(), Math.min(LONGEST_ROUND.toSeconds(), seconds)));
    }

    /** A leader holds the most state for its clients, so the broker that runs throughout leads at the start of each round. */
    private void leadFromSparedBroker(LocalCluster nodes, Admin admin) throws InterruptedException {
        NodePlan spared = SparingRestart.sparedBroker(nodes);
        if (!nodes.leader(spared.group()).equals(Optional.of(spared))) {
            try {
                admin.transferLeader(spared.group(), spared.nodeId());
                nodes.awaitReady(ADMIN_TIMEOUT);
            } catch (TriadClientException | ClusterException e) {
                screen.note("the leadership did not move to " + spared.name() + ": " + e.getMessage());
            }
        }
    }

    /** Returns whether the soak may go on. */
    private boolean judge(int number, Measurements measurements) throws IOException {
        Path own = rounds.of(number);
        Report report = Report.of(own, spec, profile);
        report.write(own);
        totals.add(report);
        SendLatencies.record(own, measurements);
        rounds.judged(number, report.verdict() == Verdict.HELD);
        List<String> broken = report.judgement().all().stream()
                .filter(Result::isBroken)
                .map(Result::promise)
                .distinct()
                .toList();
        String outcome = switch (report.verdict()) {
            case HELD -> "no promise broke";
            case BROKEN -> "broke " + String.join(", ", broken);
            case WEAK -> "inconclusive: " + String.join("; ", report.weaknesses());
        };
        String faults = report.runLog().faults().stream()
                .map(fault -> fault.name() + " of " + fault.target())
                .collect(Collectors.joining(", "));
        screen.note(String.format(
                Locale.ROOT,
                "round %d: %s; %,d operations acknowledged; %s",
                number,
                outcome,
                report.runLog().acknowledged(),
                faults));
        return report.judgement().all().stream()
                .filter(result -> ENDS_THE_SOAK.contains(result.promise()))
                .noneMatch(result -> result.isBroken() || result.isInconclusive());
    }

    private void cleanUp(RoundNames names, int number) {
        try {
            names.cleanUp();
        } catch (TriadClientException e) {
            totals.addWeakness(
                    "round " + number + ": its topics and consumer groups were not deleted: " + e.getMessage());
        }
    }
}
