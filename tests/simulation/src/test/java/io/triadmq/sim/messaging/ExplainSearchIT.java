package io.triadmq.sim.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.sim.Cluster.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What {@code triad explain} and {@code triad status} say when the brokers know only a part of the story. */
@Tag("release")
final class ExplainSearchIT extends MessagingFixture {
    private static final String BODY = "order line ".repeat(600);
    private static final String[] EXPIRE_AFTER_AN_HOUR = {
        "fileReservedTime=1", "deleteWhen=0;1;2;3;4;5;6;7;8;9;10;11;12;13;14;15;16;17;18;19;20;21;22;23"
    };

    @Test
    void completeSearch_saysThatNoMessageWasStored() {
        simulate(1, () -> {
            startWithOrders(1);

            assertPrints("triad explain order-1", 1, "found no message");
            assertContains(output(), "none was ever stored");
            assertTrue(json("order-1").path("complete").asBoolean(), output());

            assertPrints("triad explain order-1 --continue broker-a:0:0:zzzzzzzz", 1, "without a further match");
            assertLacks("found no message");
        });
    }

    @Test
    void brokerGroupWithoutALeader_comesFirst_andItsStaleFollowerProvesNothing() {
        simulate(1, () -> {
            startWithOrders(3);
            Node stale = brokers.nodes.stream()
                    .filter(node -> !node.address().equals(leader()))
                    .findFirst()
                    .orElseThrow();
            stale.stop();
            send("order-1");
            brokers.crash();
            stale.start();

            // The follower first waits for an election, and later enters survivor mode.
            for (int seconds : List.of(1, 180)) {
                sim.sleep(Duration.ofSeconds(seconds));
                assertEquals(1, exitCode("triad explain order-1"), output());
                assertTrue(standardOutput().startsWith("Broker group broker-a is unavailable"), output());
                assertLacks("found no message", "Searched all", "If you expected");
            }
            assertContains(output(), "has no leader");
            assertIncomplete("order-1", "UNAVAILABLE");
        });
    }

    @Test
    void brokerGroupThatIsDown_comesBeforeTheMessagesOfAnother() {
        simulate(1, () -> {
            startWithOrders(1);
            send("order-1");
            add("broker-b", 1);
            awaitOutput("triad topic create Later -g broker-b", 0, "");
            try (Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                until(
                        "broker-b to be expected",
                        () -> admin.brokerGroups().expected().containsKey("broker-b"));
            }
            group("broker-b").crash();

            assertPrints("triad explain order-1", 1, "in queue broker-a:0");
            assertTrue(standardOutput().startsWith("Broker group broker-b is unavailable"), output());
            assertIncomplete("order-1", "UNAVAILABLE");
        });
    }

    @Test
    void messageThatRetentionHasDeleted_isNotReportedAsAMiss() {
        simulate(1, () -> {
            startWithOrders(1, EXPIRE_AFTER_AN_HOUR);
            send("order-1");
            try (RawClient client = new RawClient()) {
                fillSegments(client);
            }
            sim.sleep(Duration.ofMinutes(65));
            awaitOutput("triad explain order-1", 1, "Retention has deleted");

            assertContains(output(), "retention has deleted older messages");
            assertLacks("found no message");
            assertIncomplete("order-1", "EXPIRED");
        });
    }

    /** Apply refuses the retry as a duplicate. Its record stays in a later segment, where no commit refers to it. */
    @Test
    void retryOfACommittedMessageThatHasExpired_isNotCalledRolledBack() {
        simulate(1, () -> {
            sim.setTimerSlack(Duration.ofMillis(500));
            startWithOrders(1, EXPIRE_AFTER_AN_HOUR);
            String properties = RawClient.property(PropertyName.UNIQ_KEY, "id-1")
                    + RawClient.property(PropertyName.KEYS, "order-1")
                    + RawClient.property("TRAN_MSG", "true")
                    + RawClient.property(PropertyName.PRODUCER_GROUP, "PG");
            Command half = RawClient.send("Orders", 0, "order", properties)
                    .with("f", SysFlag.TRANSACTION_PREPARED)
                    .with("pid", 1)
                    .with("pep", 0)
                    .with("psq", 0);
            try (RawClient client = new RawClient()) {
                Command stored = RawClient.ok(client.ask(leader(), half.copy()));
                RawClient.ok(client.ask(
                        leader(),
                        Command.request(RequestCode.END_TRANSACTION)
                                .with("producerGroup", "PG")
                                .with("commitLogOffset", stored.fields().requiredLong("queueOffset"))
                                .with("commitOrRollback", SysFlag.TRANSACTION_COMMIT)
                                .with("msgId", "id-1")));
                fillSegments(client);
                RawClient.ok(client.ask(leader(), half.copy()));
            }
            assertPrints("triad explain order-1", 0, "in queue broker-a:0");

            sim.sleep(Duration.ofMinutes(65));
            until("the message to expire", () -> {
                exitCode("triad explain order-1");
                return !output().contains("in queue broker-a:0");
            });

            assertLacks("rolled back");
            assertIncomplete("order-1", "EXPIRED");
        });
    }

    /** A query keeps its turn for 10 ms after its response. Explain must wait for that turn in virtual time, or the simulation stops. */
    @Test
    void searchThatMeetsAnother_waitsForItsTurn() {
        simulate(1, () -> {
            startWithOrders(1);
            send("order-1");
            try (RawClient client = new RawClient();
                    Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                Command query = Command.request(RequestCode.QUERY_MESSAGE)
                        .with("topic", "Orders")
                        .with("key", "order-1")
                        .with("beginTimestamp", 0)
                        .with("endTimestamp", Long.MAX_VALUE)
                        .with("maxNum", 1);
                List<CompletableFuture<Command>> queries = Stream.generate(() -> client.call(leader(), query.copy()))
                        .limit(10)
                        .toList();

                assertEquals(
                        1,
                        admin.stories().ofKey("order-1", null, null).messages().size());

                queries.forEach(sim::join);
            }
        });
    }

    /** RocketMQ's orderly consumer sends a dead letter itself, and compresses it by its own settings. */
    @ParameterizedTest
    @CsvSource({",ZLIB", "ZLIB,", "LZ4,ZLIB"})
    void deadLetterWithAnotherCompression_isTheSameMessage(
            @Nullable BodyCompression original, @Nullable BodyCompression letter) {
        simulate(1, () -> {
            startWithOrders(1);
            try (RawClient client = new RawClient();
                    Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                RawClient.ok(client.ask(leader(), RawClient.heartbeat("stock", "billing", "Orders", "*")));
                RawClient.ok(client.ask(leader(), sendWithOneId("Orders", BODY, original)));
                RawClient.ok(client.ask(leader(), sendWithOneId("Orders", BODY + "of another message", original)));
                RawClient.ok(client.ask(
                        leader(),
                        sendWithOneId("%RETRY%billing", BODY, letter)
                                .with("j", 3)
                                .with("l", 1)));

                List<MessageStory> stories =
                        admin.stories().ofKey("order-1", null, null).messages();

                assertEquals(
                        List.of("Orders", "Orders"),
                        stories.stream().map(story -> story.message().topic()).toList());
                assertEquals(
                        List.of(true, false),
                        stories.stream()
                                .map(story -> story.in("billing").orElseThrow().state() == GroupState.DEAD_LETTER)
                                .toList());
            }
        });
    }

    @Test
    void timeOfAStall_isALowerBound_becauseANewLeaderCountsFromZero() {
        simulate(1, () -> {
            startWithOrders(3);
            succeed("triad group create billing --order-per-key");
            send("order-1");
            CompletableFuture<Boolean> release = new CompletableFuture<>();
            try (SharedConsumer unused = SharedConsumer.builder("billing")
                    .nameServers(cluster.addresses())
                    .subscribe("Orders", "*")
                    .startPosition(StartPosition.first())
                    .start(message -> {
                        sim.join(release);
                        return SharedListener.Result.SUCCESS;
                    })) {
                try {
                    until("the stall", () -> stall().isPresent());
                    crashLeader();
                    until("the stall at the new leader", () -> stall().isPresent());

                    assertContains(stall().orElseThrow(), "at offset 0 for at least ");
                } finally {
                    release.complete(true);
                }
            }
        });
    }

    private void startWithOrders(int nodes, String... lines) throws Exception {
        start(nodes, lines);
        awaitOutput("triad topic create Orders --queues 1", 0, "");
    }

    private void fillSegments(RawClient client) {
        for (int i = 0; i < 40; i++) {
            RawClient.ok(client.ask(leader(), RawClient.send("Orders", 0, BODY, "")));
        }
    }

    private Optional<String> stall() {
        return brokers.leader().stream()
                .flatMap(leader -> leader.status().conditions().stream())
                .filter(condition -> condition.kind().equals("listener-stalled"))
                .map(condition -> condition.problem())
                .findFirst();
    }

    private static Command sendWithOneId(String topic, String body, @Nullable BodyCompression compression) {
        String properties = RawClient.property(PropertyName.UNIQ_KEY, "id-1")
                + RawClient.property(PropertyName.KEYS, "order-1")
                + (topic.equals("Orders") ? "" : RawClient.property(PropertyName.RETRY_TOPIC, "Orders"));
        Command send = RawClient.send(topic, 0, body, properties);
        return compression == null
                ? send
                : send.with("f", compression.flags()).withBody(compression.compress(body.getBytes(UTF_8)));
    }

    private void send(String key) {
        try (Producer producer = Producer.builder("shop")
                .nameServers(cluster.addresses())
                .sendTimeout(TIMEOUT)
                .build()) {
            producer.send(new Message("Orders", new byte[1]).withShardingKey(key));
        }
    }

    private JsonNode json(String key) throws IOException {
        exitCode("triad explain " + key + " -o json");
        return JsonMappers.plain().readTree(standardOutput());
    }

    private void assertIncomplete(String key, String gap) throws IOException {
        JsonNode answer = json(key);
        assertFalse(answer.path("complete").asBoolean(true), output());
        assertEquals(gap, answer.path("mainGap").asString(""), output());
    }

    private void assertLacks(String... texts) {
        for (String text : texts) {
            assertFalse(output().contains(text), output());
        }
    }
}
