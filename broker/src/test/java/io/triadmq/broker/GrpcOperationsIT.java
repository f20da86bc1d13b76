package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumeStats;
import io.triadmq.protocol.catalog.TrashParts;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Retry topics, deletions and pauses under gRPC consumers. Each test has a consumer group that reads two topics. */
@Tag("system")
final class GrpcOperationsIT {
    private static TestCluster cluster;

    private String group;
    private GrpcConsumer orders;
    private GrpcConsumer refunds;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 1, Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createTopics(TestInfo test) throws Exception {
        group = test.getTestMethod().orElseThrow().getName();
        RootClient.createTopic(cluster, group + "Orders", 1);
        RootClient.createTopic(cluster, group + "Refunds", 1);
        orders = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), group, group + "Orders");
        refunds = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), group, group + "Refunds");
    }

    private void resend(String topic, String... bodies) throws Exception {
        for (String body : bodies) {
            RootClient.execute(
                    cluster.group(0),
                    WireClient.send("%RETRY%" + group, 0, body, WireClient.property("RETRY_TOPIC", group + topic)));
        }
    }

    private void configureGroup(String json) throws Exception {
        RootClient.execute(
                cluster.group(0),
                Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody(("{\"groupName\":\"" + group + "\"," + json + "}").getBytes(StandardCharsets.UTF_8)));
    }

    private static List<Message> expect(GrpcConsumer consumer, String... bodies) {
        List<Message> got = consumer.receive(
                        consumer.simple().setLongPollingTimeout(GrpcConsumer.millis(bodies.length == 0 ? 0 : 5_000)))
                .ok();
        assertEquals(List.of(bodies), GrpcConsumer.bodies(got));
        return got;
    }

    private CompletableFuture<GrpcConsumer.Received> waitingReceive() throws Exception {
        var waiting = orders.start(orders.push().setLongPollingTimeout(GrpcConsumer.millis(5_000)));
        Waits.until("the long poll", () -> {
            Command info = Command.request(RequestCode.POLLING_INFO)
                    .with("consumerGroup", group)
                    .with("topic", group + "Orders");
            return waiting.isDone()
                    || RootClient.ask(cluster.group(0).address(0), info)
                                    .fields()
                                    .requiredInt("pollingNum")
                            == 1;
        });
        return waiting;
    }

    private void deleteOrders() throws Exception {
        RootClient.execute(
                cluster.group(0),
                Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", group + "Orders"));
    }

    @Test
    void retries_reachTheReceivesOfTheirOwnTopic_pastThoseOfAnother() throws Exception {
        for (int i = 0; i < 150; i++) {
            resend("Unread", "unread");
        }
        resend("Refunds", "r1");
        resend("Orders", "o1", "o2");

        for (Message message : expect(orders, "o1", "o2")) {
            assertEquals(group + "Orders", message.getTopic().getName());
            assertEquals(1, GrpcConsumer.attemptOf(message));
            assertEquals(Code.OK, orders.ack(message));
        }
        expect(orders);
        expect(refunds, "r1");
    }

    @Test
    void retryThatFailsAgain_hasAllAttempts_andBecomesADeadLetter() throws Exception {
        configureGroup("\"retryMaxTimes\":1");
        resend("Orders", "o1");

        assertEquals(Code.OK, orders.retryAfter(expect(orders, "o1").get(0), 0));
        expect(refunds);
        Message second = expect(orders, "o1").get(0);
        assertEquals(2, GrpcConsumer.attemptOf(second));
        assertEquals(Code.OK, orders.moveToDeadLetters(GrpcConsumer.handleOf(second)));

        expect(new GrpcConsumer(orders.client, "reader", "%DLQ%" + group), "o1");
        expect(orders);
    }

    @Test
    void fifoGroup_getsTheRetriesOfEachTopicInOrder() throws Exception {
        configureGroup("\"consumeMessageOrderly\":true");
        resend("Refunds", "r1");
        resend("Orders", "o1");
        Message first = expect(orders, "o1").get(0);
        resend("Orders", "o2");

        expect(orders);
        expect(refunds, "r1");
        assertEquals(Code.OK, orders.ack(first));
        expect(orders, "o2");
    }

    @Test
    void staleHandleOfARetry_doesNotFailTheOtherEntriesOfAnAck() throws Exception {
        resend("Orders", "retry");
        RootClient.execute(cluster.group(0), WireClient.send(group + "Orders", 0, "plain", ""));
        List<Message> both = orders.await(2, orders.simple());
        int retry = GrpcConsumer.bodies(both).indexOf("retry");
        orders.retryAfter(both.get(retry), 0);
        expect(orders, "retry");

        var response = orders.ack(both.stream().map(GrpcConsumer::handleOf).toList());

        assertEquals(
                Code.INVALID_RECEIPT_HANDLE,
                response.getEntries(retry).getStatus().getCode());
        assertEquals(Code.OK, response.getEntries(1 - retry).getStatus().getCode());
    }

    @Test
    void deletionUnderAWaitingReceive_writesFewEntries() throws Exception {
        var waiting = waitingReceive();
        long before = cluster.group(0).broker(0).status().committedIndex();

        deleteOrders();

        assertEquals(List.of(), waiting.get(60, TimeUnit.SECONDS).messages());
        long entries = cluster.group(0).broker(0).status().committedIndex() - before;
        assertTrue(entries < 10, entries + " entries");
        assertEquals(
                Code.TOPIC_NOT_FOUND, orders.receive(orders.push()).status().getCode());
    }

    @Test
    void undeletedTopic_hasItsNewNameInOldMessages() throws Exception {
        expect(orders);
        RootClient.execute(cluster.group(0), WireClient.send(group + "Orders", 0, "o1", ""));
        deleteOrders();
        Command list = Command.request(ClusterCode.LIST_TRASH).with("name", group + "Orders");
        long id = BodyCodec.decode(
                        RootClient.ask(cluster.group(0).address(0), list).body(), TrashParts.class)
                .parts()
                .get(0)
                .id();
        RootClient.execute(
                cluster.group(0),
                Command.request(ClusterCode.UNDELETE)
                        .with("name", group + "Orders")
                        .with("id", id)
                        .with("as", group + "Old"));

        GrpcConsumer old = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), group, group + "Old");
        Message message = expect(old, "o1").get(0);

        assertEquals(group + "Old", message.getTopic().getName());
        assertEquals(Code.OK, old.ack(message));
    }

    @Test
    void deletedTopic_isNotCreatedByARouteQuery() throws Exception {
        deleteOrders();

        Waits.until(
                "the end of the route",
                () -> orders.client.route(group + "Orders").getStatus().getCode() == Code.TOPIC_NOT_FOUND);

        RootClient.createTopic(cluster, group + "Orders", 3);
        Waits.until("the new route", () -> orders.client.route(group + "Orders").getMessageQueuesCount() == 3);
    }

    @Test
    void pause_holdsForAReceiveThatAlreadyWaits() throws Exception {
        var waiting = waitingReceive();
        configureGroup("\"consumeEnable\":false");
        RootClient.execute(cluster.group(0), WireClient.send(group + "Orders", 0, "o1", ""));

        assertEquals(
                List.of(), GrpcConsumer.bodies(waiting.get(60, TimeUnit.SECONDS).messages()));
    }

    @Test
    void readerOfAnotherGroupsDeadLetters_getsItsRetries() throws Exception {
        RootClient.execute(cluster.group(0), WireClient.send("%DLQ%other", 0, "letter", ""));
        // Its own client, because a retry of a client's other topic ends that client's polls early.
        GrpcConsumer reader = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), group, "%DLQ%other");
        expect(reader, "letter");
        expect(orders);
        resend("Orders", "o1");
        resend("TopicOfTheOtherGroup", "resent");

        expect(reader, "resent");
        expect(orders, "o1");
    }

    @Test
    void largeBatch_has256MessagesForASimpleConsumer_and32ForAPushConsumer() {
        for (int i = 0; i < 300; i++) {
            RootClient.execute(cluster.group(0), WireClient.send(group + "Orders", 0, "m" + i, ""));
        }

        assertEquals(
                256, orders.receive(orders.simple().setBatchSize(1_000)).ok().size());
        assertEquals(32, orders.receive(orders.push().setBatchSize(1_000)).ok().size());
    }

    @Test
    void resetOfTheRetryTopic_bringsFinishedRetriesAgain() throws Exception {
        resend("Orders", "o1");
        resend("Refunds", "r1");
        assertEquals(Code.OK, orders.ack(expect(orders, "o1").get(0)));
        expect(orders);

        RootClient.execute(
                cluster.group(0),
                Command.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                        .with("group", group)
                        .with("topic", "%RETRY%" + group)
                        .with("timestamp", 0)
                        .with("isForce", "true"));

        expect(orders, "o1");
    }

    @Test
    void deletedConsumerGroup_isNotRevivedByALongPollOrALateCommit() throws Exception {
        RootClient.execute(cluster.group(0), WireClient.send(group + "Orders", 0, "consumed", ""));
        assertEquals(Code.OK, orders.ack(orders.await(1, orders.simple()).get(0)));
        var waiting = waitingReceive();

        RootClient.execute(
                cluster.group(0),
                Command.request(RequestCode.DELETE_SUBSCRIPTIONGROUP)
                        .with("groupName", group)
                        .with("cleanOffset", "true"));

        assertEquals(List.of(), GrpcConsumer.bodies(waiting.get().messages()));
        String node = cluster.group(0).address(0);
        RootClient.ask(
                node,
                Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                        .with("consumerGroup", group)
                        .with("topic", group + "Orders")
                        .with("queueId", 0)
                        .with("commitOffset", 1)
                        .with(OffsetField.SAVED_BY, "gone"));
        Command stats = RootClient.ask(
                node, Command.request(RequestCode.GET_CONSUME_STATS).with("consumerGroup", group));
        assertEquals(
                Map.of(), BodyCodec.decode(stats.body(), ConsumeStats.class).offsetTable());
    }
}
