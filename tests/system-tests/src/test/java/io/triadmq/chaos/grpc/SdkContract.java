package io.triadmq.chaos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.grpc.SdkFixture.Scene;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMember;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.jdbc.JdbcUrl;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Uses each feature with each SDK of a subclass, on broker groups of three nodes with access control. Every test has its own
 * topic and consumer group. The SDKs have their default settings, except for a longer request timeout.
 *
 * <p>Each SDK has a driver in {@code chaos-tests/clients}, and all drivers take the same commands. {@code .ci/sdks
 * build} builds them. The Python SDK connects a UDP socket to a public address to learn its own. So the tests run it in
 * a network namespace that reaches only their brokers, which needs root.
 */
@Tag("interop")
@Execution(ExecutionMode.CONCURRENT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SdkContract {
    static final String NODES = "the nodes of SdkContract";

    /** A remoting consumer has its own retry limit. The gRPC SDKs take their consumer group's. */
    private static final Fields POISON_WITH_ONE_RETRY =
            Fields.of("failTag", "poison").with("retries", 1);

    private final int brokerGroups;
    private final List<Sdk> sdks;

    SdkFixture fixture;
    LocalCluster cluster;
    Operator operator;
    private Admin admin;

    /** A test with a row on the compatibility page. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @MethodSource("sdksWithTheFeature")
    @Execution(ExecutionMode.CONCURRENT)
    @ResourceLock(value = NODES, mode = ResourceAccessMode.READ)
    @interface Feature {
        String value();

        /** The SDKs that do not run the test. */
        Sdk[] lacking() default {};

        /** Their cell on the page. */
        String reason() default "no API";
    }

    SdkContract(int brokerGroups, Sdk... sdks) {
        this.brokerGroups = brokerGroups;
        this.sdks = List.of(sdks);
    }

    Stream<Sdk> sdksWithTheFeature(TestInfo test) {
        List<Sdk> lacking = List.of(
                test.getTestMethod().orElseThrow().getAnnotation(Feature.class).lacking());
        return sdks.stream().filter(sdk -> !lacking.contains(sdk));
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        fixture = new SdkFixture(directory);
        fixture.start(brokerGroups);
        cluster = fixture.cluster();
        admin = fixture.admin();
        operator = fixture.operator();
    }

    @AfterAll
    void stop() {
        fixture.close();
    }

    @Feature("send: normal, with id, tag, keys and properties")
    void normalMessage_arrivesUnchanged(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        Fields sent =
                scene.message("grüße").with("tag", "paid").with("keys", "k1 k2").with("p.region", "süd");

        String id = scene.producer().send(sent).id();

        Fields got = scene.simple(Fields.NONE).receive(1).get(0);
        assertEquals(id, got.id());
        assertEquals(1, got.attempt());
        sent.values().forEach((name, value) -> assertEquals(value, got.get(name), name));
        assertEquals(
                List.of("p.region"),
                got.values().keySet().stream()
                        .filter(name -> name.startsWith("p."))
                        .toList());
    }

    /** An inbox relies on this id. */
    @Feature("send: an outbox row, with its message id")
    void outboxRow_arrivesWithItsMessageId(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        JdbcUrl database = new JdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
        try (Connection connection = database.getConnection();
                JdbcProducer relay = JdbcProducer.builder("shop", database)
                        .outbox(true)
                        .nameServers(cluster.nameServerAddresses())
                        .credentials(SdkFixture.USER)
                        .build()) {
            connection.setAutoCommit(false);
            String insert =
                    "INSERT INTO triad_outbox (producer_group, topic, body, message_id) VALUES ('shop', ?, X'2a', ";
            Statements.update(connection, insert + "DEFAULT)", scene.name);
            String generated = Statements.text(connection, "SELECT message_id FROM triad_outbox");
            Statements.update(connection, insert + "'order-17:Paid.v_1')", scene.name);
            connection.commit();
            Operator.await("the relay", () -> relay.countOutboxRows() == 0);

            assertEquals(
                    List.of(generated, "order-17:Paid.v_1"),
                    scene.simple(Fields.NONE).receive(2).stream()
                            .map(Fields::id)
                            .sorted()
                            .toList());
        }
    }

    @Feature("send: a body of 4 MB")
    void largeBody_arrivesUnchanged(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        byte[] body = new byte[4_000_000];
        new Random(1).nextBytes(body);

        scene.producer().send(Fields.message(scene.name, body));

        assertArrayEquals(body, scene.simple(Fields.NONE).receive(1).get(0).body());
    }

    @Feature("send: FIFO, consumed in order")
    void fifoMessages_keepTheOrderOfTheirGroup(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "FIFO");
        operator.createGroup(scene.name, true, 16);
        SdkClient producer = scene.producer();
        List<String> numbers =
                IntStream.range(0, 10).mapToObj(Integer::toString).toList();
        List<String> groups = List.of("order-1", "order-2", "order-3");
        for (String number : numbers) {
            for (String group : groups) {
                producer.send(scene.message(number).with("messageGroup", group));
            }
        }

        List<Fields> got = scene.push(Fields.NONE).next(numbers.size() * groups.size());

        for (String group : groups) {
            assertEquals(
                    numbers,
                    got.stream()
                            .filter(message -> message.get("messageGroup").equals(group))
                            .map(Fields::text)
                            .toList());
        }
    }

    @Feature("send: delayed")
    void delayedMessage_isNotEarly(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "DELAY");
        SdkClient producer = scene.producer();
        SdkClient consumer = scene.simple(Fields.NONE);
        long due = sdk.deliveryTime(2000);

        producer.send(scene.message("later").with("deliverAt", due));

        Fields got = consumer.receive(1).get(0);
        assertTrue(System.currentTimeMillis() >= due);
        assertEquals(Long.toString(due), got.get("deliverAt"));
    }

    @Feature(
            value = "send: recall of a delayed message",
            lacking = {Sdk.RUST, Sdk.GO_REMOTING})
    void recalledMessage_isNotDelivered(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "DELAY");
        SdkClient producer = scene.producer();
        SdkClient consumer = scene.simple(Fields.NONE);
        // A slow machine may miss the time for the recall; then a longer delay is tried.
        for (long delay = 3000; ; delay *= 3) {
            long due = sdk.deliveryTime(delay);
            Fields receipt = producer.send(scene.message("recalled " + delay).with("deliverAt", due));
            try {
                Fields recall = Fields.of("topic", scene.name).with("handle", receipt.get("handle"));
                assertEquals(receipt.id(), producer.call("recall", recall).id());
            } catch (SdkException e) {
                assertTrue(System.currentTimeMillis() > due - 1000, e::toString);
                consumer.receive(1);
                continue;
            }
            producer.send(scene.message("kept").with("deliverAt", due + 1000));

            assertEquals(List.of("kept"), texts(consumer.receive(1)));
            assertEquals(List.of(), consumer.receiveOnce(1));
            return;
        }
    }

    @Feature(
            value = "send: priorities",
            lacking = {Sdk.RUST, Sdk.GO_REMOTING})
    void higherPriority_isReceivedFirst(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "PRIORITY");
        SdkClient producer = scene.producer();
        for (int priority : new int[] {1, 0, 3, 2}) {
            producer.send(scene.message("priority " + priority)
                    .with("priority", priority)
                    .with("async", priority > 1));
        }

        SdkClient consumer = scene.simple(Fields.NONE);
        for (int priority = 3; priority >= 0; priority--) {
            assertEquals(List.of("priority " + priority), texts(consumer.receive(1)));
        }
    }

    @Feature("send: transactions, with commit and rollback")
    void transaction_isDeliveredOnlyIfCommitted(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "TRANSACTION");
        SdkClient producer = scene.start("producer", Fields.of("check", "UNKNOWN"));

        producer.send(scene.message("rolled back").with("end", "rollback"));
        String id =
                producer.send(scene.message("committed").with("end", "commit")).id();

        SdkClient consumer = scene.simple(Fields.NONE);
        assertEquals(id, consumer.receive(1).get(0).id());
        assertEquals(List.of(), consumer.receiveOnce(1));
    }

    @Feature("send: transactions, resolved by a check")
    void openTransaction_isResolvedByTheChecker(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "TRANSACTION");
        SdkClient producer = scene.start("producer", Fields.of("check", "COMMIT"));

        String id = producer.send(scene.message("open").with("p.order", "7").with("end", "none"))
                .id();

        Fields checked = producer.next(1).get(0);
        assertEquals(
                List.of(id, scene.name, "open", "7"),
                List.of(checked.id(), checked.get("topic"), checked.text(), checked.get("p.order")));
        assertEquals(id, scene.simple(Fields.NONE).receive(1).get(0).id());
    }

    @Feature("SimpleConsumer (remoting: PullConsumer): receive and acknowledge")
    void simpleConsumer_emptiesEveryBrokerGroup(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        SdkClient producer = scene.producer();
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            ids.add(producer.send(scene.message("m" + i)).id());
        }

        SdkClient consumer = scene.simple(Fields.NONE);
        List<Fields> got = consumer.receive(ids.size());

        assertEquals(
                ids.stream().sorted().toList(),
                got.stream().map(Fields::id).sorted().toList());
        assertEquals(
                brokerGroups,
                admin.progress(scene.name, scene.name).stream()
                        .filter(queue -> queue.lag() > 0)
                        .map(queue -> queue.queue().brokerName())
                        .distinct()
                        .count());
        for (Fields message : got) {
            consumer.ack(message);
        }
        scene.awaitNoBacklog();
    }

    @Feature(
            value = "SimpleConsumer: receive, change the invisible time, acknowledge",
            lacking = {Sdk.RUST, Sdk.GO_REMOTING})
    void simpleConsumer_getsAMessageAgainUntilItAcknowledges(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        String id = scene.producer().send(scene.message("again")).id();
        SdkClient consumer = scene.simple(Fields.NONE);
        consumer.receive(1);

        consumer.call("hide", Fields.of("id", id).with("invisibleMillis", 1000));

        Fields again = consumer.receive(1).get(0);
        assertEquals(List.of(id, 2, scene.name), List.of(again.id(), again.attempt(), again.get("topic")));
        consumer.call("hide", Fields.of("id", id).with("invisibleMillis", 600_000));
        consumer.ack(again);
        scene.awaitNoBacklog();
    }

    @Feature(value = "PushConsumer: consume and acknowledge", lacking = Sdk.RUST)
    void pushConsumer_acknowledgesWhatItConsumed(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        SdkClient consumer = scene.push(Fields.NONE);
        SdkClient producer = scene.producer();
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            ids.add(producer.send(scene.message("m" + i)).id());
        }

        assertEquals(
                ids.stream().sorted().toList(),
                consumer.next(ids.size()).stream().map(Fields::id).sorted().toList());
        scene.awaitNoBacklog();
        List<GroupMember> members = admin.consumerGroups().members(scene.name);
        assertEquals(1, members.size(), members::toString);
    }

    @Feature(value = "PushConsumer: retries and dead letters", lacking = Sdk.RUST)
    void failingMessage_becomesADeadLetter(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        operator.createGroup(scene.name, false, 1);
        String id = scene.producer()
                .send(scene.message("bad").with("tag", "poison"))
                .id();

        SdkClient consumer = scene.push(POISON_WITH_ONE_RETRY);

        assertEquals(
                List.of(1, 2), consumer.next(2).stream().map(Fields::attempt).toList());
        scene.awaitDeadLetter(id);
        assertEquals(List.of(), consumer.drain());
    }

    @Feature(value = "PushConsumer: retries and dead letters, FIFO", lacking = Sdk.RUST)
    void failingFifoMessage_blocksItsGroupUntilItIsADeadLetter(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "FIFO");
        operator.createGroup(scene.name, true, 1);
        SdkClient producer = scene.producer();
        String id = producer.send(scene.message("bad").with("tag", "poison").with("messageGroup", "g"))
                .id();
        producer.send(scene.message("good").with("messageGroup", "g"));

        SdkClient consumer = scene.push(POISON_WITH_ONE_RETRY);

        // Go's orderly consumer retries once more than its limit.
        List<String> expected =
                sdk == Sdk.GO_REMOTING ? List.of("bad", "bad", "bad", "good") : List.of("bad", "bad", "good");
        assertEquals(expected, texts(consumer.next(expected.size())));
        scene.awaitDeadLetter(id);
    }

    @Feature(
            value = "PushConsumer: order per key",
            lacking = {Sdk.RUST, Sdk.GO_REMOTING})
    void failingMessageGroup_blocksNoOther_withOrderPerKey(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "FIFO");
        fixture.admin().consumerGroups().put(GroupSpec.of(scene.name).withOrderPerKey(true));
        SdkClient producer = scene.producer();
        // "Aa" and "BB" have the same hash code, and so the same queue.
        producer.send(scene.message("bad").with("tag", "poison").with("messageGroup", "Aa"));
        producer.send(scene.message("blocked").with("messageGroup", "Aa"));
        List<String> numbers = List.of("1", "2", "3");
        for (String number : numbers) {
            producer.send(scene.message(number).with("messageGroup", "BB"));
        }

        SdkClient consumer = scene.push(Fields.of("failTag", "poison"));

        List<String> got = new ArrayList<>();
        while (got.size() < numbers.size()) {
            got.addAll(texts(consumer.next(1)));
            got.remove("bad");
        }
        assertEquals(numbers, got);
    }

    @Feature("filters: tags")
    void tagFilter_comparesTheText(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        SdkClient producer = scene.producer();
        // "Aa" and "BB" have the same hash code.
        for (String tag : List.of("BB", "Aa", "other", "paid")) {
            producer.send(scene.message(tag).with("tag", tag));
        }

        SdkClient consumer = scene.simple(Fields.of("tags", "Aa || paid"));

        assertEquals(
                List.of("Aa", "paid"),
                texts(consumer.receive(2)).stream().sorted().toList());
        assertEquals(List.of(), consumer.receiveOnce(1));
    }

    @Feature("filters: SQL92")
    void sqlFilter_selectsByProperties(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        SdkClient producer = scene.producer();
        for (String amount : List.of("5", "500", "50")) {
            producer.send(scene.message(amount).with("p.amount", amount));
        }

        SdkClient consumer = scene.simple(Fields.of("sql", "amount > 100"));

        assertEquals(List.of("500"), texts(consumer.receive(1)));
        assertEquals(List.of(), consumer.receiveOnce(1));
        SdkClient push = scene.push(Fields.of("sql", "amount < 10").with("group", fixture.newName()));
        assertEquals(List.of("5"), texts(push.next(1)));
    }

    @Feature("across protocols: read by TriadMQ's Java client")
    void message_reachesARemotingConsumer(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        String text = "grüße ".repeat(2000);
        String id = scene.producer()
                .send(scene.message(text)
                        .with("tag", "paid")
                        .with("keys", "k1 k2")
                        .with("p.region", "süd"))
                .id();

        CompletableFuture<ReceivedMessage> first = new CompletableFuture<>();
        try (PushConsumer consumer = PushConsumer.builder(scene.name)
                .nameServers(cluster.nameServerAddresses())
                .credentials(SdkFixture.USER)
                .subscribe(scene.name, "paid")
                .startPosition(StartPosition.first())
                .startConcurrent(messages -> {
                    first.complete(messages.get(0));
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            ReceivedMessage got = first.get(SdkDriver.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertEquals(
                    List.of(id, text, List.of("k1", "k2"), "süd"),
                    List.of(
                            got.msgId(),
                            new String(got.body(), UTF_8),
                            got.keyList().stream().sorted().toList(),
                            got.property("region")));
        }
    }

    @Feature("across protocols: sent and compressed by TriadMQ's Java client")
    void compressedRemotingMessage_arrivesExpanded(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        String text = "grüße ".repeat(2000);
        String id;
        try (Producer producer = Producer.builder(scene.name)
                .nameServers(cluster.nameServerAddresses())
                .credentials(SdkFixture.USER)
                .sendTimeout(SdkDriver.TIMEOUT)
                .build()) {
            id = producer.send(new Message(scene.name, "paid", "k1 k2", text.getBytes(UTF_8))
                            .putUserProperty("region", "süd"))
                    .msgId();
        }
        assertTrue(admin.messages().byId(id, scene.name).orElseThrow().isCompressed());

        Fields got = scene.simple(Fields.NONE).receive(1).get(0);

        assertEquals(
                List.of(id, text, "paid", "k1 k2", "süd"),
                List.of(got.id(), got.text(), got.get("tag"), got.get("keys"), got.get("p.region")));
    }

    @Feature("credentials: a wrong password and a missing right are refused")
    void clientWithoutTheRight_isRefused(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        String forbidden = "Payroll" + sdk;
        operator.createTopic(forbidden, 1, Map.of());

        String expected = switch (sdk) {
            case JAVA, NODE -> "Unauthorized";
            case GO, RUST -> "UNAUTHORIZED";
            case PYTHON -> "failed to fetch topic";
            case GO_REMOTING -> "CODE: 16";
        };
        for (Fields wrong : List.of(Fields.of("password", "wrong"), Fields.of("topic", forbidden))) {
            String error = assertThrows(SdkException.class, () -> {
                        SdkClient producer = scene.start("producer", wrong);
                        // These two start without a broker's consent.
                        if (sdk == Sdk.PYTHON || sdk == Sdk.GO_REMOTING) {
                            producer.send(scene.message("refused").with(wrong));
                        }
                    })
                    .getMessage();
            assertTrue(error.contains(expected), error);
        }
    }

    /** The other tests use TLS in Java and Go, where it is the default. Node does not trust the broker's own certificate. */
    @Feature(value = "transport: without TLS", lacking = Sdk.GO, reason = "not run")
    void plainConnection_isServedOnTheSamePort(Sdk sdk) throws Exception {
        Scene scene = fixture.scene(sdk, "NORMAL");
        Fields plain = Fields.of("tls", false);

        String id = scene.start("producer", plain).send(scene.message("plain")).id();

        assertEquals(id, scene.simple(plain).receive(1).get(0).id());
    }

    private static List<String> texts(List<Fields> messages) {
        return messages.stream().map(Fields::text).toList();
    }
}
