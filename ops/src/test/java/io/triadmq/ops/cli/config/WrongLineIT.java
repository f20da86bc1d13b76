package io.triadmq.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.ops.cli.TriadCli;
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
    private static final String N0 = "broker-a/n0";
    private static final String N1 = "broker-a/n1";
    private static final String N2 = "broker-a/n2";

    private Path root;
    private TestCluster cluster;
    private TriadCli triad;

    @BeforeEach
    void startNameServer(@TempDir Path directory) throws IOException {
        root = directory;
        cluster = new TestCluster(root.resolve("production"));
        triad = new TriadCli(cluster);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void otherClusterName_stopsTheNode_untilTheRenameIsExplicit() throws Exception {
        ProdSteps.configure(cluster, "broker-a", 3).start();
        ProdSteps.createTopic(triad);
        ProdSteps.send(cluster, 16);

        cluster.node(N2).file("brokerClusterName=prod");
        triad.await("config check " + cluster.node(N2).file(), 2, "belongs to the cluster 'Prod'");
        cluster.node(N2).stop();
        String refusal = assertThrows(
                        ConfigException.class, () -> cluster.node(N2).start())
                .getMessage();
        assertTrue(String.valueOf(refusal).contains("previousClusterName=Prod"), refusal);

        DirectoryTree.delete(cluster.node(N2).store());
        cluster.node(N2).start();
        String reason = cluster.node(N2).awaitExit().getMessage();
        assertTrue(reason.contains("belongs to the cluster 'Prod'"), reason);
        cluster.node(N2).file("brokerClusterName=Prod");
        cluster.node(N2).start();

        for (String node : List.of(N0, N1, N2)) {
            triad.await("node safe-to-stop -c " + cluster.node(node).file(), 0, "");
            cluster.node(node).restart("brokerClusterName=Live", "previousClusterName=Prod");
        }
        ProdSteps.awaitHealthy(triad);
        cluster.node(N0).file("previousClusterName=");
        triad.await("config check " + cluster.node(N0).file(), 0, "good");
        ProdSteps.send(cluster, 16);
        assertEquals(32, ProdSteps.storedMessages(cluster));
    }

    @Test
    @Tag("long")
    void firstLeaderWithAWrongName_doesNotNameTheCluster() throws Exception {
        TestGroup group = ProdSteps.configure(cluster, "broker-a", 3, "brokerRole=SLAVE");
        cluster.node(N0).file("brokerRole=ASYNC_MASTER", "brokerClusterName=prod");
        group.start();

        String reason = cluster.node(N0).awaitExit().getMessage();
        assertTrue(reason.contains("belongs to the cluster 'Prod'"), reason);
        cluster.node(N0).file("brokerClusterName=Prod");
        cluster.node(N0).start();
        ProdSteps.createTopic(triad);
        triad.ok("topic list");
        assertFalse(triad.said().contains("prod"), triad::said);
    }

    @Test
    @Tag("long")
    void openNodeOrWrongCredentials_failStatus_andAccessControlEndsOnlyOnAllNodes() throws Exception {
        String credentials = "innerClientAuthenticationCredentials={\"accessKey\":\"node\",\"secretKey\":\"%s\"}";
        ProdSteps.configure(
                        cluster,
                        "broker-a",
                        3,
                        "authenticationEnabled=true",
                        "authorizationEnabled=false",
                        "initAuthenticationUser={\"username\":\"root\",\"password\":\"root-secret\"}",
                        credentials.formatted("right-secret"))
                .start();
        ProdSteps.awaitHealthy(triad);

        cluster.node(N2).restart("authenticationEnabled=false");
        triad.await("status", 1, "authenticationEnabled");
        triad.await("broker config " + cluster.node(N2).broker().clientAddress(), 1, "serves no clients");

        cluster.node(N2).restart("authenticationEnabled=true", credentials.formatted("wrong-secret"));
        triad.until("the refusal", () -> conditionsOf(N2).contains("innerClientAuthenticationCredentials"));
        assertFalse(conditionsOf(N2).contains("-secret"));
        triad.await("status", 1, "settings-differ");

        for (String node : List.of(N2, N1, N0)) {
            triad.await("node safe-to-stop -c " + cluster.node(node).file(), 0, "");
            cluster.node(node).restart("authenticationEnabled=false", credentials.formatted("right-secret"));
        }
        triad.await("status", 0, "has credentials, but checks no password");

        for (String node : List.of(N2, N1, N0)) {
            triad.await("node safe-to-stop -c " + cluster.node(node).file(), 0, "");
            cluster.node(node).restart("innerClientAuthenticationCredentials=", "initAuthenticationUser=");
        }
        ProdSteps.createTopic(triad);
    }

    private String conditionsOf(String node) {
        return cluster.node(node).broker().status().conditions().toString();
    }

    @Test
    void misspeltArchiveUrl_failsStatus_andTheArchiveStaysWhole() throws Exception {
        Path archive = root.resolve("archive");
        Path misspelt = root.resolve("archiv");
        ProdSteps.configure(cluster, "broker-a", 3, "archiveUrl=" + archive, "archiveInterval=200")
                .start();
        ProdSteps.createTopic(triad);
        ProdSteps.send(cluster, 16);

        cluster.node(N2).restart("archiveUrl=" + misspelt);
        long term = cluster.node(N0).broker().status().term();
        triad.until(
                "n2 to catch up",
                () -> cluster.node(N2).broker().status().appliedIndex()
                        >= cluster.node(N0).broker().status().committedIndex());
        triad.await("broker lead broker-a n2", 0, "");
        triad.until("a new term", () -> cluster.node(N0).broker().status().term() > term);
        ProdSteps.send(cluster, 16);

        triad.await("status", 1, "n2 has " + misspelt);
        awaitArchivedByN0OrN1();
        assertFalse(Files.exists(misspelt));
        assertEquals(32, restoredMessages(archive));
    }

    private void awaitArchivedByN0OrN1() throws Exception {
        triad.until(
                "a leader that has archived everything",
                () -> List.of(N0, N1).stream()
                        .map(node -> cluster.node(node).broker().status())
                        .anyMatch(status -> status.serving() && Objects.equals(status.archiveLagMillis(), 0L)));
    }

    private long restoredMessages(Path archive) throws Exception {
        try (TestCluster lab = new TestCluster(root.resolve("lab"))) {
            TriadCli atLab = new TriadCli(lab);
            TestGroup group = ProdSteps.configure(lab, "broker-a", 1);
            atLab.ok("backup restore " + archive + " -c " + lab.node(N0).file());
            group.start();
            ProdSteps.awaitHealthy(atLab);
            return ProdSteps.storedMessages(lab);
        }
    }
}
