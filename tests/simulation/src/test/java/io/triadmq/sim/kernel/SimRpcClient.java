package io.triadmq.sim.kernel;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcException;
import io.triadmq.protocol.transport.RpcException.Kind;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Keeps one connection per address, as {@code NettyRpcClient} does. */
final class SimRpcClient implements RpcClient {
    /** After a failed connect, requests fail for so long without a new one. */
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(100);

    private static final Pattern ADDRESS = Pattern.compile("127([.][0-9]+){3}:[0-9]+");

    private final SimProcess process;
    private final Duration connectTimeout;
    private final RequestHandler handler;
    private final DisconnectListener listener;
    private final Map<String, SimConnection> connections = new LinkedHashMap<>();
    private boolean closed;

    SimRpcClient(SimProcess process, Duration connectTimeout, RequestHandler handler, DisconnectListener listener) {
        this.process = process;
        this.connectTimeout = connectTimeout;
        this.handler = handler;
        this.listener = listener;
        process.onCrash(this::close);
    }

    private <T> CompletableFuture<T> with(String address, Function<SimConnection, CompletableFuture<T>> use) {
        SimConnection connection = connections.get(address);
        if (connection == null || (connection.isClosed() && connection.wasOpen())) {
            if (closed || !ADDRESS.matcher(address).matches()) {
                String reason = closed ? "the client is closed" : address + " is not in the simulation";
                return CompletableFuture.failedFuture(new RpcException(Kind.NOT_SENT, reason));
            }
            String[] parts = address.split(":", 2);
            InetSocketAddress local = new InetSocketAddress(
                    process.host(), process.simulation.network().freePort());
            InetSocketAddress remote = new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
            connection = new SimConnection(process, local, remote, handler, ended -> {
                process.after(RECONNECT_PAUSE, () -> connections.remove(address, ended));
                if (ended.wasOpen()) {
                    listener.disconnected(address);
                }
            });
            connections.put(address, connection);
            connection.connect(connectTimeout);
        }
        return use.apply(connection);
    }

    @Override
    public CompletableFuture<Command> invoke(String address, Command request, Duration timeout) {
        process.attemptsByCode().merge(request.code(), 1, Integer::sum);
        return with(address, connection -> connection.invoke(request, timeout));
    }

    @Override
    public CompletableFuture<Void> sendOneWay(String address, Command request) {
        return with(address, connection -> {
            connection.sendOneWay(request);
            return connection.opened.copy();
        });
    }

    @Override
    public CompletableFuture<Void> connect(String address) {
        connections.computeIfPresent(address, (key, present) -> present.isClosed() ? null : present);
        return with(address, connection -> connection.opened.copy());
    }

    @Override
    public boolean isConnected(String address) {
        return connections.containsKey(address) && connections.get(address).isOpen();
    }

    @Override
    public void disconnect(String address, String reason) {
        if (connections.containsKey(address)) {
            connections.remove(address).close(reason);
        }
    }

    @Override
    public void close() {
        closed = true;
        List.copyOf(connections.keySet()).forEach(address -> disconnect(address, "the client is closed"));
    }
}
