package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * The services that {@code docker compose config} renders form a monitored group.
 *
 * <p>The test runs the rendered services with relayed ports, their health checks, the console and Debian's Prometheus.
 * It also runs the manual's commands for TLS, and a client without credentials on each published port.
 */
@Tag("long")
final class ComposeIT {
    private static final List<String> ON_THE_NETWORK = List.of("TRIAD_HOST=10.77.0.1", "TRIAD_BIND=0.0.0.0");

    @TempDir
    static Path directory;

    private static UnpackedRelease release;
    private static JsonNode services;

    @BeforeAll
    static void render() throws Exception {
        Program.assumeInstalled("docker-compose");
        release = UnpackedRelease.unpack(directory);
        services = ComposeProject.render(directory, release.resolve("deploy/compose/compose.yaml"));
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

    @Test
    void services_becomeHealthy_andServeTheHostTheConsoleAndPrometheus() throws Exception {
        Program.assumeInstalled("socat", "prometheus");
        try (Lan lan = Lan.create(directory, release)) {
            ComposeProject project = new ComposeProject(lan, services, Map.of());
            Program prometheus = startPrometheus(project.addMachine("prometheus"));
            project.up();
            List<Program> all = new ArrayList<>(project.processes());
            all.add(prometheus);
            Container console = project.container("console");
            Program.await("status", all, () -> console.exec("triad", "status").exitCode() == 0);

            QuickStart user = new QuickStart(lan.host(), "127.0.0.1:9876;127.0.0.1:9877");
            user.assertReceives(user.send(20));
            Program.awaitSuccess("status on the host", all, () -> user.start("triad", "status"));
            assertGrpcPortsArePublished(lan.host());
            Outsider outsider = Outsider.on(lan);
            outsider.assertGetsNothingFrom(lan.host());
            assertTrue(
                    outsider.servedBy(project.container("broker-n0").machine()).contains("10912 raft"),
                    "inside the Compose network, the servers are open");
            assertConsoleShowsTheTopic(lan.host(), project.container("console"));
            String query = "curl -s 'http://127.0.0.1:9090/api/v1/query?query=sum(up)' || true";
            Program.await("5 targets", all, () -> lan.host().shell(query).contains(",\"5\"]"));
            assertTrue(Files.isDirectory(project.container("broker-n0")
                    .machine()
                    .file(services.at("/broker-n0/volumes/0/target").asString("") + "/commitlog")));
        }
    }

    @Test
    void publishedOnTheNetwork_noServerStartsWithoutCredentials(@TempDir Path machines) throws Exception {
        JsonNode published = ComposeProject.render(
                directory, ON_THE_NETWORK, List.of(release.resolve("deploy/compose/compose.yaml")));
        try (Lan lan = Lan.create(machines, release)) {
            for (String service : List.of("namesrv-0", "broker-n0")) {
                Map<String, String> variables = new HashMap<>();
                published
                        .get(service)
                        .get("environment")
                        .forEachEntry((name, value) -> variables.put(name, value.asString("")));
                String command = published.get(service).at("/command/0").asString("");

                String refusal = new Container(lan.add(service), variables)
                        .run(List.of(command))
                        .endWith(2);

                assertTrue(refusal.contains("has no credentials"), refusal);
            }
        }
    }

    /** Runs the manual's commands. The variable that allows anonymous clients is left over from an earlier, open cluster. */
    @Test
    void secureFile_servesOtherMachines_butOnlyWithCredentials(@TempDir Path machines) throws Exception {
        Program.assumeInstalled("socat");
        Path compose = release.resolve("deploy/compose");
        String commands = Files.readString(release.resolve("docs/operate/containers.md"))
                .replaceFirst("(?s).*### TLS and passwords with Compose.*?```sh\n(.*?)docker compose.*", "$1")
                .replace("sudo ", "")
                .replace("10.0.0.5", "10.77.0.1");
        String path = "PATH=" + release.resolve("bin") + ":" + System.getenv("PATH");
        Program.start(compose, "env", path, "sh", "-ec", commands).succeed();
        List<String> variables = new ArrayList<>(ON_THE_NETWORK);
        variables.add("TRIAD_ALLOW_ANONYMOUS=true");
        JsonNode secure = ComposeProject.render(
                directory, variables, List.of(compose.resolve("compose.yaml"), compose.resolve("compose.secure.yaml")));
        try (Lan lan = Lan.create(machines, release)) {
            ComposeProject project = new ComposeProject(lan, secure, Map.of());
            project.up();
            Container console = project.container("console");
            Program.awaitSuccess("status", project.processes(), () -> console.exec("triad", "status"));

            Machine client = lan.add("client");
            Map<String, String> access = new HashMap<>(QuickStart.asAdministrator(client, compose.resolve("cluster"))
                    .variables());
            access.put("NAMESRV_ADDR", "10.77.0.1:9876;10.77.0.1:9877");
            QuickStart user = new QuickStart(client, access);
            user.assertReceives(user.send(20));
            Outsider.on(lan).assertGetsNothingFrom(lan.host());
        }
    }

    /** Any HTTP status shows that a server spoke HTTP/2. curl prints 000 otherwise. */
    private static void assertGrpcPortsArePublished(Machine host) throws Exception {
        for (int port : List.of(8081, 8091, 8101)) {
            String status =
                    host.shell("curl -s -o /dev/null -w '%{http_code}' --http2-prior-knowledge http://127.0.0.1:" + port
                            + " || true");
            assertTrue(status.strip().matches("[1-5]\\d\\d"), port + " answers " + status);
        }
    }

    private static void assertConsoleShowsTheTopic(Machine host, Container console) throws Exception {
        String password = console.exec("cat", "/tmp/console-password").succeed().strip();
        String url = "http://127.0.0.1:8080";
        assertFalse(host.shell("curl -sL " + url + "/topics").contains("TopicTest"), "shown without a sign-in");
        host.shell("curl -sf -c /tmp/cookies -H 'Origin: %s' -d user=admin -d password=%s %s/sign-in"
                .formatted(url, password, url));
        String page = host.shell("curl -sf -b /tmp/cookies " + url + "/topics");
        assertTrue(page.contains("TopicTest"), page);
    }

    private static Program startPrometheus(Machine machine) throws IOException, InterruptedException {
        machine.shell("rm -rf /etc/prometheus; mkdir /etc/prometheus");
        for (Map.Entry<String, Path> mount : mounts(services.get("prometheus")).entrySet()) {
            Files.copy(mount.getValue(), machine.file(mount.getKey()));
        }
        return machine.start("prometheus", "--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/tmp");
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
