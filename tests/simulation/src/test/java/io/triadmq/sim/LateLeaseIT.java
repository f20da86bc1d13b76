package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A shared consumer with order per key gets a response longer after its request than a lease lasts. */
@Tag("system")
final class LateLeaseIT {
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final String OTHER_HOST = "127.1.9.9";

    /** Each body with its number of failed attempts. */
    private final List<String> received = new ArrayList<>();

    private Cluster cluster;

    @Test
    void responseThatAPartitionHeldUp_bringsNoOlderMessageOfAKeyThatHasGoneOn() {
        Simulation.run(1, sim -> {
            start(sim);
            sim.network().cut(cluster.nodes().get(0).host, Cluster.CONSUMER_HOST);
            send("first");
            send("second");
            consume(OTHER_HOST);
            assertTrue(Run.await(sim, LEASE.multipliedBy(2), () -> received.size() == 2), received::toString);

            sim.network().healAll();
            sim.sleep(Duration.ofSeconds(10));

            assertEquals(List.of("first/1", "second/0"), received);
        });
    }

    @Test
    void responseAfterAnIdlePoll_isConsumedAtOnce_andUsesNoAttempt() {
        Simulation.run(1, sim -> {
            start(sim);
            for (int idleMillis = 500; idleMillis < 15_000; idleMillis += 1_000) {
                received.clear();
                sim.sleep(Duration.ofMillis(idleMillis));

                send("only");

                sim.sleep(Duration.ofMillis(100));
                assertEquals(List.of("only/0"), received, "after " + idleMillis + " ms");
            }
        });
    }

    private void start(Simulation sim) {
        cluster = new Cluster(sim, new History.Setup(List.of(1), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(5));
        assertTrue(cluster.triad("triad topic create Orders --queues 1").ok());
        assertTrue(cluster.triad("triad group create readers --order-per-key").ok());
        consume(Cluster.CONSUMER_HOST);
        sim.sleep(Duration.ofSeconds(1));
    }

    private void send(String body) {
        cluster.sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer = Producer.builder("producers")
                    .nameServers(cluster.addresses())
                    .build()) {
                producer.send(new Message("Orders", body.getBytes(UTF_8)).withShardingKey("key"));
            }
        });
    }

    private void consume(String host) {
        cluster.sim.newProcess("consumer", host).run(() -> SharedConsumer.builder("readers")
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .invisibleTime(LEASE)
                .start(message -> {
                    received.add(new String(message.body(), UTF_8) + "/" + message.reconsumeTimes());
                    return SharedListener.Result.SUCCESS;
                }));
    }
}
