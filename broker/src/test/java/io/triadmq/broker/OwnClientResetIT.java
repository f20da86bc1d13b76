package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an offset reset while TriadMQ's push consumer runs against a real broker. */
@Tag("system")
final class OwnClientResetIT {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final int MESSAGES = 30;

    @Test
    void groupThatIsReset_consumesAgain_andSavesHowFarItIsThen(@TempDir Path root) throws Exception {
        try (TestNameServer nameServer = new TestNameServer()) {
            String address = nameServer.address();
            try (TestGroup brokers = TestGroup.found(root, 1, Map.of("namesrvAddr", address))) {
                brokers.settled();
                MessageQueue queue = new MessageQueue(TOPIC, brokers.name(), 0);
                send(address, queue);
                consumeTwice(address, queue);
            }
        }
    }

    private static void send(String address, MessageQueue queue) {
        try (Producer producer = Producer.builder("shop")
                .nameServers(address)
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(new Message(TOPIC, new byte[] {(byte) i}), queue);
            }
        }
    }

    private static void consumeTwice(String address, MessageQueue queue) throws Exception {
        AtomicInteger consumed = new AtomicInteger();
        try (Admin admin = new Admin(address, Duration.ofSeconds(30));
                PushConsumer consumer = PushConsumer.builder(GROUP)
                        .nameServers(address)
                        .subscribe(TOPIC, "*")
                        .startPosition(StartPosition.first())
                        .saveInterval(Duration.ofMillis(50))
                        .start((ConcurrentListener) messages -> {
                            consumed.addAndGet(messages.size());
                            return ConcurrentListener.Result.SUCCESS;
                        })) {
            Waits.until("the first time", () -> consumed.get() == MESSAGES && saved(admin, queue) == MESSAGES);

            assertEquals(0, admin.consumerGroups().reset(GROUP, TOPIC, 0).get(queue));

            Waits.until("the second time", () -> consumed.get() == 2 * MESSAGES);
            Waits.until("its offset", () -> saved(admin, queue) == MESSAGES);
        }
    }

    private static long saved(Admin admin, MessageQueue queue) {
        return admin.consumerGroups().progress(GROUP, TOPIC).stream()
                .filter(progress -> progress.queue().equals(queue))
                .mapToLong(progress -> progress.savedOffset())
                .findFirst()
                .orElse(-1);
    }
}
