package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.pull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests the requests with which RocketMQ's tools and consumers lower an offset without marking it as a reset. */
final class StockGoingBackIT {
    private static final String GROUP = "G";

    private static TestGroup group;
    private static String broker;

    private final WireClient consumer = new WireClient();
    private final WireClient tool = new WireClient();
    private String topic;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        group = TestGroup.found(root, 1, Map.of());
        group.leader();
        broker = group.address(0);
    }

    @AfterAll
    static void stop() {
        group.close();
    }

    @BeforeEach
    void fiveMessages_allConsumed(TestInfo test) throws Exception {
        topic = test.getTestMethod().orElseThrow().getName();
        ok(tool.ask(broker, Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC).with("topic", topic)));
        for (int i = 0; i < 5; i++) {
            consumer.sendOk(broker, topic, 0, "message " + i);
        }
        ConsumerData polling = new ConsumerData(
                GROUP,
                ConsumeType.CONSUME_ACTIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                Set.of(),
                false);
        ok(consumer.ask(
                broker,
                Command.request(RequestCode.HEART_BEAT)
                        .withBody(new HeartbeatData("c1", List.of(), List.of(polling)).toJson())));
        consumer.tell(broker, save(Command.oneWay(RequestCode.UPDATE_CONSUMER_OFFSET), 5));
        Waits.until("the offset is saved", () -> saved() == 5);
    }

    @AfterEach
    void disconnect() {
        consumer.close();
        tool.close();
    }

    private Command save(Command request, long offset) {
        return request.with("consumerGroup", GROUP)
                .with("topic", topic)
                .with("queueId", 0)
                .with("commitOffset", offset);
    }

    private long saved() {
        try {
            Command query = Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                    .with("consumerGroup", GROUP)
                    .with("topic", topic)
                    .with("queueId", 0);
            return ok(tool.ask(broker, query)).fields().requiredLong("offset");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** mqadmin sends this request for {@code cloneGroupOffset}, and then reports success. */
    @Test
    void offsetSetByATool_holdsAlsoWhenItIsLower() throws Exception {
        ok(tool.ask(broker, save(Command.request(RequestCode.UPDATE_CONSUMER_OFFSET), 2)));

        assertEquals(2, saved());
    }

    @Test
    void consumerThatWasSoughtBack_goesOnWhereItWasAfterARestart() throws Exception {
        ok(consumer.ask(broker, pull(GROUP, topic, 0, 1, 0)));
        consumer.tell(broker, save(Command.oneWay(RequestCode.UPDATE_CONSUMER_OFFSET), 5)); // a stale commit
        consumer.tell(broker, save(Command.oneWay(RequestCode.UPDATE_CONSUMER_OFFSET), 2));

        Waits.until("the lower offset is saved", () -> saved() == 2);
    }

    @Test
    void lateOffsetOfAConsumerThatHasNotGoneBack_isNotSaved() throws Exception {
        consumer.ask(broker, pull(GROUP, topic, 0, 5, 0));
        consumer.tell(broker, save(Command.oneWay(RequestCode.UPDATE_CONSUMER_OFFSET), 2));

        assertEquals(5, saved());
    }
}
