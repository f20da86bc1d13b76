package io.triadmq.broker.cluster.messaging.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.fixture.NodeStatusFixture;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.testing.FakeLeadership;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcException;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

final class LeaderRpcClientTest {
    private static final String INNER = "inner1:10911";
    private static final String OUTER = "outer:10911";
    private static final String PROBE = " " + TriadCode.NODE_STATUS;

    private final List<String> sent = new ArrayList<>();
    private final List<CompletableFuture<Command>> answers = new ArrayList<>();
    private final FakeLeadership leadership = new FakeLeadership();
    private final LeaderRpcClient client = new LeaderRpcClient(
            new LiveRoster(new NodeIdentity(
                    "c",
                    "g",
                    "n0",
                    List.of(new Peer("n0", "inner0", 1), new Peer("n1", "inner1", 1)),
                    "",
                    true,
                    /* joins= */ false)),
            leadership,
            new RecordingClient());

    @Test
    void calls_waitForTheProbe_andGoToTheInnerAddressInOrder() {
        leadership.follow(1, "n1", OUTER);
        CompletableFuture<Command> first = call(1);
        var unused = call(2);
        assertEquals(List.of(INNER + PROBE), sent);

        answerProbe(0, "g");
        unused = call(3);

        assertEquals(List.of(INNER + PROBE, INNER + " 1", INNER + " 2", INNER + " 3"), sent);
        answers.get(1).complete(Command.request(7));
        assertEquals(7, first.join().code());
        assertEquals(OUTER, client.advertisedAddress(INNER));
    }

    @Test
    void equalAddresses_needNoProbe() {
        leadership.follow(1, "n1", INNER);
        var unused = client.invoke(INNER, Command.request(1), Duration.ZERO);
        assertEquals(List.of(INNER + " 1"), sent);
    }

    @Test
    void closedInnerAddress_fallsBack_andIsNotWaitedForInTheNextTerm() {
        leadership.follow(1, "n1", OUTER);
        var unused = call(1);
        answers.get(0).completeExceptionally(new RpcException(RpcException.Kind.NOT_SENT, "refused"));
        answerProbe(1, "g");
        leadership.follow(2, "n1", OUTER);
        unused = call(2);

        assertEquals(List.of(INNER + PROBE, OUTER + PROBE, OUTER + " 1", OUTER + PROBE), sent);
    }

    @Test
    void nodeOfAnotherGroup_getsNoRequest() {
        leadership.follow(1, "n1", OUTER);
        CompletableFuture<Command> call = call(1);
        answerProbe(0, "other");
        answerProbe(1, "other");

        assertNotSent(call);
        assertEquals(List.of(INNER + PROBE, OUTER + PROBE), sent);
    }

    @Test
    void slowLeader_isProbedAgainAtTheInnerAddress() {
        leadership.follow(1, "n1", OUTER);
        CompletableFuture<Command> call = call(1);
        answers.get(0).completeExceptionally(new RpcException(RpcException.Kind.TIMEOUT, "slow"));
        assertNotSent(call);

        assertFalse(call(2).isDone());
        assertEquals(List.of(INNER + PROBE, INNER + PROBE), sent);
    }

    @Test
    void changeOfLeader_failsWaitingAndLaterCallsAsNotSent() {
        leadership.follow(1, "n1", OUTER);
        CompletableFuture<Command> call = call(1);
        leadership.lead(2);
        answerProbe(0, "g");

        assertNotSent(call);
        assertNotSent(call(2));
        assertEquals(List.of(INNER + PROBE), sent);
    }

    private CompletableFuture<Command> call(int code) {
        return client.invoke(OUTER, Command.request(code), Duration.ZERO);
    }

    private void answerProbe(int index, String group) {
        NodeStatus status = NodeStatusFixture.of("n1", "LEADER")
                .with("group", group)
                .with("number", 2)
                .with("address", OUTER)
                .with("serving", true)
                .with("leaderId", "n1")
                .with("leaderAddress", OUTER)
                .with("firstIndex", 0)
                .build();
        answers.get(index)
                .complete(Command.response(Command.request(TriadCode.NODE_STATUS), ResponseCode.SUCCESS)
                        .withBody(status.toJson()));
    }

    private static void assertNotSent(CompletableFuture<Command> call) {
        Throwable cause =
                assertThrows(CompletionException.class, () -> call.getNow(null)).getCause();
        assertEquals(RpcException.Kind.NOT_SENT, ((RpcException) cause).kind());
    }

    private final class RecordingClient implements RpcClient {
        @Override
        public CompletableFuture<Command> invoke(String address, Command request, Duration timeout) {
            sent.add(address + " " + request.code());
            answers.add(new CompletableFuture<>());
            return answers.get(answers.size() - 1);
        }

        @Override
        public CompletableFuture<Void> sendOneWay(String address, Command request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> connect(String address) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isConnected(String address) {
            return false;
        }

        @Override
        public void disconnect(String address, String reason) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
