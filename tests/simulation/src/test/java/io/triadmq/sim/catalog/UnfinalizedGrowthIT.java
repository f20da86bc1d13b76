package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.cluster.DrainStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands that move sharding keys work as in 0.2.0 until the upgrade is finalized. */
@Tag("system")
@SuppressWarnings("try") // The consumers run while their blocks do.
final class UnfinalizedGrowthIT extends CatalogFixture {
    private static final int WRITE = 2;

    @Override
    void setUp() throws Exception {
        addAtLevel(3, "a", "b");
        awaitRegistered("a", "b");
    }

    private List<Integer> writeQueues(String topic) {
        return admin.catalog().placement(topic).values().stream()
                .map(TopicConfig::writeQueueNums)
                .toList();
    }

    private boolean isWritable(String topic) {
        return admin.routes(topic).stream()
                .flatMap(route -> route.queueDatas().stream())
                .anyMatch(queues -> (queues.perm() & WRITE) != 0);
    }

    @Test
    void keepOrder_turnsWritesOffUntilTheBacklogIsConsumed() {
        run(() -> {
            succeed("triad topic create Orders -q 2 -g a --ordered");
            try (NumberedKeys load = new NumberedKeys(cluster, "Orders")) {
                NumberedKeys.Received billing = load.new Received();
                load.send(NumberedKeys.KEYS);
                try (PushConsumer unused = billing.consume("billing", StartPosition.first())) {
                    billing.awaitAllInOrder();
                    until("saved offsets", () -> admin.consumersOf("Orders").contains("billing"));
                }
                load.send(100);
                succeed("triad topic expand Orders -q 5 --keep-order --dry-run");
                assertContains(output(), "Writes would be off until");

                CompletableFuture<?> expansion =
                        inBackground(() -> succeed("triad topic expand Orders -q 5 --keep-order --settle 0"));
                until("writes to be off", () -> expansion.isDone() || !isWritable("Orders"));
                assertFalse(expansion.isDone(), output());
                assertEquals(List.of(2), writeQueues("Orders"));

                try (PushConsumer unused = billing.consume("billing", StartPosition.first())) {
                    get(expansion);
                    assertEquals(load.sent(), billing.count());
                }
                assertEquals(List.of(5), writeQueues("Orders"));
                until(
                        "the new route",
                        () -> isWritable("Orders")
                                && admin.route("Orders")
                                        .filter(route -> "a:5".equals(route.orderTopicConf()))
                                        .isPresent());
            }
        });
    }

    @Test
    void fifoTopic_isExpandedUpdatedAndDrained_withoutNewOptions() {
        run(() -> {
            succeed("triad topic create Jobs -q 2 -g a --attributes +message.type=FIFO");
            succeed("triad topic expand Jobs -q 3");
            assertEquals(List.of(3), writeQueues("Jobs"));

            succeed("triad topic create Jobs -q 4 -g a -g b");
            assertEquals(List.of(4, 4), writeQueues("Jobs"));

            exitCode("triad broker drain b");
            assertNotEquals(
                    DrainStatus.SERVING, admin.brokerGroups().drainStatus("b").state(), output());
            succeed("triad broker drain b --undo");
        });
    }
}
