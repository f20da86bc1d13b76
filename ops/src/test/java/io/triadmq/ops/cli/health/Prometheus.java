package io.triadmq.ops.cli.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.MonitoredGroup;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A real Prometheus process that scrapes and evaluates twice a second. */
final class Prometheus implements AutoCloseable {
    private static final ObjectMapper JSON = JsonMappers.plain();

    private final String address;
    private final Path log;
    private final Process process;

    Prometheus(Path directory, List<String> targets, String rules) throws IOException {
        Files.writeString(directory.resolve("alerts.yml"), rules);
        // The job's name is not the documented one: the dashboard and the rules must not depend on it.
        Path config =
                Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 500ms, evaluation_interval: 500ms}
                rule_files: [alerts.yml]
                scrape_configs:
                  - job_name: queues
                    static_configs:
                      - targets: %s
                """.formatted(JSON.writeValueAsString(targets)));
        address = MonitoredGroup.HOST + ":" + MonitoredGroup.freePorts(1).get(0);
        log = directory.resolve("prometheus.log");
        process = new ProcessBuilder(
                        "prometheus",
                        // It then asks for protobuf first.
                        "--enable-feature=native-histograms",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("tsdb"),
                        "--web.listen-address=" + address)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    static boolean isInstalled() throws InterruptedException {
        try {
            return new ProcessBuilder("promtool", "--version").start().waitFor() == 0
                    && new ProcessBuilder("prometheus", "--version").start().waitFor() == 0;
        } catch (IOException notFound) {
            return false;
        }
    }

    void awaitReady() throws Exception {
        MonitoredGroup.until(() -> "Prometheus", () -> {
            assertTrue(process.isAlive(), Files.readString(log));
            try {
                return MonitoredGroup.get(address, "/-/ready").statusCode() == 200;
            } catch (ConnectException starting) {
                return false;
            }
        });
    }

    /** The values of an instant query, without NaN. A query that Prometheus rejects fails the test. */
    List<Double> query(String promql) throws Exception {
        HttpResponse<String> answer =
                MonitoredGroup.get(address, "/api/v1/query?query=" + URLEncoder.encode(promql, UTF_8));
        assertEquals(200, answer.statusCode(), promql + ": " + answer.body());
        List<Double> values = new ArrayList<>();
        for (JsonNode series : JSON.readTree(answer.body()).at("/data/result")) {
            values.add(Double.parseDouble(series.at("/value/1").asString("").replace("Inf", "Infinity")));
        }
        values.removeIf(value -> value.isNaN());
        return values;
    }

    /** The errors of the rules' last evaluation. */
    List<String> ruleErrors() throws Exception {
        return JSON.readTree(MonitoredGroup.get(address, "/api/v1/rules").body())
                .findValuesAsString("lastError");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
