package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.message.TagExpression;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two versions of an application in one consumer group, through a real failover. {@code RolloutRequestsIT} has the other cases. */
@Tag("system")
final class RolloutIT {
    private static final String GROUP = "billing";
    private static final String ORDERS = "Orders";
    private static final String REFUNDS = "Refunds";
    private static final String OLD = "paid";
    private static final String NEW = "paid||refunded";

    private final WireClient producer = new WireClient();
    private final WireClient v1 = new WireClient();
    private final WireClient v2 = new WireClient();
    private TestGroup brokers;
    private int sent;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        brokers = TestGroup.found(root, 3, Map.of("subscription.restartGrace", "600000"));
        brokers.settled();
    }

    @AfterEach
    void stop() {
        List.of(producer, v1, v2).forEach(WireClient::close);
        brokers.close();
    }

    @Test
    void followersAndTheNextLeader_knowTheRolloutWithoutTheNewVersionsHeartbeat() throws Exception {
        int first = brokers.leader();
        String leader = brokers.address(first);
        send(leader, REFUNDS, "old");
        send(leader, ORDERS, "paid");
        for (int node = 0; node < 3; node++) {
            join(v1, brokers.address(node), "v1", Map.of(ORDERS, OLD));
        }
        awaitConsumerGroup(leader);
        join(v2, leader, "v2", Map.of(ORDERS, NEW, REFUNDS, "*"));
        send(leader, ORDERS, "refunded", "paid");
        send(leader, REFUNDS, "new");

        String follower = brokers.address(brokers.follower());
        until(
                "the follower has the messages",
                () -> bodies(producer.ask(follower, WireClient.pull("audit", ORDERS, 0, 1, 0)))
                                .size()
                        == 2);
        assertWaitsAt(1, v1.ask(follower, pull(OLD, 1, 0)));

        brokers.node(first).crash();
        brokers.settled();
        String next = brokers.address(brokers.leader());
        until("the member list", () -> v1.members(next, GROUP).equals(List.of("v1")));
        assertWaitsAt(1, v1.ask(next, pull(OLD, 1, 0)));

        join(v2, next, "v2", Map.of(ORDERS, NEW, REFUNDS, "*"));
        assertEquals(1, startOf(v2, next, REFUNDS));
    }

    /** A heartbeat creates the consumer group in the background. The leader replicates no rollout before that. */
    private void awaitConsumerGroup(String leader) throws Exception {
        until("the consumer group", () -> {
            Command groups = producer.ask(leader, Command.request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG));
            return new String(ok(groups).body(), StandardCharsets.UTF_8).contains(GROUP);
        });
    }

    private void send(String address, String topic, String... tags) throws Exception {
        for (String tag : tags) {
            ok(producer.ask(address, WireClient.send(topic, 0, tag + "-" + sent++, property("TAGS", tag))));
        }
    }

    private static Command heartbeat(String clientId, Map<String, String> tagsByTopic) {
        return heartbeat(clientId, ConsumeType.CONSUME_PASSIVELY, tagsByTopic);
    }

    private static Command heartbeat(String clientId, ConsumeType type, Map<String, String> tagsByTopic) {
        ConsumerData consumer = new ConsumerData(
                GROUP,
                type,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET,
                tagsByTopic.entrySet().stream()
                        .map(each -> SubscriptionData.ofTags(each.getKey(), TagExpression.parse(each.getValue()), 1))
                        .collect(Collectors.toSet()),
                false);
        return Command.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData(clientId, List.of(), List.of(consumer)).toJson());
    }

    private static void join(WireClient client, String address, String clientId, Map<String, String> tagsByTopic)
            throws Exception {
        ok(client.ask(address, heartbeat(clientId, tagsByTopic)));
    }

    private static Command pull(String tags, long offset, long suspendMillis) {
        return WireClient.pull(GROUP, ORDERS, 0, offset, suspendMillis).with("subscription", tags);
    }

    /** Asks as TriadMQ's client does, which gets no special answer for a young queue. */
    private static long startOf(WireClient client, String address, String topic) throws Exception {
        return ok(client.ask(
                        address,
                        Command.request(RequestCode.GET_MAX_OFFSET)
                                .with("topic", topic)
                                .with("queueId", 0)
                                .with(OffsetField.FOR_START, "true")
                                .with("consumerGroup", GROUP)))
                .fields()
                .requiredLong("offset");
    }

    private static void assertWaitsAt(long offset, Command response) {
        assertEquals(ResponseCode.PULL_NOT_FOUND, response.code(), response.toString());
        assertEquals(offset, response.fields().requiredLong("nextBeginOffset"));
    }
}
