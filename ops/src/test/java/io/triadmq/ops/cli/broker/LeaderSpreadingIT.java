package io.triadmq.ops.cli.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Three loopback addresses stand for three machines. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
final class LeaderSpreadingIT {
    private static final List<String> MACHINES = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");

    @Test
    void secondLeaderOnAMachine_movesToANodeThatMayLead_andTheOperatorsChoiceStays(@TempDir Path root)
            throws Exception {
        try (TestCluster cluster = new TestCluster(root, 2)) {
            TriadCli triad = new TriadCli(cluster);
            cluster.configure("a", MACHINES, node -> Map.of()).found();
            cluster.configure("b", MACHINES, node -> node == 1 ? Map.of("brokerRole", "SLAVE") : Map.of())
                    .found();
            ClusterWaits.awaitRegistered(cluster, "a", "b");
            triad.until(
                    "n0 or n2 to lead b", () -> cluster.group("b").leaderId().matches("n0|n2"));
            String shared = cluster.group("b").leaderId();

            // By name, a would be the one to move, and n1's machine the one to move to.
            triad.await("broker lead a " + shared, ExitCode.OK, "");
            String free = shared.equals("n0") ? "n2" : "n0";
            triad.until("b to move", () -> !List.of("", shared)
                    .contains(cluster.group("b").leaderId()));

            assertEquals(free, cluster.group("b").leaderId());
            assertEquals(shared, cluster.group("a").leaderId());
        }
    }
}
