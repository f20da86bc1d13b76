package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.MessageRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleted topics and consumer groups come back on two broker groups, one of which has three nodes. */
@Tag("system")
@SuppressWarnings("try") // The consumers run while their blocks do.
final class UndeleteIT extends CatalogFixture {

    @Override
    void setUp() throws Exception {
        add("a", 3);
        add("b", 1);
        awaitOneCatalog("a", "b");
    }

    private void startAll() throws Exception {
        cluster.start();
        awaitOneCatalog("a", "b");
    }

    /** Returns a load whose consumer group has consumed the first messages, and has a backlog. */
    private NumberedKeys create(String topic, String options) {
        succeed("triad topic create " + topic + " " + options);
        NumberedKeys load = new NumberedKeys(cluster, topic);
        load.send(NumberedKeys.KEYS);
        return load;
    }

    private void consumeAll(NumberedKeys.Received received, String group, StartPosition start) throws Exception {
        try (PushConsumer unused = received.consume(group, start)) {
            received.awaitAllInOrder();
        }
    }

    private long stored(String topic) {
        return admin.content(topic).stream()
                .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                .sum();
    }

    @Test
    void topicWithBarriers_comesBackUnderAnotherNameAfterALeaderChange_inKeyOrder() {
        run(() -> {
            try (NumberedKeys load = create("Orders", "-q 2 -g a --ordered")) {
                NumberedKeys.Received billing = load.new Received();
                consumeAll(billing, "billing", StartPosition.first());
                load.send(300);
                admin.layouts().change("Orders", Map.of("a", 3, "b", 2), Duration.ZERO);
                load.send(300);
                succeed("triad topic delete Orders");
                succeed("triad topic create Orders -q 1");
                group("a").leader().orElseThrow().crash();
                awaitOutput("triad topic undelete Orders", 1, "there is another topic Orders");

                awaitOutput(
                        "triad topic undelete Orders --as Old",
                        ExitCode.OK,
                        "undeleted topic Orders with 620 message(s) as Old");
                load.rename("Old");
                load.send(300);

                assertEquals("a:3;b:2", admin.route("Old").orElseThrow().orderTopicConf());
                consumeAll(billing, "billing", StartPosition.last());
                assertEquals(920, stored("Old"));
                assertEquals(0, stored("Orders"));
            }
        });
    }

    @Test
    void undelete_isRefusedWhileABrokerGroupIsDown_andThenRestoresAllParts() {
        run(() -> {
            try (NumberedKeys load = create("Halfway", "-q 2")) {
                load.send(200);
                // RocketMQ's tools delete in each broker group separately.
                List.of("a", "b")
                        .forEach(group -> ask(
                                group,
                                Command.request(RequestCode.DELETE_TOPIC_IN_BROKER)
                                        .with("topic", "Halfway")));
                List<DeletedItem> items = admin.trash().list(DeletedItem.Kind.TOPIC, "Halfway");
                assertEquals(
                        List.of(List.of("a", "b")),
                        items.stream().map(DeletedItem::brokerGroups).toList());
                group("b").crash();
                awaitOutput("triad topic undelete Halfway", 1, "broker group b had a part of it and does not answer");
                startAll();

                assertEquals(Map.of(), admin.catalog().placement("Halfway"));

                succeed("triad topic undelete Halfway");
                load.send(200);
                consumeAll(load.new Received(), "late", StartPosition.first());
                assertPrints("triad topic undelete Halfway", ExitCode.FAILED, "has no topic Halfway");
            }
        });
    }

    @Test
    void delayedAndHalfMessages_stayHiddenInTheTrash_andArriveUnderTheNewName() {
        run(() -> {
            succeed("triad topic create Pending -q 1 -g a");
            List<String> checked = new ArrayList<>();
            try (Producer producer = Producer.builder("shop")
                            .nameServers(cluster.addresses())
                            .sendTimeout(TIMEOUT)
                            .build();
                    TransactionProducer transactions = TransactionProducer.builder("payers")
                            .nameServers(cluster.addresses())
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
                succeed("triad topic create Pending -q 1 -g a");
                until(
                        "the timer",
                        () -> admin.trash()
                                        .list(DeletedItem.Kind.TOPIC, "Pending")
                                        .get(0)
                                        .messages()
                                == 2);
                assertEquals(List.of(), checked);
                assertEquals(List.of(), byKey("Pending"));
                assertFalse(admin.transactions().anyPendingIn("Pending", List.of("a")));

                succeed("triad topic undelete Pending --as Kept");

                until("the check", () -> stored("Kept") == 3);
                assertEquals(List.of("Kept"), checked);
                assertEquals(List.of("Kept", "Kept", "Kept"), byKey("Kept"));
                assertEquals(List.of(), byKey("Pending"));
            }
        });
    }

    private List<String> byKey(String topic) {
        // A search waits for the previous one outside the Environment.
        sim.sleep(Duration.ofSeconds(1));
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
    void deletionsOfOneName_areListedChosenAndPurgedSeparately() {
        run(() -> {
            for (String options : List.of("-q 1", "-q 1 -g a", "-q 1 -g b")) {
                create("Thrice", options).close();
                succeed("triad topic delete Thrice");
            }
            List<DeletedItem> items = admin.trash().list(DeletedItem.Kind.TOPIC, "Thrice");
            assertEquals(
                    List.of(List.of("a", "b"), List.of("a"), List.of("b")),
                    items.stream().map(DeletedItem::brokerGroups).toList());
            awaitOutput(
                    "triad trash list -o json",
                    ExitCode.OK,
                    Long.toString(items.get(0).id()));

            assertPrints("triad topic undelete Thrice --as TBW102", ExitCode.FAILED, "TBW102 is reserved");
            assertPrints("triad topic undelete Thrice --as no/slash", ExitCode.FAILED, "no/slash");
            succeed("triad topic undelete Thrice --dry-run");
            succeed("triad topic undelete Thrice --id " + items.get(0).id());
            assertEquals(NumberedKeys.KEYS, stored("Thrice"));
            succeed("triad topic purge Thrice");
            assertEquals(List.of(), admin.trash().list(DeletedItem.Kind.TOPIC, "Thrice"));
            assertEquals(NumberedKeys.KEYS, stored("Thrice"));
        });
    }

    @Test
    void consumerGroup_comesBackWithItsSettingsOffsetsAndRetries_underAnotherName() {
        run(() -> {
            try (NumberedKeys load = create("Read", "-q 2")) {
                succeed("triad group create audit --retries 3");
                NumberedKeys.Received audit = load.new Received();
                consumeAll(audit, "audit", StartPosition.first());
                load.send(100);
                until("the retry topic", () -> admin.route("%RETRY%audit").isPresent());
                load.producer().send(new Message("%RETRY%audit", new byte[1]));
                awaitOutput("triad group delete audit", ExitCode.OK, "deleted consumer group audit");
                succeed("triad group create audit");
                assertPrints("triad group undelete audit", ExitCode.FAILED, "there is another consumer group audit");

                succeed("triad group undelete audit --as audit2");

                assertEquals(1, stored("%RETRY%audit2"));
                for (String group : List.of("a", "b")) {
                    assertEquals(
                            3,
                            Objects.requireNonNull(admin.consumerGroups()
                                            .settings(group)
                                            .get("audit2"))
                                    .retryMaxTimes());
                }
                assertEquals(
                        100,
                        admin.progress("audit2", "Read").stream()
                                .mapToLong(QueueProgress::lag)
                                .sum());
                admin.deleteTopic("%RETRY%audit2");
                consumeAll(audit, "audit2", StartPosition.last());
                awaitOutput("triad group delete audit2", ExitCode.OK, "deleted consumer group audit2");
                succeed("triad group purge audit2");
                assertPrints("triad group undelete audit2", ExitCode.FAILED, "has no consumer group audit2");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumerThatStartsWhereTheUndeleteHasNotArrived_getsItsBacklogFirst(boolean startsAtATime) {
        run(() -> {
            try (NumberedKeys load = create("Late", "-q 1")) {
                NumberedKeys.Received billing = load.new Received();
                consumeAll(billing, "billing", StartPosition.first());
                load.send(100);
                awaitOutput("triad group delete billing", ExitCode.OK, "deleted consumer group billing");
                crashAndAwaitRoutes("b");
                awaitOutput("triad group undelete billing", ExitCode.OK, "b has yet to get this change");
                crashAndAwaitRoutes("a");
                group("b").start();
                awaitRegistered("b");
                int consumed = billing.count();

                StartPosition start = startsAtATime
                        ? StartPosition.at(Environment.current().clock().instant())
                        : StartPosition.last();
                try (PushConsumer unused = billing.consume("billing", start)) {
                    until("the backlog in b", () -> billing.count() > consumed);
                    startAll();
                    load.send(100);
                    billing.awaitAllInOrder();
                }
            }
        });
    }

    @Test
    void groupThatStartsAnewAfterItsDeletion_getsNoneOfTheFormerBacklog() {
        run(() -> {
            try (NumberedKeys load = create("Anew", "-q 1")) {
                consumeAll(load.new Received(), "billing", StartPosition.first());
                load.send(100);
                awaitOutput("triad group delete billing", ExitCode.OK, "deleted consumer group billing");
                crashAndAwaitRoutes("b");
                startAll();
                cluster.sim.sleep(Duration.ofSeconds(5));

                NumberedKeys.Received billing = load.new Received();
                try (PushConsumer unused = billing.consume("billing", StartPosition.last())) {
                    cluster.sim.sleep(Duration.ofSeconds(5));
                    assertEquals(0, billing.count());
                }
            }
        });
    }

    @Test
    void messagesAcknowledgedWithoutContactToTheDeleter_areInTheTrash_andStatusSaysSo() {
        run(() -> {
            try (NumberedKeys load = create("Cut", "-q 1 -g b")) {
                group("a").crash();
                load.send(40);
                group("b").crash();
                group("a").start();
                awaitRegistered("a");
                awaitOutput("triad topic delete Cut", ExitCode.OK, "deleted topic Cut");
                startAll();

                awaitOutput("triad status", ExitCode.OK, "the trash holds messages of topic Cut");
                succeed("triad topic undelete Cut");
                consumeAll(load.new Received(), "cut", StartPosition.first());
            }
        });
    }
}
