package io.triadmq.sim.messaging;

import static io.triadmq.sim.messaging.RawClient.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.sim.Cluster.Group;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A topic can be changed although the data of its consumer groups exceeds a log segment. */
@Tag("release")
final class TopicWithManyGroupsIT extends MessagingFixture {
    private static final String TOPIC = "Orders";
    private static final int QUEUES = 8;
    private static final int GROUPS = 600;
    private static final String SMALLEST_SEGMENTS = "mappedFileSizeCommitLog=65536";
    private static final int WRITE = 2;
    private static final int READ = 4;
    private static final int READ_WRITE = 6;

    @Test
    void topicThatBecomesReadable_givesEachGroupItsStartOffsets() {
        simulate(1, () -> {
            start(1, SMALLEST_SEGMENTS);
            try (RawClient client = new RawClient()) {
                createTopicAndGroups(client);
                ok(client.ask(leader(), topic(WRITE)));
                client.sendOk(leader(), TOPIC, QUEUES - 1, "waiting");

                ok(client.ask(leader(), topic(READ_WRITE)));

                for (int group = 0; group < GROUPS; group++) {
                    assertEquals("0", savedOffset(client, group));
                }
            }
        });
    }

    /** The catalog records the subscriptions of a topic that several broker groups have. */
    @Test
    void topicWithManySubscriptions_canBeChanged() {
        simulate(1, () -> {
            Group other = add("broker-b", 1, SMALLEST_SEGMENTS);
            start(1, SMALLEST_SEGMENTS);
            try (RawClient client = new RawClient()) {
                createTopicAndGroups(client);
                String otherLeader = other.nodes.get(0).address();
                until(
                        "the topic in broker-b",
                        () -> client.ask(otherLeader, topic(READ_WRITE)).code() == ResponseCode.SUCCESS);
                long reportedAt = sim.millis() + 30_000;
                until("the reports of the subscriptions", () -> sim.millis() >= reportedAt);

                ok(client.ask(leader(), topic(READ)));

                until("the new permissions", () -> settingsOfTopic(client).contains("\"perm\":" + READ));
            }
        });
    }

    @Test
    void topicWithManyRunningGroups_canBeChanged() {
        simulate(1, () -> {
            start(1, SMALLEST_SEGMENTS);
            try (RawClient client = new RawClient()) {
                createTopicAndGroups(client);
                ok(client.ask(leader(), heartbeatOfAllGroups()));
                assertEquals(List.of("member"), client.members(leader(), nameOf(0)));

                ok(client.ask(leader(), topic(READ)));

                until("the new permissions", () -> settingsOfTopic(client).contains("\"perm\":" + READ));
            }
        });
    }

    /** Each entry of start offsets needs only a majority. */
    @Test
    void frozenFollower_doesNotHoldUpTheStartOffsets() {
        simulate(1, () -> {
            start(3, SMALLEST_SEGMENTS);
            try (RawClient client = new RawClient()) {
                createTopicAndGroups(client);
                ok(client.ask(leader(), topic(WRITE)));
                String follower = follower();
                brokers.nodes.stream()
                        .filter(node -> node.address().equals(follower))
                        .forEach(node -> node.pause(Duration.ofMinutes(1)));

                ok(client.ask(leader(), topic(READ_WRITE)));

                assertEquals("0", savedOffset(client, GROUPS - 1));
            }
        });
    }

    private String savedOffset(RawClient client, int group) {
        Command query = about(RequestCode.QUERY_CONSUMER_OFFSET, group, QUEUES - 1);
        return ok(client.ask(leader(), query.with("setZeroIfNotFound", "false")))
                .fields()
                .get("offset");
    }

    private String settingsOfTopic(RawClient client) {
        Command request = Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", TOPIC);
        return new String(ok(client.ask(leader(), request)).body(), StandardCharsets.UTF_8);
    }

    private void createTopicAndGroups(RawClient client) throws Exception {
        until("the topic", () -> client.ask(leader(), topic(READ_WRITE)).code() == ResponseCode.SUCCESS);
        for (int group = 0; group < GROUPS; group++) {
            Command commit = about(RequestCode.UPDATE_CONSUMER_OFFSET, group, 0);
            ok(client.ask(leader(), commit.with("commitOffset", 0)));
        }
    }

    private static Command heartbeatOfAllGroups() {
        List<ConsumerData> consumers = IntStream.range(0, GROUPS)
                .mapToObj(group ->
                        RawClient.consumer(nameOf(group), TOPIC, "*", ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET))
                .toList();
        return RawClient.heartbeat("member", consumers);
    }

    private static Command topic(int permissions) {
        return Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .with("topic", TOPIC)
                .with("readQueueNums", QUEUES)
                .with("writeQueueNums", QUEUES)
                .with("perm", permissions);
    }

    /** The consumer groups have the longest names that are allowed. */
    private static String nameOf(int group) {
        return "g".repeat(117) + (100 + group);
    }

    private static Command about(int code, int group, int queue) {
        return Command.request(code)
                .with("consumerGroup", nameOf(group))
                .with("topic", TOPIC)
                .with("queueId", queue);
    }
}
