package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code triad chaos verify} as a process against a local cluster. */
final class ChaosVerifyIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TRIAD =
            UnpackedRelease.CHECKOUT.resolve("bin/triad").toString();
    private static final String PAUSE = "pause = kill -STOP $(cat \"$1.pid\")";
    private static final String RESUME = "resume = kill -CONT $(cat \"$1.pid\")";

    @TempDir
    Path directory;

    private LocalCluster cluster;
    private Admin admin;
    private final List<Program> started = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        started.stream()
                .filter(Program::isRunning)
                .forEach(run -> ProcessHandle.of(run.pid()).ifPresent(ProcessHandle::destroyForcibly));
        admin.close();
        if (LocalCluster.isRecordedIn(cluster.directory())) {
            cluster.close();
            cluster = LocalCluster.attach(cluster.directory()); // it knows the restarted processes
        }
        cluster.destroy();
        cluster.close();
    }

    @Test
    @Tag("long")
    void signalDuringAFault_undoesIt_judges_andCleansUp() throws Exception {
        start(1);
        Program run = verify("--faults", faults(PAUSE, RESUME), "--yes", "--hold=600");
        run.awaitOutput("failover:");
        interrupt(run);

        assertContains(run.succeed(), "reading back 3 replicas", "messages lost: none", "1 faults");
        assertContains(run.output(), "faults tried: pause", "not tried: crash of a leader", "no broker's files");
        assertFalse(Files.readString(directory.resolve("run0/report.html")).contains("log bytes"));
        assertNothingLeft();
    }

    @Test
    @Tag("long")
    void localSample_crashesTheLeader_andACleanStopIsNoCrash() throws Exception {
        start(1, false);
        String sample =
                UnpackedRelease.CHECKOUT.resolve("ops/deploy/faults/local.conf").toString();
        Program crash = verify("--faults", sample, "--yes", "--hold=1");
        crash.awaitOutput("is back after a crash of a leader");
        interrupt(crash);
        assertContains(crash.succeed(), "faults not tried: crash of a follower");

        Program clean = verify();
        clean.awaitOutput("the load is running");
        Program.start(directory, TRIAD, "cluster", "restart", "broker-a-n0", "--dir", "cluster")
                .succeed();
        clean.awaitOutput("is back after a clean stop");
        interrupt(clean);
        assertContains(
                clean.succeed(), "faults tried: clean stop", "not tried: crash of a leader, crash of a follower");
    }

    @Test
    @Tag("long")
    void twoBrokerGroups_passOnlyWithAFault_andWithEveryReplicaRead() throws Exception {
        start(2);
        assertContains(verify("--seconds=1").endWith(3), "the run saw no fault");

        Program failover = verify();
        failover.awaitOutput("the load is running");
        admin.transferLeader("broker-b", null);
        failover.awaitOutput("failover: broker-b");
        interrupt(failover);
        assertContains(failover.succeed(), "reading back 6 replicas");
        Program.start(directory, TRIAD, "chaos", "check", "run1").succeed();

        Program unread = verify("--timeout=3");
        unread.awaitOutput("the load is running");
        cluster.kill("broker-b-n1");
        unread.awaitOutput("n1 does not answer");
        interrupt(unread);
        assertContains(unread.endWith(3), "broker-b-n1 was not read back", "messages lost: not known");
        assertNothingLeft();

        assertContains(verify().endWith(1), "cannot verify this cluster");
    }

    @Test
    @Tag("long")
    void brokenCommands_areUndone_andMakeTheRunInconclusive() throws Exception {
        start(1);
        assertContains(verify("--faults", faults(PAUSE, RESUME)).endWith(2), "not confirmed");
        assertContains(inconclusive(PAUSE + "; exit 5", RESUME), "exited with 5", "3 replicas");
        assertContains(inconclusive(PAUSE + "; sleep 600", RESUME), "did not end within", "3 replicas");
        assertContains(inconclusive("pause = true $1", RESUME), "had no effect");
        assertFalse(inconclusive(PAUSE, "resume = false $1").contains("fault 1:"));
        assertNothingLeft();
    }

    @Test
    @Tag("long")
    void nodeThatStaysDown_getsNoSecondFault() throws Exception {
        start(1);
        String output = inconclusive("stop = kill -KILL $(cat $1.pid)", "start = true $1");

        assertContains(output, "after fault 1 was undone", "reading back 2 replicas");
        assertFalse(output.contains("fault 2"), output);
    }

    @Test
    @Tag("long")
    void majorityDownAtTheEnd_isUnknown_andNamesWhatIsLeft() throws Exception {
        start(1);
        Program run = verify("--timeout=3");
        run.awaitOutput("the load is running");
        cluster.kill("broker-a-n0");
        cluster.kill("broker-a-n1");
        run.awaitOutput("n2 has no leader");
        interrupt(run);

        assertContains(run.endWith(3), "had no leader at the end", "triad topic delete triad-verify-");
    }

    @Test
    @Tag("long")
    void allBrokersDownAtTheEnd_isUnknown_withoutAReadBack() throws Exception {
        start(1);
        Program run = verify("--timeout=3");
        run.awaitOutput("the load is running");
        for (NodePlan node : cluster.brokersOf("broker-a")) {
            cluster.kill(node.name());
        }
        interrupt(run);

        String output = run.endWith(3);
        assertContains(output, "had no leader at the end", "triad topic delete triad-verify-");
        assertFalse(output.contains("reading back"), output);
    }

    private void start(int groups) throws Exception {
        start(groups, true);
    }

    /** @param leashed false records the cluster, so that "triad cluster" can restart its nodes */
    private void start(int groups, boolean leashed) throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .groups(groups)
                .leashed(leashed)
                .nameServers(1)
                .brokerProperty("autoCreateSubscriptionGroup", "false")
                .brokerProperty("transactionTimeOut", "1000")
                .brokerProperty("transactionCheckInterval", "3000")
                .build());
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
        cluster.awaitReady(TIMEOUT);
        for (NodePlan node : cluster.nodes()) {
            Files.writeString(directory.resolve(node.name() + ".pid"), Long.toString(cluster.pid(node.name())));
        }
    }

    private String faults(String... lines) throws IOException {
        return Files.write(directory.resolve("faults.conf"), List.of(lines)).toString();
    }

    private String inconclusive(String... lines) throws Exception {
        return verify("--faults", faults(lines), "--yes", "--hold=1", "--timeout=6")
                .endWith(3);
    }

    private Program verify(String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "TRIAD_CLI_OPTS=-XX:TieredStopAtLevel=1",
                "TRIAD_CLUSTER_DIR=" + cluster.directory(),
                TRIAD,
                "chaos",
                "verify",
                "-n",
                cluster.nameServerAddresses(),
                "--dir",
                "run" + started.size()));
        command.addAll(List.of(options));
        Program run = Program.start(directory, command);
        started.add(run);
        return run;
    }

    /** SIGTERM, because a build that runs in the background ignores SIGINT. The JVM handles both alike. */
    private static void interrupt(Program run) {
        ProcessHandle.of(run.pid()).orElseThrow().destroy();
    }

    private void assertNothingLeft() {
        for (String group : cluster.groups()) {
            String names = admin.topicSettings(group).keySet() + " "
                    + admin.consumerGroups().settings(group).keySet();
            assertFalse(names.contains("triad-verify"), names);
        }
        assertEquals(
                List.of(), admin.transactions().list(TransactionFilter.ALL, 10).messages());
    }

    private static void assertContains(String output, String... parts) {
        System.out.println(output);
        for (String part : parts) {
            assertTrue(output.contains(part), () -> "no '" + part + "' in:\n" + output);
        }
    }
}
