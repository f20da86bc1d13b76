package io.triadmq.sim.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PullConsumerBuilder;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.sim.Cluster.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The states of sick consumer groups, and of healthy ones that look alike. A message's tag tells a listener to succeed, to fail or to hang. */
final class ConsumerStatesIT extends MessagingFixture {
    private static final String ERROR = "wrong database password";
    private static final Duration HOUR = Duration.ofHours(1);

    private Admin admin;
    private Producer producer;
    private boolean repaired;

    @Test
    void failingConsumers_areFailingThroughAFailover_andOkOnceRepaired() {
        simulate(1, () -> {
            startWith(3, "Orders");
            push("billing", "Orders", "*").startConcurrent(this::listen);
            shared("packing", "Orders");
            send("Orders", "bad", 12);

            sleep(30);
            assertTrue(succeed("triad status").startsWith("Healthy. "), this::output);
            sleep(110);
            assertFailing();

            crashLeader();
            sleep(25);
            assertContains(
                    succeed("triad status --scope application"), "Consumer groups billing, packing are failing.");
            brokers.nodes.stream().filter(node -> !node.runs()).forEach(Node::start);
            awaitOutput("triad status", 0, "FAILING");
            assertFailing();
            assertTrue(
                    succeed("triad status --scope cluster")
                            .matches("(?s)Healthy \\(only scope cluster\\)[^\n]*3 of 3\\.\n.*"),
                    output());

            repaired = true;
            sleep(150);
            assertTrue(succeed("triad status").startsWith("Healthy. "), this::output);
            assertContains(succeed("triad group show billing"), "\nState: ok.");
            assertFalse(output().contains("Waiting retries"), output());
            assertEquals("ok", states().get("packing"));
        });
    }

    private void assertFailing() {
        assertTrue(succeed("triad status").startsWith("FAILING: 2 warnings. "), this::output);
        for (String group : List.of("billing", "packing")) {
            assertContains(
                    succeed("triad status"),
                    group + " is failing: it has retried 12 waiting messages 3 times or more, last with "
                            + new IllegalStateException(ERROR));
            assertContains(
                    succeed("triad group show " + group),
                    "State: failing. Waiting retries: 12, of which 12 have failed 3 times or more. Last error: ");
        }
        assertTrue(brokers.leader().orElseThrow().status().conditions().stream()
                .noneMatch(each -> each.problem().contains(ERROR)));
    }

    @Test
    void failedMessagesOfAStoppedSharedConsumer_areCountedByANewLeader() {
        simulate(1, () -> {
            startWith(3, "Orders");
            try (var _ = SharedConsumer.builder("packing")
                    .nameServers(cluster.addresses())
                    .subscribe("Orders", "*")
                    .start(_ -> SharedListener.Result.later(Duration.ofSeconds(5)))) {
                send("Orders", "bad", 5);
                sleep(20);
            }

            crashLeader();
            sleep(40);

            assertContains(succeed("triad group show packing"), "Waiting retries: 5");
        });
    }

    @Test
    void repairedConsumer_isOkWhileItsOldRetriesStillWait() {
        simulate(1, () -> {
            startWith(1, "Orders");
            push("billing", "Orders", "*")
                    .startConcurrent(messages -> messages.get(0).reconsumeTimes() < 2
                                    || "good".equals(messages.get(0).tag())
                            ? listen(messages)
                            : ConcurrentListener.Result.retryLater(HOUR));
            send("Orders", "bad", 12);
            sleep(60);
            assertEquals("failing", states().get("billing"));

            send("Orders", "good", 100);
            sleep(15);
            assertContains(succeed("triad group show billing"), "State: ok. Waiting retries: 12, of which 12");
        });
    }

    @Test
    void fewBadMessagesOfABatch_areNotFailingOnAQuietTopic_butTheSameNumberInARowIs() {
        simulate(1, () -> {
            startWith(1, "Batch", "Outage");
            for (String topic : List.of("Batch", "Outage")) {
                push("push-" + topic, topic, "*").startConcurrent(this::listen);
                shared("shared-" + topic, topic);
            }
            for (int i = 0; i < 12; i++) {
                send("Batch", "bad", 1);
                send("Batch", "good", 24);
            }
            send("Outage", "good", 300);
            sleep(90);
            send("Outage", "bad", 12);

            sleep(150);
            for (int second = 0; second < 420; second += 15) {
                assertEquals(Set.of("push-Outage", "shared-Outage"), failingGroups(), "after " + second + " s");
                sleep(15);
            }
        });
    }

    /** The retries wait behind the growing backlog, so no message gets to its third failure. */
    @Test
    void busyConsumerThatFailsAfterATimeout_isFailing_butOneWithALongCallAndSomeBadMessagesIsNot() {
        simulate(1, () -> {
            startWith(1, "Orders", "Mixed");
            push("billing", "Orders", "*").threads(10).startConcurrent(this::listen);
            shared("packing", "Orders", 10);
            push("mixed-push", "Mixed", "*").startConcurrent(this::listen);
            shared("mixed-shared", "Mixed", 10);
            send("Orders", "good", 50);
            send("Mixed", "hang", 1);

            for (int second = 0; second < 300; second += 5) {
                send("Orders", "timeout", 10);
                send("Mixed", "good", 9);
                send("Mixed", "bad", 1);
                sleep(5);
                if (second >= 175 && second % 25 == 0) {
                    assertEquals(Set.of("billing", "packing"), failingGroups(), "after " + second + " s");
                }
            }
            assertContains(
                    succeed("triad status"), "billing is failing: almost all of its recent messages have been retried");

            repaired = true;
            sleep(120);
            assertEquals(Set.of(), failingGroups());
        });
    }

    @Test
    void busyConsumerThatGivesEveryMessageUp_isFailing_butOneThatGivesUpSomeIsNot() {
        simulate(1, () -> {
            startWith(1, "Orders", "Mixed");
            for (String topic : List.of("Orders", "Mixed")) {
                push("of-" + topic, topic, "*").maxReconsumeTimes(2).startOrderly(messages -> {
                    handle(messages.get(0));
                    return OrderlyListener.Result.SUCCESS;
                });
            }

            for (int second = 0; second < 180; second += 5) {
                send("Orders", "bad", 20);
                send("Mixed", "good", 16);
                send("Mixed", "bad", 4);
                sleep(5);
            }

            assertEquals(Map.of("of-Orders", "failing", "of-Mixed", "behind"), states());
            repaired = true;
            sleep(30);
            assertEquals(Set.of(), failingGroups());
        });
    }

    private Set<String> failingGroups() throws IOException {
        Map<String, String> states = states();
        states.values().removeIf(state -> !state.equals("failing"));
        return states.keySet();
    }

    @Test
    void consumerWithoutRetries_isFailingByItsDeadLetters_untilTheyAreDiscarded() {
        simulate(1, () -> {
            startWith(1, "Orders");
            push("billing", "Orders", "*").maxReconsumeTimes(0).startConcurrent(this::listen);
            push("in-order", "Orders", "*").maxReconsumeTimes(0).startOrderly(messages -> {
                throw new IllegalStateException(ERROR);
            });
            push("sorting", "Orders", "*")
                    .maxReconsumeTimes(0)
                    .startConcurrent(messages -> messages.get(0).queueOffset() < 12
                            ? ConcurrentListener.Result.DEAD_LETTER
                            : ConcurrentListener.Result.SUCCESS);
            send("Orders", "bad", 100);
            sleep(45);
            assertContains(
                    succeed("triad status"),
                    "billing is failing: it has got 100 dead letters in the last 10 minutes, last with ");
            assertEquals("failing", states().get("in-order"));
            assertEquals("ok", states().get("sorting"));

            succeed("triad dlq discard billing --all");
            sleep(10);
            assertEquals("ok", states().get("billing"));
        });
    }

    @Test
    void hungThreads_areStuckWithinSixMinutes_althoughTheyPrefetch() {
        simulate(1, () -> {
            startWith(1, "Orders");
            push("billing", "Orders", "*").threads(4).startConcurrent(this::listen);
            shared("packing", "Orders");
            PullConsumer stopsPolling =
                    pull("export", "Orders").maxBufferedMessages(1).build();
            stopsPolling.poll(Duration.ofSeconds(5));
            stopsPolling.commit(Map.of(new MessageQueue("Orders", BROKER_GROUP, 0), 0L));
            sleep(5);
            for (int second = 0; second < 360; second += 10) {
                send("Orders", "hang", 1);
                sleep(10);
                if (second == 270) {
                    assertEquals(Map.of("billing", "behind", "packing", "behind", "export", "behind"), states());
                }
            }
            assertTrue(succeed("triad status").startsWith("STUCK: "), this::output);
            assertContains(output(), "billing is stuck: it has a backlog of ");
            assertEquals(Map.of("billing", "stuck", "packing", "stuck", "export", "stuck"), states());

            repaired = true;
            stopsPolling.close();
            sleep(20);
            assertEquals(Map.of("billing", "ok", "packing", "ok", "export", "stopped"), states());
            assertTrue(
                    succeed("triad status").matches("(?s)Healthy\\. [^\n]* Consumer group export is stopped\\.\n.*"),
                    output());
        });
    }

    @Test
    void healthyLookAlikes_getNoWarningInTenMinutes() {
        simulate(1, () -> {
            startWith(1, "Busy", "Quiet", "Throttled", "Unreadable");
            List<PullConsumer> pullers = new ArrayList<>();
            for (String topic : List.of("Busy", "Quiet")) {
                push("bad-" + topic, topic, "good || bad").startConcurrent(this::listen);
                push("slow-" + topic, topic, "good || hang").startConcurrent(this::listen);
                shared("bad-and-slow-" + topic, topic);
                push("no-match-" + topic, topic, "other").startConcurrent(this::listen);
                pullers.add(pull("never-commits-" + topic, topic).build());
                pullers.add(PullConsumer.builder("never-commits-filtered-" + topic)
                        .nameServers(cluster.addresses())
                        .subscribe(topic, "bad")
                        .build());
            }
            succeed("triad quota set topic Throttled --consume-messages 1");
            push("throttled", "Throttled", "*").startConcurrent(this::listen);
            push("explained", "Unreadable", "*").startConcurrent(this::listen);
            sleep(5);
            succeed("triad topic create Unreadable --existing --permission 2");
            send("Unreadable", "good", 5);
            for (String topic : List.of("Busy", "Quiet")) {
                List.of("bad", "hang", "good", "good", "good").forEach(tag -> send(topic, tag, 1));
            }
            send("Throttled", "good", 700);

            for (int second = 0; second < 600; second += 10) {
                send("Busy", "good", 1);
                pullers.forEach(puller -> puller.poll(Duration.ZERO));
                sleep(10);
                for (NodeCondition condition : brokers.nodes.get(0).status().conditions()) {
                    boolean longCall =
                            ConditionKind.LISTENER_STALLED.matches(condition) && !ConditionKind.blocks(condition);
                    assertTrue(longCall || ConditionKind.UNREADABLE_QUEUES.matches(condition), condition::toString);
                }
            }
            Map<String, String> states = states();
            assertEquals(14, states.size(), states::toString);
            assertEquals("stuck", states.remove("explained"));
            assertEquals(Set.of("ok", "behind"), Set.copyOf(states.values()), states::toString);
        });
    }

    @Test
    void hungConsumer_isStuckInEveryTool_whileAQuotaThrottlesAnotherOnItsTopic() {
        simulate(1, () -> {
            startWith(1, "Orders");
            push("hung", "Orders", "hang").threads(1).startConcurrent(this::listen);
            sleep(5);
            send("Orders", "hang", 2);
            producer.send(new Message("Orders", "hang", new byte[1]).withKeys(List.of("order-3")), TIMEOUT);
            sleep(5);
            succeed("triad quota set topic Orders --consume-messages 1");
            send("Orders", "good", 500);
            push("throttled", "Orders", "good").startConcurrent(this::listen);
            sleep(370);

            String stuck = "stuck in Orders (no-progress)";
            assertContains(succeed("triad status"), "hung is " + stuck);
            assertContains(output(), "throttled is behind in Orders (quota)");
            assertContains(succeed("triad group show hung"), "It is " + stuck);
            assertContains(succeed("triad explain order-3"), "the consumer group is " + stuck);
        });
    }

    @Test
    void topicWhoseOnlyConsumerIsDead_isStopped_whileTheConsumerGroupReadsAnother() {
        simulate(1, () -> {
            startWith(1, "Orders", "Refunds");
            succeed("triad group create billing --topic Refunds");
            shared("billing", "Orders");
            send("Orders", "good", 3);
            send("Refunds", "good", 3);
            sleep(10);

            assertContains(succeed("triad status"), "billing is stopped in Refunds (no-member)");
            assertFalse(output().contains(" in Orders "), output());
        });
    }

    @Test
    void refusedConsumer_makesItsConsumerGroupStuck_onlyIfNoOtherOneReads() {
        simulate(1, () -> {
            startWith(1, "Orders");
            for (String group : List.of("billing", "alone")) {
                admin.consumerGroups().put(new GroupSpec(group, /* consumes= */ true, /* broadcasts= */ false, 16));
                push(group, "Orders", "*")
                        .broadcasting(sim.directory().resolve(group))
                        .startConcurrent(this::listen);
            }
            push("billing", "Orders", "*").startConcurrent(this::listen);
            send("Orders", "good", 3);

            sleep(120);

            assertEquals(Map.of("billing", "ok", "alone", "stuck"), states());
        });
    }

    @Test
    void listenerThatBlocksSeveralQueues_hasAllOfThemNamed_withItsError() {
        simulate(1, () -> {
            startWith(1, "Orders", "Refunds");
            push("billing", "Orders", "*").subscribe("Refunds", "*").startOrderly(messages -> {
                handle(messages.get(0));
                return OrderlyListener.Result.SUCCESS;
            });
            send("Orders", "bad", 1);
            sleep(5);
            send("Refunds", "bad", 1);
            sleep(40);

            assertContains(succeed("triad status"), "(also queue 0 of topic Refunds at offset 0)");
            assertContains(succeed("triad group show billing"), "It is stuck in Orders (blocked)");
            assertContains(output(), "It is stuck in Refunds (blocked)");
            assertContains(output(), "Last error: " + new IllegalStateException(ERROR));
        });
    }

    @Test
    void pullConsumerWithARareTag_isOk_untilItLeavesAMessageUncommitted() {
        simulate(1, () -> {
            startWith(3, "Orders");
            PullConsumer rare = PullConsumer.builder("rare")
                    .nameServers(cluster.addresses())
                    .startPosition(StartPosition.first())
                    .subscribe("Orders", "rare")
                    .build();
            send("Orders", "rare", 1);
            assertEquals(1, rare.poll(Duration.ofSeconds(30)).size());
            // RocketMQ's lite pull consumer commits only up to its last message.
            rare.commit(Map.of(new MessageQueue("Orders", BROKER_GROUP, 0), 1L));
            for (int second = 0; second < 140; second += 10) {
                send("Orders", "good", 1);
                sleep(10);
                if (second == 60) {
                    assertEquals(Map.of("rare", "ok"), states());
                    crashLeader();
                }
            }
            assertEquals(Map.of("rare", "ok"), states());

            send("Orders", "rare", 1);
            sleep(90);
            assertEquals(Map.of("rare", "behind"), states());
        });
    }

    @Test
    void severalLongCalls_areNotStuck_whileAThreadIsFree() {
        simulate(1, () -> {
            startWith(1, "Jobs");
            push("push", "Jobs", "*").threads(4).startConcurrent(this::listen);
            shared("shared", "Jobs", 4);
            push("two-threads", "Jobs", "*").threads(2).startConcurrent(this::listen);
            send("Jobs", "hang", 3);

            sleep(420);

            assertEquals(Map.of("push", "behind", "shared", "behind", "two-threads", "stuck"), states());
        });
    }

    @Test
    void broadcastingConsumer_isOk_althoughItsSavedOffsetsStandStill() {
        simulate(1, () -> {
            startWith(1, "Prices");
            succeed("triad group create caches --topic Prices");
            push("caches", "Prices", "*")
                    .broadcasting(sim.directory().resolve("offsets"))
                    .startConcurrent(this::listen);
            send("Prices", "good", 5);

            sleep(90);

            assertEquals(Map.of("caches", "ok"), states());
        });
    }

    @Test
    void longCallWithKeysInParallel_isNotBlocked_butAFailingKeyIs() {
        simulate(1, () -> {
            startWith(1, "Orders");
            push("billing", "Orders", "*").keysInParallel().startOrderly(messages -> {
                handle(messages.get(0));
                return OrderlyListener.Result.SUCCESS;
            });
            producer.send(new Message("Orders", "hang", new byte[1]).withShardingKey("slow"), TIMEOUT);
            awaitOutput("triad status", 0, "listener-stalled");
            assertTrue(output().startsWith("Healthy, with 1 warning."), output());
            assertContains(output(), "its call has not returned, and other keys continue");

            producer.send(new Message("Orders", "bad", new byte[1]).withShardingKey("broken"), TIMEOUT);
            awaitOutput("triad status", 0, "BLOCKED: ");
            assertEquals("stuck", states().get("billing"));
        });
    }

    @Test
    void retryThatWaitsForAThreadBehindOtherKeys_isNotBlocked() {
        simulate(1, () -> {
            startWith(1, "Orders");
            for (int key = 0; key < 200; key++) {
                producer.send(new Message("Orders", "good", new byte[1]).withShardingKey("key-" + key), TIMEOUT);
            }
            push("billing", "Orders", "*").threads(2).keysInParallel().startOrderly(messages -> {
                sleep(1);
                ReceivedMessage first = messages.get(0);
                boolean failsOnce = first.queueOffset() == 3 && first.reconsumeTimes() == 0;
                return failsOnce ? OrderlyListener.Result.SUSPEND : OrderlyListener.Result.SUCCESS;
            });

            sleep(60);

            assertEquals("behind", states().get("billing"));
        });
    }

    private void startWith(int nodes, String... topics) throws Exception {
        start(nodes);
        awaitOutput("triad status", 0, "Healthy");
        admin = new Admin(cluster.addresses(), TIMEOUT);
        Stream.of(topics).forEach(topic -> admin.putTopic(TopicSpec.of(topic, 1)));
        producer = Producer.builder("shop").nameServers(cluster.addresses()).build();
    }

    /** By consumer group, as {@code triad group list} prints them. */
    private Map<String, String> states() throws IOException {
        succeed("triad group list -o json");
        Map<String, String> states = new TreeMap<>();
        for (JsonNode row : JsonMappers.plain().readTree(standardOutput())) {
            if (row.get("internal").isNull()) {
                states.put(row.get("group").asString(""), row.get("state").asString(""));
            }
        }
        return states;
    }

    private PushConsumerBuilder push(String group, String topic, String tags) {
        return PushConsumer.builder(group)
                .nameServers(cluster.addresses())
                .startPosition(StartPosition.first())
                .subscribe(topic, tags);
    }

    private PullConsumerBuilder pull(String group, String topic) {
        return PullConsumer.builder(group)
                .nameServers(cluster.addresses())
                .startPosition(StartPosition.first())
                .subscribe(topic, "*");
    }

    private void shared(String group, String topic) {
        shared(group, topic, 4);
    }

    private void shared(String group, String topic, int threads) {
        SharedConsumer.builder(group)
                .nameServers(cluster.addresses())
                .threads(threads)
                .subscribe(topic, "*")
                .start(message -> {
                    handle(message);
                    return SharedListener.Result.SUCCESS;
                });
        sleep(2);
    }

    private ConcurrentListener.Result listen(List<ReceivedMessage> messages) {
        handle(messages.get(0));
        return ConcurrentListener.Result.SUCCESS;
    }

    private void handle(ReceivedMessage message) {
        while ("hang".equals(message.tag()) && !repaired) {
            sleep(5);
        }
        if ("timeout".equals(message.tag()) && !repaired) {
            sleep(30);
            throw new IllegalStateException(ERROR);
        }
        if ("bad".equals(message.tag()) && !repaired) {
            throw new IllegalStateException(ERROR);
        }
    }

    private void send(String topic, String tag, int count) {
        for (int i = 0; i < count; i++) {
            producer.send(new Message(topic, tag, new byte[1]), TIMEOUT);
        }
    }

    private void sleep(int seconds) {
        sim.sleep(Duration.ofSeconds(seconds));
    }
}
