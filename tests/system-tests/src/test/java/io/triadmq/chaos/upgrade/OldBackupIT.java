package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup from before the catalog had an owner is restored into a cluster that has grown since. */
final class OldBackupIT {

    @Test
    void restoredBrokerGroup_joinsItsCluster_andImportsNothing(@TempDir Path directory) throws Exception {
        Files.createDirectory(directory.resolve("broker-b"));
        try (SampleCluster cluster = new SampleCluster(new Sample("level-4"), directory)) {
            Admin admin = cluster.admin();
            cluster.start();
            cluster.finalizeUpgrade();
            cluster.eventually(() -> admin.putTopic(TopicSpec.of("Later", 1), List.of("broker-a", "broker-b")));
            Set<String> before = clusterIds(admin);
            assertEquals(1, before.size());

            cluster.stop("broker-a");
            cluster.restore("backup");
            cluster.start("broker-a");
            cluster.finalizeUpgrade();

            assertEquals(before, clusterIds(admin));
            cluster.eventually(() -> assertEquals(
                    Set.of("broker-a", "broker-b"),
                    admin.catalog().placement("Later").keySet()));
        }
    }

    private static Set<String> clusterIds(Admin admin) {
        return admin.catalog().status().values().stream()
                .map(copy -> copy.orElseThrow().ownership().clusterId())
                .collect(Collectors.toSet());
    }
}
