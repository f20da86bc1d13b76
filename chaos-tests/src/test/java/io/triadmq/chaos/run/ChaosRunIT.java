package io.triadmq.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.cluster.network.NetworkKind;
import io.triadmq.chaos.history.HistoryFile;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.nemesis.Nemeses;
import io.triadmq.chaos.nemesis.base.Victims;
import io.triadmq.chaos.nemesis.process.EndProcesses;
import io.triadmq.chaos.report.Headline;
import io.triadmq.chaos.report.Report;
import io.triadmq.chaos.run.profile.Profile;
import io.triadmq.chaos.run.profile.ProfileDefaults;
import io.triadmq.chaos.run.result.Histories;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.RunLog;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.run.result.Verdict;
import io.triadmq.chaos.stock.GrpcSdkProgram;
import io.triadmq.chaos.stock.StockProcess;
import io.triadmq.chaos.stock.StockVersion;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.chaos.workload.consumer.ConsumerWorkload;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.cluster.JvmSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs real processes under load and faults, and checks every guarantee, as {@code triad chaos run} does. */
@Tag("system")
final class ChaosRunIT {
    @TempDir
    Path directory;

    @Test
    void oneLeaderKilled_everyPromiseHolds_andTheReportSaysSo() throws Exception {
        List<Workload> workloads = new ArrayList<>(Workloads.all());
        workloads.add(new ConsumerWorkload());
        Report report = run(oneKill(), workloads, 200, LoadSpec.ClientKind.OWN);

        assertEquals(List.of(), Objections.of(report), report.judgement()::toString);
        assertEquals(List.of(), FailedSends.of(directory, ConsumerWorkload.NAME));
        List<String> unjudged = report.judgement().all().stream()
                .filter(result -> result.status() == Result.Status.NOT_JUDGED)
                .map(Result::promise)
                .distinct()
                .toList();
        assertEquals(
                List.of("follower-slows-nobody", "takeover-in-time", "damage-is-noticed"),
                unjudged,
                "no such fault was injected");
        assertTrue(Files.readString(directory.resolve(Report.HTML)).contains("damage-is-noticed of cluster)"));
        assertTrue(Files.readString(directory.resolve(Report.JSON))
                .contains("\"verdict\" : \"" + (report.weaknesses().isEmpty() ? "held" : "weak") + "\""));
        assertTrue(Headline.of(report).startsWith("nothing was lost, duplicated or reordered; "), Headline.of(report));
        assertEquals(
                OS.LINUX.isCurrentOs(), report.runLog().outsideLoad().summary().isPresent());
        assertEquals(Set.of(), offsetsNotReadBack(), "each must have been asked for when the faults were over");
    }

    /** Returns the keys of the consumer offsets that were not read successfully after the load ended. */
    private Set<String> offsetsNotReadBack() throws IOException {
        Set<String> keys = new TreeSet<>();
        boolean[] readingBack = {false};
        HistoryFile.read(Histories.fileOf(directory, "offsets"), operation -> {
            if (operation.isNemesis()) {
                // This event marks the start of the final reads.
                readingBack[0] |= operation.f().equals(RunLog.ACKED);
            } else if (operation.value() instanceof List<?> pair && pair.get(0) instanceof String key) {
                boolean told = operation.f().equals("read") && operation.type() == OpType.OK;
                if (readingBack[0] && told) {
                    keys.remove(key);
                } else {
                    keys.add(key);
                }
            }
        });
        return keys;
    }

    /** The rate allows only 1,500 acknowledgements in the planned time. A long outage has the same effect. */
    @Test
    @Tag("release")
    void runWithTooFewAcknowledgements_continuesUntilItHasThem() throws Exception {
        Profile profile = new Profile(
                "slow-load",
                "short pauses of a follower",
                Duration.ofSeconds(15),
                List.of(Nemeses.named("pause-follower").orElseThrow()),
                Set.of(),
                Duration.ofMillis(500),
                Duration.ofMillis(500),
                Duration.ofMillis(500),
                1,
                ProfileDefaults.WARM_UP + 2200);
        Report report = run(profile, Workloads.named("log"), 100, LoadSpec.ClientKind.OWN);
        assertEquals(List.of(), Objections.of(report));
    }

    /** Neither group has the messages of the other one. */
    @Test
    @Tag("long")
    void oneLeaderKilledOfTwoGroups_everyPromiseHolds() throws Exception {
        Report report = run(oneKill(), Workloads.all(), 400, LoadSpec.ClientKind.OWN, 2);
        assertEquals(List.of(), Objections.of(report), report.judgement()::toString);
    }

    @Test
    @Tag("long")
    void killedClients_areProcessesOfTheirOwn_andEveryPromiseHolds() throws Exception {
        Profile profile = new Profile(
                "clients",
                "producers and consumers that die",
                Duration.ofSeconds(15),
                List.of(
                        Nemeses.named("kill-producer").orElseThrow(),
                        Nemeses.named("kill-consumer").orElseThrow()),
                Set.of(Profile.Need.CLIENTS),
                Duration.ofMillis(1000),
                Duration.ofMillis(2000),
                Duration.ofMillis(500),
                2,
                500);
        Report report = run(profile, Workloads.all(), 400, LoadSpec.ClientKind.OWN);
        assertEquals(List.of(), Objections.of(report), report.judgement()::toString);
        assertEquals(
                Set.of("kill-producer", "kill-consumer"),
                report.runLog().faults().stream().map(FaultWindows.Window::name).collect(Collectors.toSet()));
    }

    /**
     * The checker {@code damage-is-noticed} matches the brokers' log lines, so this test detects a change of their
     * wording. The CommitLog is too small here to have index files.
     */
    @Test
    @Tag("long")
    void damageToWhatANodeStores_isNoticed() throws Exception {
        List<String> faults = List.of(
                "bitflip-log", "truncate-log", "torn-log-meta", "torn-raft-meta", "bitflip-state", "torn-state");
        Profile profile = new Profile(
                "damage",
                "one damage of each kind",
                Duration.ofSeconds(40),
                faults.stream().map(fault -> Nemeses.named(fault).orElseThrow()).toList(),
                Set.of(),
                Duration.ofMillis(1000),
                Duration.ofMillis(2000),
                Duration.ofMillis(500),
                faults.size(),
                500);
        Report report = run(profile, Workloads.named("log"), 400, LoadSpec.ClientKind.OWN);
        assertEquals(List.of(), Objections.of(report), report.judgement()::toString);
        Result noticed = report.judgement().all().stream()
                .filter(result -> result.promise().equals("damage-is-noticed"))
                .findFirst()
                .orElseThrow();
        assertTrue(noticed.judged() >= faults.size(), noticed.toString());
        assertEquals(0, noticed.counts().get("not read again before the run broke off"), noticed.toString());
    }

    /** Apart from the final reads of each node, only stock consumers read, so the checkers see their deliveries. */
    @Test
    @Tag("long")
    void stockClient_readsTheLogOnThroughAKill() throws Exception {
        assumeTrue(StockProcess.whyNot(StockVersion.V5_5_1).isEmpty(), "the stock client is not built");
        Report report = run(oneKill(), Workloads.named("log"), 400, LoadSpec.ClientKind.STOCK);
        assertEquals(List.of(), Objections.of(report), report.judgement()::toString);
    }

    @Test
    @Tag("release")
    void grpcSdk_sendsAndConsumesThroughAKill() throws Exception {
        assumeTrue(GrpcSdkProgram.whyNot().isEmpty(), "the gRPC SDK is not built");
        Report report = run(oneKill(), Workloads.named("log,queue"), 200, LoadSpec.ClientKind.GRPC);
        assertEquals(List.of(), Objections.of(report), report.judgement()::toString);
    }

    /** A fault of all brokers must include the brokers of every broker group. */
    @Test
    @Tag("long")
    void twoGroups_allBrokersKilledAtOnce_everyPromiseHolds() throws Exception {
        Profile profile = new Profile(
                "two-groups",
                "one kill of everybody",
                Duration.ofSeconds(1),
                List.of(EndProcesses.kill(Victims.ALL)),
                Set.of(),
                Duration.ofMillis(500),
                Duration.ofMillis(500),
                Duration.ofMillis(200),
                1,
                500);
        Report report = run(profile, Workloads.of("smoke"), 400, LoadSpec.ClientKind.OWN, 2);
        assertEquals(List.of(), Objections.of(report), report.judgement()::toString);
        assertEquals(
                List.of("broker-a-n0", "broker-a-n1", "broker-a-n2", "broker-b-n0", "broker-b-n1", "broker-b-n2"),
                Stream.of(report.runLog().faults().get(0).target().split(","))
                        .sorted()
                        .toList());
    }

    /**
     * The consumer cannot fetch its committed offsets. It must neither restart from the beginning nor stay idle
     * afterwards.
     */
    @Test
    @Tag("long")
    void consumerStartedWhileClientsReachNobody_everyPromiseHolds() throws Exception {
        assumeTrue(NetworkKind.RELAY.whyNot().isEmpty(), "links cannot be cut here");
        Profile profile = new Profile(
                "cut-start",
                "consumers that start while links are cut",
                Duration.ofSeconds(20),
                Stream.of("clients-from-leader+restart-consumer", "clients-from-group+restart-consumer")
                        .map(name -> Nemeses.named(name).orElseThrow())
                        .toList(),
                Set.of(Profile.Need.RELAY, Profile.Need.CLIENTS),
                Duration.ofSeconds(8),
                Duration.ofSeconds(8),
                Duration.ofMillis(500),
                2,
                500);
        Report report = run(profile, Workloads.named("queue"), 400, LoadSpec.ClientKind.OWN);
        assertEquals(List.of(), Objections.of(report), report.judgement()::toString);
        assertEquals(
                Set.of("clients-from-leader", "clients-from-group", "restart-consumer"),
                report.runLog().faults().stream().map(FaultWindows.Window::name).collect(Collectors.toSet()));
    }

    /** If a setting makes the brokers refuse every send, the user needs that reason and not a stack trace. */
    @Test
    @Tag("long")
    void workloadThatCannotBegin_makesTheRunAWeakOne_andTheReportSaysWhy() throws Exception {
        Profile profile = oneKill().withBrokerSettings(Map.of("maxMessageSize", "1"));
        Report report = run(profile, Workloads.named("offsets"), 400, LoadSpec.ClientKind.OWN);
        assertEquals(Verdict.WEAK, report.verdict(), report.judgement().toString());
        String why = report.weaknesses().get(0);
        assertTrue(why.startsWith("before any fault, offsets could not start: "), why);
        assertTrue(why.endsWith("the logs of the nodes are in " + directory.resolve(Judgement.NODES)), why);
        assertEquals(List.of(), report.runLog().faults());
        String page = Files.readString(directory.resolve(Report.HTML));
        assertTrue(page.contains("offsets could not start") && page.contains("maxMessageSize=1"), page);
    }

    private static Profile oneKill() {
        return new Profile(
                "one-kill",
                "one kill",
                Duration.ofSeconds(1),
                List.of(EndProcesses.kill(Victims.LEADER)),
                Set.of(),
                Duration.ofMillis(500),
                Duration.ofMillis(500),
                Duration.ofMillis(200),
                1,
                500);
    }

    private Report run(Profile profile, List<Workload> workloads, int perSecond, LoadSpec.ClientKind client)
            throws Exception {
        return run(profile, workloads, perSecond, client, 1);
    }

    private Report run(Profile profile, List<Workload> workloads, int perSecond, LoadSpec.ClientKind client, int groups)
            throws Exception {
        long seed = Long.getLong("triad.seed", 1);
        RunSpec spec = new RunSpec(
                profile.name(),
                profile.length(),
                seed,
                new LoadSpec(perSecond, LoadSpec.LARGEST_BODY_BYTES, seed, client),
                FlushMode.SYNC,
                groups);
        new ChaosRun(spec, profile, workloads, JvmSpec.likeThisOne(), directory, new Printing()).run();
        assertEquals(spec, RunSpec.read(directory), "a run can be repeated from its directory");
        Report report = Report.of(directory, spec, profile);
        report.write(directory);
        return report;
    }
}
