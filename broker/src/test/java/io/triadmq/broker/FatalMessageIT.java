package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.send;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One message ends its consumer's process at every delivery. A process is a connection here, which closes without an acknowledgement. */
@Tag("system")
final class FatalMessageIT {
    private static final long LONG_LEASE = 600_000;

    private static TestNameServer nameServer;
    private static String nameServers;
    private static TestGroup brokers;

    /** Of the topic and of the consumer group. */
    private final String name = "n" + UUID.randomUUID();

    private Order order = Order.NONE;

    enum Order {
        NONE,
        QUEUE,
        KEY
    }

    private record Leased(String body, int queueId, long offset, String popTime) {}

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        nameServer = new TestNameServer();
        nameServers = nameServer.address();
        brokers = TestGroup.found(root, 1, Map.of("namesrvAddr", nameServers));
        brokers.settled();
    }

    @AfterAll
    static void stop() {
        brokers.close();
        nameServer.close();
    }

    private Command request(int code) {
        return Command.request(code).with("consumerGroup", name).with("topic", name);
    }

    private static Command ask(WireClient process, Command request) throws Exception {
        return process.ask(brokers.address(0), request);
    }

    /** Creates a consumer group with 1 retry, and deals the messages "m0" and so on to 2 queues. */
    private void prepare(int messages) throws Exception {
        try (Admin admin = new Admin(nameServers, Duration.ofMinutes(1));
                WireClient producer = new WireClient()) {
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> admin.putTopic(TopicSpec.of(name, 2)));
            GroupSpec group = new GroupSpec(name, true, true, 1);
            admin.consumerGroups().put(order == Order.KEY ? group.withOrderPerKey(true) : group);
            for (int i = 0; i < messages; i++) {
                ok(ask(producer, send(name, i % 2, "m" + i, property(PropertyName.SHARDING_KEY, "key" + i))));
            }
        }
    }

    /** Pops each queue once. */
    private List<Leased> pop(WireClient process, long leaseMillis) throws Exception {
        List<Leased> leased = new ArrayList<>(pop(process, 0, leaseMillis));
        leased.addAll(pop(process, 1, leaseMillis));
        return leased;
    }

    private List<Leased> pop(WireClient process, int queue, long leaseMillis) throws Exception {
        Command answer = ask(
                process,
                request(RequestCode.POP_MESSAGE)
                        .with("queueId", queue)
                        .with("maxMsgNums", 32)
                        .with("invisibleTime", leaseMillis)
                        .with("order", Boolean.toString(order == Order.QUEUE)));
        List<Leased> leased = new ArrayList<>();
        if (answer.code() != ResponseCode.POLLING_TIMEOUT) {
            for (StoredMessage message : StoredMessage.decodeAll(ok(answer).body())) {
                leased.add(new Leased(
                        new String(message.body(1024), StandardCharsets.UTF_8),
                        queue,
                        message.queueOffset(),
                        answer.fields().required("popTime")));
            }
        }
        return leased;
    }

    private List<Leased> awaitPop(WireClient process, long leaseMillis) {
        return await().atMost(Duration.ofMinutes(1))
                .until(() -> pop(process, leaseMillis), leased -> !leased.isEmpty());
    }

    private Command about(int code, Leased message) {
        String receipt = message.offset() + " " + message.popTime() + " 0 0 0 " + brokers.name() + " "
                + message.queueId() + " " + message.offset();
        return request(code)
                .with("queueId", message.queueId())
                .with("offset", message.offset())
                .with("extraInfo", receipt);
    }

    private void changeTime(WireClient process, Leased message, long millis) throws Exception {
        ok(ask(process, about(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, message).with("invisibleTime", millis)));
    }

    /** Uses a process for each queue, because a second pop would show that the process has outlived its first leases. */
    private void crashWithAllMessages(int count) throws Exception {
        prepare(count);
        for (int queue = 0; queue < 2; queue++) {
            try (WireClient process = new WireClient()) {
                assertEquals(count / 2, pop(process, queue, 1).size());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void fatalMessage_sharesItsLastAttemptWithNoOtherLastAttempt(Order chosen) throws Exception {
        order = chosen;
        crashWithAllMessages(6);
        try (WireClient doomed = new WireClient()) {
            assertEquals(
                    List.of("m0"),
                    awaitPop(doomed, LONG_LEASE).stream().map(Leased::body).toList());
        }

        // In queue order, the rest of queue 0 waits until the lease of m0 ends.
        Set<String> left =
                new HashSet<>(order == Order.QUEUE ? Set.of("m1", "m3", "m5") : Set.of("m1", "m2", "m3", "m4", "m5"));
        try (WireClient next = new WireClient()) {
            while (!left.isEmpty()) {
                for (Leased message : awaitPop(next, LONG_LEASE)) {
                    assertTrue(left.remove(message.body()), message.body());
                    ok(ask(next, about(RequestCode.ACK_MESSAGE, message)));
                }
            }
        }
    }

    @Test
    void memberWithALastAttempt_getsOtherMessages_andTheNextLastAttemptAfterItsResult() throws Exception {
        crashWithAllMessages(6);
        try (WireClient process = new WireClient()) {
            Leased last = awaitPop(process, LONG_LEASE).get(0);
            changeTime(process, last, LONG_LEASE);
            ok(ask(process, send(name, 0, "new", "")));
            assertEquals(
                    List.of("new"),
                    pop(process, LONG_LEASE).stream().map(Leased::body).toList());

            changeTime(process, last, 2 * LONG_LEASE);
            assertEquals(1, pop(process, LONG_LEASE).size());
        }
    }

    @Test
    void lastAttemptsAfterReportedFailures_comeTogether_alsoForANewMember() throws Exception {
        prepare(6);
        try (WireClient buggy = new WireClient()) {
            for (Leased message : pop(buggy, LONG_LEASE)) {
                changeTime(buggy, message, 0);
            }
        }
        awaitHoldingAtOnce(6);
    }

    @Test
    void lastAttemptsAfterLeasesThatAMemberOutlived_comeTogether_alsoForANewMember() throws Exception {
        prepare(6);
        try (WireClient silent = new WireClient();
                WireClient other = new WireClient()) {
            assertEquals(3, pop(silent, 0, 1).size());
            await().until(() -> pop(other, 0, LONG_LEASE).size(), count -> count == 1);
            assertEquals(3, pop(silent, 1, LONG_LEASE).size());
        }
        awaitHoldingAtOnce(2);
    }

    @Test
    void isolatedAttemptThatIsGivenBack_staysIsolated() throws Exception {
        crashWithAllMessages(6);
        try (WireClient closing = new WireClient()) {
            Leased last = awaitPop(closing, LONG_LEASE).get(0);
            ok(ask(
                    closing,
                    about(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, last)
                            .with("invisibleTime", 0)
                            .with("suspend", "true")));
        }
        try (WireClient next = new WireClient()) {
            assertEquals(1, awaitPop(next, LONG_LEASE).size());
            assertEquals(List.of(), pop(next, LONG_LEASE));
        }
    }

    /** A new member gets so many messages without finishing any. */
    private void awaitHoldingAtOnce(int count) {
        List<Leased> held = new ArrayList<>();
        try (WireClient repaired = new WireClient()) {
            await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
                held.addAll(pop(repaired, LONG_LEASE));
                assertEquals(count, held.size());
            });
        }
    }

    private List<String> restartProblems() {
        return brokers.broker(0).status().conditions().stream()
                .filter(condition -> condition.kind().equals("consumer-crash-loop"))
                .map(NodeCondition::problem)
                .toList();
    }

    private PushConsumer startConsumer(ConcurrentListener listener) {
        return PushConsumer.builder(name)
                .nameServers(nameServers)
                .startPosition(StartPosition.first())
                .closeTimeout(Duration.ofMillis(1))
                .subscribe(name, "*")
                .start(listener);
    }

    @Test
    void pullingConsumerThatNeverGetsPastAMessage_isNamedWithItsQueue_untilItDoes() throws Exception {
        prepare(1);
        CountDownLatch testEnds = new CountDownLatch(1);
        try {
            for (int life = 0; life < 4; life++) {
                assertEquals(List.of(), restartProblems());
                CountDownLatch called = new CountDownLatch(1);
                try (var consumer = startConsumer(messages -> {
                    called.countDown();
                    testEnds.await();
                    return ConcurrentListener.Result.SUCCESS;
                })) {
                    assertTrue(called.await(1, TimeUnit.MINUTES));
                }
            }
            String problem = await().atMost(Duration.ofSeconds(20))
                    .until(this::restartProblems, found -> !found.isEmpty())
                    .get(0);
            assertTrue(problem.contains("queue 0 of topic " + name + " from offset 0"), problem);

            try (var repaired = startConsumer(messages -> ConcurrentListener.Result.SUCCESS)) {
                await().atMost(Duration.ofMinutes(1)).until(this::restartProblems, List::isEmpty);
            }
        } finally {
            testEnds.countDown();
        }
    }
}
