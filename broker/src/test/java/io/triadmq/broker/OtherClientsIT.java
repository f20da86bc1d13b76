package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerConnection;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.Language;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.BatchBody;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.SysFlag;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests in the forms of RocketMQ's C++ client (which the Python and Node clients wrap) and Go client, consumers that
 * share a client id, and messages that a consumer forwards with their system properties.
 */
final class OtherClientsIT {
    private static TestGroup brokers;
    private static String address;
    private static int topics;

    private final WireClient client = new WireClient();
    private String topic;
    private String group;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        brokers = TestGroup.found(root, 1, Map.of("enablePropertyFilter", "true"));
        address = brokers.address(brokers.leader());
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    @BeforeEach
    void createTopic() throws Exception {
        topic = "topic" + topics++;
        group = "group-" + topic;
        ok(ask(Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC).with("topic", topic)));
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private Command ask(Command request) throws Exception {
        return client.ask(address, request);
    }

    private static byte[] batch(String... properties) {
        return BatchBody.encode(Arrays.stream(properties)
                .map(text -> BatchBody.Inner.of(
                        0, String.valueOf(MessageProperties.get(text, "TAGS")).getBytes(UTF_8), text.getBytes(UTF_8)))
                .toList());
    }

    private static String tag(String tag) {
        return property("TAGS", tag);
    }

    private List<String> stored(int queue) throws Exception {
        return bodies(ask(pull(group, topic, queue, 0, 0)));
    }

    /** Waits for the first message of a queue. */
    private String propertiesOfFirst(int queue) throws Exception {
        Command answer = ok(ask(pull(group, topic, queue, 0, 20_000)));
        return MessageRecord.properties(Objects.requireNonNull(answer.body()), 0);
    }

    private void refused(int code, String cause, Command request) throws Exception {
        Command answer = ask(request);
        assertEquals(code, answer.code(), answer.toString());
        assertTrue(String.valueOf(answer.remark()).contains(cause), answer.remark());
    }

    @Test
    void batchUnderTheCodeOfASingleSend_isStoredAsItsMessages() throws Exception {
        List<String> spellings = List.of("true", "1", "TRUE");
        for (int queue = 0; queue < spellings.size(); queue++) {
            Command answer = ok(ask(
                    send(topic, queue, "", "").with("m", spellings.get(queue)).withBody(batch(tag("A"), tag("B")))));

            assertEquals(2, answer.fields().required("msgId").split(",", -1).length);
            assertEquals(List.of("A", "B"), stored(queue));
        }
        assertEquals(List.of("B"), bodies(ask(pull(group, topic, 0, 0, 0).with("subscription", "B"))));
    }

    /** The C++ client writes numbers without quotes, empty credentials, and a line feed behind the header. */
    @Test
    void batchInAFrameOfTheCppClient_isStoredAsItsMessages() throws Exception {
        byte[] header = """
                {"code":10,"extFields":{"AccessKey":"","OnsChannel":"ALIYUN","Signature":"","batch":"true",\
                "bornTimestamp":"1700000000000","defaultTopic":"TBW102","defaultTopicQueueNums":4,"flag":0,\
                "producerGroup":"PG","properties":"WAIT\\u0001true\\u0002","queueId":0,"reconsumeTimes":"0","sysFlag":0,\
                "topic":"%s","unitMode":"0"},"flag":0,"language":"CPP","opaque":1,"remark":"","version":63}
                """.formatted(topic).getBytes(UTF_8);
        byte[] body = batch(tag("A"), tag("B"));
        int colon = address.lastIndexOf(':');
        try (Socket socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))) {
            socket.setSoTimeout((int) WireClient.TIMEOUT.toMillis());
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(Integer.BYTES + header.length + body.length);
            out.writeInt(header.length);
            out.write(header);
            out.write(body);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String answer = new String(in.readNBytes(in.readInt()), UTF_8);
            assertTrue(answer.contains("{\"code\":0,"), answer);
        }
        assertEquals(List.of("A", "B"), stored(0));
    }

    @Test
    void batchThatCannotBeDeliveredAsSent_isRefused() throws Exception {
        byte[] plain = batch(tag("A"));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "compressed",
                send(topic, 0, "", "")
                        .with("m", "true")
                        .with("f", SysFlag.COMPRESSED)
                        .withBody(BodyCompression.ZLIB.compress(plain)));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "compressed",
                send(topic, 0, "", "")
                        .with("m", "true")
                        .with("f", SysFlag.COMPRESSED)
                        .withBody(plain));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "delayed",
                send(topic, 0, "", property("DELAY", "3")).with("m", "true").withBody(plain));
        refused(ResponseCode.SYSTEM_ERROR, "batch", send(topic, 0, "text", "").with("m", "true"));
        assertEquals(List.of(), stored(0));
    }

    private void sendTagged(String... tags) throws Exception {
        for (String tag : tags) {
            ok(ask(send(topic, 0, tag, tag(tag) + property("length", "" + tag.length()))));
        }
    }

    private Command goPull() {
        return pull(group, topic, 0, 0, 0)
                .withLanguage(Language.GO)
                .with("sysFlag", 0)
                .with("subscription", "")
                .with("expressionType", "TAG");
    }

    private void goHeartbeat(String type, String expression, String codes) throws Exception {
        String json = """
                {"clientID":"10.0.0.1@%s","producerDataSet":[],"consumerDataSet":[{"groupName":"%s",
                "consumeType":"CONSUME_PASSIVELY","messageModel":"Clustering","consumeFromWhere":"CONSUME_FROM_LAST_OFFSET",
                "subscriptionDataSet":[{"classFilterMode":false,"topic":"%s","subString":"%s","tagsSet":[],"codeSet":[%s],
                "subVersion":1700000000000000000,"expressionType":"%s"}],"unitMode":false}]}
                """.formatted(group, group, topic, expression, codes, type);
        ok(ask(Command.request(RequestCode.HEART_BEAT).withLanguage(Language.GO).withBody(json.getBytes(UTF_8))));
    }

    @Test
    void goPullBeforeItsHeartbeat_isRefused_andFilteredAfterIt() throws Exception {
        sendTagged("A", "BB");

        refused(ResponseCode.SUBSCRIPTION_NOT_EXIST, "heartbeat", goPull());
        refused(ResponseCode.SUBSCRIPTION_NOT_EXIST, "heartbeat", goPull().withLanguage(Language.JAVA));

        goHeartbeat("SQL92", "length = 2", "");
        assertEquals(List.of("BB"), bodies(ask(goPull())));
    }

    @Test
    void goPullWithoutABatchSize_getsMessages() throws Exception {
        sendTagged("A", "BB");
        goHeartbeat("TAG", "*", "");

        assertEquals(List.of("A", "BB"), bodies(ask(goPull().with("maxMsgNums", 0))));
    }

    /** The Node client ali-ons calls itself Java, names no expression type, and keeps messages that have no tag. */
    @Test
    void nodePullBeforeItsHeartbeat_isRefused() throws Exception {
        sendTagged("A");

        refused(
                ResponseCode.SUBSCRIPTION_NOT_EXIST,
                "heartbeat",
                pull(group, topic, 0, 0, 0).with("sysFlag", 0).with("subVersion", 1_700_000_000_000L));
    }

    @Test
    void sendBackWithoutALimitOfRetries_isRetried() throws Exception {
        sendTagged("A");
        byte[] record = Objects.requireNonNull(ask(pull(group, topic, 0, 0, 0)).body());

        ok(ask(Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                .with("group", group)
                .with("offset", MessageRecord.physicalOffset(record, 0))
                .with("maxReconsumeTimes", -1)));

        Command deadLetters = ask(Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", "%DLQ%" + group));
        assertEquals(ResponseCode.TOPIC_NOT_EXIST, deadLetters.code());
        ok(ask(Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", "%RETRY%" + group)));
    }

    @Test
    void goPullThatCallsItsSqlExpressionATag_skipsNothing() throws Exception {
        sendTagged("A", "BB");
        Command pull = goPull().with("sysFlag", 4).with("subscription", "length = 2");

        refused(ResponseCode.SUBSCRIPTION_NOT_EXIST, "heartbeat", pull);
        assertEquals(List.of("A"), bodies(ask(pull.copy().with("subscription", "A || order created"))));

        goHeartbeat("SQL92", "length = 2", "");
        assertEquals(List.of("BB"), bodies(ask(pull)));
    }

    @Test
    void goConsumer_getsNoTagThatOnlySharesAHash() throws Exception {
        assertEquals("Aa".hashCode(), "BB".hashCode());
        sendTagged("Aa", "other", "BB", "Aa");
        goHeartbeat("TAG", "Aa", "\"" + "Aa".hashCode() + "\"");

        Command answer = ask(goPull());

        assertEquals(List.of("Aa", "Aa"), bodies(answer));
        assertEquals(4, answer.fields().requiredLong("nextBeginOffset"));
    }

    /** The Go client hashes UTF-8 bytes, the broker hashes UTF-16 characters. */
    @Test
    void goConsumer_getsItsTagOutsideAscii() throws Exception {
        String tag = "\u8ba2\u5355";
        int hashOfBytes = 0;
        for (byte each : tag.getBytes(UTF_8)) {
            hashOfBytes = 31 * hashOfBytes + (each & 0xff);
        }
        sendTagged("A", tag);
        goHeartbeat("TAG", tag, "\"" + hashOfBytes + "\"");

        assertEquals(List.of(tag), bodies(ask(goPull())));
    }

    /** The C++ client writes enums as numbers, the version as text, and 0 as the hash of a tag. */
    @Test
    void heartbeatOfTheCppClient_isUnderstood() throws Exception {
        sendTagged("A", "B");
        String json = """
                {"clientID":"10.0.0.1@cpp","consumerDataSet":[{"consumeFromWhere":0,"consumeType":1,"groupName":"%s",
                "messageModel":1,"subscriptionDataSet":[{"codeSet":[0],"subString":"B","subVersion":"1700000000000",
                "tagsSet":["B"],"topic":"%s"}]}]}
                """.formatted(group, topic);
        ok(ask(Command.request(RequestCode.HEART_BEAT)
                .withLanguage(Language.CPP)
                .withBody(json.getBytes(UTF_8))));

        assertEquals(
                List.of("B"),
                bodies(ask(
                        pull(group, topic, 0, 0, 0).withLanguage(Language.CPP).with("sysFlag", 0))));
        ConsumerConnection shown = BodyCodec.decode(
                ok(ask(Command.request(RequestCode.GET_CONSUMER_CONNECTION_LIST).with("consumerGroup", group)))
                        .body(),
                ConsumerConnection.class);
        assertEquals(MessageModel.CLUSTERING, shown.messageModel());
        assertEquals(ConsumeType.CONSUME_PASSIVELY, shown.consumeType());
    }

    @Test
    void consumersWithOneClientId_doNotBothGetALock_andAreReported() throws Exception {
        String id = "172.17.0.1@1";
        MessageQueue queue = new MessageQueue(topic, brokers.name(), 0);
        try (WireClient second = new WireClient()) {
            ok(ask(WireClient.heartbeat(id, group, topic, "*")));
            assertTrue(client.lock(address, group, id, queue));
            ok(second.ask(address, WireClient.heartbeat(id, group, topic, "*")));

            assertFalse(second.lock(address, group, id, queue));
            ok(second.ask(
                    address,
                    Command.request(RequestCode.UNLOCK_BATCH_MQ)
                            .withBody(new LockBatchRequest(group, id, Set.of(queue)).toJson())));
            assertFalse(second.lock(address, group, "another", queue));
            assertTrue(client.lock(address, group, id, queue));
            Waits.until("the condition", () -> status().contains("duplicate-client-id") && status().contains(id));

            client.disconnect(address);
            Waits.until("the second consumer's turn", () -> second.lock(address, group, id, queue));
        }
    }

    @Test
    void consumersOfDifferentGroupsWithOneClientId_areBothMembers() throws Exception {
        String id = "172.17.0.1@2";
        try (WireClient second = new WireClient()) {
            ok(ask(WireClient.heartbeat(id, group, topic, "*")));
            ok(second.ask(address, WireClient.heartbeat(id, group + "-other", topic, "*")));

            assertEquals(List.of(id), client.members(address, group));
            assertEquals(List.of(id), client.members(address, group + "-other"));
        }
    }

    private String status() {
        return new String(
                Objects.requireNonNull(client.call(address, Command.request(TriadCode.NODE_STATUS))
                        .join()
                        .body()),
                UTF_8);
    }

    private static String transactional(String producerGroup) {
        return property("TRAN_MSG", "true") + property("PGROUP", producerGroup);
    }

    @Test
    void forwardedTransactionalMessage_isDelivered_withItsProperties() throws Exception {
        // RocketMQ's producers set the flag for every message that has the property.
        ok(ask(send(topic, 0, "forwarded", transactional("payments")).with("f", SysFlag.TRANSACTION_PREPARED)));
        ok(ask(send(topic, 1, "", "").with("m", "true").withBody(batch(tag("A") + transactional("payments")))));

        assertEquals(List.of("forwarded"), stored(0));
        assertEquals("true", MessageProperties.get(propertiesOfFirst(0), "TRAN_MSG"));
        assertEquals(List.of("A"), stored(1));
    }

    @Test
    void halfMessageOfTheSendersOwnGroup_waits_withOrWithoutANamespace() throws Exception {
        ok(ask(send(topic, 0, "half", transactional("PG"))));
        ok(ask(send(topic, 0, "half", transactional("PG")).with("a", "shop%PG")));
        ok(ask(send(topic, 0, "half", transactional("shop%PG"))));

        assertEquals(List.of(), stored(0));
    }

    @Test
    void forwardedMessageWhoseTimeHasPassed_isNotDelayedAgain_unlessTheForwarderSaysSo() throws Exception {
        ok(ask(send(
                topic,
                0,
                "delayed",
                tag("A") + property("TIMER_DELIVER_MS", Long.toString(System.currentTimeMillis() - 1_000)))));
        String received = propertiesOfFirst(0);
        assertTrue(MessageProperties.contains(received, "TIMER_DELIVER_MS"));

        ok(ask(send(topic, 1, "again", received + property("TIMER_DELAY_SEC", "3600"))));
        ok(ask(send(topic, 1, "forwarded", received)));
        ok(ask(send(topic, 2, "", "").with("m", "true").withBody(batch(received))));

        assertEquals(List.of("forwarded"), bodies(ask(pull(group, topic, 1, 0, 20_000))));
        assertEquals(List.of("A"), stored(2));
    }

    @Test
    void relativeDelay_isStillThereForTheConsumerToRead() throws Exception {
        ok(ask(send(topic, 0, "delayed", tag("A") + property("TIMER_DELAY_MS", "1"))));
        assertEquals("1", MessageProperties.get(propertiesOfFirst(0), "TIMER_DELAY_MS"));
    }

    @Test
    void forwardedMessage_losesThePropertiesOfItsEarlierDelivery() throws Exception {
        List<String> names = List.of("RETRY_TOPIC", "ORIGIN_MESSAGE_ID", "POP_CK", "1ST_POP_TIME");
        String received = tag("A")
                + String.join(
                        "", names.stream().map(name -> property(name, "old")).toList());

        ok(ask(send(topic, 0, "forwarded", received)));
        ok(ask(send(topic, 1, "", "").with("m", "true").withBody(batch(received))));

        for (int queue = 0; queue < 2; queue++) {
            String properties = propertiesOfFirst(queue);
            names.forEach(name -> assertFalse(MessageProperties.contains(properties, name), name));
            assertEquals("A", MessageProperties.get(properties, "TAGS"));
        }
    }
}
