package io.triadmq.sim.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ResendRun;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tools that count, move or drop a consumer group's work see its retries and dead letters, and resend a dead letter once. */
@Tag("release")
final class OperatorWorkIT extends MessagingFixture {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(40);
    private static final Duration PAST_THE_RETRIES = Duration.ofSeconds(50);

    /** Where a failed message waits. */
    enum Waits {
        AS_TIMER,
        IN_RETRY_QUEUE,
        AS_LEASE
    }

    private final List<String> received = new ArrayList<>();

    @Test
    void resetToAPastTime_skipsNothing_unlessAFlagAsksForIt() {
        run(1, () -> {
            succeed("triad group reset billing --topic Orders --to begin");
            send("Orders", 20);
            sim.sleep(Duration.ofSeconds(2));
            String reset = "triad group reset billing --topic Orders --to " + sim.millis();
            sim.sleep(Duration.ofSeconds(2));

            assertPrints(reset, 0, "Skipped: 0,");
            assertContains(output(), "--forward-only");
            assertEquals(20, lag());

            assertPrints(reset + " --forward-only", 0, "Skipped: 20,");
            assertEquals(0, lag());
        });
    }

    @ParameterizedTest
    @EnumSource(Waits.class)
    void resetToNow_dropsTheRetriesOfItsTopicOnly_alsoAcrossAFailover(Waits waits) {
        run(3, () -> {
            failAll(waits);

            assertPrints("triad group reset billing --topic Orders --to now --dry-run", 0, "Skipped: 5,");
            succeed("triad group reset billing --topic Orders --to now");
            crashLeader();

            assertEquals(List.of("Refunds-0", "Refunds-1"), consumeAll("billing", waits));
            assertPrints("triad explain Orders-0", 0, "left out: an offset reset");
        });
    }

    @ParameterizedTest
    @EnumSource(Waits.class)
    void resetBackwards_announcesEachMessageThatThenArrives(Waits waits) {
        run(1, () -> {
            failAll(waits);
            long expected = waits == Waits.AS_LEASE ? 5 : 10;

            assertPrints(
                    "triad group reset billing --topic Orders --to begin", 0, "To be delivered: " + expected + ",");

            assertEquals(expected + 2, consumeAll("billing", waits).size());
        });
    }

    @Test
    void resetBackwards_countsTheAcknowledgedMessagesBehindAFailedOne() {
        run(1, () -> {
            send("Orders", 5);
            try (var _ = consume("billing", Waits.AS_LEASE, key -> !key.equals("Orders-0"))) {
                until("all deliveries", () -> received.size() == 5);
                sim.sleep(Duration.ofSeconds(2));
            }

            assertPrints("triad group reset billing --topic Orders --to begin", 0, "Delivered again: 4 ");
        });
    }

    @Test
    void skipToATime_dropsOnlyTheOlderRetries_alsoOfAQueueThatHasPassedIt() {
        run(1, () -> {
            send("Orders", 2);
            sim.sleep(Duration.ofSeconds(2));
            long between = sim.millis();
            sim.sleep(Duration.ofSeconds(2));
            try (Producer producer = producer()) {
                producer.send(new Message("Orders", new byte[1]).withKeys(List.of("later")));
            }
            failFirst(3, Waits.AS_TIMER);

            assertPrints("triad group reset billing -t Orders --forward-only --to " + between, 0, "Skipped: 2,");

            assertEquals(List.of("later"), consumeAll("billing", Waits.AS_TIMER));
        });
    }

    @Test
    void resetToNow_dropsResentLettersThatAPopConsumerHolds_andKeepsThoseOfOtherTopics() {
        run(1, () -> {
            send("Refunds", 1);
            giveUp(2, 3);
            succeed("triad dlq resend billing --open");
            failFirst(3, Waits.AS_LEASE);

            assertPrints("triad group reset billing --topic Orders --to now", 0, "Skipped: 2, including 2 ");

            assertEquals(List.of("Refunds-0"), consumeAll("billing", Waits.AS_LEASE));
        });
    }

    @ParameterizedTest
    @EnumSource(Waits.class)
    void clone_givesTheTargetEachRetryOnce_andLeavesTheSourcesOwn(Waits waits) {
        run(1, () -> {
            failAll(waits);

            succeed("triad group clone billing successor");
            succeed("triad group clone billing successor");

            assertEquals(7, consumeAll("successor", waits).size());
            assertEquals(7, consumeAll("billing", waits).size());
        });
    }

    @Test
    void repeatedClone_copiesAResentLetterOnce_andNamesTheRetriesThatItReplaces() {
        run(1, () -> {
            giveUp(2, 2);
            succeed("triad dlq resend billing --open");

            succeed("triad group clone billing successor");
            assertPrints("triad group clone billing successor", 0, "drops up to 2 waiting retries of successor");

            assertEquals(List.of("Orders-0", "Orders-1"), consumeAll("successor", Waits.AS_TIMER));
        });
    }

    @Test
    void queueThatMovesPastOneMessage_keepsTheRetriesOfEarlierOnes() {
        run(1, () -> {
            failAll(Waits.AS_TIMER);
            send("Orders", 1);

            try (Admin admin = admin()) {
                admin.consumerGroups().resetQueue("billing", new MessageQueue("Orders", BROKER_GROUP, 0), 6);
            }

            assertEquals(7, consumeAll("billing", Waits.AS_TIMER).size());
        });
    }

    @Test
    void deletions_countTheRetries_andADroppedTopicTakesItsRetriesAlong() {
        run(1, () -> {
            failAll(Waits.AS_TIMER);

            awaitOutput("triad group delete billing --dry-run", 0, "7 waiting retries");
            assertPrints("triad group delete billing --topic Orders", 0, "5 waiting retries");

            assertPrints("triad group delete billing --dry-run", 0, "2 waiting retries");
        });
    }

    @Test
    void resend_sendsOnlyOpenLetters_unlessTheUserAsksAgain() {
        run(1, () -> {
            List<ReceivedMessage> letters = giveUp(3, 3);
            String resent = letters.get(0).msgId();
            String discarded = letters.get(1).msgId();
            succeed("triad dlq resend billing " + resent);
            succeed("triad dlq discard billing " + discarded);

            assertPrints("triad dlq resend billing " + resent, 0, "resent 0 ");
            assertPrints("triad dlq resend billing " + discarded, 1, "--again");
            assertPrints("triad dlq resend billing --all", 0, "resent 1 ");
            assertEquals(2, resentMessages());

            assertPrints("triad dlq resend billing --all --again", 0, "resent 3 ");
            assertEquals(5, resentMessages());
        });
    }

    /** Each run has read the states before the other one sends, so only the broker can refuse. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoRunsThatBothSawALetterOpen_sendItOnce(boolean withFailover) {
        run(3, () -> {
            ReceivedMessage letter = giveUp(1, 1).getFirst();
            try (Admin one = admin();
                    Admin other = admin()) {
                ResendRun first = one.deadLetters().startResend("billing", /* dryRun= */ false);
                ResendRun second = other.deadLetters().startResend("billing", /* dryRun= */ false);
                assertEquals(DeadLetterState.OPEN, first.stateOf(letter));
                assertEquals(DeadLetterState.OPEN, second.stateOf(letter));

                var sending = inBackground(() -> first.resend(letter));
                if (withFailover) {
                    sim.join(sending);
                    crashLeader();
                }
                second.resend(letter);
                sim.join(sending);

                assertEquals(1, first.sent() + second.sent());
                assertEquals(1, first.leftOut() + second.leftOut());
            }
            assertEquals(1, resentMessages());
        });
    }

    @Test
    void batch_leavesOutTheLettersThatAnotherOperatorHasClosedMeanwhile() {
        run(1, () -> {
            List<ReceivedMessage> letters = giveUp(6, 6);
            try (Admin admin = admin()) {
                ResendRun run = admin.deadLetters().startResend("billing", /* dryRun= */ false);
                List<ReceivedMessage> finished = new ArrayList<>();
                ResendRun.Batch batch = run.batch(/* again= */ false, finished::add);
                letters.forEach(batch::add);
                admin.deadLetters().discard(letters.getFirst().queue(), 1, 2);
                admin.deadLetters().resend("billing", letters.get(3));

                batch.flush();

                assertEquals(List.of(4, 2), List.of(run.sent(), run.leftOut()));
                assertEquals(letters, finished);
            }
            assertEquals(5, resentMessages());
        });
    }

    @Test
    void stoppedBatch_sendsNothingMore() {
        run(1, () -> {
            List<ReceivedMessage> letters = giveUp(6, 6);
            try (Admin admin = admin()) {
                ResendRun run = admin.deadLetters().startResend("billing", /* dryRun= */ false);
                ResendRun.Batch batch = run.batch(/* again= */ false, _ -> {}).until(() -> run.sent() > 0);
                letters.subList(0, 2).forEach(batch::add);
                batch.flush();

                letters.subList(2, 6).forEach(batch::add);
                batch.flush();

                assertEquals(2, run.sent());
            }
            assertEquals(2, resentMessages());
        });
    }

    /** The leader crashes at another step of the request each time. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 4, 6, 8, 10, 14, 20})
    void batch_isStoredOnceThroughAFailover(int crashAfterMillis) {
        run(3, () -> {
            List<ReceivedMessage> letters = giveUp(6, 6);
            try (Admin admin = admin()) {
                for (boolean again : List.of(false, true)) {
                    ResendRun run = admin.deadLetters().startResend("billing", /* dryRun= */ false);
                    ResendRun.Batch batch = run.batch(again, _ -> {});
                    letters.forEach(batch::add);

                    var sending = inBackground(batch::flush);
                    if (again == (crashAfterMillis % 4 == 0)) {
                        sim.sleep(Duration.ofMillis(crashAfterMillis));
                        crashLeader();
                    }
                    sim.join(sending);

                    assertEquals(List.of(6, 0), List.of(run.sent(), run.leftOut()));
                }
            }
            assertEquals(12, resentMessages());
        });
    }

    @Test
    void purgedLetter_isNotResent_andClosesNoLaterLetterAtItsOffset() {
        run(1, () -> {
            ReceivedMessage purged = giveUp(1, 1).getFirst();
            succeed("triad dlq purge billing");
            giveUp(1, 1);

            try (Admin admin = admin()) {
                var refusal = assertThrows(
                        RequestFailedException.class, () -> admin.deadLetters().resend("billing", purged));
                assertContains(refusal.getMessage(), "purged");
            }

            assertPrints("triad dlq resend billing --open", 0, "resent 1 ");
        });
    }

    private void run(int nodes, SimProcess.Action script) {
        simulate(1, () -> {
            start(nodes);
            awaitOutput("triad topic create Orders --queues 1", 0, "Orders");
            succeed("triad topic create Refunds --queues 1");
            script.run();
        });
    }

    /** Leaves 5 failed messages of Orders, and 2 of Refunds. */
    private void failAll(Waits waits) throws Exception {
        send("Refunds", 2);
        send("Orders", 5);
        failFirst(7, waits);
        if (waits == Waits.IN_RETRY_QUEUE) {
            sim.sleep(PAST_THE_RETRIES);
        }
    }

    private void failFirst(int deliveries, Waits waits) throws Exception {
        received.clear();
        try (var _ = consume("billing", waits, key -> false)) {
            until("the first deliveries", () -> received.size() == deliveries);
            sim.sleep(Duration.ofSeconds(2));
        }
    }

    /** Sends to Orders, and returns all dead letters once there are so many. */
    private List<ReceivedMessage> giveUp(int orders, int letterCount) throws Exception {
        send("Orders", orders);
        List<ReceivedMessage> letters = new ArrayList<>();
        try (var _ = push("billing").startConcurrent(all -> ConcurrentListener.Result.DEAD_LETTER);
                Admin admin = admin()) {
            until("the dead letters", () -> {
                letters.clear();
                admin.deadLetters().browse("billing", letters::add);
                return letters.size() == letterCount;
            });
        }
        return letters;
    }

    /** Returns the sorted keys of all messages that arrive until every retry is due. */
    private List<String> consumeAll(String group, Waits waits) throws Exception {
        received.clear();
        try (var _ = consume(group, waits, key -> true)) {
            sim.sleep(PAST_THE_RETRIES);
        }
        return received.stream().sorted().toList();
    }

    private AutoCloseable consume(String group, Waits waits, Predicate<String> succeeds) {
        Predicate<ReceivedMessage> listener = message -> {
            String key = message.property(PropertyName.KEYS);
            received.add(key);
            return succeeds.test(key);
        };
        if (waits == Waits.AS_LEASE) {
            return SharedConsumer.builder(group)
                    .nameServers(cluster.addresses())
                    .subscribe("Orders", "*")
                    .subscribe("Refunds", "*")
                    .startPosition(StartPosition.first())
                    .start(message -> listener.test(message)
                            ? SharedListener.Result.SUCCESS
                            : SharedListener.Result.later(RETRY_DELAY));
        }
        return push(group)
                .startConcurrent(all -> listener.test(all.getFirst())
                        ? ConcurrentListener.Result.SUCCESS
                        : ConcurrentListener.Result.retryLater(RETRY_DELAY));
    }

    private PushConsumerBuilder push(String group) {
        return PushConsumer.builder(group)
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .subscribe("Refunds", "*")
                .startPosition(StartPosition.first());
    }

    private void send(String topic, int count) {
        try (Producer producer = producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(new Message(topic, new byte[1]).withKeys(List.of(topic + "-" + i)));
            }
        }
    }

    private long lag() {
        try (Admin admin = admin()) {
            return admin.progress("billing", "Orders").getFirst().lag();
        }
    }

    private long resentMessages() {
        try (Admin admin = admin()) {
            return admin.content("%RETRY%billing").getFirst().endOffset();
        }
    }

    private Producer producer() {
        return Producer.builder("shop").nameServers(cluster.addresses()).build();
    }

    private Admin admin() {
        return new Admin(cluster.addresses(), TIMEOUT);
    }
}
