package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.heartbeat;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumeStats;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.TopicStatsTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.OffsetMessageId;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the requests of admin tools against a broker group of 3 nodes. */
@Tag("system")
final class AdminRequestsIT {
    private static final JsonMapper JSON = JsonMappers.plain();

    private static TestGroup group;
    private static WireClient client;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        group = TestGroup.found(root, 3, Map.of());
        group.settled();
        client = new WireClient();
        for (String topic : List.of("found", "other", "written", "counted", "failed", "slow")) {
            ok(client.ask(
                    group.address(0),
                    Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                            .with("topic", topic)
                            .with("readQueueNums", 1)
                            .with("writeQueueNums", 1)));
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        group.close();
    }

    private static Command byKey(String topic, String key, boolean unique) {
        return Command.request(RequestCode.QUERY_MESSAGE)
                .with("topic", topic)
                .with("key", key)
                .with("maxNum", 32)
                .with("beginTimestamp", 0)
                .with("endTimestamp", Long.MAX_VALUE)
                .with("_UNIQUE_KEY_QUERY", Boolean.toString(unique));
    }

    private static Command keyed(String topic, String body, String id, String keys) {
        return send(topic, 0, body, property("UNIQ_KEY", id) + property("KEYS", keys));
    }

    private static void assertEveryNodeFinds(List<String> expected, Command query) throws Exception {
        for (int node = 0; node < 3; node++) {
            assertEquals(expected, bodies(client.ask(group.address(node), query)), "n" + node);
        }
    }

    @Test
    void messagesAreFoundByTheirKeys_atEveryNode_alsoAfterTheLeaderChanged() throws Exception {
        String leader = group.address(group.leader());
        ok(client.ask(leader, keyed("found", "one", "id-1", "blue red")));
        ok(client.ask(leader, keyed("found", "two", "id-2", "red")));
        ok(client.ask(leader, keyed("other", "three", "id-3", "red")));

        assertEveryNodeFinds(List.of("two", "one"), byKey("found", "red", false));
        assertEveryNodeFinds(List.of("one"), byKey("found", "blue", false));
        assertEveryNodeFinds(List.of("two"), byKey("found", "id-2", true));
        assertEveryNodeFinds(List.of("three"), byKey("", "id-3", true));
        assertEquals(
                ResponseCode.QUERY_NOT_FOUND,
                client.ask(leader, byKey("found", "re", false)).code());

        int before = group.leader();
        group.node(before).stop();
        group.leader();
        group.node(before).start();
        group.settled();
        assertEveryNodeFinds(List.of("two", "one"), byKey("found", "red", false));
    }

    private static Command setting(String address, String line) throws Exception {
        return client.ask(
                address,
                Command.request(RequestCode.UPDATE_BROKER_CONFIG).withBody(line.getBytes(StandardCharsets.UTF_8)));
    }

    private static boolean hasSetting(int node, String line) {
        try {
            byte[] body = ok(client.ask(group.address(node), Command.request(RequestCode.GET_BROKER_CONFIG)))
                    .body();
            return new String(Objects.requireNonNull(body), StandardCharsets.UTF_8).contains(line + "\n");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void settingChangedAtAnyNode_reachesAll_andOneThatIsDownIsNamed() throws Exception {
        group.settled();
        int leader = group.leader();
        int asked = group.follower();
        int third = 3 - leader - asked;
        Waits.until("the leader to reach both followers", () -> {
            try {
                Command answer = ok(setting(group.address(asked), "deleteWhen=05"));
                return !String.valueOf(answer.remark()).contains("cannot be reached");
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        for (int node = 0; node < 3; node++) {
            assertTrue(hasSetting(node, "deleteWhen=05"), "n" + node);
        }
        ok(setting(group.address(leader), "diskMaxUsedSpaceRatio=70"));
        assertTrue(hasSetting(leader, "diskMaxUsedSpaceRatio=70"));
        assertFalse(hasSetting(asked, "diskMaxUsedSpaceRatio=70"), "each node has its own disk");

        group.node(third).stop();
        try {
            String remark = ok(setting(group.address(leader), "deleteWhen=04")).remark();
            assertTrue(String.valueOf(remark).contains("n" + third + " cannot be reached"), remark);
            assertTrue(hasSetting(asked, "deleteWhen=04"));
        } finally {
            group.node(third).start();
            group.settled();
        }
    }

    @Test
    void settingsThatChangeWhileABrokerRuns_holdAtOnce_andWrongOnesAreRefused() throws Exception {
        String leader = group.address(group.leader());
        ok(setting(leader, "autoCreateTopicEnable=false"));
        assertEquals(
                ResponseCode.TOPIC_NOT_EXIST,
                client.ask(leader, send("unheardOf", 0, "m", "")).code());
        ok(setting(leader, "autoCreateTopicEnable=true"));
        ok(client.ask(leader, send("unheardOf", 0, "m", "")));

        ok(setting(leader, "fileReservedTime=24"));
        Command topic = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .with("topic", "short")
                .with("attributes", "+reserve.time=48");
        assertTrue(client.ask(leader, topic).remark().contains("expected 1 to 24 hours"));
        topic.with("attributes", "+cleanup.policy=COMPACTION");
        assertTrue(client.ask(leader, topic).remark().contains("only DELETE is supported"));

        assertTrue(setting(leader, "fileReservedTime=soon").remark().contains("fileReservedTime"));
        assertTrue(setting(leader, "maxMesageSize=100").remark().contains("did you mean 'maxMessageSize'"));
        assertTrue(setting(leader, "maxMessageSize=100").remark().contains("cannot be changed while"));
    }

    /** The tools of RocketMQ 4.9 fail if one of these settings is missing. */
    @Test
    void everySetting_thatStockToolsExport_isThere() throws Exception {
        Command answer = ok(client.ask(group.address(group.leader()), Command.request(RequestCode.GET_BROKER_CONFIG)));
        Properties settings = new Properties();
        settings.load(new ByteArrayInputStream(assertNotNullBody(answer)));

        for (String name : List.of(
                "brokerClusterName",
                "brokerId",
                "brokerName",
                "brokerRole",
                "fileReservedTime",
                "filterServerNums",
                "flushDiskType",
                "maxMessageSize",
                "messageDelayLevel",
                "msgTraceTopicName",
                "slaveReadEnable",
                "traceOn",
                "traceTopicEnable",
                "useTLS",
                "autoCreateTopicEnable",
                "autoCreateSubscriptionGroup")) {
            assertNotNull(settings.getProperty(name), name);
        }
    }

    private static JsonNode json(String address, Command request) throws Exception {
        return JSON.readTree(assertNotNullBody(ok(client.ask(address, request))));
    }

    private static byte[] assertNotNullBody(Command answer) {
        assertNotNull(answer.body());
        return answer.body();
    }

    @Test
    void leader_knowsHowFarItsFollowersAre_andWhatEachTermWrote() throws Exception {
        String leader = group.address(group.leader());
        ok(client.ask(leader, keyed("written", "x", "id-x", "k")));
        JsonNode[] status = new JsonNode[1];
        Waits.until("both followers", () -> {
            try {
                status[0] = json(leader, Command.request(RequestCode.GET_BROKER_HA_STATUS));
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            return status[0].path("inSyncSlaveNums").asInt() == 2;
        });
        assertTrue(status[0].path("master").asBoolean());
        assertEquals(2, status[0].path("haConnectionInfo").size());

        JsonNode terms = json(leader, Command.request(RequestCode.GET_BROKER_EPOCH_CACHE));
        JsonNode newest = terms.path("epochList").path(terms.path("epochList").size() - 1);
        assertEquals(
                group.broker(group.leader()).leadership().current().term(),
                newest.path("epoch").asLong());
        assertTrue(
                newest.path("startOffset").asLong() < newest.path("endOffset").asLong());
    }

    @Test
    void stoppedMember_isOutOfSync_andNotForgotten() throws Exception {
        int stopped = group.follower();
        String leader = group.address(group.leader());
        group.node(stopped).stop();
        try {
            JsonNode state = json(leader, Command.request(RequestCode.CONTROLLER_GET_SYNC_STATE_DATA))
                    .path("replicasInfoTable")
                    .path(group.name());
            JsonNode outOfSync = state.path("notInSyncReplicas");
            assertEquals(3, state.path("inSyncReplicas").size() + outOfSync.size(), state.toString());
            List<Integer> dead = new ArrayList<>();
            outOfSync.forEach(node -> {
                if (!node.path("alive").asBoolean()) {
                    dead.add(node.path("brokerId").asInt());
                }
            });
            assertTrue(dead.contains(stopped + 1), state.toString());
        } finally {
            group.node(stopped).start();
            group.settled();
        }
    }

    @Test
    void topicOfAList_keepsTheAttributesThatTheListDoesNotName() throws Exception {
        String leader = group.address(group.leader());
        ok(client.ask(
                leader,
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", "listed")
                        .with("attributes", "+dedup.uniqKey=2m")));
        String list = "{\"topicConfigList\":[{\"topicName\":\"listed\",\"perm\":6,\"readQueueNums\":2,"
                + "\"writeQueueNums\":2,\"attributes\":{\"+message.type\":\"NORMAL\"}}]}";
        ok(client.ask(
                leader,
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST)
                        .withBody(list.getBytes(StandardCharsets.UTF_8))));

        Command asked = Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", "listed");
        TopicConfig topic = BodyCodec.decode(assertNotNullBody(ok(client.ask(leader, asked))), TopicConfig.class);
        assertEquals(Map.of("dedup.uniqKey", "2m", "message.type", "NORMAL"), topic.attributes());
        assertEquals(2, topic.readQueueNums());
    }

    @Test
    void topicsThatTheSystemNeeds_cannotBeDeleted() throws Exception {
        for (String topic : List.of("TBW102", "RMQ_SYS_TRACE_TOPIC", "DefaultCluster", group.name())) {
            Command answer = client.ask(
                    group.address(group.leader()),
                    Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", topic));
            assertEquals(ResponseCode.SYSTEM_ERROR, answer.code(), topic);
            assertTrue(String.valueOf(answer.remark()).contains("system topic"), answer.remark());
        }
    }

    @Test
    void whatPasses_isCountedByTopic() throws Exception {
        String leader = group.address(group.leader());
        for (int i = 0; i < 3; i++) {
            ok(client.ask(leader, keyed("counted", "x", "id-c" + i, "k")));
        }
        Command stats = Command.request(RequestCode.VIEW_BROKER_STATS_DATA)
                .with("statsName", "TOPIC_PUT_NUMS")
                .with("statsKey", "counted");
        assertEquals(3, json(leader, stats).path("statsDay").path("sum").asInt());
        Command content = Command.request(RequestCode.GET_TOPIC_STATS_INFO).with("topic", "counted");
        double perSecond = BodyCodec.decode(assertNotNullBody(ok(client.ask(leader, content))), TopicStatsTable.class)
                .topicPutTps();
        assertTrue(perSecond > 0 && perSecond <= 3, perSecond + " messages per second");
        assertTrue(runtime(leader).path("putMessageAverageSize").asDouble() > 0);
    }

    private static JsonNode runtime(String address) throws Exception {
        return json(address, Command.request(RequestCode.GET_BROKER_RUNTIME_INFO))
                .path("table");
    }

    @Test
    void messageThatAGroupSendsBack_isCounted_andWaitsAmongTheTimers() throws Exception {
        String leader = group.address(group.leader());
        String position = ok(client.ask(leader, keyed("failed", "x", "id-f", "k")))
                .fields()
                .required("msgId");
        int waiting = runtime(leader).path("timerCongestNum").asInt();
        ok(client.ask(
                leader,
                Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                        .with("offset", OffsetMessageId.parse(position).position())
                        .with("group", "billing")
                        .with("delayLevel", 18)
                        .with("originTopic", "failed")
                        .with("maxReconsumeTimes", 16)));

        assertEquals(waiting + 1, runtime(leader).path("timerCongestNum").asInt());
        Command stats = Command.request(RequestCode.VIEW_BROKER_STATS_DATA)
                .with("statsName", "SNDBCK_PUT_NUMS")
                .with("statsKey", "failed@billing");
        assertEquals(1, json(leader, stats).path("statsDay").path("sum").asInt());
    }

    @Test
    void messagesThatAConsumerHasAndDidNotFinish_areUnderWay() throws Exception {
        String leader = group.address(group.leader());
        for (int i = 0; i < 3; i++) {
            ok(client.ask(leader, keyed("slow", "x", "id-s" + i, "k")));
        }
        ok(client.ask(leader, heartbeat("c1", "thinkers", "slow", "*")));
        ok(client.ask(leader, pull("thinkers", "slow", 0, 0, 0)));
        Command progress = Command.request(RequestCode.GET_CONSUME_STATS).with("consumerGroup", "thinkers");
        ConsumeStats stats = BodyCodec.decode(assertNotNullBody(ok(client.ask(leader, progress))), ConsumeStats.class);
        ConsumeStats.OffsetWrapper queue = stats.offsetTable().get(new MessageQueue("slow", group.name(), 0));
        assertEquals(3, queue.pullOffset() - queue.consumerOffset());
    }

    @Test
    void requestsThatMeanNothingHere_areRefusedWithTheReason() throws Exception {
        Command refused = client.ask(group.address(0), Command.request(RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC));
        assertEquals(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, refused.code());
        assertTrue(String.valueOf(refused.remark()).startsWith("static topics are not supported"), refused.remark());
        for (int code : List.of(43, 45, 223, 308, 353)) {
            String why = client.ask(group.address(0), Command.request(code)).remark();
            assertTrue(String.valueOf(why).contains("is not supported: "), code + ": " + why);
        }
    }
}
