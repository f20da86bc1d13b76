package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.CheckClientRequest;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.ConsumerRunningInfo;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.QueryConsumeQueueResult;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests tag and SQL92 filters on a leader and its followers, with the requests that stock consumers send. */
@Tag("system")
final class FilterIT {
    private static final String WANTED = "sex='女' AND age>=18";

    private static TestGroup brokers;

    /** The subscriptions that the test's client returns for GET_CONSUMER_RUNNING_INFO. */
    private volatile Set<SubscriptionData> subscribed = Set.of();

    private final AtomicInteger questions = new AtomicInteger();
    private final RpcClient client = new NettyRpcClient(
            1,
            Duration.ofSeconds(5),
            (connection, request, responder) -> {
                if (request.code() == RequestCode.GET_CONSUMER_RUNNING_INFO) {
                    questions.incrementAndGet();
                }
                responder.respond(Command.response(request, ResponseCode.SUCCESS)
                        .withBody(
                                new ConsumerRunningInfo(Map.of(), subscribed, Map.of(), Map.of(), Map.of(), null, null)
                                        .toJson()));
            },
            address -> {});
    private String topic;
    private String group;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        brokers = TestGroup.found(root, 3, Map.of());
        brokers.settled();
        try (WireClient asking = new WireClient()) {
            Command template = Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", "TBW102");
            Waits.until("the template topic", () -> {
                try {
                    return asking.ask(leader(), template).code() == ResponseCode.SUCCESS;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    @BeforeEach
    void fourPeople(TestInfo test) throws Exception {
        topic = "people-" + test.getTestMethod().orElseThrow().getName();
        group = "group-" + topic;
        for (String[] person : new String[][] {{"女", "30"}, {"男", "30"}, {"女", "17"}, {"女", "x"}, {"女", "18"}}) {
            String properties = property("sex", person[0]) + property("age", person[1]);
            Command sent = ask(leader(), send(topic, 0, person[0] + person[1], properties));
            ok(sent);
        }
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    private Command ask(String address, Command request) throws Exception {
        return client.invoke(address, request, WireClient.TIMEOUT).get(60, TimeUnit.SECONDS);
    }

    private static String leader() throws Exception {
        return brokers.address(brokers.leader());
    }

    private SubscriptionData subscription(String expression, long version) {
        return new SubscriptionData(topic, expression, Set.of(), Set.of(), version, SubscriptionData.SQL92, false);
    }

    private void heartbeat(String address, SubscriptionData... subscriptions) throws Exception {
        ConsumerData consumer = new ConsumerData(
                group,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                Set.of(subscriptions),
                false);
        ok(ask(
                address,
                Command.request(RequestCode.HEART_BEAT)
                        .withBody(new HeartbeatData(group + "-client", List.of(), List.of(consumer)).toJson())));
    }

    /** Builds a pull that carries its own filter expression. */
    private Command complete(String expression) {
        return pull(group, topic, 0, 0, 0).with("subscription", expression).with("expressionType", "SQL92");
    }

    /** Builds a pull that relies on the subscription in the heartbeat. */
    private Command subscribed(long version) {
        return pull(group, topic, 0, 0, 0)
                .with("sysFlag", 0)
                .with("subVersion", version)
                .with("expressionType", "SQL92");
    }

    private static Command whenApplied(ThrowingPull pull) throws Exception {
        Command[] answer = new Command[1];
        Waits.until("the follower has all five", () -> {
            try {
                answer[0] = pull.ask();
                return answer[0].fields().longOr("nextBeginOffset", 5) >= 5;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        return answer[0];
    }

    private interface ThrowingPull {
        Command ask() throws Exception;
    }

    @Test
    void pullWithAnExpression_getsItsMessages_fromAnyNode() throws Exception {
        for (int node = 0; node < 3; node++) {
            String address = brokers.address(node);
            assertEquals(List.of("女30", "女18"), bodies(ok(whenApplied(() -> ask(address, complete(WANTED))))));
        }
    }

    @Test
    void pullWithoutAnExpression_getsWhatTheHeartbeatSaid_fromAnyNode() throws Exception {
        for (int node = 0; node < 3; node++) {
            String address = brokers.address(node);
            heartbeat(address, subscription(WANTED, 7));
            assertEquals(List.of("女30", "女18"), bodies(ok(whenApplied(() -> ask(address, subscribed(7))))));
        }
        assertEquals(0, questions.get());
    }

    @Test
    void rowsOfAQueue_areJudgedByTheGroupsExpression() throws Exception {
        heartbeat(leader(), subscription(WANTED, 7));
        Command rows = Command.request(RequestCode.QUERY_CONSUME_QUEUE)
                .with("topic", topic)
                .with("queueId", 0)
                .with("index", 0)
                .with("count", 10)
                .with("consumerGroup", group);
        QueryConsumeQueueResult result =
                BodyCodec.decode(ok(ask(leader(), rows)).body(), QueryConsumeQueueResult.class);
        assertEquals(
                List.of(true, false, false, false, true),
                result.queueData().stream()
                        .map(QueryConsumeQueueResult.Row::eval)
                        .toList());
    }

    @Test
    void pullOfAnUnknownConsumer_makesTheBrokerAskIt() throws Exception {
        subscribed = Set.of(subscription(WANTED, 7));

        assertEquals(List.of("女30", "女18"), bodies(ok(ask(leader(), subscribed(7)))));
        assertEquals(List.of("女30", "女18"), bodies(ok(ask(leader(), subscribed(7)))));

        assertEquals(1, questions.get());
    }

    @Test
    void pullNewerThanTheHeartbeat_isNotJudgedByTheOldExpression() throws Exception {
        heartbeat(leader(), subscription("age = 30", 7));
        subscribed = Set.of(subscription(WANTED, 8));

        assertEquals(List.of("女30", "女18"), bodies(ok(ask(leader(), subscribed(8)))));
    }

    private SubscriptionData tags(String expression, long version) {
        return SubscriptionData.ofTags(topic, TagExpression.parse(expression), version);
    }

    @Test
    void pullNewerThanTheHeartbeat_isJudgedByTheTagsThatItsClientSays() throws Exception {
        ok(ask(leader(), send(topic, 0, "old", property("TAGS", "open"))));
        ok(ask(leader(), send(topic, 0, "new", property("TAGS", "paid"))));
        heartbeat(leader(), tags("open", 7));
        subscribed = Set.of(tags("paid", 8));

        assertEquals(List.of("new"), bodies(ok(ask(leader(), subscribed(8).with("expressionType", "TAG")))));
    }

    @Test
    void consumerThatDoesNotSayItsNewTags_getsEverything() throws Exception {
        heartbeat(leader(), tags("open", 7));

        assertEquals(
                5,
                bodies(ok(ask(leader(), subscribed(8).with("expressionType", "TAG"))))
                        .size());
        assertEquals(1, questions.get());
    }

    @Test
    void consumerThatDoesNotSayItsNewTags_isAskedOnceForEachVersion() throws Exception {
        heartbeat(leader(), tags("open", 7));
        ok(ask(leader(), subscribed(8).with("expressionType", "TAG")));
        ok(ask(leader(), subscribed(8).with("expressionType", "TAG")));
        assertEquals(1, questions.get());

        ok(ask(leader(), subscribed(9).with("expressionType", "TAG")));
        assertEquals(2, questions.get());
    }

    @Test
    void consumerThatWantedEverything_isNotAskedAgain() throws Exception {
        heartbeat(leader(), tags("*", 7));

        assertEquals(
                5,
                bodies(ok(ask(leader(), subscribed(8).with("expressionType", "TAG"))))
                        .size());
        assertEquals(0, questions.get());
    }

    @Test
    void consumerThatDoesNotSayWhatItWants_getsAnError_notEverything() throws Exception {
        Command answer = ask(leader(), subscribed(7));

        assertEquals(ResponseCode.FILTER_DATA_NOT_EXIST, answer.code());
        assertTrue(answer.remark().contains("no subscription to " + topic), answer.remark());
    }

    @Test
    void wrongExpression_isRefusedWithItsMistake() throws Exception {
        Command answer = ask(leader(), complete("age >= AND"));

        assertEquals(ResponseCode.SUBSCRIPTION_PARSE_FAILED, answer.code());
        assertTrue(answer.remark().contains("AND"), answer.remark());
        Command check = Command.request(RequestCode.CHECK_CLIENT_CONFIG)
                .withBody(new CheckClientRequest("c", group, subscription("age >= AND", 1)).toJson());
        assertEquals(answer.remark(), ask(leader(), check).remark());
    }

    @Test
    void filtersSwitchedOff_namesTheKey_andWorksAgainWhenSwitchedOn() throws Exception {
        set("enablePropertyFilter=false");
        try {
            Command answer = ask(leader(), complete(WANTED));
            assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
            assertTrue(answer.remark().contains("enablePropertyFilter"), answer.remark());
        } finally {
            set("enablePropertyFilter=true");
        }
        assertEquals(2, bodies(ok(ask(leader(), complete(WANTED)))).size());
    }

    private void set(String setting) throws Exception {
        Command changed = ok(ask(
                leader(),
                Command.request(RequestCode.UPDATE_BROKER_CONFIG).withBody(setting.getBytes(StandardCharsets.UTF_8))));
        String remark = String.valueOf(changed.remark());
        assertTrue(remark.contains("applies only until the broker stops: it has no configuration file"), remark);
    }

    @Test
    void whatAGroupNeverSees_isCounted() throws Exception {
        ask(leader(), complete(WANTED));

        Command info = ok(ask(leader(), Command.request(RequestCode.GET_BROKER_RUNTIME_INFO)));
        Map<String, String> table = BodyCodec.decode(info.body(), KVTable.class).table();
        assertEquals("3", table.get("messagesFilteredOut_" + group));
    }

    private void consumeAdults() throws Exception {
        heartbeat(leader(), subscription("age > 20", 7));
        try (WireClient asking = new WireClient()) {
            Waits.until("the leader to know all members", () -> {
                try {
                    return !asking.members(leader(), group).isEmpty();
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
        }
    }

    /**
     * Consumers subscribe to the whole retry topic, so the broker applies the filter of the message's original topic.
     */
    @Test
    void retriedMessage_comesAgainOnlyWhileSomebodyInTheGroupWantsIt() throws Exception {
        String retryTopic = "%RETRY%" + group;
        consumeAdults();
        Waits.until("the retry topic", () -> {
            try {
                return ask(leader(), pull(group, retryTopic, 0, 0, 0)).code() == ResponseCode.PULL_NOT_FOUND;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        for (int age : new int[] {19, 21}) {
            ok(ask(
                    leader(),
                    send(retryTopic, 0, "of " + age, property("RETRY_TOPIC", topic) + property("age", "" + age))));
        }
        ok(ask(leader(), send(retryTopic, 0, "other", property("RETRY_TOPIC", "another") + property("age", "1"))));

        assertEquals(List.of("of 21", "other"), bodies(ok(ask(leader(), pull(group, retryTopic, 0, 0, 0)))));

        // A member whose heartbeat has not come yet may want the rest.
        try (WireClient unknown = new WireClient()) {
            unknown.ask(leader(), pull(group, topic, 0, 0, 0).with("sysFlag", 0));
            assertEquals(
                    List.of("of 19", "of 21", "other"), bodies(ok(ask(leader(), pull(group, retryTopic, 0, 0, 0)))));
        }
    }

    /** Sends messages back as a failing consumer does, with the shortest delay level. */
    @Test
    void messageSentBack_isJudgedByTheTopicThatItCameFrom() throws Exception {
        consumeAdults();
        byte[] records = ok(ask(leader(), complete("age IN ('30', '17')"))).body();
        int sentBack = 0;
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            ok(ask(
                    leader(),
                    Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                            .with("group", group)
                            .with("offset", MessageRecord.physicalOffset(records, at))
                            .with("delayLevel", 1)));
            sentBack++;
        }
        assertEquals(3, sentBack);

        List<String> retried = new ArrayList<>();
        long[] next = {0};
        Waits.until("all three to be due", () -> {
            try {
                Command answer = ask(leader(), pull(group, "%RETRY%" + group, 0, next[0], 0));
                retried.addAll(bodies(answer));
                next[0] = answer.fields().longOr("nextBeginOffset", next[0]);
                return next[0] == 3;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        assertEquals(List.of("女30", "男30"), retried.stream().sorted().toList());
    }
}
