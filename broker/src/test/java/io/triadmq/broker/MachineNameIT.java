package io.triadmq.broker;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class MachineNameIT {
    @TempDir
    Path root;

    private static Map<String, String> on(int machine) {
        return Map.of("machineName", "worker-" + machine, "spreadLeaders", "true");
    }

    @Test
    void leader_leavesTheMachineOfAnotherLeader_whateverTheAddressesSay() throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 3, MachineNameIT::on)) {
            int crowded = cluster.group(0).leader();

            GrpcGroups.add(cluster, 1, on(crowded));

            Waits.until("a node on another machine leads", () -> IntStream.range(0, 3)
                    .anyMatch(node -> node != crowded
                            && cluster.group(0).broker(node).status().serving()));
        }
    }
}
