package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.ConfigKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests how {@code mqbroker} reads and prints its settings. */
final class BrokerMainTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void write() throws IOException {
        file = Files.writeString(directory.resolve("broker.conf"), "brokerName=broker-x\nmaxMessageSize=1048576\n");
    }

    private List<String> lines(String... arguments) {
        BrokerMain main = new BrokerMain(
                new PrintStream(out, true, StandardCharsets.UTF_8), new PrintStream(err, true, StandardCharsets.UTF_8));
        assertEquals(0, new CommandLine(main).execute(arguments), err.toString(StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void settings_arePrintedAllWithTheValuesInForce() {
        List<String> lines = lines("-c", file.toString(), "-n", "10.0.0.1:9876", "-p");
        List<String> expected = ConfigKey.all().stream()
                .filter(key -> key.noEffect() == null)
                .map(ConfigKey::name)
                .filter(name -> !name.equals("mapedFileSizeCommitLog")) // the old name of another key
                .toList();
        List<String> printed =
                lines.stream().map(line -> line.substring(0, line.indexOf('='))).toList();
        assertTrue(printed.containsAll(expected), printed.toString());
        assertTrue(lines.contains("brokerName=broker-x"), lines.toString());
        assertTrue(lines.contains("maxMessageSize=1048576"), lines.toString());
        assertTrue(lines.contains("namesrvAddr=10.0.0.1:9876"), lines.toString());
        assertTrue(lines.contains("listenPort=10911"), lines.toString());
    }

    @Test
    void settingsOnTheCommandLine_overrideTheFile() {
        List<String> lines = lines(
                "-n",
                "localhost:9876",
                "autoCreateTopicEnable=false",
                "-c",
                file.toString(),
                "-p",
                "brokerName=broker-y",
                "listenPrt=1");
        assertTrue(lines.containsAll(List.of("autoCreateTopicEnable=false", "brokerName=broker-y")), lines.toString());
        String warnings = err.toString(StandardCharsets.UTF_8);
        assertTrue(warnings.contains("unknown key 'listenPrt' in the command line"), warnings);
    }

    @Test
    void printedSettings_stateThatRulesAreIgnored_onlyIfTheFileDoes() {
        List<String> silent = lines("-c", file.toString(), "-p", "authenticationEnabled=true");
        assertTrue(silent.contains("authorizationEnabled="), silent.toString());

        out.reset();
        List<String> stated =
                lines("-c", file.toString(), "-p", "authenticationEnabled=true", "authorizationEnabled=false");
        assertTrue(stated.contains("authorizationEnabled=false"), stated.toString());
    }

    @Test
    void fileWithoutItsOption_isRefused() {
        BrokerMain main = new BrokerMain(System.out, new PrintStream(err, true, StandardCharsets.UTF_8));
        assertEquals(2, new CommandLine(main).execute("-p", file.toString()));
        assertTrue(err.toString(StandardCharsets.UTF_8).contains("a file is given with -c"));
    }

    @Test
    void importantSettings_areFewer() {
        List<String> lines = lines("-c", file.toString(), "-m");
        assertTrue(lines.contains("brokerName=broker-x"), lines.toString());
        long important = ConfigKey.all().stream().filter(ConfigKey::important).count();
        assertTrue(lines.size() <= important, lines.toString());
        assertTrue(important < ConfigKey.all().size());
    }
}
