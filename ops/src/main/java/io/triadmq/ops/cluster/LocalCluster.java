package io.triadmq.ops.cluster;

import io.triadmq.client.Credentials;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.ops.text.Texts;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real processes on this machine: NameServers and broker groups, each node a JVM of its own, listening on
 * 127.0.0.1 only, unless its {@link Placement} says otherwise.
 *
 * <pre>{@code
 * try (LocalCluster cluster = LocalCluster.start(ClusterSpec.in(directory).build())) {
 *     cluster.awaitReady(Duration.ofSeconds(30));
 *     NodePlan leader = cluster.leader("broker-a").orElseThrow();
 *     cluster.kill(leader.name());      // SIGKILL
 *     cluster.startNode(leader.name()); // same ports, same store
 * }
 * }</pre>
 *
 * <p>A leashed cluster (see {@link ClusterSpec#leashed}) ends with {@link #close}, with Ctrl-C or SIGTERM, and also
 * when this JVM is killed. Another one stays up after {@link #close}; its processes are recorded in a state file, and
 * {@link #attach} finds them again.
 *
 * <p>Thread-safe: node starts and membership changes are serialized; queries run concurrently.
 *
 * <p>The cluster identifies a process by pid and start time, so a foreign process never gets a signal. It locks blocks
 * of 10 ports below the ephemeral range, so a killed node finds its ports free. Leashed nodes hold a pipe to their
 * parent, and exit when it closes.
 */
public final class LocalCluster implements AutoCloseable {
    private volatile ClusterPlan plan;
    private final List<NodePlan> discarded = new CopyOnWriteArrayList<>();
    private final NodeProcesses processes;
    private final boolean leashed;
    private final PortBlocks ports;
    private final @Nullable ClientAccess access;
    private final RpcClient rpc;
    private final NodeProbe probe;
    private final Thread endWithJvm = new Thread(this::endProcesses, "cluster-end");
    /**
     * Whether readiness includes the generated administrator. False after {@link #attach}, because the password may
     * have changed.
     */
    private volatile boolean createsFirstUser;
    /**
     * The user that the caller configured in {@code initAuthenticationUser}. The cluster is not ready until the brokers
     * accept it. Null once they have, or if the caller configured none.
     */
    private volatile @Nullable Credentials awaitedUser;

    /** Null unless the cluster is new and has not been ready yet. */
    private volatile @Nullable FirstCatalog firstCatalog;

    private LocalCluster(ClusterPlan plan, NodeProcesses processes, boolean leashed, PortBlocks ports)
            throws IOException {
        this.access = LocalSecurity.clientAccess(plan.directory()).orElse(null);
        this.rpc = access == null ? RpcClients.create() : RpcClients.create(access.credentials(), access.tls());
        this.probe = new NodeProbe(rpc);
        this.plan = plan;
        this.processes = processes;
        this.leashed = leashed;
        this.ports = ports;
    }

    /**
     * Writes the configurations and starts all processes; returns before they are ready (see {@link #awaitReady}).
     *
     * @throws ClusterException if the directory already holds a cluster that is not stopped, or a process cannot start
     */
    public static LocalCluster start(ClusterSpec spec) throws InterruptedException {
        return start(spec, false);
    }

    /**
     * As {@link #start(ClusterSpec)}, but the first NameServer takes port 9876 and the first broker 10911, and 8081
     * for gRPC. A node whose port is in use, or belongs to a stopped cluster, gets another one.
     */
    public static LocalCluster startOnStandardPorts(ClusterSpec spec) throws InterruptedException {
        return start(spec, true);
    }

    private static LocalCluster start(ClusterSpec spec, boolean standardPorts) throws InterruptedException {
        Path directory = spec.directory();
        StateFile existing = new StateFile(directory);
        PortBlocks ports = new PortBlocks(new SplittableRandom());
        LocalCluster cluster = null;
        try {
            Files.createDirectories(directory);
            if (existing.exists()) {
                throw new ClusterException(directory + " already holds a cluster; use it (triad cluster status), or"
                        + " delete it first (triad cluster stop --delete)");
            }
            ClusterPlan plan = ClusterPlan.of(spec, ports, standardPorts);
            NodeProcesses processes =
                    new NodeProcesses(plan, spec.jvm(), spec.brokerSettings(), spec.leashed(), spec.placement());
            LocalSecurity.create(plan, spec.secure());
            cluster = new LocalCluster(plan, processes, spec.leashed(), ports);
            cluster.createsFirstUser = spec.secure() && !spec.brokerProperties().containsKey(LocalSecurity.FIRST_USER);
            cluster.awaitedUser = LocalSecurity.firstUser(spec.brokerProperties());
            if (FirstCatalog.isExpectedIn(plan)) {
                cluster.firstCatalog = new FirstCatalog(spec, cluster.rpc, cluster.createsFirstUser);
            }
            ports.keepFor(directory);
            if (spec.leashed()) {
                Runtime.getRuntime().addShutdownHook(cluster.endWithJvm);
            }
            Optional<ClassArchive> classes = ClassArchive.of(spec.jvm());
            if (classes.isPresent()) {
                classes.get().prepare(spec.jvm());
            }
            spec.placement().planned(cluster.plan.nodes());
            for (NodePlan node : cluster.plan.nodes()) {
                Map<String, String> settings = new HashMap<>(spec.brokerSettings());
                settings.putAll(spec.placement().brokerSettings(node));
                NodeConfiguration.write(node, plan, settings);
            }
            for (NodePlan node : cluster.plan.nodes()) {
                if (spec.placement().startsWithCluster(node)) {
                    cluster.startNode(node.name());
                }
            }
            return cluster;
        } catch (IOException e) {
            abandon(cluster, ports);
            throw new ClusterException("cannot set up a cluster in " + directory + ": " + Texts.reason(e), e);
        } catch (RuntimeException e) {
            abandon(cluster, ports);
            throw e;
        }
    }

    /**
     * Finds the cluster that an earlier process started in {@code directory} and left running.
     *
     * @throws ClusterException if there is none
     */
    public static LocalCluster attach(Path directory) {
        return attach(directory, jvm -> jvm);
    }

    /**
     * As {@link #attach(Path)}, with changed JVM settings.
     *
     * @param change applies to nodes started from now on; the first such start saves the result for later commands
     */
    public static LocalCluster attach(Path directory, UnaryOperator<JvmSpec> change) {
        Path absolute = directory.toAbsolutePath().normalize();
        StateFile file = new StateFile(absolute);
        if (!file.exists()) {
            throw new ClusterException("no cluster in " + absolute + "; start one with: triad cluster start");
        }
        try {
            StateFile.Content content = file.read();
            NodeProcesses processes = new NodeProcesses(
                    content.plan(), change.apply(content.jvm()), content.brokerSettings(), false, Placement.LOOPBACK);
            processes.adopt(content.processes());
            return new LocalCluster(content.plan(), processes, false, new PortBlocks(new SplittableRandom()));
        } catch (IOException e) {
            throw new ClusterException("cannot read the state of the cluster: " + e.getMessage(), e);
        }
    }

    /** Whether {@code directory} holds a cluster that {@link #attach} finds, running or stopped. */
    public static boolean isRecordedIn(Path directory) {
        return new StateFile(directory).exists();
    }

    public Path directory() {
        return plan.directory();
    }

    /** All nodes, NameServers first. */
    public List<NodePlan> nodes() {
        return plan.nodes();
    }

    /** Broker group names. */
    public List<String> groups() {
        return plan.groups();
    }

    /** The brokers of a group. */
    public List<NodePlan> brokersOf(String group) {
        return plan.brokersOf(group);
    }

    /** @throws ClusterException if there is no such node */
    public NodePlan node(String name) {
        return plan.nodes().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new ClusterException("no node '" + name + "'; the nodes are "
                        + Texts.list(plan.nodes().stream().map(NodePlan::name).toList())));
    }

    /** {@code host:port;host:port}: what clients take as the address of the NameServers. */
    public String nameServerAddresses() {
        return plan.nameServerAddresses();
    }

    /**
     * {@code host:port;host:port} of all brokers: what RocketMQ's gRPC SDKs take as their endpoints.
     *
     * @throws ClusterException if the cluster was started without {@linkplain ClusterSpec#grpc gRPC}
     */
    public String grpcEndpoints() {
        return plan.grpcEndpoints();
    }

    /** The administrator's certificate and password; empty unless the cluster is {@linkplain ClusterSpec#secure secure}. */
    public Optional<ClientAccess> clientAccess() {
        return Optional.ofNullable(access);
    }

    /** Describes each broker of a new cluster that does not accept the initial user yet. */
    List<String> missingAccess(List<NodeView> views) throws InterruptedException {
        Credentials user = awaitedUser;
        if (user == null) {
            return createsFirstUser ? LocalSecurity.withoutFirstUser(views, rpc) : List.of();
        }
        try (RpcClient asUser = access == null ? RpcClients.create(user) : RpcClients.create(user, access.tls())) {
            List<String> missing = LocalSecurity.withoutFirstUser(views, asUser);
            if (missing.isEmpty()) {
                awaitedUser = null;
            }
            return missing;
        }
    }

    /** The probe for querying nodes directly. Valid until {@link #close}. */
    public NodeProbe probe() {
        return probe;
    }

    /** Process id of a node; 0 when it does not run. */
    public long pid(String name) {
        return processes.pid(node(name));
    }

    /** Starts a node that does not run; a node that runs is left alone. */
    public void startNode(String name) {
        processes.start(node(name));
    }

    /**
     * Starts one more broker for a group, with an empty store, an unused id and a {@code dLegerPeers} that lists the group's
     * nodes and itself. It is no member until {@code triad node add} or {@code replace} is given its {@link NodePlan#peer}.
     */
    public synchronized NodePlan addNode(String group) {
        if (!groups().contains(group)) {
            throw new ClusterException(
                    "no broker group '" + group + "'; the broker groups are " + Texts.list(groups()));
        }
        try {
            NodePlan node = processes.add(group, ports);
            plan = processes.plan();
            processes.start(node);
            return node;
        } catch (IOException e) {
            throw new ClusterException("cannot add a node to " + group + ": " + Texts.reason(e), e);
        }
    }

    /**
     * Kills a broker, deletes its store and takes it out of {@link #nodes}. Its log files stay. This does not change the
     * members of its group.
     */
    public synchronized void discardNode(String name) throws InterruptedException {
        NodePlan node = node(name);
        if (!node.isBroker()) {
            throw new ClusterException(name + " is a NameServer; only a broker can be discarded");
        }
        kill(name);
        try {
            processes.forget(node);
        } catch (IOException e) {
            throw new ClusterException("cannot discard " + name + ": " + Texts.reason(e), e);
        }
        plan = processes.plan();
        discarded.add(node);
        DirectoryTree.delete(node.storeDirectory());
    }

    /** Stops all nodes of a group and starts them with their stores and ids at other ports. */
    public synchronized void moveGroup(String group) throws InterruptedException {
        stop(brokersOf(group));
        try {
            processes.move(group, ports);
        } catch (IOException e) {
            throw new ClusterException("cannot move " + group + ": " + Texts.reason(e), e);
        }
        plan = processes.plan();
        brokersOf(group).forEach(processes::start);
    }

    /**
     * Stops a node gracefully with SIGTERM, and waits for it to exit.
     *
     * @throws ClusterException if it does not exit in time
     */
    public void stopNode(String name) throws InterruptedException {
        processes.stop(node(name));
    }

    /** SIGKILL; returns when the process is gone. */
    public void kill(String name) throws InterruptedException {
        processes.kill(node(name));
    }

    /** SIGSTOP; {@link Suspension#close} lets it run again. */
    public Suspension suspend(String name) throws InterruptedException {
        return processes.suspend(node(name));
    }

    /** Stops a node if it runs, and starts it again. */
    public void restart(String name) throws InterruptedException {
        stopNode(name);
        startNode(name);
    }

    /** The serving leader of {@code group} with the highest term; empty if there is none. */
    public Optional<NodePlan> leader(String group) throws InterruptedException {
        return NodeSurvey.leader(brokersOf(group), probe);
    }

    /**
     * Waits for a leader of {@code group}.
     *
     * @throws ClusterException if there is none within {@code timeout}
     */
    public NodePlan awaitLeader(String group, Duration timeout) throws InterruptedException {
        return Readiness.awaitLeader(this, group, timeout);
    }

    /**
     * Waits until every started node answers, every broker group follows a leader, and every NameServer has the current
     * routes. In a new cluster, also waits until the broker groups share one catalog.
     *
     * @throws ClusterException if a process has exited, or {@code timeout} expires; the message names the nodes that
     *     are not ready
     */
    public void awaitReady(Duration timeout) throws InterruptedException {
        long began = System.nanoTime();
        Readiness.awaitAll(this, timeout);
        awaitFirstCatalog(timeout.minusNanos(System.nanoTime() - began));
    }

    /**
     * As {@link #awaitReady(Duration)}, with extra time for wiped nodes, whose catch-up time depends on the size of the
     * log.
     *
     * @param filling the timeout for nodes that are catching up, once everything else is ready
     */
    public void awaitReady(Duration timeout, Duration filling) throws InterruptedException {
        long began = System.nanoTime();
        Readiness.awaitAll(this, timeout, filling);
        awaitFirstCatalog(timeout.minusNanos(System.nanoTime() - began));
    }

    private void awaitFirstCatalog(Duration limit) throws InterruptedException {
        FirstCatalog awaited = firstCatalog;
        if (awaited != null) {
            awaited.await(this, limit);
            firstCatalog = null;
        }
    }

    /**
     * Waits until every broker group with a running majority has a leader. Tolerates failed nodes.
     *
     * @return the broker groups that have no running majority, or no leader within {@code timeout}; all of them if no
     *     NameServer runs
     */
    public List<String> awaitLed(Duration timeout) throws InterruptedException {
        return Readiness.awaitLed(this, timeout);
    }

    /**
     * Waits until this node answers and, if a majority of its broker group runs, has rejoined. Does not check other
     * nodes.
     *
     * @throws ClusterException if the node has exited, or is not ready within {@code timeout}
     */
    public void awaitNode(String name, Duration timeout) throws InterruptedException {
        Readiness.awaitNode(this, node(name), timeout);
    }

    /** Queries the current state of all nodes. */
    public List<NodeView> view() throws InterruptedException {
        return NodeSurvey.view(plan, processes, probe);
    }

    /** As {@link #view()}, with a custom request timeout for busy machines. */
    public List<NodeView> view(Duration timeout) throws InterruptedException {
        return NodeSurvey.view(plan, processes, new NodeProbe(rpc, timeout));
    }

    /** Stops all nodes gracefully, brokers first. The cluster can be started again with its data. */
    public void stopAll() throws InterruptedException {
        stop(plan.nodes());
    }

    /** Stops the given nodes gracefully: first the brokers in parallel, then the NameServers. */
    public void stop(List<NodePlan> nodes) throws InterruptedException {
        processes.stop(nodes);
    }

    /** Kills all nodes and deletes everything that the cluster has written; it cannot be used any more. */
    public void destroy() throws InterruptedException {
        processes.end();
        processes.deleteState();
        LocalSecurity.delete(plan.directory());
        for (NodePlan node : plan.nodes()) {
            DirectoryTree.delete(node.directory());
        }
        discarded.forEach(node -> DirectoryTree.delete(node.directory()));
    }

    /**
     * Releases the connections. For a {@linkplain ClusterSpec#leashed leashed} cluster, also kills all nodes and waits
     * for them to exit.
     */
    @Override
    public void close() {
        if (leashed) {
            endProcesses();
            removeShutdownHook();
        }
        rpc.close();
        ports.close();
    }

    /**
     * Describes a node's unexpected exit, with its last output line. Empty if the node runs, or this object stopped or
     * killed it.
     */
    public Optional<String> endOf(String name) {
        return processes.endOf(node(name));
    }

    /**
     * Whether a broker has stopped itself, with the exit code that asks its supervisor to restart it. False if it
     * refused to start, which needs an operator.
     */
    public boolean gaveUp(String name) {
        return processes.gaveUp(node(name));
    }

    private void endProcesses() {
        try {
            processes.end();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void removeShutdownHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(endWithJvm);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down and runs the hook itself.
            return;
        }
    }

    private static void abandon(@Nullable LocalCluster cluster, PortBlocks ports) throws InterruptedException {
        if (cluster == null) {
            ports.close();
            return;
        }
        cluster.endProcesses();
        cluster.close();
        cluster.processes.deleteState();
    }
}
