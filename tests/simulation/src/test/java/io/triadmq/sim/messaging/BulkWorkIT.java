package io.triadmq.sim.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ConsumerGroups;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.admin.ResendRun;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator's change of many items shares log entries. The simulation makes the counts of concurrent requests repeatable. */
final class BulkWorkIT extends MessagingFixture {
    private static final int ITEMS = 120;
    private static final String LETTERS = "%DLQ%billing";
    private static final TransactionFilter ALL = new TransactionFilter(null, null, null, null);

    private Admin admin;

    @Test
    void scatteredDeadLetters_areDiscardedTogether() {
        run(() -> {
            String ids = everyOtherLetter().stream().map(ReceivedMessage::msgId).collect(Collectors.joining(" "));

            assertSharesEntries(() -> succeed("triad dlq discard billing " + ids));

            assertEveryOtherLetterIs(DeadLetterState.DISCARDED);
        });
    }

    /** The broker does not close a dead letter with a send that may repeat it. */
    @Test
    void scatteredDeadLetters_thatAreSentAgain_areMarkedTogether() {
        run(() -> {
            List<ReceivedMessage> letters = everyOtherLetter();
            ResendRun.Batch batch = admin.deadLetters()
                    .startResend("billing", /* dryRun= */ false)
                    .batch(/* again= */ true, _ -> {});

            assertSharesEntries(() -> {
                letters.reversed().forEach(batch::add);
                batch.flush();
            });

            assertEveryOtherLetterIs(DeadLetterState.RESENT);
        });
    }

    @Test
    void pendingMessages_areRecheckedAndCommittedTogether_inTheirOrder() {
        run(() -> {
            List<PendingMessage> pending = pendingMessages();

            assertSharesEntries(() -> admin.transactions().recheck(pending));
            assertSharesEntries(() -> admin.transactions().commit(pending));

            assertEquals(
                    pending.stream().map(PendingMessage::messageId).toList(),
                    browse("Orders").stream().map(ReceivedMessage::msgId).toList());
        });
    }

    @Test
    void commit_failsAtAMessageThatWasRolledBack_andSendsNoFurtherRequest() {
        run(() -> {
            List<PendingMessage> pending = pendingMessages();
            admin.transactions().rollback(pending.subList(5, 6));

            var refusal = assertThrows(
                    RequestFailedException.class, () -> admin.transactions().commit(pending));

            assertContains(refusal.getMessage(), "message " + pending.get(5).messageId());
            assertContains(refusal.getMessage(), "was rolled back before");
            assertEquals(
                    pending.subList(101, ITEMS),
                    admin.transactions().list(ALL, ITEMS).messages());
        });
    }

    @Test
    void consumerGroups_areDeletedTogether_andEachCanBeUndeleted() {
        run(() -> {
            List<String> groups = groupsWithOffsets(ITEMS);
            succeed("triad topic create %RETRY%g7 --queues 1");

            assertSharesEntries(
                    () -> assertEquals(Map.of(), admin.consumerGroups().deleteAll(groups)));

            assertEquals(
                    List.of(),
                    groups.stream()
                            .filter(admin.consumerGroups().names()::contains)
                            .toList());
            assertEquals(Set.of(), retryTopics());
            succeed("triad group undelete g7");
            assertEquals(0, admin.progress("g7", "Orders").getFirst().savedOffset());
            assertEquals(Set.of("%RETRY%g7"), retryTopics());
        });
    }

    @Test
    void sharedChangesOfConsumerGroups_reachEveryBrokerGroup() {
        run(() -> {
            add("broker-b", 1);
            until("the second broker group", () -> admin.groups().size() == 2);
            sim.sleep(Duration.ofSeconds(10));
            List<String> groups = groupsWithOffsets(60);
            assertTrue(admin.consumerGroups().settings("broker-b").keySet().containsAll(groups));

            assertEquals(Map.of(), admin.consumerGroups().deleteAll(groups));

            Map<String, SubscriptionGroupConfig> left = admin.consumerGroups().settings("broker-b");
            assertEquals(List.of(), groups.stream().filter(left::containsKey).toList());
            assertEquals(groups.stream().sorted().toList(), deletedGroups());
        });
    }

    @Test
    void refusedDeletion_stopsNoOther_andRepeatsNone() {
        run(() -> {
            List<String> groups = groupsWithOffsets(60);
            succeed("triad group create g55 --lanes");
            succeed("triad group create canary --lane-of g55 --lane blue");

            assertEquals(Set.of("g55"), admin.consumerGroups().deleteAll(groups).keySet());

            assertEquals(
                    groups.stream()
                            .filter(group -> !group.equals("g55"))
                            .sorted()
                            .toList(),
                    deletedGroups());
            succeed("triad group undelete g0");
            assertEquals(0, admin.progress("g0", "Orders").getFirst().savedOffset());
        });
    }

    /** The leader crashes at another step of the request each time. */
    @ParameterizedTest
    @ValueSource(ints = {4, 10, 20, 30})
    void consumerGroups_areDeletedOnceThroughAFailover(int crashAfterMillis) {
        run(() -> {
            List<String> groups = groupsWithOffsets(60);

            var deleting = inBackground(
                    () -> assertEquals(Map.of(), admin.consumerGroups().deleteAll(groups)));
            sim.sleep(Duration.ofMillis(crashAfterMillis));
            crashLeader();
            sim.join(deleting);

            assertEquals(groups.stream().sorted().toList(), deletedGroups());
        });
    }

    @Test
    void topicsOfConsumerGroups_areDroppedTogether() {
        run(() -> {
            List<DroppedTopics.Item> items = groupsWithOffsets(ITEMS).stream()
                    .map(group -> new DroppedTopics.Item(group, "Orders"))
                    .toList();

            assertSharesEntries(
                    () -> assertEquals(Map.of(), admin.consumerGroups().dropTopics(items.subList(1, ITEMS))));

            assertEquals(
                    List.of(items.getFirst()),
                    items.stream()
                            .filter(item -> !admin.progress(item.group(), null).isEmpty())
                            .toList());
        });
    }

    /** Single sends come between the commits, so the leader does not expect several requests and linger for them. */
    @Test
    void commitOfFourQueues_takesOneEntry() {
        run(() -> {
            succeed("triad topic create Wide --queues 4");
            succeed("triad group create billing");
            try (Producer producer = Producer.builder("shop")
                            .nameServers(cluster.addresses())
                            .build();
                    PullConsumer consumer = PullConsumer.builder("billing")
                            .nameServers(cluster.addresses())
                            .build()) {
                for (int i = 0; i < ITEMS; i++) {
                    producer.send(new Message("Wide", new byte[1]));
                }
                List<MessageQueue> queues = consumer.queues("Wide");
                consumer.assign(queues);
                LongConsumer commit = offset ->
                        consumer.commit(queues.stream().collect(Collectors.toMap(queue -> queue, _ -> offset)));
                commit.accept(0); // the client learns that the broker takes batches
                sim.sleep(Duration.ofSeconds(3));
                long before = admin.nodeStatus(leader()).committedIndex();

                for (int offset = 1; offset <= 20; offset++) {
                    for (int send = 0; send < 4; send++) {
                        producer.send(new Message("Wide", new byte[1]));
                    }
                    commit.accept(offset);
                }

                assertEquals(20 * (4 + 1), admin.nodeStatus(leader()).committedIndex() - before);
                queues.forEach(
                        queue -> assertEquals(20, consumer.committed(queue).orElse(-1)));
            }
        });
    }

    private void run(SimProcess.Action script) {
        simulate(1, () -> {
            start(3);
            awaitOutput("triad topic create Orders --queues 1", 0, "Orders");
            try (Admin opened = new Admin(cluster.addresses(), TIMEOUT)) {
                admin = opened;
                script.run();
            }
        });
    }

    /** One request at a time would need 3 entries per item: the change, and 2 audit records. */
    private void assertSharesEntries(SimProcess.Action work) throws Exception {
        long before = admin.nodeStatus(leader()).committedIndex();
        work.run();
        long entries = admin.nodeStatus(leader()).committedIndex() - before;

        assertTrue(entries <= ITEMS / 2, entries + " log entries for " + ITEMS + " items");
    }

    private List<PendingMessage> pendingMessages() {
        try (TransactionProducer producer = TransactionProducer.builder("payers")
                .nameServers(cluster.addresses())
                .check((_, _) -> Resolution.UNKNOWN)
                .build()) {
            for (int i = 0; i < ITEMS; i++) {
                producer.send(new Message("Orders", new byte[1]), (_, _) -> Resolution.UNKNOWN);
            }
        }
        List<PendingMessage> pending = admin.transactions().list(ALL, ITEMS).messages();
        assertEquals(ITEMS, pending.size());
        return pending;
    }

    private List<ReceivedMessage> everyOtherLetter() throws Exception {
        succeed("triad group create billing");
        succeed("triad topic create " + LETTERS + " --queues 1");
        try (Producer producer =
                Producer.builder("shop").nameServers(cluster.addresses()).build()) {
            for (int i = 0; i < 2 * ITEMS; i++) {
                producer.send(new Message(LETTERS, new byte[1]));
            }
        }
        return browse(LETTERS).stream()
                .filter(letter -> letter.queueOffset() % 2 == 0)
                .toList();
    }

    private void assertEveryOtherLetterIs(DeadLetterState state) {
        var queue = admin.deadLetters().queues("billing").getFirst();
        for (int offset = 0; offset < 2 * ITEMS; offset++) {
            assertEquals(offset % 2 == 0 ? state : DeadLetterState.OPEN, queue.stateAt(offset));
        }
    }

    private List<ReceivedMessage> browse(String topic) {
        List<ReceivedMessage> found = new ArrayList<>();
        admin.messages().browse(topic, 0, found::add);
        return found;
    }

    private List<String> groupsWithOffsets(int count) {
        List<String> groups = IntStream.range(0, count).mapToObj(i -> "g" + i).toList();
        admin.consumerGroups()
                .updateAll(
                        groups.stream()
                                .map(group -> new ConsumerGroups.Update(null, SubscriptionGroupConfig.defaults(group)))
                                .toList(),
                        List.of(BROKER_GROUP),
                        _ -> {});
        groups.forEach(group -> admin.setOffsets(group, Map.of(new MessageQueue("Orders", BROKER_GROUP, 0), 0L)));
        sim.sleep(Duration.ofSeconds(3)); // the catalog records the subscriptions
        return groups;
    }

    private List<String> deletedGroups() {
        return admin.trash().list().stream()
                .filter(item -> item.kind() == DeletedItem.Kind.GROUP)
                .map(DeletedItem::name)
                .sorted()
                .toList();
    }

    private Set<String> retryTopics() {
        return admin.topicSettings(BROKER_GROUP).keySet().stream()
                .filter(topic -> topic.startsWith("%RETRY%g"))
                .collect(Collectors.toSet());
    }
}
