package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Filter;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the SQL92 filters of TriadMQ's client against a real broker. */
final class OwnClientFilterIT {
    private static final String TOPIC = "people";

    private static TestNameServer nameServer;
    private static String address;
    private static TestGroup brokers;

    /** Twenty people with their age as body, every second one from Köln. */
    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        nameServer = new TestNameServer();
        address = nameServer.address();
        brokers = TestGroup.found(root, 1, Map.of("namesrvAddr", address));
        brokers.settled();
        try (Producer producer = Producer.builder("registry")
                .nameServers(address)
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            for (int age = 10; age < 30; age++) {
                producer.send(new Message(TOPIC, Integer.toString(age).getBytes(StandardCharsets.UTF_8))
                        .putUserProperty("age", Integer.toString(age))
                        .putUserProperty("city", age % 2 == 0 ? "Köln" : "北京"));
            }
        }
    }

    @AfterAll
    static void stop() {
        brokers.close();
        nameServer.close();
    }

    private static String age(ReceivedMessage message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }

    @Test
    void pullConsumer_getsWhatMatches() {
        try (PullConsumer consumer =
                PullConsumer.builder("pulling").nameServers(address).build()) {
            consumer.assign(consumer.queues(TOPIC), Filter.sql("city = '北京' AND age > 20"));
            List<String> ages = new ArrayList<>();
            long end = System.nanoTime() + Waits.TIMEOUT.toNanos();
            while (ages.size() < 5 && System.nanoTime() - end < 0) {
                consumer.poll(Duration.ofSeconds(1)).forEach(message -> ages.add(age(message)));
            }
            consumer.poll(Duration.ofMillis(200)).forEach(message -> ages.add(age(message)));
            assertEquals(
                    List.of("21", "23", "25", "27", "29"),
                    ages.stream().sorted().toList());
        }
    }

    @Test
    void mistakeInAnExpression_showsWhenTheConsumerStarts() {
        IllegalArgumentException mistake =
                assertThrows(IllegalArgumentException.class, () -> PushConsumer.builder("mistaken")
                        .nameServers(address)
                        .subscribe(TOPIC, Filter.sql("city LIKE 'K%'"))
                        .start((ConcurrentListener) messages -> {
                            throw new AssertionError("no message can match");
                        }));
        assertTrue(mistake.getMessage().contains("'LIKE' (character 6)"), mistake.getMessage());
    }
}
