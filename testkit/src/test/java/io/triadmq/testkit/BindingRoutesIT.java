package io.triadmq.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.produce.HalfProducer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.SharedConnections;
import io.triadmq.testing.TcpRelay;
import io.triadmq.testing.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The outbox's binding while clusters start and fail, and while an instance's routes change from one cluster to another. */
final class BindingRoutesIT extends BindingFixture {
    private static final String BINDINGS =
            "SELECT count(*) FROM triad_metadata WHERE name = 'cluster:shop' AND content > 1";

    @Test
    void broker_refusesEachKindOfHalfMessageForAnotherCluster() {
        Message plain = new Message(topic, new byte[1]);
        try (HalfProducer producer = new HalfProducer(
                "shop",
                settings -> settings.nameServers(staging.nameServers()).sendTimeout(TIMEOUT),
                null,
                (_, _, _) -> Resolution.UNKNOWN,
                () -> null,
                new SharedConnections())) {
            producer.requireCluster(UUID.randomUUID().toString());
            for (Message message : List.of(
                    plain, plain.withDelay(TIMEOUT), plain.withDelay(TIMEOUT).withName("timer"))) {
                long before = producer.foreignResponses();
                assertThrows(
                        SendRefusedException.class, () -> producer.newBatch("1").store(List.of(message), null));
                assertTrue(producer.foreignResponses() > before);
            }
        }
    }

    @Test
    void addressThatMovesToAnotherCluster_underLoad_losesNoRow() throws Exception {
        try (TcpRelay address = new TcpRelay(portOf(production));
                JdbcProducer shop = builder("127.0.0.1:" + address.port())
                        .firstCheckAfter(Duration.ofSeconds(1))
                        .build()) {
            List<String> sent = new ArrayList<>(List.of("0"));
            send(shop, "0");
            awaitBodies(production, "0");

            address.forwardTo(portOf(staging));
            address.disconnect();
            await("the other cluster's routes", () -> {
                String body = Integer.toString(sent.size());
                send(shop, body);
                sent.add(body);
                return String.valueOf(shop.outboxStatus().error()).contains("UPDATE")
                        || !bodies(staging).isEmpty();
            });
            assertEquals(List.of(), bodies(staging));

            address.forwardTo(portOf(production));
            address.disconnect();
            awaitBodies(production, sent.toArray(String[]::new));
            assertEquals(List.of(), bodies(staging));
        }
    }

    @Test
    @Tag("release")
    void listWithAnotherClustersNameServer_sendsNothingThere_duringAnOutage() throws Exception {
        try (JdbcProducer first = instanceOf(production)) {
            send(first, "1");
            awaitBodies(production, "1");
        }
        try (EmbeddedCluster other =
                        EmbeddedCluster.start(1, Map.of("developmentMode", "false", "brokerName", "broker-0"));
                TcpRelay right = new TcpRelay(portOf(production));
                TcpRelay wrong = new TcpRelay(portOf(production));
                JdbcProducer shop = builder("127.0.0.1:" + right.port() + ";127.0.0.1:" + wrong.port())
                        .build()) {
            other.createTopic(topic, 1);
            other.createTopic("Elsewhere", 1);
            send(shop, "2");
            awaitBodies(production, "1", "2");

            wrong.forwardTo(portOf(other));
            wrong.disconnect();
            right.forwardTo(TestPorts.freePort());
            right.disconnect();
            topic = "Elsewhere";
            sendAndAwaitRefusal(shop, "3");
            assertEquals(List.of(), bodies(other));
        }
    }

    @Test
    @Tag("release")
    void newClusters_getTheRowsThatCreateTheirFirstTopic() throws Exception {
        for (Map<String, String> settings : List.of(Map.<String, String>of(), Map.<String, String>of(), REGULAR)) {
            try (EmbeddedCluster fresh = EmbeddedCluster.start(1, settings);
                    JdbcProducer shop = instanceOf(fresh)) {
                send(shop, "first");
                awaitBodies(fresh, "first");
                await("the binding", () -> settings.isEmpty() || number(BINDINGS) == 1);
            }
        }
    }

    @Test
    @Tag("release")
    void relayThatStartsWhileTheCatalogsOwnerIsDown_sendsToTheOtherBrokerGroup(@TempDir Path directory)
            throws Exception {
        try (EmbeddedCluster own = EmbeddedCluster.start(1, REGULAR)) {
            own.createTopic("First", 1);
            EmbeddedNode second = startBrokerGroup(own, directory);
            try {
                own.createTopic(topic, 1);
                try (JdbcProducer unused = instanceOf(own)) {
                    await("the binding", () -> number(BINDINGS) == 1);
                }
                own.killLeader();
                try (JdbcProducer shop = instanceOf(own)) {
                    // The hash of "1" chooses broker-b.
                    shop.run(tx -> tx.send(new Message(topic, "row".getBytes(UTF_8)).withShardingKey("1")));
                    await("an empty outbox", () -> rows() == 0);
                    own.restartKilledNodes();
                    awaitBodies(own, "row");
                }
            } finally {
                second.kill();
            }
        }
    }

    @Test
    @Tag("release")
    void developmentCluster_thatIsReplacedUnderRunningInstances_getsTheRows() throws Exception {
        try (TcpRelay address = new TcpRelay(TestPorts.freePort());
                JdbcProducer shop = builder("127.0.0.1:" + address.port()).build();
                JdbcProducer unused = builder("127.0.0.1:" + address.port()).build()) {
            for (String body : List.of("first run", "second run")) {
                try (EmbeddedCluster fresh = EmbeddedCluster.start(1, Map.of())) {
                    address.forwardTo(portOf(fresh));
                    send(shop, body);
                    awaitBodies(fresh, body);
                }
            }
        }
    }

    private static EmbeddedNode startBrokerGroup(EmbeddedCluster beside, Path directory) throws Exception {
        Map<String, String> settings = Map.of("developmentMode", "false", "brokerName", "broker-b");
        EmbeddedNode node = new EmbeddedNode(
                NodeConfigs.of(1, false, beside.nameServers(), directory, settings, TestPorts::freePort)
                        .get(0));
        node.start();
        await(
                "two leaders",
                () -> beside.admin().groups().stream()
                                .filter(group -> group.leader() != null)
                                .count()
                        == 2);
        return node;
    }

    private static int portOf(EmbeddedCluster cluster) {
        return Integer.parseInt(cluster.nameServers().replaceFirst(".*:", ""));
    }
}
