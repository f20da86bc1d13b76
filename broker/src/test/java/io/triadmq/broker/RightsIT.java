package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.heartbeat;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.protocol.audit.AuditCode;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.ProducerData;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.AccessQuestion;
import io.triadmq.protocol.command.Bundle;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.CommandCodec;
import io.triadmq.protocol.command.FrameBuffer;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TakeoverField;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.internal.explain.ExplainCode;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.transaction.AbandonedPage;
import java.io.DataInputStream;
import java.lang.reflect.Field;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rights of normal users in a group of three, through a follower and on the leader. */
final class RightsIT {
    private static TestGroup group;
    private static WireClient client;
    private static String follower;
    private static String leader;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        group = TestGroup.found(
                root,
                3,
                Map.of(
                        "authorizationEnabled",
                        "true",
                        "transactionCheckInterval",
                        "1000",
                        "initAuthenticationUser",
                        "{\"username\":\"root\",\"password\":\"root-secret\"}",
                        "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}"));
        group.settled();
        follower = group.address(group.follower());
        leader = group.address(group.leader());
        client = new WireClient();
        Waits.until("the first user", () -> mayListTopics("root"));
        user("nobody");
        user("shop", allow("Topic:orders", "Pub"));
        user("billing", allow("Topic:orders", "Sub"), allow("Group:billing", "Sub"));
        user("operator", allow("Cluster:*", "Update", "Get"));
        user("cleaner", allow("Group:billing", "Delete"));
        user("auditor", allow("*", "Get"));
        // Nodes apply in log order, so the last user's rule stands for all of them.
        Waits.until("the follower knows all users", () -> mayListTopics("auditor"));
        ok(as("root", send("orders", 0, "first", property("KEYS", "k1") + property("UNIQ_KEY", "u1"))));
    }

    @AfterAll
    static void stop() {
        client.close();
        group.close();
    }

    @Test
    void everyHandledCode_hasDeclaredRights() throws Exception {
        Set<Integer> declared = RequestTable.codes();
        List<String> undeclared = new ArrayList<>();
        for (Class<?> codes : List.of(
                RequestCode.class,
                TriadCode.class,
                ClusterCode.class,
                AuditCode.class,
                DeadLetterCode.class,
                ExplainCode.class)) {
            for (Field field : codes.getFields()) {
                if (field.getType() != int.class) {
                    continue;
                }
                int code = field.getInt(null);
                if (!declared.contains(code)
                        && as("root", Command.request(code)).code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                    undeclared.add(field.getName());
                }
            }
        }
        assertEquals(List.of(), undeclared, "declare these codes as a RequestType");
    }

    @Test
    void story_hasOnlyTheTopicsAndConsumerGroupsOfItsUser_alsoWhenForwarded() throws Exception {
        user("reader", allow("Topic:stories", "Get"));
        long position =
                position(ok(at(leader, "root", send("stories", 0, "x", property("__SHARDINGKEY", "order-17")))));
        ok(at(
                leader,
                "root",
                Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                        .with("group", "tax")
                        .with("offset", position)
                        .with("delayLevel", -1)
                        .with("failures", 1)
                        .with("failure", "no VAT rate")));
        Supplier<Command> explain =
                () -> Command.request(ExplainCode.EXPLAIN_MESSAGE).with("position", position);
        Supplier<Command> search = () -> Command.request(ExplainCode.SEARCH_KEY)
                .with("key", "order-17")
                .with("source", "LOG")
                .with("before", Long.MAX_VALUE)
                .with("max", 9);

        for (String node : List.of(follower, leader)) {
            Waits.until("the reader finds the message", () -> text(at(node, "reader", search.get()))
                    .contains("foundAt"));
            assertFalse(text(ok(at(node, "billing", search.get().with("topic", "orders"))))
                    .matches(".*(foundAt|stories).*"));
            assertFalse(text(ok(at(node, "operator", search.get()))).contains("foundAt"));
            assertTrue(text(ok(at(node, "auditor", explain.get()))).contains("no VAT rate"));
            assertFalse(text(ok(at(node, "reader", explain.get()))).matches(".*(tax|VAT).*"));
            assertEquals(
                    ResponseCode.QUERY_NOT_FOUND,
                    at(node, "operator", explain.get()).code());
        }
    }

    @Test
    void errorOfAStall_isInTheStatusOnlyForReadersOfItsMessage() throws Exception {
        Supplier<Command> stall = () -> Command.request(RequestCode.LOCK_BATCH_MQ)
                .with(TakeoverField.STALL, "orders 0 0 20 3")
                .with("failures", 3)
                .with("failure", "no VAT rate")
                .withBody(new LockBatchRequest("tax", "stalled", Set.of()).toJson());
        Waits.until("the error is shown", () -> {
            at(leader, "root", stall.get());
            return text(at(leader, "auditor", Command.request(TriadCode.NODE_STATUS)))
                    .contains("no VAT rate");
        });

        assertFalse(text(at(leader, "operator", Command.request(TriadCode.NODE_STATUS)))
                .contains("VAT"));
        Command wrongSecret = RequestSignature.sign(Command.request(TriadCode.NODE_STATUS), "auditor", "mistyped");
        assertFalse(text(client.call(leader, wrongSecret).join()).contains("VAT"));
    }

    @Test
    void transaction_isEndedOnlyWithPubOnItsOwnTopic() throws Exception {
        for (String node : List.of(follower, leader)) {
            long position = half("orders");
            for (int resolution : List.of(SysFlag.TRANSACTION_COMMIT, SysFlag.TRANSACTION_ROLLBACK)) {
                assertRefused("PUB on Topic:orders", at(node, "nobody", end(position, resolution)));
            }
            Command claimingOwnTopic =
                    end(half("invoices"), SysFlag.TRANSACTION_COMMIT).with("topic", "orders");
            assertRefused("PUB on Topic:invoices", at(node, "shop", claimingOwnTopic));
            assertRefused("PUB on Topic:invoices", at(node, "shop", commitBoth(position, half("invoices"))));
            assertEquals(
                    "8,8",
                    ok(at(node, "shop", commitBoth(half("orders"), half("orders"))))
                            .fields()
                            .get("commitOrRollback"));
            Command committed = ok(at(node, "shop", end(position, SysFlag.TRANSACTION_COMMIT)));
            assertEquals(SysFlag.TRANSACTION_COMMIT, committed.fields().requiredInt("commitOrRollback"));
        }
    }

    @Test
    void abandonedTransactions_areListedOnlyWithPubOnTheirTopics() throws Exception {
        for (String topic : List.of("orders", "invoices")) {
            String properties = property("TRAN_MSG", "true")
                    + property("PGROUP", "job")
                    + property("UNIQ_KEY", "id-" + topic)
                    + property("__TRIAD_TX", topic)
                    + property("__TRIAD_TX_KEEP", "true");
            Command plain = send(topic, 2, "half", properties).with("a", "job").with("f", SysFlag.TRANSACTION_PREPARED);
            Command half = Command.request(TriadCode.SEND_HALF_MESSAGES).withBody(plain.body());
            plain.fields().forEach(half::with);
            ok(at(leader, "root", half));
        }

        for (String node : List.of(follower, leader)) {
            Waits.until("both half messages", () -> abandoned(node, "root").size() == 2);
            assertEquals(List.of("orders"), abandoned(node, "shop"), node.equals(leader) ? "leader" : "follower");
            assertEquals(List.of(), abandoned(node, "nobody"));
        }
    }

    private static List<String> abandoned(String node, String user) {
        Command list = Command.request(TriadCode.LIST_ABANDONED_TRANSACTIONS).with("producerGroup", "job");
        byte[] page = assertDoesNotThrow(() -> {
            // A connection has the rights of all users who have signed a request on it.
            try (WireClient own = new WireClient()) {
                return ok(own.ask(node, signed(user, list))).body();
            }
        });
        return BodyCodec.decode(page, AbandonedPage.class).messages().stream()
                .map(AbandonedPage.Entry::transactionId)
                .toList();
    }

    @Test
    void retriedRollback_getsTheFirstAnswer_andAnUnknownPositionAnError() throws Exception {
        Command rollback = end(half("orders"), SysFlag.TRANSACTION_ROLLBACK);
        ok(as("shop", rollback));
        for (String node : List.of(follower, leader)) {
            assertEquals(
                    SysFlag.TRANSACTION_ROLLBACK,
                    ok(at(node, "shop", rollback)).fields().requiredInt("commitOrRollback"));
        }
        Command unknown = as("shop", end(1L << 40, SysFlag.TRANSACTION_COMMIT));
        assertTrue(String.valueOf(unknown.remark()).contains("no half message"), unknown.toString());
    }

    @Test
    void transactionCheck_goesOnlyToAProducerThatMayPublishToItsTopic() throws Exception {
        Command join = Command.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData("c", List.of(new ProducerData("checked")), List.of()).toJson());
        try (WireClient outsider = new WireClient();
                WireClient shop = new WireClient()) {
            ok(outsider.ask(leader, signed("nobody", join)));
            ok(outsider.ask(follower, signed("nobody", join)));
            try (WireClient sender = new WireClient()) {
                // With several messages, a choice among all members would reach the outsider.
                for (int i = 0; i < 6; i++) {
                    String properties = property("TRAN_MSG", "true")
                            + property("PGROUP", "checked")
                            + property("CHECK_IMMUNITY_TIME_IN_SECONDS", "1");
                    ok(sender.ask(
                            leader,
                            signed(
                                    "shop",
                                    send("orders", 1, "half " + i, properties)
                                            .with("a", "checked")
                                            .with("f", 4))));
                }
            }
            ok(shop.ask(
                    leader,
                    signed(
                            "shop",
                            Command.request(RequestCode.HEART_BEAT)
                                    .withBody(new HeartbeatData("s", List.of(new ProducerData("checked")), List.of())
                                            .toJson()))));

            Waits.until(
                    "the shop is asked about all",
                    () -> shop.pushed.stream()
                                    .map(check -> check.fields().get("commitLogOffset"))
                                    .distinct()
                                    .count()
                            == 6);
            assertEquals(List.of(), List.copyOf(outsider.pushed));
        }
    }

    @Test
    void nodeStatus_namesTopicsOnlyToAUserWithGetOnTheCluster() throws Exception {
        ok(as(
                "root",
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", "merger-plans")
                        .with("readQueueNums", 1)
                        .with("writeQueueNums", 2)
                        .with("perm", 6)));
        ok(as("root", send("merger-plans", 1, "unreadable", "")));
        Command status = Command.request(TriadCode.NODE_STATUS);
        Waits.until("the condition", () -> text(at(leader, "auditor", status)).contains("merger-plans has 1 message"));

        for (Command answer : List.of(
                client.ask(leader, status),
                client.ask(leader, RequestSignature.sign(status, "root", "guessed")),
                at(leader, "shop", status))) {
            assertFalse(text(ok(answer)).contains("merger-plans"), text(answer));
            assertTrue(NodeStatus.fromJson(Objects.requireNonNull(answer.body())).conditions().stream()
                    .anyMatch(condition -> condition.kind().equals("unreadable-queues") && condition.fails()));
        }
    }

    @Test
    void nameServerChange_needsUpdateOnTheCluster_orTheRightOnItsTopic() {
        Command wipe = Command.request(RequestCode.WIPE_WRITE_PERM_OF_BROKER).with("brokerName", group.name());
        Command delete = Command.request(RequestCode.DELETE_TOPIC_IN_NAMESRV).with("topic", "%DLQ%billing");

        ok(as("node", question(signed("operator", wipe))));
        ok(as("node", question(signed("cleaner", delete))));
        assertRefused("no right to UPDATE on Cluster", as("node", question(signed("cleaner", wipe))));
        assertRefused("no right to UPDATE on Cluster", as("node", question(signed("auditor", delete))));
        assertRefused("with this secret", as("node", question(RequestSignature.sign(wipe, "root", "guessed"))));
        assertRefused("only nodes", as("root", question(signed("root", wipe))));
    }

    private static Command question(Command change) {
        return new AccessQuestion(change, "127.0.0.1").encode();
    }

    @Test
    void partsOfABundle_areAuthenticatedAuthorizedAndChargedOneByOne() throws Exception {
        user("bundler", allow("Topic:orders", "Pub"), allow("Topic:scarce", "Pub"));
        ok(as("root", send("scarce", 0, "creates the topic", "")));
        Waits.until(
                "the quota",
                () -> as("root", putQuota(Quota.ofTopic("scarce").withSendBytes(1)))
                                .code()
                        == ResponseCode.SUCCESS);
        ok(at(leader, "root", send("scarce", 0, "x".repeat(10_000), "")));
        Waits.until(
                "the follower knows the user",
                () -> as("bundler", send("orders", 3, "alone", "")).code() == ResponseCode.SUCCESS);

        for (String node : List.of(follower, leader)) {
            List<Integer> codes = codesOfBundle(
                    node,
                    signed("bundler", send("orders", 3, "first", "")),
                    signed("bundler", send("invoices", 3, "no right", "")),
                    signed("bundler", send("scarce", 0, "over the quota", "")),
                    signed("bundler", send("orders", 3, "signed", "")).withBody(new byte[1]),
                    signed("bundler", send("orders", 3, "last", "")));
            assertEquals(
                    List.of(
                            ResponseCode.SUCCESS,
                            ResponseCode.NO_PERMISSION,
                            ResponseCode.FLOW_CONTROL,
                            ResponseCode.NO_PERMISSION,
                            ResponseCode.SUCCESS),
                    codes);
        }
    }

    /** Sends one bundle, and returns the response code of each part. */
    private static List<Integer> codesOfBundle(String node, Command... parts) throws Exception {
        FrameBuffer frame = new FrameBuffer();
        Bundle bundle = new Bundle(frame);
        for (int i = 0; i < parts.length; i++) {
            bundle.add(parts[i], i, 0);
        }
        Integer[] codes = new Integer[parts.length];
        URI address = URI.create("tcp://" + node);
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(frame.toByteArray());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (int i = 0; i < parts.length; i++) {
                int length = in.readInt();
                ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + length).putInt(0, length);
                in.readFully(bytes.array(), Integer.BYTES, length);
                Command response = CommandCodec.decode(bytes);
                codes[response.opaque()] = response.code();
            }
        }
        return List.of(codes);
    }

    /** A quota of 1 byte a second stays used up for the rest of the test after one request. */
    @Test
    void userQuota_holdsThroughAFollower_andARefusedSendIsNotStored() throws Exception {
        user("greedy", allow("Topic:metered", "Pub"));
        Waits.until(
                "feature level 3",
                () -> as("root", putQuota(Quota.ofUser("greedy").withSendBytes(1)))
                                .code()
                        == ResponseCode.SUCCESS);
        Waits.until(
                "the first send",
                () -> as("greedy", send("metered", 0, "x".repeat(1000), "")).code() == ResponseCode.SUCCESS);

        for (String node : List.of(follower, leader)) {
            Command posing = send("metered", 0, "refused", "").with(SendField.FORWARDED_USER, "root");
            Command refusal = at(node, "greedy", posing);
            assertEquals(ResponseCode.FLOW_CONTROL, refusal.code());
            assertEquals("user greedy is over its send quota of 1 bytes a second; retry later", refusal.remark());
        }

        assertEquals(
                1, ok(as("root", send("metered", 0, "other user", ""))).fields().requiredLong("queueOffset"));
        ok(as(
                "root",
                Command.request(TriadCode.DELETE_QUOTA).with("kind", "user").with("name", "greedy")));
        assertEquals(
                2,
                ok(as("greedy", send("metered", 0, "free again", ""))).fields().requiredLong("queueOffset"));
    }

    @Test
    void consumeQuota_refusesPullsAndPops_butStillSavesTheOffset() throws Exception {
        ok(as("root", send("slow", 0, "x".repeat(1000), "")));
        ok(as("root", send("slow", 0, "second", "")));
        Waits.until(
                "feature level 3",
                () -> as("root", putQuota(Quota.ofTopic("slow").withConsumeBytes(1)))
                                .code()
                        == ResponseCode.SUCCESS);
        assertEquals(
                1,
                WireClient.bodies(ok(at(leader, "root", WireClient.pull("g", "slow", 0, 0, 0))))
                        .size());

        Command next = WireClient.pull("g", "slow", 0, 1, 0).with("sysFlag", 5).with("commitOffset", 1);
        Command pop = Command.request(RequestCode.POP_MESSAGE)
                .with("consumerGroup", "poppers")
                .with("topic", "slow")
                .with("maxMsgNums", 1)
                .with("invisibleTime", 1000);
        assertEquals(ResponseCode.FLOW_CONTROL, at(leader, "root", next).code());
        assertEquals(ResponseCode.FLOW_CONTROL, as("root", pop).code());
        Command saved = Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .with("consumerGroup", "g")
                .with("topic", "slow")
                .with("queueId", 0);
        Waits.until("the saved offset", () -> as("root", saved).fields().longOr("offset", 0) == 1);
    }

    private static Command putQuota(Quota quota) {
        return Command.request(TriadCode.PUT_QUOTA).withBody(quota.toJson());
    }

    private static long half(String topic) throws Exception {
        Command half = send(topic, 1, "half", property("TRAN_MSG", "true") + property("PGROUP", "PG"))
                .with("f", SysFlag.TRANSACTION_PREPARED);
        return position(ok(at(leader, "root", half)));
    }

    private static long position(Command sent) {
        return OffsetMessageId.parse(sent.fields().required("msgId")).position();
    }

    private static Command commitBoth(long first, long second) {
        return Command.request(TriadCode.END_TRANSACTIONS)
                .with("producerGroup", "PG")
                .with("commitLogOffset", first + "," + second)
                .with("commitOrRollback", "8,8")
                .with("msgId", "a,b");
    }

    private static Command end(long position, int resolution) {
        return Command.request(RequestCode.END_TRANSACTION)
                .with("producerGroup", "PG")
                .with("commitLogOffset", position)
                .with("commitOrRollback", resolution);
    }

    @Test
    void consumer_isUnregisteredOnlyOnItsOwnConnection() throws Exception {
        Command unregister = Command.request(RequestCode.UNREGISTER_CLIENT)
                .with("clientID", "c1")
                .with("consumerGroup", "billing");
        try (WireClient consumer = new WireClient()) {
            ok(consumer.ask(leader, signed("billing", heartbeat("c1", "billing", "orders", "*"))));
            Waits.until("the member is listed", () -> isMember("c1"));
            assertRefused("SUB on Group:billing", at(leader, "nobody", unregister));
            ok(at(leader, "billing", unregister));
            assertTrue(isMember("c1"), "another connection has unregistered it");
            ok(consumer.ask(leader, signed("billing", unregister)));
            assertFalse(isMember("c1"));
        }
    }

    private static boolean isMember(String clientId) {
        Command members =
                Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP).with("consumerGroup", "billing");
        return text(at(leader, "root", members)).contains(clientId);
    }

    @Test
    void deadLetterTopic_isDeletedWithDelete_notWithSub() {
        ok(as("root", Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC).with("topic", "%DLQ%billing")));
        Command delete = Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", "%DLQ%billing");
        assertRefused("DELETE on Group:billing", as("billing", delete));
        ok(as("cleaner", delete));
    }

    @Test
    void superUsers_areManagedOnlyBySuperUsers() {
        for (String node : List.of(follower, leader)) {
            for (Command request : List.of(
                    put(RequestCode.AUTH_CREATE_USER, new UserInfo("boss", "x", "super", null)),
                    put(RequestCode.AUTH_UPDATE_USER, new UserInfo("operator", null, "Super", null)),
                    put(RequestCode.AUTH_UPDATE_USER, new UserInfo("root", "taken-over", null, null)),
                    put(RequestCode.AUTH_UPDATE_USER, new UserInfo("root", null, "Normal", null)),
                    Command.request(RequestCode.AUTH_DELETE_ACL).with("subject", "User:root"),
                    Command.request(RequestCode.AUTH_DELETE_USER).with("username", "root"))) {
                assertRefused("only a super user", at(node, "operator", request));
            }
        }
        ok(as("operator", put(RequestCode.AUTH_CREATE_USER, new UserInfo("clerk", "x", null, null))));
        ok(as("root", put(RequestCode.AUTH_UPDATE_USER, new UserInfo("clerk", null, "Super", null))));
    }

    /** As a follower forwards it that does not know yet that root is a super user. */
    @Test
    void leader_checksAForwardedRequestOfANormalUserAgain() {
        Command forwarded = put(RequestCode.AUTH_UPDATE_USER, new UserInfo("root", null, null, "enable"))
                .with("byNormalUser", "true")
                .with(TriadCode.SendField.FORWARDED_FOR, "127.0.0.1:1");
        assertRefused("only a super user", at(leader, "node", forwarded));
    }

    @Test
    void misspelledStatus_isRefused() {
        Command answer = as("root", put(RequestCode.AUTH_UPDATE_USER, new UserInfo("nobody", null, null, "disabled")));
        assertTrue(String.valueOf(answer.remark()).contains("expected enable or disable"), answer.toString());
    }

    @Test
    void passwords_areShownOnlyToSuperUsers() {
        Command list = Command.request(RequestCode.AUTH_LIST_USER);
        Command get = Command.request(RequestCode.AUTH_GET_USER).with("username", "root");
        for (String node : List.of(follower, leader)) {
            for (Command request : List.of(list, get)) {
                String shown = text(ok(at(node, "operator", request)));
                assertTrue(shown.contains("root") && !shown.contains("-secret"), shown);
                assertTrue(text(ok(at(node, "root", request))).contains("root-secret"));
            }
        }
        assertFalse(text(ok(as("operator", Command.request(RequestCode.GET_BROKER_CONFIG))))
                .contains("-secret"));
        assertFalse(new UserInfo("root", "root-secret", null, null).toString().contains("-secret"));
    }

    @Test
    void get_isEnoughToLook_andChangesNothing() {
        Command putGroup = Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                .withBody(SubscriptionGroupConfig.defaults("audited").toJson());
        ok(as("root", putGroup));
        Command offset = queue(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 1);
        ok(as("root", offset));
        for (int code : List.of(
                RequestCode.GET_MAX_OFFSET,
                RequestCode.GET_MIN_OFFSET,
                RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                RequestCode.QUERY_CONSUMER_OFFSET,
                RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
                RequestCode.GET_BROKER_CONFIG)) {
            ok(as("auditor", queue(code)));
        }
        assertEquals(List.of("first"), bodies(ok(as("auditor", query("orders", "k1")))));
        assertEquals(List.of("first"), bodies(ok(at(leader, "auditor", pull("triad-admin", "orders", 0, 0, 0)))));
        for (Command change : List.of(putGroup, offset, send("orders", 0, "x", ""))) {
            assertRefused("no right", as("auditor", change));
        }
    }

    private static Command queue(int code) {
        return Command.request(code)
                .with("topic", "orders")
                .with("queueId", 0)
                .with("timestamp", 0)
                .with("group", "audited")
                .with("consumerGroup", "audited");
    }

    @Test
    void searchInAllTopics_showsOnlyReadableMessages() {
        assertRefused("Topic:orders", as("operator", query("", "k1")));
        assertEquals(List.of("first"), bodies(ok(as("auditor", query("", "k1")))));
    }

    @Test
    void directConsumption_needsSubOnTheMessagesOwnTopic() {
        Command foreign = ok(as("root", send("invoices", 0, "foreign", "")));
        Command consume = Command.request(RequestCode.CONSUME_MESSAGE_DIRECTLY)
                .with("consumerGroup", "billing")
                .with("topic", "orders")
                .with("msgId", foreign.fields().required("msgId"));
        assertRefused("SUB on Topic:invoices", as("billing", consume));
        assertNotEquals(ResponseCode.NO_PERMISSION, as("operator", consume).code());
    }

    @Test
    void clientsUpTo493_needNotSignTheUniqueKeyFlag() throws Exception {
        Command unsignedFlag = signed("billing", query("orders", "u1")).with("_UNIQUE_KEY_QUERY", "true");
        assertEquals(List.of("first"), bodies(ok(client.ask(follower, unsignedFlag.withVersion(399)))));
        assertRefused("with this secret", client.ask(follower, unsignedFlag.withVersion(401)));
        ok(as("billing", query("orders", "u1").with("_UNIQUE_KEY_QUERY", "true").withVersion(317)));
    }

    private static Command query(String topic, String key) {
        return Command.request(RequestCode.QUERY_MESSAGE).with("topic", topic).with("key", key);
    }

    private static AclInfo.Entry allow(String resource, String... actions) {
        return new AclInfo.Entry(resource, List.of(actions), List.of(), "Allow");
    }

    private static void user(String name, AclInfo.Entry... rules) {
        ok(as("root", put(RequestCode.AUTH_CREATE_USER, new UserInfo(name, name + "-secret", null, null))));
        if (rules.length > 0) {
            AclInfo acl = new AclInfo("User:" + name, List.of(new AclInfo.Policy(null, List.of(rules))));
            ok(as(
                    "root",
                    Command.request(RequestCode.AUTH_CREATE_ACL)
                            .with("subject", acl.subject())
                            .withBody(acl.toJson())));
        }
    }

    private static Command put(int code, UserInfo user) {
        return Command.request(code).with("username", user.username()).withBody(user.toJson());
    }

    private static boolean mayListTopics(String user) {
        return as(user, Command.request(RequestCode.GET_ALL_TOPIC_CONFIG)).code() == ResponseCode.SUCCESS;
    }

    private static Command as(String user, Command request) {
        return at(follower, user, request);
    }

    private static Command at(String node, String user, Command request) {
        return client.call(node, signed(user, request)).join();
    }

    private static Command signed(String user, Command request) {
        return RequestSignature.sign(request, user, user + "-secret");
    }

    private static String text(Command answer) {
        return answer.body() == null ? "" : new String(answer.body(), StandardCharsets.UTF_8);
    }

    private static void assertRefused(String reason, Command answer) {
        assertEquals(ResponseCode.NO_PERMISSION, answer.code(), answer.toString());
        assertTrue(String.valueOf(answer.remark()).contains(reason), answer.remark());
    }
}
