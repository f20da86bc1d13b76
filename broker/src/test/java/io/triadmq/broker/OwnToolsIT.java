package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.pull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the admin client against a broker with automatic creation of topics and consumer groups turned off. */
final class OwnToolsIT {
    private static TestNameServer nameServer;
    private static TestGroup brokers;
    private static Admin admin;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        nameServer = new TestNameServer();
        String address = nameServer.address();
        brokers = TestGroup.found(
                root,
                1,
                Map.of(
                        "namesrvAddr",
                        address,
                        "autoCreateTopicEnable",
                        "false",
                        "autoCreateSubscriptionGroup",
                        "false"));
        brokers.settled();
        admin = new Admin(address, Waits.TIMEOUT);
        Waits.until("the group at the NameServer", () -> !admin.groups().isEmpty());
        producer = Producer.builder("writers")
                .nameServers(address)
                .sendTimeout(Duration.ofSeconds(60))
                .build();
    }

    @AfterAll
    static void stop() {
        producer.close();
        admin.close();
        brokers.close();
        nameServer.close();
    }

    private static MessageQueue create(TopicSpec topic) throws Exception {
        admin.putTopic(topic);
        Waits.until("the route", () -> admin.topic(topic.name()).isPresent());
        return new MessageQueue(topic.name(), brokers.name(), 0);
    }

    private static List<ReceivedMessage> browse(String topic) {
        List<ReceivedMessage> found = new ArrayList<>();
        admin.messages().browse(topic, 0, found::add);
        return found;
    }

    @Test
    void messages_areReadInTheNamesOfToolsOnly() throws Exception {
        MessageQueue queue = create(TopicSpec.of("read", 1));
        producer.send(new Message("read", "x".getBytes(StandardCharsets.UTF_8)));
        assertEquals(1, browse("read").size());
        assertTrue(admin.messages().at(queue, 0).isPresent());
        assertEquals(Optional.empty(), admin.messages().at(queue, 1));
        try (WireClient client = new WireClient()) {
            String broker = brokers.address(0);
            ok(client.ask(broker, pull("TOOLS_CONSUMER", "read", 0, 0, 0)));
            assertEquals(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    client.ask(broker, pull("somebody", "read", 0, 0, 0)).code());
        }
    }

    @Test
    void topicThatMayNotBeRead_isSaidToBeSo() throws Exception {
        MessageQueue queue = create(TopicSpec.of("written", 1));
        producer.send(new Message("written", "x".getBytes(StandardCharsets.UTF_8)));
        admin.putTopic(new TopicSpec("written", 1, 1, 2, false, Map.of()));
        RequestFailedException refused = assertThrows(
                RequestFailedException.class, () -> admin.messages().at(queue, 0));
        assertEquals(ResponseCode.NO_PERMISSION, refused.code());
        assertTrue(String.valueOf(refused.getMessage()).contains("pulling message is forbidden"), refused.getMessage());
    }

    @Test
    void sendToAnUnknownTopic_isToldHowToCreateIt() {
        SendRefusedException refused =
                assertThrows(SendRefusedException.class, () -> producer.send(new Message("unknown", new byte[1])));
        assertTrue(String.valueOf(refused.getMessage()).contains("triad topic create unknown"), refused.getMessage());
        assertTrue(admin.topic("unknown").isEmpty());
    }

    @Test
    void deadLetterThatWasDelayedOnce_isResentAtOnce() throws Exception {
        create(TopicSpec.of("later", 1));
        create(TopicSpec.of("%RETRY%late", 1));
        producer.send(new Message("later", new byte[10_000]).withDelay(Duration.ofSeconds(3)));
        Waits.until("the delayed message", () -> !browse("later").isEmpty());
        admin.deadLetters().resend("late", browse("later").get(0));
        List<ReceivedMessage> resent = browse("%RETRY%late");
        assertEquals(1, resent.size());
        assertArrayEquals(new byte[10_000], resent.get(0).body());
    }
}
