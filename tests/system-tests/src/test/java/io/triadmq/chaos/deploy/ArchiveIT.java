package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.manual.DocLinks;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The release archive is complete, and runs for a user who can write neither to it nor to a home directory. */
final class ArchiveIT {
    private static final String MOVED = "/opt/my downloads";

    @TempDir
    static Path directory;

    private static UnpackedRelease release;

    @BeforeAll
    static void unpack() throws Exception {
        release = UnpackedRelease.unpack(directory);
    }

    @Test
    void archive_hasTheDocumentedLayout() {
        for (String file : List.of(
                "LICENSE",
                "NOTICE",
                "README.md",
                "CHANGELOG.md",
                "SECURITY.md",
                "conf/broker.conf",
                "docs/operate/install.md",
                "protocol/PROTOCOL.md",
                "raft-log/FORMAT.md",
                "broker/BACKUP-FORMAT.md",
                "deploy/docker/Dockerfile.dockerignore",
                "deploy/compose/compose.yaml",
                "deploy/compose/compose.secure.yaml",
                "deploy/helm/install.sh",
                "deploy/faults/systemd.conf",
                "deploy/helm/triadmq/Chart.yaml",
                "deploy/monitoring/alerts.yml",
                "deploy/monitoring/triadmq-dashboard.json",
                "examples/starter-project/pom.xml",
                "examples/starter-project/build.gradle",
                "repository/pom.xml",
                "repository/io/triadmq/triadmq-bom/%1$s/triadmq-bom-%1$s.pom".formatted(release.version()),
                "repository/io/triadmq/triadmq-testkit/%1$s/triadmq-testkit-%1$s.jar".formatted(release.version()),
                "deploy/systemd/triadmq-outbox-relay@.service",
                "examples/grpc/python/outbox/billing.py",
                "examples/inbox/inbox.py",
                "sql/schema.sql",
                "sql/outbox-mysql.sql",
                "sql/outbox-postgresql.sql",
                "lib/chaos/jdbc/h2.jar",
                "lib/chaos/triadmq-chaos-tests-" + release.version() + ".jar")) {
            assertTrue(Files.isRegularFile(release.resolve(file)), file);
        }
        for (String script : List.of("triad", "mqbroker", "mqnamesrv", "mqshutdown", "mqadmin", "tools.sh")) {
            assertTrue(Files.isExecutable(release.resolve("bin/" + script)), script);
        }
    }

    @Test
    void everyLinkAndManualPath_resolves() throws IOException {
        assertEquals("", String.join("\n", DocLinks.broken(release.resolve(""))));
    }

    @Test
    void thirdPartyList_namesExactlyTheBundledLibraries() throws IOException {
        // The name of a jar begins with its artifact id, and then has its version or nothing.
        List<Pattern> listed = Pattern.compile("(?m)^[\\w.-]+:([\\w.-]+):(\\S+)\\n(?:.*Project.*\\n)? +Licence: \\S")
                .matcher(Files.readString(release.resolve("THIRD-PARTY.txt")))
                .results()
                .map(entry -> Pattern.compile(
                        Pattern.quote(entry.group(1)) + "(-" + Pattern.quote(entry.group(2)) + ".*)?\\.jar"))
                .toList();
        List<String> jars = files("").stream()
                .map(jar -> jar.getFileName().toString())
                .filter(jar -> jar.endsWith(".jar") && !jar.startsWith("triadmq-"))
                .toList();

        for (String jar : jars) {
            assertTrue(listed.stream().anyMatch(entry -> entry.matcher(jar).matches()), jar + " is not listed");
        }
        for (Pattern entry : listed) {
            assertTrue(jars.stream().anyMatch(entry.asMatchPredicate()), entry + " is not bundled");
        }
    }

    @Test
    void client_hasSourcesJavadocAndAModuleName() throws IOException {
        String client = UnpackedRelease.CHECKOUT + "/client/target/triadmq-client-" + release.version();
        try (ZipFile sources = new ZipFile(client + "-sources.jar");
                ZipFile javadoc = new ZipFile(client + "-javadoc.jar")) {
            assertNotNull(sources.getEntry("io/triadmq/client/produce/Producer.java"));
            assertNotNull(javadoc.getEntry("io/triadmq/client/produce/Producer.html"));
            assertTrue(javadoc.stream().noneMatch(page -> page.getName().matches(".*/(internal|route)/.*")));
        }
        assertTrue(ModuleFinder.of(Path.of(client + ".jar"))
                .find("io.triadmq.client")
                .isPresent());
    }

    @Test
    @Tag("long")
    void demoAndChaosRun_pass() throws Exception {
        try (Lan lan = Lan.create(directory, release)) {
            lan.host().shell("mv /opt/triadmq '" + MOVED + "'");

            String demo =
                    triad(lan, "demo", "--headless", "--kills=1", "--rate=3000").succeed();
            assertTrue(demo.contains("0 lost"), demo);

            Program chaos = triad(lan, "chaos", "run", "--seconds=1", "--rate=100", "--workloads=log");
            // Exit code 3 says that no check failed, and that the run was too short to prove much.
            assertTrue(chaos.exitCode() == 0 || chaos.exitCode() == 3, chaos::toString);
            lan.host().shell("test -s /tmp/chaos-runs/*/report.json");
        }
    }

    private static List<Path> files(String below) throws IOException {
        try (Stream<Path> all = Files.walk(release.resolve(below))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static Program triad(Lan lan, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(MOVED + "/bin/triad"));
        command.addAll(List.of(arguments));
        return lan.host().start("65534:65534", "/tmp", Map.of(), command);
    }
}
