package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fires delayed messages through a failover of 3 real nodes. {@code DelayedMessagesIT} has the other cases, in virtual time. */
@Tag("system")
final class TimersIT {
    private static final String TOPIC = "T";
    private static final String GROUP = "G";
    private static final int COUNT = 40;

    private TestGroup group;
    private WireClient client;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        // The segments are so small that the broker rewrites some records when they become due.
        group = TestGroup.found(root, 3, Map.of("messageDelayLevel", "1s 5s 1s", "mappedFileSizeCommitLog", "65536"));
        client = new WireClient();
        group.settled();
        until("the topic", () -> ask(send(TOPIC, 3, "first", "")).code() == ResponseCode.SUCCESS);
    }

    @AfterEach
    void stop() {
        client.close();
        group.close();
    }

    private String leader() throws Exception {
        return group.address(group.leader());
    }

    private Command ask(Command request) {
        try {
            return client.ask(leader(), request);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private List<StoredMessage> delivered(String topic, int queueId) {
        byte[] records =
                ask(pull(GROUP, topic, queueId, 0, 0).with("maxMsgNums", 100)).body();
        return records == null ? List.of() : StoredMessage.decodeAll(records);
    }

    private void assertNothingBefore(long dueMillis, int queueId) {
        List<StoredMessage> messages = delivered(TOPIC, queueId);
        assertTrue(messages.isEmpty() || System.currentTimeMillis() >= dueMillis, "delivered early: " + messages);
    }

    private StoredMessage awaitOne(String topic, int queueId, int number) throws Exception {
        until(topic + " " + number, () -> delivered(topic, queueId).size() > number);
        return delivered(topic, queueId).get(number);
    }

    private static List<String> textOf(List<StoredMessage> messages) {
        return messages.stream()
                .map(message -> new String(message.storedBody(), StandardCharsets.UTF_8))
                .toList();
    }

    private void sendDelayed(int level, int queueId) {
        for (int i = 0; i < COUNT; i++) {
            // The delay counts from the first store time. The born timestamp (field g) is a lower bound of that time.
            ok(ask(send(TOPIC, queueId, "m" + i, property("DELAY", "" + level)).with("g", System.currentTimeMillis())));
        }
    }

    @Test
    void levels_fireOnceInOrderAndNeverEarly_alsoUnderTheNextLeader() throws Exception {
        long due = System.currentTimeMillis() + 5_000;
        sendDelayed(2, 1);
        sendDelayed(1, 0);
        for (int i = 0; i < 20; i++) {
            client.sendOk(leader(), TOPIC, 2, "filler".repeat(1000));
        }
        awaitOne(TOPIC, 0, COUNT - 1);
        assertNothingBefore(due, 1);

        group.node(group.leader()).crash();

        awaitOne(TOPIC, 1, COUNT - 1);
        List<String> all = IntStream.range(0, COUNT).mapToObj(i -> "m" + i).toList();
        for (int queue = 0; queue < 2; queue++) {
            List<StoredMessage> messages = delivered(TOPIC, queue);
            assertEquals(all, textOf(messages));
            for (StoredMessage message : messages) {
                long after = message.storeTimestamp() - message.bornTimestamp();
                assertTrue(after >= (queue == 0 ? 1_000 : 5_000), after + " ms after its birth: " + message);
                assertEquals(queue + 1, Integer.parseInt(message.property("DELAY")));
                assertEquals(queue, message.queueId());
            }
        }
    }
}
