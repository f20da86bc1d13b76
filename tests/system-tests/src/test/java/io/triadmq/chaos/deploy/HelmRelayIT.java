package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Renders the chart's outbox relays, and runs their alert with promtool. */
@Tag("release")
final class HelmRelayIT {
    private static final String DEPLOYMENT = "Deployment/mq-triadmq-outbox-shop";
    private static final String RULE = "PrometheusRule/mq-triadmq-outbox-shop";
    private static final String RELAY = "--set=outboxRelays.shop.url=jdbc-secretsmanager:postgresql://db/shop";

    @TempDir
    static Path directory;

    private static String chart;

    @BeforeAll
    static void unpack() throws Exception {
        Program.assumeInstalled("helm", "promtool");
        chart = UnpackedRelease.unpack(directory).resolve("deploy/helm/triadmq").toString();
    }

    @Test
    void newPod_replacesAnOldOneOnlyOnceItHasStarted_andNoOutageRestartsIt() throws Exception {
        JsonNode spec = render(RELAY).get(DEPLOYMENT).get("spec");
        JsonNode relay = spec.at("/template/spec/containers/0");

        assertEquals("0", spec.at("/strategy/rollingUpdate/maxUnavailable").asString(""));
        assertEquals(
                "/healthz?started", relay.at("/readinessProbe/httpGet/path").asString(""));
        assertEquals("/healthz", relay.at("/startupProbe/httpGet/path").asString(""));
        assertEquals("/healthz", relay.at("/livenessProbe/httpGet/path").asString(""));
    }

    @Test
    void manualsPod_hasItsAccountAndContainers() throws Exception {
        String page = Files.readString(UnpackedRelease.CHECKOUT.resolve("docs/develop/outbox-any-language.md"));
        String example = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains("sidecars"))
                .findFirst()
                .orElseThrow();
        String values = "--values=" + Files.writeString(directory.resolve("values.yaml"), example);

        JsonNode pod = render(values).get(DEPLOYMENT).at("/spec/template/spec");
        assertEquals("shop-relay", pod.get("serviceAccountName").asString(""));
        assertFalse(pod.get("automountServiceAccountToken").asBoolean());
        assertEquals("driver", pod.at("/initContainers/0/name").asString(""));
        assertEquals("relay", pod.at("/containers/0/name").asString(""));
        assertEquals("proxy", pod.at("/containers/1/name").asString(""));
        assertEquals(List.of("logs", "tmp", "drivers"), pod.get("volumes").findValuesAsString("name"));
        assertTrue(render(values, "--set=outboxRelays.shop.automountServiceAccountToken=true")
                .get(DEPLOYMENT)
                .at("/spec/template/spec/automountServiceAccountToken")
                .asBoolean());
    }

    @Test
    void alert_followsTheOtherRules_unlessTheRelayDecidesOrIsPaused() throws Exception {
        String rules = "--set=prometheusRule.enabled=true,prometheusRule.labels.release=prometheus";

        assertEquals(
                "prometheus",
                render(RELAY, rules).get(RULE).at("/metadata/labels/release").asString(""));
        assertTrue(render(RELAY, "--set=outboxRelays.shop.alert=true,prometheusRule=null")
                .containsKey(RULE));
        assertFalse(render(RELAY).containsKey(RULE));
        assertFalse(render(RELAY, rules, "--set=outboxRelays.shop.alert=false").containsKey(RULE));
        assertFalse(render(RELAY, rules, "--set=outboxRelays.shop.replicas=0").containsKey(RULE));
    }

    /** The old pod finds an old row in minutes 5 to 7, and is gone from minute 9. The new pod never reads the table. */
    @ParameterizedTest
    @ValueSource(strings = {"shop", "shop-with-a-name-that-kubernetes-cuts-in-its-pods"})
    void alert_firesForAnOldRowOrWithoutAWorkingRelay_whateverOtherPodsReport(String key) throws Exception {
        String name = "mq-triadmq-outbox-" + key;
        JsonNode rule = render(
                        "--set=outboxRelays.@.url=jdbc:h2:mem:,outboxRelays.@.group=shop,outboxRelays.@.alert=true"
                                .replace("@", key))
                .get("PrometheusRule/" + name);
        Files.writeString(directory.resolve("rules.yml"), rule.get("spec").toString());
        String cases = """
                rule_files: [rules.yml]
                evaluation_interval: 1m
                tests:
                  - interval: 1m
                    input_series:
                      - series: triadmq_outbox_oldest_age_seconds{namespace="queues", pod="OLD", group="target", exported_group="shop"}
                        values: 0 0 0 0 0 70 130 190 0 stale
                      - series: triadmq_outbox_oldest_age_seconds{namespace="queues", pod="NEW", group="shop"}
                        values: 0+60x11
                      - series: triadmq_outbox_rows{namespace="queues", pod="NEW", group="shop"}
                        values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN
                      - series: triadmq_outbox_oldest_age_seconds{namespace="staging", pod="OLD", group="shop"}
                        values: 0x11
                      - series: triadmq_outbox_oldest_age_seconds{namespace="queues", pod="OTHER", group="shop"}
                        values: 0x11
                    alert_rule_test:
                      - {eval_time: 4m, alertname: TriadOutboxStuck}
                      - eval_time: 7m
                        alertname: TriadOutboxStuck
                        exp_alerts: &firing
                          - exp_labels: {severity: critical, scope: application, namespace: queues, deployment: NAME, group: shop}
                            exp_annotations:
                              summary: Committed messages wait in the outbox, or no instance watches it. See docs/develop/outbox.md#watch-the-table
                              runbook_url: docs/develop/outbox.md#watch-the-table
                      - {eval_time: 8m, alertname: TriadOutboxStuck}
                      - {eval_time: 11m, alertname: TriadOutboxStuck, exp_alerts: *firing}
                """;
        Files.writeString(
                directory.resolve("cases.yml"),
                cases.replace("OLD", podOf(name, "bcdfg"))
                        .replace("NEW", podOf(name, "hjklm"))
                        .replace("OTHER", podOf("mq-triadmq-outbox-shop-eu", "npqrs"))
                        .replace("NAME", name));

        Program.start(directory, "promtool", "test", "rules", "cases.yml").succeed();
    }

    private static String podOf(String deployment, String suffix) {
        String prefix = deployment + "-7d9f8b6c54-";
        return prefix.substring(0, Math.min(58, prefix.length())) + suffix;
    }

    private static Map<String, JsonNode> render(String... options) throws Exception {
        return HelmIT.renderChart(directory, chart, options);
    }
}
