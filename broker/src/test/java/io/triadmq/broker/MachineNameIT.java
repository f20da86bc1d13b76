package io.triadmq.broker;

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
        try (GrpcCluster cluster = new GrpcCluster(root, 3, MachineNameIT::on)) {
            int crowded = cluster.brokers().leader();

            cluster.addGroup(1, on(crowded));

            BrokerGroup.until("a node on another machine leads", () -> IntStream.range(0, 3)
                    .anyMatch(node -> node != crowded
                            && cluster.brokers().broker(node).status().serving()));
        }
    }
}
