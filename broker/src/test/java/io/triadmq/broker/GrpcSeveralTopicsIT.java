package io.triadmq.broker;

import static io.triadmq.broker.GrpcConsumer.bodies;
import static io.triadmq.broker.GrpcConsumer.millis;
import static io.triadmq.broker.WireClient.property;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Settings;
import io.triadmq.broker.GrpcConsumer.Received;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** A SimpleConsumer that polls an idle and a busy topic in turn, through a follower. A second broker group has one node. */
final class GrpcSeveralTopicsIT {
    private static final long LONG_POLL_MILLIS = 20_000;
    private static final long SHORT_POLL_MILLIS = 400;

    private static TestCluster cluster;

    private String group;
    private String idleTopic;
    private String busyTopic;
    private GrpcConsumer idle;
    private GrpcConsumer busy;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 3, RootClient.SECURE);
        GrpcGroups.add(cluster, 1, RootClient.SECURE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createTopics(TestInfo test) {
        group = test.getTestMethod().orElseThrow().getName();
        idleTopic = "idle-" + group;
        busyTopic = "busy-" + group;
        RootClient.createTopic(cluster.group(0), idleTopic, 1, "");
        RootClient.createTopic(cluster.group(0), busyTopic, 1, "");
        GrpcClient client = newClient();
        idle = new GrpcConsumer(client, group, idleTopic);
        busy = new GrpcConsumer(client, group, busyTopic);
    }

    @Test
    void backlogOfAnotherTopic_endsEachIdlePoll() throws Exception {
        for (int i = 0; i < 50; i++) {
            send(0, "m" + i, "");
        }

        for (int i = 0; i < 49; i++) {
            assertEquals(
                    List.of("m" + i),
                    bodies(busy.receive(busy.simple().setBatchSize(1)).ok()));
            assertEndsEarly(longPoll(idle));
        }
    }

    @Test
    void newMessageOfAnotherTopic_endsAWaitingPoll_whichTakesNothingAfterwards() throws Exception {
        assertEquals(List.of(), busy.receive(busy.simple()).ok());
        var poll = longPoll(idle);
        awaitPolls(idleTopic, 1);

        send(0, "m", "");

        assertEndsEarly(poll);
        awaitPolls(idleTopic, 0);
        assertEquals(1, GrpcConsumer.attemptOf(busy.await(1, busy.simple()).getFirst()));
    }

    @Test
    void resentDeadLetterOfAnotherTopic_endsAPollUntilItIsLeased() throws Exception {
        assertEquals(List.of(), busy.receive(busy.simple()).ok());
        resend("unsubscribed", "other");
        assertTrue(isHeld(idle));

        resend(busyTopic, "m");

        assertEndsEarly(longPoll(idle));
        assertEquals(List.of("m"), bodies(busy.await(1, busy.simple())));
        assertTrue(isHeld(idle));
    }

    @Test
    void topicThatOnlyTheSettingsName_endsAPoll() throws Exception {
        Settings.Builder settings = idle.client.consumerSettings(group, idleTopic, "*").toBuilder()
                .setClientType(ClientType.SIMPLE_CONSUMER)
                .mergeFrom(Settings.newBuilder()
                        .setSubscription(idle.client
                                .consumerSettings(group, busyTopic, "*")
                                .getSubscription())
                        .build());
        send(0, "m", "");
        var _ = idle.client.telemetry(settings.build()).next();

        Waits.until("the Settings at the leader", () -> !isHeld(idle));
    }

    @Test
    void messageInAnotherBrokerGroup_endsThePoll() throws Exception {
        RootClient.createTopic(cluster.group(1), idleTopic, 1, "");
        RootClient.createTopic(cluster.group(1), busyTopic, 1, "");
        for (String topic : List.of(idleTopic, busyTopic)) {
            Waits.until("both broker groups", () -> idle.client.route(topic).getMessageQueuesCount() == 2);
        }
        assertEquals(List.of(), busy.receive(busy.simple()).ok());
        var poll = longPoll(idle);

        send(1, "m", "");

        assertEndsEarly(poll);
    }

    @Test
    void filteredAndLeasedMessages_endNoPoll() throws Exception {
        ReceiveMessageRequest.Builder paid = busy.simple()
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("paid"));
        send(0, "leased", property("TAGS", "paid"));
        assertEquals(List.of("leased"), bodies(busy.await(1, paid)));

        send(0, "filtered", property("TAGS", "placed"));

        assertTrue(isHeld(idle));
    }

    @Test
    void messageBehindItsKey_endsAPollOnlyWhenItIsFree() throws Exception {
        busyTopic = "fifo-" + group;
        RootClient.createTopic(cluster.group(0), busyTopic, 1, "+message.type=FIFO");
        busy = new GrpcConsumer(idle.client, group, busyTopic);
        send(0, "first", property("__SHARDINGKEY", "k"));
        send(0, "second", property("__SHARDINGKEY", "k"));
        List<Message> first = busy.await(1, busy.simple());
        assertEquals(List.of("first"), bodies(first));
        assertTrue(isHeld(idle));

        var poll = longPoll(idle);
        assertEquals(Code.OK, busy.ack(first.getFirst()));

        assertEndsEarly(poll);
    }

    @Test
    void clientThatNeverAsksForTheOtherTopicAgain_doesNotPollInABusyLoop() throws Exception {
        assertEquals(List.of(), busy.receive(busy.simple()).ok());
        send(0, "m", "");

        int earlyEnds = 0;
        while (earlyEnds < 100 && !isHeld(idle)) {
            earlyEnds++;
        }

        assertTrue(earlyEnds > 0 && earlyEnds <= 32, earlyEnds + " polls have ended early");
    }

    @Test
    void parallelPolls_areNotEnded() throws Exception {
        var ofBusy = longPoll(busy);
        awaitPolls(busyTopic, 1);
        var ofIdle = longPoll(idle);
        awaitPolls(idleTopic, 1);

        send(0, "a", "");
        assertEquals(List.of("a"), bodies(ofBusy.get(10, TimeUnit.SECONDS).ok()));
        send(0, "b", "");
        assertEquals(List.of("b"), bodies(busy.await(1, busy.simple())));

        assertFalse(ofIdle.isDone());
        ofIdle.cancel(false);
    }

    @Test
    void memberThatWaitsAtTheOtherTopic_takesItsMessage_andTheNextMessageEndsThePoll() throws Exception {
        GrpcClient client = newClient();
        GrpcConsumer otherIdle = new GrpcConsumer(client, group, idleTopic);
        assertEquals(List.of(), otherIdle.receive(otherIdle.simple()).ok());
        assertEquals(List.of(), busy.receive(busy.simple()).ok());
        var poll = longPoll(idle);
        awaitPolls(busyTopic, 1);
        var ofOther = longPoll(new GrpcConsumer(client, group, busyTopic));
        awaitPolls(busyTopic, 2);

        send(0, "a", "");
        assertEquals(List.of("a"), bodies(ofOther.get(10, TimeUnit.SECONDS).ok()));
        awaitPolls(busyTopic, 1);
        assertFalse(poll.isDone());
        send(0, "b", "");

        assertEndsEarly(poll);
    }

    private static GrpcClient newClient() {
        return GrpcClient.of(cluster.group(0), cluster.group(0).follower(), RootClient.ROOT);
    }

    private void send(int brokerGroup, String body, String properties) {
        RootClient.execute(cluster.group(brokerGroup), WireClient.send(busyTopic, 0, body, properties));
    }

    private void resend(String topic, String body) {
        RootClient.execute(
                cluster.group(0), WireClient.send("%RETRY%" + group, 0, body, property("RETRY_TOPIC", topic)));
    }

    private static CompletableFuture<Received> longPoll(GrpcConsumer consumer) {
        return consumer.start(consumer.simple().setLongPollingTimeout(millis(LONG_POLL_MILLIS)));
    }

    private static void assertEndsEarly(CompletableFuture<Received> poll) throws Exception {
        assertEquals(
                List.of(), poll.get(LONG_POLL_MILLIS / 2, TimeUnit.MILLISECONDS).ok());
    }

    /** Whether a short poll lasts for its whole time. */
    private static boolean isHeld(GrpcConsumer consumer) {
        long start = System.nanoTime();
        assertEquals(
                List.of(),
                consumer.receive(consumer.simple().setLongPollingTimeout(millis(SHORT_POLL_MILLIS)))
                        .ok());
        return System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(SHORT_POLL_MILLIS);
    }

    /** The count includes the polls of other topics that watch this one. */
    private void awaitPolls(String topic, int count) throws Exception {
        String leader = cluster.group(0).address(cluster.group(0).leader());
        Command info = Command.request(RequestCode.POLLING_INFO)
                .with("consumerGroup", group)
                .with("topic", topic);
        Waits.until(
                count + " waiting receives",
                () -> RootClient.ask(leader, info).fields().requiredInt("pollingNum") == count);
    }
}
