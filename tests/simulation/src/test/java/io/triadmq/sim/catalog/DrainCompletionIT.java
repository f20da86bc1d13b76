package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendResult;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.LocalTransaction;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionCheck;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.json.JsonMappers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What the drain of broker group b waits for, while broker group a stays. {@code BrokerDrainIT} drains through a real failover. */
@Tag("system")
final class DrainCompletionIT extends CatalogFixture {
    private static final MessageQueue ON_B = new MessageQueue("Orders", "b", 0);

    private void startGroups() throws Exception {
        addAll("a", "b");
        succeed("triad topic create Orders --queues 1");
    }

    private Producer producer() {
        return Producer.builder("p")
                .nameServers(cluster.addresses())
                .sendTimeout(TIMEOUT)
                .build();
    }

    private static Message message(String topic, String body) {
        return new Message(topic, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Each item as "kind topic count", and "!" if it blocks. */
    private Set<String> items() throws Exception {
        exitCode("triad broker drain b --check -o json");
        Set<String> items = new TreeSet<>();
        for (JsonNode item : JsonMappers.plain().readTree(standardOutput()).path("items")) {
            items.add(item.get("kind").asString("") + " " + item.get("topic").asString("") + " " + item.get("count")
                    + (item.get("blocks").asBoolean() ? "!" : ""));
        }
        return items;
    }

    private void awaitItems(String... wanted) throws Exception {
        until("the items " + List.of(wanted), () -> items().equals(Set.of(wanted)));
    }

    /** Otherwise the other broker groups would hold their consumers at a barrier, waiting for one that is switched off. */
    @Test
    void brokerGroup_canBeSwitchedOffOnlyWhenAnotherKnowsThatItLeft() {
        run(() -> {
            startGroups();
            admin.brokerGroups().drain("b", Duration.ZERO, List.of());
            until(
                    "the end of the drain",
                    () -> admin.brokerGroups().drainStatus("b").state().equals(DrainStatus.DRAINED));

            assertEquals(
                    Set.of("a"),
                    Set.copyOf(admin.catalog().status().get("a").orElseThrow().members()));
        });
    }

    @Test
    void everyKindOfRemains_blocksUntilItIsGone_andTheDrainedGroupIsNotMissed() {
        run(() -> {
            startGroups();
            succeed("triad topic create Ledger --queues 1 --ordered");
            succeed("triad topic create Jobs --queues 1 --group b");
            CompletableFuture<Boolean> finish = new CompletableFuture<>();
            Set<String> consumed = new HashSet<>();
            AtomicBoolean failedOnce = new AtomicBoolean();
            TransactionCheck check = (message, id) -> Resolution.UNKNOWN;
            try (Producer producer = producer();
                    TransactionProducer transactions = TransactionProducer.builder("t")
                            .nameServers(cluster.addresses())
                            .sendTimeout(TIMEOUT)
                            .check(check)
                            .build()) {
                SendResult delayed = producer.send(message("Orders", "tomorrow").withDelay(Duration.ofDays(1)), ON_B);
                producer.send(message("Orders", "retried"), ON_B);
                producer.send(message("Orders", "poison"), ON_B);
                producer.send(message("Jobs", "job"));
                LocalTransaction slow = (message, id) -> sim.join(finish) ? Resolution.COMMIT : Resolution.ROLLBACK;
                CompletableFuture<?> transaction =
                        inBackground(() -> transactions.send(message("Orders", "half"), ON_B, slow));
                try (SharedConsumer jobs = SharedConsumer.builder("workers")
                        .nameServers(cluster.addresses())
                        .subscribe("Jobs", "*")
                        .startPosition(StartPosition.first())
                        .start(message ->
                                sim.join(finish) ? SharedListener.Result.SUCCESS : SharedListener.Result.LATER)) {
                    try {
                        awaitItems(
                                "delayed Orders 1!",
                                "in-flight Jobs 1!",
                                "no-consumer Orders 2!",
                                "only-here Jobs 1",
                                "ordered-topic Ledger 1!",
                                "unread Jobs 1!",
                                "unresolved Orders 1!");
                        assertContains(output(), "no drain was started");
                        assertEquals(ExitCode.FAILED, exitCode("triad broker drain b --grace 0 --wait 1"));
                    } finally {
                        finish.complete(true);
                    }
                    sim.join(transaction);
                    assertTrue(producer.recall(delayed));
                    succeed("triad kv put ORDER_TOPIC_CONFIG Ledger a:1");
                    try (PushConsumer orders = PushConsumer.builder("billing")
                            .nameServers(cluster.addresses())
                            .subscribe("Orders", "*")
                            .startPosition(StartPosition.first())
                            .saveInterval(Duration.ofMillis(100))
                            .startConcurrent(messages -> {
                                String body = new String(messages.get(0).body(), StandardCharsets.UTF_8);
                                if (body.equals("retried") && !failedOnce.getAndSet(true)) {
                                    return ConcurrentListener.Result.retryLater(Duration.ofSeconds(1));
                                }
                                consumed.add(body);
                                return body.equals("poison")
                                        ? ConcurrentListener.Result.DEAD_LETTER
                                        : ConcurrentListener.Result.SUCCESS;
                            })) {
                        awaitItems("dead-letters %DLQ%billing 1!", "only-here Jobs 1");
                        assertEquals(Set.of("retried", "poison", "half"), consumed);
                        succeed("triad broker drain b --ignore %DLQ%billing --wait 60");
                        assertContains(output(), "b is drained and can be switched off");
                    }
                }
            }
            group("b").crash();
            awaitOutput("triad status", ExitCode.OK, "");
            cluster.restartNameServers();
            awaitRegistered("a");
            succeed("triad status");
        });
    }

    @Test
    void wrongUsage_changesNothing() {
        run(() -> {
            add("b", 1);
            awaitRegistered("b");
            for (String options : List.of("--wait -1", "--grace 86401", "--undo --wait 5", "--check --grace 1")) {
                assertEquals(ExitCode.USAGE, exitCode("triad broker drain b " + options), output());
            }
            assertEquals(ExitCode.FAILED, exitCode("triad broker drain b --ignore a/b"));
            assertContains(output(), "whose names have letters");
            assertEquals(ExitCode.FAILED, exitCode("triad broker drain c"));
            assertContains(output(), "know no broker group");
            awaitOutput("triad broker drain b --check", ExitCode.FAILED, "no drain was started");
        });
    }
}
