package io.triadmq.chaos.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.scripts.Installation.Result;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator unpacks the next release beside the first one, and starts it in the same way. */
@Tag("long")
final class NextReleaseIT {
    private static final String BOOTED = "boot success";

    @TempDir
    Path directory;

    private Installation first;
    private Installation next;
    private Path userHome;

    @BeforeEach
    void unpack() throws Exception {
        first = Installation.at(directory.resolve("my releases/first"));
        next = Installation.at(directory.resolve("my releases/next"));
        userHome = Files.createDirectory(directory.toRealPath().resolve("user"));
    }

    @Test
    void defaultStore_isOutsideTheRelease() throws Exception {
        assertTrue(start(first, "").contains(BOOTED));

        assertFalse(Files.exists(first.home().resolve("data")));
        String check = check(next, "").output();
        assertTrue(check.contains(userHome.resolve("triadmq-store/commitlog") + ", not empty"), check);
    }

    @Test
    void storeAtTheEarlierDefault_stopsTheNextRelease_untilThePrintedCommandHasMovedIt() throws Exception {
        assertTrue(start(first, "storePathRootDir=data").contains(BOOTED));

        followTheRefusal("");
    }

    @Test
    void storeAtARelativePath_stopsTheNextRelease_untilThePrintedCommandHasMovedIt() throws Exception {
        String setting = "storePathRootDir=store/dev/broker-a-n0";
        assertTrue(start(first, setting).contains(BOOTED));

        followTheRefusal(setting);
    }

    private void followTheRefusal(String setting) throws Exception {
        assertNotEquals(0, check(next, setting).exitCode());
        String refusal = start(next, setting);
        assertTrue(refusal.startsWith("mqbroker: cannot start: the store "), refusal);
        String move = refusal.substring(refusal.indexOf("run: ") + "run: ".length());

        assertEquals(0, Installation.run(Map.of(), "sh", "-c", move).exitCode(), move);
        assertNotEquals(0, Installation.run(Map.of(), "sh", "-c", move).exitCode(), "a second run changes nothing");

        for (Installation release : new Installation[] {next, first}) {
            Result check = check(release, setting);
            assertEquals(0, check.exitCode(), check.output());
            assertTrue(check.output().contains(", not empty"), check.output());
        }
        assertTrue(start(next, setting).contains(BOOTED));
    }

    /** Returns the line with which the broker has booted or refused, and stops the broker. */
    private String start(Installation release, String setting) throws Exception {
        Process broker = command(release, "mqbroker", "-c", config(setting)).start();
        try (BufferedReader output = broker.inputReader(StandardCharsets.UTF_8)) {
            return output.lines()
                    .filter(line -> line.contains(BOOTED) || line.contains("cannot start"))
                    .findFirst()
                    .orElseThrow();
        } finally {
            broker.destroy();
            broker.waitFor();
        }
    }

    private Result check(Installation release, String setting) throws Exception {
        Process check =
                command(release, "triad", "config", "check", config(setting)).start();
        String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(check.waitFor(), output);
    }

    private ProcessBuilder command(Installation release, String script, String... arguments) {
        ProcessBuilder command = Installation.prepare(
                Map.of("HOME", userHome.toString(), "JAVA_OPT_EXT", "-XX:TieredStopAtLevel=1"),
                release.script(script).toString());
        command.command().addAll(List.of(arguments));
        return command.directory(release.home().toFile());
    }

    private String config(String setting) throws Exception {
        String text = """
                brokerName=broker-a
                bindAddress=127.0.0.1
                brokerIP1=127.0.0.1
                listenPort=0
                grpcPort=0
                mappedFileSizeCommitLog=16777216
                """;
        return Files.writeString(directory.resolve("broker.conf"), text + setting)
                .toString();
    }
}
