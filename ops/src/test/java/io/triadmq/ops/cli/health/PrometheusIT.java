package io.triadmq.ops.cli.health;

import static io.triadmq.ops.cli.MonitoredGroup.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.MonitoredGroup;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.condition.ProblemScope;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The shipped dashboard and alert rules against a real Prometheus and a real broker group. */
@Tag("system")
final class PrometheusIT {
    private static final Path SHIPPED = Path.of("deploy", "monitoring");
    private static final int UNKNOWN_REQUEST_CODE = 31_999;

    private MonitoredGroup group;
    private Prometheus prometheus;

    @BeforeAll
    static void requirePrometheus() throws InterruptedException {
        assumeTrue(Prometheus.isInstalled(), "needs prometheus and promtool");
    }

    @Test
    void rules_passPromtool() throws Exception {
        promtool("check", "rules", SHIPPED.resolve("alerts.yml").toString());
        promtool("test", "rules", "src/test/resources/monitoring/alerts-test.yml");
        promtool("test", "rules", "src/test/resources/monitoring/outbox-alert-test.yml");
        promtool("test", "rules", "src/test/resources/monitoring/owners-test.yml");
        promtool("test", "rules", "src/test/resources/monitoring/disk-forecast-test.yml");
    }

    @Test
    void everyRule_hasAScopeAndARunbook() throws IOException {
        List<JsonNode> rules = new YAMLMapper()
                .readTree(SHIPPED.resolve("alerts.yml").toFile())
                .findParents("alert");

        assertFalse(rules.isEmpty());
        for (JsonNode rule : rules) {
            assertTrue(ProblemScope.find(rule.at("/labels/scope").asString("")).isPresent(), rule::toString);
            assertTrue(rule.at("/annotations/runbook_url").asString("").contains(".md"), rule::toString);
        }
    }

    @Test
    @Tag("release")
    void everyPanelHasData_andFaultsFireTheirAlerts(@TempDir Path directory) throws Exception {
        try (MonitoredGroup started = new MonitoredGroup(
                        directory,
                        MonitoredGroup.HOST,
                        "archiveUrl=" + directory.resolve("archive"),
                        "archiveInterval=1000");
                Prometheus watching = new Prometheus(directory, targets(started), impatientRules())) {
            group = started;
            prometheus = watching;
            group.awaitReady();
            prometheus.awaitReady();
            run("topic", "create", "Orders", "--queues", "2", "--team", "shop");
            try (Producer producer =
                    Producer.builder("shop").nameServers(group.nameServers()).build()) {
                everyPanelHasData(producer);
                consumerFaultsFire(producer);
            }
            nodeFaultsFire();
            assertEquals(List.of(), prometheus.ruleErrors());
        }
    }

    private void everyPanelHasData(Producer producer) throws Exception {
        List<String> empty = dashboardQueries();
        assertFalse(empty.isEmpty());
        ConcurrentListener givesUp = messages -> ConcurrentListener.Result.DEAD_LETTER;
        try (RpcClient rpc = RpcClients.create();
                PushConsumer consumer = PushConsumer.builder("billing")
                        .nameServers(group.nameServers())
                        .subscribe("Orders", "paid")
                        .start(givesUp)) {
            rpc.invoke(group.innerAddress(0), Command.request(UNKNOWN_REQUEST_CODE), MonitoredGroup.TIMEOUT)
                    .get();
            until(() -> "data for " + empty, () -> {
                producer.send(new Message("Orders", "open", new byte[10]));
                producer.send(new Message("Orders", "paid", new byte[10]));
                for (String query : List.copyOf(empty)) {
                    if (!prometheus.query(query).isEmpty()) {
                        empty.remove(query);
                    }
                }
                return empty.isEmpty();
            });
        }
        awaitAlert("TriadDeadLetters", "consumer_group='billing'");
        run("dlq", "discard", "billing", "--all");
        // The disk is the test machine's, and the consumer may have left messages.
        until(
                () -> "a healthy group without alerts",
                () -> prometheus
                        .query(
                                "ALERTS{alertname!~'TriadDisk.*|TriadConsumerLag|TriadSlowSends|TriadFrequentElections'}")
                        .isEmpty());
    }

    private void consumerFaultsFire(Producer producer) throws Exception {
        run("group", "create", "stopped", "--team", "payments");
        try (Admin admin = new Admin(group.nameServers(), MonitoredGroup.TIMEOUT)) {
            admin.setOffsets(
                    "stopped",
                    Map.of(
                            new MessageQueue("Orders", "broker-a", 0),
                            0L,
                            new MessageQueue("Orders", "broker-a", 1),
                            0L));
        }
        producer.send(new Message("Orders", new byte[10]));
        awaitAlert("TriadConsumerLag", "consumer_group='stopped', topic='Orders', team='payments'");

        run("topic", "create", "Orders", "--existing", "--permission", "2");
        awaitAlert("TriadStrandedMessages", "scope='application', team='shop', topic='Orders'");
        assertEquals(List.of(), prometheus.query("ALERTS{alertname='TriadStrandedMessages', scope='cluster'}"));
    }

    private void nodeFaultsFire() throws Exception {
        group.stop(0);
        awaitAlert("TriadNodeDown", "instance='" + group.metricsAddress(0) + "'");
        awaitAlert("TriadGroupDegraded", "broker='broker-a'");
        group.awaitReady();
        until(
                () -> "a leader among two nodes",
                () -> prometheus.query("ALERTS{alertname='TriadNoLeader'}").isEmpty());

        group.stop(1);
        awaitAlert("TriadNoLeader", "broker='broker-a'");

        Files.move(group.store(1), group.store(1).resolveSibling("lost-disk"));
        group.start(1);
        awaitAlert("TriadNodeWaitingToJoin", "node='n1'");
        String readiness =
                MonitoredGroup.get(group.metricsAddress(1), "/readyz").body();
        assertTrue(readiness.startsWith("not ready") && readiness.contains("n0"), readiness);
    }

    private void awaitAlert(String name, String labels) throws Exception {
        String query = "ALERTS{alertstate='firing', alertname='" + name + "', " + labels + "}";
        until(() -> query, () -> !prometheus.query(query).isEmpty());
    }

    private void run(String... arguments) throws Exception {
        String[] all = Stream.concat(Stream.of(arguments), Stream.of("-n", group.nameServers()))
                .toArray(String[]::new);
        until(group::output, () -> group.triad(all) == 0);
    }

    private static List<String> targets(MonitoredGroup group) {
        return List.of(
                group.nameServerMetricsAddress(),
                group.metricsAddress(0),
                group.metricsAddress(1),
                group.metricsAddress(2));
    }

    /** The shipped rules without their minutes of waiting. alerts-test.yml tests delays and thresholds. */
    private static String impatientRules() throws IOException {
        return Files.readString(SHIPPED.resolve("alerts.yml"))
                .replaceAll("for: \\w+", "for: 0s")
                .replace(") > 600", ") > 1");
    }

    /** The queries of the panels and of the variables, as Grafana sends them when every variable is "All". */
    private static List<String> dashboardQueries() throws IOException {
        JsonNode dashboard = JsonMappers.plain()
                .readTree(SHIPPED.resolve("triadmq-dashboard.json").toFile());
        List<String> queries = new ArrayList<>(dashboard.findValuesAsString("expr"));
        for (JsonNode variable : dashboard.at("/templating/list")) {
            if (variable.get("type").asString("").equals("query")) {
                queries.add(variable.get("query")
                        .asString("")
                        .replaceAll("label_values\\((.*), (\\w+)\\)", "$1 and on ($2) {$2=~'.+'}"));
            }
        }
        queries.replaceAll(query ->
                query.replace("$__rate_interval", "1m").replaceAll("\\$(cluster|broker|topic|consumer_group)", ".*"));
        return queries;
    }

    private static void promtool(String... arguments) throws Exception {
        Process process = new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(arguments))
                        .toList())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
