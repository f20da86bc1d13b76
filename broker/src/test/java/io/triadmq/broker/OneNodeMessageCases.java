package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.heartbeat;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.BatchBody;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.testing.TestPorts;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Sends and pulls. {@link OneNodeBrokerIT} runs these tests. */
abstract class OneNodeMessageCases extends OneNodeFixture {
    OneNodeMessageCases(TestGroup group) {
        super(group);
    }

    @Test
    void sentMessage_isPulledWithEveryField() throws Exception {
        String properties = property("TAGS", "TagA") + property("UNIQ_KEY", "id-1") + property("KEYS", "k1 k2");
        Command sent = ok(client.ask(broker, send(topic, 1, "hello", properties)));

        assertEquals("1", sent.fields().get("queueId"));
        assertEquals("0", sent.fields().get("queueOffset"));
        assertEquals("id-1", sent.fields().get("transactionId"));
        assertEquals("DefaultRegion", sent.fields().get("MSG_REGION"));
        assertEquals("true", sent.fields().get("TRACE_ON"));
        OffsetMessageId id = OffsetMessageId.parse(sent.fields().required("msgId"));
        assertEquals(group.broker(0).port(), id.host().port());

        Command pulled = ok(client.ask(broker, pull("G", topic, 1, 0, 0)));
        assertEquals("1", pulled.fields().get("nextBeginOffset"));
        assertEquals("0", pulled.fields().get("minOffset"));
        assertEquals("1", pulled.fields().get("maxOffset"));
        assertEquals("0", pulled.fields().get("suggestWhichBrokerId"));
        byte[] record = assertNotNull(pulled.body());
        assertEquals(record.length, MessageRecord.totalSize(record, 0));
        assertEquals(topic, MessageRecord.topic(record, 0));
        assertEquals(List.of("hello"), bodies(pulled));
        assertEquals(1, MessageRecord.queueId(record, 0));
        assertEquals(0, MessageRecord.queueOffset(record, 0));
        assertEquals(id.position(), MessageRecord.physicalOffset(record, 0));
        assertEquals(7, MessageRecord.flag(record, 0));
        assertEquals(1_700_000_000_000L, MessageRecord.bornTimestamp(record, 0));
        assertEquals(
                "127.0.0.1",
                MessageRecord.bornHost(record, 0).toSocketAddress().getAddress().getHostAddress());
        assertEquals(
                new InetSocketAddress(TestPorts.OWN_HOST, group.broker(0).port()),
                MessageRecord.storeHost(record, 0).toSocketAddress());
        assertTrue(Math.abs(System.currentTimeMillis() - MessageRecord.storeTimestamp(record, 0)) < 60_000);
        assertEquals(
                Map.of("TAGS", "TagA", "UNIQ_KEY", "id-1", "KEYS", "k1 k2"),
                MessageProperties.parse(MessageRecord.properties(record, 0)));

        Command viewed = ok(client.ask(
                broker, Command.request(RequestCode.VIEW_MESSAGE_BY_ID).with("offset", id.position())));
        assertEquals(List.of("hello"), bodies(viewed));
    }

    @Test
    void messageLargerThanASegmentOfTheLog_isRefused_alsoWhenOthersWaitWithItForItsTopic() throws Exception {
        Command large = send(topic, 0, "x".repeat(2 << 20), "");
        CompletableFuture<Command> first = client.call(broker, large);
        CompletableFuture<Command> small = client.call(broker, send(topic, 0, "small", ""));
        for (Command answer : List.of(first.get(60, TimeUnit.SECONDS), client.ask(broker, large))) {
            assertEquals(ResponseCode.MESSAGE_ILLEGAL, answer.code());
            assertTrue(String.valueOf(answer.remark()).contains("the log takes at most"), answer.remark());
        }
        ok(small.get(60, TimeUnit.SECONDS));
    }

    @Test
    void batch_isStoredAsSingleMessagesInOrder() throws Exception {
        byte[] batch = BatchBody.encode(List.of(
                BatchBody.Inner.of(
                        0,
                        "a".getBytes(StandardCharsets.UTF_8),
                        property("UNIQ_KEY", "1").getBytes(StandardCharsets.UTF_8)),
                BatchBody.Inner.of(
                        0,
                        "b".getBytes(StandardCharsets.UTF_8),
                        property("UNIQ_KEY", "2").getBytes(StandardCharsets.UTF_8))));
        Command one = send(topic, 0, "", property("WAIT", "true"));
        Command request = Command.request(RequestCode.SEND_BATCH_MESSAGE)
                .withFields(one.fields())
                .with("m", "true")
                .withBody(batch);

        Command sent = ok(client.ask(broker, request));

        assertEquals(2, sent.fields().required("msgId").split(",").length);
        assertEquals(List.of("a", "b"), bodies(ok(client.ask(broker, pull("G", topic, 0, 0, 0)))));
    }

    @Test
    void waitingPull_isWokenByASend() throws Exception {
        client.sendOk(broker, topic, 0, "first");
        CompletableFuture<Command> waiting = client.call(broker, pull("G", topic, 0, 1, 15_000));
        client.ask(
                broker,
                Command.request(RequestCode.GET_MIN_OFFSET).with("topic", topic).with("queueId", 0));
        assertFalse(waiting.isDone());

        client.sendOk(broker, topic, 0, "second");

        assertEquals(List.of("second"), bodies(ok(waiting.get(10, TimeUnit.SECONDS))));
    }

    @Test
    void waitingPull_isAnsweredNotFoundWhenItsTimeIsUp() throws Exception {
        client.sendOk(broker, topic, 0, "first");

        Command answer = client.ask(broker, pull("G", topic, 0, 1, 300));

        assertEquals(ResponseCode.PULL_NOT_FOUND, answer.code());
        assertEquals("1", answer.fields().get("nextBeginOffset"));
    }

    @Test
    void pullBeyondTheEnd_isToldToBeginAnew() throws Exception {
        client.sendOk(broker, topic, 0, "first");

        Command answer = client.ask(broker, pull("G", topic, 0, 100, 0));

        assertEquals(ResponseCode.PULL_OFFSET_MOVED, answer.code());
        assertEquals("0", answer.fields().get("nextBeginOffset"));
    }

    @Test
    void registeredTags_chooseWhatIsPulled() throws Exception {
        ok(client.ask(broker, heartbeat("c1", "G-" + topic, topic, "TagB")));
        for (String tag : List.of("TagA", "TagB", "TagC")) {
            ok(client.ask(broker, send(topic, 0, "body-" + tag, property("TAGS", tag))));
        }
        Command request = pull("G-" + topic, topic, 0, 0, 0).with("sysFlag", 0).with("subVersion", 1);

        Command pulled = ok(client.ask(broker, request));

        assertEquals(List.of("body-TagB"), bodies(pulled));
        assertEquals("3", pulled.fields().get("nextBeginOffset"));
        assertEquals(
                Set.of(TagExpression.hash("TagB")), TagExpression.parse("TagB").codes());
    }

    @Test
    void nothingMatching_movesOn() throws Exception {
        client.sendOk(broker, topic, 0, "untagged");
        Command request = pull("G", topic, 0, 0, 0).with("subscription", "TagX");

        Command answer = client.ask(broker, request);

        assertEquals(ResponseCode.PULL_RETRY_IMMEDIATELY, answer.code());
        assertEquals("1", answer.fields().get("nextBeginOffset"));
    }

    @Test
    void refusals_haveStockCodes() throws Exception {
        client.sendOk(broker, topic, 0, "first");
        assertEquals(29, client.ask(broker, send("bad topic!", 0, "x", "")).code());
        assertEquals(16, client.ask(broker, send("SELF_TEST_TOPIC", 0, "x", "")).code());
        assertEquals(
                17,
                client.ask(broker, send("unknown", 0, "x", "").with("c", "no-template"))
                        .code());
        assertEquals(29, client.ask(broker, send(topic, 99, "x", "")).code());
        assertEquals(
                13,
                client.ask(broker, send(topic, 0, "x".repeat(4 * 1024 * 1024 + 1), ""))
                        .code());
        assertEquals(
                13,
                client.ask(broker, send(topic, 0, "x", property("P", "v".repeat(33_000))))
                        .code());
        assertEquals(17, client.ask(broker, pull("G", "unknown", 0, 0, 0)).code());
        assertEquals(29, client.ask(broker, pull("G", topic, 99, 0, 0)).code());
        assertEquals(3, client.ask(broker, Command.request(29_999)).code());
    }

    @Test
    void malformedRequest_isAnsweredAndHarmsNobody() throws Exception {
        Command answer = client.ask(
                broker, Command.request(RequestCode.HEART_BEAT).withBody("no json".getBytes(StandardCharsets.UTF_8)));
        assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                client.ask(broker, Command.request(RequestCode.PULL_MESSAGE)).code());
        client.sendOk(broker, topic, 0, "still works");
    }

    @Test
    void delayLevel_reachesTheConsumer_andDelaysAForwardedMessageOnlyWhenSetAgain() throws Exception {
        String id = property("UNIQ_KEY", "u");
        ok(client.ask(broker, send(topic, 0, "first", id + property("DELAY", "1"))));
        byte[] record = assertNotNull(
                ok(client.ask(broker, pull("G", topic, 0, 0, 15_000))).body());
        String received = MessageRecord.properties(record, 0);
        assertEquals(1, Integer.parseInt(MessageProperties.get(received, "DELAY")));

        ok(client.ask(broker, send(topic, 0, "forwarded", received)));
        byte[] forwarded =
                assertNotNull(ok(client.ask(broker, pull("G", topic, 0, 1, 0))).body());
        assertNull(MessageProperties.get(MessageRecord.properties(forwarded, 0), "DELAY"));

        Map<String, String> setAgain = MessageProperties.parse(received);
        setAgain.put("DELAY", "1");
        ok(client.ask(broker, send(topic, 0, "again", MessageProperties.format(setAgain))));
        byte[] again = assertNotNull(
                ok(client.ask(broker, pull("G", topic, 0, 2, 15_000))).body());
        assertEquals(1, Integer.parseInt(MessageProperties.get(MessageRecord.properties(again, 0), "DELAY")));
    }
}
