package io.triadmq.ops.cli.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.ops.cli.OneBrokerFixture;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.testing.Waiter;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code triad message import}, and {@code triad message send --body-file}. */
final class MessageImportIT extends OneBrokerFixture {
    private static final byte[] BINARY = {1, -1, 0, '\r', '\n'};

    @TempDir
    Path directory;

    private String firstId;
    private int topics;

    /** The second body is text that is also valid Base64. */
    @BeforeAll
    void makeDeadLetters() throws Exception {
        done("topic", "create", "Source", "--queues", "1");
        done("group", "create", "post", "--retries", "0");
        firstId = producer.send(new Message("Source", "torn", "L-1 L-2", BINARY)
                        .withShardingKey("007")
                        .withFlag(5)
                        .putUserProperty("city", "Köln"))
                .msgId();
        String secondId = producer.send(message("Source", "text")).msgId();
        try (PushConsumer unused = PushConsumer.builder("post")
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe("Source", "*")
                .start((ConcurrentListener) messages -> ConcurrentListener.Result.RETRY_LATER)) {
            cluster.runUntilDone("dlq", "show", "post", firstId);
            cluster.runUntilDone("dlq", "show", "post", secondId);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dlq export post FILE",
                "dlq list post -o json --file FILE",
                "message list Source -o json --file FILE",
                "message list Source -o yaml --file FILE",
                "message show ID -o json --file FILE",
                "dlq show post ID -o yaml --file FILE"
            })
    void exportedMessages_areImportedWithTheirContent(String export) {
        String file = directory.resolve("saved").toString();
        done(export.replace("ID", firstId).replace("FILE", file).split(" ", -1));
        String topic = newTopic();

        done("message", "import", file, "--topic", topic);

        List<ReceivedMessage> copies = browse(topic);
        ReceivedMessage copy =
                copies.stream().filter(each -> each.tag() != null).findFirst().orElseThrow();
        assertArrayEquals(BINARY, copy.body());
        assertEquals(
                List.of("torn", "L-1 L-2", "007", 5, "Köln"),
                Arrays.asList(copy.tag(), copy.keys(), copy.shardingKey(), copy.flag(), copy.property("city")));
        assertNotEquals(firstId, copy.msgId());
        copies.remove(copy);
        assertEquals(export.contains("show") ? List.of() : List.of("text"), bodies(copies));
    }

    @Test
    void copyOfDeadLetters_hasOnlyWhatTheirSenderGaveThem() {
        String topic = newTopic();

        done("topic", "copy", "%DLQ%post", topic);

        ReceivedMessage copy = browse(topic).stream()
                .filter(each -> each.tag() != null)
                .findFirst()
                .orElseThrow();
        assertEquals(topic, copy.topic());
        assertEquals(0, copy.reconsumeTimes());
        assertArrayEquals(BINARY, copy.body());
        assertEquals(
                browse("Source").getFirst().properties().keySet(),
                copy.properties().keySet());
    }

    @Test
    void handWrittenLines_goFromStandardInputToTheirTopics_inTheirKeysOrder() {
        String topic = newTopic();
        List<String> numbers = IntStream.range(0, 700).mapToObj(i -> "数" + i).toList();
        String lines = numbers.stream()
                .map(body -> "{\"topic\":\"%s\",\"shardingKey\":\"k\",\"keys\":[\"a\",\"b\"],\"body\":\"%s\"}"
                        .formatted(topic, body))
                .collect(Collectors.joining("\r\n", "\r\n", ""));

        withInput(lines.getBytes(UTF_8), "message", "import", "-", "--dry-run");
        assertSaid("would have imported 700 message(s)");
        withInput(("\uFEFF" + lines).getBytes(UTF_8), "message", "import", "-", "--skip", "50");

        assertEquals(numbers.subList(50, 700), bodies(browse(topic)));
    }

    /** Earlier releases export no broker group, and a listing has offsets. The topic has fewer queues than the original. */
    @ParameterizedTest
    @ValueSource(strings = {"", "\"broker\":\"gone\",", "\"broker\":\"gone\",\"offset\":1,"})
    void messagesOfOneQueue_stayTogetherAndInOrder_alsoAcrossSkip(String fields) {
        String topic = newTopic();
        List<String> lines = IntStream.range(0, 60)
                .mapToObj(i -> "{\"topic\":\"Old\",%s\"queue\":%d,\"body\":\"%d\"}".formatted(fields, i % 5, i))
                .toList();

        withInput(String.join("\n", lines.subList(0, 33)).getBytes(UTF_8), "message", "import", "-", "-t", topic);
        withInput(String.join("\n", lines).getBytes(UTF_8), "message", "import", "-", "-t", topic, "--skip", "33");

        List<ReceivedMessage> copies = browse(topic);
        for (int queue = 0; queue < 5; queue++) {
            assertInOneQueue(
                    IntStream.iterate(queue, i -> i < 60, i -> i + 5)
                            .mapToObj(Integer::toString)
                            .toList(),
                    copies);
        }
        assertEquals(2, copies.stream().map(ReceivedMessage::queue).distinct().count());
    }

    @Test
    void keyThatHasChangedItsQueue_keepsItsOrder_andSoDoBothQueues() {
        String topic = newTopic();
        String lines = """
                {"queue":0,"shardingKey":"a","body":"1"}
                {"queue":1,"shardingKey":"b","body":"2"}
                {"queue":1,"shardingKey":"a","body":"3"}
                {"queue":0,"body":"4"}
                """;

        withInput(lines.getBytes(UTF_8), "message", "import", "-", "-t", topic);

        assertInOneQueue(List.of("1", "2", "3", "4"), browse(topic));
    }

    @Test
    void listedMessageWithAKey_goesWhereLaterSendsOfThatKeyGo() {
        String topic = newTopic();
        String lines = """
                {"queue":0,"offset":0,"shardingKey":"a","body":"1"}
                {"queue":0,"offset":1,"shardingKey":"b","body":"2"}
                """;

        withInput(lines.getBytes(UTF_8), "message", "import", "-", "-t", topic);
        producer.send(message(topic, "3").withShardingKey("a"));
        producer.send(message(topic, "4").withShardingKey("b"));

        assertInOneQueue(List.of("1", "3"), browse(topic));
        assertInOneQueue(List.of("2", "4"), browse(topic));
    }

    private static void assertInOneQueue(List<String> expected, List<ReceivedMessage> all) {
        List<ReceivedMessage> found = all.stream()
                .filter(each -> expected.contains(new String(each.body(), UTF_8)))
                .toList();
        assertEquals(1, found.stream().map(ReceivedMessage::queue).distinct().count(), expected::toString);
        assertEquals(expected, bodies(found));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', commentCharacter = '~', quoteCharacter = '`', textBlock = """
            {"topic":"Orders","bdy":"x"}                   # line 2: unknown key 'bdy' (did you mean 'body'?)
            {"topic":"Orders"}                             # line 2: give either body or bodyBase64
            {"topic":"Orders","body":{"id":1}}             # line 2: body must be a string
            {"topic":"Orders","bodyBase64":"?"}            # line 2: bodyBase64 is not valid Base64
            {"topic":"Orders","body":"x","keys":["a b"]}   # line 2: a key must not be empty or contain blanks
            {"topic":"Orders","body":"x","waiting":"half"} # line 2: the message was still waiting
            {"topic":"Odrers","body":"x"}                  # Odrers
            {"body":"x"}                                   # line 2: it names no topic
            {"topic":"Orders","body":"cut                  # line 2
            {"topic":"Orders","body":"x","queue":"three"}  # line 2: queue must be a whole number
            {"topic":"Orders","body":"x","queue":-1}       # line 2: queue must be 0 or more
            {"topic":"Orders","body":"x","flag":1.5}       # line 2: flag must be a whole number
            {"topic":"Orders","body":"x","broker":"a"}     # line 2: broker needs queue
            {"topic":"Orders","body":"\\ud800"}             # line 2: body has half of a surrogate pair
            {"topic":"Orders","body":"x","properties":{"DELAY":"3"}}  # line 2: property DELAY is not imported
            {"topic":"Orders","body":"x","properties":{"PGROUP":"p"}} # line 2: the property name PGROUP is reserved
            "text"                                         # line 2: expected a message
            """)
    void badEntry_isNamed_andNothingIsSent(String entry, String cause) throws IOException {
        Path file = Files.writeString(directory.resolve("bad"), "{\"topic\":\"Orders\",\"body\":\"good\"}\n" + entry);
        assertEquals(ExitCode.USAGE, cluster.run("message", "import", file.toString()), cluster.err());
        assertTrue(cluster.err().contains(cause), cluster.err());
        assertEquals(List.of(), browse("Orders"));
    }

    @Test
    void numbersThatWereSavedAsText_areUsed() {
        String topic = newTopic();
        String lines = """
                {"queue":"1","flag":"3","body":"1"}
                {"queue":" 1","flag":3.0,"body":"2"}
                {"queue":"1.0","flag":"3","stored":"1700000000000","body":"Mw=="}
                {"queue":1,"flag":"+3","body":"4"}
                """;

        withInput(lines.getBytes(UTF_8), "message", "import", "-", "-t", topic);

        assertEquals(List.of("1", "2", "3", "4"), bodies(browse(topic)));
        browse(topic)
                .forEach(
                        copy -> assertEquals(List.of(1, 3), List.of(copy.queue().queueId(), copy.flag())));
    }

    @Test
    void refusedSend_isNotOvertakenInItsQueue() throws IOException {
        String topic = newTopic();
        String large = Base64.getEncoder().encodeToString(incompressible((4 << 20) + 1));
        Path file = Files.writeString(
                directory.resolve("large"),
                "{\"queue\":0,\"bodyBase64\":\"" + large + "\"}\n" + "{\"queue\":0,\"body\":\"later\"}\n".repeat(50));

        assertEquals(ExitCode.FAILED, cluster.run("message", "import", file.toString(), "-t", topic));

        assertTrue(cluster.err().contains("--skip 0"), cluster.err());
        assertEquals(List.of(), browse(topic));
    }

    @Test
    void importThatIsTerminated_printsTheSkipThatContinuesIt() throws Exception {
        String topic = newTopic();
        List<String> numbers =
                IntStream.range(0, 4_000).mapToObj(Integer::toString).toList();
        Path file = Files.write(
                directory.resolve("many"),
                numbers.stream().map("{\"queue\":0,\"body\":\"%s\"}"::formatted).toList());
        // The quota keeps the import from ending before the signal.
        done("quota", "set", "topic", topic, "--send-messages", "300");
        Process process =
                triad("message", "import", file.toString(), "-t", topic).start();
        awaitFirstMessage(process, topic);

        process.toHandle().destroy();

        String said = new String(process.getErrorStream().readAllBytes(), UTF_8);
        Matcher advice = Pattern.compile("interrupted. The earlier ones are stored; continue with --skip (\\d+)")
                .matcher(said);
        assertTrue(advice.find(), said);
        done("quota", "delete", "topic", topic);
        done("message", "import", file.toString(), "-t", topic, "--skip", advice.group(1));
        assertEquals(numbers, bodies(browse(topic)));
    }

    @Test
    void copyOfABacklogThatIsTerminated_isContinuedByTheSameCommand() throws Exception {
        String source = newTopic();
        String target = newTopic();
        List<String> numbers =
                IntStream.range(0, 1_500).mapToObj(Integer::toString).toList();
        Path file = Files.write(
                directory.resolve("backlog"),
                numbers.stream().map("{\"queue\":0,\"body\":\"%s\"}"::formatted).toList());
        done("message", "import", file.toString(), "-t", source);
        done("group", "reset", "slow", "--topic", source, "--to", "begin");
        done("quota", "set", "topic", target, "--send-messages", "200");
        String[] copy = {"topic", "copy", source, target, "--unread-by", "slow"};
        Process process = triad(copy).start();
        awaitFirstMessage(process, target);

        process.toHandle().destroy();

        String said = new String(process.getErrorStream().readAllBytes(), UTF_8);
        assertTrue(said.contains("so the same command copies the rest"), said);
        done("quota", "delete", "topic", target);
        done(copy);
        assertEquals(numbers, bodies(browse(target)));
    }

    @Test
    void closedPipe_isNoError_butAFullDiskIs() throws Exception {
        Process piped = triad("message", "list", "Source").start();
        piped.getInputStream().close();
        assertEquals("", new String(piped.getErrorStream().readAllBytes(), UTF_8));
        assertEquals(ExitCode.OK, piped.waitFor());

        File full = new File("/dev/full");
        assumeTrue(full.exists(), "needs /dev/full");
        assertEquals(
                ExitCode.FAILED,
                triad("message", "list", "Source").redirectOutput(full).start().waitFor());
    }

    /** Also returns if the process has ended, so that the test shows what it has printed. */
    private void awaitFirstMessage(Process sender, String topic) {
        Waiter.within(TIMEOUT.multipliedBy(4))
                .everyMillis(20)
                .until(
                        "a message in " + topic,
                        () -> !sender.isAlive()
                                || admin.content(topic).getFirst().endOffset() > 0);
    }

    private ProcessBuilder triad(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                Triad.class.getName()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-n", cluster.nameServers()));
        return new ProcessBuilder(command);
    }

    @Test
    void refusedSend_saysWhereToContinue() throws IOException {
        String topic = newTopic();
        Path file = Files.writeString(
                directory.resolve("large"),
                "{\"body\":\"a\"}\n{\"body\":\"b\",\"topic\":\"x\"}\n{\"bodyBase64\":\""
                        + Base64.getEncoder().encodeToString(incompressible(5 << 20)) + "\"}");
        assertEquals(ExitCode.FAILED, cluster.run("message", "import", file.toString(), "-t", topic));
        assertTrue(cluster.err().contains("--skip 2"), cluster.err());
        assertEquals(2, browse(topic).size());
    }

    @Test
    void body_comesUnchangedFromAFileOrStandardInput() throws IOException {
        String topic = newTopic();
        Path file = Files.write(directory.resolve("payload"), BINARY);
        done("message", "send", topic, "--body-file", file.toString());
        withInput(BINARY, "message", "send", topic, "--body-file", "-");

        assertEquals(ExitCode.USAGE, cluster.run("message", "send", topic, "x", "--body-file", file.toString()));
        assertEquals(ExitCode.USAGE, cluster.run("message", "send", topic));
        assertEquals(ExitCode.USAGE, cluster.run("message", "send", topic, "--body-file", file + ".missing"));
        List<ReceivedMessage> sent = browse(topic);
        assertEquals(2, sent.size());
        sent.forEach(message -> assertArrayEquals(BINARY, message.body()));
    }

    private static byte[] incompressible(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    private String newTopic() {
        String topic = "Target" + topics++;
        done("topic", "create", topic, "--queues", "2");
        return topic;
    }

    private static List<String> bodies(List<ReceivedMessage> messages) {
        return messages.stream().map(each -> new String(each.body(), UTF_8)).toList();
    }

    private void withInput(byte[] input, String... arguments) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input));
        try {
            done(arguments);
        } finally {
            System.setIn(before);
        }
    }
}
