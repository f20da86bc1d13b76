package io.triadmq.protocol.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.util.internal.PlatformDependent;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.tls.ServerEngines;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link RpcServer} on Netty. */
public final class NettyRpcServer implements RpcServer {
    private static final Logger LOG = LoggerFactory.getLogger(NettyRpcServer.class);

    /** Encoded output per connection; what comes after waits as objects, counted against maxPendingBytes. */
    static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);

    /**
     * The kernel lowers it to {@code net.core.somaxconn}. All clients connect at once after a restart, and a full accept queue
     * delays or resets their connections.
     */
    private static final int BACKLOG = 65_535;

    /** Per turn of an event loop. With Netty's 16, a loop that is busy with the first clients lets the queue overflow. */
    static final int ACCEPTS_PER_TURN = 256;

    private static final String STOPPING = "the server stops";

    private final RpcServerConfig config;
    private final EventLoopGroup loops;
    private final ServerSide side;
    private final TlsAcceptor tls;
    private final Set<NettyConnection> connections = ConcurrentHashMap.newKeySet();
    /** In the heap, where what handles the requests needs room too. */
    private final Budget unanswered =
            new Budget("request-memory", Runtime.getRuntime().maxMemory() / 4, connections::size);
    /** In the heap too. */
    private final Budget longPolls =
            new Budget("poll-memory", Runtime.getRuntime().maxMemory() / 4, connections::size);
    /** In the heap too. */
    private final Budget pending =
            new Budget("response-memory", Runtime.getRuntime().maxMemory() / 8, connections::size);
    /** In direct memory, as what comes next. */
    private final Budget partialFrames;
    /** An eighth, since a share may be exceeded once over, and allocators hold more than what is in use. */
    private final Budget pendingWrites;

    private final LogThrottle refusals = new LogThrottle(10);
    private final LongAdder refusedConnections = new LongAdder();
    private final LogThrottle overflows = new LogThrottle(1);
    private final List<Channel> listening = new ArrayList<>();

    private NettyRpcServer(
            RpcServerConfig config,
            TlsAcceptor tls,
            long directBytes,
            RequestHandler handler,
            ConnectionListener listener) {
        this.config = config;
        this.tls = tls;
        this.partialFrames = new Budget("read-buffer", directBytes / 4, connections::size);
        this.pendingWrites = new Budget("write-buffer", directBytes / 8, connections::size);
        this.loops = EventLoops.start("rpc-server", config.eventLoopThreads());
        this.side = new ServerSide(handler, listener);
    }

    /**
     * Listens on all ports of the configuration. It accepts plain connections, and TLS with a self-signed certificate.
     *
     * @throws IOException when one of them cannot be bound; then none is open, and the message says what to do
     */
    public static NettyRpcServer start(RpcServerConfig config, RequestHandler handler, ConnectionListener listener)
            throws IOException {
        return start(config, maxDirectBytes(), handler, listener);
    }

    /** The direct memory of this JVM. */
    public static long maxDirectBytes() {
        return PlatformDependent.maxDirectMemory();
    }

    /** As {@link #start(RpcServerConfig, RequestHandler, ConnectionListener)}, with these TLS settings. */
    public static NettyRpcServer start(
            RpcServerConfig config, ServerEngines tls, RequestHandler handler, ConnectionListener listener)
            throws IOException {
        TlsAcceptor acceptor = new TlsAcceptor(tls, TlsAcceptor.HANDSHAKE_TIMEOUT);
        return start(config, acceptor, maxDirectBytes(), handler, listener);
    }

    /** @param directBytes direct memory that there is for everything */
    static NettyRpcServer start(
            RpcServerConfig config, long directBytes, RequestHandler handler, ConnectionListener listener)
            throws IOException {
        TlsAcceptor acceptor = new TlsAcceptor(ServerEngines.testMode(), TlsAcceptor.HANDSHAKE_TIMEOUT);
        return start(config, acceptor, directBytes, handler, listener);
    }

    static NettyRpcServer start(
            RpcServerConfig config,
            TlsAcceptor tls,
            long directBytes,
            RequestHandler handler,
            ConnectionListener listener)
            throws IOException {
        NettyRpcServer server = new NettyRpcServer(config, tls, directBytes, handler, listener);
        try {
            for (int port : config.ports()) {
                server.listen(port);
            }
        } catch (IOException e) {
            server.close();
            throw e;
        }
        IdleSweep.start(server.loops, server.connections, config.idleTimeout());
        server.loops.next().scheduleWithFixedDelay(server::makeRoom, 1, 1, TimeUnit.SECONDS);
        return server;
    }

    /** Closes those who take nothing of what waits for them, before there is no memory for others. */
    private void makeRoom() {
        if (pendingWrites.isScarce() || pending.isScarce()) {
            connections.forEach(NettyConnection::makeRoom);
        }
    }

    private void listen(int port) throws IOException {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loops)
                .channel(EventLoops.serverChannel())
                .handler(new AcceptPacer())
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(ACCEPTS_PER_TURN))
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                });
        if (EventLoops.epoll()) {
            // Ends a connection whose peer vanished even while we keep writing to it, which hides it from the sweep.
            int millis = (int) Math.min(Integer.MAX_VALUE, config.idleTimeout().toMillis());
            bootstrap.childOption(EpollChannelOption.TCP_USER_TIMEOUT, millis);
        }
        ChannelFuture bound = bootstrap.bind(config.bindAddress(), port).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw cannotListen(port, bound.cause());
        }
        listening.add(bound.channel());
    }

    private IOException cannotListen(int port, Throwable cause) {
        String where = "cannot listen on " + config.bindAddress() + ":" + port + ": " + cause.getMessage() + "; ";
        String advice = cause instanceof BindException
                        || String.valueOf(cause.getMessage()).contains("in use")
                ? "stop the process that uses this port (ss -ltnp 'sport = :" + port
                        + "' shows it), set another port, or check that the address belongs to this machine"
                : "check the address, and that this user may listen on the port";
        return new IOException(where + advice, cause);
    }

    private void accept(Channel channel) {
        if (connections.size() >= config.maxConnections()) {
            refusedConnections.increment();
            if (overflows.permits()) {
                LOG.warn(
                        "{} connections are open, the limit: closing a new one from {}",
                        config.maxConnections(),
                        channel.remoteAddress());
            }
            channel.close();
            return;
        }
        InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
        NettyConnection connection = new NettyConnection(channel.eventLoop(), side, remote);
        connections.add(connection);
        channel.pipeline()
                .addLast(tls.newHandler(reason -> side.refused(connection, reason)))
                .addLast(FrameDecoder.ofServer(config.maxFrameBytes(), side.scratch(), partialFrames), connection);
    }

    @Override
    public List<Integer> ports() {
        return listening.stream()
                .map(channel -> ((InetSocketAddress) channel.localAddress()).getPort())
                .toList();
    }

    @Override
    public List<Budget> budgets() {
        return List.of(unanswered, longPolls, pending, partialFrames, pendingWrites);
    }

    @Override
    public int connectionCount() {
        return connections.size();
    }

    @Override
    public int tlsConnectionCount() {
        return tls.encryptedConnections();
    }

    @Override
    public int plainConnectionCount() {
        return tls.plainConnections();
    }

    @Override
    public void coalesce(Runnable completions) {
        side.cork().run(completions);
    }

    @Override
    public void drain(Duration timeout) {
        stopAccepting();
        List<NettyConnection> open = List.copyOf(connections);
        CountDownLatch closed = new CountDownLatch(open.size());
        open.forEach(connection -> connection.closeAfterPeer(STOPPING, closed::countDown));
        try {
            if (!closed.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.info("closing {} connections whose peers are still sending", closed.getCount());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        closeConnections();
    }

    @Override
    public void close() {
        stopAccepting();
        closeConnections();
        EventLoops.close(loops);
        tls.close();
    }

    private void stopAccepting() {
        for (Channel channel : listening) {
            channel.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
        }
    }

    private void closeConnections() {
        for (NettyConnection connection : connections) {
            connection.close(STOPPING);
        }
    }

    private final class ServerSide implements ConnectionSide {
        private final RequestHandler handler;
        private final ConnectionListener listener;
        private final Scratch scratch = new Scratch();
        private final FlushCork cork = new FlushCork();

        ServerSide(RequestHandler handler, ConnectionListener listener) {
            this.handler = handler;
            this.listener = listener;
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
            return unanswered;
        }

        @Override
        public Budget longPolls() {
            return longPolls;
        }

        @Override
        public Budget pending() {
            return pending;
        }

        @Override
        public Budget pendingWrites() {
            return pendingWrites;
        }

        @Override
        public long maxPendingBytes() {
            return config.maxPendingBytes();
        }

        @Override
        public boolean isServer() {
            return true;
        }

        @Override
        public void opened(NettyConnection connection) {
            listener.opened(connection);
        }

        @Override
        public void refused(NettyConnection connection, String reason) {
            if (refusals.permits()) {
                LOG.warn("closing the connection from {}: {}", connection, reason);
            }
        }

        @Override
        public void answeredWithout(int responseCode) {
            listener.answeredWithout(responseCode);
        }

        @Override
        public void closed(NettyConnection connection, boolean wasOpen, String reason) {
            connections.remove(connection);
            if (wasOpen) {
                try {
                    listener.closed(connection);
                } catch (RuntimeException e) {
                    // The calls of this connection fail next, whatever the listener did.
                    LOG.error("a listener failed on the end of the connection from {}", connection, e);
                }
            }
        }
    }

    @Override
    public long refusedConnections() {
        return refusedConnections.sum();
    }
}
