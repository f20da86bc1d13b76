package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.Message;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Retention on default settings: neither age nor a full disk deletes what a consumer or an operator has not finished. */
@Tag("system")
final class UnfinishedWorkIT extends AdviceFixture {
    private static final Duration BEYOND_RETENTION = Duration.ofHours(80);

    private final List<String> received = new ArrayList<>();

    private void run(History.Archive archive, SimProcess.Action script) {
        simulate(new History.Setup(List.of(3), 1, false, archive), () -> {
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            succeed("triad topic create Orders --queues 1");
            succeed("triad topic create Noise --queues 1");
            script.run();
        });
    }

    /** Fills segments with messages that nobody reads, lets them expire, and waits until every node has deleted them. */
    private void expireTheLog() {
        sendSegments("Noise", 3);
        long end = cluster.nodes().get(0).status().endPosition();
        shutDownFor(BEYOND_RETENTION);
        cluster.nodes().forEach(node -> succeed("triad broker clean " + node.address()));
        await(() -> cluster.nodes().stream()
                .allMatch(node -> replicaOf(node).wholeLog().minPosition() > end - 2 * Cluster.SEGMENT_BYTES));
    }

    private void failOver() {
        cluster.groups.get(0).leader().orElseThrow().crash();
        sim.sleep(Duration.ofSeconds(10));
    }

    private void keepsADeadLetter() {
        deadLetter("billing", "letter");
        expireTheLog();
        assertFalse(succeed("triad dlq resend billing --open --dry-run").contains("twice"));
        expireTheLog();
        failOver();

        String status = awaitStatus("take effect twice");
        assertContains(status, "has 1 open dead letter");
        assertFalse(status.contains("may delete"), status);
        consume("billing", "Orders", "*", received);
        assertContains(succeed("triad dlq resend billing --open"), "take effect twice");
        assertReceived(received, "letter");
    }

    @Test
    void openDeadLetter_outlivesItsSegment_andItsLateResendWarns() {
        run(History.Archive.NONE, this::keepsADeadLetter);
    }

    @Test
    void openDeadLetter_isCopiedOutOfTheArchive() {
        run(History.Archive.SMALL_DISKS, this::keepsADeadLetter);
    }

    @Test
    void backlogWhoseTimeToLiveIsOver_holdsNoSegment_andCausesNoWarning() {
        run(History.Archive.NONE, () -> {
            succeed("triad topic create Orders --ttl 1h");
            runOnce("billing", "Orders");
            sendSegments("Orders", 4);
            expireTheLog();

            String status = succeed("triad status");
            assertFalse(status.contains("not read") || status.contains("unread"), status);
            consume("billing", "Orders", "*", received);
            send("live");
            assertReceived(received, "live");
        });
    }

    @Test
    void timeToLive_isRefused_untilTheUpgradeIsFinalized() {
        simulate(1, () -> {
            foundAtLevel(8, configure("broker-a", 1).nodes.get(0));
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            succeed("triad topic create Orders --queues 1");

            assertPrints("triad topic create Orders --ttl 30s", 1, "triad upgrade finalize");
            assertPrints("triad message send Orders offer --ttl 30s", 1, "triad upgrade finalize");
            succeed("triad upgrade finalize");
            succeed("triad topic create Orders --ttl 30s");
        });
    }

    @Test
    void discardedDeadLetter_expires() {
        run(History.Archive.NONE, () -> {
            deadLetter("billing", "letter");
            follow(awaitStatus("open dead letter"), "dlq discard");
            expireTheLog();
            assertContains(succeed("triad dlq resend billing --all --dry-run"), "resent 0 ");
        });
    }

    @Test
    void smallBacklog_isCopiedForward_andNamed() {
        run(History.Archive.NONE, () -> {
            runOnce("billing", "Orders");
            send("first", "second");
            expireTheLog();

            awaitStatus("topic Orders that consumer group billing has not read (2), although the oldest have expired");
            failOver();
            consume("billing", "Orders", "*", received);
            assertReceived(received, "first", "second");
            awaitStatusWithout("retention keeps");
        });
    }

    @Test
    void subscriptionWithoutACommit_keepsItsMessages() {
        run(History.Archive.NONE, () -> {
            succeed("triad group create billing");
            send("before");
            Runnable stop = start(() -> PullConsumer.builder("billing")
                    .nameServers(cluster.addresses())
                    .subscribe("Orders", "*")
                    .build());
            sim.sleep(Duration.ofSeconds(5));
            stop.run();
            send("after");
            expireTheLog();
            failOver();

            consume("billing", "Orders", "*", received);
            assertReceived(received, "before", "after");
        });
    }

    @Test
    void passedOverMessage_canBeReplayed_afterAFullDiskHasDeletedItsSegment() {
        run(History.Archive.NONE, () -> {
            Runnable oldVersion = consume("billing", "Orders", "paid", new ArrayList<>());
            Runnable newVersion = consume("billing", "Orders", "paid || refunded", new ArrayList<>());
            sim.sleep(Duration.ofSeconds(10));
            newVersion.run();
            send("refunded", "paid");
            awaitStatus("has skipped");
            oldVersion.run();
            consume("reader", "Noise", "*", new ArrayList<>());
            sendSegments("Noise", 6);

            cluster.nodes().forEach(node -> SizedDisk.fill(node, 87));
            await(() -> cluster.nodes().stream().allMatch(node -> node.status().minPosition() > 0));

            consume("billing", "Orders", "paid || refunded", received);
            sim.sleep(Duration.ofSeconds(30));
            succeed("triad group replay billing --topic Orders");
            assertReceived(received, "refunded", "paid");
        });
    }

    @Test
    void expiredBacklog_staysOnAFullDisk_andTheRefusalOfASendNamesIt() {
        run(History.Archive.NONE, () -> {
            runOnce("billing", "Orders");
            int sent = sendSegments("Orders", 4);
            shutDownFor(BEYOND_RETENTION);
            cluster.nodes().forEach(node -> SizedDisk.fill(node, 87));
            awaitStatus("the disk is 87 % full");
            cluster.nodes().forEach(node -> SizedDisk.fill(node, 91));
            sim.sleep(Duration.ofSeconds(30));

            sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
                try (Producer producer = Producer.builder("shop")
                        .nameServers(cluster.addresses())
                        .build()) {
                    Message message = new Message("Noise", "refused".getBytes(UTF_8));
                    assertContains(
                            assertThrows(TriadClientException.class, () -> producer.send(message))
                                    .getMessage(),
                            "topic Orders that consumer group billing has not read (" + sent + ")");
                }
            });

            consume("billing", "Orders", "*", received);
            await(() -> received.size() >= sent);
            assertEquals(
                    IntStream.range(0, sent).mapToObj(Integer::toString).toList(),
                    received.stream().map(String::strip).toList());
            awaitStatusWithout("nearly full");
            send("accepted");
        });
    }

    @Test
    void operatorsRequests_stillDeleteABacklog() {
        run(History.Archive.NONE, () -> {
            succeed("triad topic create Short --queues 1 --attributes +reserve.time=1");
            runOnce("billing", "Orders");
            runOnce("audit", "Short");
            send("kept at first");
            sendTo("Short", "expired");
            expireTheLog();
            awaitStatus("consumer group billing has not read (1)");
            awaitStatusWithout("consumer group audit has not read");

            cluster.nodes().forEach(node -> node.edit("retention.protectUnread=false"));
            expireTheLog();
            expireTheLog();

            consume("billing", "Orders", "*", received);
            consume("audit", "Short", "*", received);
            assertReceived(received);
        });
    }

    @Test
    void finalize_refusesWhileABacklogHoldsExpiredMessages() {
        simulate(1, () -> {
            foundAtLevel(8, configure("broker-a", 1).nodes.get(0));
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            succeed("triad topic create Orders --queues 1");
            runOnce("forgotten", "Orders");
            sendSegments("Orders", 2);
            succeed("triad upgrade finalize --dry-run");
            shutDownFor(BEYOND_RETENTION);

            assertPrints("triad upgrade finalize --dry-run", 1, "consumer group forgotten in topic Orders");
            assertPrints("triad upgrade finalize", 1, "consumer group forgotten in topic Orders");
            assertEquals(8, cluster.nodes().get(0).status().featureLevel());

            succeed("triad group delete forgotten");
            succeed("triad upgrade finalize");
        });
    }

    @Test
    void automaticallyCreatedTopic_isNamed_untilItHasAReader() {
        simulate(1, () -> {
            add("broker-a", 3);
            add("broker-b", 1);
            sim.sleep(Duration.ofSeconds(10));
            succeed("triad topic create Orders");
            consume("shipping", "Parcels", "*", new ArrayList<>());
            sendTo("Orders", "created by an operator");
            sendTo("Parcels", "read");
            sendTo("Ordres", "misspelt");
            failOver();

            String status = awaitStatus("topic Ordres was created automatically");
            assertFalse(status.contains("topic Orders was") || status.contains("topic Parcels was"), status);

            Runnable stop = consume("billing", "Ordres", "*", received);
            assertReceived(received, "misspelt");
            stop.run();
            awaitStatusWithout("created automatically");
        });
    }
}
