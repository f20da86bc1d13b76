package io.triadmq.chaos.stock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.mqadmin.StockMqadmin;
import io.triadmq.client.Message;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.testing.Waiter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** RocketMQ's mqadmin and producer with two broker groups, all as processes. */
@Tag("interop")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class StockToolsAcrossGroupsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Waiter WAIT = Waiter.within(PATIENCE).everyMillis(50);
    private static final String A = "broker-a";
    private static final String B = "broker-b";

    private Path directory;
    private LocalCluster cluster;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        directory = root;
        cluster = LocalCluster.start(ClusterSpec.in(root.resolve("cluster"))
                .groups(2)
                .nodesPerGroup(1)
                .nameServers(1)
                .build());
        admin = new Admin(cluster.nameServerAddresses(), PATIENCE);
        cluster.awaitReady(PATIENCE);
        admin.putTopic(TopicSpec.of("Orders", 1), Set.of(A, B));
        WAIT.until(
                "both leaders' reports", () -> admin.brokerGroups().expected().size() == 2);
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    private void run(StockMqadmin tool, String line) throws Exception {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.addAll(List.of("-n", cluster.nameServerAddresses()));
        String output = tool.run(words, PATIENCE).output();
        assertTrue(output.contains("success") || output.contains(" OK"), output);
    }

    /** Kills the NameServer, and returns the first route with both broker groups that the next one gives. */
    private TopicRouteData afterRestart(String topic) throws InterruptedException {
        for (NodePlan node : cluster.nodes()) {
            if (!node.isBroker()) {
                cluster.kill(node.name());
                cluster.startNode(node.name());
            }
        }
        List<TopicRouteData> whole = new ArrayList<>();
        WAIT.until("the route", () -> {
            try {
                admin.route(topic)
                        .filter(route -> route.queueDatas().size() == 2)
                        .ifPresent(whole::add);
                return !whole.isEmpty();
            } catch (RequestFailedException notReady) {
                return false;
            }
        });
        return whole.get(0);
    }

    private static Map<String, Integer> permissions(TopicRouteData route) {
        return route.queueDatas().stream().collect(Collectors.toMap(QueueData::brokerName, QueueData::perm));
    }

    @Test
    void whatMqadminSetsAndDeletes_survivesAKilledNameServer() throws Exception {
        try (StockMqadmin tool = new StockMqadmin(cluster.nameServerAddresses(), directory.resolve("tool"))) {
            run(tool, "updateTopic -c " + admin.groups().get(0).cluster() + " -t Ledger -r 2 -w 2 -o true");
            run(tool, "wipeWritePerm -b " + B);
            TopicRouteData route = afterRestart("Ledger");
            assertEquals(
                    Map.of(A, 2, B, 2), OrderConf.parse(route.orderTopicConf()).queues());
            assertEquals(Map.of(A, 6, B, 4), permissions(route));

            run(tool, "addWritePerm -b " + B);
            run(tool, "deleteKvConfig -s ORDER_TOPIC_CONFIG -k Ledger");
            route = afterRestart("Ledger");
            assertNull(route.orderTopicConf());
            assertEquals(Map.of(A, 6, B, 6), permissions(route));
        }
    }

    /** The driver fails a command when one of its sends fails. The body of an attempt is its broker group. */
    @Test
    void producerWithAnOldRoute_failsNoSend_duringOrAfterTheGracePeriod() throws Exception {
        String sends = "try plain Orders 4";
        try (StockClient client =
                StockClient.start(StockVersion.V5_5_1, cluster.nameServerAddresses(), directory.resolve("client"))) {
            assertEquals(Set.of(A, B), groups(client.ask(sends)));
            admin.brokerGroups().drain(B, Duration.ofHours(1), List.of());
            assertEquals(4, client.ask(sends).size(), "no send needs a second attempt");

            admin.brokerGroups().undoDrain(B);
            admin.brokerGroups().drain(B, Duration.ZERO, List.of());
            long onB = storedOnB();
            assertTrue(groups(client.ask(sends)).contains(A));
            assertEquals(onB, storedOnB());
        } finally {
            admin.brokerGroups().undoDrain(B);
        }
    }

    @Test
    void consumers_getAllOlderMessagesBeforeThoseSentAfterALayoutChange() throws Exception {
        admin.putTopic(TopicSpec.of("Growing", 2), Set.of(A));
        admin.awaitRoute("Growing", Set.of(A));
        try (StockClient client = StockClient.start(
                        StockVersion.V5_5_1, cluster.nameServerAddresses(), directory.resolve("growing"));
                Producer producer = Producer.builder("growers")
                        .nameServers(cluster.nameServerAddresses())
                        .sendTimeout(PATIENCE)
                        .build()) {
            List<String> sent = new ArrayList<>();
            for (int i = 0; i < 240; i++) {
                if (i == 200) {
                    admin.layouts().change("Growing", Map.of(A, 3, B, 4), Duration.ZERO);
                }
                sent.add(i < 200 ? "old" : "new");
                producer.send(new Message("Growing", (sent.get(i) + i).getBytes(StandardCharsets.UTF_8))
                        .withTag("A")
                        .withShardingKey("key-" + i % 20));
            }
            admin.awaitRoute("Growing", Set.of(A, B));

            for (List<StockMessage> received : List.of(
                    client.consume("orderly", "in-order", "Growing", "*", sent.size(), PATIENCE),
                    client.ask("lite polling Growing " + sent.size() + " " + PATIENCE.toMillis()))) {
                assertEquals(
                        sent,
                        received.stream()
                                .map(each -> each.body().substring(0, 3))
                                .toList());
            }
        }
    }

    private long storedOnB() {
        return admin.content("Orders").stream()
                .filter(queue -> queue.queue().brokerName().equals(B))
                .mapToLong(queue -> queue.endOffset())
                .sum();
    }

    private static Set<String> groups(List<StockMessage> attempts) {
        return attempts.stream().map(StockMessage::body).collect(Collectors.toSet());
    }
}
