package io.triadmq.client.trace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.SendResult;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.Tracing;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.testing.FakeCluster;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.testing.Waiter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the records in the trace topic, and that a failure of tracing never affects messages. */
@Timeout(60)
final class TraceTopicTest {
    private static final String TOPIC = "orders";

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new FakeCluster(1);
        cluster.createTopic(TOPIC, 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Producer producer(Tracing tracing) {
        return Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(20))
                .tracing(tracing)
                .build();
    }

    private void consume(Tracing tracing, int count) throws InterruptedException {
        CountDownLatch consumed = new CountDownLatch(count);
        try (PushConsumer consumer = PushConsumer.builder("billing")
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(TOPIC, "*")
                .tracing(tracing)
                .start((ConcurrentListener) messages -> {
                    consumed.countDown();
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            consumed.await();
        }
    }

    private List<String[]> records() {
        List<String[]> records = new ArrayList<>();
        for (StoredMessage message : cluster.messages(SystemTopic.TRACE, 0)) {
            String text = new String(message.storedBody(), StandardCharsets.UTF_8);
            for (String each : text.split("\u0002")) {
                records.add(each.split("\u0001", -1));
            }
        }
        return records;
    }

    @Test
    void sendAndConsumption_areToldAsStockClientsDo() throws Exception {
        cluster.createTopic(SystemTopic.TRACE, 1);
        SendResult result;
        try (TraceTopic traces = TraceTopic.at(cluster.nameServers())) {
            try (Producer producer = producer(traces)) {
                result = producer.send(new Message(TOPIC, "paid", "o-1 c-7", new byte[3]));
            }
            consume(traces, 1);
        }
        List<String[]> records = records();
        assertEquals(3, records.size());

        String[] sent = records.get(0);
        assertEquals(14, sent.length);
        assertEquals("Pub", sent[0]);
        assertEquals(
                List.of("shop", TOPIC, result.msgId(), "paid", "o-1 c-7"),
                List.of(sent).subList(3, 8));
        assertEquals("3", sent[9]);
        assertEquals("0", sent[11]);
        assertEquals(result.offsetMsgId(), sent[12]);
        assertEquals("true", sent[13]);

        String[] begun = records.get(1);
        assertEquals(8, begun.length);
        assertEquals("SubBefore", begun[0]);
        assertEquals("billing", begun[3]);
        assertEquals(result.msgId(), begun[5]);

        String[] ended = records.get(2);
        assertEquals(9, ended.length);
        assertEquals("SubAfter", ended[0]);
        assertEquals(begun[4], ended[1], "the same call");
        assertEquals(List.of(result.msgId(), "true", "billing"), List.of(ended[2], ended[4], ended[8]));

        String keys = " " + cluster.messages(SystemTopic.TRACE, 0).get(0).property("KEYS") + " ";
        for (String key : List.of(result.msgId(), "o-1", "c-7")) {
            assertTrue(keys.contains(" " + key + " "), keys);
        }
    }

    @Test
    void consumersThatShareMessages_orPoll_tellToo() throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        Tracing tracing = new Tracing() {
            @Override
            public Sending sending(Send send, BiConsumer<String, String> properties) {
                return (stored, failure) -> {};
            }

            @Override
            public Consuming consuming(Consumption consumption) {
                return consumed -> told.add(
                        consumption.group() + " " + consumption.messages().size() + " " + consumed);
            }
        };
        try (Producer producer = producer(tracing)) {
            producer.send(new Message(TOPIC, new byte[3]));
            producer.send(new Message(TOPIC, new byte[3]));
        }
        CountDownLatch both = new CountDownLatch(2);
        try (SharedConsumer consumer = SharedConsumer.builder("sharing")
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(TOPIC, "*")
                .tracing(tracing)
                .start(message -> {
                    both.countDown();
                    return message.queueOffset() == 0 ? SharedListener.Result.SUCCESS : SharedListener.Result.LATER;
                })) {
            both.await();
        }
        try (PullConsumer consumer = PullConsumer.builder("polling")
                .nameServers(cluster.nameServers())
                .tracing(tracing)
                .build()) {
            consumer.assign(consumer.queues(TOPIC));
            assertEquals(2, consumer.poll(Duration.ofMinutes(1)).size());
        }
        assertEquals(
                List.of("polling 2 true", "sharing 1 false", "sharing 1 true"),
                told.stream().sorted().toList());
    }

    /** Stock readers split without keeping empty fields at the end, and fail when one is missing. */
    @Test
    void messageWithoutKeys_leavesNoFieldEmptyAtTheEnd() throws Exception {
        cluster.createTopic(SystemTopic.TRACE, 1);
        try (TraceTopic traces = TraceTopic.at(cluster.nameServers())) {
            try (Producer producer = producer(traces)) {
                producer.send(new Message(TOPIC, new byte[3]));
            }
            consume(traces, 1);
        }
        List<String[]> records = records();
        assertEquals(3, records.size());
        for (String[] each : records) {
            assertFalse(each[each.length - 1].isEmpty(), String.join("|", each));
        }
    }

    @Test
    void moreStepsThanBrokersTake_areDroppedAndCounted_whileEverySendSucceeds() {
        // The trace topic does not exist, and the broker may not create it.
        cluster.forbidAutoCreate();
        TraceTopic traces = TraceTopic.at(cluster.nameServers());
        try (Producer producer = producer(traces)) {
            for (int i = 0; i < 200; i++) {
                producer.send(new Message(TOPIC, new byte[3]));
            }
        }
        traces.close();
        assertEquals(200, cluster.messages(TOPIC, 0).size());
        // The producer reports the last failures on its callback thread, which a close does not wait for.
        Waiter.within(Duration.ofSeconds(30)).until("all steps to count as dropped", () -> traces.dropped() == 200);
    }

    @Test
    void tracingThatThrows_orSpoilsProperties_harmsNoMessage() throws Exception {
        Tracing broken = new Tracing() {
            @Override
            public Sending sending(Send send, BiConsumer<String, String> properties) {
                if (send.message().flag() == 1) {
                    properties.accept("name", "a\u0002UNIQ_KEY\u0001b");
                }
                properties.accept("good", "value");
                return (stored, failure) -> {
                    throw new IllegalStateException("sending");
                };
            }

            @Override
            public Consuming consuming(Consumption consumption) {
                throw new IllegalStateException("consuming");
            }
        };
        try (Producer producer = producer(broken)) {
            producer.send(new Message(TOPIC, new byte[3]));
            SendResult second = producer.send(new Message(TOPIC, new byte[3]).withFlag(1));
            List<StoredMessage> stored = cluster.messages(TOPIC, 0);
            assertEquals("value", stored.get(0).property("good"));
            assertEquals(second.msgId(), stored.get(1).uniqueKey());
        }
        consume(broken, 2);
    }
}
