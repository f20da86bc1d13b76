package io.triadmq.client.route;

import io.triadmq.client.Credentials;
import io.triadmq.client.Tls;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.tls.ClientEngines;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.SigningRpcClient;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The infrastructure of one producer or consumer: connections, NameServers, routes, a timer and a client id. It closes with
 * its owner. Thread-safe.
 */
public final class ClientRuntime implements AutoCloseable {
    /** Receives one kind of request that servers send. On an event loop: must not block. */
    @FunctionalInterface
    public interface ServerRequest {
        void handle(Command request, Responder responder);
    }

    private static final Logger LOG = LoggerFactory.getLogger(ClientRuntime.class);

    /** Short, so that requests soon move from an unresponsive host to another node. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    private final String clientId;
    private final InetAddress localAddress;
    private final ScheduledThreadPoolExecutor timer;
    private final Namespace namespace;
    private final RpcClient rpc;
    private final NameServers nameServers;
    private final RouteCache routes;
    private final GroupRequests requests;
    private final RetryingCalls calls;
    private final UnreportedExpiries expiries = new UnreportedExpiries();
    private final Map<Integer, ServerRequest> serverRequests = new ConcurrentHashMap<>();
    private final List<Consumer<String>> disconnectListeners = new CopyOnWriteArrayList<>();

    /**
     * Opens nothing yet but starts to watch the routes.
     *
     * @param nameServerList {@code host:port}, several separated by {@code ;}
     */
    public ClientRuntime(String nameServerList) {
        this(nameServerList, Credentials.fromEnvironment());
    }

    public ClientRuntime(String nameServerList, @Nullable Credentials credentials) {
        this(nameServerList, credentials, Namespace.NONE);
    }

    /**
     * @param credentials null: requests are not signed
     * @param namespace of the names that are used here
     */
    public ClientRuntime(String nameServerList, @Nullable Credentials credentials, Namespace namespace) {
        this(nameServerList, credentials, namespace, Tls.fromEnvironment());
    }

    /** @throws IllegalArgumentException if the list is wrong, or a file of {@code tls} cannot be used */
    public ClientRuntime(String nameServerList, @Nullable Credentials credentials, Namespace namespace, Tls tls) {
        // Validate first, so that a wrong list or file leaks no thread or connection.
        List<String> addresses = NameServers.parse(nameServerList);
        ClientEngines engines = tls.load();
        Random random = Environment.current().secureRandom();
        this.localAddress = localAddress();
        this.clientId = localAddress.getHostAddress() + "@"
                + Environment.current().pid() + "#" + Long.toHexString(random.nextLong());
        this.timer = Environment.current().newScheduler("triad-client-timer-1");
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        RpcClient plain =
                Environment.current().newRpcClient(CONNECT_TIMEOUT, this::dispatch, this::disconnected, engines);
        RpcClient signing = credentials == null
                ? plain
                : new SigningRpcClient(plain, credentials.accessKey(), credentials.secretKey());
        this.namespace = namespace;
        this.rpc = namespace == Namespace.NONE ? signing : new NamespaceRpcClient(signing, namespace);
        this.nameServers = new NameServers(rpc, addresses, random);
        this.routes = new RouteCache(nameServers, rpc, new JsonRouteReader(), timer, ClientRuntime::monotonicMillis);
        this.requests = new GroupRequests(rpc, routes, timer);
        this.calls = new RetryingCalls(requests, timer);
        new RouteWatch(nameServers, routes, namespace, timer).start();
    }

    /** Milliseconds of a monotonic clock, which is unrelated to the time of day. */
    public static long monotonicMillis() {
        return Environment.current().nanoTime() / 1_000_000;
    }

    /** {@code ip@pid#random}: unlike any other client's. */
    public String clientId() {
        return clientId;
    }

    /** Best guess of the address that others see. */
    public InetAddress address() {
        return localAddress;
    }

    /** The namespace, which the caller must apply to the names in request bodies and responses. */
    public Namespace namespace() {
        return namespace;
    }

    public RpcClient rpc() {
        return rpc;
    }

    public NameServers nameServers() {
        return nameServers;
    }

    public RouteCache routes() {
        return routes;
    }

    public GroupRequests requests() {
        return requests;
    }

    public RetryingCalls calls() {
        return calls;
    }

    public UnreportedExpiries expiries() {
        return expiries;
    }

    /** For short work that does not block. */
    public ScheduledThreadPoolExecutor timer() {
        return timer;
    }

    /** Runs a short, non-blocking task periodically until this is closed, also after the task fails. */
    public void every(long millis, Runnable work) {
        Runnable guarded = () -> {
            try {
                work.run();
            } catch (Throwable e) { // any Throwable would cancel the later runs
                LOG.error("a periodic task of {} failed", clientId, e);
            }
        };
        var unused = timer.scheduleWithFixedDelay(guarded, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Registers the handler of server requests with this code. */
    public void onServerRequest(int code, ServerRequest handler) {
        serverRequests.put(code, handler);
    }

    /** Registers a listener for the addresses of closed connections. It runs on an event loop, and must not block. */
    public void onDisconnect(Consumer<String> listener) {
        disconnectListeners.add(listener);
    }

    private void dispatch(Connection connection, Command request, Responder responder) {
        ServerRequest handler = serverRequests.get(request.code());
        if (handler == null) {
            responder.respond(Command.response(
                    request,
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    "request type " + request.code() + " not supported by this client"));
        } else {
            handler.handle(request, responder);
        }
    }

    private void disconnected(String address) {
        disconnectListeners.forEach(each -> each.accept(address));
        for (BrokerGroup group : routes.groups()) {
            if (group.members().contains(address)) {
                LOG.debug("connection to {} of {} ended", address, group);
                routes.failed(group, address);
            }
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        rpc.close();
    }

    private static InetAddress localAddress() {
        try {
            return Environment.current().localHost();
        } catch (UnknownHostException e) {
            LOG.debug("this host cannot resolve its own name, using the loopback address in ids", e);
            return InetAddress.getLoopbackAddress();
        }
    }
}
