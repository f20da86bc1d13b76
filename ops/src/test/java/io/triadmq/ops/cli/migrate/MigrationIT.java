package io.triadmq.ops.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates real RocketMQ clusters under the load of RocketMQ's own client. Some of RocketMQ's ports listen on every address, so each
 * {@link MigrationScenario} runs in a network namespace that has only loopback.
 *
 * <p>The test skips itself without root, or without RocketMQ's jars in {@code target/rocketmq-VERSION}, which {@code
 * .ci/long} fetches. Two cases need 4.9.7, and the others 5.5.1. Each case prints a line {@code result:} with the
 * numbers of lost, reordered and duplicate messages, and the longest gap between sends.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class MigrationIT {
    /** The kernel ends all processes of the namespace when the first one ends. */
    private static final List<String> IN_NAMESPACE = List.of(
            "unshare",
            "--net",
            "--pid",
            "--fork",
            "--mount-proc",
            "--kill-child",
            "sh",
            "-c",
            "ip link set lo up && exec \"$@\"",
            "sh");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Tag("long")
    void masterAndSlave_moveWithoutLossAndInOrder() throws Exception {
        run("master-slave", "5.5.1");
    }

    @Test
    @Tag("long")
    void dledger_movesWithoutLossAndInOrder() throws Exception {
        run("dledger", "5.5.1");
    }

    @Test
    @Tag("long")
    void masterAndSlaveOfVersion4_moveWithoutLossAndInOrder() throws Exception {
        run("master-slave", "4.9.7");
    }

    @Test
    @Tag("long")
    void dledgerOfVersion4_movesWithoutLossAndInOrder() throws Exception {
        run("dledger", "4.9.7");
    }

    @Test
    @Tag("long")
    void severalGroupsWithCredentials_keepTheOrderThroughAnInterruption() throws Exception {
        run("several-groups", "5.5.1");
    }

    @Test
    @Tag("long")
    void switchAfterABrokerGroupWasAdded_keepsTheOrder() throws Exception {
        run("added-group", "5.5.1");
    }

    @Test
    @Tag("long")
    void unsafeSteps_areRefusedWithTheReason() throws Exception {
        run("refusals", "5.5.1");
    }

    @Test
    @Tag("long")
    void defaultTimers_loseNothingThroughARollback() throws Exception {
        run("default-timers", "5.5.1");
    }

    @Test
    @Tag("long")
    void outboxRows_flowThroughEitherNameServer() throws Exception {
        run("outbox", "5.5.1");
    }

    private void run(String scenario, String version) throws Exception {
        Path jars =
                Path.of("..", "target", "rocketmq-" + version).toAbsolutePath().normalize();
        assumeTrue(Files.isDirectory(jars), () -> "RocketMQ is not in " + jars);
        assumeTrue(canMakeNamespaces(), "needs root, unshare and ip");
        Process process = inNamespace(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                MigrationScenario.class.getName(),
                scenario,
                jars.toString(),
                directory.toString());
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            output.lines().forEach(System.out::println);
            assertEquals(0, process.waitFor(), () -> "see the output, and the servers' logs in " + directory);
        } finally {
            process.destroyForcibly();
        }
    }

    private static boolean canMakeNamespaces() throws InterruptedException {
        try {
            return inNamespace("true").waitFor() == 0;
        } catch (IOException noUnshare) {
            return false;
        }
    }

    private static Process inNamespace(String... command) throws IOException {
        List<String> line = new ArrayList<>(IN_NAMESPACE);
        line.addAll(List.of(command));
        return new ProcessBuilder(line).redirectErrorStream(true).start();
    }
}
