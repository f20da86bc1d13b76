package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.SysFlag;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops a node while one-way requests are unread in its socket, or on their way to the log. */
final class CleanStopIT {
    private static final String TOPIC = "T";
    private static final int COUNT = 300;
    private static final int COMMITTED_QUEUE = 0;
    private static final int ONE_WAY_QUEUE = 1;
    private static final int CONSUMED_QUEUE = 2;

    private final WireClient client = new WireClient();

    @TempDir
    private Path root;

    @AfterEach
    void closeClient() {
        client.close();
    }

    @Test
    void singleNode_storesTheOneWayRequestsThatItHasReceived() throws Exception {
        try (TestGroup group = start(1)) {
            sendOneWayAndStop(group, 0, "G");
            group.node(0).start();

            assertStored(group, COUNT, "G");
        }
    }

    @Test
    void leaderAndFollower_passOnTheOneWayRequestsThatTheyHaveReceived() throws Exception {
        try (TestGroup group = start(3)) {
            int leader = group.leader();
            sendOneWayAndStop(group, leader, "OnLeader");
            assertStored(group, COUNT, "OnLeader");

            group.node(leader).start();
            group.settled();
            sendOneWayAndStop(group, group.follower(), "OnFollower");
            assertStored(group, 2 * COUNT, "OnFollower");
        }
    }

    @Test
    void nodeWithoutMajority_stops_besideAClientThatNeverStopsSending() throws Exception {
        try (TestGroup group = start(3)) {
            int last = group.leader();
            group.node((last + 1) % 3).crash();
            group.node((last + 2) % 3).crash();
            CompletableFuture<Void> stopped =
                    CompletableFuture.runAsync(() -> group.node(last).stop());

            assertTimeoutPreemptively(Waits.TIMEOUT, () -> {
                while (!stopped.isDone()) {
                    tellIfConnected(group.address(last), oneWaySend());
                }
            });

            stopped.get();
            assertFalse(group.node(last).isRunning());
        }
    }

    private TestGroup start(int size) throws Exception {
        TestGroup group = TestGroup.found(root, size, Map.of());
        group.settled();
        String leader = leaderOf(group);
        // The first send creates the topic, which a new broker group refuses for a moment.
        Waits.until(
                "the topic",
                () -> client.call(leader, send(TOPIC, CONSUMED_QUEUE, "first", ""))
                                .join()
                                .code()
                        == ResponseCode.SUCCESS);
        return group;
    }

    private void sendOneWayAndStop(TestGroup group, int node, String consumerGroup) throws Exception {
        String address = group.address(node);
        ok(client.ask(address, offsetCommit(consumerGroup, 0)));
        List<CompletableFuture<Command>> halves = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            halves.add(client.call(address, half()));
        }
        List<Command> requests = new ArrayList<>();
        for (CompletableFuture<Command> half : halves) {
            requests.add(commit(ok(half.get())));
            requests.add(oneWaySend());
        }
        requests.add(offsetCommit(consumerGroup, 1).withFlag(Command.FLAG_ONE_WAY));

        client.tellAll(address, requests);
        group.node(node).stop();
    }

    private void assertStored(TestGroup group, long messages, String consumerGroup) throws Exception {
        String leader = leaderOf(group);
        assertEquals(messages, endOf(leader, COMMITTED_QUEUE), "committed half messages");
        assertEquals(messages, endOf(leader, ONE_WAY_QUEUE), "one-way sends");
        Command query = Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                .with("consumerGroup", consumerGroup)
                .with("topic", TOPIC)
                .with("queueId", CONSUMED_QUEUE);
        // The next leader buffers the offset for a moment.
        Waits.until("the offset commit", () -> "1"
                .equals(client.call(leader, query).join().fields().get("offset")));
    }

    private long endOf(String leader, int queueId) throws Exception {
        Command query =
                Command.request(RequestCode.GET_MAX_OFFSET).with("topic", TOPIC).with("queueId", queueId);
        return ok(client.ask(leader, query)).fields().requiredLong("offset");
    }

    private static String leaderOf(TestGroup group) throws Exception {
        return group.address(group.leader());
    }

    private void tellIfConnected(String address, Command request) throws Exception {
        try {
            client.tell(address, request);
        } catch (ExecutionException closed) {
            Thread.onSpinWait(); // The node has closed its port, and is still stopping.
        }
    }

    private static Command half() {
        String properties = property("TRAN_MSG", "true") + property("PGROUP", "PG");
        return send(TOPIC, COMMITTED_QUEUE, "half", properties).with("f", SysFlag.TRANSACTION_PREPARED);
    }

    private static Command commit(Command halfResponse) {
        long position =
                OffsetMessageId.parse(halfResponse.fields().required("msgId")).position();
        return Command.oneWay(RequestCode.END_TRANSACTION)
                .with("producerGroup", "PG")
                .with("commitLogOffset", position)
                .with("commitOrRollback", SysFlag.TRANSACTION_COMMIT);
    }

    private static Command offsetCommit(String consumerGroup, long offset) {
        return Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                .with("consumerGroup", consumerGroup)
                .with("topic", TOPIC)
                .with("queueId", CONSUMED_QUEUE)
                .with("commitOffset", offset);
    }

    private static Command oneWaySend() {
        return send(TOPIC, ONE_WAY_QUEUE, "one-way", "").withFlag(Command.FLAG_ONE_WAY);
    }
}
