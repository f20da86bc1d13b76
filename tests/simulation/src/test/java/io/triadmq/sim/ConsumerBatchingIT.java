package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.DeadLetterQueue;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.SharedConsumerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the log entries that consumers need for a backlog, while each entry takes as long as on a slow disk. */
@Tag("system")
final class ConsumerBatchingIT {
    private static final int MESSAGES = 5_000;
    private static final int KEYS = 1_000;
    private static final String OTHER_HOST = "127.1.9.9";

    /** The number of the last consumed message of each key. */
    private final Map<Integer, Integer> lastOfKey = new HashMap<>();

    private Cluster cluster;
    private int consumed;
    private int faults;

    @Test
    void fastSharedListener_leasesLargeBatches_andKeepsTheOrderPerKey() {
        Simulation.run(1, sim -> {
            start(sim, " --order-per-key");

            long entries = entriesOf(() -> shared().start(this::consumeInOrder), () -> consumed == MESSAGES);

            assertTrue(entries < MESSAGES / 80, entries + " entries");
            assertEquals(0, faults);
        });
    }

    @Test
    void explicitTakeBatch_doesNotGrow() {
        Simulation.run(1, sim -> {
            start(sim, " --order-per-key");

            long entries =
                    entriesOf(() -> shared().takeBatch(32).start(this::consumeInOrder), () -> consumed == MESSAGES);

            assertTrue(entries >= MESSAGES / 32, entries + " entries");
            assertEquals(0, faults);
        });
    }

    @Test
    void sharedListenerThatHangsAfterAFastStart_leavesTheSurplusToOtherMembers_withoutAnAttempt() {
        Simulation.run(1, sim -> {
            start(sim, "");
            sim.newProcess("hanging", OTHER_HOST)
                    .run(() -> shared().threads(1).start(message -> {
                        if (consumed == 2_000) {
                            sim.sleep(Duration.ofMinutes(1));
                        }
                        return consume(message);
                    }));
            assertTrue(Run.await(sim, Duration.ofSeconds(5), () -> consumed == 2_000));

            sim.newProcess("healthy", Cluster.CONSUMER_HOST).run(() -> shared().start(this::consume));
            sim.sleep(Duration.ofSeconds(10));

            assertEquals(MESSAGES - 1 - 32, consumed);
            assertEquals(0, faults);
        });
    }

    @Test
    void retries_shareLogEntries() {
        Simulation.run(1, sim -> {
            start(sim, "");
            ConcurrentListener failsOnce = messages -> {
                if (messages.getFirst().reconsumeTimes() == 0) {
                    return ConcurrentListener.Result.retryLater(Duration.ofMillis(1));
                }
                consumed++;
                return ConcurrentListener.Result.SUCCESS;
            };

            long entries = entriesOf(() -> push(failsOnce), () -> consumed == MESSAGES);

            assertTrue(entries < MESSAGES / 80, entries + " entries");
        });
    }

    @Test
    void deadLetters_shareLogEntries() {
        Simulation.run(1, sim -> {
            start(sim, "");

            long entries =
                    entriesOf(() -> push(_ -> ConcurrentListener.Result.DEAD_LETTER), () -> letters() == MESSAGES);

            assertTrue(entries < MESSAGES / 80, entries + " entries");
        });
    }

    private long letters() {
        return cluster.ask(admin -> admin.deadLetters().queues("readers")).stream()
                .mapToLong(DeadLetterQueue::endOffset)
                .sum();
    }

    private SharedListener.Result consume(ReceivedMessage message) {
        consumed++;
        faults += message.reconsumeTimes();
        return SharedListener.Result.SUCCESS;
    }

    private SharedListener.Result consumeInOrder(ReceivedMessage message) {
        int number = Integer.parseInt(message.property("number"));
        if (lastOfKey.getOrDefault(number % KEYS, number % KEYS - KEYS) != number - KEYS) {
            faults++;
        }
        lastOfKey.put(number % KEYS, number);
        return consume(message);
    }

    private long entriesOf(Runnable consumer, BooleanSupplier done) {
        long before = cluster.nodes().getFirst().status().lastIndex();
        cluster.sim.newProcess("consumer", Cluster.CONSUMER_HOST).run(consumer::run);
        assertTrue(Run.await(cluster.sim, Duration.ofSeconds(30), done));
        return cluster.nodes().getFirst().status().lastIndex() - before;
    }

    private SharedConsumerBuilder shared() {
        return SharedConsumer.builder("readers")
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first());
    }

    private void push(ConcurrentListener listener) {
        PushConsumer.builder("readers")
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .startConcurrent(listener);
    }

    private void start(Simulation sim, String groupOptions) {
        cluster = new Cluster(sim, new History.Setup(List.of(3), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(10));
        assertTrue(cluster.triad("triad topic create Orders --queues 4").ok());
        assertTrue(cluster.triad("triad group create readers" + groupOptions).ok());
        sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                IntStream.range(0, MESSAGES).forEach(number -> {
                    var _ = producer.sendAsync(new Message("Orders", new byte[1])
                            .withShardingKey("k" + number % KEYS)
                            .putUserProperty("number", Integer.toString(number)));
                });
            }
        });
        cluster.nodes().forEach(node -> cluster.logs.setLag(node.host, Duration.ofMillis(5)));
    }
}
