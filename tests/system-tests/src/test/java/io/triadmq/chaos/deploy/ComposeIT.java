package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Checks what {@code docker compose config} renders. {@code .ci/guest docker} runs the services. */
@Tag("long")
final class ComposeIT {
    @TempDir
    static Path directory;

    private static UnpackedRelease release;
    private static JsonNode services;

    @BeforeAll
    static void render() throws Exception {
        Program.assumeInstalled("docker-compose");
        release = UnpackedRelease.unpack(directory);
        String json = Program.start(release.resolve("deploy/compose"), "docker-compose", "config", "--format", "json")
                .succeed();
        services = JsonMappers.plain().readTree(json).get("services");
    }

    @Test
    void imageIsThisRelease_mountedFilesExist_andPortsArePublishedOnLoopback() throws IOException {
        JsonNode build = services.at("/namesrv-0/build");
        assertEquals(release.home(), Path.of(build.get("context").asString("")));
        String dockerfile =
                Files.readString(release.resolve(build.get("dockerfile").asString("")));
        assertTrue(dockerfile.contains("/context/triadmq-" + release.version() + ".tar.gz"));
        assertEquals(
                "triadmq:" + release.version(), services.at("/broker-n0/image").asString(""));
        for (JsonNode service : services) {
            mounts(service).values().forEach(source -> assertTrue(Files.isRegularFile(source), source::toString));
            service.get("ports")
                    .forEach(port ->
                            assertEquals("127.0.0.1", port.get("host_ip").asString("")));
        }
    }

    @Test
    void grafana_isProvisionedWithTheDashboardAndThisPrometheus() throws IOException {
        Map<String, Path> mounts = mounts(services.get("grafana"));
        YAMLMapper yaml = new YAMLMapper();
        JsonNode provider = yaml.readTree(
                mounts.get("/etc/grafana/provisioning/dashboards/triadmq.yml").toFile());
        JsonNode source = yaml.readTree(
                mounts.get("/etc/grafana/provisioning/datasources/triadmq.yml").toFile());

        assertEquals(
                release.resolve("deploy/monitoring/triadmq-dashboard.json"),
                mounts.get(provider.at("/providers/0/options/path").asString("") + "/triadmq.json"));
        assertEquals(
                "http://prometheus:" + services.at("/prometheus/ports/0/target"),
                source.at("/datasources/0/url").asString(""));
    }

    /** A broker tells clients its own port numbers. */
    @Test
    void brokers_publishTheirClientPortsUnderTheSameNumbers() {
        for (String name : List.of("broker-n0", "broker-n1", "broker-n2")) {
            Map<String, String> targets = new HashMap<>();
            for (JsonNode port : services.get(name).get("ports")) {
                targets.put(port.get("published").asString(), port.get("target").asString());
            }
            for (String setting : List.of("TRIAD_CONF_listenPort", "TRIAD_CONF_grpcPort")) {
                String port = services.get(name).get("environment").get(setting).asString();
                assertEquals(port, targets.get(port), name + " " + setting);
            }
        }
    }

    /** The mounted files, by their path in the container. */
    private static Map<String, Path> mounts(JsonNode service) {
        Map<String, Path> mounts = new HashMap<>();
        for (JsonNode volume : service.path("volumes")) {
            if (volume.get("type").asString("").equals("bind")) {
                mounts.put(
                        volume.get("target").asString(""),
                        Path.of(volume.get("source").asString("")));
            }
        }
        return mounts;
    }
}
