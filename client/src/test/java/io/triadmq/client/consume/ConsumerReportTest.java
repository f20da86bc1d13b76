package io.triadmq.client.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.testing.FakeCluster;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumeMessageDirectlyResult;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.json.JsonMappers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Tests how each kind of consumer answers the admin requests that a broker relays to it. */
@Timeout(60)
final class ConsumerReportTest {
    private static final String TOPIC = "orders";
    private static final MessageQueue QUEUE = new MessageQueue(TOPIC, FakeCluster.GROUP, 0);

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new FakeCluster(1);
        cluster.createTopic(TOPIC, 1);
        try (Producer producer = Producer.builder("p")
                .sendTimeout(Duration.ofSeconds(20))
                .nameServers(cluster.nameServers())
                .build()) {
            for (int i = 0; i < 3; i++) {
                producer.send(new Message(TOPIC, new byte[] {(byte) i}));
            }
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private <B extends MemberBuilder<B>> B subscribed(MemberBuilder<B> builder) {
        return builder.nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(TOPIC, "*");
    }

    private ConsumerRunningInfo runningInfo(String clientId) {
        await(() -> cluster.node(0).knows(clientId));
        Command answer = cluster.node(0)
                .ask(
                        clientId,
                        Command.request(RequestCode.GET_CONSUMER_RUNNING_INFO).with("jstackEnable", "true"));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        ConsumerRunningInfo info = BodyCodec.decode(answer.body(), ConsumerRunningInfo.class);
        assertTrue(info.subscriptionSet().stream().map(SubscriptionData::topic).anyMatch(TOPIC::equals));
        assertTrue(String.valueOf(info.jstack()).contains("ConsumerReport"), info.jstack());
        return info;
    }

    private static JsonNode state(Map<io.triadmq.protocol.body.MessageQueue, Object> queues) {
        return JsonMappers.tree(queues.get(new io.triadmq.protocol.body.MessageQueue(TOPIC, FakeCluster.GROUP, 0)));
    }

    private static void assertType(String expected, ConsumerRunningInfo info) {
        assertEquals(expected, info.properties().get("PROP_CONSUME_TYPE"));
    }

    /** Makes the consumer process the second message directly, and returns the result. */
    private String tryMessage(String clientId) {
        Command answer = cluster.node(0)
                .ask(
                        clientId,
                        Command.request(RequestCode.CONSUME_MESSAGE_DIRECTLY)
                                .with("brokerName", FakeCluster.GROUP)
                                .withBody(cluster.record(TOPIC, 0, 1)));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return BodyCodec.decode(answer.body(), ConsumeMessageDirectlyResult.class)
                .consumeResult();
    }

    private static int number(ReceivedMessage message) {
        return message.body()[0];
    }

    @Test
    void pushConsumer_tellsHowFarItIs_andTriesAMessage() {
        CountDownLatch end = new CountDownLatch(1);
        ConcurrentListener stuckAtTheLast = messages -> {
            if (number(messages.get(0)) == 2) {
                end.await();
            }
            return ConcurrentListener.Result.SUCCESS;
        };
        try (PushConsumer consumer = subscribed(PushConsumer.builder("g"))
                .saveInterval(Duration.ofMillis(20))
                .start(stuckAtTheLast)) {
            await(() -> cluster.savedOffset("g", TOPIC, 0) == 2);
            await(() -> state(runningInfo(consumer.clientId()).mqTable())
                            .get("commitOffset")
                            .longValue()
                    == 2);
            ConsumerRunningInfo info = runningInfo(consumer.clientId());
            assertType("CONSUME_PASSIVELY", info);
            assertEquals(1, state(info.mqTable()).get("cachedMsgCount").intValue());
            assertEquals("CR_SUCCESS", tryMessage(consumer.clientId()));
            end.countDown();
        }
    }

    @Test
    void listenerThatDoesNotConsume_saysSo() {
        ConcurrentListener later =
                messages -> number(messages.get(0)) == 1 ? ConcurrentListener.Result.RETRY_LATER : null;
        try (PushConsumer consumer = subscribed(PushConsumer.builder("a")).start(later)) {
            await(() -> cluster.node(0).knows(consumer.clientId()));
            assertEquals("CR_LATER", tryMessage(consumer.clientId()));
        }
        OrderlyListener failing = messages -> {
            throw new IllegalStateException("as told");
        };
        try (PushConsumer consumer = subscribed(PushConsumer.builder("b")).start(failing)) {
            await(() -> cluster.node(0).knows(consumer.clientId()));
            assertEquals("CR_THROW_EXCEPTION", tryMessage(consumer.clientId()));
        }
    }

    @Test
    void sharedConsumer_tellsWhatItHolds_andTriesAMessage() {
        CountDownLatch end = new CountDownLatch(1);
        SharedListener stuckAtTheLast = message -> {
            if (number(message) == 2) {
                end.await();
            }
            return SharedListener.Result.SUCCESS;
        };
        try (SharedConsumer consumer = subscribed(SharedConsumer.builder("g")).start(stuckAtTheLast)) {
            await(() -> {
                JsonNode state = state(runningInfo(consumer.clientId()).mqPopTable());
                return state.path("waitAckCount").asInt() == 1;
            });
            assertType("CONSUME_POP", runningInfo(consumer.clientId()));
            assertEquals("CR_SUCCESS", tryMessage(consumer.clientId()));
            end.countDown();
        }
    }

    @Test
    void pullConsumer_tellsWhatIsSaved() {
        try (PullConsumer consumer = subscribed(PullConsumer.builder("g")).build()) {
            await(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commit(Map.of(QUEUE, 1L));
            ConsumerRunningInfo info = runningInfo(consumer.clientId());
            assertType("CONSUME_ACTIVELY", info);
            assertEquals(1, state(info.mqTable()).get("commitOffset").intValue());
        }
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) { // bounded by the test's timeout
            LockSupport.parkNanos(1_000_000);
        }
    }
}
