package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Sharding keys move to other queues and broker groups in order, and only when an operator asks for it. */
@SuppressWarnings("try") // The consumers run while their blocks do.
abstract class TopicExpandScenario extends CatalogFixture {

    /** Starts the broker groups a and b. */
    abstract void addGroups() throws Exception;

    @Override
    void setUp() throws Exception {
        addGroups();
        awaitOneCatalog("a", "b");
    }

    void startBoth() throws Exception {
        cluster.start();
        awaitOneCatalog("a", "b");
    }

    NumberedKeys create(String topic, String options) throws Exception {
        succeed("triad topic create " + topic + " " + options);
        awaitOneCatalog("a", "b");
        return new NumberedKeys(cluster, topic);
    }

    void change(String topic, Map<String, Integer> queues) {
        admin.layouts().change(topic, queues, Duration.ZERO);
    }

    static void consumeAll(NumberedKeys.Received received, String group, StartPosition start) throws Exception {
        try (PushConsumer unused = received.consume(group, start)) {
            received.awaitAllInOrder();
        }
    }

    /** Without a layout it is the send of a RocketMQ producer. */
    int rawSend(String group, String topic, @Nullable String layout) {
        return ask(
                        group,
                        Command.request(RequestCode.SEND_MESSAGE_V2)
                                .with("a", "p")
                                .with("b", topic)
                                .with("c", "TBW102")
                                .with("d", 4)
                                .with("e", 0)
                                .with("f", 0)
                                .with("g", 0)
                                .with("h", 0)
                                .with(TriadCode.SendField.LAYOUT, layout)
                                .withBody(new byte[1]))
                .code();
    }

    @Test
    void topicWithOrderlyConsumers_growsInOrderByDefault_andSendsDoNotWaitForItsBacklog() {
        run(() -> {
            try (NumberedKeys load = create("Orders", "-q 2 -g a")) {
                NumberedKeys.Received billing = load.new Received();
                load.send(NumberedKeys.KEYS);
                consumeAll(billing, "billing", StartPosition.first());
                load.send(2_000);

                load.during(() -> succeed("triad topic expand Orders -q 7"));

                consumeAll(billing, "billing", StartPosition.last());
                assertEquals(
                        7,
                        admin.content("Orders").stream()
                                .filter(queue -> queue.endOffset() > 0)
                                .count());
                awaitOutput("triad topic expand Orders -q 7", ExitCode.OK, "has 7 queues already");
            }
        });
    }

    @Test
    void changesInARowOverABacklog_keepOrder_forStoppedNewAndResetConsumerGroups() {
        run(() -> {
            try (NumberedKeys load = create("Row", "-q 2 -g a --ordered")) {
                NumberedKeys.Received stopped = load.new Received();
                load.send(NumberedKeys.KEYS);
                consumeAll(stopped, "stopped", StartPosition.first());
                load.send(500);

                load.during(() -> succeed("triad topic expand Row -q 3 -g b --keep-order --settle 0"));
                assertEquals("a:3;b:3", admin.route("Row").orElseThrow().orderTopicConf());
                load.during(() -> change("Row", Map.of("a", 1, "b", 4)));
                load.during(() -> change("Row", Map.of("b", 2)));
                assertEquals(ResponseCode.NO_PERMISSION, rawSend("a", "Row", null));
                awaitOutput("triad topic barriers Row", ExitCode.OK, "older messages in a");

                NumberedKeys.Received fresh = load.new Received();
                try (PushConsumer unused = fresh.consume("fresh", StartPosition.first())) {
                    consumeAll(stopped, "stopped", StartPosition.last());
                    fresh.awaitAllInOrder();
                }
                succeed("triad group reset stopped --topic Row --to begin");
                consumeAll(load.new Received(), "stopped", StartPosition.last());
            }
        });
    }

    @Test
    void orderedPop_stopsAtTheBarrier_andFilteredMessagesHoldNobody() {
        run(() -> {
            admin.consumerGroups().put(GroupSpec.of("workers").withOrderPerKey(true));
            try (NumberedKeys load = create("Jobs", "-q 1 -g a")) {
                load.send(100);
                load.producer().send(new Message("Jobs", new byte[1]).withTag("other"));
                change("Jobs", Map.of("a", 2, "b", 2));
                load.send(40);
                NumberedKeys.Received popped = load.new Received();
                try (SharedConsumer unused = SharedConsumer.builder("workers")
                        .nameServers(cluster.addresses())
                        .subscribe("Jobs", "wanted")
                        .startPosition(StartPosition.first())
                        .start(message -> {
                            popped.add(message);
                            return SharedListener.Result.SUCCESS;
                        })) {
                    popped.awaitAllInOrder();
                }

                // As RocketMQ's pull consumers do, this one commits only what it has received.
                admin.setOffsets("lite", Map.of(new MessageQueue("Jobs", "a", 0), 99L));
                assertEquals(101, pullJobs(99).fields().requiredLong("nextBeginOffset"));
                assertEquals(ResponseCode.PULL_NOT_FOUND, pullJobs(101).code());
                ask(
                        "a",
                        Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                                .with("consumerGroup", "lite")
                                .with("topic", "Jobs")
                                .with("queueId", 0)
                                .with("commitOffset", 100));
                until("the release", () -> pullJobs(101).code() == ResponseCode.SUCCESS);
            }
        });
    }

    private Command pullJobs(long offset) {
        return ask(
                "a",
                Command.request(RequestCode.PULL_MESSAGE)
                        .with("consumerGroup", "lite")
                        .with("topic", "Jobs")
                        .with("queueId", 0)
                        .with("queueOffset", offset)
                        .with("maxMsgNums", 32)
                        .with("sysFlag", 4)
                        .with("commitOffset", 0)
                        .with("suspendTimeoutMillis", 0)
                        .with("subscription", "wanted")
                        .with("subVersion", 0));
    }

    @Test
    void oldLayoutIsFenced_andOnlyRocketMqProducersArePaused() {
        run(() -> {
            create("Paused", "-q 1 -g a").close();
            succeed("triad topic expand Paused -q 2 --keep-order --settle 3600");
            assertEquals(ResponseCode.NO_PERMISSION, rawSend("a", "Paused", null));
            assertEquals(ResponseCode.SUCCESS, rawSend("a", "Paused", "*"));
            assertEquals(ResponseCode.SUCCESS, rawSend("a", "Paused", "a:2"));
            assertEquals(TriadCode.LAYOUT_CHANGED, rawSend("a", "Paused", "a:1"));

            admin.deleteTopic("Paused");
            create("Paused", "-q 1 -g a").close();
            assertEquals(ResponseCode.SUCCESS, rawSend("a", "Paused", null));
            admin.layouts().change("Paused", Map.of("a", 3), Duration.ofMillis(1));
            until("the end of the pause", () -> rawSend("a", "Paused", null) == ResponseCode.SUCCESS);
        });
    }

    @Test
    void importThatMovesKeys_keepsOrder_withOneChange() {
        run(() -> {
            Path file = Files.writeString(
                    sim.directory().resolve("topics.json"),
                    "[{\"topicName\":\"Imported\",\"readQueueNums\":3,\"writeQueueNums\":3}]");
            try (NumberedKeys load = create("Imported", "-q 1 -g a")) {
                NumberedKeys.Received received = load.new Received();
                load.send(NumberedKeys.KEYS);
                consumeAll(received, "importing", StartPosition.first());
                load.send(500);
                succeed("triad config import " + file + " --dry-run");
                assertEquals(0, epoch("Imported", "a"));

                load.during(() -> succeed("triad config import " + file));

                assertEquals(1, epoch("Imported", "a"));
                assertEquals(Map.of("a", 3, "b", 3), admin.layouts().of("Imported"));
                consumeAll(received, "importing", StartPosition.last());
            }
        });
    }

    long epoch(String topic, String group) {
        var status = admin.layouts().status(topic).get(group);
        return status == null ? 0 : status.epoch();
    }

    @Test
    void producerThatStartsDuringAnOutage_movesNoKey() {
        run(() -> {
            create("Outage", "-q 2").close();
            group("b").crash();
            until("routes without b", () -> admin.routes("Outage").stream()
                    .allMatch(route -> route.queueDatas().size() == 1));
            try (NumberedKeys load = new NumberedKeys(cluster, "Outage")) {
                Message message = new Message("Outage", new byte[1]);
                var ofB = load.producer().sendAsync(message.withShardingKey("g"));
                assertEquals(
                        new MessageQueue("Outage", "a", 1),
                        load.producer().send(message.withShardingKey("e")).messageQueue());
                assertEquals("a", load.producer().send(message).messageQueue().brokerName());
                assertFalse(ofB.isDone());

                group("b").start();
                assertEquals(new MessageQueue("Outage", "b", 1), sim.join(ofB).messageQueue());
            }
        });
    }
}
