package io.triadmq.chaos.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cluster.ClusterException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FaultsFileTest {
    private static final FaultTarget NODE = new FaultTarget("broker-a", "n0", "mq1", "10912");
    private static final Path SAMPLES = Path.of("../ops/deploy/faults").toAbsolutePath();

    @TempDir
    Path directory;

    @Test
    void fileFromWindows_runsInItsDirectory_withTheNodeAsArguments() throws Exception {
        FaultsFile file = read("\uFEFF# faults\r\n\r\n Stop = printf '%s|' \"$@\" >args \r\nstart: true $1");

        commands(file).run("stop", NODE);

        assertEquals("broker-a-n0|mq1|10912|broker-a|n0|", Files.readString(directory.resolve("args")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "stop = a $1|give both stop and start",
                "stop = a $1~stop = b $1|line 2: stop is given twice",
                "kill = a $1|line 1: expected ACTION = COMMAND",
                "stop = a {node}|names no node",
                "stop = a \"$1|not valid in sh",
                "stop = a “$1”|LEFT DOUBLE QUOTATION MARK",
                "stop = a $1 \\|on one line",
                "~|no command"
            })
    void wrongFile_isRefusedWithTheCause(String text, String cause) {
        String message = assertThrows(CommandFailure.class, () -> read(text.replace('~', '\n')))
                .getMessage();
        assertTrue(message.contains(cause), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a;b", "$(a)", "-v", "a|b", "a*", ""})
    void nameThatAShellWouldInterpret_isRefused(String name) {
        assertThrows(ClusterException.class, () -> new FaultTarget(name, "n0", "mq1", "1"));
        assertThrows(ClusterException.class, () -> new FaultTarget("broker-a", "n0", name, "1"));
    }

    @Test
    void undoThatFails_isRetried() throws Exception {
        FaultsFile file = read("stop = true $1\nstart = echo $1 >>calls; test $(wc -l <calls) = 2");

        commands(file).undo("start", NODE);

        assertEquals(2, Files.readAllLines(directory.resolve("calls")).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"systemd", "compose", "kubectl", "local"})
    void sample_givesTheSameScheduleForTheSameSeed_onEveryBrokerGroup(String name) {
        FaultsFile file = FaultsFile.read(SAMPLES.resolve(name + ".conf"));

        assertEquals(turns(file, 1), turns(file, 1));
        assertNotEquals(turns(file, 1), turns(file, 2));
        assertEquals(
                4L * file.faults().size(),
                turns(file, 1).stream()
                        .map(turn -> turn.name() + turn.group())
                        .distinct()
                        .count());
    }

    @Test
    void systemdSample_keepsEachWordWholeThroughSsh() throws Exception {
        program("ssh", "shift 6; sh -c \"$*\"");
        program("sudo", "printf '%s|' \"$@\"");
        ProcessBuilder sample =
                new ProcessBuilder(SAMPLES.resolve("systemd.sh").toString(), "start", "it's $HOME; echo x", "mq1", "1");
        sample.environment().put("PATH", directory + ":" + System.getenv("PATH"));

        assertEquals(
                "-n|systemctl|start|triadmq-it's $HOME; echo x|",
                sample.start().inputReader(StandardCharsets.UTF_8).readLine());
    }

    private void program(String name, String script) throws IOException {
        assertTrue(Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script)
                .toFile()
                .setExecutable(true));
    }

    private static List<FaultSchedule.Turn> turns(FaultsFile file, long seed) {
        return Stream.generate(new FaultSchedule(file.faults(), List.of("a", "b"), Duration.ofSeconds(10), seed)::next)
                .limit(18)
                .toList();
    }

    private FaultCommands commands(FaultsFile file) {
        return new FaultCommands(file, directory.resolve("log"), Duration.ofMinutes(1), variables -> {});
    }

    private FaultsFile read(String text) throws IOException {
        return FaultsFile.read(Files.writeString(directory.resolve("faults.conf"), text));
    }
}
