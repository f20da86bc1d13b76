package io.triadmq.broker;

import static io.triadmq.broker.ScriptedGrpcNode.STORED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.Status;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.grpc.server.CallLimits;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bounds on connections, calls and bytes, on a real server with small limits. */
final class GrpcLimitsTest {
    private static final int KIB = 1024;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<GrpcClient> clients = new ArrayList<>();
    private ScriptedGrpcNode node;

    @BeforeEach
    void start() throws IOException {
        node = new ScriptedGrpcNode(new CallLimits(200 * KIB, 5, 3, 250 * KIB, 100 * KIB), 2, timer);
    }

    @AfterEach
    void stop() {
        clients.forEach(GrpcClient::close);
        node.close();
        timer.shutdownNow();
    }

    private GrpcClient connect() {
        clients.add(new GrpcClient(TestPorts.OWN_HOST, node.port, InsecureChannelCredentials.create()));
        return clients.get(clients.size() - 1);
    }

    private static SendMessageRequest request(int bodyBytes) {
        return SendMessageRequest.newBuilder()
                .addMessages(Message.newBuilder().setBody(ByteString.copyFrom(new byte[bodyBytes])))
                .build();
    }

    private ScriptedGrpcNode.Arrival open(GrpcClient client, int bodyBytes) throws Exception {
        var unused = MessagingServiceGrpc.newFutureStub(client.channel()).sendMessage(request(bodyBytes));
        return node.next();
    }

    private static void assertOverloaded(String reason, GrpcClient client, int bodyBytes) {
        Status status = client.stub().sendMessage(request(bodyBytes)).getStatus();
        assertEquals(Code.TOO_MANY_REQUESTS, status.getCode());
        assertTrue(status.getMessage().contains(reason), status.getMessage());
    }

    private void awaitOpenCalls(int calls) throws Exception {
        Waits.until(calls + " open calls", () -> node.server.openCalls() == calls);
    }

    @Test
    void calls_areBoundedPerConnectionAndPerNode_andABrokenConnectionFreesItsShare() throws Exception {
        GrpcClient first = connect();
        GrpcClient second = connect();
        Call cancelled = open(first, 1).call();
        open(first, 1);
        open(first, 1);
        assertOverloaded("this connection has 3 open calls", first, 1);
        awaitOpenCalls(3);
        open(second, 1);
        open(second, 1);
        assertOverloaded("this node has 5 open gRPC calls", second, 1);
        first.close();
        awaitOpenCalls(2);
        Waits.until("the cancellation", cancelled::isCancelled);
        assertNotNull(open(second, 1));
    }

    @Test
    void receivesBeyondTheirBudget_areRefused_andSendsGoOn() throws Exception {
        GrpcClient client = connect();
        AtomicInteger refused = new AtomicInteger();
        for (int started = 1; started <= 8; started++) {
            var receive = client.channel().newCall(MessagingServiceGrpc.getReceiveMessageMethod(), CallOptions.DEFAULT);
            receive.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(ReceiveMessageResponse response) {
                            refused.addAndGet(response.getStatus().getCode() == Code.TOO_MANY_REQUESTS ? 1 : 0);
                        }
                    },
                    new Metadata());
            receive.request(1);
            receive.sendMessage(ReceiveMessageRequest.getDefaultInstance());
            receive.halfClose();
            int expected = started;
            Waits.until("the receive", () -> node.receives.get() + refused.get() == expected);
        }

        assertEquals(5, node.receives.get());
        assertNotNull(open(client, 1));
        assertNotNull(open(connect(), 150 * KIB));
        awaitOpenCalls(7);
        client.close();
        awaitOpenCalls(1);
    }

    @Test
    void requestBytes_areBounded_whileSmallCallsGoOn() throws Exception {
        GrpcClient client = connect();
        ScriptedGrpcNode.Arrival large = open(client, 150 * KIB);
        assertOverloaded("bytes of gRPC requests", client, 150 * KIB);
        open(client, 10).answer().complete(STORED);
        large.answer().complete(STORED);
        awaitOpenCalls(0);
        assertNotNull(open(client, 150 * KIB));
    }

    @Test
    void oversizedRequest_getsTheProtocolsStatus_andIsNotReadToItsEnd() throws Exception {
        GrpcClient client = connect();
        for (int bytes : List.of(201 * KIB, 30 * KIB * KIB)) {
            assertEquals(
                    Code.PAYLOAD_TOO_LARGE,
                    client.stub().sendMessage(request(bytes)).getStatus().getCode());
        }
        assertEquals(List.of(), List.copyOf(node.arrivals));
        awaitOpenCalls(0);
    }

    @Test
    void clientThatDoesNotReadItsResponses_getsNoFurtherCalls_andItsOpenCallsWait() throws Exception {
        GrpcClient client = connect();
        ClientSession parked = open(client, 1).call().asSession();
        assertFalse(parked.isBehind());
        ClientCall<SendMessageRequest, SendMessageResponse> unread =
                client.channel().newCall(MessagingServiceGrpc.getSendMessageMethod(), CallOptions.DEFAULT);
        unread.start(new ClientCall.Listener<>() {}, new Metadata());
        unread.sendMessage(request(1));
        unread.halfClose();
        // Larger than any flow-control window of the client.
        SendMessageResponse huge = SendMessageResponse.newBuilder()
                .addEntries(SendResultEntry.newBuilder().setMessageId("x".repeat(20 * KIB * KIB)))
                .build();
        CompletableFuture<Outcome<SendMessageResponse>> answer = node.next().answer();
        Waits.until("the server to wait for the answer", () -> answer.getNumberOfDependents() > 0);
        answer.complete(Outcome.done(huge));
        assertOverloaded("unread responses", client, 1);
        assertTrue(parked.isBehind());
        CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
        parked.whenCaughtUp(() -> caughtUp.complete(parked.isOpen() && !parked.isBehind()));
        assertFalse(caughtUp.isDone());
        unread.cancel("the test is over", null);
        assertTrue(caughtUp.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        awaitOpenCalls(1);
        assertNotNull(open(client, 1));
    }

    @Test
    void connectionAboveTheLimit_isClosed() throws Exception {
        open(connect(), 1);
        open(connect(), 1);
        StatusRuntimeException failure = assertThrows(
                StatusRuntimeException.class, () -> connect().stub().sendMessage(request(1)));
        assertEquals(io.grpc.Status.Code.UNAVAILABLE, failure.getStatus().getCode());
        assertEquals(2, node.transport.plainConnections());
    }

    @Test
    void plannedStop_answersTheCallsInFlight() throws Exception {
        var response = MessagingServiceGrpc.newFutureStub(connect().channel()).sendMessage(request(1));
        ScriptedGrpcNode.Arrival arrival = node.next();
        node.server.beginStop();
        arrival.answer().complete(STORED);
        assertEquals(
                Statuses.OK,
                response.get(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS).getStatus());
    }
}
