package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Namespace;
import io.triadmq.client.route.TopicRoute;
import io.triadmq.nameserver.handler.NameServerRequests;
import io.triadmq.nameserver.route.Claim;
import io.triadmq.nameserver.route.Registry;
import io.triadmq.nameserver.route.TopicQueues;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Counts the requests of real clients at a NameServer's handlers, and checks that the clients miss no change. */
final class RouteTrafficIT {
    /** Shorter than a long poll and than the periodic refresh, which would hide a missed change. */
    private static final Waiter WAIT = Waiter.within(Duration.ofSeconds(14)).everyMillis(5);

    private final List<AutoCloseable> opened = new ArrayList<>();

    private final class CountingServer {
        final Registry registry = new Registry(System::nanoTime, Duration.ofHours(1), Duration.ZERO, 1);
        final AtomicInteger routeRequests = new AtomicInteger();
        final AtomicInteger watches = new AtomicInteger();
        final AtomicInteger refusals = new AtomicInteger();
        final RpcServer server;
        volatile boolean ignoresLists;
        long version;

        CountingServer() throws IOException {
            RequestHandler router = new NameServerRequests(registry, System::nanoTime, Map.of()).router();
            RequestHandler counting = (connection, request, responder) -> {
                if (request.code() == TriadCode.WATCH_ROUTES) {
                    watches.incrementAndGet();
                    router.handle(connection, ignoresLists ? request.with("listed", "false") : request, responder);
                } else if (refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                    responder.respond(Command.response(request, ResponseCode.SYSTEM_BUSY));
                } else {
                    router.handle(connection, request, responder);
                    routeRequests.incrementAndGet();
                }
            };
            server = NettyRpcServer.start(
                    RpcServerConfig.of("127.0.0.1", List.of(0)), counting, ConnectionListener.NONE);
            opened.add(server);
            elect(1);
        }

        String address() {
            return "127.0.0.1:" + server.ports().get(0);
        }

        void elect(int node) {
            registry.claim(
                    new Claim("c", "g", "n" + node, node, "127.0.0.1:" + node, true, node, version, "", "id", 1), node);
        }

        void setTopic(String topic, int queues) {
            registry.topicChanges("g", -1, ++version, List.of(new TopicQueues(topic, queues, queues, 6, 0)), List.of());
        }
    }

    @AfterEach
    void stop() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private ClientRuntime client(String nameServers, Namespace namespace, String topic) {
        ClientRuntime client = new ClientRuntime(nameServers, null, namespace);
        opened.add(client);
        assertNotNull(client.routes().find(topic, 30_000));
        return client;
    }

    private static void awaitQueues(ClientRuntime client, String topic, int queues) {
        WAIT.until(topic + " has " + queues + " queues", () -> {
            TopicRoute route = client.routes().cached(topic);
            return route != null && route.readQueues().size() == queues;
        });
    }

    @Test
    void massStartAndFailover_costEachClientAFewRequests() throws IOException {
        CountingServer server = new CountingServer();
        List<ClientRuntime> clients = new ArrayList<>();
        for (int index = 0; index < 30; index++) {
            server.setTopic("%RETRY%g" + index, 1);
            clients.add(client(server.address(), Namespace.NONE, "%RETRY%g" + index));
        }
        server.elect(2);
        WAIT.until(() -> clients.stream().allMatch(client -> "127.0.0.1:2"
                .equals(client.routes().group("g").leader())));

        // A client needs 2 route requests and up to 4 watches. The rest allows for timeouts on a busy machine.
        int requests = server.routeRequests.get() + server.watches.get();
        assertTrue(requests <= 10 * clients.size(), requests + " requests");
    }

    @Test
    void topicAddedDuringAWatch_isFollowedThroughRefusalsAndDeletion() throws IOException {
        CountingServer server = new CountingServer();
        server.setTopic("shop%first", 1);
        ClientRuntime client = client(server.address(), Namespace.of("shop"), "first");
        server.setTopic("shop%first", 2);
        awaitQueues(client, "first", 2);
        assertEquals(null, client.routes().find("late", 30_000));
        server.setTopic("shop%late", 1);
        assertNotNull(client.routes().find("late", 30_000));

        server.refusals.set(1);
        server.setTopic("shop%late", 2);
        awaitQueues(client, "late", 2);

        int before = server.routeRequests.get();
        server.registry.topicChanges("g", -1, ++server.version, List.of(), List.of("shop%late"));
        WAIT.until(() -> server.routeRequests.get() > before);
        server.setTopic("shop%late", 3);
        awaitQueues(client, "late", 3);
    }

    @Test
    void switchToAnotherNameServer_bringsItsRoutes() throws IOException {
        CountingServer first = new CountingServer();
        CountingServer second = new CountingServer();
        first.setTopic("orders", 1);
        ClientRuntime client = client(first.address() + ";" + second.address(), Namespace.NONE, "orders");
        second.setTopic("orders", 2);
        opened.remove(first.server);
        first.server.close();
        awaitQueues(client, "orders", 2);
    }

    @Test
    void nameServerThatSometimesIgnoresTheList_reportsEveryChange() throws IOException {
        CountingServer server = new CountingServer();
        server.setTopic("orders", 1);
        ClientRuntime client = client(server.address(), Namespace.NONE, "orders");
        WAIT.until(() -> server.watches.get() >= 2);
        for (int queues = 2; queues < 12; queues++) {
            server.ignoresLists = queues % 6 >= 3;
            server.setTopic("orders", queues);
            awaitQueues(client, "orders", queues);
        }
    }
}
