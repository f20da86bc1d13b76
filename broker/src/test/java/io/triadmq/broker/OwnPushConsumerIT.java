package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.produce.Producer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the broker features that only TriadMQ's push consumer uses. */
@Tag("system")
final class OwnPushConsumerIT {
    private static TestNameServer nameServer;
    private static String address;
    private static TestGroup brokers;

    private final List<String> received = new CopyOnWriteArrayList<>();

    /** The only delay level is 1 hour, so a retry arrives during a test only if the listener chose its delay. */
    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        nameServer = new TestNameServer();
        address = nameServer.address();
        brokers = TestGroup.found(root, 1, Map.of("namesrvAddr", address, "messageDelayLevel", "1h"));
        brokers.settled();
    }

    @AfterAll
    static void stop() {
        brokers.close();
        nameServer.close();
    }

    private static PushConsumerBuilder builder(String topic) {
        return PushConsumer.builder("group-of-" + topic)
                .nameServers(address)
                .startPosition(StartPosition.first())
                .subscribe(topic, "*");
    }

    private static void send(String topic, String text) {
        try (Producer producer = Producer.builder("shop")
                .nameServers(address)
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            producer.send(
                    new Message(topic, text.getBytes(StandardCharsets.UTF_8)),
                    new MessageQueue(topic, brokers.name(), 0));
        }
    }

    @Test
    void messageComesAgain_afterTheTimeThatTheListenerChose() throws Exception {
        Duration chosen = Duration.ofMillis(300);
        List<Long> calls = new CopyOnWriteArrayList<>();
        ConcurrentListener second = messages -> {
            calls.add(System.nanoTime());
            return calls.size() == 1 ? ConcurrentListener.Result.retryLater(chosen) : ConcurrentListener.Result.SUCCESS;
        };
        send("retried", "m");
        try (PushConsumer consumer = builder("retried").start(second)) {
            Waits.until("the second attempt", () -> calls.size() == 2);
        }
        assertTrue(calls.get(1) - calls.get(0) >= chosen.toNanos(), "too early");
    }

    /** Assigns every queue to every member, so that the queue locks decide the owner. */
    private static final class AllForAll implements AllocationStrategy {
        @Override
        public String name() {
            return "ALL_FOR_ALL";
        }

        @Override
        public List<MessageQueue> allocate(String self, List<MessageQueue> queues, List<String> members) {
            return queues;
        }
    }

    private PushConsumer member(String name) {
        return builder("left").allocation(new AllForAll()).start((OrderlyListener) messages -> {
            received.add(name + " " + new String(messages.get(0).body(), StandardCharsets.UTF_8));
            return OrderlyListener.Result.SUCCESS;
        });
    }

    private void awaitReceived(String... expected) throws Exception {
        // The timeout is shorter than the 60 s after which an unreleased lock expires.
        Waits.until("the next message", Duration.ofSeconds(30), () -> received.size() >= expected.length);
        assertEquals(List.of(expected), received);
    }

    @Test
    void topicThatAMemberLeaves_isTheOthersAtOnce_andGoesOnWhereItWas() throws Exception {
        send("left", "m0");
        try (PushConsumer first = member("first")) {
            awaitReceived("first m0");
            try (PushConsumer second = member("second")) {
                send("left", "m1");
                awaitReceived("first m0", "first m1");
                first.unsubscribe("left");
                send("left", "m2");
                awaitReceived("first m0", "first m1", "second m2");
                first.subscribe("left", "*");
                second.unsubscribe("left");
                send("left", "m3");
                awaitReceived("first m0", "first m1", "second m2", "first m3");
            }
        }
    }
}
