package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A topic is deleted by mistake while broker-b is being drained, or afterwards. */
@Tag("system")
final class UndeleteAfterDrainIT {
    private static final int KEYS = 20;
    private static final String DRAIN = "triad broker drain broker-b --grace 1 --settle 0 --wait ";

    private final List<String> received = new ArrayList<>();
    private Cluster cluster;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletionThatEndsADrain_isUndoneWhole_onceTheDrainIsUndone(boolean switchedOff) {
        Simulation.run(1, sim -> {
            deleteDuringDrain(sim);
            if (switchedOff) {
                brokerB().stop();
            }

            assertFails("triad topic undelete Orders", "triad broker drain broker-b --undo");
            brokerB().start();
            sim.sleep(Duration.ofSeconds(5));
            succeed("triad broker drain broker-b --undo");
            succeed("triad topic undelete Orders");

            consume(2 * KEYS);
            for (int key = 0; key < KEYS; key++) {
                assertTrue(received.indexOf("old" + key) < received.indexOf("new" + key), received.toString());
            }
        });
    }

    @Test
    void force_restoresTheRestWithoutTheDrainedBrokerGroup() {
        Simulation.run(1, sim -> {
            deleteDuringDrain(sim);
            brokerB().stop();

            succeed("triad topic undelete Orders --force");

            consume(KEYS + 1);
            assertFalse(succeed("triad status").contains("barrier"));
        });
    }

    @Test
    void topicOfOnlyTheDrainedBrokerGroup_isRefusedWithTheSameRemedy() {
        Simulation.run(1, sim -> {
            start(sim, " -g broker-b");
            send("old");
            succeed("triad topic delete Orders");
            succeed(DRAIN + 30);

            assertFails("triad topic undelete Orders", "triad broker drain broker-b --undo");
            succeed("triad broker drain broker-b --undo");
            succeed("triad topic undelete Orders");

            consume(KEYS);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletionAfterTheDrain_isUndoneWithoutForce_andKeepsTheMessagesThatWereRead(boolean switchedOff) {
        Simulation.run(1, sim -> {
            drainWithAConsumer(sim);
            succeed("triad topic delete Orders");
            if (switchedOff) {
                brokerB().stop();
            }

            succeed("triad topic undelete Orders");

            send("new");
            assertTrue(Run.await(sim, Duration.ofSeconds(60), () -> count() == 2 * KEYS), received::toString);
            brokerB().start();
            sim.sleep(Duration.ofSeconds(5));
            succeed("triad broker drain broker-b --undo");
            received.clear();
            consume("auditors", 2 * KEYS);
        });
    }

    @Test
    void deletionAfterTheSwitchOff_isUndoneAndPurgedWithoutTheDrainedBrokerGroup() {
        Simulation.run(1, sim -> {
            drainWithAConsumer(sim);
            brokerB().stop();

            succeed("triad topic delete Orders");
            succeed("triad topic undelete Orders");
            succeed("triad topic delete Orders");
            succeed("triad topic purge Orders");
        });
    }

    private void drainWithAConsumer(Simulation sim) {
        start(sim);
        send("old");
        consume(KEYS);
        succeed(DRAIN + 60);
    }

    private void deleteDuringDrain(Simulation sim) {
        start(sim);
        send("old");
        assertFails(DRAIN + 5, "cannot be switched off yet");
        send("new");
        succeed("triad topic delete Orders");
        succeed(DRAIN + 30);
    }

    private void start(Simulation sim) {
        start(sim, "");
    }

    private void start(Simulation sim, String options) {
        cluster = new Cluster(sim, new History.Setup(List.of(1, 1), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(5));
        succeed("triad topic create Orders --queues 2" + options);
    }

    private Cluster.Group brokerB() {
        return cluster.groups.get(1);
    }

    private void send(String prefix) {
        cluster.sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer = Producer.builder("producers")
                    .nameServers(cluster.addresses())
                    .build()) {
                for (int key = 0; key < KEYS; key++) {
                    producer.send(new Message("Orders", (prefix + key).getBytes(UTF_8)).withShardingKey("k" + key));
                }
            }
        });
    }

    private void consume(int messages) {
        consume("readers", messages);
    }

    /** Starts a consumer, and waits until so many different messages have arrived. */
    private void consume(String group, int messages) {
        cluster.sim.newProcess("consumer", Cluster.CONSUMER_HOST).run(() -> PushConsumer.builder(group)
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .startOrderly(all -> {
                    all.forEach(it -> received.add(new String(it.body(), UTF_8)));
                    return OrderlyListener.Result.SUCCESS;
                }));
        assertTrue(Run.await(cluster.sim, Duration.ofSeconds(60), () -> count() >= messages), received::toString);
    }

    private long count() {
        return received.stream().distinct().count();
    }

    private String succeed(String command) {
        Cluster.Result result = cluster.triad(command);
        assertTrue(result.ok(), result.output());
        return result.output();
    }

    private void assertFails(String command, String text) {
        Cluster.Result result = cluster.triad(command);
        assertEquals(1, result.exitCode(), result.output());
        assertTrue(result.output().contains(text), result.output());
    }
}
