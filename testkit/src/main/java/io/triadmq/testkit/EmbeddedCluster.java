package io.triadmq.testkit;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.protocol.command.NodeStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A NameServer and one broker group in this JVM, on free loopback ports and in a temporary directory. It does not need JUnit;
 * {@link TriadMqExtension} starts and closes it around JUnit tests. Thread-safe.
 *
 * <p>The cluster runs on Linux, macOS, and Windows with an x86-64 JDK. The brokers run in development mode. They refuse
 * sends when the disk of {@code java.io.tmpdir} is 90 % full and has less than 1 GiB free. They use {@code
 * ASYNC_FLUSH}, unless a setting says otherwise. The servers log through your SLF4J backend. To quiet them, set {@code
 * io.triadmq} and {@code com.alipay} to {@code WARN}. The first start sets tuning properties of SOFAJRaft ({@code
 * jraft.*}) that are not set yet. Netty, protobuf, gRPC and most others are private copies, so Spring Boot's managed
 * versions do not affect them. SOFAJRaft is in the jar under its own name. RocksDB is an ordinary dependency. Each wait
 * fails after 60 s.
 *
 * <p>In outbox mode, {@code advanceTime} waits for a held row only if that row has a delay or a name. After 60 s it
 * logs a warning and goes on. It does not see uncommitted rows, or the tables that only other processes relay. A
 * message in a queue does not expire by {@code advanceTime}, so give a test's messages a short time to live. The call
 * does bring the deadline of a delayed message or a retry forward, together with its due time.
 *
 * <p>After {@code killLeader}, connections close with requests in flight, and the node does not unregister from the
 * NameServer. Unlike with a killed process, the client port closes just before the Raft connections. The testkit
 * therefore tests an application through a failover, and not the broker's crash recovery.
 *
 * <p>With Spring Boot, declare the cluster as a bean, so that it lives as long as the cached context. In outbox mode,
 * the cluster of the running test gets the rows of all cached contexts that share its database, so do not run their
 * tests in parallel.
 */
public final class EmbeddedCluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCluster.class);

    /** Long enough for an overloaded CI machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final long POLL_MILLIS = 20;
    private static final long NODE_SILENCE_MILLIS = 5_000;

    private final NameServer nameServer;
    private final String address;
    private final Admin admin;

    // Guarded by this.
    private final List<EmbeddedNode> nodes = new ArrayList<>();
    private final ReservedPorts ports = new ReservedPorts(new SplittableRandom());
    private @Nullable Path directory;
    private boolean closed;

    private EmbeddedCluster(NameServer nameServer) {
        this.nameServer = nameServer;
        this.address = NodeConfigs.HOST + ":" + nameServer.port();
        this.admin = new Admin(address, TIMEOUT);
    }

    /**
     * Starts the servers, and returns when clients can send.
     *
     * @param nodes 1 or 3
     * @param settings broker settings for every node, with the keys of a broker's configuration file
     * @throws IllegalArgumentException if a setting is unknown or invalid
     */
    public static EmbeddedCluster start(int nodes, Map<String, String> settings) {
        return start(nodes, false, settings);
    }

    /** As {@link #start}, and every node also serves RocketMQ's gRPC SDKs at {@link #grpcEndpoints}. */
    public static EmbeddedCluster startWithGrpc(int nodes, Map<String, String> settings) {
        return start(nodes, true, settings);
    }

    private static EmbeddedCluster start(int nodes, boolean grpc, Map<String, String> settings) {
        if (nodes != 1 && nodes != 3) {
            throw new IllegalArgumentException("an embedded cluster has 1 or 3 nodes, got " + nodes);
        }
        try {
            EmbeddedCluster cluster = new EmbeddedCluster(
                    NameServer.start(new NameServerConfig(NodeConfigs.HOST, 0, NODE_SILENCE_MILLIS)));
            try {
                cluster.startNodes(nodes, grpc, settings);
                return cluster;
            } catch (IOException | RuntimeException | LinkageError e) {
                cluster.close();
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the embedded cluster cannot start: " + e.getMessage(), e);
        }
    }

    private synchronized void startNodes(int count, boolean grpc, Map<String, String> settings) throws IOException {
        directory = Files.createTempDirectory("triadmq-testkit-");
        NodeConfigs.of(count, grpc, address, directory, settings, ports::take)
                .forEach(config -> nodes.add(new EmbeddedNode(config)));
        restartKilledNodes();
        // A new broker group lacks features until it has raised its level, which it cannot do once a test has killed a
        // node.
        for (EmbeddedNode node : nodes) {
            await(
                    "node " + node.id() + " to reach its feature level",
                    () -> Optional.of(node.status()).filter(status -> status.featureLevel() == status.knownLevel()));
        }
    }

    /** The NameServer's {@code host:port}, for {@code nameServers(…)} of a builder or RocketMQ's {@code setNamesrvAddr}. */
    public String nameServers() {
        return address;
    }

    /**
     * {@code host:port;host:port} of all nodes, for {@code setEndpoints} of RocketMQ's gRPC SDK. A killed node keeps its port.
     *
     * @throws IllegalStateException if the cluster was started without gRPC
     */
    public synchronized String grpcEndpoints() {
        if (nodes.stream().anyMatch(node -> node.grpcPort() == 0)) {
            throw new IllegalStateException(
                    "gRPC is off; use withGrpc() of the extension, or EmbeddedCluster.startWithGrpc");
        }
        return nodes.stream()
                .map(node -> NodeConfigs.HOST + ":" + node.grpcPort())
                .collect(Collectors.joining(";"));
    }

    /** An admin client for this cluster. The cluster closes it. */
    public Admin admin() {
        return admin;
    }

    /** Creates a topic, and returns when clients find it. */
    public void createTopic(String topic, int queues) {
        admin.putTopic(TopicSpec.of(topic, queues));
        admin.awaitRoute(
                topic, admin.groups().stream().map(GroupMembers::brokerName).toList());
    }

    /** Creates a consumer group as a lane of another one, and that parent if it does not exist. */
    public void createLane(String group, String parent, String lane) {
        GroupSpec spec = GroupSpec.of(group).asLaneOf(parent, lane);
        admin.consumerGroups().change(parent, UnaryOperator.identity());
        admin.consumerGroups().put(spec);
    }

    /**
     * Waits until a node leads and the NameServer names it as the leader.
     *
     * @return the node's id: {@code n0}, {@code n1} or {@code n2}
     * @throws IllegalStateException at once if no majority of the nodes is running, or after 60 s without a leader
     */
    public synchronized String awaitLeader() {
        return leader().id();
    }

    /**
     * Stops the leader without a handover or a drain, and does not wait for the next one. Its client and Raft connections are
     * cut, so the other nodes must detect the failure and hold an election. Unlike {@code kill -9}, this then closes the
     * node's files, so the store never has a torn tail.
     *
     * @return the id of the killed node
     * @throws IllegalStateException as {@link #awaitLeader}
     */
    public synchronized String killLeader() {
        EmbeddedNode leader = leader();
        leader.kill();
        return leader.id();
    }

    /**
     * Lets time pass for all delayed messages and retries that the brokers hold, and returns when those that are then due have
     * entered their queues. A message of a transaction that is not resolved yet follows after its commit.
     *
     * <p>It first waits up to 60 s for each producer of this JVM that is in outbox mode to send its committed rows.
     *
     * <p>No clock moves. So leases, locks, transaction checks and retention keep real time, and a later message gets its full
     * delay.
     *
     * @throws IllegalArgumentException if the time is negative
     * @throws IllegalStateException as {@link #awaitLeader}
     */
    public synchronized void advanceTime(Duration time) {
        Objects.requireNonNull(time, "time");
        try {
            EmbeddedNode unused = leader(); // Without a leader, no relay can send.
            OutboxRelays.await(nameServer.port(), TIMEOUT);
            leader().advanceTimers(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while advancing the time", e);
        }
    }

    /** Starts the killed nodes on their old ports and stores, and returns when all nodes have caught up with a leader. */
    public synchronized void restartKilledNodes() {
        requireOpen();
        nodes.stream().filter(node -> !node.isRunning()).forEach(EmbeddedNode::start);
        NodeStatus leader = leader().status();
        for (EmbeddedNode node : nodes) {
            await(
                    "node " + node.id() + " to catch up",
                    () -> Optional.of(node.status()).filter(status -> hasCaughtUp(status, leader)));
        }
    }

    /** A learner has no vote yet, so killing the leader beside it would stop the group. */
    private static boolean hasCaughtUp(NodeStatus node, NodeStatus leader) {
        return (node.role().equals("FOLLOWER") || node.role().equals("LEADER"))
                && node.appliedIndex() >= leader.committedIndex();
    }

    private EmbeddedNode leader() {
        requireOpen();
        List<EmbeddedNode> running = running();
        if (running.size() <= nodes.size() / 2) {
            throw new IllegalStateException("no leader can be elected: " + running.size() + " of " + nodes.size()
                    + " nodes are running; call restartKilledNodes()");
        }
        return await("a leader", () -> running.stream().filter(this::leads).findFirst());
    }

    private boolean leads(EmbeddedNode node) {
        NodeStatus status = node.status();
        try {
            return status.serving()
                    && admin.groups().stream()
                            .anyMatch(group -> status.address().equals(group.leader()));
        } catch (RequestFailedException notRegisteredYet) {
            return false;
        }
    }

    private List<EmbeddedNode> running() {
        return nodes.stream().filter(EmbeddedNode::isRunning).toList();
    }

    private <T> T await(String what, Supplier<Optional<T>> probe) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (Optional<T> found = probe.get(); ; found = probe.get()) {
            if (found.isPresent()) {
                return found.get();
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("waited " + TIMEOUT.toSeconds() + " s for " + what + "; the nodes: "
                        + running().stream().map(EmbeddedNode::status).toList());
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + what, e);
            }
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the embedded cluster is closed");
        }
    }

    /** Stops the servers and deletes their data. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        admin.close();
        // The data is deleted next, so a handover would only cost time.
        nodes.forEach(EmbeddedNode::kill);
        ports.close();
        nameServer.close();
        if (directory != null) {
            delete(directory);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the temporary directory {} was not deleted: {}", directory, e.toString());
        }
    }
}
