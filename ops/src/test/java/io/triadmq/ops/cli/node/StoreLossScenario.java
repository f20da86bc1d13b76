package io.triadmq.ops.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.Broker;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Json;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The steps that the tests of lost and copied stores share. The nodes have one broker name, a file each, and no peer list. */
abstract class StoreLossScenario {
    static final String GROUP = "broker-a";
    static final String TOPIC = "Orders";

    @TempDir
    Path root;

    TestCluster cluster;
    TriadCli triad;

    private final RpcClient rpc = RpcClients.create();
    private TestGroup group;

    @BeforeEach
    void startNameServer() throws IOException {
        cluster = new TestCluster(root.resolve("production"));
        triad = new TriadCli(cluster);
        group = cluster.addEmpty(GROUP);
    }

    @AfterEach
    void stop() {
        cluster.close();
        rpc.close();
        assertNoFailure(group);
    }

    static void assertNoFailure(TestGroup group) {
        group.nodes().forEach(node -> assertEquals(List.of(), node.failures(), node.id()));
    }

    TestNode node(String id) {
        return group.nodeWithoutPeers(id);
    }

    /** Starts a node from its file, which has its earlier lines and these. */
    Broker start(String id, String... lines) throws IOException {
        node(id).file(lines);
        return node(id).start();
    }

    /** Starts the master n0 and the slaves n1 and up, and stores the message "first" on all of them. */
    void found(int slaves) throws IOException {
        start("n0", "brokerRole=ASYNC_MASTER", "brokerId=0");
        awaitFeatureLevel();
        send("n0", "first");
        for (int id = 1; id <= slaves; id++) {
            start("n" + id, "brokerRole=SLAVE", "brokerId=" + id);
        }
        triad.until(
                "all nodes have joined",
                () -> group.running().stream()
                        .map(node -> node.broker().status())
                        .allMatch(node -> node.peers().size() == slaves + 1
                                && node.voters().size() == (slaves > 1 ? slaves + 1 : 1)));
        awaitHealthy();
    }

    /** A new broker group takes sends a moment before it raises its level. It keeps the low level if it stops by then. */
    void awaitFeatureLevel() {
        group.awaitFounding();
    }

    void awaitHealthy() {
        triad.await("status", ExitCode.OK, "");
    }

    void awaitStatusFailure(String words) {
        triad.await("status", ExitCode.FAILED, words);
    }

    NodeStatus status(String id) {
        return node(id).broker().status();
    }

    void kill(String... ids) {
        Stream.of(ids).map(this::node).forEach(TestNode::kill);
    }

    void wipe(String id) {
        DirectoryTree.delete(node(id).store());
    }

    /** Replaces a store by a copy of another one. */
    void copy(String from, String to) throws IOException {
        wipe(to);
        Path source = node(from).store();
        try (Stream<Path> tree = Files.walk(source)) {
            for (Path path : tree.toList()) {
                Files.copy(path, node(to).store().resolve(source.relativize(path)));
            }
        }
    }

    /** Sends straight to a node, as a client with a cached route does. */
    boolean acknowledges(String id, String body) {
        Command send = Command.request(RequestCode.SEND_MESSAGE)
                .with("producerGroup", "writers")
                .with("topic", TOPIC)
                .with("defaultTopic", "TBW102")
                .with("defaultTopicQueueNums", 1)
                .with("queueId", 0)
                .with("sysFlag", 0)
                .with("flag", 0)
                .with("bornTimestamp", System.currentTimeMillis())
                .withBody(body.getBytes(StandardCharsets.UTF_8));
        return rpc.invoke(node(id).address(), send, Waits.TIMEOUT)
                .handle((answer, failure) -> failure == null && answer.code() == ResponseCode.SUCCESS)
                .join();
    }

    void send(String id, String body) {
        triad.until(body + " is stored", () -> acknowledges(id, body));
    }

    void awaitMessages(String... bodies) {
        awaitMessages(triad, bodies);
    }

    /** Waits until a reader finds exactly these messages through the route. */
    static void awaitMessages(TriadCli reader, String... bodies) {
        reader.until(
                "the messages " + List.of(bodies),
                () -> reader.run("message list " + TOPIC + " -o json") == ExitCode.OK
                        && Json.read(reader.printed().getBytes(StandardCharsets.UTF_8))
                                .findValuesAsString("body")
                                .stream()
                                .distinct()
                                .toList()
                                .equals(List.of(bodies)));
    }

    void awaitRoute(String... ids) {
        Set<String> expected = Stream.of(ids).map(id -> node(id).address()).collect(Collectors.toSet());
        triad.until(
                "a route to " + List.of(ids),
                () -> new NodeProbe(rpc)
                        .groupsKnownTo(cluster.nameServers())
                        .map(groups -> Set.copyOf(
                                        groups.getOrDefault(GROUP, Map.of()).values())
                                .equals(expected))
                        .orElse(false));
    }
}
