package io.triadmq.protocol.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.tls.ClientEngines;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link RpcClient} on Netty. */
public final class NettyRpcClient implements RpcClient {
    public static final Duration DEFAULT_CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(NettyRpcClient.class);

    /** Requests that may wait for one peer that does not read; more are refused as not sent. */
    private static final long MAX_PENDING_BYTES = 64L << 20;

    /**
     * Servers close idle connections after 120 s. Closing first avoids the request that is written just then, whose
     * fate nobody would know.
     */
    private static final Duration IDLE = Duration.ofSeconds(100);

    /**
     * After a connect that failed, requests to the address fail at once for so long: thousands of clients that repeat theirs
     * without a pause would keep a host from coming up. Short against the time that it takes to find a new leader.
     */
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(100);

    private final Duration connectTimeout;
    private final Duration reconnectPause;
    private final EventLoopGroup loops;
    private final ClientSide side;
    private final HostResolver resolver = new HostResolver();
    private final ConcurrentMap<String, NettyConnection> connections = new ConcurrentHashMap<>();

    /** For the next connection to each address whose last one was closed as silent. */
    private final ConcurrentMap<String, DeadConnectionDetector> afterSilence = new ConcurrentHashMap<>();

    private final RpcClient.DisconnectListener listener;
    private final @Nullable ClientEngines tls;
    private final HandshakePool handshakes = new HandshakePool(1);
    private volatile boolean closed;

    /**
     * @param eventLoopThreads threads that read and write all connections
     * @param connectTimeout how long a connect may take; requests that wait for it fail with it
     * @param handler receives the requests that servers send to this client
     */
    public NettyRpcClient(
            int eventLoopThreads,
            Duration connectTimeout,
            RequestHandler handler,
            RpcClient.DisconnectListener listener) {
        this(eventLoopThreads, connectTimeout, RECONNECT_PAUSE, handler, listener);
    }

    /** @param tls encrypts every connection, with no fallback to plain; null: connections are plain */
    public NettyRpcClient(
            int eventLoopThreads,
            Duration connectTimeout,
            RequestHandler handler,
            RpcClient.DisconnectListener listener,
            @Nullable ClientEngines tls) {
        this(eventLoopThreads, connectTimeout, RECONNECT_PAUSE, handler, listener, tls);
    }

    NettyRpcClient(
            int eventLoopThreads,
            Duration connectTimeout,
            Duration reconnectPause,
            RequestHandler handler,
            RpcClient.DisconnectListener listener) {
        this(eventLoopThreads, connectTimeout, reconnectPause, handler, listener, null);
    }

    private NettyRpcClient(
            int eventLoopThreads,
            Duration connectTimeout,
            Duration reconnectPause,
            RequestHandler handler,
            RpcClient.DisconnectListener listener,
            @Nullable ClientEngines tls) {
        this.tls = tls;
        this.connectTimeout = connectTimeout;
        this.reconnectPause = reconnectPause;
        this.listener = listener;
        this.loops = EventLoops.start("rpc-client", eventLoopThreads);
        this.side = new ClientSide(handler);
        IdleSweep.start(loops, connections.values(), IDLE);
    }

    @Override
    public CompletableFuture<Command> invoke(String address, Command request, Duration timeout) {
        Call call = new Call(request, System.nanoTime(), timeout);
        submit(address, call);
        return call.answer;
    }

    @Override
    public CompletableFuture<Void> sendOneWay(String address, Command request) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        submit(address, new OneWay(request, sent));
        return sent;
    }

    @Override
    public CompletableFuture<Void> connect(String address) {
        // Who asks for no more than a connection paces itself: a follower wants its new leader as soon as it is up.
        connections.computeIfPresent(address, (key, present) -> present.isClosed() ? null : present);
        NettyConnection connection = connection(address);
        return connection == null
                ? CompletableFuture.failedFuture(new RpcException(RpcException.Kind.NOT_SENT, refusal(address)))
                : connection.opened().copy();
    }

    @Override
    public boolean isConnected(String address) {
        NettyConnection connection = connections.get(address);
        return connection != null && connection.isOpen();
    }

    @Override
    public void disconnect(String address, String reason) {
        NettyConnection connection = connections.remove(address);
        if (connection != null) {
            connection.close(reason);
        }
    }

    @Override
    public void afterResponses(Runnable task) {
        if (!queueOnCurrentLoop(task)) {
            task.run();
        }
    }

    private boolean queueOnCurrentLoop(Runnable task) {
        try {
            for (EventExecutor loop : loops) {
                if (loop.inEventLoop()) {
                    loop.execute(task);
                    return true;
                }
            }
            return false;
        } catch (RejectedExecutionException | OutOfMemoryError notQueued) {
            return false;
        }
    }

    @Override
    public void coalesce(Runnable requests) {
        side.cork().run(requests);
    }

    private void submit(String address, Outgoing frame) {
        NettyConnection connection = connection(address);
        if (connection == null) {
            frame.fail(RpcException.Kind.NOT_SENT, refusal(address));
        } else {
            connection.submit(frame);
        }
    }

    private String refusal(String address) {
        return closed ? "the client is closed" : "'" + address + "' is not an address of the form host:port";
    }

    /**
     * The connection, perhaps still connecting, or one that could not be opened a moment ago and fails what it is given; null
     * when the client is closed or the address is malformed.
     */
    private @Nullable NettyConnection connection(String address) {
        NettyConnection present = connections.get(address);
        if (present != null && !present.isLost()) {
            return present;
        }
        InetSocketAddress target = HostResolver.parse(address);
        if (closed || target == null) {
            return null;
        }
        DeadConnectionDetector detector =
                Objects.requireNonNullElseGet(afterSilence.remove(address), DeadConnectionDetector::new);
        NettyConnection fresh = new NettyConnection(loops.next(), side, target, detector);
        fresh.onEnd(() -> forget(address, fresh, detector), () -> listener.disconnected(address));
        NettyConnection winner = connections.compute(
                address, (key, existing) -> existing == null || existing.isLost() ? fresh : existing);
        if (winner == fresh) {
            start(fresh, target);
            if (closed) { // close() may have looked at the map before this connection was in it
                fresh.close("the client is closed");
            }
        }
        return winner;
    }

    /** On the connection's event loop. */
    private void forget(String address, NettyConnection ended, DeadConnectionDetector detector) {
        afterSilence.compute(address, (key, earlier) -> detector.successor());
        if (ended.isLost()) {
            connections.remove(address, ended);
        } else {
            ended.loop()
                    .schedule(
                            () -> connections.remove(address, ended), reconnectPause.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void start(NettyConnection connection, InetSocketAddress target) {
        resolver.resolve(target, connection.loop(), (resolved, failure) -> {
            if (resolved == null) {
                connection.ended(String.valueOf(failure));
            } else {
                open(connection, target, resolved, true);
            }
        });
    }

    /** On the connection's event loop. */
    private void open(NettyConnection connection, InetSocketAddress target, InetSocketAddress resolved, boolean first) {
        Runnable redial = first ? () -> open(connection, target, resolved, false) : null;
        new Bootstrap()
                .group(connection.loop())
                .channel(EventLoops.clientChannel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, NettyRpcServer.WATER_MARK)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        FrameDecoder decoder = FrameDecoder.ofClient(side.scratch());
                        if (tls == null) {
                            channel.pipeline().addLast(decoder, connection);
                        } else {
                            channel.pipeline()
                                    .addLast(new ClientHandshake(tls, handshakes, target, decoder, connection, redial));
                        }
                    }
                })
                .connect(resolved)
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        String why = "cannot connect to " + connection + ": " + RpcException.describe(done.cause());
                        // When there was not even a socket, this is another thread than the connection's.
                        connection.loop().execute(() -> connection.ended(why, done.cause()));
                    }
                });
    }

    @Override
    public void close() {
        closed = true;
        for (NettyConnection connection : connections.values()) {
            connection.close("the client is closed");
        }
        resolver.close();
        EventLoops.close(loops);
        handshakes.close();
    }

    private static final class ClientSide implements ConnectionSide {
        private final RequestHandler handler;
        private final Scratch scratch = new Scratch();
        private final FlushCork cork = new FlushCork();
        /** Servers ask little, and each connection has its limit for what we ask. */
        private final Budget unlimited = Budget.unlimited();

        ClientSide(RequestHandler handler) {
            this.handler = handler;
        }

        @Override
        public RequestHandler handler() {
            return handler;
        }

        @Override
        public Scratch scratch() {
            return scratch;
        }

        @Override
        public FlushCork cork() {
            return cork;
        }

        @Override
        public Budget unanswered() {
            return unlimited;
        }

        @Override
        public Budget longPolls() {
            return unlimited;
        }

        @Override
        public Budget pending() {
            return unlimited;
        }

        @Override
        public Budget pendingWrites() {
            return unlimited;
        }

        @Override
        public long maxPendingBytes() {
            return MAX_PENDING_BYTES;
        }

        @Override
        public boolean isServer() {
            return false;
        }

        @Override
        public void opened(NettyConnection connection) {
            LOG.debug("connected to {}", connection);
        }

        @Override
        public void refused(NettyConnection connection, String reason) {
            LOG.warn("closing the connection to {}: {}", connection, reason);
        }

        @Override
        public void closed(NettyConnection connection, boolean wasOpen, String reason) {
            LOG.debug("connection to {} ended: {}", connection, reason);
        }
    }
}
