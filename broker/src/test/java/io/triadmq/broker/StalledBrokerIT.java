package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.metrics.NodeReadiness;
import io.triadmq.broker.store.replica.LogOpener;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.StateMachine;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client with an old route keeps talking to a leader of which one thread hangs. */
@Tag("system")
final class StalledBrokerIT {
    private static final String TOPIC = "T";

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final Map<String, CommitLog<?>> logs = new ConcurrentHashMap<>();

    /** A node's id and the name of a method. */
    private volatile String hanging = "";

    @SuppressWarnings("unchecked") // the proxy has the target's interface
    private <T> T hangable(Class<?> type, T target, String nodeId) {
        return (T) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
            // An event loop may append in the sequencer's place.
            boolean onOwnThread = type == StateMachine.class
                    || Thread.currentThread().getName().startsWith("sequencer");
            if (onOwnThread && hanging.equals(nodeId + method.getName())) {
                released.join();
            }
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        });
    }

    private LogOpener hangable(LogOpener real) {
        return (config, machine) -> {
            var log = real.open(config, hangable(StateMachine.class, machine, config.selfId()));
            logs.put(config.selfId(), log);
            return hangable(CommitLog.class, log, config.selfId());
        };
    }

    @ParameterizedTest
    @CsvSource({"endRound, has not applied", "append, has not appended"})
    void stalledLeader_forwardsToItsSuccessor_andSaysWhy(String method, String problem, @TempDir Path root)
            throws Exception {
        try (TestNameServer names = new TestNameServer();
                TestGroup group = TestGroup.configure(
                                root,
                                3,
                                node -> Map.of(
                                        "namesrvAddr",
                                        names.address(),
                                        "electionTimeout",
                                        "1000",
                                        "syncFlushTimeout",
                                        "5000"))
                        .withLogs(this::hangable)
                        .found();
                WireClient client = new WireClient()) {
            group.settled();
            int stuck = group.leader();
            String address = group.address(stuck);
            NodeReadiness readiness = new NodeReadiness(Objects.requireNonNull(logs.get("n" + stuck)));
            Waits.until("the first send", () -> sends(client, address, "first"));
            hanging = "n" + stuck + method;
            try {
                Waits.until("a send through the stalled node", () -> sends(client, address, "x".repeat(70_000)));
                assertNotEquals(stuck, group.leader());

                client.sendOk(address, TOPIC, 1, "forwarded");
                assertEquals(
                        List.of("forwarded"),
                        WireClient.bodies(client.ask(address, WireClient.pull("G", TOPIC, 1, 0, 15_000))));
                String successor = group.address(group.leader());
                Waits.until("the successor in the route", () -> route(client, names)
                        .matches(".*\\b0\"?:\"" + successor + ".*"));
                assertTrue(group.broker(stuck).status().conditions().stream()
                        .anyMatch(condition ->
                                condition.fails() && condition.problem().contains(problem)));
                assertTrue(readiness.get().toString().contains(problem));
            } finally {
                released.complete(null);
            }
            Waits.until("the recovery", () -> readiness.get().ready());
            group.settled();
            client.sendOk(address, TOPIC, 1, "recovered");
        }
    }

    private static boolean sends(WireClient client, String address, String body) {
        return client.call(address, WireClient.send(TOPIC, 0, body, "")).join().code() == ResponseCode.SUCCESS;
    }

    private static String route(WireClient client, TestNameServer names) {
        Command question = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", TOPIC);
        byte[] body = client.call(names.address(), question).join().body();
        return body == null ? "" : new String(body, StandardCharsets.UTF_8);
    }
}
