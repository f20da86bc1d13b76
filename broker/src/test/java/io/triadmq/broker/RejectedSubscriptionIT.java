package io.triadmq.broker;

import static io.triadmq.broker.WireClient.heartbeat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code subscription.rejectConflicts}: the broker refuses a consumer whose subscription differs from its
 * consumer group's.
 */
final class RejectedSubscriptionIT {
    private static ConcurrentListener counting(AtomicInteger count) {
        return messages -> {
            count.addAndGet(messages.size());
            return ConcurrentListener.Result.SUCCESS;
        };
    }

    private static TestGroup brokers(Path root, TestNameServer nameServer) throws Exception {
        return TestGroup.found(
                root, 1, Map.of("namesrvAddr", nameServer.address(), "subscription.rejectConflicts", "true"));
    }

    private static PushConsumer member(String address) {
        return PushConsumer.builder("billing")
                .nameServers(address)
                .subscribe("orders", "*")
                .start(counting(new AtomicInteger()));
    }

    @Test
    @Tag("system")
    void memberThatIsRefusedForANewTopic_leavesItsQueuesToTheOthers(@TempDir Path root) throws Exception {
        try (TestNameServer nameServer = new TestNameServer();
                TestGroup brokers = brokers(root, nameServer)) {
            brokers.settled();
            String address = nameServer.address();
            try (Producer producer = Producer.builder("shop")
                    .nameServers(address)
                    .sendTimeout(Duration.ofSeconds(30))
                    .build()) {
                producer.send(new Message("orders", new byte[1]));
            }
            try (PushConsumer first = member(address)) {
                Waits.until("its queues", () -> first.assignment().size() > 1);
                try (PushConsumer second = member(address)) {
                    Waits.until("its share", () -> !second.assignment().isEmpty());
                    second.subscribe("invoices", "*");
                    Waits.until("nothing at the one that is refused", () -> second.assignment()
                            .isEmpty());
                }
            }
        }
    }

    /** Otherwise its filter would discard messages that the other members want. */
    @Test
    void memberThatIsRefused_takesNoSharedMessagesEither(@TempDir Path root) throws Exception {
        AtomicInteger all = new AtomicInteger();
        AtomicInteger some = new AtomicInteger();
        try (TestNameServer nameServer = new TestNameServer();
                TestGroup brokers = brokers(root, nameServer)) {
            brokers.settled();
            String address = nameServer.address();
            try (Producer producer = Producer.builder("shop")
                            .nameServers(address)
                            .sendTimeout(Duration.ofSeconds(30))
                            .build();
                    SharedConsumer first = shared(address, "*", all)) {
                producer.send(new Message("orders", "open", new byte[1]));
                Waits.until("the first message", () -> all.get() == 1);
                try (SharedConsumer unwanted = shared(address, "paid", some)) {
                    for (int i = 0; i < 40; i++) {
                        producer.send(new Message("orders", i % 2 == 0 ? "paid" : "open", new byte[1]));
                    }
                    Waits.until("all messages", () -> all.get() == 41);
                    assertEquals(0, some.get());
                }
            }
        }
    }

    private static SharedConsumer shared(String address, String tags, AtomicInteger count) {
        return SharedConsumer.builder("billing")
                .nameServers(address)
                .startPosition(StartPosition.first())
                .subscribe("orders", tags)
                .start(message -> {
                    count.incrementAndGet();
                    return SharedListener.Result.SUCCESS;
                });
    }

    @Test
    void noMessageIsMissed_whileAConsumerWithAnotherSubscriptionIsThere(@TempDir Path root) throws Exception {
        AtomicInteger all = new AtomicInteger();
        AtomicInteger some = new AtomicInteger();
        try (TestNameServer nameServer = new TestNameServer();
                TestGroup brokers = brokers(root, nameServer)) {
            brokers.settled();
            String address = nameServer.address();
            try (Producer producer = Producer.builder("shop")
                    .nameServers(address)
                    .sendTimeout(Duration.ofSeconds(30))
                    .build()) {
                producer.send(new Message("orders", new byte[1]));
                PushConsumer first = PushConsumer.builder("billing")
                        .nameServers(address)
                        .subscribe("orders", "*")
                        .start(counting(all));
                Waits.until("its queues", () -> first.assignment().size() > 1);
                try (PushConsumer second = PushConsumer.builder("billing")
                        .nameServers(address)
                        .subscribe("orders", "paid")
                        .start(counting(some))) {
                    try (WireClient wire = new WireClient()) {
                        Command refusal = wire.ask(brokers.address(0), heartbeat("third", "billing", "orders", "paid"));
                        assertEquals(ResponseCode.SYSTEM_ERROR, refusal.code());
                        assertTrue(String.valueOf(refusal.remark()).contains("refuses third"), refusal.remark());
                    }

                    for (int i = 0; i < 40; i++) {
                        producer.send(new Message("orders", i % 2 == 0 ? "paid" : "open", new byte[1]));
                    }
                    Waits.until("all messages", () -> all.get() == 40);
                    assertEquals(0, some.get());

                    first.close();
                    producer.send(new Message("orders", "paid", new byte[1]));
                    Waits.until("its turn", () -> some.get() == 1);
                } finally {
                    first.close();
                }
            }
        }
    }
}
