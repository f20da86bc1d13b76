package io.triadmq.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.ConfigException;
import io.triadmq.ops.cluster.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One wrong line in one node's file changes nothing for good, and {@code triad status} names it. {@code WrongSettingIT} has the cases
 * that need no real log.
 */
@Tag("system")
final class WrongLineIT {
    private static final String N0 = "broker-a.n0";
    private static final String N1 = "broker-a.n1";
    private static final String N2 = "broker-a.n2";

    private Path root;
    private EditableCluster cluster;

    @BeforeEach
    void startNameServer(@TempDir Path directory) throws IOException {
        root = directory;
        cluster = new EditableCluster(root.resolve("production"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void otherClusterName_stopsTheNode_untilTheRenameIsExplicit() throws Exception {
        List<String> nodes = cluster.configure("broker-a", 3);
        cluster.start(nodes);
        cluster.createTopic();
        cluster.send(16);

        cluster.edit(N2, "brokerClusterName=prod");
        cluster.await("config check " + cluster.file(N2), 2, "belongs to the cluster 'Prod'");
        cluster.stop(N2);
        String refusal =
                assertThrows(ConfigException.class, () -> cluster.start(N2)).getMessage();
        assertTrue(String.valueOf(refusal).contains("previousClusterName=Prod"), refusal);

        DirectoryTree.delete(cluster.store(N2));
        cluster.start(N2);
        String reason = cluster.awaitExit(N2);
        assertTrue(reason.contains("belongs to the cluster 'Prod'"), reason);
        cluster.edit(N2, "brokerClusterName=Prod");
        cluster.start(N2);

        for (String node : nodes) {
            cluster.await("node safe-to-stop -c " + cluster.file(node), 0, "");
            cluster.restart(node, "brokerClusterName=Live", "previousClusterName=Prod");
        }
        cluster.awaitHealthy();
        cluster.edit(N0, "previousClusterName=");
        cluster.await("config check " + cluster.file(N0), 0, "good");
        cluster.send(16);
        assertEquals(32, cluster.storedMessages());
    }

    @Test
    @Tag("long")
    void firstLeaderWithAWrongName_doesNotNameTheCluster() throws Exception {
        List<String> nodes = cluster.configure("broker-a", 3, "brokerRole=SLAVE");
        cluster.edit(N0, "brokerRole=ASYNC_MASTER", "brokerClusterName=prod");
        cluster.start(nodes);

        String reason = cluster.awaitExit(N0);
        assertTrue(reason.contains("belongs to the cluster 'Prod'"), reason);
        cluster.edit(N0, "brokerClusterName=Prod");
        cluster.start(N0);
        cluster.createTopic();
        cluster.ok("topic list");
        assertFalse(cluster.output().contains("prod"), cluster::output);
    }

    @Test
    @Tag("long")
    void openNodeOrWrongCredentials_failStatus_andAccessControlEndsOnlyOnAllNodes() throws Exception {
        String credentials = "innerClientAuthenticationCredentials={\"accessKey\":\"node\",\"secretKey\":\"%s\"}";
        cluster.start(cluster.configure(
                "broker-a",
                3,
                "authenticationEnabled=true",
                "initAuthenticationUser={\"username\":\"root\",\"password\":\"root-secret\"}",
                credentials.formatted("right-secret")));
        cluster.awaitHealthy();

        cluster.restart(N2, "authenticationEnabled=false");
        cluster.await("status", 1, "authenticationEnabled");
        cluster.await("broker config " + cluster.broker(N2).clientAddress(), 1, "serves no clients");

        cluster.restart(N2, "authenticationEnabled=true", credentials.formatted("wrong-secret"));
        cluster.until("the refusal", () -> conditionsOf(N2).contains("innerClientAuthenticationCredentials"));
        assertFalse(conditionsOf(N2).contains("-secret"));
        cluster.await("status", 1, "settings-differ");

        for (String node : List.of(N2, N1, N0)) {
            cluster.await("node safe-to-stop -c " + cluster.file(node), 0, "");
            cluster.restart(node, "authenticationEnabled=false", credentials.formatted("right-secret"));
        }
        cluster.createTopic();
    }

    private String conditionsOf(String node) {
        return cluster.broker(node).status().conditions().toString();
    }

    @Test
    void misspeltArchiveUrl_failsStatus_andTheArchiveStaysWhole() throws Exception {
        Path archive = root.resolve("archive");
        Path misspelt = root.resolve("archiv");
        cluster.start(cluster.configure("broker-a", 3, "archiveUrl=" + archive, "archiveInterval=200"));
        cluster.createTopic();
        cluster.send(16);

        cluster.restart(N2, "archiveUrl=" + misspelt);
        long term = cluster.broker(N0).status().term();
        cluster.until(
                "n2 to catch up",
                () -> cluster.broker(N2).status().appliedIndex()
                        >= cluster.broker(N0).status().committedIndex());
        cluster.await("broker lead broker-a n2", 0, "");
        cluster.until("a new term", () -> cluster.broker(N0).status().term() > term);
        cluster.send(16);

        cluster.await("status", 1, "n2 has " + misspelt);
        awaitArchivedByN0OrN1();
        assertFalse(Files.exists(misspelt));
        assertEquals(32, restoredMessages(archive));
    }

    private void awaitArchivedByN0OrN1() throws Exception {
        cluster.until("a leader that has archived everything", () -> List.of(N0, N1).stream()
                .map(node -> cluster.broker(node).status())
                .anyMatch(status ->
                        status.serving() && Objects.equals(status.extensions().getArchiveLagMillis(), 0L)));
    }

    private long restoredMessages(Path archive) throws Exception {
        try (EditableCluster lab = new EditableCluster(root.resolve("lab"))) {
            List<String> nodes = lab.configure("broker-a", 1);
            lab.ok("backup restore " + archive + " -c " + lab.file(N0));
            lab.start(nodes);
            lab.awaitHealthy();
            return lab.storedMessages();
        }
    }
}
