package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.ProducerData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.MessageProperties;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests request-reply messaging when the requester and the replier are connected to different nodes. */
final class RepliesIT {
    private static TestGroup group;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        group = TestGroup.found(root, 3, Map.of());
        group.settled();
    }

    @AfterAll
    static void stop() {
        group.close();
    }

    private static Command reply(String clientId, String body) {
        String properties = property("MSG_TYPE", "reply")
                + property("REPLY_TO_CLIENT", clientId)
                + property("UNIQ_KEY", "k1")
                + property("CORRELATION_ID", "c1");
        Command send = send("DefaultCluster_REPLY_TOPIC", 0, body, properties);
        return Command.request(RequestCode.SEND_REPLY_MESSAGE_V2)
                .withFields(send.fields())
                .withBody(send.body());
    }

    /**
     * Retries a reply until it succeeds. A new leader learns about its followers a few milliseconds after it starts to
     * serve.
     */
    private static Command replied(WireClient replier, String address, Command reply) throws Exception {
        Command[] answer = {null};
        Waits.until("a way to the requester", () -> {
            try {
                answer[0] = replier.ask(address, reply);
                return answer[0].code() == ResponseCode.SUCCESS;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        return answer[0];
    }

    private static void assertPushed(WireClient requester, String clientId, String body) throws Exception {
        Command pushed = requester.pushed.poll(30, TimeUnit.SECONDS);
        assertNotNull(pushed, body + " did not come");
        assertEquals(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, pushed.code());
        assertArrayEquals(body.getBytes(StandardCharsets.UTF_8), pushed.body());
        Map<String, String> properties = MessageProperties.parse(pushed.fields().required("properties"));
        assertEquals("c1", properties.get("CORRELATION_ID"));
        assertEquals(clientId, properties.get("REPLY_TO_CLIENT"));
        assertTrue(properties.containsKey("PUSH_REPLY_TIME"), properties.toString());
        assertTrue(pushed.fields().required("bornHost").startsWith("127."), pushed.toString());
    }

    @Test
    void reply_reachesTheRequesterFromEveryNodeToEveryNode() throws Exception {
        for (int at = 0; at < 3; at++) {
            String clientId = "requester-" + at;
            try (WireClient requester = new WireClient();
                    WireClient replier = new WireClient()) {
                HeartbeatData alive = new HeartbeatData(clientId, List.of(new ProducerData("PG")), List.of());
                ok(requester.ask(
                        group.address(at),
                        Command.request(RequestCode.HEART_BEAT).withBody(alive.toJson())));
                for (int from = 0; from < 3; from++) {
                    String body = "from " + from + " to " + at;
                    Command answer = replied(replier, group.address(from), reply(clientId, body));
                    assertEquals("k1", answer.fields().get("msgId"));
                    assertPushed(requester, clientId, body);
                }
                assertEquals(0, requester.pushed.size(), "each reply comes once");
            }
        }
    }

    /** A producer sends to a new leader at once, but its first heartbeat can follow up to 30 s later. */
    @Test
    void requesterWithoutAHeartbeat_isKnownFromItsRequest() throws Exception {
        String leader = group.address(group.leader());
        try (WireClient requester = new WireClient();
                WireClient replier = new WireClient()) {
            Waits.until("the template topic", () -> {
                try {
                    Command request = send("Asked", 0, "question", property("REPLY_TO_CLIENT", "silent"));
                    return requester.ask(leader, request).code() == ResponseCode.SUCCESS;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            replied(replier, group.address(group.follower()), reply("silent", "answer"));
            assertPushed(requester, "silent", "answer");
        }
    }

    /** RocketMQ's consumers reply to any broker group, and the requester knows only those of its topic. */
    @Test
    @Tag("system")
    void reply_reachesARequesterOfAnotherBrokerGroupOnce(@TempDir Path root) throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 3, Map.of());
                WireClient replier = new WireClient()) {
            String other = GrpcGroups.add(cluster, 1, Map.of()).address(0);
            for (int at : List.of(cluster.group(0).leader(), cluster.group(0).follower())) {
                String clientId = "requester-" + at;
                try (WireClient requester = new WireClient()) {
                    HeartbeatData alive = new HeartbeatData(clientId, List.of(new ProducerData("PG")), List.of());
                    ok(requester.ask(
                            cluster.group(0).address(at),
                            Command.request(RequestCode.HEART_BEAT).withBody(alive.toJson())));

                    replied(replier, other, reply(clientId, "answer"));

                    assertPushed(requester, clientId, "answer");
                    assertEquals(
                            ResponseCode.SYSTEM_ERROR,
                            replier.ask(other, reply("gone", "answer")).code());
                    assertEquals(0, requester.pushed.size(), "each reply comes once");
                }
            }
        }
    }

    @Test
    void replyToNobody_isRefusedWithTheReason() throws Exception {
        try (WireClient replier = new WireClient()) {
            Command answer = replier.ask(group.address(group.follower()), reply("gone", "answer"));
            assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
            assertTrue(String.valueOf(answer.remark()).contains("gone"), answer.remark());
        }
    }
}
