package io.triadmq.protocol.transport;

import static io.triadmq.protocol.transport.RpcPair.LONG;
import static io.triadmq.protocol.transport.RpcPair.await;
import static io.triadmq.protocol.transport.RpcPair.failure;
import static io.triadmq.protocol.transport.RpcPair.get;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelOutboundBuffer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.CommandCodec;
import io.triadmq.protocol.command.FrameBuffer;
import io.triadmq.protocol.tls.ClientEngines;
import io.triadmq.protocol.tls.ClientTls;
import io.triadmq.protocol.tls.ClientTls.Verification;
import io.triadmq.protocol.tls.ServerEngines;
import io.triadmq.protocol.tls.ServerTls;
import io.triadmq.protocol.tls.ServerTls.ClientAuth;
import io.triadmq.protocol.tls.ServerTls.Mode;
import io.triadmq.protocol.tls.TlsFiles;
import io.triadmq.protocol.tls.TlsPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Servers in test mode. {@code ClientTlsIT} covers certificates. */
final class TlsTransportIT {
    private static final long DIRECT_BYTES = 1L << 30;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final AtomicInteger handled = new AtomicInteger();
    private final List<Connection> accepted = new CopyOnWriteArrayList<>();
    private RequestHandler handler = RpcPair::echo;
    private ServerEngines engines;
    private NettyRpcServer server;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private void serve(Mode mode, ClientAuth clientAuth, Duration handshakeTimeout) throws IOException {
        engines =
                ServerEngines.load(new ServerTls(mode, TlsFiles.NONE, clientAuth, false, TlsPolicy.DEFAULT, Set.of()));
        server = NettyRpcServer.start(
                RpcServerConfig.of("127.0.0.1", List.of(0)),
                new TlsAcceptor(engines, handshakeTimeout),
                DIRECT_BYTES,
                (connection, request, responder) -> {
                    handled.incrementAndGet();
                    handler.handle(connection, request, responder);
                },
                new ConnectionListener() {
                    @Override
                    public void opened(Connection connection) {
                        accepted.add(connection);
                    }

                    @Override
                    public void closed(Connection connection) {
                        accepted.remove(connection);
                    }
                });
        open.add(server);
    }

    private static ClientEngines tls(Verification verification) throws IOException {
        return ClientEngines.load(new ClientTls(TlsFiles.NONE, verification));
    }

    private NettyRpcClient client(@Nullable ClientEngines tls) {
        NettyRpcClient client = new NettyRpcClient(1, LONG, RpcPair::echo, RpcClient.DisconnectListener.NONE, tls);
        open.add(client);
        return client;
    }

    private CompletableFuture<Command> ask(RpcClient client, byte[] body) {
        return client.invoke(
                "127.0.0.1:" + server.ports().get(0), Command.request(1).withBody(body), LONG);
    }

    private void assertNotSent(@Nullable ClientEngines tls, String cause) throws Exception {
        RpcException failure = failure(ask(client(tls), new byte[100]));
        assertTrue(failure.getMessage().contains(cause), failure.getMessage());
        assertEquals(RpcException.Kind.NOT_SENT, failure.kind());
        assertEquals(0, handled.get());
    }

    @Test
    void permissivePort_servesBothKindsAndMakesItsCertificateAtTheFirstHandshake() throws Exception {
        serve(Mode.PERMISSIVE, ClientAuth.NONE, LONG);

        get(ask(client(null), new byte[1]));
        assertTrue(engines.context().isEmpty());
        NettyRpcClient encrypted = client(tls(Verification.NONE));
        get(ask(encrypted, new byte[1]));

        assertEquals(List.of(1, 1), List.of(server.plainConnectionCount(), server.tlsConnectionCount()));
        assertEquals(0, get(accepted.get(1).invoke(Command.request(2), LONG)).code());
        encrypted.close();
        await(() -> server.tlsConnectionCount() == 0 && server.connectionCount() == 1);
    }

    @Test
    void framesOfAllSizesInFlightTogether_arriveWhole() throws Exception {
        serve(Mode.ENFORCING, ClientAuth.NONE, LONG);
        NettyRpcClient client = client(tls(Verification.NONE));
        Random random = new Random(7);
        List<byte[]> bodies = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            bodies.add(new byte[i == 100 ? 3 << 20 : 1 + random.nextInt(1 << (1 + random.nextInt(17)))]);
            random.nextBytes(bodies.get(i));
        }

        List<CompletableFuture<Command>> answers =
                bodies.stream().map(body -> ask(client, body)).toList();

        for (int i = 0; i < bodies.size(); i++) {
            assertArrayEquals(bodies.get(i), get(answers.get(i)).body());
        }
    }

    @Test
    void plainClientOnAnEnforcingPort_learnsWhy() throws Exception {
        serve(Mode.ENFORCING, ClientAuth.NONE, LONG);
        assertNotSent(null, "accepts only TLS");
        await(() -> server.connectionCount() == 0);
    }

    @Test
    void tlsClientOnADisabledPort_doesNotFallBack() throws Exception {
        serve(Mode.DISABLED, ClientAuth.NONE, LONG);
        assertNotSent(tls(Verification.NONE), "tls.server.mode=disabled");
    }

    @Test
    void verifyingClient_refusesTheTestCertificate() throws Exception {
        serve(Mode.PERMISSIVE, ClientAuth.NONE, LONG);
        assertNotSent(tls(Verification.CHAIN_AND_HOST_NAME), "self-signed test certificate");
    }

    @Test
    void clientWithoutARequiredCertificate_learnsWhy() throws Exception {
        serve(Mode.ENFORCING, ClientAuth.REQUIRE, LONG);
        assertNotSent(tls(Verification.NONE), "requires a client certificate");
    }

    @Test
    void silentPeerAndUnfinishedHandshake_areClosed() throws Exception {
        serve(Mode.ENFORCING, ClientAuth.NONE, Duration.ofMillis(200));
        for (byte[] sent : List.of(new byte[0], new byte[] {0x16, 3, 1, 0x20, 0, 1})) {
            try (Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), server.ports().get(0))) {
                socket.setSoTimeout((int) LONG.toMillis());
                socket.getOutputStream().write(sent);

                socket.getInputStream().readAllBytes();
            }
        }
        await(() -> server.connectionCount() == 0);
    }

    @Test
    void tlsPeerThatReadsNothing_holdsNoMoreEncryptedOutputThanAPlainOne() throws Exception {
        byte[] answer = new byte[256 << 10];
        handler = (connection, request, responder) ->
                responder.respond(Command.response(request, 0).withBody(answer));
        serve(Mode.ENFORCING, ClientAuth.NONE, LONG);
        FrameBuffer questions = new FrameBuffer();
        for (int i = 0; i < 80; i++) {
            CommandCodec.encode(Command.request(1), questions);
        }
        try (Socket socket =
                tls(Verification.NONE).context().get().getSocketFactory().createSocket()) {
            socket.setReceiveBufferSize(4 << 10);
            socket.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), server.ports().get(0)));
            socket.getOutputStream().write(questions.toByteArray());
            await(() -> handled.get() == 80 && accepted.get(0).isBehind());
            NettyConnection connection = (NettyConnection) accepted.get(0);
            await(() -> connection.stuckFor(0, System.nanoTime()));

            ChannelOutboundBuffer output = connection.channel().unsafe().outboundBuffer();
            assertTrue(output.totalPendingWriteBytes() < 2L * NettyRpcServer.WATER_MARK.high());
            connection.close("the test ends");
            await(accepted::isEmpty);
        }
    }
}
