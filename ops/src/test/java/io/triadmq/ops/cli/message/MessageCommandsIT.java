package io.triadmq.ops.cli.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.SendResult;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.client.produce.TransactionResult;
import io.triadmq.client.trace.TraceTopic;
import io.triadmq.ops.cli.MonitoredGroup;
import io.triadmq.ops.cli.OneBrokerFixture;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.json.JsonMappers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The message and dead-letter commands, against a real broker. */
final class MessageCommandsIT extends OneBrokerFixture {
    /** Turns messages into dead letters: a consumer group without retries fails on them. */
    private void giveUp(String group, String topic, String... ids) throws Exception {
        done("group", "create", group, "--retries", "0");
        try (PushConsumer unused = PushConsumer.builder(group)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(topic, "*")
                .start((ConcurrentListener) messages -> ConcurrentListener.Result.RETRY_LATER)) {
            for (String id : ids) {
                cluster.runUntilDone("dlq", "show", group, id);
            }
        }
    }

    @Test
    void deadLetter_isShownWithWhereItWasAndWhenItWasGivenUp() throws Exception {
        String id = producer.send(message("Orders", "unloved").putUserProperty("city", "Köln"))
                .msgId();
        giveUp("billing", "Orders", id);
        assertTrue(cluster.out().matches("(?s).*given up +20\\d\\d-.*"), cluster.out());
        assertTrue(cluster.out().matches("(?s).*original topic +Orders\n.*"), cluster.out());
        assertTrue(cluster.out().matches("(?s).*original queue +[01]\n.*"), cluster.out());
        assertTrue(cluster.out().matches("(?s).*property city +Köln\n.*"), cluster.out());
        assertTrue(cluster.out().matches("(?s).*body +unloved\n.*"), cluster.out());
        assertEquals(ExitCode.FAILED, cluster.run("dlq", "show", "billing", "nobody"));
    }

    /** The dead letter is newer than the original, and would otherwise hide the original topic. */
    @Test
    void messageThatAGroupHasGivenUp_isShownInItsTopic_andItsCopiesAreCounted() throws Exception {
        done("topic", "create", "Hated", "--queues", "1");
        String id = producer.send(message("Hated", "x")).msgId();
        giveUp("hater", "Hated", id);
        done("message", "show", id);
        assertLine("topic Hated");
        assertLine("also in %DLQ%hater 1");
        done("message", "show", id, "-o", "yaml");
        assertSaid("\nalsoIn:\n  \"%DLQ%hater\": 1\n");
        done("message", "show", id, "--topic", "%DLQ%hater");
        assertLine("topic %DLQ%hater");
    }

    @Test
    void trace_isFoundByEitherId_andItsAbsenceIsExplained() throws Exception {
        SendResult sent;
        try (Producer traced = Producer.builder("traced")
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .tracing(TraceTopic.at(cluster.nameServers()))
                .build()) {
            sent = traced.send(message("Orders", "x"));
            MonitoredGroup.until(
                    cluster::err,
                    () -> cluster.run("message", "trace", sent.msgId()) == ExitCode.OK
                            && cluster.out().contains("traced"));
        }
        done(
                "message",
                "trace",
                admin.messages().byId(sent.msgId(), "Orders").orElseThrow().offsetMsgId());
        assertSaid("traced");

        done("message", "trace", producer.send(message("Orders", "untraced")).msgId());
        assertSaid("has no trace");
    }

    @Test
    void script_sendsAMessage_andReadsItAsOneObject() throws Exception {
        done("topic", "create", "Scripted", "--queues", "1");
        done("message", "send", "Scripted", "two\nlines", "--tag", "sh", "-o", "json");
        String id = JsonMappers.plain().readTree(cluster.out()).get("id").asString("");

        done("message", "show", id, "-o", "json");
        JsonNode shown = JsonMappers.plain().readTree(cluster.out());
        assertEquals("two\nlines", shown.get("body").asString(""));
        assertEquals("sh", shown.at("/properties/TAGS").asString(""));
        shown.propertyNames().forEach(name -> assertTrue(name.matches("[a-z]\\w*"), name));
        done("message", "at", "Scripted", "broker-a", "0", "0", "-o", "yaml");
        assertSaid("\nid: \"" + id + "\"\n");

        giveUp("scripts", "Scripted", id);
        done("dlq", "resend", "scripts", "--all", "--dry-run", "-o", "json");
        assertEquals(
                1, JsonMappers.plain().readTree(cluster.out()).get("letters").asInt());

        assertEquals(ExitCode.FAILED, cluster.run("dlq", "resend", "scripts", id, "nobody", "-o", "json"));
        JsonNode partly = JsonMappers.plain().readTree(cluster.out());
        assertEquals(1, partly.get("letters").asInt());
        assertEquals("[\"nobody\"]", partly.get("idsLeft").toString());
    }

    @Test
    void send_givesUpAfterItsTimeout() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            StringWriter err = new StringWriter();
            String[] line = {"message", "send", "Orders", "x", "--timeout", "1", "-n", address};
            int code = Triad.commandLineFor(line).setErr(new PrintWriter(err)).execute(line);
            assertTrue(err.toString().contains("1000 ms"), err.toString());
            assertEquals(ExitCode.FAILED, code);
        }
    }

    @Test
    void send_takesOnlyAPositiveTimeout() {
        assertEquals(ExitCode.USAGE, cluster.run("message", "send", "Orders", "x", "--timeout", "0"));
        assertTrue(cluster.err().contains("--timeout must be 1 second or more, got 0"), cluster.err());
        done("message", "send", "Orders", "x", "--timeout", "60");
        assertSaid("stored in ");
    }

    @Test
    void script_getsABodyThatIsNoText_inBase64() throws Exception {
        done("topic", "create", "Binary", "--queues", "1");
        byte[] body = {0, -1, 'x'};
        String id = producer.send(new Message("Binary", "", "B-1", body)).msgId();

        done("message", "show", id, "-o", "json");
        JsonNode shown = JsonMappers.plain().readTree(cluster.out());
        done("message", "find", "Binary", "B-1", "-o", "json");
        JsonNode listed = JsonMappers.plain().readTree(cluster.out()).get(0);

        for (JsonNode message : List.of(shown, listed)) {
            assertTrue(message.get("body").isNull(), message.toString());
            assertArrayEquals(body, message.get("bodyBase64").binaryValue());
        }
    }

    @Test
    void messageThatWaits_hasNoOffset_andTellsUntilWhen() {
        done("topic", "create", "Later", "--queues", "1");
        Instant due = Instant.now().plus(Duration.ofHours(5));
        String until = "until " + Moments.text(due.toEpochMilli());
        Message timed = new Message("Later", "", "L-3", new byte[1]).withDeliverAt(due);
        done("message", "show", producer.send(timed).msgId());
        assertLine("offset -");
        assertLine("waiting " + until);
        done("message", "find", "Later", "L-3");
        assertLine("broker-a 0 - " + until + " .* L-3 .*");
        done("message", "find", "Later", "L-3", "-o", "json");
        assertSaid("\"offset\" : null");
        assertSaid("\"waiting\" : \"" + until + "\"");

        Message delayed = message("Later", "x").withDelay(Duration.ofHours(5));
        done("message", "show", producer.send(delayed).msgId());
        assertLine("waiting until 20.*");
        Message ofALevel = message("Later", "x").withDelayLevel(18);
        done("message", "show", producer.send(ofALevel).msgId());
        assertLine("waiting for its time");
        done("message", "show", producer.send(message("Later", "x")).msgId());
        assertLine("offset 0");
        assertLine("waiting -");
        done("topic", "delete", "Later", "--dry-run");
        assertSaid("would have deleted topic Later with 1 message(s), and 3 pending delayed message(s)");
    }

    @Test
    void messageOfAnOpenTransaction_waitsForItsEnd() {
        done("topic", "create", "Transfers", "--queues", "1");
        try (TransactionProducer bank = TransactionProducer.builder("bank")
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .check((message, id) -> Resolution.UNKNOWN)
                .build()) {
            TransactionResult sent = bank.send(message("Transfers", "x"), (message, id) -> Resolution.UNKNOWN);
            done("message", "show", sent.transactionId());
            assertLine("offset -");
            assertLine("waiting for the end of its transaction");
        }
    }

    @Test
    void committedMessage_isShownByTheIdOfItsPlaceThatItsProducerWasTold() {
        done("topic", "create", "Payments", "--queues", "1");
        try (TransactionProducer bank = TransactionProducer.builder("cashier")
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .check((message, id) -> Resolution.COMMIT)
                .build()) {
            TransactionResult sent = bank.send(message("Payments", "x"), (message, id) -> Resolution.COMMIT);
            assertEquals(Resolution.COMMIT, sent.confirmed());
            done("message", "show", sent.stored().offsetMsgId());
            assertLine("topic Payments");
            assertLine("offset 0");
        }
    }

    @Test
    void deadLetters_areResentOnlyAsFarAsSomebodySays() throws Exception {
        done("topic", "create", "Parcels", "--queues", "1");
        String first = producer.send(message("Parcels", "one")).msgId();
        String second = producer.send(message("Parcels", "two")).msgId();
        giveUp("shipping", "Parcels", first, second);
        assertEquals(ExitCode.USAGE, cluster.run("dlq", "resend", "shipping"));
        assertEquals(ExitCode.USAGE, cluster.run("dlq", "resend", "shipping", first, "--all"));
        done("dlq", "resend", "shipping", "--all", "--dry-run");
        assertSaid("would have resent 2 message(s)");
        done("dlq", "resend", "shipping", "--from", "now");
        assertSaid("resent 0 message(s)");
        done("dlq", "resend", "shipping", "--from", "1h");
        assertSaid("resent 2 message(s)");
        done("group", "show", "shipping");
        assertLine("%RETRY%shipping broker-a 0 2 0 2 .*");

        assertEquals(ExitCode.FAILED, cluster.run("dlq", "resend", "shipping", first, "nobody", "--again"));
        assertTrue(cluster.err().contains("resent 1 message(s) to shipping, which has no dead letter nobody"));
        done("topic", "create", "%RETRY%shipping", "--permission", "4");
        assertEquals(ExitCode.FAILED, cluster.run("dlq", "resend", "shipping", "--all", "--again"));
        assertTrue(cluster.err().contains("resent 0 message(s) to shipping, then: "), cluster.err());
    }

    @Test
    void deadLetters_areListedExportedAndPurged(@TempDir Path directory) throws Exception {
        done("topic", "create", "Letters", "--queues", "1");
        String first = producer.send(new Message("Letters", "torn", "L-1", new byte[] {1, -1}))
                .msgId();
        String second = producer.send(message("Letters", "two")).msgId();
        giveUp("post", "Letters", first, second);
        done("dlq", "list");
        assertTrue(cluster.out().matches("(?s).*\npost +2 +2 +0 +0\n.*"), cluster.out());
        done("dlq", "list", "post");
        assertSaid(first);
        assertSaid(second);

        Path file = directory.resolve("letters.json");
        done("dlq", "export", "post", file.toString());
        assertSaid("wrote 2 dead letter(s) of post to " + file);
        List<String> lines = Files.readAllLines(file);
        assertEquals(2, lines.size());
        JsonNode exported = JsonMappers.plain().readTree(lines.get(lines.get(0).contains(first) ? 0 : 1));
        assertEquals(first, exported.get("id").stringValue(null));
        assertEquals("Letters", exported.get("topic").stringValue(null));
        assertEquals("L-1", exported.get("properties").get("KEYS").stringValue(null));
        assertArrayEquals(new byte[] {1, -1}, exported.get("body").binaryValue());

        done("dlq", "purge", "post", "--dry-run");
        assertSaid("would have deleted 2 dead letter(s) of post");
        done("dlq", "show", "post", first);
        done("dlq", "purge", "post");
        assertSaid("deleted 2 dead letter(s) of post");
        assertEquals(ExitCode.FAILED, cluster.run("dlq", "show", "post", first));
        cluster.runUntilDone("dlq", "list", "post"); // NameServers may name the topic for a moment
        assertFalse(cluster.out().contains(first), cluster.out());
    }

    @Test
    void listOfAWindow_readsNothingBehindIt() {
        done("topic", "create", "Window", "--queues", "1");
        for (int i = 0; i < 3; i++) {
            producer.send(message("Window", "x"));
        }
        long eldest = browse("Window").get(0).storeTimestamp();
        long read = admin.traffic("Window", "triad-admin").inADay();
        assertTrue(read > 0);
        done("message", "list", "Window", "--to", Long.toString(eldest - 1));
        assertEquals(read, admin.traffic("Window", "triad-admin").inADay());
        done("message", "list", "Window", "--to", "now", "--max", "2", "-o", "json");
        assertEquals(2, cluster.out().split("\"body\"", -1).length - 1);
    }

    @Test
    void bodies_areCutInTablesOnly() throws Exception {
        done("topic", "create", "Long", "--queues", "1");
        String text = "long ".repeat(30) + "end";
        String id = producer.send(new Message("Long", "", "L-2", text.getBytes(StandardCharsets.UTF_8)))
                .msgId();
        giveUp("readers", "Long", id);
        for (String[] line : List.of(
                new String[] {"message", "list", "Long"},
                new String[] {"message", "find", "Long", "L-2"},
                new String[] {"dlq", "list", "readers"})) {
            done(line);
            assertSaid("lo...");
            for (String format : List.of("json", "yaml")) {
                done(Stream.concat(Stream.of(line), Stream.of("-o", format)).toArray(String[]::new));
                assertSaid('"' + text + '"');
            }
        }
    }

    @Test
    void listThatEndsEarly_saysSo() {
        done("topic", "create", "Many", "--queues", "2");
        for (int i = 0; i < 4; i++) {
            producer.send(message("Many", "x"));
        }
        done("message", "list", "Many", "--max", "3");
        assertEquals(4, cluster.out().lines().count(), cluster.out());
        assertTrue(cluster.err().contains("more than these 3 message(s); --max N"), cluster.err());
        done("message", "list", "Many", "--max", "4");
        assertEquals(5, cluster.out().lines().count(), cluster.out());
        assertEquals("", cluster.err());
    }

    @Test
    void namedMessage_isShownReplacedAndCancelled() {
        done("topic", "create", "Timeouts", "--queues", "1");
        done("message", "send", "Timeouts", "first", "--delay", "30m", "--name", "order-42");
        assertSaid("for delivery in 30m");
        done("message", "send", "Timeouts", "second", "--delay", "1h", "--name", "order-42");
        done("message", "pending", "Timeouts", "order-42");
        assertLine("broker-a \\d{4}-.* second");

        done("message", "cancel", "Timeouts", "order-24");
        assertSaid("had no pending message named order-24");
        done("message", "cancel", "Timeouts", "order-42");
        assertSaid("cancelled the message named order-42");

        assertFails("has no pending message named order-42", "message", "pending", "Timeouts", "order-42");
        assertFails("Misspelt", "message", "cancel", "Misspelt", "order-42");
        assertFails("--name needs --delay", "message", "send", "Timeouts", "x", "--name", "order-42");
        assertFails("such as 90s", "message", "send", "Timeouts", "x", "--delay", "soon");
        assertFails("1 to 255 bytes", "message", "cancel", "Timeouts", "x".repeat(256));
        assertTrue(admin.topic("Misspelt").isEmpty());
    }

    private void assertFails(String cause, String... arguments) {
        assertNotEquals(ExitCode.OK, cluster.run(arguments));
        assertTrue(cluster.err().contains(cause), cluster.err());
    }
}
