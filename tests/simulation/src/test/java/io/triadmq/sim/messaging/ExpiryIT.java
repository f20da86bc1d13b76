package io.triadmq.sim.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.Tracing;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.consume.dedup.MemoryDedupStore;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.kernel.Network;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages with a time to live, from the send to {@code triad explain}. */
final class ExpiryIT extends MessagingFixture {
    private static final Duration LIFE = Duration.ofSeconds(30);
    private static final Duration DAY = Duration.ofDays(1);

    enum Style {
        CONCURRENT,
        ORDERLY,
        BY_KEY,
        SHARED
    }

    private final List<String> calls = new ArrayList<>();
    private final List<String> dropped = new ArrayList<>();

    @Test
    void ownTimeToLive_replacesTheTopics_andBothSurviveARestart() {
        withTopic(1, () -> {
            send(new Message("Offers", bytes("before the attribute")));
            assertContains(succeed("triad topic create Offers --ttl 30s"), "time to live 30s");
            assertContains(succeed("triad topic show Offers"), "30s");
            try (Producer producer = producer()) {
                producer.send(List.of(
                        new Message("Offers", bytes("topic's")),
                        offer("short", Duration.ofSeconds(5)),
                        offer("long", DAY)));
            }
            assertEquals(List.of("before the attribute", "topic's", "short", "long"), pull());
            sim.sleep(Duration.ofSeconds(6));
            assertEquals(List.of("before the attribute", "topic's", "long"), pull());

            brokers.stop();
            sim.sleep(LIFE);
            brokers.start();
            awaitLeader();
            assertEquals(List.of("before the attribute", "long"), pull());
        });
    }

    @Test
    void delayedAndTransactionalMessages_liveFromWhenTheyAreDeliverable() {
        withTopic(1, () -> {
            send(offer("delayed", LIFE).withDelay(Duration.ofSeconds(50)));
            try (TransactionProducer payers = TransactionProducer.builder("payers")
                    .nameServers(cluster.addresses())
                    .check((half, id) -> Resolution.UNKNOWN)
                    .build()) {
                payers.send(offer("committed", LIFE), (half, id) -> {
                    sim.sleep(Duration.ofSeconds(40));
                    return Resolution.COMMIT;
                });
            }
            sim.sleep(Duration.ofSeconds(25));
            assertEquals(List.of("committed", "delayed"), pull());
            sim.sleep(Duration.ofSeconds(10));
            assertEquals(List.of("delayed"), pull());
            sim.sleep(Duration.ofSeconds(10));
            assertEquals(List.of(), pull());
        });
    }

    @ParameterizedTest
    @EnumSource(Style.class)
    void unreadMessage_isExplainedAsExpired_beforeAndAfterItIsPassed(Style style) {
        withTopic(3, () -> {
            send(offer("first", DAY));
            try (var consumer = consume(style, message -> true)) {
                explains("first", "drivers: committed; no failure");
            }
            send(offer("stale", LIFE), offer("live", DAY));
            sim.sleep(LIFE);
            explains("stale", "drivers: expired at");
            try (var consumer = consume(style, message -> true)) {
                explains("live", "drivers: committed; no failure");
            }
            assertEquals(List.of("first", "live"), calls);
            explains("stale", "drivers: expired at");
            assertFalse(output().contains("may have"), output());
            crashLeader();
            explains("stale", "drivers: expired at");
        });
    }

    @Test
    void messageThatWasHandledInTime_isNeverExplainedAsExpired() {
        withTopic(1, () -> {
            send(offer("handled", LIFE));
            try (var consumer = consume(Style.CONCURRENT, message -> true)) {
                explains("handled", "drivers: committed; no failure");
            }
            sim.sleep(LIFE);
            explains("handled", "drivers: committed; ");
            assertContains(output(), "unless it expired");
        });
    }

    @ParameterizedTest
    @EnumSource(Style.class)
    void failingMessage_keepsItsDeadline_andIsNoDeadLetter(Style style) {
        withTopic(1, () -> {
            send(offer("bad", LIFE));
            try (var consumer = consume(style, message -> !text(message).equals("bad"))) {
                sim.sleep(LIFE);
                assertEquals(List.of("bad", "bad"), calls);
                send(offer("next", DAY));
                sim.sleep(Duration.ofMinutes(7));
                assertEquals(List.of("bad", "bad", "next"), calls);
                assertEquals(0, exitCode("triad status"), this::output);
                explains(
                        "bad",
                        style == Style.CONCURRENT || style == Style.SHARED
                                ? "drivers: expired at"
                                : "unless it expired");
                assertFalse(succeed("triad dlq list drivers").contains("bad"), this::output);
            }
        });
    }

    @ParameterizedTest
    @EnumSource(Style.class)
    void messageThatExpiresInTheBuffer_reachesNoListener(Style style) {
        withTopic(1, () -> {
            AtomicLong reported = reportedDrops();
            send(offer("slow", DAY), offer("stale", Duration.ofSeconds(5)), offer("live", LIFE));
            try (var consumer = consume(style, message -> {
                sim.sleep(Duration.ofSeconds(8));
                return true;
            })) {
                until("two calls", () -> calls.size() >= 2);
                sim.sleep(LIFE.multipliedBy(2)); // The next long poll carries the report.
                assertEquals(1, reported.get());
                assertContains(String.join("\n", sim.trace().lines()), "drivers has dropped 1 message(s)");
            }
            assertEquals(List.of("slow", "live"), calls);
            assertEquals(List.of("stale"), dropped);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {-8, 8})
    void consumerWithAWrongClock_pollsNothingLate_andDropsNothingEarly(int hours) {
        withTopic(1, () -> {
            sim.setClockOffset("127.1.7.9", Duration.ofHours(hours));
            SimProcess process = sim.newProcess("skewed", "127.1.7.9");
            PullConsumer consumer = process.call(() -> PullConsumer.builder("drivers")
                    .nameServers(cluster.addresses())
                    .build());
            process.run(() -> consumer.assign(consumer.queues("Offers")));
            sim.sleep(Duration.ofSeconds(10)); // The broker holds the pull, which is no time in transit.
            try (Producer producer = producer()) {
                producer.send(List.of(offer("stale", Duration.ofSeconds(2)), offer("live", Duration.ofSeconds(4))));
            }
            sim.sleep(Duration.ofSeconds(3));
            assertEquals(
                    List.of("live"),
                    process.call(() -> consumer.poll(Duration.ZERO)).stream()
                            .map(ExpiryIT::text)
                            .toList());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expiredMessage_holdsABarrier_onlyIfTheConsumerHasReceivedIt(boolean received) {
        withTopic(1, () -> {
            try (RawClient raw = new RawClient()) {
                RawClient.ok(raw.ask(
                        leader(),
                        Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                                .with("consumerGroup", "drivers")
                                .with("topic", "Offers")
                                .with("queueId", 0)
                                .with("commitOffset", 0)));
                send(offer("stale", LIFE));
                sim.sleep(received ? Duration.ZERO : LIFE);
                assertEquals(received ? List.of("stale") : List.of(), pullAt(raw, leader(), 0));
                succeed("triad topic expand Offers -q 2 --keep-order --settle 0");
                raw.sendOk(leader(), "Offers", 0, "newer");

                long start = sim.nanos();
                while (pullAt(raw, leader(), 1).isEmpty()
                        && sim.nanos() - start < Duration.ofMinutes(20).toNanos()) {
                    sim.sleep(Duration.ofSeconds(2));
                }
                assertEquals(
                        received ? 15 : 0, Duration.ofNanos(sim.nanos() - start).toMinutes());
            }
        });
    }

    @Test
    void nodeWithoutTheTimeAndALeader_stopsBeforeTheFirstDeadline() {
        withTopic(3, () -> {
            send(new Message("Offers", bytes("lasting")), offer("stale", LIFE), offer("live", DAY));
            sim.sleep(Duration.ofSeconds(5));
            brokers.stop();
            sim.sleep(LIFE);
            Node alone = brokers.nodes.getFirst();
            sim.reboot(alone.host); // After a mere restart, the node would still know the time.
            alone.start();

            try (RawClient raw = new RawClient()) {
                until(
                        "the node to serve",
                        () -> !pullAt(raw, alone.address(), 0).isEmpty());
                assertEquals(List.of("lasting"), pullAt(raw, alone.address(), 0));
                Command held = raw.ask(alone.address(), RawClient.pull("drivers", "Offers", 0, 1, 1_000));
                assertEquals(ResponseCode.PULL_NOT_FOUND, held.code());
                assertEquals(1, held.fields().longOr("nextBeginOffset", -1));

                brokers.nodes.stream().filter(node -> !node.runs()).forEach(Node::start);
                awaitLeader();
                until("the live message", () -> pullAt(raw, alone.address(), 1).equals(List.of("live")));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messageThatExpiresDuringEarlierEffects_hasNoEffect_andIsCounted(boolean orderly) {
        withTopic(1, () -> {
            send(offer("slow", DAY), offer("stale", Duration.ofSeconds(5)), offer("live", LIFE));
            AtomicLong reported = reportedDrops();
            var once = OnceListener.byMessageId(new MemoryDedupStore(10), (message, _) -> {
                calls.add(text(message));
                sim.sleep(Duration.ofSeconds(8));
            });
            PushConsumerBuilder push = PushConsumer.builder("drivers")
                    .nameServers(cluster.addresses())
                    .subscribe("Offers", "*")
                    .startPosition(StartPosition.first())
                    .batchMessages(3)
                    .tracing(new Drops());
            try (var _ = orderly ? push.startOrderly(once.orderly()) : push.startConcurrent(once)) {
                sim.sleep(LIFE.multipliedBy(2));
                assertEquals(1, reported.get());
            }
            assertEquals(List.of("slow", "live"), calls);
            assertEquals(List.of("stale"), dropped);
        });
    }

    @Test
    void expiredMessage_isNoBacklog_andToolsStillShowIt() {
        withTopic(1, () -> {
            String sent = succeed("triad message send Offers stale --ttl 30s").strip();
            sim.sleep(LIFE);
            succeed("triad message send Offers live --ttl 1h");

            try (Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                List<String> shown = new ArrayList<>();
                admin.messages().browse("Offers", 0, message -> shown.add(text(message)));
                assertEquals(List.of("stale", "live"), shown);
            }
            assertEquals(Map.of("Offers", 1L), backlog());
            assertContains(
                    succeed("triad message show " + sent.substring(sent.lastIndexOf(' ') + 1)), "time to live ends");
            awaitOutput("triad topic create Copies --queues 1", 0, "Copies");
            succeed("triad topic copy Offers Copies");
            assertEquals(List.of("live"), pull("Copies"));
        });
    }

    @Test
    void messageThatIsStoredExpired_cannotHaveBeenFetched() {
        withTopic(3, () -> {
            send(offer("first", DAY));
            try (var consumer = consume(Style.CONCURRENT, message -> true)) {
                explains("first", "drivers: committed; no failure");
            }
            send(offer("stale", Duration.ofMillis(1))); // An outbox row without time left gets the same deadline.
            crashLeader();
            explains("stale", "drivers: expired at");
            assertFalse(output().contains("may have"), output());
        });
    }

    @Test
    void stoppedConsumerGroup_showsItsCommittedOffset_andWhatHasExpiredUnread() {
        withTopic(1, () -> {
            send(offer("handled", LIFE));
            try (var consumer = consume(Style.CONCURRENT, message -> true)) {
                explains("handled", "drivers: committed; no failure");
            }
            try (Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                QueueProgress stopped = admin.progress("drivers", "Offers").getFirst();
                sim.sleep(LIFE);
                send(offer("stale", LIFE), offer("also stale", LIFE));
                sim.sleep(LIFE);
                send(offer("live", DAY));
                sim.sleep(Duration.ofSeconds(2));

                QueueProgress now = admin.progress("drivers", "Offers").getFirst();
                assertEquals(1, now.savedOffset());
                assertEquals(stopped.lastConsumedMillis(), now.lastConsumedMillis());
                assertEquals(1, now.lag());
                assertEquals(2, now.lagTime().orElseThrow().toSeconds());
            }
            assertContains(succeed("triad group show drivers"), "2 message(s) have expired unread");
        });
    }

    @Test
    void valueThatIsNoDuration_getsOneClearError_andStoresNothing() {
        withTopic(1, () -> {
            assertPrints("triad message send Offers x --ttl 30", 2, "expected a duration from 1ms to 365d");
            assertNotEquals(0, exitCode("triad topic create Offers --ttl soon"));
            assertContains(output(), "a duration from 1ms to 365d");
            try (Producer producer = producer()) {
                List<Message> batch =
                        List.of(offer("good", LIFE), offer("bad", LIFE).putUserProperty("TRIAD_TTL", "30"));
                assertContains(
                        assertThrows(SendRefusedException.class, () -> producer.send(batch))
                                .toString(),
                        "TRIAD_TTL is '30'");
            }
            assertEquals(List.of(), pull());
        });
    }

    private void withTopic(int nodes, SimProcess.Action script) {
        simulate(1, () -> {
            start(nodes);
            awaitOutput("triad topic create Offers --queues 1", 0, "Offers");
            succeed("triad group create drivers --retries 2");
            script.run();
        });
    }

    /** Sums up the drops that consumers report to the broker from now on. */
    private AtomicLong reportedDrops() {
        AtomicLong sum = new AtomicLong();
        sim.network().observeWith(new Network.ResponseObserver() {
            @Override
            public void sent(Command request, Command response) {
                sum.addAndGet(request.fields().longOr(PullField.EXPIRED_IN_CONSUMER, 0));
            }
        });
        return sum;
    }

    private Map<String, Long> backlog() {
        try (Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
            admin.setOffsets("drivers", Map.of(new MessageQueue("Offers", BROKER_GROUP, 0), 0L));
            return admin.progress("drivers", "Offers").stream()
                    .collect(Collectors.toMap(each -> each.queue().topic(), QueueProgress::lag));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String text(ReceivedMessage message) {
        return new String(message.body(), UTF_8);
    }

    private static Message offer(String name, Duration life) {
        return new Message("Offers", bytes(name))
                .withKeys(List.of(name.replace(' ', '-')))
                .withTimeToLive(life);
    }

    private Producer producer() {
        return Producer.builder("dispatch").nameServers(cluster.addresses()).build();
    }

    private void send(Message... messages) {
        try (Producer producer = producer()) {
            List.of(messages).forEach(producer::send);
        }
    }

    private List<String> pull() {
        return pull("Offers");
    }

    /** What RocketMQ's client would get. */
    private List<String> pull(String topic) {
        try (RawClient raw = new RawClient()) {
            return RawClient.bodies(raw.ask(leader(), RawClient.pull("stock", topic, 0, 0, 0)));
        }
    }

    private static List<String> pullAt(RawClient raw, String node, long offset) {
        return RawClient.bodies(raw.ask(node, RawClient.pull("drivers", "Offers", 0, offset, 0)));
    }

    /** The consumer has one thread, and retries after 20 s. */
    private AutoCloseable consume(Style style, Predicate<ReceivedMessage> listener) {
        Duration pause = Duration.ofSeconds(20);
        Predicate<ReceivedMessage> call = message -> calls.add(text(message)) && listener.test(message);
        if (style == Style.SHARED) {
            return SharedConsumer.builder("drivers")
                    .nameServers(cluster.addresses())
                    .subscribe("Offers", "*")
                    .startPosition(StartPosition.first())
                    .threads(1)
                    .tracing(new Drops())
                    .start(message ->
                            call.test(message) ? SharedListener.Result.SUCCESS : SharedListener.Result.later(pause));
        }
        PushConsumerBuilder push = PushConsumer.builder("drivers")
                .nameServers(cluster.addresses())
                .subscribe("Offers", "*")
                .startPosition(StartPosition.first())
                .threads(1)
                .tracing(new Drops());
        return style == Style.CONCURRENT
                ? push.startConcurrent(one -> call.test(one.get(0))
                        ? ConcurrentListener.Result.SUCCESS
                        : ConcurrentListener.Result.retryLater(pause))
                : (style == Style.BY_KEY ? push.keysInParallel() : push)
                        .startOrderly(one -> call.test(one.get(0))
                                ? OrderlyListener.Result.SUCCESS
                                : OrderlyListener.Result.suspend(pause));
    }

    private void explains(String key, String text) throws Exception {
        awaitOutput("triad explain " + key, 0, text);
    }

    private final class Drops implements Tracing {
        @Override
        public Sending sending(Send send, BiConsumer<String, String> properties) {
            return (stored, failure) -> {};
        }

        @Override
        public Consuming consuming(Consumption consumption) {
            return consumed -> {};
        }

        @Override
        public void expired(String group, ReceivedMessage message) {
            dropped.add(text(message));
        }
    }
}
