package io.triadmq.sim.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Machine;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.ClusterFixture;
import io.triadmq.sim.kernel.Servers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One wrong line in one node's file changes nothing for good, and {@code triad status} names it. {@code WrongLineIT} has the cases
 * on real Raft.
 */
@Tag("system")
final class WrongSettingIT extends ClusterFixture {
    private static final String PROD = "brokerClusterName=Prod";

    /** Renaming one broker group and back derives the same cluster ids as a misspelt name did in release 0.4.0. */
    @Test
    void ownerThatLeftItsClusterByARename_returnsWithAllItsMessages() {
        simulate(1, () -> {
            Node owner = add("broker-a", 1, PROD).nodes.get(0);
            add("broker-b", 1, PROD);
            createTopic();
            awaitOutput("triad catalog own broker-a", 0, "");
            send(32);

            restart(owner, "brokerClusterName=prod", "previousClusterName=Prod");
            until(
                    "the fork",
                    () -> replicaOf(owner).state().catalog().cluster().name().equals("prod"));
            restart(owner, PROD, "previousClusterName=prod");

            awaitHealthy();
            awaitOutput("triad topic create Refunds", 0, "");
            send(32);
            assertEquals(64, storedMessages(cluster.addresses()));
        });
    }

    @Test
    void shorterRetention_isAWarning_andAppliesOnlyWhenAllNodesHaveIt() {
        simulate(1, () -> {
            Group group = add("broker-a", 3, PROD);
            Node n2 = group.nodes.get(2);
            createTopic();

            awaitInLog(n2, "agreed/settings");
            restart(n2, "fileReservedTime=7");
            awaitOutput("triad status", 0, "fileReservedTime differs between the nodes: n0, n1 have 72; n2 has 7");
            assertEquals(Duration.ofDays(3), retentionOf(n2));

            succeed("triad broker config " + group.nodes.get(0).address() + " fileReservedTime=7");
            awaitHealthy();
            until("n2 to apply the new value", () -> retentionOf(n2).equals(Duration.ofHours(7)));
        });
    }

    /** No setting makes retention delete messages that are younger than an hour, so the test reads the time in force. */
    private static Duration retentionOf(Node node) {
        return node.call(broker -> ((LiveConfig) Servers.part(broker, "node", "node", "live")).keep());
    }

    @Test
    void misspeltArchiveUrl_beforeAnyIsAgreed_isNotWritten_andTheMajorityDecides() {
        simulate(1, () -> {
            Path archive = sim.directory().resolve("archive");
            Path misspelt = sim.directory().resolve("arhcive");
            Group group = add("broker-a", 3, PROD, "archiveInterval=200");
            Node n0 = group.nodes.get(0);
            Node n1 = group.nodes.get(1);
            Node n2 = group.nodes.get(2);
            createTopic();
            send(16);
            group.stop();
            n0.edit("archiveUrl=" + archive);
            n1.edit("archiveUrl=" + archive);
            n2.edit("archiveUrl=" + misspelt);

            n0.start();
            n2.start();
            until("the leader to refuse both URLs", () -> {
                assertFalse(Files.exists(archive) || Files.exists(misspelt), "the leader has guessed the URL");
                return Stream.of(n0, n2)
                        .anyMatch(node -> node.call(Broker::status)
                                .conditions()
                                .toString()
                                .contains("has not confirmed the leader's archiveUrl"));
            });

            n1.start();
            until(
                    "a leader that has archived everything",
                    () -> Stream.of(n0, n1)
                            .anyMatch(node -> node.call(Broker::status).serving() && hasNoArchiveLag(node)));
            awaitOutput("triad status", 1, "n2 has /arhcive");
            assertFalse(Files.exists(misspelt));
        });
    }

    @Test
    void unmountedArchive_failsStatus_andCatchesUpWhenItIsBack() {
        simulate(1, () -> {
            Path mount = sim.directory().resolve("archive");
            Path unmounted = sim.directory().resolve("elsewhere");
            Node node = add("broker-a", 1, PROD, "archiveUrl=" + mount, "archiveInterval=200")
                    .nodes
                    .get(0);
            createTopic();
            send(16);
            awaitArchived(node);
            awaitInLog(node, "agreed/archive");

            node.stop();
            Files.move(mount, unmounted);
            Files.createDirectory(mount);
            node.start();
            awaitOutput("triad status", 1, "mount");
            send(16);
            Files.delete(mount); // fails if the node has written there
            Files.move(unmounted, mount);
            awaitArchived(node);
            assertEquals(32, restoredMessages(mount));

            node.stop();
            DirectoryTree.delete(mount);
            Files.createDirectories(mount.resolve("broker-a"));
            node.start();
            awaitArchived(node);
        });
    }

    private void awaitArchived(Node node) throws Exception {
        awaitHealthy();
        until("the archive", () -> hasNoArchiveLag(node));
    }

    private static boolean hasNoArchiveLag(Node node) {
        return Objects.equals(node.call(Broker::status).archiveLagMillis(), 0L);
    }

    /** Restores the archive in a lab with a NameServer of its own. */
    private long restoredMessages(Path archive) throws Exception {
        Machine nameServer = cluster.new Machine("lab", "127.1.10.9");
        String address = nameServer.host + ":9876";
        Node node = cluster.new Group("broker-a", 10, 1, address).nodes.get(0);
        node.edit(PROD);
        nameServer.start();
        sim.sleep(Duration.ofSeconds(5));
        assertEquals(0, localExitCode("triad backup restore " + archive + " -c " + node.file()), this::output);
        node.start();
        awaitHealthy(address, List.of(node));
        return storedMessages(address);
    }

    /** Waits until a node has applied a replicated setting that the leader writes in the background. */
    private void awaitInLog(Node node, String setting) throws Exception {
        until(setting, () -> replicaOf(node).state().settings().get(setting) != null);
    }

    private static void restart(Node node, String... lines) {
        node.stop();
        node.edit(lines);
        node.start();
    }

    private void awaitHealthy() throws Exception {
        awaitHealthy(cluster.addresses(), cluster.nodes());
    }

    /** Waits until {@code triad status} passes without a warning, and shows all these nodes. */
    private void awaitHealthy(String nameServers, List<Node> nodes) throws Exception {
        until(
                "a healthy cluster",
                () -> localExitCode("triad status -n " + nameServers) == 0
                        && !output().contains("Problem: on ")
                        && nodes.stream().allMatch(node -> output().contains(node.address())));
    }

    private void createTopic() throws Exception {
        awaitHealthy();
        awaitOutput("triad topic create Orders --queues 2", 0, "");
    }

    /** Sends messages with 16 sharding keys. */
    private void send(int count) {
        try (Producer producer = Producer.builder("writers")
                .nameServers(cluster.addresses())
                .sendTimeout(TIMEOUT)
                .build()) {
            for (int i = 0; i < count; i++) {
                producer.send(new Message("Orders", new byte[10]).withShardingKey("key" + i % 16));
            }
        }
    }

    private static long storedMessages(String nameServers) {
        try (Admin admin = new Admin(nameServers, TIMEOUT)) {
            return admin.content("Orders").stream()
                    .mapToLong(QueueContent::endOffset)
                    .sum();
        }
    }
}
