package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Producer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests rebalances between TriadMQ's pull consumers against a real broker. */
@Tag("system")
final class OwnPollingIT {
    private static final String TOPIC = "orders";

    private final TreeSet<Integer> received = new TreeSet<>();
    private int polled;

    private static PullConsumer join(String address) {
        return PullConsumer.builder("billing")
                .nameServers(address)
                .subscribe(TOPIC, "*")
                .build();
    }

    /** Polls each consumer once and commits at once, so that a rebalance causes no duplicates. */
    private void poll(PullConsumer... members) {
        for (PullConsumer member : members) {
            List<ReceivedMessage> messages = member.poll(Duration.ofMillis(10));
            messages.forEach(message -> received.add((int) message.body()[0]));
            polled += messages.size();
            member.commit();
        }
    }

    @Test
    void queues_passFromMemberToMember_withoutLossOrRepetition(@TempDir Path root) throws Exception {
        try (TestNameServer nameServer = new TestNameServer()) {
            String address = nameServer.address();
            try (TestGroup brokers = TestGroup.found(root, 1, Map.of("namesrvAddr", address));
                    Producer producer = Producer.builder("shop")
                            .nameServers(address)
                            .sendTimeout(Duration.ofSeconds(60))
                            .build()) {
                brokers.settled();
                send(producer, 0, 40);
                int queues = producer.queues(TOPIC).size();
                try (PullConsumer first = join(address)) {
                    Waits.until("the first messages", () -> {
                        poll(first);
                        return received.size() == 40;
                    });
                    try (PullConsumer second = join(address)) {
                        Waits.until("fair shares", () -> {
                            poll(first, second);
                            return first.assignment().size() == queues / 2
                                    && second.assignment().size() == queues / 2;
                        });
                        send(producer, 40, 80);
                        Waits.until("messages of both", () -> {
                            poll(first, second);
                            return received.size() == 80;
                        });
                    }
                    send(producer, 80, 120);
                    Waits.until("messages of all queues", () -> {
                        poll(first);
                        return received.size() == 120;
                    });
                    try (PullConsumer looker =
                            PullConsumer.builder("billing").nameServers(address).build()) {
                        for (int round = 0; round < 100; round++) {
                            looker.committed(looker.queues(TOPIC).get(0));
                            poll(first);
                            assertEquals(queues, first.assignment().size(), "one that reads nothing has no share");
                        }
                    }
                }
            }
        }
        assertEquals(120, polled, "some came twice");
    }

    private static void send(Producer producer, int from, int to) {
        List<MessageQueue> queues = producer.queues(TOPIC);
        IntStream.range(from, to)
                .forEach(i -> producer.send(new Message(TOPIC, new byte[] {(byte) i}), queues.get(i % queues.size())));
    }
}
