package io.triadmq.ops.cli.health;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.BrokerMain;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cli.Triad;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Without options, {@code triad doctor} checks the cluster and the broker that its environment shows. */
@Tag("release")
@Timeout(180)
final class DoctorTargetIT {
    @TempDir
    Path home;

    @Test
    void nameServerVariable_selectsTheCluster_unlessAFileIsGiven() throws Exception {
        try (OneBroker cluster = new OneBroker(home.resolve("store"))) {
            cluster.runUntilDone("status");
            Map<String, String> variables = Map.of("NAMESRV_ADDR", cluster.nameServers());

            String said = triad(variables, "doctor");
            assertTrue(said.contains("broker-a") && !said.contains("open files"), said);

            Path file = Files.writeString(home.resolve("broker.conf"), "listenPort=0\n");
            said = triad(variables, "doctor", "-c", file.toString());
            assertTrue(said.contains("open files"), said);
        }
    }

    @Test
    void variablesOfTheImage_overrideTheFile_inEveryCommand() throws Exception {
        String file = Files.writeString(home.resolve("broker.conf"), "listenPort=0\nstorePathRootDir=" + home + "/a")
                .toString();
        Map<String, String> variables = Map.of("TRIAD_CONF_STORE_PATH_ROOT_DIR", home + "/b");
        for (String line : List.of("doctor -c ", "config check ", "store verify -c ")) {
            String said = triad(variables, (line + file).split(" ", -1));
            assertTrue(said.contains(home + "/b") && !said.contains(home + "/a"), line + said);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void runningBroker_isCheckedWithItsOwnArgumentsAndVariables() throws Exception {
        int port = TestPorts.freePort();
        Path work = Files.createDirectory(home.resolve("work"));
        Files.writeString(
                work.resolve("own.conf"),
                "bindAddress=127.0.0.1\nlistenPort=0\ngrpcPort=0\nmappedFileSizeCommitLog=1048576\nraftPort=" + port);
        Files.writeString(work.resolve("settings"), "\"storePathRootDir=" + home + "/my store\"\n");
        Process broker = java(Map.of("MAX_POSSIBLE_HEAP", "321m"), BrokerMain.class, "@settings", "-c", "own.conf")
                .directory(work.toFile())
                .start();
        try {
            assertTrue(broker.inputReader().lines().anyMatch(line -> line.contains("boot success")));
            String said = triad(Map.of(), "doctor");
            for (String part : List.of("own.conf", home + "/my store", "heap 321m")) {
                assertTrue(said.contains(part), said);
            }
            assertFalse(said.contains("built-in"), said);
        } finally {
            broker.destroyForcibly().waitFor();
        }
    }

    private String triad(Map<String, String> variables, String... arguments) throws IOException {
        Process process = java(variables, Triad.class, arguments).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private ProcessBuilder java(Map<String, String> variables, Class<?> main, String... arguments) {
        List<String> line = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + home,
                "-Dlogback.configurationFile=" + (main == Triad.class ? "io/triadmq/ops/logback-cli.xml" : "none"),
                "-Dtriad.home=" + home,
                "-Dtriad.launcher=" + (main == BrokerMain.class ? "mqbroker" : "triad"),
                main.getName()));
        line.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().putAll(variables);
        return builder;
    }
}
