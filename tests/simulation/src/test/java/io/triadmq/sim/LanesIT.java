package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.internal.intercept.PassedLane;
import io.triadmq.client.produce.Producer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lanes as an operator meets them: the commands and their refusals, lag, missing lanes, rollouts and retention. */
@Tag("system")
final class LanesIT extends AdviceFixture {
    private static final String CREATE = "triad group create billing-test --lane-of billing --lane test";

    private final List<String> production = new ArrayList<>();
    private final List<String> canary = new ArrayList<>();

    /** The body is the tag and the key too. */
    private void sendInLane(String topic, String lane, String body) {
        sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                producer.send(new Message(topic, body, body, body.getBytes(UTF_8))
                        .withShardingKey("key")
                        .withLane(lane));
            }
        });
        sim.sleep(Duration.ofSeconds(2));
    }

    private void createLane() {
        succeed("triad group create billing");
        succeed(CREATE);
        assertContains(output(), "triad group create GROUP --lanes");
    }

    private long lagOf(String group) {
        return Pattern.compile("\"left\" ?: ?(\\d+)")
                .matcher(succeed("triad group show " + group + " -o json"))
                .results()
                .mapToLong(left -> Long.parseLong(left.group(1)))
                .sum();
    }

    private void assertRefused(String command, String reason) {
        String before = succeed("triad config export");
        assertTrue(exitCode(command) != 0, this::output);
        assertContains(output(), reason);
        assertEquals(before, succeed("triad config export"));
    }

    @Test
    void badDeclarations_getOneError_andStoreNothing() {
        run(2, () -> {
            createLane();
            succeed(CREATE);
            succeed("triad group create audit");
            assertRefused("triad group create deep --lane-of billing-test --lane x", "a lane cannot have lanes");
            assertRefused("triad group create billing-test --lanes", "a lane cannot have lanes");
            assertRefused("triad group create audit --lane-of billing --lane x", "cannot become a lane");
            assertRefused("triad group create twin --lane-of billing --lane test", "is lane test of billing already");
            assertRefused("triad group create billing-test --lane-of audit --lane test", "cannot be changed");
            assertRefused("triad group create bad --lane-of billing --lane a/b", "1 to 63 characters");
            assertRefused("triad group create half --lane-of billing", "needs both");
            assertRefused("triad group create half --lane test", "needs both");
            assertRefused("triad group create self --lane-of self --lane test", "its own lane");
            assertRefused("triad group create orphan --lane-of nobody --lane test", "does not exist");
            assertRefused("triad group create billing --no-lanes", "still has lanes");
            assertRefused("triad group delete billing", "still has lanes");

            group("broker-b").stop();
            assertPrints("triad group create late --lane-of billing --lane late", 1, "broker-b");
            assertFalse(succeed("triad group list").contains("late"), this::output);
            succeed("triad group create billing --paused");
        });
    }

    @Test
    void lane_takesItsMessagesFromItsCreationOn_andOthersAreNoLag() {
        run(2, () -> {
            List<String> audit = new ArrayList<>();
            consume("audit", "Orders", "*", audit);
            runOnce("billing", "Orders");
            sendInLane("Orders", "test", "early");
            createLane();
            sendInLane("Orders", "test", "marked");
            send("real", "more");
            assertEquals(3, lagOf("billing"));
            assertEquals(1, lagOf("billing-test"));
            assertContains(output() + succeed("triad group show billing"), "Its lanes: test (billing-test)");

            consume("billing", "Orders", "*", production);
            assertReceived(production, "early", "real", "more");
            String story = cluster.triad("triad explain marked --topic Orders").output();
            assertContains(story, "not its message");
            assertContains(story, "billing-test");

            consume("billing-test", "Orders", "*", canary);
            assertReceived(canary, "marked");
            assertEquals(List.of("early", "marked", "real", "more"), audit);
            assertEquals(0, lagOf("billing") + lagOf("billing-test"));
            assertFalse(succeed("triad group filtered").contains("billing"), this::output);
        });
    }

    @Test
    void deletedLane_neitherReturnsByItself_norGivesItsMessagesToTheParent() {
        run(1, () -> {
            createLane();
            consume("billing", "Orders", "*", production);
            Runnable stop = consume("billing-test", "Orders", "*", canary);
            sendInLane("Orders", "test", "handled");
            assertReceived(canary, "handled");
            stop.run();
            sendInLane("Orders", "test", "left");
            succeed("triad group delete billing-test");
            sendInLane("Orders", "test", "late");
            send("real");

            stop = consume("billing-test", "Orders", "*", canary);
            String status = awaitStatus("has no lane test, so neither it nor its lanes get 2 messages");
            assertContains(cluster.triad("triad explain late --topic Orders").output(), "waiting for a lane");
            assertReceived(canary, "handled");
            assertFalse(
                    status().lines().anyMatch(line -> line.matches(".*Consumer lag:.*billing-test.*")), this::status);
            stop.run();
            assertRefused("triad group create billing-test", "reserved for a lane");

            follow(status, "group create");
            stop = consume("billing-test", "Orders", "*", canary);
            assertReceived(canary, "handled", "left", "late");
            awaitStatusWithout("has no lane");

            stop.run();
            succeed("triad group delete billing-test");
            succeed("triad group undelete billing-test");
            assertContains(succeed("triad group show billing-test"), "is lane test of billing");
            succeed("triad group delete billing-test");
            sendInLane("Orders", "test", "given-up");
            succeed("triad group create billing --no-lanes");
            assertContains(output(), "are given up");
            sendInLane("Orders", "test", "ordinary");
            assertReceived(production, "real", "ordinary");
            assertPrints("triad group undelete billing-test", 1, "switched off");
        });
    }

    @Test
    void consumerThatStatesItsLane_startsOnlyInThatLane() {
        run(1, () -> {
            succeed("triad group create billing");
            BiFunction<String, String, String> refusal = (group, lane) -> assertThrows(
                            TriadClientException.class,
                            () -> member(group, "Orders", "*")
                                    .lane(lane)
                                    .startOrderly(_ -> OrderlyListener.Result.SUCCESS))
                    .getMessage();
            assertContains(refusal.apply("billing-test", "test"), "does not exist");
            assertContains(refusal.apply("billing", "test"), "is no lane");
            succeed(CREATE);
            assertContains(refusal.apply("billing-test", "blue"), "is lane test of billing");
        });
    }

    @Test
    void rollout_neitherReservesNorPassesOverTheMessagesOfALane() {
        run(1, () -> {
            createLane();
            consume("billing", "Orders", "paid", production);
            Runnable wider = consume("billing", "Orders", "paid || refunded", production);
            sim.sleep(Duration.ofSeconds(10));
            wider.run();
            sendInLane("Orders", "test", "refunded");
            send("paid");
            assertEquals(List.of("paid"), production);
            sim.sleep(Duration.ofSeconds(30));
            sendInLane("Orders", "test", "refunded");
            sim.sleep(Duration.ofSeconds(15));
            assertFalse(status().contains("has skipped"), this::status);
        });
    }

    /** Fills segments of the topic that the lanes share, and waits until the node has deleted them. */
    private void expireTheLog() {
        int sent = production.size() + sendSegments("Orders", 3);
        await(() -> production.size() >= sent);
        sim.sleep(Duration.ofSeconds(6));
        Cluster.Node node = cluster.nodes().get(0);
        long end = node.status().endPosition();
        shutDownFor(Duration.ofHours(80));
        succeed("triad broker clean " + node.address());
        await(() -> replicaOf(node).wholeLog().minPosition() > end - 2 * Cluster.SEGMENT_BYTES);
    }

    @Test
    void waitingMessages_areCopiedForward_andHoldNoOthers() {
        run(1, () -> {
            createLane();
            succeed("triad topic create Drafts --queues 1");
            runOnce("billing-test", "Drafts");
            consume("billing", "Orders", "*", production);
            sendInLane("Orders", "test", "first");
            sendInLane("Orders", "blue", "unclaimed");
            sendInLane("Drafts", "blue", "draft");
            expireTheLog();
            sendInLane("Orders", "test", "second");
            runOnce("billing", "Drafts");
            expireTheLog();
            assertEquals(2, lagOf("billing-test"));

            consume("billing-test", "Orders", "*", canary);
            assertReceived(canary, "first", "second");
            succeed("triad group create billing-blue --lane-of billing --lane blue");
            List<String> blue = new ArrayList<>();
            start(() -> SharedConsumer.builder("billing-blue")
                    .nameServers(cluster.addresses())
                    .lane("blue")
                    .subscribe("Orders", "*")
                    .subscribe("Drafts", "*")
                    .start(message -> {
                        blue.add(text(message));
                        return SharedListener.Result.SUCCESS;
                    }));
            await(() -> blue.size() >= 2);
            assertEquals(Set.of("unclaimed", "draft"), Set.copyOf(blue));

            // A reader from the first message passes the rows whose records are gone.
            List<String> audit = new ArrayList<>();
            consume("audit", "Orders", "*", audit);
            send("last");
            await(() -> audit.contains("last"));
            assertEquals(List.of("first", "unclaimed"), audit.subList(0, 2));
        });
    }

    @Test
    void pruneAndReset_giveUpALanesMessages_andKeepTheLane() {
        run(1, () -> {
            createLane();
            runOnce("billing", "Orders");
            sendInLane("Orders", "test", "abandoned");
            sim.sleep(Duration.ofSeconds(30));
            shutDownFor(Duration.ofHours(80));
            assertContains(succeed("triad group prune"), "drop topic");
            assertEquals(0, lagOf("billing-test"));
            sendInLane("Orders", "test", "skipped");
            succeed("triad group reset billing-test --topic Orders --to now");
            assertContains(succeed("triad group clone billing billing-v2"), "copies no lanes");
            sendInLane("Orders", "test", "wanted");
            start(() -> PushConsumer.builder("billing-test")
                    .nameServers(cluster.addresses())
                    .subscribe("Orders", "*")
                    .startOrderly(all -> {
                        all.forEach(message -> canary.add(text(message)));
                        return OrderlyListener.Result.SUCCESS;
                    }));
            assertReceived(canary, "wanted");
        });
    }

    @Test
    void lanes_areRefused_untilTheUpgradeIsFinalized() {
        simulate(1, () -> {
            foundAtLevel(8, configure("broker-a", 1).nodes.get(0));
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            succeed("triad group create billing");
            assertRefused(CREATE, "triad upgrade finalize");
            assertRefused("triad group create billing --lanes", "triad upgrade finalize");
            succeed("triad upgrade finalize");
            succeed(CREATE);
        });
    }

    @Test
    void brokerGroupThatJoinsAtALowerLevel_holdsMessagesBack_andAppliesTheLanesToThemLater() {
        simulate(1, () -> {
            add("broker-a", 1);
            sim.sleep(Duration.ofSeconds(5));
            createLane();
            Cluster.Group late = configure("broker-b", 1);
            foundAtLevel(8, late.nodes.get(0));
            late.start();
            sim.sleep(Duration.ofSeconds(20));
            succeed("triad topic create Orders --queues 1 --group broker-b");
            sendInLane("Orders", "test", "marked");
            send("real");
            consume("billing", "Orders", "*", production);
            consume("billing-test", "Orders", "*", canary);
            List<String> passedOn = new ArrayList<>();
            start(() -> member("relay", "Orders", "*").startOrderly(all -> {
                all.forEach(message -> passedOn.add(String.valueOf(message.lane())));
                return OrderlyListener.Result.SUCCESS;
            }));
            sim.sleep(Duration.ofSeconds(15));
            assertEquals(8, late.nodes.get(0).status().featureLevel());
            assertEquals(List.of("test", "null"), passedOn);
            assertEquals(List.of(), production);
            assertEquals(List.of(), canary);

            succeed("triad upgrade finalize");
            assertReceived(production, "real");
            assertReceived(canary, "marked");
        });
    }

    @Test
    void clone_carriesNothingAcrossLanes() {
        run(1, () -> {
            createLane();
            succeed("triad group create billing-blue --lane-of billing --lane blue");
            runOnce("billing", "Orders");
            runOnce("billing-test", "Orders");
            assertPrints("triad group clone billing-test billing --dry-run", 1, "shares no messages");
            assertPrints("triad group clone billing-test billing-blue", 1, "shares no messages");
            try (Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
                assertContains(
                        assertThrows(
                                        TriadClientException.class,
                                        () -> admin.consumerGroups().cloneOffsets("billing", "billing-test", null))
                                .getMessage(),
                        "shares no messages");
            }

            sendInLane("Orders", "test", "marked");
            send("real");
            List<String> failed = new ArrayList<>();
            Runnable stop = start(() -> member("audit", "Orders", "*").startConcurrent(all -> {
                all.forEach(message -> failed.add(text(message)));
                return ConcurrentListener.Result.RETRY_LATER;
            }));
            await(() -> failed.size() >= 2);
            stop.run();
            assertContains(succeed("triad group clone audit billing"), "leaves out the waiting retries");
            succeed("triad group clone audit billing-test");
            sim.sleep(Duration.ofSeconds(40));
            consume("billing", "Orders", "*", production);
            consume("billing-test", "Orders", "*", canary);
            assertReceived(production, "real");
            assertReceived(canary, "marked");
        });
    }

    @Test
    void drain_waitsForTheMessagesOfAMissingLane() {
        run(2, () -> {
            createLane();
            consume("billing", "Orders", "*", production);
            withProducer(producer -> producer.send(
                    new Message("Orders", "unclaimed".getBytes(UTF_8)).withLane("blue"),
                    new MessageQueue("Orders", "broker-b", 0)));
            assertPrints("triad broker drain broker-b --grace 0 --wait 20", 1, "1 no-lane");

            succeed("triad group create billing-blue --lane-of billing --lane blue");
            consume("billing-blue", "Orders", "*", canary);
            assertReceived(canary, "unclaimed");
            succeed("triad broker drain broker-b --wait 60");
        });
    }

    @Test
    void laneOfAnotherParent_neitherWarnsNorBlocksADrain() {
        run(2, () -> {
            createLane();
            succeed("triad group create ledger --lanes");
            consume("ledger", "Orders", "*", production);
            withProducer(producer -> producer.send(
                    new Message("Orders", "A", "invoice", new byte[1]).withLane("test"),
                    new MessageQueue("Orders", "broker-b", 0)));
            assertContains(cluster.triad("triad explain invoice --topic Orders").output(), "not its message");
            sim.sleep(Duration.ofSeconds(30));
            assertFalse(status().contains("has no lane"), this::status);
            succeed("triad broker drain broker-b --grace 0 --wait 60");
        });
    }

    @Test
    void laneOfAnotherParent_isKeptForTheRetentionTime_andADeletedLaneForGood() {
        run(1, () -> {
            createLane();
            succeed("triad group create ledger");
            succeed("triad group create ledger-canary --lane-of ledger --lane blue");
            succeed("triad group delete ledger-canary");
            // Only billing has the lane now, and even the name of ledger's deleted lane.
            succeed("triad group create ledger-canary --lane-of billing --lane blue");
            consume("ledger", "Orders", "*", production);
            sendInLane("Orders", "blue", "owed");
            sendInLane("Orders", "test", "old");
            expireTheLog();
            sendInLane("Orders", "test", "recent");
            assertFalse(awaitStatus("ledger has no lane blue").contains("no lane test"), this::status);

            succeed("triad group create ledger-test --lane-of ledger --lane test");
            assertEquals(1, lagOf("ledger-test"));
            consume("ledger-test", "Orders", "*", canary);
            assertReceived(canary, "recent");
            succeed("triad group create ledger-blue --lane-of ledger --lane blue");
            consume("ledger-blue", "Orders", "*", canary);
            assertReceived(canary, "recent", "owed");
        });
    }

    @Test
    void expiredMessage_waitsForNoLane() {
        run(1, () -> {
            createLane();
            consume("billing", "Orders", "*", production);
            withProducer(producer -> producer.send(new Message("Orders", "A", "offer", new byte[1])
                    .withLane("blue")
                    .withTimeToLive(Duration.ofSeconds(20))));
            assertContains(cluster.triad("triad explain offer --topic Orders").output(), "waiting for a lane");
            sim.sleep(Duration.ofSeconds(30));
            assertContains(cluster.triad("triad explain offer --topic Orders").output(), "its time to live is over");
        });
    }

    private void withProducer(Consumer<Producer> sends) {
        sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer =
                    Producer.builder("shop").nameServers(cluster.addresses()).build()) {
                sends.accept(producer);
            }
        });
        sim.sleep(Duration.ofSeconds(2));
    }

    private static Message named(String name, String body) {
        return new Message("Orders", body.getBytes(UTF_8)).withName(name).withDelay(Duration.ofSeconds(20));
    }

    @Test
    void namesOfDelayedMessages_belongToTheirLane_butNotToAnApplicationsOwnProperty() {
        run(2, () -> {
            List<ReceivedMessage> causes = new ArrayList<>();
            start(() -> member("relay", "Orders", "*").startOrderly(all -> {
                causes.addAll(all);
                return OrderlyListener.Result.SUCCESS;
            }));
            List<String> audit = new ArrayList<>();
            consume("audit", "Orders", "*", audit);
            withProducer(producer -> {
                producer.send(named("17", "replaced"));
                producer.send(named("17", "ordinary").putUserProperty("lane", "test"));
                producer.send(Message.cancellation("Orders", "17").withLane("test")); // before that lane exists
            });
            assertReceived(audit, "ordinary");

            createLane();
            String longest = "n".repeat(255);
            withProducer(producer -> {
                for (String name : List.of("17", "18", "19", longest)) {
                    producer.send(named(name, "real-" + name.length()));
                    producer.send(named(name, "cancelled").withLane("test"));
                }
                producer.send(named("17", "marked").putUserProperty("lane", "test"));
                producer.send(named("20", "own").putUserProperty("lane", "3"));
                producer.send(Message.cancellation("Orders", "20"));
                // As the Spring starter does for a listener's message.
                try (PassedLane _ = PassedLane.of(causes.getFirst().withLanesInUse())) {
                    producer.send(Message.cancellation("Orders", "18"));
                }
                producer.send(Message.cancellation("Orders", longest).withLane("test"));
            });
            succeed("triad message cancel Orders 19 --lane test");
            sim.sleep(Duration.ofSeconds(30));
            assertEquals(
                    List.of("marked", "ordinary", "real-2", "real-2", "real-2", "real-255"),
                    audit.stream().sorted().toList());
        });
    }

    @Test
    void misspeltLaneThatIsPassedOn_leavesProductionsNamedMessageAlone() {
        run(1, () -> {
            createLane();
            List<ReceivedMessage> causes = new ArrayList<>();
            start(() -> member("relay", "Orders", "*").startOrderly(all -> {
                causes.addAll(all);
                return OrderlyListener.Result.SUCCESS;
            }));
            List<String> audit = new ArrayList<>();
            consume("audit", "Orders", "*", audit);
            withProducer(producer -> producer.send(named("cause", "misspelt").withLane("tset")));
            assertReceived(audit, "misspelt");

            withProducer(producer -> {
                producer.send(named("17", "real"));
                try (PassedLane _ = PassedLane.of(causes.getFirst().withLanesInUse())) {
                    producer.send(Message.cancellation("Orders", "17"));
                }
            });

            assertReceived(audit, "misspelt", "real");
        });
    }

    @Test
    void deletedLane_keepsItsMessagesInATopicOfItsOwn_andTakesNoOffsets() {
        run(1, () -> {
            createLane();
            succeed("triad topic create Drafts --queues 1");
            runOnce("billing-test", "Drafts");
            consume("billing", "Orders", "*", production);
            sendInLane("Drafts", "test", "draft");
            succeed("triad group delete billing-test");
            awaitStatus("its lanes get 1 message of Drafts");
            assertPrints("triad group clone billing billing-test", 1, "lane");
            assertPrints("triad group reset billing-test --topic Drafts --to now", 1, "was a lane, and is deleted");
            runOnce("audit", "Orders");
            assertPrints("triad group clone audit billing-test", 1, "was a lane, and is deleted");
            succeed("triad group delete audit");
            expireTheLog();

            succeed(CREATE);
            consume("billing-test", "Drafts", "*", canary);
            assertReceived(canary, "draft");
        });
    }

    @Test
    void skipAndResetPlan_leaveOtherLanesMessagesOut() {
        run(1, () -> {
            createLane();
            send("first");
            runOnce("billing", "Orders");
            sendInLane("Orders", "test", "marked");
            send("real");
            assertContains(succeed("triad group reset billing --topic Orders --to now --dry-run"), "Skipped: 1,");
            assertContains(succeed("triad group reset billing-test --topic Orders --to now --dry-run"), "Skipped: 1,");

            assertContains(succeed("triad group skip billing --topic Orders --queue 0 --offset 1"), "another lane");
            assertContains(
                    succeed("triad group skip billing --topic Orders --queue 0 --offset 2"), "to the dead letters");
            List<String> letters = new ArrayList<>();
            consume("inspector", "%DLQ%billing", "*", letters);
            assertReceived(letters, "real");

            runOnce("billing-test", "Orders");
            assertContains(
                    succeed("triad group reset billing --topic Orders --to begin --dry-run"), "Delivered again: 2 ");
            assertContains(
                    succeed("triad group reset billing-test --topic Orders --to begin --dry-run"),
                    "Delivered again: 1 ");
        });
    }

    @Test
    void messageWithAnInvalidLane_endsWithItsRetentionTime() {
        run(1, () -> {
            createLane();
            consume("billing", "Orders", "*", production);
            withProducer(producer ->
                    producer.send(new Message("Orders", "lost".getBytes(UTF_8)).putUserProperty("lane", "test ")));
            awaitStatus("retention deletes these messages");
            expireTheLog();
            awaitStatusWithout("has no lane");
        });
    }

    @Test
    void export_recreatesLanesInAnotherCluster(@TempDir Path directory) {
        Path file = directory.resolve("settings.json");
        run(1, () -> {
            succeed("triad group create billing");
            succeed("triad group create a-canary --lane-of billing --lane test");
            succeed("triad config export");
            Files.writeString(file, standardOutput());
        });
        run(1, () -> {
            succeed("triad config import " + file);
            assertContains(succeed("triad group show billing"), "Its lanes: test (a-canary)");
        });
    }
}
