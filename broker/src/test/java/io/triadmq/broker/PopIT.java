package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.MessageRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests POP on a broker group of 3 nodes, with the requests that a stock client sends. */
final class PopIT {
    private static final String GROUP = "G";
    private static final long LONG = 60_000;

    private static TestGroup group;
    private static WireClient client;

    private String topic;

    /** A popped message. {@code extraInfo} is its receipt handle. */
    private record Taken(String body, int queueId, long offset, int reconsumeTimes, String extraInfo) {}

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        // The ratio covers roughly 100 KB of the log. A queue that starts further back no longer counts as young.
        group = TestGroup.found(root, 3, Map.of("accessMessageInMemoryMaxRatio", "0.00001"));
        client = new WireClient();
        group.settled();
    }

    @AfterAll
    static void stop() {
        client.close();
        group.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        topic = test.getTestMethod().orElseThrow().getName();
        Waits.until(
                "the topic",
                () -> ask(Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                                        .with("topic", topic)
                                        .with("defaultTopic", "TBW102")
                                        .with("readQueueNums", 2)
                                        .with("writeQueueNums", 2)
                                        .with("perm", 6)
                                        .with("topicFilterType", "SINGLE_TAG")
                                        .with("order", "false"))
                                .code()
                        == ResponseCode.SUCCESS);
    }

    private static Command ask(Command request) {
        try {
            return client.ask(group.address(group.leader()), request);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private void sendAll(int queue, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            ok(ask(send(topic, queue, prefix + i, property("TAGS", i % 2 == 0 ? "even" : "odd"))));
        }
    }

    private Command pop(int queueId, int max, long invisibleMillis, long pollMillis) {
        return Command.request(RequestCode.POP_MESSAGE)
                .with("consumerGroup", GROUP)
                .with("topic", topic)
                .with("queueId", queueId)
                .with("maxMsgNums", max)
                .with("invisibleTime", invisibleMillis)
                .with("pollTime", pollMillis)
                .with("bornTime", 0)
                .with("initMode", 0)
                .with("expType", "TAG")
                .with("exp", "*")
                .with("order", "false");
    }

    /**
     * Decodes a POP response, builds receipt handles as a stock client does, and checks the response's list of offsets.
     */
    private static List<Taken> taken(Command answer) {
        List<Taken> messages = new ArrayList<>();
        if (answer.code() == ResponseCode.POLLING_TIMEOUT) {
            return messages;
        }
        byte[] records = Objects.requireNonNull(ok(answer).body());
        List<String> bodies = bodies(answer);
        StringBuilder offsets = new StringBuilder();
        int lastQueue = -1;
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            int queue = MessageRecord.queueId(records, at);
            long offset = MessageRecord.queueOffset(records, at);
            offsets.append(queue == lastQueue ? "," : (offsets.isEmpty() ? "" : ";") + "0 " + queue + " ")
                    .append(offset);
            lastQueue = queue;
            String extraInfo = offset + " " + answer.fields().required("popTime") + " "
                    + answer.fields().required("invisibleTime") + " "
                    + answer.fields().required("reviveQid") + " 0 " + group.name() + " " + queue + " " + offset;
            messages.add(new Taken(
                    bodies.get(messages.size()), queue, offset, MessageRecord.reconsumeTimes(records, at), extraInfo));
        }
        assertEquals(offsets.toString(), answer.fields().get("msgOffsetInfo"));
        return messages;
    }

    private Command about(int code, Taken message) {
        return Command.request(code)
                .with("consumerGroup", GROUP)
                .with("topic", topic)
                .with("queueId", message.queueId())
                .with("extraInfo", message.extraInfo())
                .with("offset", message.offset());
    }

    private void ack(Taken message) {
        ok(ask(about(RequestCode.ACK_MESSAGE, message)));
    }

    @Test
    void fourConsumersOfOneQueue_allGetSome_andNobodyTheSame() throws Exception {
        sendAll(0, "m", 200);
        TreeSet<String> all = new TreeSet<>();
        int count = 0;
        for (int round = 0; count < 200; round++) {
            assertTrue(round < 100, "took only " + count);
            List<CompletableFuture<Command>> answers = new ArrayList<>();
            for (int consumer = 0; consumer < 4; consumer++) {
                answers.add(client.call(group.address(group.leader()), pop(-1, 8, LONG, 0)));
            }
            for (CompletableFuture<Command> answer : answers) {
                List<Taken> messages = taken(answer.get(60, TimeUnit.SECONDS));
                assertTrue(!messages.isEmpty() || count + 32 > 200, "a consumer got nothing");
                count += messages.size();
                messages.forEach(message -> all.add(message.body()));
                messages.forEach(this::ack);
            }
        }
        assertEquals(200, count);
        assertEquals(200, all.size());
        assertEquals("200", savedOffset(0));
    }

    private String savedOffset(int queue) {
        return ok(ask(Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                        .with("consumerGroup", GROUP)
                        .with("topic", topic)
                        .with("queueId", queue)))
                .fields()
                .required("offset");
    }

    @Test
    void whatIsNotAcknowledgedInTime_comesAgain_andWhatIsNeverDoes() {
        sendAll(1, "m", 3);
        Command firstPop = ask(pop(-1, 32, 1_000, 0));
        List<Taken> first = taken(firstPop);
        assertEquals(List.of("m0", "m1", "m2"), first.stream().map(Taken::body).toList());
        ack(first.get(1));

        Command secondPop = ask(pop(-1, 32, LONG, 15_000));
        List<Taken> again = taken(secondPop);
        long invisible =
                secondPop.fields().requiredLong("popTime") - firstPop.fields().requiredLong("popTime");
        assertTrue(invisible >= 1_000, "delivered again after " + invisible + " ms");
        assertEquals(List.of("m0", "m2"), again.stream().map(Taken::body).toList());
        assertEquals(List.of(1, 1), again.stream().map(Taken::reconsumeTimes).toList());
        // The broker refuses an acknowledgement with an outdated handle, but accepts a duplicate of a successful one.
        assertEquals(
                ResponseCode.NO_MESSAGE,
                ask(about(RequestCode.ACK_MESSAGE, first.get(0))).code());
        ack(first.get(1));
        assertEquals("0", savedOffset(1));
        again.forEach(this::ack);
        assertEquals("3", savedOffset(1));
    }

    @Test
    void newGroupThatBeginsAtTheEnd_missesNothingOfYoungQueuesAndOfItsRetries() {
        Command atTheEnd = pop(0, 32, LONG, 0).with("initMode", 1);
        sendAll(0, "young", 3);
        assertEquals(
                List.of("young0", "young1", "young2"),
                bodies(ask(atTheEnd.copy().with("consumerGroup", "early"))));

        ok(ask(send("%RETRY%late", 0, "failed", "")));
        for (int i = 0; i < 40; i++) {
            ok(ask(send("ageing", 0, "x".repeat(100_000), "")));
        }

        Command late = atTheEnd.copy().with("consumerGroup", "late");
        assertEquals(List.of(), bodies(ask(late)));
        assertEquals(List.of("failed"), bodies(ask(late.copy().with("topic", "%RETRY%late"))));
        sendAll(0, "new", 1);
        assertEquals(List.of("new0"), bodies(ask(late)));
    }

    @Test
    void changedInvisibleTime_countsFromThenOn() {
        sendAll(0, "m", 1);
        Taken first = taken(ask(pop(0, 1, LONG, 0))).get(0);
        Command changed =
                ok(ask(about(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, first).with("invisibleTime", 300)));
        // The pop time is unchanged, so the receipt handle stays valid. Proxies compute the expiry as popTime +
        // invisibleTime.
        assertEquals(first.extraInfo().split(" ", -1)[1], changed.fields().get("popTime"));
        long popTime = changed.fields().requiredLong("popTime");
        long until = popTime + changed.fields().requiredLong("invisibleTime");
        assertTrue(until >= popTime + 300 && until < popTime + LONG, popTime + " to " + until);
        Taken second = taken(ask(pop(0, 1, LONG, 15_000))).get(0);
        assertEquals(1, second.reconsumeTimes());
        assertEquals(
                ResponseCode.NO_MESSAGE,
                ask(about(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, first).with("invisibleTime", 300))
                        .code());
        ack(second);
    }

    private static void setRetries(int retries) {
        ok(ask(Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                .withBody(("{\"groupName\":\"" + GROUP + "\",\"retryMaxTimes\":" + retries + ",\"consumeEnable\":true}")
                        .getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void tooManyTries_endInTheDeadLetters() throws Exception {
        setRetries(1);
        sendAll(0, "m", 1);
        assertEquals(0, taken(ask(pop(0, 1, 1, 15_000))).get(0).reconsumeTimes());
        assertEquals(1, taken(ask(pop(0, 1, 1, 15_000))).get(0).reconsumeTimes());
        Waits.until("the dead letter", () -> {
            assertEquals(List.of(), taken(ask(pop(0, 1, 1, 0))));
            return bodies(ask(WireClient.pull("dead", "%DLQ%" + GROUP, 0, 0, 0)))
                    .equals(List.of("m0"));
        });
        assertEquals("1", savedOffset(0));
        setRetries(16); // The other tests share the consumer group.
    }

    @Test
    void waitingConsumer_isAnsweredWhenAMessageComes_andOnlyWithWhatItWants() throws Exception {
        Command odd = pop(-1, 32, LONG, 15_000).with("exp", "odd");
        CompletableFuture<Command> waiting = client.call(group.address(group.follower()), odd);
        Waits.until("it waits", () -> !"0"
                .equals(ok(ask(Command.request(RequestCode.POLLING_INFO)
                                .with("consumerGroup", GROUP)
                                .with("topic", topic)
                                .with("queueId", 0)))
                        .fields()
                        .get("pollingNum")));
        sendAll(1, "m", 2);
        Command answer = waiting.get(60, TimeUnit.SECONDS);
        // A follower limits a long poll to 3 s, so on a slow machine the client must poll again.
        List<Taken> messages = answer.code() == ResponseCode.SUCCESS ? taken(answer) : taken(ask(odd));
        assertEquals(List.of("m1"), messages.stream().map(Taken::body).toList());
        ack(messages.get(0));
        assertEquals("2", savedOffset(1));
    }

    @Test
    void sqlExpression_choosesMessages_alsoThoseThatComeAgain() throws Exception {
        for (int i = 0; i < 6; i++) {
            ok(ask(send(topic, 0, "m" + i, property("number", Integer.toString(i)))));
        }
        heartbeat("number > 3");
        Waits.until("the leader to know all members", () -> !members().isEmpty());
        List<Taken> first = taken(ask(popBy("number > 3", 500)));
        assertEquals(List.of("m4", "m5"), first.stream().map(Taken::body).toList());
        heartbeat("number > 4");
        List<Taken> again = taken(ask(popBy("number > 4", LONG)));
        assertEquals(List.of("m5"), again.stream().map(Taken::body).toList());
        ack(again.get(0));
        assertEquals("6", savedOffset(0));
    }

    /** This happens after a broker restart, before every member has sent a heartbeat. */
    @Test
    void messageThatComesAgain_isNotFinishedForAMemberThatIsNotKnownYet() throws Exception {
        ok(ask(send(topic, 0, "m0", property("number", "0"))));
        heartbeat("number = 1");
        Waits.until("the leader to know all members", () -> !members().isEmpty());
        try (WireClient unknown = new WireClient()) {
            Command wanted = popBy("number = 0", 1);
            assertEquals(List.of("m0"), bodies(unknown.ask(group.address(group.leader()), wanted)));
            List<Taken> again = taken(ask(popBy("number = 1", LONG)));
            assertEquals(List.of("m0"), again.stream().map(Taken::body).toList());
        }
    }

    private static List<String> members() {
        try {
            return client.members(group.address(group.leader()), GROUP);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private Command popBy(String expression, long invisibleMillis) {
        return pop(0, 32, invisibleMillis, 15_000).with("expType", "SQL92").with("exp", expression);
    }

    private void heartbeat(String expression) {
        String body = "{'clientID':'sql','producerDataSet':[],'consumerDataSet':[{'groupName':'" + GROUP
                + "','consumeType':'CONSUME_PASSIVELY','messageModel':'CLUSTERING',"
                + "'consumeFromWhere':'CONSUME_FROM_FIRST_OFFSET','subscriptionDataSet':[{'topic':'" + topic
                + "','expressionType':'SQL92','subString':'" + expression + "','subVersion':" + System.nanoTime()
                + "}]}]}";
        ok(ask(Command.request(RequestCode.HEART_BEAT).withBody(body.getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void batchOfAcknowledgements_finishesTheMessagesThatItNames() {
        sendAll(0, "m", 5);
        List<Taken> first = taken(ask(pop(0, 32, 1_000, 0)));
        String popTime = first.get(0).extraInfo().split(" ", -1)[1];
        // Bits 0 and 2, counted from offset 1.
        String body = "{'brokerName':'b','acks':[{'c':'" + GROUP + "','t':'" + topic + "','r':'0','so':1,'q':0,'rq':0,"
                + "'pt':" + popTime + ",'it':1000,'b':'BQ=='}]}";
        ok(ask(Command.request(RequestCode.BATCH_ACK_MESSAGE).withBody(body.getBytes(StandardCharsets.UTF_8))));
        List<Taken> again = taken(ask(pop(0, 32, LONG, 15_000)));
        assertEquals(List.of("m0", "m2", "m4"), again.stream().map(Taken::body).toList());
        again.forEach(this::ack);
    }

    /** The limit applies to the whole request, whether it has one large entry or many small ones. */
    @ParameterizedTest
    @CsvSource({"100000, 1", "900, 1000"})
    void batchThatNamesTooMany_isRefused(int bytes, int entries) {
        String bits = Base64.getEncoder().encodeToString(new byte[bytes]).replace('A', '/');
        String entry = "{'c':'" + GROUP + "','t':'" + topic + "','r':'0','so':0,'q':0,'rq':0,'pt':1,'it':1000,'b':'"
                + bits + "'}";
        String body = "{'brokerName':'b','acks':[" + String.join(",", Collections.nCopies(entries, entry)) + "]}";
        Command answer =
                ask(Command.request(RequestCode.BATCH_ACK_MESSAGE).withBody(body.getBytes(StandardCharsets.UTF_8)));
        assertTrue(answer.remark().contains("more than 8192"), answer.remark());
    }

    @Test
    void inOrder_nothingIsGivenOutWhileSomethingIsOpen() {
        sendAll(0, "m", 4);
        List<Taken> first = taken(ask(pop(0, 2, LONG, 0).with("order", "true")));
        assertEquals(List.of("m0", "m1"), first.stream().map(Taken::body).toList());
        assertEquals(List.of(), taken(ask(pop(0, 2, LONG, 0).with("order", "true"))));
        ack(first.get(0));
        ok(ask(about(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, first.get(1)).with("invisibleTime", 0)));
        List<Taken> second = taken(ask(pop(0, 2, LONG, 15_000).with("order", "true")));
        assertEquals(List.of("m1"), second.stream().map(Taken::body).toList());
        ack(second.get(0));
        List<Taken> third = taken(ask(pop(0, 2, LONG, 15_000).with("order", "true")));
        assertEquals(List.of("m2", "m3"), third.stream().map(Taken::body).toList());
        third.forEach(this::ack);
    }

    @Test
    void attemptThatIsRepeated_getsTheSameMessagesAtOnce_andTheyCountOnce() {
        sendAll(0, "m", 4);
        Command inOrder = pop(-1, 2, LONG, 0).with("order", "true").with("attemptId", "first");
        Command lost = ask(inOrder);
        assertEquals("0 qo0%0 0;0 qo0%1 0", lost.fields().get("orderCountInfo"));
        assertEquals(List.of(), taken(ask(inOrder.copy().with("attemptId", "second"))));
        List<Taken> again = taken(ask(inOrder));
        assertEquals(List.of("m0", "m1"), again.stream().map(Taken::body).toList());
        assertEquals(List.of(0, 0), again.stream().map(Taken::reconsumeTimes).toList());
        assertEquals(
                ResponseCode.NO_MESSAGE,
                ask(about(RequestCode.ACK_MESSAGE, taken(lost).get(0))).code());
        ack(again.get(0));
        ok(ask(about(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, again.get(1)).with("invisibleTime", 0)));
        Command failed = ask(pop(0, 2, LONG, 15_000).with("order", "true").with("attemptId", "third"));
        assertEquals("0 qo0%1 1", failed.fields().get("orderCountInfo"));
        taken(failed).forEach(this::ack);
    }

    @Test
    void suspendedMessage_comesAgainAsIfItHadNotBeenTried() {
        sendAll(0, "m", 1);
        Taken first = taken(ask(pop(0, 1, LONG, 0))).get(0);
        ok(ask(about(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, first)
                .with("invisibleTime", 10)
                .with("suspend", "true")));
        Taken second = taken(ask(pop(0, 1, LONG, 15_000))).get(0);
        assertEquals(0, second.reconsumeTimes());
        ack(second);
    }

    @Test
    void suspendedMessage_ofAnAttemptThatIsRepeated_wasNeverTriedEither() {
        sendAll(0, "m", 1);
        Command attempt = pop(0, 1, LONG, 15_000).with("order", "true").with("attemptId", "first");
        Taken first = taken(ask(attempt)).get(0);
        ok(ask(about(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, first)
                .with("invisibleTime", LONG)
                .with("suspend", "true")));
        Taken again = taken(ask(attempt)).get(0);
        assertEquals(0, again.reconsumeTimes());
        ack(again);
    }

    @Test
    void peekAndNotification_showWhatThereIs_andTakeNothing() throws Exception {
        Command peek = Command.request(RequestCode.PEEK_MESSAGE)
                .with("consumerGroup", GROUP)
                .with("topic", topic)
                .with("queueId", -1)
                .with("maxMsgNums", 32);
        Command notification = Command.request(RequestCode.NOTIFICATION)
                .with("consumerGroup", GROUP)
                .with("topic", topic)
                .with("queueId", -1)
                .with("pollTime", 0)
                .with("bornTime", 0);
        assertEquals(ResponseCode.POLLING_TIMEOUT, ask(peek).code());
        assertEquals("false", ok(ask(notification)).fields().get("hasMsg"));

        CompletableFuture<Command> waiting =
                client.call(group.address(group.leader()), notification.copy().with("pollTime", 15_000));
        sendAll(1, "m", 2);
        assertEquals("true", ok(waiting.get(60, TimeUnit.SECONDS)).fields().get("hasMsg"));
        assertEquals(
                List.of("m0", "m1"), taken(ask(peek)).stream().map(Taken::body).toList());

        List<Taken> all = taken(ask(pop(-1, 32, LONG, 0)));
        assertEquals(List.of("m0", "m1"), all.stream().map(Taken::body).toList());
        assertEquals(ResponseCode.POLLING_TIMEOUT, ask(peek).code());
        assertEquals("false", ok(ask(notification)).fields().get("hasMsg"));
        all.forEach(this::ack);
    }

    @Test
    @Tag("system")
    void nextLeader_knowsWhatIsAcknowledgedAndWhatIsTaken() throws Exception {
        sendAll(0, "m", 20);
        List<Taken> first = taken(ask(pop(0, 10, 8_000, 0)));
        first.subList(0, 5).forEach(this::ack);
        int leader = group.leader();
        group.node(leader).crash();
        List<String> rest = new ArrayList<>();
        Waits.until("the rest", () -> {
            for (Taken message : taken(ask(pop(0, 32, LONG, 1_000)))) {
                rest.add(message.body());
                ack(message);
            }
            return rest.size() >= 15;
        });
        assertEquals(new TreeSet<>(IntStream.range(5, 20).mapToObj(i -> "m" + i).toList()), new TreeSet<>(rest));
        assertEquals(15, rest.size());
        assertEquals("20", savedOffset(0));
        group.node(leader).start();
        group.settled();
    }
}
