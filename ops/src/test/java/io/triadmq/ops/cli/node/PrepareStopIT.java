package io.triadmq.ops.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.PlannedStop;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.cluster.StopCheck;
import io.triadmq.ops.cluster.StopSafety;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The waits are short here. The chaos profile {@code deploy} runs the command with RocketMQ's clients and the full wait. */
@Tag("release")
final class PrepareStopIT {
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final Duration ROUTE_WAIT = Duration.ofSeconds(2);
    private static final String PREPARE = "node prepare-stop --wait 60 --route-wait " + ROUTE_WAIT.toSeconds();
    private static final String NODE_CREDENTIALS = "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}";

    private Path root;
    private TestCluster cluster;
    private TriadCli triad;

    @BeforeEach
    void startNameServers(@TempDir Path directory) throws IOException {
        root = directory;
        cluster = new TestCluster(root, 2);
        triad = new TriadCli(cluster);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void node_isReadyOnlyOnceAnotherHasLedForTheWholeWait_evenIfLeadershipReturns() throws Exception {
        String first = startThreeNodes(Map.of());
        List<String> steps = new ArrayList<>();
        AtomicLong returnedNanos = new AtomicLong();
        try (RpcClient rpc = RpcClients.create()) {
            StopCheck check = new StopCheck(rpc, cluster.nameServers());
            PlannedStop.Check interfering = () -> {
                if (returnedNanos.get() == 0 && steps.stream().anyMatch(step -> step.contains("waiting"))) {
                    lead(first);
                    returnedNanos.set(System.nanoTime());
                }
                return check.of("a", first, null);
            };

            StopSafety outcome = new PlannedStop(rpc, cluster.nameServers(), ROUTE_WAIT, steps::add)
                    .prepare(interfering, Waits.TIMEOUT);

            assertTrue(outcome.safe(), outcome::explanation);
        }
        assertTrue(steps.stream().filter(step -> step.contains("transferring")).count() >= 2, steps::toString);
        assertWaitedSince(returnedNanos.get());
        String second = cluster.group("a").leaderId();
        assertNotEquals(first, second);

        triad.ok(PREPARE + " a " + first);
        assertFalse(triad.said().contains("waiting"), "the routes are old enough: " + triad.said());

        long beforeTransfer = System.nanoTime();
        lead(first);
        triad.ok(PREPARE + " a " + second);
        assertWaitedSince(beforeTransfer);
        assertEquals(first, cluster.group("a").leaderId(), "a follower's stop moves no leader");
    }

    @Test
    void leaderThatTheMajorityNeeds_isRefusedAndKeepsLeading_andATimedOutTransferIsUnknown() throws Exception {
        String leader = startThreeNodes(Map.of());
        String dead = leader.equals("n0") ? "n1" : "n0";
        cluster.node("a/" + dead).kill();

        assertEquals(ExitCode.FAILED, triad.run("node prepare-stop a " + leader));
        assertTrue(triad.said().contains("not ready to stop: a needs 2 of its 3 nodes"), triad::said);
        assertEquals(leader, cluster.group("a").leaderId());
        triad.ok("node prepare-stop --wait 60 --route-wait 3600 a " + dead);

        // The leader tries for 5 s.
        try (Admin admin = new Admin(cluster.nameServers(), Duration.ofSeconds(2))) {
            String message =
                    String.valueOf(assertThrows(RequestFailedException.class, () -> admin.transferLeader("a", dead))
                            .getMessage());
            assertTrue(message.startsWith("the outcome is unknown"), message);
        }
        assertEquals(ExitCode.FAILED, triad.run("broker lead a " + dead));
        assertTrue(triad.said().contains("was not handed over in time: still leading"), triad::said);
    }

    @Test
    void groupAddress_skipsTheWait_andTheNodesFileGivesTheCredentials() throws Exception {
        String leader = startThreeNodes(Map.of(
                "groupAddress",
                TestPorts.OWN_HOST + ":" + TestPorts.ownPort(),
                "authorizationEnabled",
                "true",
                "initAuthenticationUser",
                "{\"username\":\"admin\",\"password\":\"admin-secret\"}",
                "innerClientAuthenticationCredentials",
                NODE_CREDENTIALS));
        String prepare = "node prepare-stop --wait 60 --route-wait 3600 ";

        assertEquals(ExitCode.FAILED, triad.run(prepare + "a " + leader));
        assertTrue(triad.said().contains("give the node's file with -c"), triad::said);

        triad.ok(prepare + "-c " + fileOf(cluster.node("a/" + leader).broker().status()));
        assertTrue(triad.printed().contains("use the group address"), triad::said);
        assertNotEquals(leader, cluster.group("a").leaderId());
    }

    @Test
    void lastNodeOfAChangeOfArchiveUrl_handsOverOnce() throws Exception {
        String last = startThreeNodes(Map.of("archiveUrl", archive("old")));
        for (String node : NODES) {
            if (!node.equals(last)) {
                triad.await("node safe-to-stop a " + node, ExitCode.OK, "");
                cluster.node("a/" + node).restart("archiveUrl=" + archive("new"));
            }
        }
        long term = cluster.node("a/" + last).broker().status().term();

        triad.ok("node prepare-stop --wait 60 --route-wait 5 a " + last);

        assertEquals(term + 1, cluster.node("a/" + last).broker().status().term(), triad::said);
        cluster.node("a/" + last).restart("archiveUrl=" + archive("new"));
        triad.await("status", ExitCode.OK, "");
    }

    private String archive(String name) throws IOException {
        return Files.createDirectories(root.resolve(name)).toString();
    }

    @Test
    void preparedFollower_getsNoLeadership_untilTheStopIsCancelled() throws Exception {
        String leader = startThreeNodes(Map.of());
        String prepared = leader.equals("n0") ? "n1" : "n0";
        triad.ok("node prepare-stop --wait 60 --route-wait 0 a " + prepared);

        assertEquals(ExitCode.FAILED, triad.run("broker lead a " + prepared));
        assertTrue(triad.said().contains("declines leadership"), triad::said);
        triad.await("status", ExitCode.OK, prepared + " prepares to stop");

        // As the first survivor, the prepared node would stand first.
        cluster.node("a/" + leader).kill();
        triad.until("an election", () -> !cluster.group("a").leaderId().isEmpty());
        assertNotEquals(prepared, cluster.group("a").leaderId());

        lead(prepared);
    }

    @Test
    void onlyVoter_isReadyAtOnce() throws Exception {
        cluster.add("a", 1);

        triad.ok("node prepare-stop --wait 60 --route-wait 3600 a n0");

        assertTrue(triad.printed().contains("n0 is the only voter"), triad::said);
    }

    @Test
    void fileOfAnotherServer_isRefused_althoughItNamesARunningNode() throws Exception {
        cluster.add("a", 1);
        String silent = String.valueOf(TestPorts.ownPort());
        Path file = Files.write(
                root.resolve("other.properties"),
                List.of("brokerName=a", "bindAddress=" + TestPorts.OWN_HOST, "listenPort=" + silent));

        assertEquals(ExitCode.FAILED, triad.run("node prepare-stop -c " + file), triad::said);

        assertTrue(triad.said().contains("not at " + TestPorts.OWN_HOST + ":" + silent), triad::said);
    }

    /** Returns the leader. */
    private String startThreeNodes(Map<String, String> settings) throws Exception {
        cluster.add("a", 3, settings);
        for (String node : NODES) {
            triad.await("node safe-to-stop a " + node, ExitCode.OK, "");
        }
        return cluster.group("a").leaderId();
    }

    private void lead(String node) {
        try {
            triad.await("node prepare-stop --cancel a " + node, ExitCode.OK, "");
            triad.await("broker lead a " + node, ExitCode.OK, "");
            triad.until(node + " to lead", () -> cluster.group("a").leaderId().equals(node));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static void assertWaitedSince(long startNanos) {
        Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
        assertTrue(waited.compareTo(ROUTE_WAIT) >= 0, "waited only " + waited);
    }

    private Path fileOf(NodeStatus node) throws IOException {
        String peers = node.peers().entrySet().stream()
                .map(peer -> peer.getKey() + "-" + peer.getValue())
                .collect(Collectors.joining(";"));
        return Files.write(
                root.resolve("broker.properties"),
                List.of(
                        "brokerName=a",
                        "bindAddress=" + TestPorts.OWN_HOST,
                        "listenPort=" + node.address().substring(TestPorts.OWN_HOST.length() + 1),
                        "vipChannelEnable=false",
                        "dLegerPeers=" + peers,
                        "dLegerSelfId=" + node.nodeId(),
                        "innerClientAuthenticationCredentials=" + NODE_CREDENTIALS));
    }
}
