package io.triadmq.broker;

import static io.triadmq.broker.ScriptedGrpcNode.BATCHED_SEND;
import static io.triadmq.broker.ScriptedGrpcNode.GROUP;
import static io.triadmq.broker.ScriptedGrpcNode.SEND;
import static io.triadmq.broker.ScriptedGrpcNode.STORED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import io.triadmq.broker.cluster.messaging.forward.LeaderRpcClient;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallBatch;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.ForwardRetry;
import io.triadmq.broker.grpc.base.Hop;
import io.triadmq.broker.grpc.base.Origin;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.grpc.forward.LeaderForwarder;
import io.triadmq.broker.grpc.forward.LeaderLocator;
import io.triadmq.broker.grpc.forward.PeerChannels;
import io.triadmq.broker.grpc.route.OwnMembers;
import io.triadmq.broker.grpc.server.CallLimits;
import io.triadmq.broker.grpc.transport.GrpcTransport;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.testing.FakeLeadership;
import io.triadmq.broker.testing.FakeRpcClient;
import io.triadmq.protocol.command.GrpcMember;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.tls.NodeTls;
import io.triadmq.protocol.tls.TlsSettings;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.testing.TestPorts;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower's forwarding, over sockets to a leader whose answers the test chooses. */
final class GrpcForwardingTest {
    private static final String LEADER_ADDRESS = TestPorts.OWN_HOST + ":1";
    private static final Origin CLIENT = new Origin("c", "JAVA", new InetSocketAddress("192.0.2.7", 4711), null, null);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final FakeLeadership leadership = new FakeLeadership();
    private final AtomicInteger localRuns = new AtomicInteger();
    private volatile Duration holdTime = Waits.TIMEOUT;
    private ScriptedGrpcNode leader;
    private GrpcTransport transport;
    private PeerChannels channels;
    private LeaderForwarder forwarder;

    /** This node is n0. The scripted node is n1, and n2 serves no gRPC. */
    @BeforeEach
    void start() throws Exception {
        String host = TestPorts.OWN_HOST;
        leader = new ScriptedGrpcNode(CallLimits.of(1 << 20, 1 << 28), 10, timer);
        List<Peer> peers = List.of(new Peer("n0", host, 2), new Peer("n1", host, 3), new Peer("n2", host, 4));
        LiveRoster roster = new LiveRoster(new NodeIdentity("c", GROUP, "n0", peers, "", true, /* joins= */ false));
        GrpcMember remote = new GrpcMember("n1", host, host, "", leader.port);
        NodeStatus status = NodeStatus.fromJson("{\"nodeId\":\"n1\"}".getBytes(StandardCharsets.UTF_8))
                .withGrpc(remote.address(), List.of(remote, GrpcMember.without("n2")));
        OwnMembers members = new OwnMembers(
                new GrpcMember("n0", host, host, "", 5),
                roster,
                leadership,
                () -> CompletableFuture.completedFuture(List.of(status)));
        LeaderRpcClient toLeader = new LeaderRpcClient(roster, leadership, new FakeRpcClient());
        transport = new GrpcTransport(NodeTls.load(TlsSettings.DEFAULT), () -> 10, () -> true);
        channels = new PeerChannels(transport, () -> null);
        forwarder = new LeaderForwarder(
                new LeaderLocator(GROUP, leadership, toLeader, members, null),
                channels,
                () -> holdTime,
                () -> false,
                timer);
        leadership.follow(1, "n1", LEADER_ADDRESS);
        members.start(timer);
        forwarder.start();
        Waits.until("the members", () -> members.all().size() == 3);
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
        channels.close();
        transport.close();
        leader.close();
    }

    private static Call call(Hop hop) {
        return new Call(CLIENT, hop, null, null, Waits.TIMEOUT);
    }

    private CompletableFuture<Outcome<SendMessageResponse>> forward(Call call, String group, ForwardRetry retry) {
        return forwarder.onLeader(
                call, group, SEND, SendMessageRequest.getDefaultInstance(), retry, (same, request) -> {
                    localRuns.incrementAndGet();
                    return CompletableFuture.completedFuture(STORED);
                });
    }

    private CompletableFuture<Outcome<SendMessageResponse>> forward(ForwardRetry retry) {
        return forward(call(Hop.CLIENT), "", retry);
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** The fake is not thread-safe, and the forwarder reads it on the timer thread. */
    private void onTimer(Runnable change) throws Exception {
        timer.submit(change).get();
    }

    @Test
    void leader_seesTheClientsAddressAndDeadline() throws Exception {
        var result = forward(ForwardRetry.NEVER);
        ScriptedGrpcNode.Arrival arrival = leader.next();
        assertEquals(CLIENT, arrival.call().origin());
        assertEquals(Hop.LEADER, arrival.call().hop());
        assertTrue(arrival.call().remainingMillis() < Waits.TIMEOUT.toMillis());
        arrival.answer().complete(STORED);
        assertEquals(STORED, await(result));
    }

    @Test
    void refusalsAndUnknown_comeBackAsTheyWere() throws Exception {
        List<Outcome<SendMessageResponse>> failures =
                List.of(Outcome.refused(Cause.DISK_FULL, "磁盘已满"), new Outcome.Unknown<>("no majority yet"));
        for (Outcome<SendMessageResponse> failure : failures) {
            var result = forward(ForwardRetry.NEVER);
            leader.next().answer().complete(failure);
            assertEquals(failure, await(result));
        }
        var result = forward(ForwardRetry.NEVER);
        leader.next().answer().completeExceptionally(new CallRefusal(Code.ILLEGAL_MESSAGE_TAG, "bad tag"));
        CallRefusal refusal = (CallRefusal)
                assertThrows(ExecutionException.class, () -> await(result)).getCause();
        assertEquals(Statuses.of(Code.ILLEGAL_MESSAGE_TAG, "bad tag"), refusal.status());
    }

    @Test
    void notLeader_isRetriedEvenWhenARetryIsUnsafe() throws Exception {
        var result = forward(ForwardRetry.NEVER);
        leader.next().answer().complete(new Outcome.NotLeader<>(null));
        leader.next().answer().complete(STORED);
        assertEquals(STORED, await(result));
    }

    @Test
    void refusalAfterAnUnknownAttempt_isUnknown() throws Exception {
        var result = forward(ForwardRetry.SAFE);
        leader.next().answer().complete(new Outcome.Unknown<>("lost"));
        leader.next().answer().complete(Outcome.refused(Cause.OVERLOADED, "busy"));
        assertInstanceOf(Outcome.Unknown.class, await(result));
    }

    @Test
    void connectionLostAfterTheSend_isUnknown() throws Exception {
        var result = forward(ForwardRetry.NEVER);
        assertNotNull(leader.next());
        leader.close();
        assertInstanceOf(Outcome.Unknown.class, await(result));
    }

    @Test
    void closedPort_isARefusalThatNamesIt() throws Exception {
        leader.close();
        holdTime = Duration.ofMillis(100);
        Outcome.Refused<?> refused = assertInstanceOf(Outcome.Refused.class, await(forward(ForwardRetry.NEVER)));
        assertTrue(refused.detail().contains(":" + leader.port), refused.detail());
        assertTrue(refused.detail().endsWith("nothing was executed"), refused.detail());
    }

    @Test
    void leaderWithoutGrpc_isARefusalThatNamesIt() throws Exception {
        onTimer(() -> leadership.follow(2, "n2", LEADER_ADDRESS));
        holdTime = Duration.ZERO;
        Outcome.Refused<?> refused = assertInstanceOf(Outcome.Refused.class, await(forward(ForwardRetry.NEVER)));
        assertTrue(refused.detail().contains("n2, the leader of broker-a, does not serve gRPC"), refused.detail());
    }

    @Test
    void callDuringAnElection_waitsForTheNewLeader_unlessItsClientHasGone() throws Exception {
        onTimer(() -> leadership.nobodyLeads(2));
        Call abandoned = call(Hop.CLIENT);
        var dropped = forward(abandoned, "", ForwardRetry.NEVER);
        var result = forward(ForwardRetry.NEVER);
        abandoned.cancel();
        assertFalse(result.isDone());
        onTimer(() -> leadership.lead(2));
        assertEquals(STORED, await(result));
        assertInstanceOf(Outcome.NotLeader.class, await(dropped));
        assertEquals(1, localRuns.get());
    }

    @Test
    void stoppingLeader_executesNothing_andTheCallGoesToItsSuccessor() throws Exception {
        leader.unavailable = "the broker is stopping";
        var result = forward(ForwardRetry.NEVER);
        Waits.until("a second attempt", () -> forwarder.forwardedCount() > 1);
        onTimer(() -> leadership.lead(2));
        assertEquals(STORED, await(result));
        assertEquals(List.of(), List.copyOf(leader.arrivals));
    }

    @Test
    void silentFormerLeader_isGivenUp_andOnlyASafeCallRunsAgain() throws Exception {
        var safe = forward(ForwardRetry.SAFE);
        var unsafe = forward(ForwardRetry.NEVER);
        List<Call> stuck = List.of(leader.next().call(), leader.next().call());
        onTimer(() -> leadership.lead(2));
        assertEquals(STORED, await(safe));
        assertInstanceOf(Outcome.Unknown.class, await(unsafe));
        assertEquals(1, localRuns.get());
        Waits.until("the cancellations", () -> stuck.stream().allMatch(Call::isCancelled));
    }

    @Test
    void cancellation_reachesTheLeader() throws Exception {
        Call call = call(Hop.CLIENT);
        var unused = forward(call, "", ForwardRetry.SAFE);
        Call atLeader = leader.next().call();
        call.cancel();
        Waits.until(
                "the cancellation",
                () -> atLeader.isCancelled() && !atLeader.asSession().isOpen());
    }

    private static Call callOf(String clientId) {
        return new Call(
                new Origin(clientId, "JAVA", CLIENT.address(), null, null), Hop.CLIENT, null, null, Waits.TIMEOUT);
    }

    private CompletableFuture<Outcome<SendMessageResponse>> batched(Call call, ForwardRetry retry) {
        return forwarder.onLeader(
                call, "", BATCHED_SEND, SendMessageRequest.getDefaultInstance(), retry, (same, request) -> {
                    localRuns.incrementAndGet();
                    return CompletableFuture.completedFuture(STORED);
                });
    }

    /** Leaves as many calls unanswered as make the next ones wait. The result answers them. */
    private Runnable occupyLeader() throws Exception {
        var unused =
                List.of(batched(callOf("first"), ForwardRetry.NEVER), batched(callOf("second"), ForwardRetry.NEVER));
        List<ScriptedGrpcNode.Arrival> arrivals = List.of(leader.next(), leader.next());
        return () -> arrivals.forEach(arrival -> arrival.answer().complete(STORED));
    }

    @Test
    void waitingCalls_travelAsOneCall_andEachKeepsItsClientAndOutcome() throws Exception {
        Runnable answerEarlier = occupyLeader();
        List<Call> calls = Stream.of("a", "b", "c", "d", "e")
                .map(GrpcForwardingTest::callOf)
                .toList();
        var results =
                calls.stream().map(call -> batched(call, ForwardRetry.NEVER)).toList();
        answerEarlier.run();
        List<CompletableFuture<Outcome<SendMessageResponse>>> answers = new ArrayList<>();
        for (Call call : calls) {
            ScriptedGrpcNode.Arrival arrival = leader.next();
            assertEquals(call.origin(), arrival.call().origin());
            assertTrue(arrival.call().remainingMillis() < Waits.TIMEOUT.toMillis());
            answers.add(arrival.answer());
        }
        Waits.until("one open call", () -> leader.server.openCalls() == 1);

        List<Outcome<SendMessageResponse>> outcomes =
                List.of(STORED, Outcome.refused(Cause.DISK_FULL, "磁盘已满"), new Outcome.Unknown<>("no majority yet"));
        answers.get(4).complete(new Outcome.NotLeader<>(null));
        answers.get(3).completeExceptionally(new CallRefusal(Code.ILLEGAL_MESSAGE_TAG, "bad tag"));
        for (int i = 0; i < outcomes.size(); i++) {
            answers.get(i).complete(outcomes.get(i));
        }
        for (int i = 0; i < outcomes.size(); i++) {
            assertEquals(outcomes.get(i), await(results.get(i)));
        }
        CallRefusal refusal = (CallRefusal) assertThrows(ExecutionException.class, () -> await(results.get(3)))
                .getCause();
        assertEquals(Code.ILLEGAL_MESSAGE_TAG, refusal.code());
        ScriptedGrpcNode.Arrival retry = leader.next();
        assertEquals("e", retry.call().clientId());
        retry.answer().complete(STORED);
        assertEquals(STORED, await(results.get(4)));
    }

    @Test
    void fullBatch_doesNotWait_andALostConnectionMakesAllOfItUnknown() throws Exception {
        var unused = occupyLeader();
        var results = Stream.generate(() -> batched(callOf("a"), ForwardRetry.NEVER))
                .limit(CallBatch.MAX_ENTRIES)
                .toList();
        for (int i = 0; i < results.size(); i++) {
            assertEquals("a", leader.next().call().clientId());
        }
        leader.close();
        for (var result : results) {
            assertInstanceOf(Outcome.Unknown.class, await(result));
        }
    }

    @Test
    void cancelledCall_isLeftOutOfItsBatch_orLeavesTheOthersAlone() throws Exception {
        Runnable answerEarlier = occupyLeader();
        Call early = callOf("early");
        Call late = callOf("late");
        var results = Stream.of(early, late, callOf("stays"))
                .map(call -> batched(call, ForwardRetry.NEVER))
                .toList();
        early.cancel();
        assertInstanceOf(Outcome.NotLeader.class, await(results.get(0)));
        answerEarlier.run();
        List<ScriptedGrpcNode.Arrival> arrivals = List.of(leader.next(), leader.next());
        assertEquals(
                List.of("late", "stays"),
                arrivals.stream().map(each -> each.call().clientId()).toList());
        late.cancel();
        arrivals.forEach(arrival -> arrival.answer().complete(STORED));
        assertEquals(STORED, await(results.get(2)));
    }

    @Test
    void batchAtASilentFormerLeader_isGivenUp_andOnlyASafeCallRunsAgain() throws Exception {
        Runnable answerEarlier = occupyLeader();
        var safe = batched(callOf("safe"), ForwardRetry.SAFE);
        var unsafe = batched(callOf("unsafe"), ForwardRetry.NEVER);
        answerEarlier.run();
        List<Call> stuck = List.of(leader.next().call(), leader.next().call());
        onTimer(() -> leadership.lead(2));
        assertEquals(STORED, await(safe));
        assertInstanceOf(Outcome.Unknown.class, await(unsafe));
        assertEquals(1, localRuns.get());
        Waits.until("the cancellations", () -> stuck.stream().allMatch(Call::isCancelled));
    }

    @Test
    void forwardedCall_neverTravelsInACircle() throws Exception {
        assertInstanceOf(Outcome.NotLeader.class, await(forward(call(Hop.LEADER), "", ForwardRetry.SAFE)));
        assertInstanceOf(Outcome.Refused.class, await(forward(call(Hop.GROUP), "broker-b", ForwardRetry.SAFE)));
        assertEquals(0, forwarder.forwardedCount());
    }
}
