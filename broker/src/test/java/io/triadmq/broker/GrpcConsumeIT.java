package io.triadmq.broker;

import static io.triadmq.broker.GrpcConsumer.attemptOf;
import static io.triadmq.broker.GrpcConsumer.bodies;
import static io.triadmq.broker.GrpcConsumer.handleOf;
import static io.triadmq.broker.GrpcConsumer.millis;
import static io.triadmq.broker.WireClient.property;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.Assignment;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.grpc.server.CallLimits;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.BodyCompression;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The calls of gRPC consumers, with access control, on a broker group of three and a second one of one node. */
final class GrpcConsumeIT {
    private static TestCluster cluster;

    private String topic;
    private String group;

    /** Connected to a follower of the first broker group. */
    private GrpcConsumer consumer;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 3, RootClient.SECURE);
        GrpcGroups.add(cluster, 1, RootClient.SECURE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        topic = test.getTestMethod().orElseThrow().getName();
        group = "G-" + topic;
        RootClient.createTopic(cluster.group(0), topic, 2, "");
        consumer = consumerAt(cluster.group(0).follower());
    }

    private GrpcConsumer consumerAt(int node) {
        return new GrpcConsumer(GrpcClient.of(cluster.group(0), node, RootClient.ROOT), group, topic);
    }

    private void send(int queue, String... bodies) throws Exception {
        for (String body : bodies) {
            RootClient.execute(
                    cluster.group(0), WireClient.send(topic, queue, body, property("UNIQ_KEY", "id-" + body)));
        }
    }

    private void sendCompressed(BodyCompression compression, byte[] stored) throws Exception {
        RootClient.execute(
                cluster.group(0),
                WireClient.send(topic, 0, "", "").with("f", compression.flags()).withBody(stored));
    }

    private void configureGroup(String json) throws Exception {
        RootClient.execute(
                cluster.group(0),
                Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody(("{\"groupName\":\"" + group + "\"," + json + "}").getBytes(StandardCharsets.UTF_8)));
        cluster.group(0).awaitApplied();
    }

    private void awaitPolls(int count) throws Exception {
        String leader = cluster.group(0).address(cluster.group(0).leader());
        Waits.until(count + " waiting receives", () -> {
            Command info = Command.request(RequestCode.POLLING_INFO)
                    .with("consumerGroup", group)
                    .with("topic", topic);
            return RootClient.ask(leader, info).fields().requiredInt("pollingNum") == count;
        });
    }

    private List<Message> awaitDeadLetters(int count) throws Exception {
        GrpcConsumer reader = new GrpcConsumer(consumer.client, "reader", "%DLQ%" + group);
        List<Message> found = new ArrayList<>();
        Waits.until("the dead letters", () -> {
            found.addAll(reader.receive(reader.simple()).messages());
            return found.size() >= count;
        });
        return found;
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private Code codeOf(ReceiveMessageRequest.Builder request) {
        return consumer.receive(request).status().getCode();
    }

    private ReceiveMessageRequest.Builder filtered(FilterType type, String expression) {
        return consumer.simple()
                .setFilterExpression(FilterExpression.newBuilder().setType(type).setExpression(expression));
    }

    @Test
    void expiredMessage_isLeftOut_andALiveOneHasNoStamp() throws Exception {
        for (String timeToLive : List.of("1ms", "1h")) {
            RootClient.execute(
                    cluster.group(0), WireClient.send(topic, 0, timeToLive, property("TRIAD_TTL", timeToLive)));
        }

        List<Message> found = new ArrayList<>();
        Waits.until(
                "a message",
                () -> found.addAll(consumer.receive(consumer.simple()).messages()));

        assertEquals(
                List.of(Map.of("TRIAD_TTL", "1h")),
                found.stream().map(Message::getUserPropertiesMap).toList());
    }

    @Test
    void remotingMessage_arrivesWithIdKeysPropertiesAndBody() throws Exception {
        String properties = property("UNIQ_KEY", "ID-1")
                + property("TAGS", "paid")
                + property("KEYS", "k1 k2")
                + property("région", "Zürich");
        RootClient.execute(cluster.group(0), WireClient.send(topic, 1, "abc", properties));

        Message message = consumer.await(1, consumer.simple()).get(0);

        SystemProperties system = message.getSystemProperties();
        assertEquals(topic, message.getTopic().getName());
        assertEquals("abc", message.getBody().toStringUtf8());
        assertEquals(Map.of("région", "Zürich"), message.getUserPropertiesMap());
        assertEquals("ID-1", system.getMessageId());
        assertEquals("paid", system.getTag());
        assertEquals(List.of("k1", "k2"), system.getKeysList());
        assertEquals("900150983CD24FB0D6963F7D28E17F72", system.getBodyDigest().getChecksum());
        assertEquals(1_700_000_000L, system.getBornTimestamp().getSeconds());
        assertEquals(1, system.getQueueId());
        assertEquals(1, system.getDeliveryAttempt());
        assertFalse(system.hasMessageGroup() || system.hasDeliveryTimestamp());
        assertEquals(Code.OK, consumer.ack(message));
        assertEquals(Code.OK, consumer.ack(message), "a repeated acknowledgement");
        assertEquals(Code.INVALID_RECEIPT_HANDLE, consumer.retryAfter(message, 0));
    }

    @Test
    void compressedBodies_arriveExpanded() throws Exception {
        String body = "0123456789".repeat(1000);
        for (BodyCompression compression : BodyCompression.values()) {
            sendCompressed(compression, compression.compress(body.getBytes(StandardCharsets.UTF_8)));
        }

        List<Message> messages = consumer.await(3, consumer.simple());

        assertEquals(List.of(body, body, body), bodies(messages));
        messages.forEach(message ->
                assertEquals(Encoding.IDENTITY, message.getSystemProperties().getBodyEncoding()));
    }

    @Test
    @Tag("system")
    void bodiesThatExpandALot_areSpreadOverResponses_andGzippedForNode() throws Exception {
        byte[] body = new byte[5 << 20];
        for (int i = 0; i < 3; i++) {
            sendCompressed(BodyCompression.ZSTD, BodyCompression.ZSTD.compress(body));
        }

        List<Message> first = consumer.await(1, consumer.simple());
        consumer.client.header("x-mq-language", "HTTP");
        Message last = consumer.await(1, consumer.simple()).get(0);

        assertEquals(
                List.of(body.length, body.length),
                first.stream().map(message -> message.getBody().size()).toList());
        assertEquals(1, attemptOf(last));
        assertEquals(Encoding.GZIP, last.getSystemProperties().getBodyEncoding());
        assertArrayEquals(body, new GZIPInputStream(last.getBody().newInput()).readAllBytes());
    }

    @Test
    void corruptBody_isReported_andBlocksItsFifoQueueUntilItIsADeadLetter() throws Exception {
        configureGroup("\"consumeMessageOrderly\":true,\"retryMaxTimes\":0");
        sendCompressed(BodyCompression.ZLIB, Arrays.copyOf(BodyCompression.ZLIB.compress(new byte[1000]), 6));
        send(0, "next");

        Status status = consumer.receive(consumer.simple().setInvisibleDuration(millis(300)))
                .status();
        Message next = consumer.await(1, consumer.simple()).get(0);

        assertEquals(Code.MESSAGE_CORRUPTED, status.getCode());
        assertTrue(status.getMessage().contains("offset 0 of queue 0"), status.getMessage());
        assertEquals("next", next.getBody().toStringUtf8());
        assertEquals(1, attemptOf(next));
    }

    @Test
    void filters_compareTagsAsText_andEvaluateSql() throws Exception {
        assertEquals("Aa".hashCode(), "BB".hashCode());
        for (String tag : List.of("Aa", "BB", "C")) {
            RootClient.execute(
                    cluster.group(0), WireClient.send(topic, 0, tag, property("TAGS", tag) + property("name", tag)));
        }

        List<Message> byTag = consumer.await(2, filtered(FilterType.TAG, "BB || C"));
        List<Message> bySql =
                consumer.await(1, filtered(FilterType.SQL, "name = 'Aa'").setGroup(GrpcClient.resource("sql")));

        assertEquals(List.of("BB", "C"), bodies(byTag));
        assertEquals(List.of("Aa"), bodies(bySql));
    }

    @Test
    void badRequests_getTheProtocolsCodes() throws Exception {
        assertEquals(Code.ILLEGAL_FILTER_EXPRESSION, codeOf(filtered(FilterType.SQL, "a = = 1")));
        assertEquals(Code.PAYLOAD_TOO_LARGE, codeOf(filtered(FilterType.TAG, "x".repeat(70_000))));
        assertEquals(Code.ILLEGAL_INVISIBLE_TIME, codeOf(consumer.simple().clearInvisibleDuration()));
        assertEquals(Code.ILLEGAL_INVISIBLE_TIME, codeOf(consumer.simple().setInvisibleDuration(millis(1L << 60))));
        assertEquals(Code.ILLEGAL_POLLING_TIME, codeOf(consumer.simple().setLongPollingTimeout(millis(-1000))));
        assertEquals(Code.BAD_REQUEST, codeOf(consumer.simple().setBatchSize(0)));
        assertEquals(Code.ILLEGAL_CONSUMER_GROUP, codeOf(consumer.simple().clearGroup()));
        assertEquals(Code.ILLEGAL_TOPIC, codeOf(consumer.simple().clearMessageQueue()));
        GrpcConsumer lost = new GrpcConsumer(consumer.client, group, "missing");
        assertEquals(Code.TOPIC_NOT_FOUND, codeOf(lost.simple()));
        assertEquals(Code.TOPIC_NOT_FOUND, lost.assignment().getStatus().getCode());
        assertEquals(Code.BAD_REQUEST, consumer.ack(List.of()).getStatus().getCode());
        assertEquals(
                Code.INVALID_RECEIPT_HANDLE,
                consumer.ack(List.of("0 1 2 3")).getStatus().getCode());
        assertEquals(Code.INVALID_RECEIPT_HANDLE, consumer.moveToDeadLetters("t1:-1:0:0:0:broker-a"));
        ChangeInvisibleDurationResponse refused = consumer.change("foreign", 1, false);
        assertEquals(Code.INVALID_RECEIPT_HANDLE, refused.getStatus().getCode());
        assertEquals("foreign", refused.getReceiptHandle());
        configureGroup("\"consumeEnable\":false");
        assertEquals(Code.FORBIDDEN, codeOf(consumer.simple()));
    }

    @Test
    void poll_endsEmpty_orWithTheFirstMessage() throws Exception {
        assertEquals(
                List.of(),
                consumer.receive(consumer.simple().setLongPollingTimeout(millis(100)))
                        .ok());

        var poll = consumer.start(consumer.simple().setLongPollingTimeout(millis(20_000)));
        awaitPolls(1);
        send(1, "late");

        assertEquals(List.of("late"), bodies(get(poll).ok()));
    }

    @Test
    void cancelledPoll_stopsWaiting_andTakesNothing() throws Exception {
        var poll = consumer.start(consumer.simple().setLongPollingTimeout(millis(20_000)));
        awaitPolls(1);

        poll.cancel(false);
        awaitPolls(0);
        send(0, "m");

        assertEquals(1, attemptOf(consumer.await(1, consumer.simple()).get(0)));
    }

    @Test
    @Tag("system")
    void responseThatIsCancelledHalfway_releasesItsMessages() throws Exception {
        // Larger than the client's flow-control window, so the broker cannot finish the response.
        sendCompressed(BodyCompression.ZSTD, BodyCompression.ZSTD.compress(new byte[15 << 20]));
        var call =
                consumer.client.channel().newCall(MessagingServiceGrpc.getReceiveMessageMethod(), CallOptions.DEFAULT);
        CompletableFuture<Metadata> begun = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        begun.complete(headers);
                    }
                },
                new Metadata());
        call.sendMessage(consumer.simple().build());
        call.halfClose();
        get(begun);

        call.cancel("the test cancels the receive", null);

        assertEquals(1, attemptOf(consumer.await(1, consumer.simple()).get(0)));
    }

    @Test
    @Tag("system")
    void clientThatStopsReading_getsNoMessagesBeyondItsLimit() throws Exception {
        int bodyBytes = 15 << 20;
        long limit = CallLimits.of(4 << 20, Runtime.getRuntime().maxMemory()).unsentBytesPerConnection();
        int receives = (int) (limit / bodyBytes) + 3;
        List<ClientCall<?, ?>> unread = new ArrayList<>();
        for (int i = 0; i < receives; i++) {
            var call = consumer.client
                    .channel()
                    .newCall(MessagingServiceGrpc.getReceiveMessageMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(consumer.simple()
                    .setBatchSize(1)
                    .setLongPollingTimeout(millis(20_000))
                    .build());
            call.halfClose();
            unread.add(call);
        }
        awaitPolls(receives);
        byte[] stored = BodyCompression.ZSTD.compress(new byte[bodyBytes]);
        for (int i = 0; i < receives; i++) {
            sendCompressed(BodyCompression.ZSTD, stored);
        }
        awaitPolls(0);

        GrpcConsumer other = consumerAt(cluster.group(0).leader());
        assertEquals(1, attemptOf(other.await(1, other.simple().setBatchSize(1)).get(0)));
        String node = cluster.group(0).address(cluster.group(0).follower());
        Waits.until("a condition for the refused receives", () -> {
            var unused = consumer.start(consumer.simple());
            return NodeStatus.fromJson(RootClient.ask(node, Command.request(TriadCode.NODE_STATUS))
                            .body())
                    .conditions()
                    .stream()
                    .anyMatch(condition -> condition.kind().equals("receive-limit"));
        });
        unread.forEach(call -> call.cancel("the test is over", null));
    }

    @Test
    void failedMessage_comesAgain_andBecomesADeadLetterAfterTheGroupsRetries() throws Exception {
        configureGroup("\"retryMaxTimes\":1");
        send(0, "m");
        Message first = consumer.await(1, consumer.push()).get(0);
        assertEquals(
                Code.OK, consumer.change(handleOf(first), 0, true).getStatus().getCode());
        Message uncounted = consumer.await(1, consumer.push()).get(0);
        assertEquals(Code.OK, consumer.retryAfter(uncounted, 0));
        Message second = consumer.await(1, consumer.push()).get(0);
        assertEquals(List.of(1, 1, 2), List.of(attemptOf(first), attemptOf(uncounted), attemptOf(second)));
        assertEquals(Code.INVALID_RECEIPT_HANDLE, consumer.ack(first));
        assertEquals(Code.OK, consumer.retryAfter(second, 0));

        var poll = consumer.start(consumer.push().setLongPollingTimeout(millis(20_000)));
        Message dead = awaitDeadLetters(1).get(0);

        poll.cancel(false);
        assertEquals("id-m", dead.getSystemProperties().getMessageId());
        assertEquals(topic, dead.getSystemProperties().getDeadLetterQueue().getTopic());
        assertEquals("%DLQ%" + group, dead.getTopic().getName());
    }

    @Test
    void fifoGroup_getsNothingMoreOfAQueue_untilItsMessagesAreFinished() throws Exception {
        configureGroup("\"consumeMessageOrderly\":true");
        send(0, "a", "b", "c");
        send(1, "other");
        GrpcConsumer second = consumerAt(cluster.group(0).leader());

        List<Message> lost = consumer.await(2, consumer.push().setBatchSize(2).setAttemptId("one"));
        List<Message> repeated = consumer.await(2, consumer.push().setAttemptId("one"));
        assertEquals(List.of("a", "b"), bodies(lost));
        assertEquals(List.of("a", "b"), bodies(repeated));
        assertEquals(1, attemptOf(repeated.get(0)));
        assertEquals(List.of("other"), bodies(second.await(1, second.simple())));
        assertEquals(Code.OK, consumer.ack(repeated.get(0)));
        assertEquals(
                List.of(), second.receive(second.push().setAttemptId("two")).ok());

        assertEquals(Code.OK, consumer.moveToDeadLetters(handleOf(repeated.get(1))));
        assertEquals(Code.OK, consumer.moveToDeadLetters(handleOf(repeated.get(1))), "a repeated call");

        assertEquals(List.of("c"), bodies(second.await(1, second.push().setAttemptId("two"))));
        assertEquals(List.of("b"), bodies(awaitDeadLetters(1)));
    }

    @Test
    void consumerThatLeaves_hasItsPollAnswered_andGivesItsMessagesBack() throws Exception {
        send(0, "m");
        consumer.await(1, consumer.push());
        var poll = consumer.start(consumer.push().setLongPollingTimeout(millis(20_000)));
        awaitPolls(1);

        consumer.client.terminate();

        assertEquals(List.of(), get(poll).ok());
        GrpcConsumer next = consumerAt(cluster.group(0).leader());
        // A lease that runs out would count as an attempt.
        assertEquals(1, attemptOf(next.await(1, next.simple()).get(0)));
    }

    @Test
    void severalBrokerGroups_areAssigned_polled_andAcknowledgedThroughOneNode() throws Exception {
        RootClient.createTopic(cluster.group(1), topic, 2, "");
        Waits.until("both broker groups", () -> consumer.assignment().getAssignmentsCount() == 2);
        assertEquals(List.of("broker-a/-1", "broker-b/-1"), assigned());
        // A receive leaves out another broker group that answers slowly, as it may on its first call.
        var atB = consumer.simple();
        atB.getMessageQueueBuilder().getBrokerBuilder().setName("broker-b");
        assertEquals(List.of(), consumer.receive(atB).ok());
        var poll = consumer.start(consumer.simple().setLongPollingTimeout(millis(20_000)));

        RootClient.execute(cluster.group(1), WireClient.send(topic, 1, "b", ""));
        Message fromB = get(poll).ok().get(0);
        send(0, "a");
        Message fromA = consumer.await(1, consumer.simple()).get(0);
        AckMessageResponse acks = consumer.ack(List.of(handleOf(fromB), "foreign", handleOf(fromA)));

        assertEquals(List.of("b", "a"), bodies(List.of(fromB, fromA)));
        assertEquals(Code.MULTIPLE_RESULTS, acks.getStatus().getCode());
        assertEquals(
                List.of(Code.OK, Code.INVALID_RECEIPT_HANDLE, Code.OK),
                acks.getEntriesList().stream()
                        .map(entry -> entry.getStatus().getCode())
                        .toList());
        assertEquals(Code.INVALID_RECEIPT_HANDLE, consumer.retryAfter(fromB, 0));
        configureGroup("\"consumeMessageOrderly\":true");
        assertEquals(List.of("broker-a/0", "broker-a/1", "broker-b/0", "broker-b/1"), assigned());
    }

    private List<String> assigned() {
        return consumer.assignment().getAssignmentsList().stream()
                .map(Assignment::getMessageQueue)
                .map(queue -> queue.getBroker().getName() + "/" + queue.getId())
                .toList();
    }

    @Test
    void everyCall_needsSubOnGroupAndTopic() throws Exception {
        AclInfo.Entry onGroup = RootClient.allow("Group:" + group, "Sub");
        AclInfo.Entry onTopic = RootClient.allow("Topic:" + topic, "Sub");
        RootClient.createUser(cluster.group(0), "both", onGroup, onTopic);
        RootClient.createUser(cluster.group(0), "groupOnly", onGroup);
        RootClient.createUser(cluster.group(0), "topicOnly", onTopic);
        send(0, "m");
        int follower = cluster.group(0).follower();
        GrpcConsumer allowed = new GrpcConsumer(GrpcClient.of(cluster.group(0), follower, "both"), group, topic);
        Message message = allowed.await(1, allowed.simple()).get(0);

        for (String user : List.of("groupOnly", "topicOnly")) {
            GrpcConsumer denied = new GrpcConsumer(GrpcClient.of(cluster.group(0), follower, user), group, topic);
            assertEquals(Code.UNAUTHORIZED, denied.assignment().getStatus().getCode());
            assertEquals(
                    Code.UNAUTHORIZED, denied.receive(denied.simple()).status().getCode());
            assertEquals(Code.UNAUTHORIZED, denied.ack(message));
            assertEquals(Code.UNAUTHORIZED, denied.retryAfter(message, 0));
            assertEquals(Code.UNAUTHORIZED, denied.moveToDeadLetters(handleOf(message)));
        }
        assertEquals(Code.OK, allowed.ack(message));
    }

    @Test
    void quota_slowsAConsumerDown() throws Exception {
        RootClient.execute(cluster.group(0), WireClient.send(topic, 0, "x".repeat(10_000), ""));
        RootClient.execute(
                cluster.group(0),
                Command.request(TriadCode.PUT_QUOTA)
                        .withBody(Quota.ofTopic(topic).withConsumeBytes(1).toJson()));

        consumer.await(1, consumer.simple());

        assertEquals(Code.TOO_MANY_REQUESTS, codeOf(consumer.simple()));
    }

    @Test
    void brokerThatServesNoReads_refusesReceives() throws Exception {
        int follower = cluster.group(0).follower();
        GrpcConsumer there = consumerAt(follower);
        setPermission(follower, 2);
        try {
            assertEquals(Code.FORBIDDEN, there.receive(there.simple()).status().getCode());
        } finally {
            setPermission(follower, 6);
        }
    }

    private static void setPermission(int node, int permission) {
        WireClient.ok(RootClient.ask(
                cluster.group(0).address(node),
                Command.request(RequestCode.UPDATE_BROKER_CONFIG)
                        .withBody(("brokerPermission=" + permission).getBytes(StandardCharsets.UTF_8))));
    }
}
