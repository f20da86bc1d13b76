package io.triadmq.bench.site;

import io.triadmq.bench.cluster.PortBlocks;
import io.triadmq.bench.site.process.CountedServer;
import io.triadmq.bench.site.process.RequestCounter;
import io.triadmq.bench.site.process.RequestCounter.Subject;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.NodeSite;
import io.triadmq.ops.cluster.Placement;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** One or two broker groups of three nodes and a NameServer, as processes that count their requests. */
final class SiteServers implements AutoCloseable {
    /** Holds all topics. */
    static final String MAIN_GROUP = "broker-a";

    /** Gets queues in the expansion, and is then drained. */
    static final String SECOND_GROUP = "broker-b";

    static final Duration TIMEOUT = Duration.ofMinutes(6);

    /** As in the Helm chart. */
    private static final int NAME_SERVER_HEAP_MIB = 192;

    private static final Pattern HEAP_AFTER_COLLECTION = Pattern.compile("->(\\d+)M");

    final LocalCluster nodes;
    private final Map<String, Integer> metricsPorts = new ConcurrentHashMap<>();

    SiteServers(JvmSpec jvm, Path directory, int brokerGroups) throws InterruptedException {
        // A main class among the options makes the rest of a node's command line its arguments.
        List<String> options = new ArrayList<>(jvm.arguments());
        options.add("-D" + RequestCounter.DIRECTORY + "=" + directory);
        options.addAll(List.of("-cp", jvm.classPath() + ":" + ownClasses(), CountedServer.class.getName()));
        nodes = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .groups(brokerGroups)
                .flush(FlushMode.ASYNC)
                .jvm(new JvmSpec(jvm.javaHome(), jvm.classPath(), jvm.brokerHeapMiB(), NAME_SERVER_HEAP_MIB, options))
                .placement(new Observed())
                .build());
    }

    private static Path ownClasses() {
        return Path.of(URI.create(CountedServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
    }

    private final class Observed implements Placement {
        @Override
        public NodeSite siteOf(String name) {
            return LOOPBACK.siteOf(name);
        }

        @Override
        public void planned(List<NodePlan> planned) {
            int port = new PortBlocks().take(planned.size());
            for (NodePlan node : planned) {
                metricsPorts.put(node.name(), port++);
            }
        }

        @Override
        public List<String> jvmArguments(NodePlan node) {
            Subject subject = node.isBroker() ? Subject.RECEIVED_BY_BROKERS : Subject.RECEIVED_BY_NAME_SERVERS;
            return List.of("-D" + CountedServer.SUBJECT + "=" + subject, "-Xlog:gc:file=" + gcLog(node));
        }

        @Override
        public Map<String, String> brokerSettings(NodePlan node) {
            return Map.of(
                    "autoCreateTopicEnable", // as in a cluster from triad init
                    "false",
                    "metricsExporterType",
                    "PROM",
                    "metricsPromExporterPort",
                    String.valueOf(metricsPorts.get(node.name())));
        }
    }

    List<Long> pids() {
        return nodes.nodes().stream()
                .map(node -> nodes.pid(node.name()))
                .filter(pid -> pid != 0)
                .toList();
    }

    NodePlan leader() throws InterruptedException {
        return nodes.awaitLeader(MAIN_GROUP, TIMEOUT);
    }

    /** Starts the nodes that do not run, and does not wait for them. */
    void startAll() {
        nodes.nodes().forEach(node -> nodes.startNode(node.name()));
    }

    /** Waits until all brokers are in the routes and have opened their metrics ports, which they do later. */
    void awaitReady(Duration timeout) throws InterruptedException, IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        nodes.awaitReady(timeout);
        for (NodePlan node : nodes.nodes()) {
            while (node.isBroker() && !hasMetricsPort(node)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(node.name() + " has not opened its metrics port");
                }
                Thread.sleep(100);
            }
        }
    }

    private boolean hasMetricsPort(NodePlan node) throws IOException {
        int port = Objects.requireNonNull(metricsPorts.get(node.name()));
        try (Socket unused = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    /** @throws IllegalStateException if a node has ended by itself */
    void checkAlive() {
        for (NodePlan node : nodes.nodes()) {
            nodes.endOf(node.name()).ifPresent(end -> {
                throw new IllegalStateException(node.name() + ": " + end);
            });
        }
    }

    /** The metrics of all running brokers. */
    String scrape() throws IOException {
        StringBuilder metrics = new StringBuilder();
        for (NodePlan node : nodes.nodes()) {
            if (node.isBroker() && nodes.pid(node.name()) != 0) {
                URLConnection http = URI.create("http://127.0.0.1:" + metricsPorts.get(node.name()) + "/metrics")
                        .toURL()
                        .openConnection();
                http.setReadTimeout((int) TIMEOUT.toMillis());
                try (InputStream body = http.getInputStream()) {
                    metrics.append(new String(body.readAllBytes(), StandardCharsets.UTF_8));
                }
            }
        }
        return metrics.toString();
    }

    /** The fullest heap after its last collection. Counting the live heap would pause a leader, and could cause an election. */
    long heapMiB() throws IOException {
        long fullest = 0;
        for (NodePlan node : nodes.nodes()) {
            long last = HEAP_AFTER_COLLECTION
                    .matcher(Files.readString(gcLog(node)))
                    .results()
                    .mapToLong(match -> Long.parseLong(match.group(1)))
                    .reduce(0, (earlier, later) -> later);
            fullest = Math.max(fullest, last);
        }
        return fullest;
    }

    private static Path gcLog(NodePlan node) {
        return node.directory().resolve("gc.log");
    }

    @Override
    public void close() {
        nodes.close();
    }
}
