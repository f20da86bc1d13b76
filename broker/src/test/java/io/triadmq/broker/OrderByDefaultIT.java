package io.triadmq.broker;

import static io.triadmq.broker.GrpcConsumer.bodies;
import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.Settings;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** A FIFO topic or an orderly consumer group gives order without a second setting. A body's first letter is its key. */
@Tag("system")
final class OrderByDefaultIT {
    /** More than the 16 retries of unordered delivery. */
    private static final int OUTAGE = 20;

    private static TestCluster cluster;
    private static Admin admin;

    /** Of the topic and of the consumer group. */
    private String name;

    private GrpcConsumer consumer;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 1, Map.of());
        admin = new Admin(cluster.nameServers(), Waits.TIMEOUT);
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void connect(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        consumer = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), name, name);
    }

    private void create(String messageType, GroupSpec group, String... bodies) {
        RootClient.createTopic(cluster.group(0), name, 1, "+message.type=" + messageType);
        admin.consumerGroups().put(group);
        for (String body : bodies) {
            RootClient.execute(
                    cluster.group(0),
                    WireClient.send(
                            name, 0, body, WireClient.property(PropertyName.SHARDING_KEY, body.substring(0, 1))));
        }
    }

    /** Fails on each of the next deliveries, and returns their bodies. */
    private List<String> failOn(int deliveries) throws Exception {
        List<String> seen = new ArrayList<>();
        while (seen.size() < deliveries) {
            List<Message> one = consumer.await(1, consumer.simple().setBatchSize(1));
            seen.addAll(bodies(one));
            assertEquals(Code.OK, consumer.retryAfter(one.getFirst(), 0));
        }
        return seen;
    }

    @Test
    void fifoTopic_givesAPushConsumerOneMessageOfAKeyAtATime() throws Exception {
        create("FIFO", GroupSpec.of(name), "a0", "a1", "b0", "a2");

        List<Message> first = consumer.await(2, consumer.push());

        assertEquals(List.of("a0", "b0"), bodies(first));
        assertEquals(List.of(), consumer.receive(consumer.push()).ok());
        assertEquals(Code.OK, consumer.ack(first.getFirst()));
        assertEquals(List.of("a1"), bodies(consumer.await(1, consumer.push())));
    }

    @Test
    void fifoTopic_hasNoRetryLimit() throws Exception {
        create("FIFO", GroupSpec.of(name), "a0", "a1");

        assertEquals(Collections.nCopies(OUTAGE, "a0"), failOn(OUTAGE));
    }

    @Test
    void orderlyConsumerGroup_hasNoRetryLimit() throws Exception {
        create("NORMAL", GroupSpec.of(name).withOrderly(true), "a0", "a1");

        assertEquals(Collections.nCopies(OUTAGE, "a0"), failOn(OUTAGE));
    }

    @Test
    void orderlyConsumerGroup_ordersASharedConsumerThroughAnOutage() throws Exception {
        create("NORMAL", GroupSpec.of(name).withOrderly(true), "a0", "a1", "a2");
        AtomicInteger failures = new AtomicInteger();
        List<String> applied = new CopyOnWriteArrayList<>();

        try (var _ = SharedConsumer.builder(name)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(name, "*")
                .start(message -> {
                    String body = new String(message.body(), StandardCharsets.UTF_8);
                    if (body.equals("a0") && message.reconsumeTimes() < OUTAGE) {
                        failures.incrementAndGet();
                        return SharedListener.Result.later(Duration.ofMillis(1));
                    }
                    applied.add(body);
                    return SharedListener.Result.SUCCESS;
                })) {
            until("the last message", () -> applied.contains("a2"));
        }

        assertEquals(List.of("a0", "a1", "a2"), applied);
        assertEquals(OUTAGE, failures.get());
    }

    @Test
    void chosenLimitOf16_endsOrderedRetries() throws Exception {
        create("FIFO", GroupSpec.of(name).withRetries(16), "a0", "a1");

        assertEquals(List.of("a0", "a1"), failOn(18).subList(16, 18));
    }

    @Test
    void consumerGroupThatDeclinesOrder_getsAFifoTopicInAnyOrder() throws Exception {
        create("FIFO", GroupSpec.of(name).withOrderly(false), "a0", "a1");

        assertEquals(List.of("a0", "a1"), bodies(consumer.await(2, consumer.push())));
    }

    @Test
    void fifoPushConsumer_isToldNoLimit_unlessOneIsChosen() throws Exception {
        create("NORMAL", GroupSpec.of(name).withOrderly(true));
        assertEquals(Integer.MAX_VALUE, startSession().getBackoffPolicy().getMaxAttempts());

        admin.consumerGroups().change(name, group -> group.withRetries(16));
        assertEquals(17, startSession().getBackoffPolicy().getMaxAttempts());
    }

    @Test
    void pushConsumerThatStartedBeforeItsConsumerGroupWasOrderly_getsSingleMessages() throws Exception {
        create("NORMAL", GroupSpec.of(name), "a0", "a1");
        assertFalse(startSession().getSubscription().getFifo());

        admin.consumerGroups().change(name, group -> group.withOrderly(true));

        assertEquals(List.of("a0"), bodies(consumer.await(1, consumer.push())));
        assertEquals(List.of(), consumer.receive(consumer.push()).ok());
    }

    private Settings startSession() throws Exception {
        return consumer.client
                .telemetry(consumer.client.consumerSettings(name, name, "*"))
                .next()
                .getSettings();
    }

    @Test
    void normalTopic_isDeliveredInAnyOrder() throws Exception {
        create("NORMAL", GroupSpec.of(name), "a0", "a1");

        assertEquals(List.of("a0", "a1"), bodies(consumer.await(2, consumer.push())));
    }

    /** A body that starts with a dash has no message group. */
    private void createWithoutType(String... bodies) {
        admin.putTopic(TopicSpec.of(name, 1));
        admin.consumerGroups().put(GroupSpec.of(name));
        sendThroughGrpc(bodies);
    }

    private void sendThroughGrpc(String... bodies) {
        for (String body : bodies) {
            String messageGroup = body.substring(0, 1);
            GrpcSends.sendOk(
                    consumer.client,
                    messageGroup.equals("-")
                            ? GrpcSends.message(name, body)
                            : GrpcSends.message(name, body, fields -> fields.setMessageGroup(messageGroup)));
        }
    }

    @Test
    void topicWithoutAType_ordersEachMessageGroup_andNoOtherMessage() throws Exception {
        createWithoutType("a0", "-0", "a1", "b0", "-1");

        List<Message> first = consumer.await(4, consumer.push());

        assertEquals(List.of("a0", "-0", "b0", "-1"), bodies(first));
        assertEquals(List.of(), consumer.receive(consumer.push()).ok());
        assertEquals(Code.OK, consumer.ack(first.getFirst()));
        assertEquals(List.of("a1"), bodies(consumer.await(1, consumer.push())));
    }

    @Test
    void topicWithoutAType_retriesAMessageGroupWithoutLimit() throws Exception {
        createWithoutType("a0", "a1");

        assertEquals(Collections.nCopies(OUTAGE, "a0"), failOn(OUTAGE));
    }

    @Test
    void messageWithoutAMessageGroup_becomesADeadLetter_besideMessageGroups() throws Exception {
        createWithoutType("a0", "-0");
        assertEquals(
                Code.OK,
                consumer.ack(
                        consumer.await(1, consumer.simple().setBatchSize(1)).getFirst()));

        assertEquals(Collections.nCopies(17, "-0"), failOn(17));

        until("the dead letter", () -> {
            assertEquals(List.of(), consumer.receive(consumer.simple()).ok());
            return admin.topic(SystemTopic.deadLetterTopic(name)).isPresent();
        });
    }

    @Test
    void firstMessageGroup_doesNotWaitForAnEarlierMessageInFlight() throws Exception {
        createWithoutType("-0");
        Message held = consumer.await(1, consumer.push()).getFirst();

        sendThroughGrpc("a0", "a1", "-1");

        assertEquals(List.of("a0", "-1"), bodies(consumer.await(2, consumer.push())));
        assertEquals(Code.OK, consumer.ack(held));
    }

    @Test
    void rocketMqPopConsumer_thatFailsOnAMessage_leavesADeadLetter() {
        create("NORMAL", GroupSpec.of(name), "a0");
        AtomicInteger deliveries = new AtomicInteger();

        until("the dead letter", () -> {
            deliveries.addAndGet(popAndFail().size());
            return admin.topic(SystemTopic.deadLetterTopic(name)).isPresent();
        });

        assertEquals(17, deliveries.get());
    }

    @Test
    void rocketMqPopConsumer_keepsTheOrderOfAFifoTopicThroughAnOutage() {
        create("FIFO", GroupSpec.of(name), "a0", "a1");
        List<String> seen = new ArrayList<>();

        until("the retries", () -> {
            seen.addAll(popAndFail());
            return seen.size() >= OUTAGE;
        });

        assertEquals(Collections.nCopies(OUTAGE, "a0"), seen);
    }

    /** Pops as RocketMQ's push consumer does, and lets the lease end. That client acknowledges a failure at a count of 16. */
    private List<String> popAndFail() {
        Command answer = RootClient.ask(
                cluster.group(0).address(0),
                Command.request(RequestCode.POP_MESSAGE)
                        .with("consumerGroup", name)
                        .with("topic", name)
                        .with("queueId", -1)
                        .with("maxMsgNums", 32)
                        .with("invisibleTime", 1)
                        .with("pollTime", 100));
        if (answer.code() != ResponseCode.SUCCESS) {
            return List.of();
        }
        int count = MessageRecord.reconsumeTimes(Objects.requireNonNull(answer.body()), 0);
        assertTrue(count < 16, "the client would drop a message with the count " + count);
        return WireClient.bodies(answer);
    }

    @Test
    void concurrentListenerOfAFifoTopic_isNamed_untilItIsOrderly() {
        create("FIFO", GroupSpec.of(name), "a0");
        PushConsumerBuilder builder = PushConsumer.builder(name)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(name, "*");

        try (var _ = builder.start((ConcurrentListener) messages -> ConcurrentListener.Result.RETRY_LATER)) {
            until("the condition", this::isNamedAsUnordered);
        }

        create("FIFO", GroupSpec.of(name), "b0");
        AtomicInteger calls = new AtomicInteger();
        try (var _ = builder.startOrderly(messages -> {
            calls.incrementAndGet();
            return OrderlyListener.Result.SUCCESS;
        })) {
            until("a call", () -> calls.get() > 0);
            until("the end of the condition", () -> !isNamedAsUnordered());
        }
    }

    private boolean isNamedAsUnordered() {
        return cluster.group(0).broker(0).status().conditions().stream()
                .anyMatch(condition -> "unordered-consumer".equals(condition.kind())
                        && condition.problem().contains(name));
    }
}
