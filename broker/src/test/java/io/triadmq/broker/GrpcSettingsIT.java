package io.triadmq.broker;

import static io.triadmq.broker.GrpcConsumer.bodies;
import static io.triadmq.broker.GrpcSends.assertCode;
import static io.triadmq.broker.GrpcSends.message;
import static io.triadmq.broker.GrpcSends.sendOk;
import static io.triadmq.broker.RootClient.ROOT;
import static io.triadmq.broker.RootClient.allow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TransactionResolution;
import apache.rocketmq.v2.UA;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerConnection;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Namespaces, retry policies and ignored settings, with clients on a follower of a secure broker group. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
final class GrpcSettingsIT {
    private static TestCluster cluster;
    private static int follower;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        Map<String, String> settings = new HashMap<>(RootClient.SECURE);
        settings.put("messageDelayLevel", "1h");
        settings.put("transactionCheckInterval", "1000");
        cluster = GrpcGroups.cluster(root, 3, settings);
        follower = cluster.group(0).follower();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static GrpcClient in(String namespace) {
        return GrpcClient.of(cluster.group(0), follower, ROOT).header("x-mq-namespace", namespace);
    }

    private static Message in(String namespace, Message message) {
        return message.toBuilder()
                .setTopic(message.getTopic().toBuilder().setResourceNamespace(namespace))
                .build();
    }

    private static void createTopics(String... topics) throws Exception {
        for (String topic : topics) {
            RootClient.createTopic(cluster.group(0), topic, 1, "");
        }
    }

    private static List<String> stored(String topic) throws Exception {
        return GrpcSends.bodies(GrpcSends.stored(cluster, 0, topic, 1));
    }

    private static Command ask(Command request) {
        return RootClient.ask(cluster.group(0).address(follower), request);
    }

    private static Command putGroup(String json) {
        return ask(Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                .withBody(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }

    private static Command putPauses(String group, String millis) {
        return putGroup("{'groupName':'" + group
                + "','groupRetryPolicy':{'type':'CUSTOMIZED','customizedRetryPolicy':{'next':[" + millis + "]}}}");
    }

    private static boolean warns(int node, String kind, String text) {
        return cluster.group(0).broker(node).status().conditions().stream()
                .anyMatch(each -> each.kind().equals(kind) && each.problem().contains(text));
    }

    @Test
    void namespaces_haveTheirOwnTopicsAndConsumerGroups_underTheNamesOfRemoting() throws Exception {
        createTopics("orders", "prod%orders", "test%orders");
        sendOk(in(""), in("prod", message("orders", "real")));
        sendOk(in("test"), message("orders", "fake"));
        GrpcConsumer test = new GrpcConsumer(in("test"), "billing", "orders");
        GrpcConsumer prod = new GrpcConsumer(in("prod"), "billing", "orders");

        assertEquals(List.of("fake"), bodies(test.await(1, test.simple())));
        Message real = prod.await(1, prod.push()).get(0);

        assertEquals("orders", real.getTopic().getName());
        assertEquals(
                "orders",
                prod.client.route("orders").getMessageQueues(0).getTopic().getName());
        assertEquals(List.of("real"), stored("prod%orders"));
        assertEquals(List.of(), stored("orders"));
        assertEquals(Code.OK, prod.moveToDeadLetters(GrpcConsumer.handleOf(real)));
        GrpcConsumer dead = new GrpcConsumer(in("prod"), "audit", "%DLQ%billing");
        assertEquals(List.of("real"), bodies(dead.await(1, dead.simple())));
        assertEquals(List.of("real"), stored("%DLQ%prod%billing"));
    }

    @Test
    void rights_areCheckedOnTheNameWithItsNamespace() throws Exception {
        createTopics("test%pay");
        RootClient.createUser(cluster.group(0), "tester", allow("Topic:test%*", "Pub"), allow("Topic:pay", "Pub"));
        GrpcClient tester = GrpcClient.of(cluster.group(0), follower, "tester");

        assertEquals(Code.UNAUTHORIZED, GrpcSends.codeOf(tester, in("prod", message("pay", "x"))));
        sendOk(tester, in("test", message("pay", "x")));
    }

    @Test
    void transaction_isCheckedAndResolvedOnlyInItsNamespace() throws Exception {
        createTopics("tx", "prod%tx", "test%tx");
        GrpcClient test = in("test");
        GrpcClient prod = in("prod");
        GrpcClient.Telemetry ofTest = test.telemetry(test.producerSettings("tx"));
        assertCode(Code.OK, ofTest.next().getStatus());
        GrpcClient.Telemetry ofProd = prod.telemetry(prod.producerSettings("tx"));
        String id = sendOk(prod, GrpcSends.half("tx", "paid", 1)).getTransactionId();

        for (int i = 0; i < 2; i++) {
            RecoverOrphanedTransactionCommand check = GrpcSends.nextCheck(ofProd);
            assertEquals("tx", check.getMessage().getTopic().getName());
        }

        assertNull(ofTest.poll());
        assertCode(Code.INVALID_TRANSACTION_ID, GrpcSends.end(test, "tx", id, TransactionResolution.ROLLBACK));
        assertCode(Code.OK, GrpcSends.end(prod, "tx", id, TransactionResolution.COMMIT));
        assertEquals(List.of("paid"), stored("prod%tx"));
    }

    @Test
    @Order(Integer.MAX_VALUE) // A switch ends the Telemetry streams.
    void ignoredNamespaces_raiseAWarning_andTheSwitchReachesEveryBrokerGroup() throws Exception {
        createTopics("old", "prod%old");
        Waits.until("feature level 4", () -> {
            Command answer = separate("false,checked");
            assertTrue(answer.code() == ResponseCode.SUCCESS || answer.remark().contains("level"), answer.remark());
            return answer.code() == ResponseCode.SUCCESS;
        });
        String added;
        try {
            added = GrpcGroups.add(cluster, 1, RootClient.SECURE).address(0);
            awaitSetting(added, false);
            awaitSetting(cluster.group(0).address(follower), false);
            sendOk(in("prod"), message("old", "before"));
            Waits.until("the warning", () -> warns(follower, "grpc-namespaces-ignored", "prod"));
            assertTrue(separate("true").remark().contains("1 no-consumer in old"));
            assertTrue(separate("yes").remark().contains("expected true or false"));
        } finally {
            WireClient.ok(separate("true,checked"));
        }
        awaitSetting(added, true);
        Waits.until("the end of the warning", () -> !warns(follower, "grpc-namespaces-ignored", ""));
        sendOk(in("prod"), message("old", "after"));

        assertEquals(List.of("before"), stored("old"));
        assertEquals(List.of("after"), stored("prod%old"));
    }

    private static Command separate(String value) {
        return ask(Command.request(RequestCode.UPDATE_BROKER_CONFIG)
                .withBody(("separateGrpcNamespaces=" + value).getBytes(StandardCharsets.UTF_8)));
    }

    private static void awaitSetting(String address, boolean value) throws Exception {
        Waits.until("the setting at " + address, () -> new String(
                        RootClient.ask(address, Command.request(RequestCode.GET_BROKER_CONFIG))
                                .body(),
                        StandardCharsets.UTF_8)
                .contains("separateGrpcNamespaces=" + value));
    }

    @Test
    void retryPolicy_reachesAPushConsumer() throws Exception {
        WireClient.ok(putPauses("patient", "15000,30000"));
        cluster.group(0).awaitApplied();
        GrpcClient client = in("");

        Settings answer = client.telemetry(client.consumerSettings("patient", "any", "*"))
                .next()
                .getSettings();

        assertEquals(
                List.of(GrpcConsumer.millis(15_000), GrpcConsumer.millis(30_000)),
                answer.getBackoffPolicy().getCustomizedBackoff().getNextList());
    }

    @Test
    void retryPolicy_isValidated_andTimesTheRetriesOfRemotingConsumers() throws Exception {
        assertTrue(String.valueOf(putPauses("hasty", "-1").remark()).contains("groupRetryPolicy"));
        WireClient.ok(putPauses("hasty", "10,3600000"));
        createTopics("jobs");
        sendOk(in(""), message("jobs", "again"));
        StoredMessage failed = GrpcSends.stored(cluster, 0, "jobs", 1).get(0);

        WireClient.ok(ask(Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                .with("group", "hasty")
                .with("offset", failed.position())
                .with("delayLevel", 0)));

        Waits.until(
                "the retry, an hour before the delay level",
                () -> ask(WireClient.pull("hasty", "%RETRY%hasty", 0, 0, 0)).code() == ResponseCode.SUCCESS);
    }

    @Test
    void settingWithoutEffect_isNamedInAWarning_untilItIsRemoved() throws Exception {
        WireClient.ok(putGroup("{'groupName':'odd','attributes':{'+priority.factor':'50'}}"));
        RootClient.createTopic(cluster.group(0), "odd", 1, "+queue.type=BatchCQ");
        int leader = cluster.group(0).leader();
        Waits.until(
                "the warnings",
                () -> warns(leader, "setting-ignored", "priority.factor=50")
                        && warns(leader, "setting-ignored", "queue.type=BatchCQ"));

        WireClient.ok(putGroup("{'groupName':'odd','attributes':{'-priority.factor':''}}"));

        Waits.until("the end of the warning", () -> !warns(leader, "setting-ignored", "priority.factor"));
    }

    @Test
    void tools_seeTheVersionOfALiveConsumer_andAreToldThatItTakesNoQuestions() throws Exception {
        GrpcClient client = in("");
        Settings settings = client.consumerSettings("watched", "any", "*").toBuilder()
                .setUserAgent(UA.newBuilder().setLanguage(Language.JAVA).setVersion("5.2.2"))
                .build();
        assertCode(Code.OK, client.telemetry(settings).next().getStatus());
        Waits.until("the member", () -> members().code() == ResponseCode.SUCCESS);

        Command info = runningInfo(client.clientId());

        assertEquals(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, info.code(), info.remark());
        assertEquals(ResponseCode.CONSUMER_NOT_ONLINE, runningInfo("gone").code());
        assertEquals(
                457,
                BodyCodec.decode(members().body(), ConsumerConnection.class)
                        .connectionSet()
                        .iterator()
                        .next()
                        .version(),
                "the ordinal of RocketMQ's V5_2_2");
    }

    private static Command members() {
        return ask(Command.request(RequestCode.GET_CONSUMER_CONNECTION_LIST).with("consumerGroup", "watched"));
    }

    private static Command runningInfo(String clientId) {
        return ask(Command.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                .with("consumerGroup", "watched")
                .with("clientId", clientId));
    }

    @Test
    void consumersThatTimeTheirOwnRetries_areNamedInAWarning() throws Exception {
        WireClient.ok(putPauses("selfTimed", "15000"));
        createTopics("timed");
        cluster.group(0).awaitApplied();
        int leader = cluster.group(0).leader();
        GrpcClient client = in("");
        client.telemetry(client.consumerSettings("selfTimed", "timed", "*").toBuilder()
                        .setClientType(ClientType.SIMPLE_CONSUMER)
                        .build())
                .next();
        ask(Command.request(RequestCode.POP_MESSAGE)
                .with("consumerGroup", "selfTimed")
                .with("topic", "timed")
                .with("queueId", -1)
                .with("maxMsgNums", 1)
                .with("invisibleTime", 1000)
                .with("pollTime", 0)
                .with("bornTime", System.currentTimeMillis())
                .with("initMode", 0));
        WireClient.ok(ask(Command.request(RequestCode.LOCK_BATCH_MQ)
                .withBody(new LockBatchRequest("selfTimed", "orderly", Set.of(new MessageQueue("timed", "any", 0)))
                        .toJson())));

        Waits.until(
                "the warnings",
                () -> warns(follower, "setting-ignored", "simple gRPC consumers of selfTimed")
                        && warns(leader, "setting-ignored", "POP consumers of selfTimed")
                        && warns(leader, "setting-ignored", "orderly or polling consumers of selfTimed"));
    }
}
