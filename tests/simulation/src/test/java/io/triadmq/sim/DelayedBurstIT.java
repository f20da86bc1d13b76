package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.ProducerBuilder;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class DelayedBurstIT {
    /** The broker group needs more than the send timeout of 3 s for these. */
    private static final int MESSAGES = 20_000;

    @Test
    void loopThatOutrunsTheBrokers_isSlowedDown_andNoSendTimesOut() {
        Simulation.run(1, sim -> assertEquals(MESSAGES, storedOf(sim, MESSAGES, UnaryOperator.identity())));
    }

    @Test
    void burstOfASenderThatCannotWait_isLimitedOnlyByItsBytes() {
        Simulation.run(1, sim -> assertEquals(10_000, storedOf(sim, 10_000, ProducerBuilder::failWhenBufferFull)));
    }

    @Test
    void brokerGroupThatHangs_holdsUpNoDelayedSendToAnother() {
        Simulation.run(1, sim -> {
            Cluster cluster = new Cluster(sim, new History.Setup(List.of(3, 1), 1, false));
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            assertTrue(cluster.triad("triad topic create Hung --queues 1 -g broker-a")
                    .ok());
            assertTrue(cluster.triad("triad topic create Healthy --queues 1 -g broker-b")
                    .ok());
            cluster.nodes().subList(0, 3).forEach(node -> cluster.logs.setLag(node.host, Duration.ofSeconds(10)));
            AtomicLong waitedMillis = new AtomicLong(Long.MAX_VALUE);

            sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
                try (Producer producer = Producer.builder("shop")
                        .nameServers(cluster.addresses())
                        .build()) {
                    for (int i = 0; i < 8_192; i++) {
                        var _ = producer.sendAsync(reminder("Hung"));
                    }
                    long start = sim.millis();
                    var _ = producer.sendAsync(reminder("Healthy"))
                            .thenRun(() -> waitedMillis.set(sim.millis() - start));
                }
            });

            assertTrue(waitedMillis.get() < 500, waitedMillis + " ms of simulated time");
        });
    }

    private static Message reminder(String topic) {
        return new Message(topic, new byte[1]).withDelay(Duration.ofHours(1));
    }

    /** Sends delayed messages in a loop to one queue of a slow broker group. */
    private static int storedOf(Simulation sim, int messages, UnaryOperator<ProducerBuilder> settings) {
        Cluster cluster = new Cluster(sim, new History.Setup(List.of(3), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(10));
        assertTrue(cluster.triad("triad topic create Reminders --queues 1").ok());
        cluster.nodes().forEach(node -> cluster.logs.setLag(node.host, Duration.ofMillis(30)));
        AtomicInteger stored = new AtomicInteger();

        sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer = settings.apply(Producer.builder("shop"))
                    .nameServers(cluster.addresses())
                    .build()) {
                for (int i = 0; i < messages; i++) {
                    var _ = producer.sendAsync(reminder("Reminders")).thenRun(stored::incrementAndGet);
                }
            }
        });

        return stored.get();
    }
}
