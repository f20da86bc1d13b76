package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which topic settings the admin client changes, and which it preserves. */
final class OwnTopicsIT {
    private static TestNameServer nameServer;
    private static TestGroup brokers;
    private static Admin admin;
    private static WireClient client;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        nameServer = new TestNameServer();
        String address = nameServer.address();
        brokers = TestGroup.found(root, 1, Map.of("namesrvAddr", address));
        brokers.settled();
        admin = new Admin(address, Waits.TIMEOUT);
        Waits.until("the group at the NameServer", () -> !admin.groups().isEmpty());
        client = new WireClient();
    }

    @AfterAll
    static void stop() {
        client.close();
        admin.close();
        brokers.close();
        nameServer.close();
    }

    private static TopicConfig stored(String topic) throws Exception {
        Command answer = client.ask(
                brokers.address(0),
                Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", topic));
        return BodyCodec.decode(ok(answer).body(), TopicConfig.class);
    }

    @Test
    void moreQueues_changeNothingElse() throws Exception {
        ok(client.ask(
                brokers.address(0),
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", "Orders")
                        .with("defaultTopic", "TBW102")
                        .with("readQueueNums", 2)
                        .with("writeQueueNums", 2)
                        .with("perm", 4)
                        .with("topicFilterType", TopicConfig.SINGLE_TAG)
                        .with("topicSysFlag", 1)
                        .with("order", "true")
                        .with("attributes", "+message.type=FIFO")));
        admin.putTopic(TopicSpec.of("Orders", 4));
        assertEquals(
                new TopicConfig("Orders", 4, 4, 4, TopicConfig.SINGLE_TAG, 1, true, Map.of("message.type", "FIFO")),
                stored("Orders"));
    }

    @Test
    void newTopic_isReadAndWritten() throws Exception {
        admin.putTopic(TopicSpec.of("New", 3));
        assertEquals(new TopicConfig("New", 3, 3, 6, TopicConfig.SINGLE_TAG, 0, false, Map.of()), stored("New"));
    }
}
