package io.triadmq.sim.catalog;

import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.sim.Cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A topic with a backlog of {@code -Dtriad.backlog} messages goes from 1 to 3 to 2 broker groups, and from 4 to 32 queues. */
@Tag("long")
@SuppressWarnings("try") // The consumers run while their blocks do.
final class GrowAndDrainIT extends CatalogFixture {
    private static final int BACKLOG = Integer.getInteger("triad.backlog", 2_000);

    @Override
    void setUp() throws Exception {
        for (String group : List.of("a", "b", "c")) {
            add(group, 3);
        }
        awaitRegistered("a", "b", "c");
        succeed("triad topic create Orders -q 4 -g a");
    }

    @Test
    void withoutFaults_noSendFails() {
        run(() -> {
            try (NumberedKeys load = new NumberedKeys(cluster, "Orders")) {
                load.send(BACKLOG);
                load.during(() -> succeed("triad topic expand Orders -q 8 -g b -g c --keep-order"));
                load.during(() ->
                        awaitOutput("triad broker drain a --grace 0", ExitCode.FAILED, "cannot be switched off yet"));
                load.during(() -> succeed("triad broker drain a --undo"));
                until("the return of a", () -> load.producer().queues("Orders").size() == 24);
                load.during(() ->
                        awaitOutput("triad broker drain a --grace 0", ExitCode.FAILED, "cannot be switched off yet"));
                load.during(() -> succeed("triad topic expand Orders -q 16"));

                NumberedKeys.Received billing = load.new Received();
                try (PushConsumer unused = billing.consume("billing", StartPosition.first())) {
                    billing.awaitAllInOrder();
                    succeed("triad broker drain a --wait 60");
                    group("a").crash();
                    load.during(() -> awaitOutput("triad topic expand Orders -q 17", ExitCode.OK, ""));
                    billing.awaitAllInOrder();
                }
                NumberedKeys.Received late = load.new Received();
                try (PushConsumer unused = late.consume("late", StartPosition.first())) {
                    long stored = admin.content("Orders").stream()
                            .mapToLong(QueueContent::endOffset)
                            .sum();
                    until("a new consumer group to pass the barriers of a", () -> late.count() == stored);
                }
            }
        });
    }

    /** Kills the coordinator's leader, another leader, and then each whole broker group, while a change is in progress. */
    @Test
    void killsDuringChanges_loseAndReorderNothing() {
        run(() -> {
            try (NumberedKeys load = new NumberedKeys(cluster, "Orders")) {
                load.send(BACKLOG);
                admin.layouts().change("Orders", Map.of("a", 4, "b", 1), Duration.ZERO);
                for (int round = 0; round < 4; round++) {
                    String victim = round % 2 == 0 ? "a" : "b";
                    boolean whole = round >= 2;
                    Map<String, Integer> queues = Map.of("a", 5 + round, "b", 2 + round, "c", 1 + round);
                    load.during(() -> {
                        CompletableFuture<?> change =
                                inBackground(() -> admin.layouts().change("Orders", queues, Duration.ZERO));
                        while (!change.isDone()
                                && admin.layouts().status("Orders").values().stream()
                                        .allMatch(status -> status.pendingId() == 0)) {
                            sim.sleep(Duration.ofNanos(100_000));
                        }
                        Optional<Node> leader = group(victim).leader();
                        if (whole || leader.isEmpty()) {
                            group(victim).crash();
                        } else {
                            leader.get().crash();
                        }
                        group(victim).start();
                        sim.join(change);
                        awaitRegistered("a", "b", "c");
                    });
                }
                NumberedKeys.Received billing = load.new Received();
                try (PushConsumer unused = billing.consume("billing", StartPosition.first())) {
                    billing.awaitAllInOrder();
                }
            }
        });
    }
}
