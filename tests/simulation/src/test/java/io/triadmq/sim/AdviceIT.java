package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows the advice that skips, replays, resends or deletes messages. The problem must end, and no other message may be harmed, also
 * if the operator runs the command late or twice.
 */
@Tag("system")
final class AdviceIT extends AdviceFixture {
    /** A legal name that a shell would take for a pipeline. */
    private static final String GROUP = "eu|billing";

    private static final String DRAIN = "triad broker drain broker-b --grace 1 --settle 0 --wait 10";
    private static final String EXAMPLE_TIME = "2026-12-17T10:00";

    private final List<String> received = new ArrayList<>();

    private Runnable consume(String group) {
        return consume(group, "Orders", "*", received);
    }

    @Test
    @Follows("StalledListeners: group skip")
    void skip_movesOnlyTheBlockingMessage() {
        run(1, () -> {
            send("first", "bad", "second");
            consume(GROUP);
            String advice = awaitStatus("triad group skip");

            follow(advice, "group skip");
            awaitStatusWithout("triad group skip");
            send("bad", "third");
            follow(advice, "group skip");

            assertReceived(received, "first", "second");
            awaitStatus("has 1 open dead letter");
        });
    }

    @Test
    @Follows("DeadLetterConditions: dlq resend")
    void resend_deliversEachLetterOnce_andOnlyToItsConsumerGroup() {
        run(1, () -> {
            List<String> others = new ArrayList<>();
            consume("shipping", "Orders", "*", others);
            deadLetter(GROUP, "letter");
            String advice = awaitStatus("open dead letter");
            consume(GROUP);

            follow(advice, "dlq resend");
            follow(advice, "dlq resend");

            assertReceived(received, "letter");
            assertReceived(others, "letter");
            awaitStatusWithout("open dead letter");
        });
    }

    @Test
    @Follows("DeadLetterConditions: dlq discard")
    void discard_leavesLaterLettersOpen_alsoWithALongName() {
        run(1, () -> {
            String group = "g".repeat(120);
            deadLetter(group, "seen");
            String advice = awaitStatus("open dead letter");
            follow(advice, "dlq discard");
            awaitStatusWithout("open dead letter");

            deadLetter(group, "unseen");
            assertContains(follow(advice, "dlq discard"), "discarded 0 ");
        });
    }

    @Test
    @Follows("NextCommands: group skip")
    void skipFromAStory_movesOnlyTheBlockingMessage() {
        run(1, () -> {
            send("bad", "second");
            consume(GROUP);
            awaitStatus("triad group skip");
            String advice = succeed("triad explain key");

            follow(advice, "group skip");
            send("bad", "third");
            follow(advice, "group skip");

            assertReceived(received, "second");
        });
    }

    @Test
    @Follows("NextCommands: dlq resend")
    void resendFromAStory_deliversOnlyItsLetter() {
        run(1, () -> {
            deadLetter(GROUP, "first", "second");
            consume(GROUP);

            follow(succeed("triad explain key"), "dlq resend");

            assertReceived(received, "first");
        });
    }

    @Test
    @Follows("NextCommands: dlq discard")
    void discardFromAStory_closesOnlyTheLetterThatAResetHasDelivered() {
        run(1, () -> {
            deadLetter(GROUP, "first", "second");
            succeed("triad group reset " + GROUP + " --topic Orders --to begin");
            consume(GROUP);
            assertReceived(received, "first", "second");
            String advice = succeed("triad explain key");

            assertContains(follow(advice, "dlq discard"), "discarded 1 ");
            assertContains(follow(advice, "dlq discard"), "discarded 0 ");

            awaitStatus("open dead letter");
            assertReceived(received, "first", "second");
        });
    }

    @Test
    @Follows("NextCommands: group reset")
    void rewindFromAStory_skipsNothing() {
        run(1, () -> {
            send("missed");
            succeed("triad group reset billing --topic Orders --to now");
            String advice = succeed("triad explain key");
            send("later");

            follow(advice, "group reset");
            follow(advice, "group reset");
            consume("billing");

            assertReceived(received, "missed", "later");
        });
    }

    @Test
    void listenerOnTheDeadLetters_isNamedBeforeAResend() {
        run(1, () -> {
            deadLetter("billing", "letter");
            Runnable stop = consume("repairs", "%DLQ%billing", "*", received);
            assertReceived(received, "letter");
            stop.run();

            String advice = awaitStatus("open dead letter");
            assertContains(advice, "consumer group repairs");
            assertContains(succeed("triad dlq resend billing --open --dry-run"), "consumer group repairs");
            follow(advice, "dlq (resend|discard)");

            awaitStatusWithout("open dead letter");
            consume("billing");
            assertReceived(received, "letter");
        });
    }

    @Test
    @Follows("UnreadRetries: group reset")
    void skipOfUnreadRetries_neitherSkipsNorRepeatsLaterRetries() {
        run(1, () -> {
            deadLetter("billing", "unwanted");
            succeed("triad dlq resend billing --open");
            Runnable stop = start(() -> member("billing", "Orders", "*")
                    .broadcasting(sim.directory().resolve("offsets"))
                    .startConcurrent(all -> ConcurrentListener.Result.SUCCESS));
            String advice = awaitStatus("triad group reset");
            follow(advice, "group reset");
            awaitStatusWithout("triad group reset");
            stop.run();

            deadLetter("billing", "wanted");
            succeed("triad dlq resend billing --open");
            sim.sleep(Duration.ofSeconds(15));
            follow(advice, "group reset");
            consume("billing");
            assertReceived(received, "wanted");
            follow(advice, "group reset");
            assertReceived(received, "wanted");
        });
    }

    @Test
    @Follows("GroupShowCommand: group reset")
    void firstOffsets_areNotSetAgainOnceTheConsumerGroupHasRead() {
        run(1, () -> {
            send("first");
            succeed("triad group create billing");
            String advice = succeed("triad group show billing").replace("TOPIC", "Orders");
            follow(advice, "group reset");
            assertFalse(succeed("triad group show billing").contains("no committed offsets"));
            consume("billing");
            assertReceived(received, "first");

            follow(advice, "group reset");
            assertReceived(received, "first");
        });
    }

    @Test
    void resetAfterALoss_skipsNothingOfAConsumerGroupThatLags() {
        run(1, () -> {
            succeed("triad group reset billing --topic Orders --to begin");
            send("before");
            String advice = page("operate/consumers-after-loss.md").replace(EXAMPLE_TIME, Long.toString(sim.millis()));
            sim.sleep(Duration.ofSeconds(1));
            send("after");

            follow(advice, "group reset");
            consume("billing");
            assertReceived(received, "before", "after");
            follow(advice, "group reset");
            assertReceived(received, "before", "after", "after");
        });
    }

    @Test
    void skipOfLostArchiveFiles_sparesOtherBrokerGroups() {
        run(2, () -> {
            succeed("triad topic create Single --queues 1 -g broker-b");
            sendTo("Single", "elsewhere");
            succeed("triad topic create Single --queues 1 -g broker-a --force");
            String advice = page("operate/backup.md")
                    .replace(EXAMPLE_TIME, Long.toString(sim.millis()))
                    .replace("Orders", "Single");
            sim.sleep(Duration.ofSeconds(5));

            follow(advice, "group reset");
            consume("billing", "Single", "*", received);
            assertReceived(received, "elsewhere");
            assertFalse(attempt(advice.replace("broker-a", "broker-x"), "group reset")
                    .ok());
        });
    }

    @Test
    @Follows("RolloutConditions: group replay")
    void replay_deliversThePassedOverMessagesOnce_andWarnsOfTheirOrder() {
        run(1, () -> {
            Runnable oldVersion = rollBack();
            oldVersion.run();
            consume(GROUP, "Orders", "paid || refunded", received);
            sim.sleep(Duration.ofSeconds(30));
            String advice = awaitStatus("which a member wants");

            assertContains(follow(advice, "group replay"), "out of order");
            assertReceived(received, "paid", "refunded", "paid");
            awaitStatusWithout("has skipped");
            follow(advice, "group replay");
            assertReceived(received, "paid", "refunded", "paid");
        });
    }

    @Test
    @Follows("RolloutConditions: group dismiss")
    void dismiss_movesNoOffset() {
        run(1, () -> {
            rollBack().run();
            String advice = awaitStatus("has skipped");
            send("paid");

            follow(advice, "group dismiss");
            follow(advice, "group dismiss");

            awaitStatusWithout("has skipped");
            consume(GROUP, "Orders", "paid", received);
            assertReceived(received, "paid", "paid");
        });
    }

    @Test
    void dismiss_sparesMessagesThatWerePassedOverLater() {
        run(1, () -> {
            rollBack();
            String advice = awaitStatus("has skipped 1 ");
            sim.sleep(Duration.ofSeconds(5));
            send("refunded", "paid");
            String later = awaitStatus("has skipped 2 ");

            assertFalse(attempt(advice, "group dismiss").ok());

            assertContains(follow(later, "group dismiss"), "Dismissed 2 ");
        });
    }

    @Test
    void hintToCreateATopic_quotesItsName() {
        run(1, () -> {
            for (String command : List.of("triad topic route a|b", "triad topic expand a|b --queues 2")) {
                assertContains(cluster.triad(command).output(), "triad topic create 'a|b'");
            }
        });
    }

    /** Leaves the old version running, which has passed over one message. */
    private Runnable rollBack() {
        Runnable oldVersion = consume(GROUP, "Orders", "paid", received);
        Runnable newVersion = consume(GROUP, "Orders", "paid || refunded", received);
        sim.sleep(Duration.ofSeconds(10));
        newVersion.run();
        send("refunded", "paid");
        assertReceived(received, "paid");
        return oldVersion;
    }

    @Test
    @Follows("LayoutMonitor: topic barriers")
    void releaseOfABarrier_doesNotGiveUpTheOrderOfALaterChange() {
        run(1, () -> {
            send("bad");
            consume("billing");
            succeed("triad topic expand Orders --queues 2 --keep-order --settle 0");
            send("second");
            String advice = awaitStatus("--release");
            follow(advice, "topic barriers");
            follow(advice, "topic barriers");
            awaitStatusWithout("--release");

            succeed("triad topic expand Orders --queues 5 --keep-order --settle 0");
            send("third");
            assertFalse(attempt(advice, "topic barriers").ok());
            awaitStatus("--release");
        });
    }

    @Test
    @Follows("TrashUpkeep: topic purge")
    void purge_sparesALaterDeletionOfTheName() {
        run(2, () -> {
            String advice = deleteTwice();

            follow(advice, "topic purge");
            assertFalse(attempt(advice, "topic purge").ok());

            awaitStatusWithout("the trash holds");
            succeed("triad topic undelete Late");
            consume("billing", "Late", "*", received);
            assertReceived(received, "second");
        });
    }

    @Test
    @Follows("TrashUpkeep: topic undelete")
    void undelete_bringsBackTheDeletionThatTheConditionMeans() {
        run(2, () -> {
            follow(deleteTwice(), "topic undelete");

            consume("billing", "NEW-NAME", "*", received);
            assertReceived(received, "first");
            awaitStatusWithout("the trash holds");
        });
    }

    /** Deletes a topic while its broker group is cut off, and later a new topic of that name. Returns the advice on the first. */
    private String deleteTwice() {
        succeed("triad catalog own broker-a");
        succeed("triad topic create Late --queues 1 -g broker-b");
        Cluster.Node holder = cluster.nodes().get(1);
        sim.network().cut(cluster.nodes().get(0).host, holder.host);
        sim.network().cut(holder.host, cluster.nodes().get(0).host);
        sendTo("Late", "first");
        holder.stop();
        sim.sleep(Duration.ofSeconds(10));
        succeed("triad topic delete Late");
        sim.network().healAll();
        holder.start();
        String advice = awaitStatus("the trash holds");
        succeed("triad topic create Late --queues 1 -g broker-a");
        sendTo("Late", "second");
        succeed("triad topic delete Late");
        return advice;
    }

    @Test
    void drain_countsTheUnreadMessagesInTheTrash() {
        run(2, () -> {
            succeed("triad topic create Old --queues 1 -g broker-b");
            sendTo("Old", "read");
            Runnable stop = consume("billing", "Old", "*", received);
            assertReceived(received, "read");
            stop.run();
            sendTo("Old", "unread", "unread");
            succeed("triad topic delete Old");

            String report = succeed(DRAIN);
            assertFalse(report.contains("Nothing is left"), report);
            assertContains(report, "2 unread message(s) in its trash");

            assertContains(follow(report, "broker drain"), "after newer ones");
            succeed("triad topic undelete Old");
            consume("billing", "Old", "*", received);
            assertReceived(received, "read", "unread", "unread");
        });
    }

    @Test
    @Follows("DrainReport: dlq export")
    void drain_advisesAbandoningDeadLetters_onlyWhenNoMoreCanCome() {
        run(2, () -> {
            succeed("triad topic delete Orders");
            succeed("triad topic create Orders --queues 1 -g broker-b");
            deadLetter("billing", "first");
            send("second");
            String early = cluster.triad(DRAIN).output();
            assertFalse(early.contains("--ignore"), early);

            start(() -> member("billing", "Orders", "*").startConcurrent(all -> ConcurrentListener.Result.DEAD_LETTER));
            Path file = sim.directory().resolve("letters.jsonl");
            follow(cluster.triad(DRAIN).output().replace("GROUP FILE", "billing " + file), "dlq export");

            succeed(DRAIN + " --ignore %DLQ%billing");
            assertEquals(2, Files.readAllLines(file).size());
        });
    }

    @Test
    void copyOfABacklog_movesEachMessageOnce() {
        run(1, () -> {
            succeed("triad group reset billing --topic Orders --to begin");
            send("backlog");
            String advice = page("operate/consumer-states.md");
            follow(advice, "topic create Relief");

            follow(advice, "topic copy");
            follow(advice, "topic copy");

            consume("billing");
            consume("billing-relief", "Relief", "*", received);
            assertReceived(received, "backlog");
        });
    }

    @Test
    void deletionOfAnUnusedConsumerGroup_isRefusedOnceItRunsAgain_andCanBeUndone() {
        run(1, () -> {
            String advice = page("operate/disk-full.md").replace("GROUP", "billing");
            send("read");
            Runnable stop = consume("billing");
            assertReceived(received, "read");
            assertFalse(attempt(advice, "group delete").ok());
            assertFalse(attempt(page("develop/deployments.md").replace("Refunds", "Orders"), "group delete")
                    .ok());
            stop.run();
            send("unread");

            follow(advice, "group delete");

            succeed("triad group undelete billing");
            consume("billing");
            assertReceived(received, "read", "unread");
        });
    }

    @Test
    @Follows("BacklogConditions: group prune")
    void prune_freesTheDiskOfAbandonedBacklogs_andSparesANightlyJob() {
        run(1, () -> {
            Cluster.Node node = cluster.nodes().get(0);
            succeed("triad topic create Refunds --queues 1");
            List<String> abandoned = List.of("retired", "web-1f3a", "web-77c0", "shipping");
            abandoned.forEach(group -> runOnce(group, "Orders"));
            runOnce("nightly", "Orders");
            consume("shipping", "Refunds", "*", new ArrayList<>());
            consume("healthy", "Orders", "*", new ArrayList<>());
            sendSegments("Orders", 10);
            sim.sleep(Duration.ofSeconds(70));
            assertFalse(status().contains("retention keeps"), this::status);

            SizedDisk.fill(node, 71);
            String early = awaitStatus("the disk is 71 % full");
            abandoned.forEach(group -> assertContains(early, "Orders that consumer group " + group + " has not read"));
            assertFalse(early.contains("consumer group healthy"), early);
            assertContains(follow(early, "group prune"), "deleted 0 ");

            shutDownFor(Duration.ofHours(56));
            runOnce("nightly", "Orders");
            send("tonight");
            sim.sleep(Duration.ofSeconds(30));
            shutDownFor(Duration.ofHours(24));
            SizedDisk disk = SizedDisk.fill(node, 71);
            String advice = awaitStatus("although the oldest have expired");
            assertContains(follow(early, "group prune"), "deleted 0 ");
            assertContains(succeed("triad group prune --dry-run"), "would have deleted 4 ");
            assertEquals(71, disk.usedPercent());

            assertContains(follow(advice, "group prune"), "deleted 4 ");
            assertContains(follow(advice, "group prune"), "deleted 0 ");

            await(() -> disk.usedPercent() <= 62);
            awaitStatusWithout("retention keeps");
            String groups = succeed("triad group list");
            assertTrue(groups.contains("shipping") && !groups.contains("web-"), groups);
            consume("nightly");
            assertReceived(received, "tonight");
        });
    }

    @Test
    void commitByHand_deliversOnlyThatTransaction_once() {
        run(1, () -> {
            List<String> ids = new ArrayList<>();
            start(() -> {
                TransactionProducer producer = TransactionProducer.builder("payers")
                        .nameServers(cluster.addresses())
                        .check((half, id) -> Resolution.UNKNOWN)
                        .build();
                for (String body : List.of("committed", "open")) {
                    producer.send(new Message("Orders", body.getBytes(UTF_8)), (half, id) -> {
                        ids.add(id);
                        return Resolution.UNKNOWN;
                    });
                }
                return producer;
            });
            String advice = page("operate/stuck-transactions.md").replace("7F00000100012A9F", ids.get(0));

            follow(advice, "transaction commit");
            assertFalse(attempt(advice, "transaction commit").ok());

            consume("billing");
            assertReceived(received, "committed");
            assertContains(succeed("triad transaction list"), ids.get(1));
        });
    }
}
