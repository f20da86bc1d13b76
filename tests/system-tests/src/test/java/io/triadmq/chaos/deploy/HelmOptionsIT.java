package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Renders the chart's optional parts, with the values that the manual shows. */
@Tag("release")
final class HelmOptionsIT {
    private static final String POLICY = "NetworkPolicy/mq-triadmq";

    @TempDir
    static Path directory;

    private static UnpackedRelease release;
    private static String chart;
    private static Map<String, JsonNode> all;

    @BeforeAll
    static void renderTheManualsValues() throws Exception {
        Program.assumeInstalled("helm");
        release = UnpackedRelease.unpack(directory);
        chart = release.resolve("deploy/helm/triadmq").toString();
        List<String> options = new ArrayList<>(List.of(
                "--kube-version=1.35.0",
                "--set=zones={east,west},broker.nodes=4,broker.groups=2,outboxRelays.shop.url=jdbc:h2:mem:"));
        Matcher block = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/operate/containers.md")));
        while (block.find()) {
            options.add("--values=" + Files.writeString(directory.resolve(block.start() + ".yaml"), block.group(1)));
        }
        all = render(options.toArray(String[]::new));
    }

    @Test
    void optionalObjects_areOffByDefault_andWithTheValuesOfAnOlderChart() throws Exception {
        Map<String, JsonNode> objects = render();
        assertFalse(
                objects.keySet().stream().anyMatch(key -> key.matches("(NetworkPolicy|Ingress|PrometheusRule)/.*")));
        assertEquals(
                objects, render("--set=networkPolicy=null,prometheusRule=null,console.ingress=null,console.args=null"));
    }

    @Test
    void networkPolicy_admitsEveryOwnPodToAllPorts_andOthersToAllButRaft() {
        JsonNode policy = all.get(POLICY).get("spec");
        assertEquals("[\"Ingress\"]", policy.get("policyTypes").toString());
        assertFalse(policy.at("/ingress/0").has("ports"));
        assertEquals(policy.get("podSelector"), policy.at("/ingress/0/from/0/podSelector"));
        Map<String, String> sourceOfPort = new HashMap<>();
        for (JsonNode rule : policy.get("ingress")) {
            rule.findValuesAsString("port")
                    .forEach(port -> sourceOfPort.put(port, rule.get("from").toString()));
        }
        List<JsonNode> pods = all.values().stream()
                .map(object -> object.at("/spec/template"))
                .filter(JsonNode::isObject)
                .toList();
        assertEquals(7, pods.size(), "2 broker groups, NameServers, console, relay and 2 Jobs");
        Map<String, String> expected = Map.of("raft", "nobody", "metrics", "monitoring", "http", "ingress");
        for (JsonNode pod : pods) {
            assertTrue(pod.at("/metadata/labels")
                    .properties()
                    .containsAll(policy.at("/podSelector/matchLabels").properties()));
            for (JsonNode port : pod.findParents("containerPort")) {
                String source =
                        sourceOfPort.getOrDefault(port.get("containerPort").asString(""), "nobody");
                assertTrue(
                        source.contains(expected.getOrDefault(port.get("name").asString(""), "triadmq-client")),
                        port + source);
            }
        }
    }

    @Test
    void networkPolicy_withEmptyLists_admitsOnlyPeersAndNodePorts() throws Exception {
        Map<String, JsonNode> objects = render(
                "--set-json=networkPolicy.clients=[],networkPolicy.metrics=[],networkPolicy.console=[]",
                "--set=networkPolicy.enabled=true,networkPolicy.peers[0].ipBlock.cidr=10.2.0.0/16",
                "--set=external.host=mq.example.com,external.grpcPort=30081");
        JsonNode rules = objects.get(POLICY).at("/spec/ingress");
        List<String> nodePortTargets = objects.values().stream()
                .flatMap(object -> object.findParents("nodePort").stream())
                .map(port -> port.get("port").asString(""))
                .toList();

        assertEquals(2, rules.size());
        assertEquals("10.2.0.0/16", rules.at("/0/from/1/ipBlock/cidr").asString(""));
        assertEquals(Set.copyOf(nodePortTargets), Set.copyOf(rules.get(1).findValuesAsString("port")));
    }

    @Test
    void prometheusRule_hasExactlyTheShippedRules_orTheUsers() throws Exception {
        String rule = "PrometheusRule/mq-triadmq";
        Path own = release.resolve("deploy/monitoring/outbox-alert.yml");
        assertEquals(
                new YAMLMapper().readTree(own.resolveSibling("alerts.yml").toFile()),
                all.get(rule).get("spec"));
        assertEquals("prometheus", all.get(rule).at("/metadata/labels/release").asString(""));
        assertEquals(
                new YAMLMapper().readTree(own.toFile()),
                render("--set=prometheusRule.enabled=true", "--set-file=prometheusRule.rules=" + own)
                        .get(rule)
                        .get("spec"));
    }

    @Test
    void ingress_leadsToTheConsole_whichFindsItsSignOnFile() {
        JsonNode ingress = all.get("Ingress/mq-triadmq-console").get("spec");
        JsonNode backend = ingress.findValue("service");
        assertEquals("mq.example.com", ingress.at("/rules/0/host").asString(""));
        assertEquals(ingress.at("/rules/0/host"), ingress.at("/tls/0/hosts/0"));
        assertEquals(
                all.get("Service/" + backend.get("name").asString("")).at("/spec/ports/0/name"),
                backend.at("/port/name"));

        JsonNode console = all.get("Deployment/mq-triadmq-console").at("/spec/template/spec/containers/0");
        assertEquals(
                "[\"console\",\"--sso\",\"/etc/triadmq-sso/sso.yaml\"]",
                console.get("args").toString());
        assertTrue(console.findValuesAsString("mountPath").contains("/etc/triadmq-sso"));
        assertEquals(
                30, console.at("/readinessProbe/timeoutSeconds").asInt(), "a busy console must stay in the Ingress");
    }

    /** GKE's Ingress makes a health check of a probe, and refuses a timeout above the period. */
    @Test
    void everyProbe_timesOutWithinItsPeriod() {
        List<JsonNode> probes = new ArrayList<>();
        for (String kind : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
            all.values().forEach(object -> probes.addAll(object.findValues(kind)));
        }

        assertEquals(13, probes.size(), "3 each for 2 broker groups, NameServers and relay, and 1 for the console");
        for (JsonNode probe : probes) {
            assertTrue(
                    probe.path("timeoutSeconds").asInt(1)
                            <= probe.path("periodSeconds").asInt(10),
                    probe::toString);
        }
    }

    @Test
    void podMonitor_replacesTheScrapeAnnotations_ofEveryPod() throws Exception {
        assertEquals(List.of(), annotatedForScrapes(all));
        assertEquals(
                3,
                annotatedForScrapes(render("--set=outboxRelays.shop.url=jdbc:h2:mem:"))
                        .size());
    }

    private static List<String> annotatedForScrapes(Map<String, JsonNode> objects) {
        return objects.keySet().stream()
                .filter(name -> objects.get(name).toString().contains("prometheus.io/"))
                .toList();
    }

    @Test
    void podMonitor_givesOnlyServersTheJobThatTriadNodeDownWatches() {
        Matcher watched = Pattern.compile("up\\{job=~\"(.*?)\"")
                .matcher(String.join("\n", all.get("PrometheusRule/mq-triadmq").findValuesAsString("expr")));
        assertTrue(watched.find());
        Map<String, Boolean> isWatched = new HashMap<>();
        for (JsonNode object : all.values()) {
            JsonNode pod = object.at("/spec/template");
            if (pod.findValuesAsString("name").contains("metrics")) {
                JsonNode labels = pod.at("/metadata/labels");
                isWatched.put(
                        labels.get("app.kubernetes.io/component").asString(""),
                        jobOf(labels).matches(watched.group(1)));
            }
        }

        assertEquals(Map.of("broker", true, "namesrv", true, "outbox-shop", false), isWatched);
    }

    /** Applies the PodMonitor's job label and then its relabelings, as the Prometheus Operator does. */
    private static String jobOf(JsonNode podLabels) {
        JsonNode monitor = all.get("PodMonitor/mq-triadmq").get("spec");
        Map<String, String> labels = new HashMap<>();
        podLabels
                .properties()
                .forEach(label -> labels.put(
                        "__meta_kubernetes_pod_label_" + label.getKey().replaceAll("\\W", "_"),
                        label.getValue().asString("")));
        labels.put("job", podLabels.get(monitor.get("jobLabel").asString("")).asString(""));
        for (JsonNode rule : monitor.at("/podMetricsEndpoints/0/relabelings")) {
            if (labels.get(rule.at("/sourceLabels/0").asString(""))
                    .matches(rule.get("regex").asString(""))) {
                labels.put(
                        rule.get("targetLabel").asString(""),
                        rule.get("replacement").asString(""));
            }
        }
        return labels.get("job");
    }

    @Test
    void extraVolumes_reachEveryContainerOfTheirComponent() throws Exception {
        List<String> options = new ArrayList<>(
                List.of("--set=broker.restore.url=s3://b/old,broker.archiveUrl=s3://b/new,broker.securitySecret=tls"));
        for (String component : List.of("broker", "namesrv", "console", "rollout")) {
            options.add("--set=@.volumes[0].name=@,@.volumeMounts[0].name=@,@.volumeMounts[0].mountPath=/x"
                    .replace("@", component));
        }
        int lists = 0;
        for (JsonNode object : render(options.toArray(String[]::new)).values()) {
            String component =
                    object.at("/metadata/labels/app.kubernetes.io~1component").asString("");
            for (String field : List.of("volumes", "volumeMounts")) {
                for (JsonNode list : object.findValues(field)) {
                    assertTrue(list.findValuesAsString("name").contains(component), list::toString);
                    lists++;
                }
            }
        }
        assertEquals(11, lists, "5 pods with 6 containers");
    }

    @Test
    void wrongValues_areRefused() throws Exception {
        for (Map.Entry<String, String> wrong : Map.of(
                        "console.ingress.enabled=true", "needs console.ingress.host",
                        "broker.volumes[0].name=store", "uses the name store",
                        "networkPolicy.clients[0].podSelector.app=shop", "podSelector",
                        "prometheusRule.enabled=true,prometheusRule.rules=alerts.yml", "--set-file")
                .entrySet()) {
            Program helm = Program.start(
                    directory, "helm", "template", "mq", chart, "--set=allowAnonymous=true," + wrong.getKey());
            assertEquals(1, helm.exitCode());
            assertTrue(helm.output().contains(wrong.getValue()), helm.output());
        }
    }

    private static Map<String, JsonNode> render(String... options) throws Exception {
        return HelmIT.renderChart(directory, chart, options);
    }
}
