package io.triadmq.ops.cli.topic;

import static io.triadmq.ops.cli.InProcessGroups.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.ops.cli.InProcessGroups;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Topics that got keyed messages before the catalog had an owner, when no leader noted such sends. */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("try") // The consumers run while their blocks do.
final class ImportedTopicIT {

    private final Map<String, NumberedKeys> loads = new HashMap<>();
    private InProcessGroups cluster;
    private Admin admin;

    @BeforeAll
    void upgrade(@TempDir Path root) throws Exception {
        cluster = new InProcessGroups(root);
        admin = new Admin(cluster.nameServers(), TIMEOUT);
        cluster.addAtLevel(4, "a", "b");
        cluster.awaitOneCatalog("a", "b");
        cluster.ok("topic create Empty --queues 1");
        for (String topic : List.of("Expanded", "Deleted", "Halved")) {
            cluster.ok("topic create " + topic + " --queues 1");
            NumberedKeys load = new NumberedKeys(cluster, topic);
            loads.put(topic, load);
            load.send(500);
        }
        cluster.ok("upgrade finalize");
    }

    @BeforeEach
    void startBoth() throws Exception {
        cluster.start("b");
        cluster.awaitOneCatalog("a", "b");
    }

    @AfterAll
    void stop() {
        loads.values().forEach(NumberedKeys::close);
        admin.close();
        cluster.close();
    }

    @Test
    void expansionBeforeTheNextKeyedSend_keepsOrder() throws Exception {
        NumberedKeys load = loads.get("Expanded");
        cluster.ok("topic expand Expanded -q 4");
        assertTrue(cluster.said().contains("Each key keeps its order"), cluster::said);

        load.send(5 * NumberedKeys.KEYS);
        NumberedKeys.Received received = load.new Received();
        try (PushConsumer unused = received.consume("ledger", StartPosition.first())) {
            received.awaitAllInOrder();
        }
    }

    @Test
    void topicWithoutMessages_needsNoBarrier() {
        cluster.ok("topic expand Empty -q 4");

        assertFalse(admin.layouts().isOrdered("Empty"));
    }

    @Test
    void undeleteUnderAnotherName_stillCountsAsKeyed() {
        cluster.ok("topic delete Deleted");
        cluster.ok("topic undelete Deleted --as Renamed");
        admin.awaitRoute("Renamed", List.of("a", "b"));

        assertTrue(admin.layouts().isOrdered("Renamed"));
    }

    @Test
    void brokerGroupWithOldMessagesThatIsDown_stopsAChangeUntilItReturns() throws Exception {
        cluster.kill("b");
        cluster.until("routes without b", () -> admin.routes("Halved").stream()
                .allMatch(route -> route.queueDatas().size() == 1));

        String refusal = assertThrows(
                        RequestFailedException.class, () -> admin.putTopic(TopicSpec.of("Halved", 2), List.of("a")))
                .toString();
        assertTrue(refusal.contains("cannot move in order: broker group b"), refusal);

        startBoth();
        admin.putTopic(TopicSpec.of("Halved", 2), List.of("a"));
        assertTrue(admin.layouts().isOrdered("Halved"));
    }
}
