package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/image} against real servers behind a {@link DockerStandIn}. This tests the script, and not the image. */
@Tag("long")
final class ImageCheckIT {
    private static final String BROKER_LOG_LINE = "boot success";

    /** Prints each call, and signals the script during the build. The project's name ends with the script's process id. */
    private static final String DOCKER_WITH_A_HUNG_BUILD = """
            #!/bin/sh
            echo "docker $*"
            [ "$2" != up ] || { kill "${COMPOSE_PROJECT_NAME##*-}"; exec sleep 600; }
            """;

    @TempDir
    static Path directory;

    private static UnpackedRelease release;

    private Lan lan;

    @BeforeAll
    static void unpack() throws Exception {
        Program.assumeInstalled("docker-compose", "socat");
        release = UnpackedRelease.unpack(directory);
    }

    @BeforeEach
    void createHost() throws Exception {
        lan = Lan.create(Files.createTempDirectory(directory, "lan"), release);
        Files.copy(UnpackedRelease.CHECKOUT.resolve(".ci/image"), lan.host().file("/tmp/image"));
        Files.copy(UnpackedRelease.archive(release.version()), lan.host().file("/tmp/release.tar.gz"));
        lan.host().shell("mkdir /tmp/scratch");
    }

    @AfterEach
    void removeHost() throws IOException {
        if (lan != null) {
            lan.close();
        }
    }

    @Test
    void killedLeader_passes() throws Exception {
        String output = check(0, process -> {
            process.kill();
            return 0;
        });

        assertContains(output, "messages lost: none", "was killed under load, and broker-a-n", "The image has passed");
        assertFalse(output.contains(BROKER_LOG_LINE), output);
    }

    @Test
    void leaderThatStopsCleanly_fails_althoughTheVerificationPasses() throws Exception {
        String output = check(1, process -> {
            process.stop();
            return 0;
        });

        assertContains(output, "did not report a crash", BROKER_LOG_LINE, "has NOT passed");
    }

    @Test
    void verificationThatDoesNotPass_fails() throws Exception {
        String output = check(1, process -> 1);

        assertContains(output, "triad chaos verify exited with 3", BROKER_LOG_LINE, "has NOT passed");
    }

    @Test
    void signalDuringTheBuild_endsTheBuild_andCleansUp() throws Exception {
        lan.host().shell("mkdir /tmp/docker");
        Files.writeString(lan.host().file("/tmp/docker/docker"), DOCKER_WITH_A_HUNG_BUILD);
        lan.host().shell("chmod 755 /tmp/docker/docker");

        assertContains(startScript().endWith(130), "docker compose logs", "docker compose down --volumes");
        assertFalse(lan.host().shell("cat /proc/[0-9]*/comm").contains("sleep"));
        assertEquals("", lan.host().shell("ls -A /tmp/scratch"));
    }

    /** Runs the script, requires its exit code and its clean-up, and returns its output. */
    private String check(int exitCode, DockerStandIn.Kill kill) throws Exception {
        DockerStandIn docker = new DockerStandIn(directory, lan, kill);
        Program script = startScript();
        docker.serve(script);
        String output = script.output();
        System.out.println(output);
        script.endWith(exitCode);

        List<String> calls = docker.calls();
        assertEquals(1, calls.stream().filter(call -> call.startsWith("kill ")).count(), calls::toString);
        assertTrue(calls.get(calls.size() - 2).startsWith("compose down --volumes"), calls::toString);
        assertTrue(calls.get(calls.size() - 1).startsWith("image rm"), calls::toString);
        assertEquals("", lan.host().shell("ls -A /tmp/scratch"));
        return output;
    }

    private Program startScript() throws IOException {
        Map<String, String> environment = Map.of(
                "PATH", DockerStandIn.PATH, "TMPDIR", "/tmp/scratch", "TRIAD_CLI_OPTS", "-XX:TieredStopAtLevel=1");
        return lan.host().start("0:0", "/tmp", environment, List.of("sh", "image", "release.tar.gz"));
    }

    private static void assertContains(String output, String... parts) {
        for (String part : parts) {
            assertTrue(output.contains(part), () -> "no '" + part + "' in:\n" + output);
        }
    }
}
