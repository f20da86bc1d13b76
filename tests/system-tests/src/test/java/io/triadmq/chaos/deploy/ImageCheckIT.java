package io.triadmq.chaos.deploy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts and the clean-up of {@code .ci/image}, with scripts as its tools. {@code .ci/guest docker} runs it with the real ones. */
@Tag("long")
final class ImageCheckIT {
    private static final String FAILOVER = """
            fault 1: stop broker-a-n0, the leader
            failover: broker-a-n1 leads in term 2
            fault 1 ended
            broker-a-n0 is back after a crash of a leader
            """;

    @TempDir
    Path directory;

    @Test
    void killedLeader_passes() throws Exception {
        assertTrue(check(0, "", FAILOVER, 0).contains("broker-a-n1 took over"));
    }

    @ParameterizedTest
    @CsvSource({
        "fault 1: stop, the run stopped no leader",
        "failover, no other node took over",
        "ended, the load ended before broker-a-n0 was back",
        "crash, did not report a crash"
    })
    void runWithoutACrashAndAFailover_fails(String missing, String cause) throws Exception {
        String output = check(1, "", FAILOVER.replace(missing, ""), 0);

        assertTrue(output.contains(cause) && output.contains("docker compose logs"), output);
    }

    @Test
    void verificationThatDoesNotPass_fails() throws Exception {
        assertTrue(check(1, "", FAILOVER, 3).contains("triad chaos verify exited with 3"));
    }

    /** The project's name ends with the script's process id. */
    @Test
    void signalDuringTheBuild_endsTheBuild() throws Exception {
        check(130, "echo $$ >build.pid; kill \"${COMPOSE_PROJECT_NAME##*-}\"; exec sleep 600", FAILOVER, 0);

        long build =
                Long.parseLong(Files.readString(directory.resolve("build.pid")).strip());
        assertFalse(ProcessHandle.of(build).isPresent());
    }

    /** Runs the script, requires its exit code and its clean-up, and returns its output. */
    private String check(int exitCode, String composeUp, String verifyLog, int verifyExitCode) throws Exception {
        write("tools/docker", "#!/bin/sh\necho \"docker $*\"\n[ \"$2\" != up ] || { :\n%s\n}\n".formatted(composeUp));
        write("release/bin/triad", "#!/bin/sh\necho '%s'\nexit %d\n".formatted(verifyLog, verifyExitCode));
        write("release/deploy/compose/compose.yaml", "");
        write("release/deploy/faults/compose.conf", "stop = true\n");
        Program.start(directory, "tar", "-czf", "release.tar.gz", "release").succeed();
        Path scratch = Files.createDirectory(directory.resolve("scratch"));

        String output = Program.start(
                        directory,
                        "env",
                        "PATH=" + directory.resolve("tools") + ":" + System.getenv("PATH"),
                        "TMPDIR=" + scratch,
                        UnpackedRelease.CHECKOUT.resolve(".ci/image").toString(),
                        "release.tar.gz")
                .endWith(exitCode);

        assertTrue(output.contains("docker compose down --volumes") && output.contains("docker image rm"), output);
        try (Stream<Path> left = Files.list(scratch)) {
            assertFalse(left.findAny().isPresent());
        }
        return output;
    }

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }
}
