package io.triadmq.ops.cli.config;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.TriadCli;
import java.io.IOException;
import java.util.Map;

/** The steps that the tests of settings files share, in a cluster that is named {@code Prod} and has one topic. */
final class ProdSteps {
    static final String TOPIC = "Orders";

    private ProdSteps() {}

    /** Writes the files of a broker group, and starts no node. */
    static TestGroup configure(TestCluster cluster, String name, int size, String... lines) throws IOException {
        TestGroup group = cluster.configure(name, size, node -> Map.of("brokerClusterName", "Prod"));
        for (TestNode node : group.nodes()) {
            node.file(lines);
        }
        return group;
    }

    /** Waits until {@code triad status} passes without a warning, and shows every running node. */
    static void awaitHealthy(TriadCli triad) {
        triad.until(
                "a healthy cluster",
                () -> triad.run("status") == 0
                        && !triad.said().contains("Problem: on ")
                        && triad.cluster().running().stream()
                                .allMatch(node -> triad.said().contains(node.address())));
    }

    static void createTopic(TriadCli triad) {
        triad.cluster().groups().forEach(TestGroup::awaitFounding);
        awaitHealthy(triad);
        triad.await("topic create " + TOPIC + " --queues 2", 0, "");
    }

    /** Sends messages with 16 sharding keys. */
    static void send(TestCluster cluster, int count) {
        try (Producer producer = Producer.builder("writers")
                .nameServers(cluster.nameServers())
                .sendTimeout(Waits.TIMEOUT)
                .build()) {
            for (int i = 0; i < count; i++) {
                producer.send(new Message(TOPIC, new byte[10]).withShardingKey("key" + i % 16));
            }
        }
    }

    static long storedMessages(TestCluster cluster) {
        try (Admin admin = new Admin(cluster.nameServers(), Waits.TIMEOUT)) {
            return admin.content(TOPIC).stream()
                    .mapToLong(queue -> queue.endOffset())
                    .sum();
        }
    }
}
