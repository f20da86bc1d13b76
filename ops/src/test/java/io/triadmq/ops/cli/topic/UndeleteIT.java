package io.triadmq.ops.cli.topic;

import static io.triadmq.ops.cli.InProcessGroups.LOCAL;
import static io.triadmq.ops.cli.InProcessGroups.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cli.InProcessGroups;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Deleted topics and consumer groups come back on two broker groups, one of which has three nodes. */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("try") // The consumers run while their blocks do.
final class UndeleteIT {
    private final RpcClient rpc =
            new NettyRpcClient(1, TIMEOUT, RequestRouter.builder().build(), address -> {});

    private InProcessGroups cluster;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        cluster = new InProcessGroups(root);
        cluster.add("a", List.of(LOCAL, LOCAL, LOCAL), Map.of());
        cluster.add("b", List.of(LOCAL), Map.of());
        admin = new Admin(cluster.nameServers(), TIMEOUT);
    }

    @BeforeEach
    void startAll() throws Exception {
        cluster.start("a");
        cluster.start("b");
        cluster.awaitRegistered("a", "b");
        cluster.until("one catalog", () -> {
            var copies = admin.catalog().status().values();
            return copies.size() == 2
                    && copies.stream().allMatch(Optional::isPresent)
                    && copies.stream()
                                    .map(copy -> copy.orElseThrow().digest())
                                    .distinct()
                                    .count()
                            == 1;
        });
    }

    @AfterAll
    void stop() {
        rpc.close();
        admin.close();
        cluster.close();
    }

    private Command ask(String group, Command request) {
        String node = admin.groups().stream()
                .filter(each -> each.brokerName().equals(group))
                .findFirst()
                .orElseThrow()
                .addresses()
                .get(0L);
        return rpc.invoke(Objects.requireNonNull(node), request, TIMEOUT).join();
    }

    /** Returns a load whose consumer group has consumed the first messages, and has a backlog. */
    private NumberedKeys create(String topic, String options) {
        cluster.ok("topic create " + topic + " " + options);
        NumberedKeys load = new NumberedKeys(cluster, topic);
        load.send(NumberedKeys.KEYS);
        return load;
    }

    private void consumeAll(NumberedKeys.Received received, String group, StartPosition start) throws Exception {
        try (PushConsumer unused = received.consume(group, start)) {
            received.awaitAllInOrder();
        }
    }

    private void refused(String line, String reason) {
        assertEquals(1, cluster.run(line), cluster::said);
        assertTrue(cluster.said().contains(reason), cluster::said);
    }

    private long stored(String topic) {
        return admin.content(topic).stream()
                .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                .sum();
    }

    @Test
    void topicWithBarriers_comesBackUnderAnotherNameAfterALeaderChange_inKeyOrder() throws Exception {
        try (NumberedKeys load = create("Orders", "-q 2 -g a --ordered")) {
            NumberedKeys.Received billing = load.new Received();
            consumeAll(billing, "billing", StartPosition.first());
            load.send(300);
            admin.layouts().change("Orders", Map.of("a", 3, "b", 2), Duration.ZERO);
            load.send(300);
            cluster.ok("topic delete Orders");
            cluster.ok("topic create Orders -q 1");
            cluster.killNode("a/" + cluster.leaderOf("a"));
            cluster.await("topic undelete Orders", 1, "there is another topic Orders");

            cluster.await(
                    "topic undelete Orders --as Old", ExitCode.OK, "undeleted topic Orders with 620 message(s) as Old");
            load.rename("Old");
            load.send(300);

            assertEquals("a:3;b:2", admin.route("Old").orElseThrow().orderTopicConf());
            consumeAll(billing, "billing", StartPosition.last());
            assertEquals(920, stored("Old"));
            assertEquals(0, stored("Orders"));
        }
    }

    @Test
    void undelete_isRefusedWhileABrokerGroupIsDown_andThenRestoresAllParts() throws Exception {
        try (NumberedKeys load = create("Halfway", "-q 2")) {
            load.send(200);
            // RocketMQ's tools delete in each broker group separately.
            List.of("a", "b")
                    .forEach(group -> ask(
                            group,
                            Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", "Halfway")));
            List<DeletedItem> items = admin.trash().list(DeletedItem.Kind.TOPIC, "Halfway");
            assertEquals(
                    List.of(List.of("a", "b")),
                    items.stream().map(DeletedItem::brokerGroups).toList());
            cluster.kill("b");
            cluster.await("topic undelete Halfway", 1, "broker group b had a part of it and does not answer");
            startAll();

            assertEquals(Map.of(), admin.catalog().placement("Halfway"));

            cluster.ok("topic undelete Halfway");
            load.send(200);
            consumeAll(load.new Received(), "late", StartPosition.first());
            refused("topic undelete Halfway", "has no topic Halfway");
        }
    }

    @Test
    void delayedAndHalfMessages_stayHiddenInTheTrash_andArriveUnderTheNewName() throws Exception {
        cluster.ok("topic create Pending -q 1 -g a");
        List<String> checked = new CopyOnWriteArrayList<>();
        try (Producer producer = Producer.builder("shop")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(TIMEOUT)
                        .build();
                TransactionProducer transactions = TransactionProducer.builder("payers")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(TIMEOUT)
                        .firstCheckAfter(Duration.ofSeconds(5))
                        .check((message, id) -> {
                            checked.add(message.topic());
                            return Resolution.COMMIT;
                        })
                        .build()) {
            Message message = new Message("Pending", new byte[1]).withKeys(List.of("k"));
            producer.send(message);
            transactions.send(message, (half, id) -> Resolution.UNKNOWN);
            producer.send(message.withDelay(Duration.ofSeconds(7)));
            admin.deleteTopic("Pending");
            cluster.ok("topic create Pending -q 1 -g a");
            cluster.until(
                    "the timer",
                    () -> admin.trash()
                                    .list(DeletedItem.Kind.TOPIC, "Pending")
                                    .get(0)
                                    .messages()
                            == 2);
            assertEquals(List.of(), checked);
            assertEquals(List.of(), byKey("Pending"));
            assertFalse(admin.transactions().anyPendingIn("Pending", List.of("a")));

            cluster.ok("topic undelete Pending --as Kept");

            cluster.until("the check", () -> stored("Kept") == 3);
            assertEquals(List.of("Kept"), checked);
            assertEquals(List.of("Kept", "Kept", "Kept"), byKey("Kept"));
            assertEquals(List.of(), byKey("Pending"));
        }
    }

    private List<String> byKey(String topic) {
        byte[] records = ask(
                        "a",
                        Command.request(RequestCode.QUERY_MESSAGE)
                                .with("topic", topic)
                                .with("key", "k")
                                .with("maxNum", 10)
                                .with("beginTimestamp", 0)
                                .with("endTimestamp", Long.MAX_VALUE))
                .body();
        List<String> topics = new ArrayList<>();
        for (int at = 0; records != null && at < records.length; at += MessageRecord.totalSize(records, at)) {
            topics.add(MessageRecord.topic(records, at));
        }
        return topics;
    }

    @Test
    void deletionsOfOneName_areListedChosenAndPurgedSeparately() throws Exception {
        for (String options : List.of("-q 1", "-q 1 -g a", "-q 1 -g b")) {
            create("Thrice", options).close();
            cluster.ok("topic delete Thrice");
        }
        List<DeletedItem> items = admin.trash().list(DeletedItem.Kind.TOPIC, "Thrice");
        assertEquals(
                List.of(List.of("a", "b"), List.of("a"), List.of("b")),
                items.stream().map(DeletedItem::brokerGroups).toList());
        cluster.await(
                "trash list -o json", ExitCode.OK, Long.toString(items.get(0).id()));

        refused("topic undelete Thrice --as TBW102", "TBW102 is reserved");
        refused("topic undelete Thrice --as no/slash", "no/slash");
        cluster.ok("topic undelete Thrice --dry-run");
        cluster.ok("topic undelete Thrice --id " + items.get(0).id());
        assertEquals(NumberedKeys.KEYS, stored("Thrice"));
        cluster.ok("topic purge Thrice");
        assertEquals(List.of(), admin.trash().list(DeletedItem.Kind.TOPIC, "Thrice"));
        assertEquals(NumberedKeys.KEYS, stored("Thrice"));
    }

    @Test
    void consumerGroup_comesBackWithItsSettingsOffsetsAndRetries_underAnotherName() throws Exception {
        try (NumberedKeys load = create("Read", "-q 2")) {
            cluster.ok("group create audit --retries 3");
            NumberedKeys.Received audit = load.new Received();
            consumeAll(audit, "audit", StartPosition.first());
            load.send(100);
            cluster.until("the retry topic", () -> admin.route("%RETRY%audit").isPresent());
            load.producer().send(new Message("%RETRY%audit", new byte[1]));
            cluster.await("group delete audit", ExitCode.OK, "deleted consumer group audit");
            cluster.ok("group create audit");
            refused("group undelete audit", "there is another consumer group audit");

            cluster.ok("group undelete audit --as audit2");

            assertEquals(1, stored("%RETRY%audit2"));
            for (String group : List.of("a", "b")) {
                assertEquals(
                        3,
                        Objects.requireNonNull(
                                        admin.consumerGroups().settings(group).get("audit2"))
                                .retryMaxTimes());
            }
            assertEquals(
                    100,
                    admin.progress("audit2", "Read").stream()
                            .mapToLong(QueueProgress::lag)
                            .sum());
            admin.deleteTopic("%RETRY%audit2");
            consumeAll(audit, "audit2", StartPosition.last());
            cluster.await("group delete audit2", ExitCode.OK, "deleted consumer group audit2");
            cluster.ok("group purge audit2");
            refused("group undelete audit2", "has no consumer group audit2");
        }
    }

    @Test
    void messagesAcknowledgedWithoutContactToTheDeleter_areInTheTrash_andStatusSaysSo() throws Exception {
        try (NumberedKeys load = create("Cut", "-q 1 -g b")) {
            cluster.kill("a");
            load.send(40);
            cluster.kill("b");
            cluster.start("a");
            cluster.awaitRegistered("a");
            cluster.await("topic delete Cut", ExitCode.OK, "deleted topic Cut");
            startAll();

            cluster.await("status", ExitCode.OK, "the trash holds messages of topic Cut");
            cluster.ok("topic undelete Cut");
            consumeAll(load.new Received(), "cut", StartPosition.first());
        }
    }
}
