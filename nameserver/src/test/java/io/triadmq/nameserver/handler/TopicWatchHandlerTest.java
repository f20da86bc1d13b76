package io.triadmq.nameserver.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.nameserver.route.Audience;
import io.triadmq.nameserver.route.Claim;
import io.triadmq.nameserver.route.Registry;
import io.triadmq.nameserver.route.TopicQueues;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.WatchedRoute;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the watches that list their routes, over a real connection. */
final class TopicWatchHandlerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> TOPICS = List.of("a", "b", "c");

    private final Registry registry = new Registry(System::nanoTime, TIMEOUT, Duration.ZERO, 1);
    private final AtomicInteger routesBuilt = new AtomicInteger();
    private final RouteHandler routes = new RouteHandler(registry, this::orderEntry, new Audiences(0));
    private final TopicWatchHandler handler = new TopicWatchHandler(
            registry,
            routes,
            new Audiences(0),
            new WatchHandler(registry, System::nanoTime, 2),
            System::nanoTime,
            4_000);
    private final NettyRpcClient client =
            new NettyRpcClient(1, TIMEOUT, (connection, request, responder) -> {}, gone -> {});
    private final RpcServer server;
    private long version;

    TopicWatchHandlerTest() throws IOException {
        server = NettyRpcServer.start(RpcServerConfig.of("127.0.0.1", List.of(0)), handler, ConnectionListener.NONE);
        claim("g0", 0);
        claim("g1", 0);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private @Nullable String orderEntry(String topic) {
        routesBuilt.incrementAndGet();
        return registry.rules().isEmpty()
                ? null
                : registry.rules().get(0).orderEntries().get(topic);
    }

    private void claim(String group, int node) {
        version++;
        registry.claim(
                new Claim("c", group, "n" + node, node + 1, group + ":1" + node, true, version, version, "", group, 1),
                group + node);
    }

    private void setTopic(String group, String topic, int queues) {
        registry.topicChanges(group, -1, ++version, List.of(new TopicQueues(topic, queues, queues, 6, 0)), List.of());
    }

    private List<WatchedRoute> current() {
        return TOPICS.stream()
                .map(topic -> new WatchedRoute(topic, routes.digest(topic, new Audience(false, true))))
                .toList();
    }

    private CompletableFuture<Command> send(Command request) {
        return client.invoke("127.0.0.1:" + server.ports().get(0), request, TIMEOUT);
    }

    /** Returns when the server has handled all earlier requests, and their responses have arrived. */
    private void roundTrip() {
        send(Command.request(TriadCode.WATCH_ROUTES)).join();
    }

    private CompletableFuture<Command> watch(List<WatchedRoute> held) {
        roundTrip();
        CompletableFuture<Command> answer = send(Command.request(TriadCode.WATCH_ROUTES)
                .with("rev", WatchedRoute.BY_TOPIC)
                .with(WatchedRoute.LISTED, "true")
                .withBody(WatchedRoute.encode(held)));
        roundTrip();
        return answer;
    }

    private static BitSet positions(CompletableFuture<Command> answer) {
        byte[] body = answer.join().body();
        return body == null ? new BitSet() : BitSet.valueOf(body);
    }

    @Test
    void everyKindOfChange_reportsExactlyTheRoutesThatDiffer() {
        Random random = new Random(1);
        for (int step = 0; step < 200; step++) {
            List<WatchedRoute> before = current();
            CompletableFuture<Command> answer = watch(before);
            change(random);
            List<WatchedRoute> after = current();
            BitSet expected = new BitSet();
            IntStream.range(0, TOPICS.size())
                    .forEach(index -> expected.set(index, !before.get(index).equals(after.get(index))));
            if (expected.isEmpty()) {
                roundTrip();
                assertFalse(answer.isDone(), "step " + step);
            } else {
                assertEquals(expected, positions(answer), "step " + step);
                assertEquals(expected, positions(watch(before)), "a watch that arrives after the change");
            }
        }
    }

    private void change(Random random) {
        String group = "g" + random.nextInt(2);
        String topic = TOPICS.get(random.nextInt(TOPICS.size()));
        switch (random.nextInt(9)) {
            case 0 -> claim(group, random.nextInt(2));
            case 1 -> registry.disconnected(group + random.nextInt(2));
            case 2 -> registry.topicChanges(group, -1, ++version, List.of(), List.of(topic));
            case 3 ->
                registry.topicTable(group, "upload", ++version, 0, 1, List.of(new TopicQueues(topic, 1, 1, 6, 0)));
            case 4 -> registry.setWriteBans(Set.copyOf(seldom(random, group)), Set.copyOf(seldom(random, topic)));
            case 5, 6 ->
                registry.setRules(
                        new RouteRules(
                                "id",
                                "c",
                                1,
                                ++version,
                                List.of("g0", "g1"),
                                seldom(random, "lost"),
                                Map.of(),
                                seldom(random, group),
                                seldom(random, "a"),
                                Map.of(topic, group + ":1")),
                        group);
            default -> setTopic(group, topic, 1 + random.nextInt(3));
        }
    }

    private static List<String> seldom(Random random, String name) {
        return random.nextInt(4) == 0 ? List.of(name) : List.of();
    }

    @Test
    void unwatchedTopics_buildNoRoute() {
        setTopic("g0", "a", 1);
        CompletableFuture<Command> answer = watch(current());
        routesBuilt.set(0);
        IntStream.range(0, 500).forEach(index -> setTopic("g0", "other" + index, 1));
        roundTrip();
        assertFalse(answer.isDone());
        assertEquals(0, routesBuilt.get());
        assertEquals(501, registry.topicCount("g0"));
    }

    @Test
    void secondWatchOfAConnection_endsTheFirst() {
        CompletableFuture<Command> first = watch(List.of());
        CompletableFuture<Command> second = watch(current());
        assertTrue(positions(first).isEmpty());
        assertFalse(second.isDone());
    }

    @Test
    void watchAboveTheMemoryLimit_getsTheRevision() {
        Command answer =
                watch(Collections.nCopies(20, new WatchedRoute("a", 0))).join();
        assertEquals(registry.routes().revision(), answer.fields().requiredLong("rev"));
    }
}
