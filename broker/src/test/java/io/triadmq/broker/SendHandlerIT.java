package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.message.BatchBody;
import io.triadmq.protocol.message.DelayLevels;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.RecallHandle;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests every kind of response to a send, over real sockets. The broker has an in-memory log that a test can pause. */
final class SendHandlerIT {
    private static final int MAX_BODY = 1000;
    private static final int MAX_IN_FLIGHT = 64 * 1024;

    private static final AtomicReference<MemoryCommitLog<EntryAnswer>> LOG = new AtomicReference<>();
    private static Broker broker;

    private final WireClient client = new WireClient();
    private String address;
    private String topic;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        Map<String, String> keys = Map.of(
                "bindAddress", "127.0.0.1",
                "listenPort", "0",
                "raftPort", "1",
                "vipChannelEnable", "false",
                "maxMessageSize", Integer.toString(MAX_BODY),
                "maxInFlightBytes", Integer.toString(MAX_IN_FLIGHT),
                "syncFlushTimeout", "2000",
                "mappedFileSizeCommitLog", "1048576",
                "storePathRootDir", root.toString());
        broker = Broker.start(
                BrokerConfig.of(keys, root),
                (config, machine) -> {
                    LOG.set(new MemoryCommitLog<>(new MemoryCommitLog.Stored(), machine, config.directory()));
                    return LOG.get();
                },
                cause -> {
                    throw new AssertionError("broken", cause);
                });
        try (WireClient client = new WireClient()) {
            Command template = Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", SystemTopic.TEMPLATE);
            Waits.until("the template topic", () -> {
                try {
                    return client.ask(broker.clientAddress(), template).code() == ResponseCode.SUCCESS;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void connect(TestInfo test) {
        address = broker.clientAddress();
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private void refused(int code, String text, Command request) throws Exception {
        Command answer = client.ask(address, request);
        assertEquals(code, answer.code(), answer.toString());
        assertTrue(String.valueOf(answer.remark()).contains(text), answer.remark());
    }

    private static Command stamped(Command send, long producer, int epoch, long sequence) {
        return send.with(SendField.PRODUCER_ID, producer)
                .with(SendField.PRODUCER_EPOCH, epoch)
                .with(SendField.SEQUENCE, sequence);
    }

    @Test
    void numberedSendThatNamesNoQueue_isRefused() throws Exception {
        refused(ResponseCode.INVALID_PARAMETER, "must name the queue", stamped(send("orders", -1, "a", ""), 77, 0, 0));
    }

    /** Stock consumers would lose the messages that follow a body that they cannot decompress. */
    @Test
    void bodyThatIsNotCompressedAsItSays_isRefused() throws Exception {
        for (int sysFlag : new int[] {0x1, 0x101, 0x201, 0x301, 0x401}) {
            refused(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "not compressed",
                    send("orders", 0, "plain text", "").with("f", sysFlag));
        }
    }

    private static Command batch(String topic, int queueId, String... properties) {
        List<BatchBody.Inner> inners = new ArrayList<>();
        for (String each : properties) {
            inners.add(
                    BatchBody.Inner.of(0, "b".getBytes(StandardCharsets.UTF_8), each.getBytes(StandardCharsets.UTF_8)));
        }
        return Command.request(RequestCode.SEND_BATCH_MESSAGE)
                .withFields(send(topic, queueId, "", "").with("m", "true").fields())
                .withBody(BatchBody.encode(inners));
    }

    @Test
    void topicThatMayNotBe_isRefused() throws Exception {
        refused(ResponseCode.INVALID_PARAMETER, "the topic name is empty", send(" ", 0, "x", ""));
        refused(ResponseCode.INVALID_PARAMETER, "has the character '/' at position 1", send("a/b", 0, "x", ""));
        refused(ResponseCode.INVALID_PARAMETER, "at most", send("t".repeat(300), 0, "x", ""));
        refused(
                ResponseCode.NO_PERMISSION,
                "conflict with system reserved words",
                send(SystemTopic.SCHEDULE, 0, "x", ""));
        refused(
                ResponseCode.TOPIC_NOT_EXIST,
                "triad topic create " + topic,
                send(topic, 0, "x", "").with("c", "no-such-template"));
        refused(
                ResponseCode.SYSTEM_ERROR,
                "'b'",
                Command.request(RequestCode.SEND_MESSAGE_V2).with("a", "PG"));
    }

    @Test
    void queueThatIsNot_isRefused_andAnyQueueIsChosenBelowZero() throws Exception {
        client.sendOk(address, topic, 0, "first");
        refused(
                ResponseCode.INVALID_PARAMETER,
                "request queueId[4] is illegal, topic[" + topic + "] has 4 queues",
                send(topic, 4, "x", ""));
        int chosen = ok(client.ask(address, send(topic, -1, "x", ""))).fields().requiredInt("queueId");
        assertTrue(chosen >= 0 && chosen < 4, "queue " + chosen);
    }

    @Test
    void tooLarge_isRefusedWithBothSizes_andTheLimitItselfIsNot() throws Exception {
        ok(client.ask(address, send(topic, 0, "x".repeat(MAX_BODY), "")));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "message body of 1001 bytes, at most 1000 (maxMessageSize)",
                send(topic, 0, "x".repeat(MAX_BODY + 1), ""));
        String most = "k" + (char) 1 + "v".repeat(MessageRecord.MAX_PROPERTIES_BYTES - 3) + (char) 2;
        ok(client.ask(address, send(topic, 0, "x", most)));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "message properties of " + (MessageRecord.MAX_PROPERTIES_BYTES + 1) + " bytes, at most "
                        + MessageRecord.MAX_PROPERTIES_BYTES,
                send(topic, 0, "x", "k" + (char) 1 + "v".repeat(MessageRecord.MAX_PROPERTIES_BYTES - 2) + (char) 2));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "message properties of 500000 characters, at most " + MessageRecord.MAX_PROPERTIES_BYTES + " bytes",
                send(topic, 0, "x", "v".repeat(500_000)));
    }

    @Test
    void delayedSendOfAProducerWithAnId_isRecognised_andCountedApart() throws Exception {
        Command delayed = send(topic, 0, "later", property(PropertyName.TIMER_DELAY_SEC, "9"));
        Command first = ok(client.ask(address, stamped(delayed, 5, 0, 0)));
        Command now = ok(client.ask(address, stamped(send(topic, 0, "now", ""), 5, 0, 0)));
        assertEquals("0", now.fields().get("queueOffset"));

        Command again = ok(client.ask(address, stamped(delayed, 5, 0, 0)));

        assertEquals("true", again.fields().get(SendField.DUPLICATE));
        assertEquals(first.fields().get("msgId"), again.fields().get("msgId"));
        assertEquals(
                TriadCode.SEQUENCE_GAP,
                client.ask(address, stamped(delayed, 5, 0, 2)).code());
    }

    /** RocketMQ's client runs a {@code SendMessageHook} on the batch, whose properties travel in the header. */
    @Test
    void userPropertyOfABatch_reachesEachMessage_andItsIdDoesNot() throws Exception {
        String ofBatch = property(PropertyName.UNIQ_KEY, "batch") + property("WAIT", "true") + property("trace", "t1");
        String own = property(PropertyName.UNIQ_KEY, "own") + property("trace", "t0");

        ok(client.ask(address, batch(topic, 0, own, "").with("i", ofBatch)));

        List<StoredMessage> stored = StoredMessage.decodeAll(
                ok(client.ask(address, pull("G", topic, 0, 0, 0))).body());
        assertEquals(
                List.of("t1 own", "t1 null"),
                stored.stream()
                        .map(message -> message.properties().get("trace") + " "
                                + message.properties().get(PropertyName.UNIQ_KEY))
                        .toList());
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "the properties of the batch take 1208 bytes in its 2 messages, at most 1000 (maxMessageSize)",
                batch(topic, 0, "", "").with("i", property("ab", "v".repeat(600))));
    }

    @Test
    void batch_isRefusedAsAWhole() throws Exception {
        ok(client.ask(address, batch(topic, 0, "", "")));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "batch request does not support retry group",
                batch(SystemTopic.retryTopic("G"), 0, ""));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "messages of a batch cannot be delayed",
                batch(topic, 0, "", property(PropertyName.DELAY, "2")));
        refused(
                ResponseCode.MESSAGE_ILLEGAL,
                "transactional",
                batch(topic, 0, "", property(PropertyName.TRANSACTION_PREPARED, "true")));
        refused(
                ResponseCode.SYSTEM_ERROR,
                "batch message at byte 0",
                batch(topic, 0, "").withBody(new byte[] {1, 2}));
        refused(ResponseCode.SYSTEM_ERROR, "at least one", batch(topic, 0, "").withBody(new byte[0]));

        Command pulled = ok(client.ask(address, pull("G", topic, 0, 0, 0)));
        assertEquals(List.of("b", "b"), bodies(pulled), "nothing of the refused ones");
    }

    @Test
    void recognisedProducer_isToldOfDuplicatesGapsAndEpochs() throws Exception {
        Command first = ok(client.ask(address, stamped(send(topic, 0, "m0", ""), 5, 1, 0)));
        Command again = ok(client.ask(address, stamped(send(topic, 0, "m0", ""), 5, 1, 0)));
        assertEquals("true", again.fields().get(SendField.DUPLICATE));
        assertEquals(first.fields().get("queueOffset"), again.fields().get("queueOffset"));

        Command gap = client.ask(address, stamped(send(topic, 0, "m2", ""), 5, 1, 2));
        assertEquals(TriadCode.SEQUENCE_GAP, gap.code());
        assertEquals("1", gap.fields().get("expected"));

        Command old = client.ask(address, stamped(send(topic, 0, "m1", ""), 5, 0, 1));
        assertEquals(TriadCode.PRODUCER_FENCED, old.code());
        assertEquals("1", old.fields().get("epoch"));
        assertTrue(String.valueOf(old.remark()).contains("epoch is 1"), old.remark());

        refused(ResponseCode.SYSTEM_ERROR, "pid=5 pep=-1", stamped(send(topic, 0, "x", ""), 5, -1, 0));
    }

    @Test
    void sequenceThatNoProducerReaches_isRefused_andHarmsNobody() throws Exception {
        ok(client.ask(address, stamped(send(topic, 0, "m0", ""), 6, 0, 0)));
        refused(ResponseCode.MESSAGE_ILLEGAL, "out of range", stamped(batch(topic, 0, "", ""), 6, 0, Long.MAX_VALUE));
        ok(client.ask(address, stamped(send(topic, 0, "m1", ""), 6, 0, 1)));
    }

    @Test
    void delayedMessage_isInvisible_andALevelAboveTheHighestIsTheHighest() throws Exception {
        DelayLevels levels = DelayLevels.defaults();
        for (int level : new int[] {3, levels.maxLevel(), levels.maxLevel() + 7}) {
            long before = System.currentTimeMillis();
            Command sent = ok(client.ask(
                    address,
                    send(
                            topic,
                            2,
                            "x",
                            property(PropertyName.DELAY, "" + level) + property(PropertyName.UNIQ_KEY, "u"))));
            long due =
                    RecallHandle.parse(sent.fields().required("recallHandle")).deliverMillis();
            long delay = due - levels.delay(level).toMillis();
            assertTrue(delay >= before && delay <= System.currentTimeMillis(), "level " + level);
        }
        Command atOnce = ok(client.ask(address, send(topic, 2, "at once", property(PropertyName.DELAY, "0"))));
        assertNull(atOnce.fields().get("recallHandle"));
        assertEquals(List.of("at once"), bodies(ok(client.ask(address, pull("G", topic, 2, 0, 0)))));
    }

    @Test
    void atTheLimit_sendsAreBusyWithTheResourceAndHowFullItIs_andGoOnAfterwards() throws Exception {
        client.sendOk(address, topic, 0, "first");
        List<CompletableFuture<Command>> sent = new ArrayList<>();
        try (MemoryCommitLog.Hold held = LOG.get().hold()) {
            assertTrue(held != null);
            for (int i = 0; i < 2 * MAX_IN_FLIGHT / MAX_BODY; i++) {
                sent.add(client.call(address, send(topic, 0, "x".repeat(MAX_BODY), "")));
            }
            Waits.until("a refusal", () -> sent.stream().anyMatch(CompletableFuture::isDone));
        }
        int busy = 0;
        for (CompletableFuture<Command> each : sent) {
            Command answer = each.get(30, TimeUnit.SECONDS);
            if (answer.code() == ResponseCode.SYSTEM_BUSY) {
                busy++;
                assertTrue(
                        String.valueOf(answer.remark())
                                .matches(
                                        "\\[OVERLOAD\\]sends of \\d+ bytes are in flight, \\d+ more exceed the limit of "
                                                + MAX_IN_FLIGHT + " \\(maxInFlightBytes\\)"),
                        answer.remark());
            } else {
                ok(answer);
            }
        }
        assertTrue(busy > 0 && busy < sent.size(), busy + " of " + sent.size());
        client.sendOk(address, topic, 0, "after");
    }

    @Test
    void outcomeThatDoesNotCome_isUnknownToThoseWhoUnderstand_andTryAgainToTheOthers() throws Exception {
        client.sendOk(address, topic, 0, "first");
        try (MemoryCommitLog.Hold held = LOG.get().hold()) {
            assertTrue(held != null);
            CompletableFuture<Command> stock = client.call(address, send(topic, 0, "x", ""));
            CompletableFuture<Command> ours = client.call(address, stamped(send(topic, 1, "y", ""), 9, 0, 0));
            assertEquals(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    stock.get(30, TimeUnit.SECONDS).code());
            assertEquals(
                    TriadCode.OUTCOME_UNKNOWN, ours.get(30, TimeUnit.SECONDS).code());
        }
        Waits.until("the message that was not lost", () -> stored(1).equals(List.of("y")));
    }

    private List<String> stored(int queueId) {
        try {
            return bodies(client.ask(address, pull("G", topic, queueId, 0, 0)));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
