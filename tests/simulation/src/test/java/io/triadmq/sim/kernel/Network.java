package io.triadmq.sim.kernel;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcServer;
import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Connects the hosts as TCP does: a connection keeps its order, stalls during a partition, and resets when it loses a frame. */
public final class Network {
    private static final int MIN_LATENCY_NANOS = 100_000;
    private static final int MAX_LATENCY_NANOS = 1_000_000;

    /** Watches the responses to all requests. An observer must not block, and must not change a command. */
    public interface ResponseObserver {
        /** A handler has responded. The response may still be lost. */
        default void sent(Command request, Command response) {}

        /** A process on the host has read the response before its request timed out. */
        default void received(String host, Command request, Command response) {}
    }

    ResponseObserver observer = new ResponseObserver() {};

    final Map<String, Server> servers = new HashMap<>();
    final Set<SimConnection> connections = new LinkedHashSet<>();

    private final Random random;
    private final RequestFailures failures;
    private final Set<List<String>> cuts = new HashSet<>();
    private final Set<String> isolated = new HashSet<>();
    private double loss;
    private double delayed;
    private Duration maxDelay = Duration.ZERO;
    private int nextPort = 30_000;

    Network(Simulation simulation) {
        this.random = simulation.random("network");
        this.failures = new RequestFailures(simulation.random("request failures"));
    }

    public void observeWith(ResponseObserver observer) {
        this.observer = observer;
    }

    public RequestFailures failures() {
        return failures;
    }

    /** Frames between the two hosts wait until the cut is healed, and new connections time out. */
    public void cut(String host, String other) {
        cuts.addAll(List.of(List.of(host, other), List.of(other, host)));
    }

    public void heal(String host, String other) {
        cuts.removeAll(List.of(List.of(host, other), List.of(other, host)));
        connections.forEach(SimConnection::deliverDue);
    }

    /** Cuts a host from all others. */
    public void isolate(String host) {
        isolated.add(host);
    }

    public void rejoin(String host) {
        isolated.remove(host);
        connections.forEach(SimConnection::deliverDue);
    }

    /** Also ends loss, delay and failures of requests. */
    public void healAll() {
        cuts.clear();
        isolated.clear();
        failures.stop();
        loss = 0;
        delayed = 0;
        connections.forEach(SimConnection::deliverDue);
    }

    public boolean reaches(String host, String other) {
        return host.equals(other)
                || !(isolated.contains(host)
                        || isolated.contains(other)
                        || (!cuts.isEmpty() && cuts.contains(List.of(host, other))));
    }

    public void setLoss(double probability) {
        loss = probability;
    }

    /** Holds a frame back for up to {@code max}, and with it the later frames of its connection. */
    public void setDelay(double probability, Duration max) {
        delayed = probability;
        maxDelay = max;
    }

    public void resetConnections(String host) {
        connections.stream()
                .filter(each -> each.process.host().equals(host))
                .toList()
                .forEach(each -> each.close("reset"));
    }

    boolean losesFrame() {
        return loss > 0 && random.nextDouble() < loss;
    }

    long latency() {
        long extra = delayed > 0 && random.nextDouble() < delayed ? random.nextLong(maxDelay.toNanos() + 1) : 0;
        return random.nextInt(MIN_LATENCY_NANOS, MAX_LATENCY_NANOS) + extra;
    }

    int freePort() {
        nextPort = nextPort == 65_535 ? 30_000 : nextPort + 1;
        return nextPort;
    }

    RpcServer listen(SimProcess process, List<Integer> ports, RequestHandler handler, ConnectionListener listener)
            throws IOException {
        Server server = new Server(
                process,
                ports.stream().map(port -> port == 0 ? freePort() : port).toList(),
                handler,
                listener);
        for (int port : server.ports) {
            if (servers.putIfAbsent(process.host() + ":" + port, server) != null) {
                server.close();
                throw new BindException("port " + port + " of " + process.host() + " is in use");
            }
        }
        process.onCrash(server::close);
        return server;
    }

    final class Server implements RpcServer {
        private final SimProcess process;
        private final List<Integer> ports;
        private final RequestHandler handler;
        private final ConnectionListener listener;
        private final Set<SimConnection> accepted = new LinkedHashSet<>();

        private Server(SimProcess process, List<Integer> ports, RequestHandler handler, ConnectionListener listener) {
            this.process = process;
            this.ports = ports;
            this.handler = handler;
            this.listener = listener;
        }

        SimConnection accept(SimConnection client) {
            SimConnection connection =
                    new SimConnection(process, client.remoteAddress(), client.localAddress(), handler, ended -> {
                        if (accepted.remove(ended)) {
                            listener.closed(ended);
                        }
                    });
            accepted.add(connection);
            process.execute(() -> listener.opened(connection));
            return connection;
        }

        @Override
        public List<Integer> ports() {
            return ports;
        }

        @Override
        public int connectionCount() {
            return accepted.size();
        }

        @Override
        public void coalesce(Runnable completions) {
            completions.run();
        }

        @Override
        public void close() {
            servers.values().removeIf(this::equals);
            List<SimConnection> open = List.copyOf(accepted);
            accepted.clear();
            open.forEach(connection -> connection.close("the server stops"));
            if (process.isAlive()) {
                open.forEach(listener::closed); // the real server has told its listener when close returns
            }
        }
    }
}
