package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys move while broker-b still has their older messages, and an orderly consumer group starts at the end of the topic. */
@Tag("system")
final class NewGroupAtBarrierIT {
    private static final int KEYS = 20;

    private final List<String> received = new ArrayList<>();
    private Cluster cluster;

    @Test
    void groupThatBeganBeforeTheBarrier_stillWaitsUnderTheNextLeader() {
        Simulation.run(1, sim -> {
            start(sim);
            // The brokers first hear of the consumer group after the change, but it is owed the older messages.
            cluster.nameServers.forEach(it -> sim.network().cut(it.host, Cluster.CONSUMER_HOST));
            consume();
            send("old");
            expand();
            send("new");
            node(1).stop();
            cluster.nameServers.forEach(it -> sim.network().heal(it.host, Cluster.CONSUMER_HOST));
            assertTrue(Run.await(sim, Duration.ofSeconds(60), () -> !received.isEmpty()));
            sim.sleep(Duration.ofSeconds(10));

            restartBrokerA();
            assertEquals(0, received("new"), received.toString());

            node(1).start();
            assertTrue(Run.await(sim, Duration.ofSeconds(60), () -> received.size() >= 2 * KEYS));
            assertNoOlderAfterNewer();
        });
    }

    /** The client goes back a minute in broker-b, because it could not ask for the end there. */
    @Test
    void groupThatBeginsWhileABrokerGroupIsDown_getsNoOlderMessageAfterANewerOne() {
        Simulation.run(1, sim -> {
            start(sim);
            send("old");
            expand();
            node(1).stop();
            sim.sleep(Duration.ofSeconds(10));

            consume();
            int sent = send("new");
            sim.sleep(Duration.ofSeconds(10));
            node(1).start();
            sim.sleep(Duration.ofSeconds(60));

            assertTrue(sent > 0 && received("old") > 0, received.toString());
            assertEquals(sent, received("new"));
            assertNoOlderAfterNewer();
        });
    }

    @Test
    void groupThatBeginsWhileAllBrokerGroupsRun_passesAtOnce_andStaysReleasedDuringAnOutage() {
        Simulation.run(1, sim -> {
            start(sim);
            send("old");
            expand();

            consume();
            send("new");
            assertTrue(Run.await(sim, Duration.ofSeconds(3), () -> received("new") == KEYS), received.toString());

            node(1).stop();
            restartBrokerA();
            int sent = send("later");
            assertTrue(sent > 0 && Run.await(sim, Duration.ofSeconds(30), () -> received("later") == sent));
            assertEquals(0, received("old"));
        });
    }

    @Test
    void groupThatBeginsDuringAnElection_waitsOnlyForTheNewLeader() {
        Simulation.run(1, sim -> {
            start(sim, 3);
            send("old");
            expand();
            Cluster.Group brokerB = cluster.groups.get(1);
            brokerB.servingLeader().orElseThrow().crash();
            List<Cluster.Node> survivors =
                    brokerB.nodes.stream().filter(Cluster.Node::runs).toList();
            // A simulated election takes no time, so the cut makes it last until the consumer runs.
            sim.network().cut(survivors.get(0).host, survivors.get(1).host);

            consume();
            sim.sleep(Duration.ofSeconds(3));
            assertTrue(brokerB.servingLeader().isEmpty(), "the election has ended too early");
            sim.network().healAll();
            assertEquals(KEYS, send("new"));

            assertTrue(Run.await(sim, Duration.ofSeconds(10), () -> received("new") == KEYS), received.toString());
            assertNoOlderAfterNewer();
        });
    }

    @Test
    void drainedBrokerGroupThatFailsToAnswer_isAwaitedUntilItStops() {
        Simulation.run(1, sim -> {
            start(sim);
            send("old");
            consume("earlier", StartPosition.first());
            assertTrue(Run.await(sim, Duration.ofSeconds(30), () -> received("old") == KEYS), received.toString());
            assertTrue(
                    cluster.triad("triad broker drain broker-b --grace 3 --wait 60")
                            .ok(),
                    cluster.output::toString);
            send("new");
            assertTrue(Run.await(sim, Duration.ofSeconds(30), () -> received("new") == KEYS), received.toString());
            received.clear();
            assertTrue(cluster.triad("triad group create readers").ok());

            sim.network().cut(node(1).host, node(0).host);
            sim.network().cut(node(1).host, Cluster.CONSUMER_HOST);
            consume("readers", StartPosition.first());
            sim.sleep(Duration.ofSeconds(40));
            assertTrue(received("old") > 0 && received("old") < KEYS, received.toString());
            assertEquals(0, received("new"), received.toString());

            node(1).stop();
            assertTrue(Run.await(sim, Duration.ofSeconds(30), () -> received("new") == KEYS), received.toString());
        });
    }

    private long received(String prefix) {
        return received.stream().filter(it -> it.startsWith(prefix)).distinct().count();
    }

    private void assertNoOlderAfterNewer() {
        for (int key = 0; key < KEYS; key++) {
            int newer = received.indexOf("new" + key);
            assertTrue(newer < 0 || received.indexOf("old" + key) < newer, "key " + key + " in " + received);
        }
    }

    private void start(Simulation sim) {
        start(sim, 1);
    }

    private void start(Simulation sim, int nodesOfBrokerB) {
        cluster = new Cluster(sim, new History.Setup(List.of(1, nodesOfBrokerB), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(5));
        assertTrue(cluster.triad("triad topic create Orders --queues 2").ok());
    }

    private Cluster.Node node(int brokerGroup) {
        return cluster.nodes().get(brokerGroup);
    }

    private void expand() {
        assertTrue(cluster.triad("triad topic expand Orders -q 5").ok());
        cluster.sim.sleep(Duration.ofSeconds(10));
    }

    private void restartBrokerA() {
        node(0).stop();
        node(0).start();
        cluster.sim.sleep(Duration.ofSeconds(20));
    }

    /** Sends one message of each key whose broker group runs, and returns their number. */
    private int send(String prefix) {
        List<Integer> stored = new ArrayList<>();
        cluster.sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer = Producer.builder("producers")
                    .nameServers(cluster.addresses())
                    .build()) {
                for (int key = 0; key < KEYS; key++) {
                    try {
                        producer.send(new Message("Orders", (prefix + key).getBytes(UTF_8)).withShardingKey("k" + key));
                        stored.add(key);
                    } catch (SendRefusedException e) {
                        assertFalse(cluster.isWhole(), e.toString());
                    }
                }
            }
        });
        return stored.size();
    }

    private void consume() {
        consume("readers", StartPosition.last());
    }

    private void consume(String consumerGroup, StartPosition position) {
        cluster.sim.newProcess("consumer", Cluster.CONSUMER_HOST).run(() -> PushConsumer.builder(consumerGroup)
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(position)
                .startOrderly(all -> {
                    all.forEach(it -> received.add(new String(it.body(), UTF_8)));
                    return OrderlyListener.Result.SUCCESS;
                }));
    }
}
