package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.LocalTransaction;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.layout.LayoutChange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of queues while the catalog has no owner, so the broker groups agree on each among themselves. */
@Tag("long")
@SuppressWarnings("try") // The consumers run while their blocks do.
final class Level4ExpandIT extends TopicExpandScenario {
    @Override
    void addGroups() throws Exception {
        addAtLevel(4, "a", "b");
    }

    @Test
    void pendingHalfMessage_comesBeforeItsKeysLaterMessages_andStatusNamesIt() {
        run(() -> {
            CompletableFuture<Boolean> stored = new CompletableFuture<>();
            CompletableFuture<Resolution> outcome = new CompletableFuture<>();
            try (NumberedKeys load = create("Halves", "-q 2 -g a");
                    TransactionProducer transactions = TransactionProducer.builder("payers")
                            .nameServers(cluster.addresses())
                            .sendTimeout(TIMEOUT)
                            .check((message, id) -> outcome.getNow(Resolution.UNKNOWN))
                            .firstCheckAfter(TIMEOUT)
                            .build()) {
                load.send(100);
                LocalTransaction slow = (message, id) -> {
                    stored.complete(true);
                    return sim.join(outcome);
                };
                CompletableFuture<?> transaction = inBackground(() -> transactions.send(load.next(), slow));
                NumberedKeys.Received received = load.new Received();
                try (PushConsumer unused = received.consume("ledger", StartPosition.first())) {
                    get(stored);
                    change("Halves", Map.of("a", 3, "b", 4));
                    load.send(100);
                    until("the condition", () -> {
                        exitCode("triad status");
                        return output().contains("waits for unresolved half messages in a");
                    });
                    assertEquals(100, received.count());

                    outcome.complete(Resolution.COMMIT);
                    sim.join(transaction);
                    received.awaitAllInOrder();
                } finally {
                    outcome.complete(Resolution.ROLLBACK);
                }
                succeed("triad topic create Halves -q 3 -g a");
                admin.putTopic(TopicSpec.of("Halves", 3), List.of("a"));
                ReceivedMessage late = pullFirst(new MessageQueue("Halves", "a", 3));
                assertEquals(
                        ResponseCode.SUCCESS,
                        ask(
                                        "a",
                                        Command.request(RequestCode.VIEW_MESSAGE_BY_ID)
                                                .with(
                                                        "offset",
                                                        Long.parseLong(
                                                                late.offsetMsgId()
                                                                        .substring(16),
                                                                16)))
                                .code());
            }
        });
    }

    private ReceivedMessage pullFirst(MessageQueue queue) {
        try (PullConsumer reader =
                PullConsumer.builder("reader").nameServers(cluster.addresses()).build()) {
            admin.layouts().release(queue.topic(), "reader");
            reader.assign(List.of(queue));
            reader.seek(queue, 0);
            return reader.poll(TIMEOUT).get(0);
        }
    }

    /** A restore from before the change leaves the same state: the queues without their barriers. */
    @Test
    void brokerGroupThatLostItsBarriers_getsNewOnes() {
        run(() -> {
            try (NumberedKeys load = create("Restored", "-q 1 -g a")) {
                load.send(500);
                change("Restored", Map.of("a", 1, "b", 1));
                Command deletion =
                        Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", "Restored");
                assertEquals(ResponseCode.SUCCESS, ask("b", deletion).code());
                admin.putTopicUnordered(TopicSpec.of("Restored", 1), List.of("b"));

                until("a new barrier", () -> epoch("Restored", "b") > 1);
                load.send(100);
                consumeAll(load.new Received(), "restoring", StartPosition.first());
            }
        });
    }

    @Test
    void changeThatNobodyDrives_isAborted() {
        run(() -> {
            create("Orphan", "-q 1").close();
            LayoutChange change = new LayoutChange(
                    7,
                    1,
                    admin.topicSettings("Orphan", "a").orElseThrow(),
                    "a:2;b:2",
                    "a",
                    List.of("a", "b"),
                    List.of(),
                    0,
                    false);
            for (String group : change.brokerGroups()) {
                step(group, "SEAL", change);
            }
            for (String group : change.brokerGroups()) {
                until("the old layout", () -> rawSend(group, "Orphan", "a:1;b:1") == ResponseCode.SUCCESS);
            }
        });
    }

    private void step(String group, String step, LayoutChange change) {
        assertEquals(
                ResponseCode.SUCCESS,
                ask(
                                group,
                                Command.request(ClusterCode.LAYOUT_STEP)
                                        .with("step", step)
                                        .withBody(change.toJson()))
                        .code());
    }

    @Test
    void queuesChangedWithoutABarrier_areAdoptedInOrder() {
        run(() -> {
            try (NumberedKeys load = create("Adopted", "-q 1")) {
                change("Adopted", Map.of("a", 2, "b", 2));
                load.during(() -> {
                    admin.putTopicUnordered(TopicSpec.of("Adopted", 5), List.of("a", "b"));
                    until("the new layout", () -> admin.layouts().of("Adopted").equals(Map.of("a", 5, "b", 5)));
                });
                load.during(() ->
                        awaitOutput("triad topic create Adopted -q 3 --read-queues 5", ExitCode.OK, "keeps its order"));
                consumeAll(load.new Received(), "adopting", StartPosition.first());
            }
        });
    }

    @Test
    void whileABrokerGroupIsDown_aSealWaitsForItsCoordinator_andNoChangeBegins() {
        run(() -> {
            create("Sealed", "-q 1").close();
            group("b").crash();
            assertEquals(ExitCode.FAILED, exitCode("triad topic expand Sealed -q 2"));
            assertEquals(1, admin.topicSettings("Sealed", "a").orElseThrow().writeQueueNums());
            awaitOutput("triad topic expand Sealed -q 2 --keep-order", ExitCode.FAILED, "broker group b is down");
            assertEquals(ResponseCode.SUCCESS, rawSend("a", "Sealed", "a:1;b:1"));

            step(
                    "a",
                    "SEAL",
                    new LayoutChange(
                            7,
                            1,
                            admin.topicSettings("Sealed", "a").orElseThrow(),
                            "a:2;b:2",
                            "b",
                            List.of("a", "b"),
                            List.of(),
                            0,
                            false));
            awaitOutput("triad status", ExitCode.FAILED, "a change of its queues waits for broker group b");
            assertEquals(ResponseCode.SYSTEM_BUSY, rawSend("a", "Sealed", "a:1;b:1"));
            group("b").start();
            until("the old layout", () -> rawSend("a", "Sealed", "a:1;b:1") == ResponseCode.SUCCESS);
        });
    }
}
