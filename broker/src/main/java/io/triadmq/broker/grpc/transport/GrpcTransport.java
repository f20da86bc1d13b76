package io.triadmq.broker.grpc.transport;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.EventExecutor;
import io.triadmq.broker.threads.EventLoopCounts;
import io.triadmq.protocol.tls.ClientEngines;
import io.triadmq.protocol.tls.NodeTls;
import io.triadmq.protocol.transport.AcceptPacer;
import io.triadmq.protocol.transport.ConnectionBudget;
import io.triadmq.protocol.transport.EventLoops;
import io.triadmq.protocol.transport.HandshakePool;
import io.triadmq.protocol.transport.TlsAcceptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the event loops of the gRPC front end, its listening port and its connections. Thread-safe. */
public final class GrpcTransport implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcTransport.class);

    /** A connection that has not finished the TLS and HTTP/2 handshakes by then is closed. */
    private static final long HANDSHAKE_SECONDS = 20;

    /** A client that has vanished is noticed after this time of silence, and an unanswered ping. */
    private static final long CLIENT_PING_SECONDS = 30;

    private static final long CLIENT_PING_TIMEOUT_SECONDS = 20;

    /** gRPC's default of 5 minutes would close the connections of the C++ SDK, and of other nodes. */
    private static final long PERMITTED_PING_SECONDS = 5;

    /** An SDK keeps a Telemetry stream open, so only connections for routes become idle. */
    private static final long IDLE_MINUTES = 10;

    /** The least that gRPC accepts. */
    private static final long NODE_PING_SECONDS = 10;

    /** A fixed window saves the pings with which gRPC would tune it. It carries 40 MiB/s at a round trip of 50 ms. */
    private static final int WINDOW_BYTES = 2 << 20;

    private static final int CONNECT_MILLIS = 1000;

    /** A received batch has up to 256 messages, and the other node limits it. */
    private static final int MAX_RESPONSE_BYTES = Integer.MAX_VALUE;

    private final EventLoopGroup loops =
            EventLoops.start("grpc", EventLoopCounts.ofThisProcess().grpc());

    private final HandshakePool clientHandshakes = new HandshakePool(1);
    private final @Nullable ClientEngines clientTls;
    private final TlsAcceptor acceptor;
    private final ServerNegotiator negotiator;

    /** @param accepting false while new connections are to be closed at once */
    public GrpcTransport(NodeTls tls, LongSupplier maxConnections, BooleanSupplier accepting) {
        GrpcLogging.install();
        this.clientTls = tls.client();
        this.acceptor = TlsAcceptor.forHttp2(tls.server());
        this.negotiator = new ServerNegotiator(acceptor, maxConnections, accepting);
    }

    /** Starts a server whose calls run on the event loops. */
    public Server listen(InetSocketAddress address, Consumer<ServerBuilder<?>> services, int maxCalls)
            throws IOException {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelFactory(GrpcTransport::newListener)
                .withOption(ChannelOption.SO_REUSEADDR, true)
                .protocolNegotiator(negotiator)
                .directExecutor()
                .flowControlWindow(WINDOW_BYTES)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTime(CLIENT_PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(CLIENT_PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(PERMITTED_PING_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES)
                .maxConcurrentCallsPerConnection(maxCalls)
                // The SDKs compress no calls, and inflated bytes would escape the memory limits.
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false));
        services.accept(builder);
        return builder.build().start();
    }

    private static ServerChannel newListener() {
        ServerChannel listener = new ReflectiveChannelFactory<>(EventLoops.serverChannel()).newChannel();
        listener.pipeline().addLast(new AcceptPacer());
        return listener;
    }

    /** A channel to another node, with TLS if this node's own calls use it. Its listeners run on the event loops. */
    public ManagedChannel connect(String host, int port) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(host, port, InsecureChannelCredentials.create());
        if (clientTls != null) {
            builder = NettyChannelBuilder.forAddress(
                    host, port, new ClientNegotiator(clientTls, clientHandshakes, host, port).credentials());
        }
        return builder.eventLoopGroup(loops)
                .channelType(EventLoops.clientChannel())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .directExecutor()
                .flowControlWindow(WINDOW_BYTES)
                .disableRetry()
                .disableServiceConfigLookUp()
                .proxyDetector(target -> null)
                .keepAliveTime(NODE_PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(NODE_PING_SECONDS, TimeUnit.SECONDS)
                .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                .build();
    }

    /** Runs tasks on the event loop that calls this method, at once when they come from that loop. */
    public Executor currentLoop() {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                return task -> runOn(loop, task);
            }
        }
        throw new IllegalStateException(Thread.currentThread().getName() + " is no event loop of the gRPC port");
    }

    /** Runs the task when the calling event loop has read its ready connections. On another thread it runs at once. */
    public void afterReads(Runnable task) {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop() && !loop.isShuttingDown()) {
                loop.execute(task);
                return;
            }
        }
        task.run();
    }

    private static void runOn(EventExecutor loop, Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has ended, and its connections with it");
        }
    }

    public int tlsConnections() {
        return acceptor.encryptedConnections();
    }

    public int plainConnections() {
        return acceptor.plainConnections();
    }

    /** Closes the accepted connections with these remote addresses. */
    public void disconnect(Predicate<SocketAddress> which) {
        negotiator.closeConnections(which);
    }

    /** Call after the server and the channels have been shut down. */
    @Override
    public void close() {
        EventLoops.close(loops);
        acceptor.close();
        clientHandshakes.close();
    }

    public ConnectionBudget<?> connections() {
        return negotiator.budget;
    }
}
