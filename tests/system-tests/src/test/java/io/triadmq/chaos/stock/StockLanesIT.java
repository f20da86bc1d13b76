package io.triadmq.chaos.stock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.Message;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** RocketMQ's own Java consumers in a parent and in its lane. */
@Tag("long")
final class StockLanesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "Orders";

    @ParameterizedTest
    @EnumSource
    void parentAndLane_getOnlyTheirOwnMessages(StockVersion version, @TempDir Path directory) throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(ClusterSpec.in(directory.resolve("cluster")).build())) {
            cluster.awaitReady(TIMEOUT);
            String nameServers = cluster.nameServerAddresses();
            try (ClusterTool tool = new ClusterTool(nameServers);
                    StockClient client = StockClient.start(version, nameServers, directory.resolve("client"));
                    Producer producer =
                            Producer.builder("tests").nameServers(nameServers).build()) {
                tool.put(TOPIC, 1);
                tool.admin().consumerGroups().put(GroupSpec.of("billing"));
                tool.admin().consumerGroups().put(GroupSpec.of("billing-test").asLaneOf("billing", "test"));
                producer.send(new Message(TOPIC, "A", "key", "marked".getBytes(UTF_8)).withLane("test"));
                client.send("sync", TOPIC, "A", "real", 1);
                producer.send(new Message(TOPIC, "A", "key", "unclaimed".getBytes(UTF_8)).withLane("blue"));

                assertEquals(List.of("real-0"), receiveOne(client, "billing"));
                assertEquals(List.of("marked"), receiveOne(client, "billing-test"));
            }
        }
    }

    /** Also returns the messages that follow the first one at once. */
    private static List<String> receiveOne(StockClient client, String group) throws InterruptedException {
        return client.consume("concurrent", group, TOPIC, "*", 1, TIMEOUT).stream()
                .map(StockMessage::body)
                .toList();
    }
}
