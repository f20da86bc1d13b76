package io.triadmq.raftlog.jraft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.netty.channel.EventLoopGroup;
import io.triadmq.raftlog.PeerCompression;
import io.triadmq.raftlog.PeerSecurity.Mode;
import io.triadmq.raftlog.jraft.base.JRaftDefaults;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's connections to the other members: one per member and {@link Lane}, opened on demand. The data lane has its own event
 * loop, so encrypting entries does not delay a heartbeat. Thread-safe; only {@link #close} blocks.
 */
public final class PeerClient implements AutoCloseable {
    /** An election should find its connections open, so a lost one is dialled again without waiting for a request. */
    private static final int REDIAL_SECONDS = 1;

    private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);

    private record Link(Endpoint name, Lane lane) {}

    private final PeerNetwork network;
    private final @Nullable CompressedEntries compressed;
    private final Consumer<Endpoint> onConnected;
    private final EventLoopGroup controlLoop = Sockets.loop("raft-client-control");
    private final EventLoopGroup dataLoop = Sockets.loop("raft-client-data");
    private final ExecutorService dialer = Executors.newCachedThreadPool(JRaftDefaults.daemonThreads("raft-dial-"));
    private final Map<Link, OutboundConnection> connections = new ConcurrentHashMap<>();

    // Owned by the control loop.
    private final Set<Endpoint> awaitingRedial = new HashSet<>();
    private final Map<Endpoint, Long> tlsWarnedAt = new HashMap<>();

    // Guarded by this.
    private boolean stopped;

    /** @param onConnected gets the name of a member that has become reachable; it may block */
    public PeerClient(PeerNetwork network, Consumer<Endpoint> onConnected) {
        this.network = network;
        PeerCompression compression = network.compression();
        this.compressed = compression == null ? null : new CompressedEntries(compression);
        this.onConnected = onConnected;
    }

    /** The event loop of the {@link Lane#DATA} connections. A call from there wakes no thread. */
    public ScheduledExecutorService dataLoop() {
        return dataLoop;
    }

    public boolean offersCompression() {
        return compressed != null;
    }

    /** The round trip within which half of the connected members answer; 0 while it is unknown. */
    public long roundTripNanos() {
        long[] each = new long[connections.size()];
        int count = 0;
        for (OutboundConnection connection : connections.values()) {
            long nanos = connection.roundTrips.nanos();
            if (nanos > 0 && count < each.length) {
                each[count++] = nanos;
            }
        }
        Arrays.sort(each, 0, count);
        return count == 0 ? 0 : each[(count - 1) / 2];
    }

    public boolean isConnected(Endpoint name) {
        OutboundConnection connection = connections.get(new Link(name, Lane.CONTROL));
        return connection != null && connection.isConnected();
    }

    /**
     * Connects, unless there is a connection or an attempt.
     *
     * @return completes when the member's port has accepted; fails with a {@link RemotingException}
     */
    public Future<?> connect(Endpoint name) throws RemotingException {
        return connection(new Link(name, Lane.CONTROL)).accepted;
    }

    /**
     * Sends a request. Requests of one thread and one lane arrive in their order.
     *
     * @param callback runs once, on its executor
     * @throws RemotingException nothing was sent, and the callback will not run
     */
    public void call(Endpoint name, Message request, InvokeCallback callback, int timeoutMillis)
            throws RemotingException {
        connection(new Link(name, Lane.of(request))).call(request, callback, timeoutMillis);
    }

    /** Closes the connections to one member. Their calls fail. */
    public void disconnect(Endpoint name) {
        for (Lane lane : Lane.values()) {
            disconnect(new Link(name, lane));
        }
    }

    /** Closes one lane to all members. */
    public void disconnect(Lane lane) {
        List.copyOf(connections.keySet()).stream()
                .filter(link -> link.lane == lane)
                .forEach(this::disconnect);
    }

    private void disconnect(Link link) {
        OutboundConnection connection = connections.remove(link);
        if (connection != null) {
            connection.close("this node closed it");
        }
    }

    public void disconnectAll() {
        List.copyOf(connections.keySet()).forEach(link -> disconnect(link.name));
    }

    /** Closes all connections and opens no more. */
    public synchronized void stop() {
        stopped = true;
        disconnectAll();
    }

    /** Idempotent. Every callback has been handed to its executor when this returns. */
    @Override
    public void close() {
        stop();
        Sockets.stop(controlLoop);
        Sockets.stop(dataLoop);
        dialer.shutdown();
    }

    private OutboundConnection connection(Link link) throws RemotingException {
        OutboundConnection connection = connections.get(link);
        if (connection == null) {
            connection = open(link);
        }
        if (connection == null) {
            throw new RemotingException("this node has closed its connections");
        }
        return connection;
    }

    /** @return null after {@link #stop} */
    private synchronized @Nullable OutboundConnection open(Link link) {
        OutboundConnection connection = connections.get(link);
        if (connection == null && !stopped) {
            EventLoopGroup loop = link.lane == Lane.DATA ? dataLoop : controlLoop;
            connection = new OutboundConnection(
                    link.name,
                    link.lane,
                    network,
                    loop.next(),
                    dialer,
                    link.lane == Lane.DATA ? compressed : null,
                    new Watch(link));
            connections.put(link, connection);
            connection.open();
        }
        return connection;
    }

    private void redialLater(Endpoint name) {
        if (controlLoop.isShuttingDown() || !awaitingRedial.add(name)) {
            return;
        }
        Runnable redial = () -> {
            awaitingRedial.remove(name);
            if (network.isMember().test(name)) {
                open(new Link(name, Lane.CONTROL));
            }
        };
        var unused = controlLoop.schedule(redial, REDIAL_SECONDS, TimeUnit.SECONDS);
    }

    /** One line per member in 30 s, because JRaft connects again several times a second. */
    private void warnOfHandshake(Endpoint name, String problem) {
        long now = System.nanoTime();
        Long last = tlsWarnedAt.get(name);
        if (last != null && now - last < TimeUnit.SECONDS.toNanos(30)) {
            return;
        }
        tlsWarnedAt.put(name, now);
        LOG.warn(
                "the TLS handshake with the Raft port {} failed: {}; {}",
                network.addressOf().apply(name),
                problem,
                network.security().mode() == Mode.PERMISSIVE
                        ? "this node connects to it without TLS, because raftTlsMode is permissive"
                        : "check raftTlsMode and the certificates of both nodes");
    }

    /** The control connection stands for the member: only its events are passed on. */
    private final class Watch implements OutboundConnection.Events {
        private final Link link;

        Watch(Link link) {
            this.link = link;
        }

        @Override
        public void connected() {
            if (link.lane != Lane.CONTROL) {
                return;
            }
            // Now, so that the first entry of a new leader waits for no handshake.
            open(new Link(link.name, Lane.DATA));
            try {
                dialer.execute(() -> onConnected.accept(link.name));
            } catch (RejectedExecutionException closed) {
                LOG.debug("connected to {} while this node stops", link.name);
            }
        }

        @Override
        public void handshakeEnded(@Nullable String problem) {
            if (link.lane != Lane.CONTROL) {
                return;
            }
            if (problem != null) {
                warnOfHandshake(link.name, problem);
            } else if (tlsWarnedAt.remove(link.name) != null) {
                LOG.info(
                        "the connection to the Raft port {} uses TLS now",
                        network.addressOf().apply(link.name));
            }
        }

        @Override
        public void compressing() {
            LOG.info("entries for {} are compressed", network.addressOf().apply(link.name));
        }

        @Override
        public void ended(OutboundConnection connection) {
            connections.remove(link, connection);
            if (link.lane == Lane.CONTROL) {
                redialLater(link.name);
            }
        }
    }
}
