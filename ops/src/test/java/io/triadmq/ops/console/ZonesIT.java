package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The commands, the console and the metrics on real broker groups with zones. */
@Tag("system")
final class ZonesIT {
    private static final String LACKS_N3 =
            "the loss of zone east could lose messages of a; a takeover's proof would lack n3";

    @Test
    void twoSites_areJudgedByThePresentState_andNoWarningChangesAnExitCode(@TempDir Path root) throws Exception {
        try (TestCluster cluster = new TestCluster(root)) {
            TriadCli triad = new TriadCli(cluster);
            TestGroup group = cluster.configure("a", 4, node -> Map.of("zone", node < 2 ? "east" : "west"))
                    .found();
            triad.await("status", ExitCode.OK, "n0,n1  a takeover, without loss; 2 voters would remain");
            assertFalse(triad.said().contains("zone-at-risk"), triad::said);
            triad.ok("node safe-to-stop --wait 60 a n3");
            assertTrue(triad.errors().contains(LACKS_N3), triad::said);
            triad.ok("node prepare-stop --wait 60 --route-wait 0 a n3");
            assertTrue(triad.errors().contains(LACKS_N3), triad::said);

            group.node("n3").stop();
            triad.await("node list", ExitCode.OK, LACKS_N3);
            triad.await("status -o yaml", ExitCode.FAILED, "lost-messages");
            triad.await("status -o json", ExitCode.FAILED, LACKS_N3);
            Map<String, JsonNode> rows = new HashMap<>();
            JsonMappers.plain()
                    .readTree(triad.printed())
                    .forEach(row -> rows.put(row.get("node").asString(""), row));
            assertEquals("n3", rows.get("n0").at("/zoneLoss/proofLacks/0").asString(""));
            assertEquals("takeover", rows.get("n2").at("/zoneLoss/outcome").asString(""));
            assertTrue(rows.get("n3").get("zone").isNull());
            try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                    Operator operator = new Operator(console.address())) {
                operator.openUntil("/", "A takeover's proof would lack n3.")
                        .shows("a takeover, without loss", "2 voters would remain");
                operator.open("/?lang=zh").shows("会丢失消息", "缺少 n3", "接管后只剩 2 个投票节点");
            }

            triad.ok("node remove a n3");
            assertEquals(
                    "warning: the loss of zone east could lose messages of a",
                    triad.errors().strip());
            triad.await("status", ExitCode.OK, "zone-at-risk");

            DirectoryTrees.delete(group.node("n3").store());
            group.node("n3").start();
            try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                    Operator operator = new Operator(console.address())) {
                operator.openUntil("/", "A node was not added").shows("waiting", "node-not-added");
            }
        }
    }

    @Test
    void learnersLag_growsOnEachSide_whileTheOtherIsSilent(@TempDir Path root) throws Exception {
        try (TestCluster cluster = new TestCluster(root)) {
            TriadCli triad = new TriadCli(cluster);
            Map<String, String> main = withMetrics("main");
            TestGroup group = cluster.add("a", 1, main);
            TestNode leader = group.node(0);
            TestNode learner = group.addWithoutPeers("n1", TestPorts.OWN_HOST, withMetrics("far"));
            String peer = "n1-" + TestPorts.OWN_HOST + ":" + learner.setting("raftPort");
            learner.start("dLegerSelfId=n1", "dLegerPeers=" + leader.setting("dLegerPeers") + ";" + peer);
            triad.ok("node add --learner a " + peer);
            assertTrue(triad.errors().contains("a has 1 voter and survives no failure"), triad::said);

            learner.stop();
            triad.until("the leader's figure to grow", () -> lag(leader) > 4);
            learner.start();
            triad.until("both figures to fall", () -> lag(leader) < 2 && lag(learner) < 2);
            leader.stop();
            triad.until("the learner's figure to grow", () -> lag(learner) > 4);
            learner.restart();
            triad.until("the learner's first figure", () -> lag(learner) >= 0);
            assertTrue(lag(learner) > 4, "a restart does not reset the lag");
        }
    }

    private static Map<String, String> withMetrics(String zone) {
        return Map.of(
                "zone",
                zone,
                "metricsExporterType",
                "PROM",
                "metricsPromExporterHost",
                TestPorts.OWN_HOST,
                "metricsPromExporterPort",
                Integer.toString(TestPorts.ownPort()));
    }

    /** NaN while the node reports none. */
    private static double lag(TestNode node) throws IOException {
        URI metrics =
                URI.create("http://" + TestPorts.OWN_HOST + ":" + node.setting("metricsPromExporterPort") + "/metrics");
        try (InputStream page = metrics.toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("triad_learner_lag_seconds{") && line.contains("learner=\"n1\""))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .findFirst()
                    .orElse(Double.NaN);
        }
    }
}
