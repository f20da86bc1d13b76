package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.message.OffsetMessageId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests authentication and authorization on 3 brokers. Requests go through a follower, so the nodes must also
 * authenticate to each other.
 */
final class AccessIT {
    private static TestGroup group;
    private static WireClient client;
    private static String follower;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        group = TestGroup.found(
                root,
                3,
                Map.of(
                        "authorizationEnabled",
                        "true",
                        "initAuthenticationUser",
                        "{\"username\":\"root\",\"password\":\"first\"}",
                        "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"node\",\"secretKey\":\"hidden\"}"));
        group.settled();
        follower = group.address(group.follower());
        client = new WireClient();
        Waits.until("the first user", () -> {
            try {
                return asRoot(Command.request(RequestCode.GET_ALL_TOPIC_CONFIG)).code() == ResponseCode.SUCCESS;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        ok(asRoot(Command.request(RequestCode.AUTH_CREATE_USER)
                .with("username", "alice")
                .withBody(new UserInfo("alice", "wonder", null, null).toJson())));
        AclInfo.Entry mayPublish = new AclInfo.Entry("Topic:orders", List.of("Pub", "Get"), List.of(), "Allow");
        ok(asRoot(Command.request(RequestCode.AUTH_CREATE_ACL)
                .with("subject", "User:alice")
                .withBody(new AclInfo("User:alice", List.of(new AclInfo.Policy(null, List.of(mayPublish)))).toJson())));
        Waits.until("the follower knows her and her rights", () -> {
            try {
                Command first = RequestSignature.sign(send("orders", 0, "first", ""), "alice", "wonder");
                return client.ask(follower, first).code() == ResponseCode.SUCCESS;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    @AfterAll
    static void stop() {
        client.close();
        group.close();
    }

    private static Command asRoot(Command request) throws Exception {
        return client.ask(follower, RequestSignature.sign(request, "root", "first"));
    }

    private static void assertRefused(String reason, Command answer) {
        assertEquals(ResponseCode.NO_PERMISSION, answer.code());
        assertTrue(String.valueOf(answer.remark()).contains(reason), answer.remark());
    }

    @Test
    void userMayDo_whatARuleAllows_andNothingElse() throws Exception {
        ok(client.ask(follower, RequestSignature.sign(send("orders", 0, "x", ""), "alice", "wonder")));
        assertRefused(
                "no right to PUB on Topic:invoices",
                client.ask(follower, RequestSignature.sign(send("invoices", 0, "x", ""), "alice", "wonder")));
        assertRefused(
                "no right to GET on Cluster:",
                client.ask(
                        follower,
                        RequestSignature.sign(Command.request(RequestCode.AUTH_LIST_USER), "alice", "wonder")));
    }

    @Test
    void settingOfAnAdministrator_isTakenByAllNodes() throws Exception {
        assertRefused("no right to UPDATE on Cluster:", asAlice(setting()));
        Waits.until("the leader to reach both followers", () -> {
            try {
                return !String.valueOf(ok(asRoot(setting())).remark()).contains("cannot be reached");
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static Command setting() {
        return Command.request(RequestCode.UPDATE_BROKER_CONFIG)
                .withBody("deleteWhen=05".getBytes(StandardCharsets.UTF_8));
    }

    private static Command asAlice(Command request) throws Exception {
        return client.ask(follower, RequestSignature.sign(request, "alice", "wonder"));
    }

    @Test
    void producer_mayRecallWhatItMaySend() throws Exception {
        Command waiting = ok(
                asAlice(send("orders", 0, "later", property("UNIQ_KEY", "u") + property("TIMER_DELAY_MS", "3600000"))));
        Command recall = Command.request(RequestCode.RECALL_MESSAGE)
                .with("topic", "orders")
                .with("recallHandle", waiting.fields().required("recallHandle"));
        ok(asAlice(recall));
        assertRefused("no right to PUB on Topic:invoices", asAlice(recall.with("topic", "invoices")));
    }

    /**
     * The broker authorizes by the stored message's topic, because the request can omit the topic or name a false one.
     */
    @Test
    void messageAtAPosition_isShown_toWhomMayReadItsTopic() throws Exception {
        Command own = ok(asAlice(send("orders", 0, "own", "")));
        assertEquals(List.of("own"), bodies(ok(asAlice(view(own)))));
        Command foreign = ok(asRoot(send("invoices", 0, "foreign", "")));
        assertRefused("no right to GET on Topic:invoices", asAlice(view(foreign).with("topic", "orders")));
        assertEquals(List.of("foreign"), bodies(ok(asRoot(view(foreign)))));
    }

    /** A send-back delivers the message to the caller's consumer group, so it needs the right to read the topic. */
    @Test
    void messageOfAForeignTopic_isNeitherSentBackToAGroup_norFoundByAKeyAlone() throws Exception {
        AclInfo.Entry group = new AclInfo.Entry("Group:readers", List.of("Sub"), List.of(), "Allow");
        ok(asRoot(Command.request(RequestCode.AUTH_CREATE_USER)
                .with("username", "bob")
                .withBody(new UserInfo("bob", "builder", null, null).toJson())));
        ok(asRoot(Command.request(RequestCode.AUTH_CREATE_ACL)
                .with("subject", "User:bob")
                .withBody(new AclInfo("User:bob", List.of(new AclInfo.Policy(null, List.of(group)))).toJson())));
        Command foreign = ok(asRoot(send("invoices", 0, "foreign", "")));
        Command sendBack = Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                .with("group", "readers")
                .with("delayLevel", -1)
                .with(
                        "offset",
                        OffsetMessageId.parse(foreign.fields().required("msgId"))
                                .position());
        Command members =
                Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP).with("consumerGroup", "readers");
        Waits.until("the follower knows him and his rights", () -> {
            try {
                return client.ask(follower, RequestSignature.sign(members, "bob", "builder"))
                                .code()
                        != ResponseCode.NO_PERMISSION;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        assertRefused(
                "no right to SUB on Topic:invoices",
                client.ask(follower, RequestSignature.sign(sendBack, "bob", "builder")));
        ok(asRoot(sendBack));

        Command query = Command.request(RequestCode.QUERY_MESSAGE)
                .with("topic", "")
                .with("key", "k")
                .with("maxNum", 32)
                .with("beginTimestamp", 0)
                .with("endTimestamp", Long.MAX_VALUE);
        assertRefused("no right to GET on Cluster:", asAlice(query));
    }

    private static Command view(Command sent) {
        long position = OffsetMessageId.parse(sent.fields().required("msgId")).position();
        return Command.request(RequestCode.VIEW_MESSAGE_BY_ID).with("offset", position);
    }

    @Test
    void strangers_areRefused() throws Exception {
        assertRefused("must be signed", client.ask(follower, send("orders", 0, "x", "")));
        assertRefused(
                "with this secret",
                client.ask(follower, RequestSignature.sign(send("orders", 0, "x", ""), "alice", "guess")));
    }

    @Test
    void nobodyButANode_maySayThatARequestIsPassedOn() throws Exception {
        Command forged = send("invoices", 0, "x", "").with(SendField.FORWARDED_FOR, "127.0.0.1:1");
        assertRefused(
                "only nodes",
                client.ask(group.address(group.leader()), RequestSignature.sign(forged, "alice", "wonder")));
    }
}
