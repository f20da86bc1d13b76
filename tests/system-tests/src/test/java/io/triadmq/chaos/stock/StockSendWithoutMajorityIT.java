package io.triadmq.chaos.stock;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group that has lost its majority says so to applications that wait no longer than RocketMQ's usual 3 seconds. */
@Tag("interop")
@Tag("long")
final class StockSendWithoutMajorityIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    /** Covers the time in which the survivor still hopes for an election. */
    private static final Duration UNTIL_CERTAIN = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @Test
    void firstSendOfAProducer_endsWithAnswersAndNotWithItsTimeout() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(ClusterSpec.in(directory.resolve("cluster")).build())) {
            cluster.awaitReady(PATIENCE);
            String group = cluster.groups().get(0);
            try (StockClient client = StockClient.start(
                    StockVersion.V5_5_1,
                    cluster.nameServerAddresses(),
                    directory.resolve("client"),
                    "-Ddriver.sendTimeoutMillis=3000")) {
                // Creates the topic. In a cold JVM that can take longer than the 3 s of one send.
                client.send("lasting", "Orders", "A", "m", 1);
                NodePlan leader = cluster.awaitLeader(group, PATIENCE);
                String follower = cluster.brokersOf(group).stream()
                        .map(NodePlan::name)
                        .filter(name -> !name.equals(leader.name()))
                        .findFirst()
                        .orElseThrow();
                cluster.kill(leader.name());
                cluster.kill(follower);

                String failure;
                long end = System.nanoTime() + UNTIL_CERTAIN.toNanos();
                do {
                    failure = assertThrows(AssertionError.class, () -> client.send("sync", "Orders", "A", "m", 1))
                            .getMessage();
                } while (!failure.contains("Send [3] times") && System.nanoTime() < end);
                assertTrue(failure.contains("Send [3] times"), failure);
            }
        }
    }
}
