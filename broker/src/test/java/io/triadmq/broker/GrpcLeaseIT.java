package io.triadmq.broker;

import static io.triadmq.broker.GrpcConsumer.attemptOf;
import static io.triadmq.broker.GrpcConsumer.bodies;
import static io.triadmq.broker.GrpcConsumer.millis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.TriadCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The renewal and the limits of gRPC consumers' leases, on a broker group of three. */
@Tag("system")
final class GrpcLeaseIT {
    /** Long enough for a renewal on an overloaded machine. */
    private static final long LEASE_MILLIS = 6_000;

    private static final int MAX_LEASES = 16_384;
    private static final int MAX_RECEIVES = 1024;

    private static TestCluster cluster;
    private static TestGroup brokers;

    private String topic;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 3, Map.of());
        brokers = cluster.group(0);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        brokers.start();
        brokers.settled();
        topic = test.getTestMethod().orElseThrow().getName();
        RootClient.createTopic(cluster, topic, 4);
    }

    private GrpcConsumer consumerAt(int node) {
        return new GrpcConsumer(GrpcClient.of(cluster.group(0), node), "G", topic);
    }

    private void send(String body) throws Exception {
        RootClient.execute(cluster.group(0), WireClient.send(topic, 0, body, ""));
    }

    private static Message hold(GrpcConsumer consumer) throws Exception {
        return consumer.await(1, consumer.push().setInvisibleDuration(millis(LEASE_MILLIS)))
                .get(0);
    }

    /**
     * Polls until a lease that is longer than the held ones has run out. Without renewal, their messages would come first.
     *
     * @return the bodies that came
     */
    private List<String> outlastLeases(GrpcConsumer observer) throws Exception {
        send("marker");
        List<Message> seen = new ArrayList<>(
                observer.await(1, observer.simple().setInvisibleDuration(millis(LEASE_MILLIS + 1_000))));
        seen.addAll(observer.await(1, observer.simple()));
        return bodies(seen);
    }

    @Test
    void heldMessage_staysInvisibleThroughALeaderKill_andIsAcknowledgedWithItsFirstHandle() throws Exception {
        int follower = brokers.follower();
        GrpcConsumer holder = consumerAt(follower);
        holder.client.telemetry(holder.client.consumerSettings("G", topic, "*")).next();
        send("held");
        Message held = hold(holder);

        brokers.node(brokers.leader()).crash();

        assertEquals(List.of("marker", "marker"), outlastLeases(consumerAt(follower)));
        assertEquals(Code.OK, holder.ack(held));
    }

    @Test
    @Tag("long")
    void heldMessage_staysInvisibleWhenItsNodeHandsLeadershipOver() throws Exception {
        int leader = brokers.leader();
        GrpcConsumer holder = consumerAt(leader);
        holder.client.telemetry(holder.client.consumerSettings("G", topic, "*")).next();
        send("held");
        Message held = hold(holder);

        RootClient.execute(cluster.group(0), Command.request(TriadCode.TRANSFER_LEADER));
        brokers.settled();

        assertEquals(List.of("marker", "marker"), outlastLeases(consumerAt(leader)));
        assertEquals(Code.OK, holder.ack(held));
    }

    @Test
    void messageHeldAtAKilledLeader_isAcknowledgedThroughAnotherNode() throws Exception {
        int leader = brokers.leader();
        GrpcConsumer holder = consumerAt(leader);
        GrpcConsumer reconnected = consumerAt(brokers.follower());
        send("held");
        Message held = holder.await(1, holder.push()).get(0);

        brokers.node(leader).crash();
        brokers.leader();

        Waits.until("the acknowledgement", () -> reconnected.ack(held) == Code.OK);
        assertEquals(Code.INVALID_RECEIPT_HANDLE, reconnected.retryAfter(held, 0));
    }

    @Test
    void renewal_endsWhenTheClientDies() throws Exception {
        GrpcConsumer holder = consumerAt(brokers.follower());
        holder.client.telemetry(holder.client.consumerSettings("G", topic, "*")).next();
        send("held");
        holder.await(1, holder.push().setInvisibleDuration(millis(1_000)));

        holder.client.close();

        GrpcConsumer next = consumerAt(brokers.leader());
        assertEquals(2, attemptOf(next.await(1, next.simple()).get(0)));
    }

    @Test
    void backOffSetThroughAnotherNode_isNotReplacedByARenewal() throws Exception {
        GrpcConsumer holder = consumerAt(brokers.follower());
        holder.client.telemetry(holder.client.consumerSettings("G", topic, "*")).next();
        send("held");
        Message held = hold(holder);
        GrpcConsumer elsewhere = consumerAt(brokers.leader());

        assertEquals(Code.OK, elsewhere.retryAfter(held, LEASE_MILLIS / 2));

        assertEquals(2, attemptOf(elsewhere.await(1, elsewhere.simple()).get(0)));
    }

    @Test
    void stoppingNode_answersItsPolls() throws Exception {
        int follower = brokers.follower();
        GrpcConsumer consumer = consumerAt(follower);
        var poll = consumer.start(consumer.push().setLongPollingTimeout(millis(20_000)));
        consumer.client.heartbeat();
        consumer.receive(consumer.push());

        brokers.node(follower).stop();

        assertEquals(
                List.of(), poll.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS).ok());
    }

    @Test
    void pendingReceives_areLimitedPerClient() throws Exception {
        GrpcConsumer greedy = consumerAt(brokers.leader());
        List<CompletableFuture<GrpcConsumer.Received>> polls = new ArrayList<>();
        for (int i = 0; i <= MAX_RECEIVES; i++) {
            polls.add(greedy.start(greedy.push().setLongPollingTimeout(millis(20_000))));
        }

        var first = (GrpcConsumer.Received) CompletableFuture.anyOf(polls.toArray(CompletableFuture<?>[]::new))
                .get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertEquals(Code.TOO_MANY_REQUESTS, first.status().getCode());
        assertTrue(
                first.status().getMessage().contains("pending receives"),
                first.status().getMessage());
        GrpcConsumer other = consumerAt(brokers.leader());
        assertEquals(List.of(), other.receive(other.push()).ok());
        polls.forEach(poll -> poll.cancel(false));
        Waits.until(
                "room for a receive",
                () -> greedy.receive(greedy.push()).status().getCode() == Code.OK);
    }

    @Test
    void leases_areLimitedPerClient_untilItAcknowledgesThroughAnyNode() throws Exception {
        String leader = brokers.address(brokers.leader());
        try (WireClient wire = new WireClient()) {
            for (int sent = 0; sent <= MAX_LEASES; sent += 512) {
                List<CompletableFuture<Command>> sends = IntStream.range(0, 512)
                        .mapToObj(i -> wire.call(leader, WireClient.send(topic, i % 4, "m", "")))
                        .toList();
                sends.forEach(answer -> WireClient.ok(answer.join()));
            }
        }
        GrpcConsumer greedy = consumerAt(brokers.leader());
        List<Message> held = new ArrayList<>();
        while (held.size() < MAX_LEASES) {
            held.addAll(greedy.receive(greedy.simple()).ok());
        }

        assertEquals(
                Code.TOO_MANY_REQUESTS, greedy.receive(greedy.simple()).status().getCode());
        Waits.until(
                "the condition",
                () ->
                        NodeStatus.fromJson(RootClient.ask(leader, Command.request(TriadCode.NODE_STATUS))
                                        .body())
                                .conditions()
                                .stream()
                                .anyMatch(condition ->
                                        condition.fails() && condition.problem().contains("unacknowledged messages")));
        List<String> handles =
                held.stream().limit(64).map(GrpcConsumer::handleOf).toList();
        assertEquals(
                Code.OK, consumerAt(brokers.follower()).ack(handles).getStatus().getCode());

        Waits.until(
                "room for more leases",
                () -> !greedy.receive(greedy.simple()).messages().isEmpty());
    }
}
