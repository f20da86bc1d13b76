package io.triadmq.chaos.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A Keycloak process with the realm of {@code staff-realm.json}. It listens only on the loopback address, and seeks no cluster. */
final class Keycloak implements AutoCloseable {
    static final Path ARCHIVE = Path.of("../../target/ci-tools/keycloak/keycloak-quarkus-dist-26.7.3.tar.gz");

    private final int port = TestPorts.freePort();
    private final Path log;
    private final Process process;

    Keycloak(Path home, String consoleUrl) throws IOException, InterruptedException {
        Path imports = Files.createDirectories(home.resolve("data/import"));
        log = home.resolve("output.log");
        Process tar = logged("tar", "xzf", ARCHIVE.toString(), "--strip-components=1", "-C", home.toString())
                .start();
        assertEquals(0, tar.waitFor(), Files.readString(log));
        try (InputStream realm = Keycloak.class.getResourceAsStream("staff-realm.json")) {
            Files.copy(realm, imports.resolve("staff-realm.json"));
        }
        ProcessBuilder server = logged(
                home.resolve("bin/kc.sh").toString(),
                "start-dev",
                "--import-realm",
                "--cache=local",
                "--http-host=127.0.0.1",
                "--http-port=" + port);
        server.environment().put("CONSOLE_URL", consoleUrl);
        server.environment().put("JAVA_HOME", System.getProperty("java.home"));
        server.environment().put("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1");
        process = server.start();
    }

    private ProcessBuilder logged(String... command) {
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    }

    String issuer() {
        return "http://127.0.0.1:" + port + "/realms/staff";
    }

    void awaitReady() throws IOException {
        HttpClient http = HttpClient.newHttpClient();
        boolean ended = Waiter.within(Duration.ofMinutes(7))
                .everyMillis(500)
                .reaches(() -> !process.isAlive() || servesRealm(http));
        assertTrue(ended && process.isAlive(), Files.readString(log));
    }

    private boolean servesRealm(HttpClient http) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(issuer() + "/.well-known/openid-configuration"))
                .timeout(Duration.ofSeconds(30))
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException stillStarting) {
            return false;
        }
    }

    void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
