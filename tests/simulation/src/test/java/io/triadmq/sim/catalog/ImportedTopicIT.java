package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics that got keyed messages before the catalog had an owner, when no leader noted such sends. */
@Tag("system")
@SuppressWarnings("try") // The consumers run while their blocks do.
final class ImportedTopicIT extends CatalogFixture {

    private final Map<String, NumberedKeys> loads = new HashMap<>();

    @Override
    void setUp() throws Exception {
        addAtLevel(4, "a", "b");
        awaitOneCatalog("a", "b");
        succeed("triad topic create Empty --queues 1");
        for (String topic : List.of("Expanded", "Deleted", "Halved")) {
            succeed("triad topic create " + topic + " --queues 1");
            NumberedKeys load = new NumberedKeys(cluster, topic);
            loads.put(topic, load);
            load.send(500);
        }
        succeed("triad upgrade finalize");
        awaitOneCatalog("a", "b");
    }

    private void startBoth() throws Exception {
        group("b").start();
        awaitOneCatalog("a", "b");
    }

    @Test
    void expansionBeforeTheNextKeyedSend_keepsOrder() {
        run(() -> {
            NumberedKeys load = loads.get("Expanded");
            succeed("triad topic expand Expanded -q 4");
            assertContains(output(), "Each key keeps its order");

            load.send(5 * NumberedKeys.KEYS);
            NumberedKeys.Received received = load.new Received();
            try (PushConsumer unused = received.consume("ledger", StartPosition.first())) {
                received.awaitAllInOrder();
            }
        });
    }

    @Test
    void topicWithoutMessages_needsNoBarrier() {
        run(() -> {
            succeed("triad topic expand Empty -q 4");

            assertFalse(admin.layouts().isOrdered("Empty"));
        });
    }

    @Test
    void undeleteUnderAnotherName_stillCountsAsKeyed() {
        run(() -> {
            succeed("triad topic delete Deleted");
            succeed("triad topic undelete Deleted --as Renamed");
            admin.awaitRoute("Renamed", List.of("a", "b"));

            assertTrue(admin.layouts().isOrdered("Renamed"));
        });
    }

    @Test
    void brokerGroupWithOldMessagesThatIsDown_stopsAChangeUntilItReturns() {
        run(() -> {
            group("b").crash();
            until("routes without b", () -> admin.routes("Halved").stream()
                    .allMatch(route -> route.queueDatas().size() == 1));

            String refusal = assertThrows(
                            RequestFailedException.class, () -> admin.putTopic(TopicSpec.of("Halved", 2), List.of("a")))
                    .toString();
            assertTrue(refusal.contains("cannot move in order: broker group b"), refusal);

            startBoth();
            admin.putTopic(TopicSpec.of("Halved", 2), List.of("a"));
            assertTrue(admin.layouts().isOrdered("Halved"));
        });
    }
}
