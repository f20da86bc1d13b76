package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a send that is retried after a failover gets the same response as the original send. */
@Tag("system")
final class RetryAnswersIT {
    private static final String TOPIC = "T";

    private TestGroup group;
    private WireClient client;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        group = TestGroup.found(root, 3, Map.of());
        client = new WireClient();
        group.settled();
        Waits.until("the topic", this::createsTopic);
    }

    @AfterEach
    void stop() {
        client.close();
        group.close();
    }

    private boolean createsTopic() {
        try {
            Command create = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                    .with("topic", TOPIC)
                    .with("readQueueNums", 2)
                    .with("writeQueueNums", 2)
                    .with("perm", 6)
                    .with("attributes", "+dedup.uniqKey=2m");
            ok(client.ask(leader(), create));
            return true;
        } catch (Exception | AssertionError e) {
            return false;
        }
    }

    private String leader() throws Exception {
        return group.address(group.leader());
    }

    private static Command unnumbered(int queue, String key) {
        return send(TOPIC, queue, "body", property("UNIQ_KEY", key));
    }

    private static Command half(int queue) {
        return send(TOPIC, queue, "half", property("TRAN_MSG", "true") + property("UNIQ_KEY", "half"));
    }

    private static Command numbered(long sequence) {
        return send(TOPIC, 0, "body", property("UNIQ_KEY", "mine"))
                .with(SendField.PRODUCER_ID, "7")
                .with(SendField.PRODUCER_EPOCH, 0)
                .with(SendField.SEQUENCE, sequence);
    }

    @Test
    void repeatedAtTheNextLeader_hasTheSameIdQueueAndOffset() throws Exception {
        Command first = ok(client.ask(leader(), unnumbered(1, "k")));
        Command mine = ok(client.ask(leader(), numbered(0)));
        Command half = ok(client.ask(leader(), half(1)));
        String before = leader();

        group.node(group.leader()).crash();
        group.settled();

        assertNotEquals(before, leader());
        Command again = ok(client.ask(leader(), unnumbered(0, "k")));
        Command mineAgain = ok(client.ask(leader(), numbered(0)));
        Command halfAgain = ok(client.ask(leader(), half(0)));
        for (String field : List.of("msgId", "queueId", "queueOffset")) {
            assertEquals(first.fields().get(field), again.fields().get(field), field);
            assertEquals(mine.fields().get(field), mineAgain.fields().get(field), field);
            assertEquals(half.fields().get(field), halfAgain.fields().get(field), field);
        }
        assertEquals("true", again.fields().get(SendField.DUPLICATE));
        Command other = ok(client.ask(leader(), unnumbered(0, "other")));
        assertNotEquals(first.fields().get("msgId"), other.fields().get("msgId"));
    }

    @Test
    void fenceAtTheNextLeader_tellsWhereEveryMessageStands() throws Exception {
        ok(client.ask(leader(), unnumbered(0, "first")));
        ok(client.ask(leader(), numbered(0)));
        ok(client.ask(leader(), numbered(1)));
        ok(client.ask(leader(), unnumbered(0, "between")));
        ok(client.ask(leader(), numbered(2)));

        group.node(group.leader()).crash();
        group.settled();

        Command fence = Command.request(TriadCode.FENCE_PRODUCER)
                .with("topic", TOPIC)
                .with("queueId", 0)
                .with(SendField.PRODUCER_ID, "7")
                .with(SendField.PRODUCER_EPOCH, 1)
                .with(SendField.SEQUENCE, 0);
        Command answer = ok(client.ask(leader(), fence));
        assertEquals("2", answer.fields().get("lastSeq"));
        assertEquals("1x2,4x1", answer.fields().get("places"));
    }

    @Test
    void attributesThatMakeNoSense_areRefused() throws Exception {
        for (String attribute : List.of("dedup.uniqKey=1h", "dedup.uniqkey=2m", "reserve.time=1h", "reserve.time=73")) {
            Command create = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                    .with("topic", "Other")
                    .with("attributes", "+" + attribute);
            assertEquals(ResponseCode.SYSTEM_ERROR, client.ask(leader(), create).code(), attribute);
        }
    }
}
