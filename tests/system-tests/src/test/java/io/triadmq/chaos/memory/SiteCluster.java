package io.triadmq.chaos.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigList;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.NodeSite;
import io.triadmq.ops.cluster.Placement;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Three brokers and a NameServer as processes, with the means to read their budgets and their heap. */
final class SiteCluster implements AutoCloseable {
    static final String GROUP = "broker-a";
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Path CHART_VALUES = Path.of("../../ops/deploy/helm/triadmq/values.yaml");
    private static final int TOPICS_PER_REQUEST = 100;

    final LocalCluster nodes;
    private final Map<String, Integer> metricsPorts = new ConcurrentHashMap<>();

    SiteCluster(Path directory, int brokerHeapMiB) throws IOException, InterruptedException {
        JvmSpec usual = JvmSpec.likeThisOne();
        int nameServerHeapMiB = mebibytes(chartValues().at("/namesrv/env/MAX_POSSIBLE_HEAP"));
        ClusterSpec.Builder spec = ClusterSpec.in(directory)
                .jvm(new JvmSpec(
                        usual.javaHome(), usual.classPath(), brokerHeapMiB, nameServerHeapMiB, usual.arguments()))
                .grpc(true)
                .placement(new WithMetrics());
        Optional.ofNullable(System.getProperty("site.electionTimeout"))
                .ifPresent(millis -> spec.brokerProperty("electionTimeout", millis));
        nodes = LocalCluster.start(spec.build());
    }

    /** The chart leaves the heap to {@code bin/mqbroker}, which takes a quarter of the memory limit. */
    static int chartHeapMiB() throws IOException {
        JsonNode broker = chartValues().get("broker");
        JsonNode named = broker.at("/env/MAX_POSSIBLE_HEAP");
        return named.isMissingNode() ? mebibytes(broker.at("/resources/limits/memory")) / 4 : mebibytes(named);
    }

    private static JsonNode chartValues() throws IOException {
        return new YAMLMapper().readTree(CHART_VALUES.toFile());
    }

    private static int mebibytes(JsonNode size) {
        Matcher parts = Pattern.compile("(\\d+)(?:(m|Mi)|g|Gi)").matcher(size.asString(""));
        assertTrue(parts.matches(), "not a size: " + size);
        return Integer.parseInt(parts.group(1)) * (parts.group(2) == null ? 1024 : 1);
    }

    private final class WithMetrics implements Placement {
        @Override
        public NodeSite siteOf(String name) {
            return Placement.LOOPBACK.siteOf(name);
        }

        @Override
        public void planned(List<NodePlan> planned) throws IOException {
            for (NodePlan node : planned) {
                metricsPorts.put(node.name(), TestPorts.freePort());
            }
        }

        @Override
        public Map<String, String> brokerSettings(NodePlan node) {
            return Map.of(
                    "metricsExporterType",
                    "PROM",
                    "metricsPromExporterPort",
                    String.valueOf(metricsPorts.get(node.name())));
        }
    }

    List<NodePlan> brokers() {
        return nodes.brokersOf(GROUP);
    }

    NodePlan leader() throws InterruptedException {
        return nodes.awaitLeader(GROUP, TIMEOUT);
    }

    static RpcClient newConnection() {
        return new NettyRpcClient(1, TIMEOUT, (connection, push, responder) -> {}, closed -> {});
    }

    /** Waits until the brokers are ready. */
    void createTopics(List<String> names, int queues) throws Exception {
        nodes.awaitReady(TIMEOUT);
        try (RpcClient rpc = newConnection()) {
            for (int from = 0; from < names.size(); from += TOPICS_PER_REQUEST) {
                List<TopicConfig> topics = names.stream()
                        .skip(from)
                        .limit(TOPICS_PER_REQUEST)
                        .map(name ->
                                new TopicConfig(name, queues, queues, 6, TopicConfig.SINGLE_TAG, 0, false, Map.of()))
                        .toList();
                Command create = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST)
                        .withBody(new TopicConfigList(topics).toJson());
                until(() -> "the topics", () -> succeeds(rpc, leader().address(), create));
            }
            Command route =
                    Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", names.get(names.size() - 1));
            until(() -> "the routes", () -> succeeds(rpc, nodes.nameServerAddresses(), route));
        }
    }

    private static boolean succeeds(RpcClient rpc, String address, Command request) throws Exception {
        return rpc.invoke(address, request, TIMEOUT).get().code() == ResponseCode.SUCCESS;
    }

    /** The series of a metric that are above 0, by the value of their only label. */
    private Map<String, Long> metric(NodePlan broker, String name) throws IOException {
        URLConnection http = URI.create("http://127.0.0.1:" + metricsPorts.get(broker.name()) + "/metrics")
                .toURL()
                .openConnection();
        http.setReadTimeout((int) TIMEOUT.toMillis());
        Map<String, Long> values = new TreeMap<>();
        try (InputStream body = http.getInputStream()) {
            Pattern.compile("^" + name + "\\{\\w+=\"([^\"]+)\"} (\\S+)$", Pattern.MULTILINE)
                    .matcher(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .forEach(series -> values.put(series.group(1), (long) Double.parseDouble(series.group(2))));
        }
        values.values().removeIf(value -> value == 0);
        return values;
    }

    /** The budgets of all brokers that have refused something. */
    Map<String, Long> refusals() throws IOException {
        Map<String, Long> all = new TreeMap<>();
        for (NodePlan broker : brokers()) {
            metric(broker, "triad_budget_refusals_total")
                    .forEach((budget, count) -> all.merge(budget, count, Long::sum));
        }
        return all;
    }

    /** Counts the refusals of thread pools and of the log too, which are no budgets. */
    long busyResponses() throws IOException {
        long all = 0;
        for (NodePlan broker : brokers()) {
            all += metric(broker, "triad_requests_unsuccessful_total")
                    .getOrDefault(Integer.toString(ResponseCode.SYSTEM_BUSY), 0L);
        }
        return all;
    }

    /** Prints the leader's budgets and its live heap. Counting the heap pauses the leader for a full collection. */
    void printMemory(String when) throws IOException, InterruptedException {
        NodePlan leader = leader();
        Map<String, Long> used = metric(leader, "triad_budget_used");
        Map<String, Long> limits = metric(leader, "triad_budget_limit");
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(nodes.pid(leader.name())),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        List<String> histogram = jcmd.inputReader().lines().toList();
        assertEquals(0, jcmd.waitFor(), histogram::toString);
        String[] total = histogram.get(histogram.size() - 1).split(" +", -1);
        System.out.println("site: " + when + ": " + leader.name() + " has " + Long.parseLong(total[2]) / 1024
                + " KiB of live heap; used " + used + "; limits " + limits);
    }

    void awaitStatusPasses() throws Exception {
        StringWriter out = new StringWriter();
        until(() -> "triad status: " + out, () -> {
            out.getBuffer().setLength(0);
            return Triad.commandLine()
                            .setOut(new PrintWriter(out))
                            .setErr(new PrintWriter(out))
                            .execute("status", "-n", nodes.nameServerAddresses())
                    == 0;
        });
    }

    /** Fails at once if a node has ended. */
    void until(Supplier<String> what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT).everyMillis(250).until(what, () -> {
            if (condition.call()) {
                return true;
            }
            nodes.nodes().forEach(node -> assertEquals(Optional.empty(), nodes.endOf(node.name()), node.name()));
            return false;
        });
    }

    @Override
    public void close() {
        nodes.close();
    }
}
