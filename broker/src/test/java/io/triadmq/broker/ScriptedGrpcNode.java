package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallTable;
import io.triadmq.broker.grpc.base.Rpc;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.grpc.namespace.Namespaces;
import io.triadmq.broker.grpc.server.CallAuthenticator;
import io.triadmq.broker.grpc.server.CallLimits;
import io.triadmq.broker.grpc.server.GrpcServer;
import io.triadmq.broker.grpc.transport.GrpcTransport;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.tls.NodeTls;
import io.triadmq.protocol.tls.TlsSettings;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A real gRPC server whose SendMessage calls wait until the test answers them. */
final class ScriptedGrpcNode implements AutoCloseable {
    static final String GROUP = "broker-a";

    static final Rpc<SendMessageRequest, SendMessageResponse> SEND = Rpc.unary(
            MessagingServiceGrpc.getSendMessageMethod(),
            SendMessageResponse::getStatus,
            (request, status) ->
                    SendMessageResponse.newBuilder().setStatus(status).build());

    static final Rpc<SendMessageRequest, SendMessageResponse> BATCHED_SEND = SEND.batchedIf(request -> true);

    private static final Rpc<ReceiveMessageRequest, List<ReceiveMessageResponse>> RECEIVE = Rpc.streaming(
            MessagingServiceGrpc.getReceiveMessageMethod(),
            ReceiveMessageResponse::getStatus,
            (request, status) -> List.of(
                    ReceiveMessageResponse.newBuilder().setStatus(status).build()));

    static final Outcome<SendMessageResponse> STORED =
            Outcome.done(SendMessageResponse.newBuilder().setStatus(Statuses.OK).build());

    record Arrival(Call call, CompletableFuture<Outcome<SendMessageResponse>> answer) {}

    final int port = TestPorts.ownPort();
    final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();

    /** The node answers no receive. */
    final AtomicInteger receives = new AtomicInteger();

    final GrpcTransport transport;
    final GrpcServer server;
    volatile @Nullable String unavailable;

    ScriptedGrpcNode(CallLimits limits, int maxConnections, ScheduledExecutorService timer) throws IOException {
        transport = new GrpcTransport(NodeTls.load(TlsSettings.DEFAULT), () -> maxConnections, () -> true);
        server = new GrpcServer(
                limits,
                new CallAuthenticator(AccessConfig.OPEN, null, GROUP, (actor, why) -> {}),
                () -> unavailable,
                null,
                new Namespaces(() -> true, () -> true),
                timer);
        CallTable table = new CallTable();
        table.add(BATCHED_SEND, request -> Requirement.NONE, (call, request) -> {
            Arrival arrival = new Arrival(call, new CompletableFuture<>());
            arrivals.add(arrival);
            return arrival.answer();
        });
        table.add(RECEIVE, request -> Requirement.NONE, (call, request) -> {
            receives.incrementAndGet();
            return new CompletableFuture<>();
        });
        server.start(transport, new InetSocketAddress(TestPorts.OWN_HOST, port), table);
    }

    Arrival next() throws InterruptedException {
        Arrival arrival = arrivals.poll(Waits.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertNotNull(arrival, "no call arrived");
        return arrival;
    }

    @Override
    public void close() {
        server.stopNow();
        transport.close();
    }
}
