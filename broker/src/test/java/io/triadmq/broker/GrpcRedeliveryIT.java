package io.triadmq.broker;

import static io.triadmq.broker.GrpcConsumer.attemptOf;
import static io.triadmq.broker.GrpcConsumer.bodies;
import static io.triadmq.broker.GrpcConsumer.millis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.PropertyName;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Which leased messages come again, and what the broker reports about them. */
@Tag("system")
final class GrpcRedeliveryIT {
    private static TestCluster cluster;

    /** Of the topic and of the consumer group. */
    private String name;

    private GrpcConsumer consumer;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 1, Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        RootClient.createTopic(cluster, name, 2);
        consumer = connect();
    }

    private GrpcConsumer connect() {
        return new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), name, name);
    }

    private void orderly(int retries) throws Exception {
        String json = "{'groupName':'" + name + "','consumeMessageOrderly':true,'retryMaxTimes':" + retries + "}";
        putGroup(json);
    }

    private void orderPerKey() throws Exception {
        putGroup("{'groupName':'" + name + "','attributes':{'+order.per.key':'true'}}");
    }

    private void putGroup(String json) throws Exception {
        RootClient.execute(
                cluster.group(0),
                Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody(json.getBytes(StandardCharsets.UTF_8)));
    }

    /** A body's first letter is its message group. */
    private void send(int queue, String... bodies) throws Exception {
        for (String body : bodies) {
            RootClient.execute(
                    cluster.group(0),
                    WireClient.send(
                            name, queue, body, WireClient.property(PropertyName.SHARDING_KEY, body.substring(0, 1))));
        }
    }

    private List<Message> next() throws Exception {
        return consumer.await(1, consumer.simple());
    }

    private void acknowledge(List<Message> messages) {
        messages.forEach(message -> assertEquals(Code.OK, consumer.ack(message)));
    }

    private void fail(List<Message> messages) {
        messages.forEach(message -> assertEquals(Code.OK, consumer.retryAfter(message, 0)));
    }

    @Test
    void repeatedAttempt_getsTheUnorderedMessagesOfItsLostResponse_andNoOthers() throws Exception {
        send(0, "a0", "a1");
        List<Message> lost = consumer.await(2, consumer.push().setAttemptId("lost"));
        send(0, "b0");
        GrpcConsumer other = connect();
        List<Message> ofOther = other.await(1, other.push().setAttemptId("other"));

        List<Message> repeated = consumer.receive(
                        consumer.push().setAttemptId("lost").setLongPollingTimeout(GrpcConsumer.millis(1_000)))
                .ok();

        assertEquals(bodies(lost), bodies(repeated));
        assertEquals(1, attemptOf(repeated.get(0)));
        assertEquals(Code.OK, other.ack(ofOther.get(0)));
        fail(repeated);
        assertEquals(2, attemptOf(next().get(0)));
    }

    @Test
    void failedFifoMessage_comesAgainWithTheRestOfItsMessageGroup() throws Exception {
        orderly(16);
        send(0, "a0", "a1", "b0", "a2");
        List<Message> first = next();

        acknowledge(first.subList(1, 4));
        fail(first.subList(0, 1));

        assertEquals(List.of("a0", "a1", "a2"), bodies(next()));
    }

    @Test
    void fifoConsumerThatStopsAtAFailure_losesOnlyThatMessageToTheDeadLetters() throws Exception {
        orderly(1);
        send(0, "a0", "a1", "b0");
        fail(next());
        List<Message> second = next();
        assertEquals(
                List.of(2, 1, 1), second.stream().map(GrpcConsumer::attemptOf).toList());
        fail(second);

        List<Message> rest = next();

        assertEquals(List.of("a1", "b0"), bodies(rest));
        assertEquals(1, attemptOf(rest.get(0)));
        GrpcConsumer dead = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), "reader", "%DLQ%" + name);
        assertEquals(List.of("a0"), bodies(dead.await(1, dead.simple())));
    }

    @Test
    void orderPerKey_survivesOtherChanges_andAKeyGoesOnAfterItsDeadLetter() throws Exception {
        orderPerKey();
        orderly(0);
        send(0, "a0", "a1", "b0", "b1");
        List<Message> first = next();
        assertEquals(List.of("a0", "b0"), bodies(first));
        acknowledge(first.subList(1, 2));
        assertEquals(List.of("b1"), bodies(next()));

        fail(first.subList(0, 1));
        Message second = next().get(0);
        assertEquals(List.of("a1"), bodies(List.of(second)));
        assertEquals(1, attemptOf(second));
        GrpcConsumer dead = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), "reader", "%DLQ%" + name);
        assertEquals(List.of("a0"), bodies(dead.await(1, dead.simple())));
    }

    @Test
    void pushConsumerWithOrderPerKey_getsEachKeyInItsOwnResponse() throws Exception {
        orderPerKey();
        send(0, "a0", "a1", "b0");
        var request = consumer.push();
        request.getMessageQueueBuilder().setId(0);

        assertEquals(List.of("a0"), bodies(consumer.await(1, request.setAttemptId("1"))));
        request.getMessageQueueBuilder().setId(1 << 24); // another assigned id of queue 0
        assertEquals(List.of("b0"), bodies(consumer.await(1, request.setAttemptId("2"))));
    }

    @Test
    void fifoResponse_holdsMessagesOfOneQueue() throws Exception {
        orderly(0);
        send(0, "a0");
        send(1, "b0");

        assertEquals(1, next().size());
        assertEquals(1, next().size());
    }

    @Test
    void fifoConsumerThatLeaves_keepsItsQueueForOneLease() throws Exception {
        orderly(0);
        send(0, "a0", "a1");
        GrpcConsumer leaving = connect();
        long leased = System.nanoTime();
        leaving.await(2, leaving.push().setInvisibleDuration(millis(3_000)));

        leaving.client.terminate();

        assertEquals(List.of("a0", "a1"), bodies(next()));
        assertTrue(System.nanoTime() - leased > 2_500_000_000L, "the listener may still have run");
    }

    @Test
    void responseOnABrokenConnection_comesAgain_althoughTheClientReconnects() throws Exception {
        send(0, "m");
        GrpcConsumer cut = connect();
        cut.client.telemetry(cut.client.consumerSettings(name, name, "*")).next();
        cut.await(1, cut.push().setInvisibleDuration(millis(1_000)));

        cut.client.close();
        consumer.client.header("x-mq-client-id", cut.client.clientId());
        consumer.client
                .telemetry(consumer.client.consumerSettings(name, name, "*"))
                .next();

        assertEquals(
                List.of("m"),
                bodies(consumer.receive(consumer.push().setLongPollingTimeout(millis(15_000)))
                        .ok()));
    }

    @Test
    void manyMessagesThatWaitForARetry_doNotHoldBackNewOnes() throws Exception {
        try (WireClient wire = new WireClient()) {
            for (int round = 0; round < 20; round++) {
                IntStream.range(0, 500)
                        .mapToObj(i -> wire.call(cluster.group(0).address(0), WireClient.send(name, 0, "bad", "")))
                        .toList()
                        .forEach(answer -> WireClient.ok(answer.join()));
            }
        }
        for (int held = 0; held < 10_000; ) {
            held += next().size();
        }

        send(0, "good");

        assertEquals(List.of("good"), bodies(consumer.receive(consumer.simple()).ok()));
    }
}
