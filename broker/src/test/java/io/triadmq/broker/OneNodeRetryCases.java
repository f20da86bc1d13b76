package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.OffsetMessageId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Retries and dead letters. {@link OneNodeBrokerIT} runs these tests. */
abstract class OneNodeRetryCases extends OneNodeFixture {
    OneNodeRetryCases(TestGroup group) {
        super(group);
    }

    @Test
    void failedMessage_comesAgainThroughTheRetryTopic() throws Exception {
        Command sent = client.sendOk(broker, topic, 0, "hard");
        long position = OffsetMessageId.parse(sent.fields().required("msgId")).position();

        ok(client.ask(broker, sendBack(position, 1)));

        String retryTopic = "%RETRY%G-" + topic;
        Waits.until("the retry topic", () -> topicExists(retryTopic));
        Command pulled = ok(client.ask(broker, pull("G-" + topic, retryTopic, 0, 0, 15_000)));
        assertEquals(List.of("hard"), bodies(pulled));
        byte[] record = assertNotNull(pulled.body());
        assertEquals(1, MessageRecord.reconsumeTimes(record, 0));
        Map<String, String> properties = MessageProperties.parse(MessageRecord.properties(record, 0));
        assertEquals(topic, properties.get("RETRY_TOPIC"));
        assertEquals(sent.fields().get("msgId"), properties.get("ORIGIN_MESSAGE_ID"));
        assertFalse(properties.containsKey("DELAY"));
    }

    /** The header's count of earlier attempts is whatever a client writes there. */
    @Test
    void failedMessageWithAnImpossibleCount_comesAgain_andSoDoThoseBehindIt() throws Exception {
        for (int count : new int[] {-3, Integer.MAX_VALUE, 0}) {
            Command sent =
                    ok(client.ask(broker, send(topic, 0, "failed " + count, "").with("j", count)));
            long position =
                    OffsetMessageId.parse(sent.fields().required("msgId")).position();
            ok(client.ask(broker, sendBack(position, 1)));
        }
        Command retries = pull("G", "%RETRY%G-" + topic, 0, 0, 0);
        Waits.until("the last retry", () -> bodies(answer(retries)).contains("failed 0"));
        assertEquals(List.of("failed -3", "failed 0"), bodies(answer(retries)));
        Command dead = pull("G", "%DLQ%G-" + topic, 0, 0, 0);
        Waits.until("the dead letter", () -> bodies(answer(dead)).contains("failed " + Integer.MAX_VALUE));
    }

    @Test
    void failedMessageThatIsGivenUp_goesToTheDeadLetterTopic() throws Exception {
        Command sent = client.sendOk(broker, topic, 0, "hopeless");
        long position = OffsetMessageId.parse(sent.fields().required("msgId")).position();

        ok(client.ask(broker, sendBack(position, -1)));

        assertEquals(List.of("hopeless"), bodies(ok(client.ask(broker, pull("G", "%DLQ%G-" + topic, 0, 0, 0)))));
    }

    @Test
    void messageThatIsSentBackTwiceForOneFailure_isThereOnce() throws Exception {
        Command sent = client.sendOk(broker, topic, 0, "hopeless");
        long position = OffsetMessageId.parse(sent.fields().required("msgId")).position();

        for (int i = 0; i < 2; i++) {
            ok(client.ask(broker, sendBack(position, -1)));
            ok(client.ask(broker, sendBack(position, 1)));
        }

        assertEquals(List.of("hopeless"), bodies(ok(client.ask(broker, pull("G", "%DLQ%G-" + topic, 0, 0, 0)))));
        Command last = client.sendOk(broker, topic, 0, "last");
        ok(client.ask(
                broker,
                sendBack(OffsetMessageId.parse(last.fields().required("msgId")).position(), 1)));
        Command retries = pull("G", "%RETRY%G-" + topic, 0, 0, 0);
        Waits.until("the last retry", () -> bodies(answer(retries)).contains("last"));
        assertEquals(List.of("hopeless", "last"), bodies(answer(retries)));
    }

    /**
     * A stock orderly consumer gives up a message with an ordinary send to the retry topic, which carries its retry
     * limit.
     */
    @Test
    void messageThatIsGivenUpInOrder_goesToTheDeadLetterTopic_othersWithAsManyRetriesDoNot() throws Exception {
        String consumers = "G-" + topic;
        client.sendOk(broker, topic, 0, "first");

        ok(client.ask(broker, retried("once more").with("j", 2).with("l", 2)));
        assertTrue(client.lock(broker, consumers, "orderly", new MessageQueue(topic, group.name(), 0)));
        Command hopeless = send("%RETRY%" + consumers, 0, "hopeless", property("DELAY", "5"));
        ok(client.ask(broker, hopeless.with("j", 2).with("l", 2)));
        ok(client.ask(broker, retried("sent again by hand")));

        Command retries = pull(consumers, "%RETRY%" + consumers, 0, 0, 0);
        assertEquals(List.of("once more", "sent again by hand"), bodies(ok(client.ask(broker, retries))));
        Command deadLetters = pull("G", "%DLQ%" + consumers, 0, 0, 0);
        assertEquals(List.of("hopeless"), bodies(ok(client.ask(broker, deadLetters))));
    }

    private Command retried(String body) {
        return send("%RETRY%G-" + topic, 0, body, "");
    }

    private Command sendBack(long position, int level) {
        return Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                .with("offset", position)
                .with("group", "G-" + topic)
                .with("delayLevel", level)
                .with("originTopic", topic)
                .with("maxReconsumeTimes", 16);
    }

    private boolean topicExists(String name) {
        try {
            return client.ask(
                                    broker,
                                    Command.request(RequestCode.GET_TOPIC_CONFIG)
                                            .with("topic", name))
                            .code()
                    == ResponseCode.SUCCESS;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
