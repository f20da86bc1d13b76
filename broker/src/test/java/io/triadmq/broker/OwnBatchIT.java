package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Producer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests batch sends of TriadMQ's producer across a failover of real brokers. */
final class OwnBatchIT {
    private static final String TOPIC = "orders";
    private static final int BATCHES = 1_000;
    private static final int SIZE = 5;

    private static Message message(int number) {
        return new Message(TOPIC, Integer.toString(number).getBytes(StandardCharsets.UTF_8)).withShardingKey("k");
    }

    private static List<Message> batch(int first) {
        List<Message> batch = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            batch.add(message(first + i));
        }
        return batch;
    }

    @Test
    void leaderDiesUnderBatches_eachIsStoredOnceAsAWhole(@TempDir Path root) throws Exception {
        try (TestNameServer nameServer = new TestNameServer()) {
            String address = nameServer.address();
            try (TestGroup brokers = TestGroup.found(root, 3, Map.of("namesrvAddr", address));
                    Producer producer = Producer.builder("shop")
                            .nameServers(address)
                            .sendTimeout(Waits.TIMEOUT)
                            .build()) {
                brokers.settled();
                MessageQueue queue = producer.send(message(0)).messageQueue();
                List<CompletableFuture<List<SendResult>>> sends = new ArrayList<>();
                for (int i = 0; i < BATCHES; i++) {
                    if (i == BATCHES / 2) {
                        // At the crash, most earlier batches are in flight or queued. The later batches find no leader.
                        sends.get(BATCHES / 20).get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                        brokers.node(brokers.leader()).crash();
                    }
                    sends.add(producer.sendAsync(batch(1 + i * SIZE)));
                }

                long next = 1;
                for (CompletableFuture<List<SendResult>> send : sends) {
                    for (SendResult result : send.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                        assertEquals(next++, result.queueOffset());
                    }
                }
                assertStored(address, queue, 1 + BATCHES * SIZE);
            }
        }
    }

    @Test
    void leaderDiesUnderDelayedSends_eachIsDeliveredOnceAndInOrder(@TempDir Path root) throws Exception {
        try (TestNameServer nameServer = new TestNameServer()) {
            String address = nameServer.address();
            try (TestGroup brokers = TestGroup.found(root, 3, Map.of("namesrvAddr", address));
                    Producer producer = Producer.builder("shop")
                            .nameServers(address)
                            .sendTimeout(Waits.TIMEOUT)
                            .build()) {
                brokers.settled();
                MessageQueue queue = producer.send(message(0)).messageQueue();
                List<CompletableFuture<SendResult>> sends = new ArrayList<>();
                for (int i = 1; i <= BATCHES; i++) {
                    sends.add(producer.sendAsync(message(i).withDelay(Duration.ofMillis(500))));
                }
                sends.get(BATCHES / 10).get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                brokers.node(brokers.leader()).crash();

                for (CompletableFuture<SendResult> send : sends) {
                    send.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                }
                // This message is due last, so a duplicate would come before it.
                producer.send(message(BATCHES + 1).withDelay(Duration.ofMillis(500)));
                try (PullConsumer consumer =
                        PullConsumer.builder("audit").nameServers(address).build()) {
                    Waits.until("all are due", () -> consumer.endOffset(queue) >= BATCHES + 2);
                }
                assertStored(address, queue, BATCHES + 2);
            }
        }
    }

    /** The queue has the messages 0, 1, 2 ... and no others. */
    private static void assertStored(String address, MessageQueue queue, int count) {
        try (PullConsumer consumer =
                PullConsumer.builder("audit").nameServers(address).build()) {
            consumer.assign(List.of(queue));
            consumer.seekToBegin(queue);
            assertEquals(count, consumer.endOffset(queue));
            int next = 0;
            while (next < count) {
                for (ReceivedMessage message : consumer.poll(Waits.TIMEOUT)) {
                    assertEquals(Integer.toString(next++), new String(message.body(), StandardCharsets.UTF_8));
                }
            }
        }
    }
}
