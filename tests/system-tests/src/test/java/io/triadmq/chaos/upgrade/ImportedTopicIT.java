package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.admin.TopicSpec;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics that got keyed messages before the catalog had an owner, when no leader noted such sends. */
final class ImportedTopicIT {
    private static final Sample SAMPLE = new Sample("two-groups-level-4");
    private static final List<String> BOTH = List.of("broker-a", "broker-b");

    private SampleCluster cluster;
    private Admin admin;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        cluster = new SampleCluster(SAMPLE, directory);
        admin = cluster.admin();
        cluster.start();
        cluster.finalizeUpgrade();
        cluster.eventually(new SampleReader(admin, SAMPLE.facts())::assertSameContents);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void expansionBeforeTheNextKeyedSend_keepsOrder_andATopicWithoutMessagesNeedsNoBarrier() throws Exception {
        admin.putTopic(TopicSpec.of("Expanded", 4));
        admin.putTopic(TopicSpec.of("Empty", 4));

        assertTrue(admin.layouts().isOrdered("Expanded"));
        assertFalse(admin.layouts().isOrdered("Empty"));
        new SampleUse(cluster, SAMPLE.facts()).consumeInOrder("Expanded");
    }

    @Test
    void undeleteUnderAnotherName_stillCountsAsKeyed() {
        admin.deleteTopic("Deleted");
        admin.trash()
                .planUndelete(DeletedItem.Kind.TOPIC, "Deleted", null, "Renamed", false)
                .run();
        admin.awaitRoute("Renamed", BOTH);

        assertTrue(admin.layouts().isOrdered("Renamed"));
    }

    @Test
    void brokerGroupWithOldMessagesThatIsDown_stopsAChangeUntilItReturns() throws Exception {
        String owner = admin.catalog().ownership().orElseThrow().owner();
        String other = BOTH.get(1 - BOTH.indexOf(owner));
        cluster.stop(other);
        cluster.eventually(() ->
                assertEquals(1, admin.route("Halved").orElseThrow().queueDatas().size(), "broker groups in the route"));

        String refusal = assertThrows(
                        RequestFailedException.class, () -> admin.putTopic(TopicSpec.of("Halved", 2), List.of(owner)))
                .toString();
        assertTrue(refusal.contains("cannot move in order: broker group " + other), refusal);

        cluster.start(other);
        cluster.eventually(() -> admin.putTopic(TopicSpec.of("Halved", 2), List.of(owner)));
        assertTrue(admin.layouts().isOrdered("Halved"));
    }
}
