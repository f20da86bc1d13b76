package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a broker with {@code longPollingEnable} and {@code filterSupportRetry} turned off. */
final class PullSwitchesIT {
    private static final String TOPIC = "people";
    private static final String GROUP = "adults";

    private static TestGroup brokers;
    private static WireClient client;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        brokers = TestGroup.found(root, 1, Map.of("longPollingEnable", "false", "filterSupportRetry", "false"));
        brokers.settled();
        client = new WireClient();
        Waits.until("a stored message", () -> ask(send(TOPIC, 0, "m0", "")).code() == ResponseCode.SUCCESS);
    }

    @AfterAll
    static void stop() {
        client.close();
        brokers.close();
    }

    private static Command ask(Command request) {
        try {
            return client.ask(brokers.address(0), request);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** By default a pull is held for 20 seconds. */
    @Test
    void pullThatFindsNothing_isAnsweredSoon_howeverLongItWouldWait() throws Exception {
        Command answer =
                client.call(brokers.address(0), pull("G", TOPIC, 0, 1, 25_000)).get(15, TimeUnit.SECONDS);
        assertEquals(ResponseCode.PULL_NOT_FOUND, answer.code());
    }

    @Test
    void retriedMessage_comesAgain_whateverTheGroupWantsOfItsTopic() throws Exception {
        SubscriptionData adults =
                new SubscriptionData(TOPIC, "age > 20", Set.of(), Set.of(), 1, SubscriptionData.SQL92, false);
        ConsumerData member = new ConsumerData(
                GROUP,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                Set.of(adults),
                false);
        ok(ask(Command.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData("c1", List.of(), List.of(member)).toJson())));
        String retries = "%RETRY%" + GROUP;
        Waits.until("the retry topic", () -> ask(pull(GROUP, retries, 0, 0, 0)).code() == ResponseCode.PULL_NOT_FOUND);
        Waits.until(
                "the member",
                () -> ask(Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP)
                                        .with("consumerGroup", GROUP))
                                .code()
                        == ResponseCode.SUCCESS);
        for (int age : new int[] {19, 21}) {
            ok(ask(send(retries, 0, "of " + age, property("RETRY_TOPIC", TOPIC) + property("age", "" + age))));
        }
        assertEquals(List.of("of 19", "of 21"), bodies(ok(ask(pull(GROUP, retries, 0, 0, 0)))));
    }
}
