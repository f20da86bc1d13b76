package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cli.output.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands destroy no file that could be their input, and take no remote location for a local path. */
final class FileArgumentsIT extends OneBrokerFixture {
    private static final List<String> INPUTS = List.of(
            "brokerName=broker-a\nlistenPort=10911\n",
            "fileReservedTime = 72\n",
            "# The production cluster in the first zone\n",
            "{\"id\": 7}\n",
            "[\n  {\"topicName\": \"Sales\"}\n]\n",
            "accounts:\n- accessKey: alice\n",
            "ID,AMOUNT\n7,12\n",
            "Orders\nPayments\n");

    @Test
    void fileThatIsNoEarlierOutput_isKept_andTheCommandDoesNothing(@TempDir Path directory) throws IOException {
        assertKeepsEveryInput("message send Orders x", directory);
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {"doctor", "status", "topic list", "group list"})
    void fileThatIsNoEarlierOutput_isKeptByOtherCommandsToo(String line, @TempDir Path directory) throws IOException {
        assertKeepsEveryInput(line, directory);
    }

    private void assertKeepsEveryInput(String line, Path directory) throws IOException {
        int messages = browse("Orders").size();
        Path file = directory.resolve("input");
        for (String format : List.of("table", "json", "yaml")) {
            for (String input : INPUTS) {
                Files.writeString(file, input);
                assertEquals(ExitCode.USAGE, run(line + " --file " + file + " -o " + format), input);
                assertEquals(input, Files.readString(file));
                assertTrue(cluster.err().contains("--file names the output"), cluster.err());
            }
        }
        assertEquals(messages, browse("Orders").size());
    }

    @Test
    void payloadThatLooksLikeOutput_isKept(@TempDir Path directory) throws IOException {
        Path json = Files.writeString(directory.resolve("json"), "{\n  \"topic\" : \"weather\"\n}\n");
        Path text = Files.writeString(directory.resolve("text"), "the shop is closed for today\n");
        assertEquals(ExitCode.USAGE, run("message send Orders x -o json --file " + json));
        assertEquals(ExitCode.USAGE, run("message send Orders x --file " + text));
        assertTrue(cluster.err().contains("--body-file"), cluster.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "topic list", "message send Orders x", "dlq list", "topic show Orders"})
    void earlierOutputAndEmptyFiles_areReplaced(String line, @TempDir Path directory) throws IOException {
        for (String format : List.of("table", "json", "yaml")) {
            Path file = Files.createFile(directory.resolve(format));
            for (int i = 0; i < 2; i++) {
                assertEquals(ExitCode.OK, run(line + " --file " + file + " -o " + format), cluster.err());
            }
        }
    }

    @Test
    void export_replacesAnyFile_andAnotherCommandKeepsTheExport(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("saved.json"), "[{\"topicName\": \"Edited\"}]");
        assertEquals(ExitCode.OK, run("config export -o json --file " + file), cluster.err());
        assertEquals(ExitCode.USAGE, run("topic show Orders --file " + file));
        assertTrue(Files.readString(file).contains("\"topicName\" : \"Orders\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "json", "yaml"})
    void settings_areImportedFromEachFormatOfTheExport(String format, @TempDir Path directory) {
        String group = "in-" + format;
        Path file = directory.resolve("saved");
        done("group", "create", group, "--retries", "3");
        done("config", "export", "-o", format, "--file", file.toString());
        done("group", "create", group, "--retries", "9");

        done("config", "import", file.toString());

        assertEquals(3, admin.consumerGroups().settings("broker-a").get(group).retryMaxTimes());
        assertSaid("left topic Orders");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"s3a://bucket/x", "S3:/bucket", "gs:bucket", "file:///backup", "nas:/backup", "me@nas:b", "~/b"})
    void remoteLocation_isRefusedWhereverAPathIsExpected(String location) {
        for (String line : List.of(
                "backup create broker-a -n 127.0.0.1:1 --to %s",
                "backup verify %s",
                "backup restore %s -c broker.conf",
                "dlq export billing %s -n 127.0.0.1:1",
                "status -n 127.0.0.1:1 --file %s",
                "cluster status --dir %s")) {
            StringWriter err = new StringWriter();
            String[] words = line.formatted(location).split(" ", -1);
            assertEquals(
                    ExitCode.USAGE,
                    Triad.commandLineFor(words).setErr(new PrintWriter(err)).execute(words),
                    line);
            assertTrue(err.toString().contains("'" + location + "' is not a local path"), err.toString());
        }
        assertFalse(Files.exists(Path.of(location).getName(0)));
    }

    @Test
    void localPathWithAColon_isAccepted(@TempDir Path directory) {
        done("status", "--file", directory + "/s3:/2026-12-17T10:00");
    }

    private int run(String line) {
        return cluster.run(line.split(" ", -1));
    }
}
