package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.StoredMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One node of three is left. It was stopped before the others took more messages and offsets, so it is both restarted and behind.
 */
@Tag("system")
final class ReadingWithoutMajorityIT {
    private static final String TOPIC = "orders";

    private static TestNameServer nameServer;
    private static String nameServers;
    private static TestGroup brokers;
    private static WireClient wire;
    private static String survivor;

    /** The survivor has 5 messages and offset 2. The others have 8 messages and offset 7. */
    @BeforeAll
    static void loseTheMajority(@TempDir Path root) throws Exception {
        nameServer = new TestNameServer();
        nameServers = nameServer.address();
        brokers = TestGroup.found(root, 3, Map.of("namesrvAddr", nameServers, "electionTimeout", "1000"));
        wire = new WireClient();
        brokers.settled();
        int last = brokers.follower();
        survivor = brokers.address(last);
        String other = brokers.address(brokers.leader());
        ok(wire.ask(
                other,
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", TOPIC)
                        .with("readQueueNums", 1)
                        .with("writeQueueNums", 1)));
        fill(other, 0, 5, 2);
        long applied = brokers.broker(brokers.leader()).status().lastIndex();
        until("the follower has it", () -> brokers.broker(last).status().appliedIndex() >= applied);
        brokers.node(last).stop();
        fill(other, 5, 8, 7);
        for (int node = 0; node < 3; node++) {
            if (node != last) {
                brokers.node(node).crash();
            }
        }
        brokers.node(last).start();
        until("the survivor answers", () -> code(query("push")) == ResponseCode.SUCCESS);
    }

    private static void fill(String address, int from, int to, long saved) throws Exception {
        for (int i = from; i < to; i++) {
            wire.sendOk(address, TOPIC, 0, "m" + i);
            Thread.sleep(2); // Each message gets its own store time.
        }
        for (String group : List.of("push", "pull")) {
            ok(wire.ask(address, save(group, saved)));
        }
    }

    @AfterAll
    static void stop() {
        wire.close();
        brokers.close();
        nameServer.close();
    }

    private static Command about(int code) {
        return Command.request(code).with("topic", TOPIC).with("queueId", 0);
    }

    private static Command query(String group) {
        return about(RequestCode.QUERY_CONSUMER_OFFSET).with("consumerGroup", group);
    }

    private static Command save(String group, long offset) {
        return about(RequestCode.UPDATE_CONSUMER_OFFSET)
                .with("consumerGroup", group)
                .with("commitOffset", offset);
    }

    private static int code(Command request) {
        return wire.call(survivor, request).join().code();
    }

    private static void assertAllRefused(Command... requests) {
        List<CompletableFuture<Command>> answers = new ArrayList<>();
        for (Command request : requests) {
            answers.add(wire.call(survivor, request));
        }
        for (int i = 0; i < requests.length; i++) {
            assertEquals(
                    ResponseCode.SERVICE_NOT_AVAILABLE, answers.get(i).join().code(), requests[i].toString());
        }
    }

    private static Set<Long> consume(String group, int count) throws Exception {
        Set<Long> offsets = new ConcurrentSkipListSet<>();
        try (PushConsumer unused = PushConsumer.builder(group)
                .nameServers(nameServers)
                .subscribe(TOPIC, "*")
                .startPosition(StartPosition.first())
                .closeTimeout(Duration.ofMillis(100))
                .startConcurrent(messages -> {
                    messages.forEach(message -> offsets.add(message.queueOffset()));
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            until("the messages", () -> offsets.size() >= count);
        }
        return offsets;
    }

    @Test
    void pushConsumer_continuesAtTheLastSavedOffset() throws Exception {
        assertEquals(Set.of(2L, 3L, 4L), consume("push", 3));
    }

    @Test
    void newConsumerGroup_readsEverythingThatTheSurvivorHas() throws Exception {
        assertEquals(Set.of(0L, 1L, 2L, 3L, 4L), consume("new", 5));
    }

    @Test
    void newBroadcastingConsumerOfRocketMq_readsBeyondItsFirstPull() throws Exception {
        try (WireClient consumer = new WireClient();
                WireClient withOldFile = new WireClient()) {
            ok(consumer.ask(survivor, WireClient.heartbeat("new", "all", TOPIC, "*", MessageModel.BROADCASTING)));
            for (int offset = 0; offset < 5; offset++) {
                Command pull = WireClient.pull("all", TOPIC, 0, offset, 0).with("maxMsgNums", 1);
                assertEquals(List.of("m" + offset), WireClient.bodies(ok(consumer.ask(survivor, pull))));
            }

            ok(withOldFile.ask(survivor, WireClient.heartbeat("old", "all", TOPIC, "*", MessageModel.BROADCASTING)));
            Command fromUnknownOffset = withOldFile.ask(survivor, WireClient.pull("all", TOPIC, 0, 3, 0));
            assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, fromUnknownOffset.code());
        }
    }

    @Test
    void pullConsumer_readsAssignedQueues_butGetsNoStaleCommittedOffset() {
        try (PullConsumer consumer = PullConsumer.builder("pull")
                .nameServers(nameServers)
                .requestTimeout(Duration.ofSeconds(2))
                .build()) {
            MessageQueue queue = new MessageQueue(TOPIC, brokers.name(), 0);
            consumer.assign(List.of(queue));

            assertEquals(2, consumer.poll(Waits.TIMEOUT).get(0).queueOffset());
            assertThrows(RequestFailedException.class, () -> consumer.committed(queue));
        }
    }

    @Test
    void consumerAheadOfTheSurvivor_keepsItsPosition() throws Exception {
        Command answer = wire.ask(survivor, WireClient.pull("push", TOPIC, 0, 7, 0));

        assertEquals(ResponseCode.PULL_NOT_FOUND, answer.code());
        assertEquals(7, answer.fields().requiredLong("nextBeginOffset"));
    }

    @Test
    void answersThatALaggingNodeCannotKnow_areRefused() throws Exception {
        Command fromTheStart = about(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP).with("timestamp", 1);
        assertEquals(0, ok(wire.ask(survivor, fromTheStart)).fields().requiredLong("offset"));

        assertAllRefused(
                about(RequestCode.GET_MAX_OFFSET),
                about(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP).with("timestamp", Long.MAX_VALUE),
                query("push").with("setZeroIfNotFound", "false"),
                query("push").with("topic", "created-later"));
    }

    /** The survivor may lack the consumer group's offset, and a restarted consumer computes a later start time. */
    @Test
    void startAtATime_isRefused_ifItWouldPassOverMessages() throws Exception {
        long lastStored = StoredMessage.decodeAll(ok(wire.ask(survivor, WireClient.pull("push", TOPIC, 0, 4, 0)))
                        .body())
                .get(0)
                .storeTimestamp();
        Command search = about(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP).with("timestamp", lastStored);
        assertAllRefused(search);
    }

    @Test
    void writes_areRefused() throws Exception {
        var queue = new io.triadmq.protocol.body.MessageQueue(TOPIC, brokers.name(), 0);

        assertAllRefused(
                WireClient.send(TOPIC, 0, "late", ""),
                save("push", 4),
                Command.request(RequestCode.LOCK_BATCH_MQ)
                        .withBody(new LockBatchRequest("push", "c1", Set.of(queue)).toJson()),
                about(RequestCode.POP_MESSAGE).with("consumerGroup", "push"));
        assertEquals(2, ok(wire.ask(survivor, query("push"))).fields().requiredLong("offset"));
    }

    @Test
    void members_areListed_andToldWhenOneJoins() throws Exception {
        try (WireClient first = new WireClient();
                WireClient second = new WireClient()) {
            ok(first.ask(survivor, WireClient.heartbeat("c1", "members", TOPIC, "*")));
            until("the first notice", () -> first.pushed.poll() != null);
            ok(second.ask(survivor, WireClient.heartbeat("c2", "members", TOPIC, "*")));

            until("the notice of the second member", () -> !first.pushed.isEmpty());
            assertEquals(
                    RequestCode.NOTIFY_CONSUMER_IDS_CHANGED,
                    first.pushed.remove().code());
            assertEquals(List.of("c1", "c2"), first.members(survivor, "members"));
        }
    }
}
