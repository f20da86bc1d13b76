package io.triadmq.sim.catalog;

import static io.triadmq.sim.ClusterFixture.TIMEOUT;
import static io.triadmq.sim.ClusterFixture.inBackground;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Cluster;
import io.triadmq.sim.kernel.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Sends numbered messages with 20 sharding keys, and checks the order in which consumers get them. */
final class NumberedKeys implements AutoCloseable {
    static final int KEYS = 20;
    private static final int IN_FLIGHT = 200;

    private final Cluster cluster;
    private final Producer producer;
    private final ArrayDeque<CompletableFuture<SendResult>> inFlight = new ArrayDeque<>();
    private String topic;
    private int sent;

    NumberedKeys(Cluster cluster, String topic) {
        this.cluster = cluster;
        this.topic = topic;
        this.producer = Producer.builder("shop")
                .nameServers(cluster.addresses())
                .sendTimeout(TIMEOUT)
                .build();
    }

    /** Goes on in a topic that has got another name. */
    void rename(String name) {
        topic = name;
    }

    Message next() {
        int number = sent++;
        return new Message(topic, Integer.toString(number).getBytes(StandardCharsets.UTF_8))
                .withShardingKey("key-" + number % KEYS)
                .withTag("wanted");
    }

    private void sendAsync() {
        awaitInFlight(IN_FLIGHT - 1);
        inFlight.add(producer.sendAsync(next()));
    }

    /** Throws the failure of a send that it waits for. */
    private void awaitInFlight(int limit) {
        while (inFlight.size() > limit) {
            cluster.sim.join(inFlight.remove());
        }
    }

    /** Returns when these and all earlier messages are stored. */
    void send(int count) {
        IntStream.range(0, count).forEach(i -> sendAsync());
        awaitInFlight(0);
    }

    /** Sends up to 1,000 messages a second while the action runs, and some more afterwards. */
    void during(SimProcess.Action action) {
        CompletableFuture<?> running = inBackground(action);
        while (!running.isDone()) {
            sendAsync();
            cluster.sim.sleep(Duration.ofMillis(1));
        }
        cluster.sim.join(running);
        send(5 * KEYS);
    }

    int sent() {
        return sent;
    }

    Producer producer() {
        return producer;
    }

    /** What one consumer group has consumed. Redeliveries are allowed; a message that is stored twice is not. */
    final class Received {
        private final Map<Integer, String> places = new HashMap<>();
        private final List<String> faults = new ArrayList<>();

        void add(ReceivedMessage message) {
            int number = Integer.parseInt(new String(message.body(), StandardCharsets.UTF_8));
            if (!message.topic().equals(topic)) {
                faults.add(number + " has the topic " + message.topic());
            }
            String place = message.queue().brokerName() + "/" + message.queue().queueId() + "@" + message.queueOffset();
            String before = places.put(number, place);
            if (before != null && !before.equals(place)) {
                faults.add(number + " is stored twice");
            } else if (number >= KEYS && !places.containsKey(number - KEYS)) {
                faults.add(number + " came before " + (number - KEYS));
            }
        }

        int count() {
            return places.size();
        }

        PushConsumer consume(String group, StartPosition start) {
            return PushConsumer.builder(group)
                    .nameServers(cluster.addresses())
                    .startPosition(start)
                    .saveInterval(Duration.ofMillis(100))
                    .subscribe(topic, "wanted")
                    .startOrderly(messages -> {
                        messages.forEach(this::add);
                        return OrderlyListener.Result.SUCCESS;
                    });
        }

        void awaitAllInOrder() {
            assertTrue(
                    cluster.sim.await(TIMEOUT, () -> count() == sent),
                    () -> count() + " of " + sent + " messages of " + topic + " have arrived");
            assertEquals(List.of(), faults.stream().limit(5).toList(), faults.size() + " of " + count());
        }
    }

    @Override
    public void close() {
        producer.close();
    }
}
