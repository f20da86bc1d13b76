package io.triadmq.ops.cli.local;

import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.ops.cli.input.BrokerSettingsOption;
import io.triadmq.ops.cli.input.ClusterDirectory;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.GrpcEndpoints;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.WaitProgress;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.NodeView;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.ops.security.ClientAccess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Starts a cluster, or starts a stopped one again with its data.
 *
 * <p>The first NameServer listens on port 9876, and the first broker on 10911 and, for gRPC, on 8081. A node chooses
 * another port if a program uses its port, or if a stopped cluster in another directory has reserved it. {@code --set
 * grpcPort=0} turns gRPC off.
 */
@Command(
        name = "start",
        description = {
            "Start a local cluster and wait until it is ready.",
            "Nodes listen on 127.0.0.1. The first NameServer uses port 9876, and the first broker"
                    + " 10911 and 8081 (gRPC), unless another program or a stopped cluster has the port.",
            "If the directory already holds a cluster, its stopped nodes restart with their data and ports."
        },
        footer = {"triad cluster start", "triad cluster start --groups 2 --flush async"},
        mixinStandardHelpOptions = true)
public final class ClusterStartCommand implements Callable<Integer> {
    /** The warning for a broker group with a single node. */
    public static final String NOT_REPLICATED =
            "NOT REPLICATED: every message is on one broker only, and lost with its disk. Use this"
                    + " only for development";

    @Spec
    private CommandSpec command;

    @Mixin
    private ClusterDirectory directory;

    @Mixin
    private OutputOption output;

    @Option(
            names = {"-g", "--groups"},
            paramLabel = "G",
            description = "Broker groups. Default: 1.")
    private @Nullable Integer groups;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Nodes in each broker group. A single node has no replication. Default: 3.")
    private @Nullable Integer nodes;

    @Option(
            names = "--namesrvs",
            paramLabel = "N",
            description = "NameServers. Default: 1 for one broker group, otherwise 2.")
    private @Nullable Integer nameServers;

    @Option(
            names = "--flush",
            paramLabel = "sync|async",
            description = "sync: every acknowledged message is on disk. Default: sync.")
    private @Nullable FlushMode flush;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            description = "Heap of each broker in MiB; later starts keep it. Default: 256 for a new cluster.")
    private @Nullable Integer heapMiB;

    @Option(
            names = "--secure",
            description = "TLS with client certificates and access control on every port, as with triad init.")
    private boolean secure;

    @Mixin
    private BrokerSettingsOption settings;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "90",
            description = "How long to wait for the cluster to be ready. Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds;

    /** The nodes that this command starts. It stops them again if their broker group elects no leader. */
    private List<NodePlan> starting = List.of();
    /** The error messages of nodes that did not become ready. */
    private final List<String> failures = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException, IOException {
        try (FileChannel held = directory.lock()) {
            long started = System.nanoTime();
            try (LocalCluster cluster = isRecorded() ? resume() : create()) {
                awaitReady(cluster);
                long millis = Duration.ofNanos(System.nanoTime() - started).toMillis();
                output.note(String.format(
                        Locale.ROOT,
                        "ready after %d.%d s, data in %s",
                        millis / 1000,
                        millis % 1000 / 100,
                        cluster.directory()));
                List<NodeView> views = cluster.view(RemoteCluster.PATIENCE);
                output.show(ClusterListing.of(views));
                printWarnings(cluster);
                output.note("clients:  "
                        + cluster.clientAccess()
                                .map(ClientAccess::sourceCommand)
                                .orElse("export NAMESRV_ADDR=\"" + cluster.nameServerAddresses() + "\""));
                output.note(grpcLine(views));
                output.note(
                        "next:     triad cluster status | kill-leader | restart NODE | stop; in a browser: triad console");
            }
        }
        return ExitCode.OK;
    }

    /** From the brokers' answers, because {@code --set} and the files of an older cluster may differ from the plan. */
    private static String grpcLine(List<NodeView> views) {
        String endpoints = views.stream()
                .flatMap(view -> Stream.ofNullable(view.status()))
                .flatMap(status -> Stream.ofNullable(status.grpcAddress()))
                .collect(Collectors.joining(";"));
        return endpoints.isEmpty()
                ? GrpcEndpoints.none("no broker serves it; set grpcPort in each node's broker.conf")
                : GrpcEndpoints.line(endpoints);
    }

    private void printWarnings(LocalCluster cluster) {
        if (cluster.groups().stream().anyMatch(group -> cluster.brokersOf(group).size() == 1)) {
            output.warn(NOT_REPLICATED);
        }
        long brokers = cluster.nodes().stream().filter(NodePlan::isBroker).count();
        if (heapMiB != null && starting.stream().filter(NodePlan::isBroker).count() < brokers) {
            output.warn("nodes that were already running keep their heap until: triad cluster restart NODE");
        }
    }

    private boolean isRecorded() {
        return LocalCluster.isRecordedIn(directory.path());
    }

    private LocalCluster create() throws InterruptedException {
        Map<String, String> brokerProperties = settings.checked(secure);
        int groupCount = groups == null ? 1 : groups;
        try {
            ClusterSpec.Builder spec = ClusterSpec.in(directory.path())
                    .groups(groupCount)
                    .nodesPerGroup(nodes == null ? 3 : nodes)
                    .nameServers(nameServers == null ? Math.min(groupCount, 2) : nameServers)
                    .flush(flush == null ? FlushMode.SYNC : flush)
                    .jvm(withHeap(JvmSpec.likeThisOne()))
                    .secure(secure)
                    .grpc(!brokerProperties.containsKey("grpcPort"))
                    .leashed(false);
            DevelopmentMode.DEFAULTS.forEach(spec::brokerProperty);
            brokerProperties.forEach(spec::brokerProperty);
            LocalCluster cluster = LocalCluster.startOnStandardPorts(spec.build());
            starting = cluster.nodes();
            return cluster;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private JvmSpec withHeap(JvmSpec jvm) {
        return heapMiB == null ? jvm : jvm.withBrokerHeapMiB(heapMiB);
    }

    /** Restarts the stopped nodes of an existing cluster. If one node fails to start, the others still start. */
    private LocalCluster resume() {
        LocalCluster cluster = attach();
        starting = cluster.nodes().stream()
                .filter(node -> cluster.pid(node.name()) == 0)
                .toList();
        if (starting.isEmpty()) {
            cluster.close();
            throw new CommandFailure("a cluster already runs in " + directory.path() + " (all "
                    + cluster.nodes().size() + " nodes up); see triad cluster status, or use another --dir");
        }
        if (groups != null
                || nodes != null
                || nameServers != null
                || flush != null
                || !settings.isEmpty()
                || (secure && cluster.clientAccess().isEmpty())) {
            cluster.close();
            throw new CommandFailure(
                    ExitCode.USAGE,
                    directory.path()
                            + " already holds a cluster, and only --heap can change; omit the other options, or delete"
                            + " it first with: triad cluster stop --delete");
        }
        for (NodePlan node : starting) {
            try {
                if (node.isBroker() && Files.exists(node.configFile())) {
                    addDevelopmentMode(node);
                }
                cluster.startNode(node.name());
            } catch (ClusterException e) {
                failures.add(String.valueOf(e.getMessage()));
            }
        }
        return cluster;
    }

    /** A cluster that an older release created lacks the setting. A value in the file stays. */
    private void addDevelopmentMode(NodePlan broker) {
        try {
            String text = Files.readString(broker.configFile(), StandardCharsets.ISO_8859_1);
            if (!text.toLowerCase(Locale.ROOT).contains(DevelopmentMode.KEY.toLowerCase(Locale.ROOT))) {
                Files.writeString(
                        broker.configFile(), "\n" + DevelopmentMode.KEY + "=true\n", StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            output.warn("cannot add " + DevelopmentMode.KEY + "=true to " + broker.configFile() + ": " + e);
        }
    }

    private LocalCluster attach() {
        try {
            return LocalCluster.attach(directory.path(), this::withHeap);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Waits for the cluster. In a broker group that elects no leader, the nodes just started are stopped again. The
     * other broker groups keep running, even if some of their nodes have failed.
     *
     * @throws CommandFailure if any node is not ready
     */
    private void awaitReady(LocalCluster cluster) throws InterruptedException {
        Thread stopOnInterrupt = new Thread(() -> stopQuietly(cluster), "stop-unready-cluster");
        Runtime.getRuntime().addShutdownHook(stopOnInterrupt);
        List<String> leaderless = cluster.groups();
        try (WaitProgress unused = WaitProgress.start(command, "waiting for the cluster to be ready")) {
            awaitAll(cluster);
            leaderless = cluster.awaitLed(Duration.ofSeconds(timeoutSeconds));
        } finally {
            Runtime.getRuntime().removeShutdownHook(stopOnInterrupt);
            cluster.stop(startedFor(leaderless, cluster));
        }
        boolean useless = leaderless.containsAll(cluster.groups());
        if (!leaderless.isEmpty() && (failures.isEmpty() || !useless)) {
            failures.add("no leader was elected in " + String.join(", ", leaderless)
                    + ", so the nodes just started there were stopped again; logs are below " + cluster.directory());
        }
        if (!failures.isEmpty()) {
            throw new CommandFailure(String.join("; ", failures)
                    + (useless ? "" : "; the other nodes stay up, see triad cluster status"));
        }
    }

    /**
     * The nodes of these broker groups that this command has started. Includes the NameServers if these are all broker
     * groups.
     */
    private List<NodePlan> startedFor(List<String> groups, LocalCluster cluster) {
        boolean all = groups.containsAll(cluster.groups());
        return starting.stream()
                .filter(node -> node.isBroker() ? groups.contains(node.group()) : all)
                .toList();
    }

    private void awaitAll(LocalCluster cluster) throws InterruptedException {
        try {
            cluster.awaitReady(Duration.ofSeconds(timeoutSeconds));
        } catch (ClusterException e) {
            List<String> ends = cluster.nodes().stream()
                    .flatMap(node -> cluster.endOf(node.name()).stream())
                    .toList();
            failures.addAll(ends.isEmpty() ? List.of(String.valueOf(e.getMessage())) : ends);
        }
    }

    private void stopQuietly(LocalCluster cluster) {
        try {
            cluster.stop(starting);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
