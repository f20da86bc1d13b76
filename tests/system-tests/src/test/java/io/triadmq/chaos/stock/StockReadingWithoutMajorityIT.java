package io.triadmq.chaos.stock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocketMQ's consumers read from the last node of a broker group as they would from a slave. */
@Tag("interop")
@Tag("long")
final class StockReadingWithoutMajorityIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String TOPIC = "Orders";

    @TempDir
    Path directory;

    @Test
    void consumersThatStartWithoutAMajority_continueAtTheSavedOffsets() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(ClusterSpec.in(directory.resolve("cluster")).build())) {
            cluster.awaitReady(PATIENCE);
            String nameServers = cluster.nameServerAddresses();
            try (StockClient newest = StockClient.start(StockVersion.V5_5_1, nameServers, directory.resolve("5"));
                    StockClient oldest = StockClient.start(StockVersion.V4_3_2, nameServers, directory.resolve("4"))) {
                List<StockMessage> consumed = newest.send("sync", TOPIC, "A", "consumed", 8);
                assertEquals(bodies(consumed), bodies(newest.consume("concurrent", "old", TOPIC, "*", 8, PATIENCE)));
                List<StockMessage> waiting = newest.send("sync", TOPIC, "A", "waiting", 8);
                leaveOneFollower(cluster, nameServers);

                assertEquals(bodies(waiting), bodies(newest.consume("concurrent", "old", TOPIC, "*", 8, PATIENCE)));
                // The offsets of that run were not saved, so the same messages come again.
                assertEquals(bodies(waiting), bodies(oldest.consume("concurrent", "old", TOPIC, "*", 8, PATIENCE)));
                assertEquals(
                        16,
                        newest.consume("concurrent", "new", TOPIC, "*", 16, PATIENCE)
                                .size());
            }
        }
    }

    private static void leaveOneFollower(LocalCluster cluster, String nameServers) throws Exception {
        String group = cluster.groups().get(0);
        NodePlan leader = cluster.awaitLeader(group, PATIENCE);
        List<NodePlan> followers = cluster.brokersOf(group).stream()
                .filter(node -> !node.name().equals(leader.name()))
                .toList();
        try (Admin admin = new Admin(nameServers, PATIENCE)) {
            // The query waits for the offsets that the leader has buffered.
            try (PullConsumer offsets =
                    PullConsumer.builder("old").nameServers(nameServers).build()) {
                offsets.committed(offsets.queues(TOPIC).get(0));
            }
            long applied = admin.nodeStatus(leader.address()).appliedIndex();
            Waiter.within(PATIENCE)
                    .until(
                            "the follower stays behind",
                            () -> admin.nodeStatus(followers.get(0).address()).appliedIndex() >= applied);
        }
        cluster.kill(followers.get(1).name());
        cluster.kill(leader.name());
    }

    private static List<String> bodies(List<StockMessage> messages) {
        return messages.stream().map(StockMessage::body).sorted().toList();
    }
}
