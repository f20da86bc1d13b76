package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.sim.Cluster.Node;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The catalog's safeguards in the routine work that comes nearest to their triggers. Broker group a owns the catalog. */
@Tag("system")
@SuppressWarnings("try") // The consumers run while their blocks do.
final class MaintenanceIT extends CatalogFixture {

    @Override
    void setUp() throws Exception {
        addAll("a", "b", "c");
        succeed("triad catalog own a");
        awaitOneCatalog("a", "b", "c");
    }

    private NumberedKeys keyedTopic(String topic, String... groups) {
        succeed("triad topic create " + topic + " --queues 1 -g " + String.join(" -g ", groups));
        NumberedKeys load = new NumberedKeys(cluster, topic);
        load.send(200);
        return load;
    }

    private void expandInOrder(String topic) {
        succeed("triad topic expand " + topic + " -q 3");
        assertContains(output(), "Each key keeps its order");
    }

    private static void assertFlowsInOrder(NumberedKeys load, String consumerGroup) throws Exception {
        load.send(5 * NumberedKeys.KEYS);
        NumberedKeys.Received received = load.new Received();
        try (PushConsumer unused = received.consume(consumerGroup, StartPosition.first())) {
            received.awaitAllInOrder();
        }
    }

    @Test
    void restartOfAllNodesAndNameServers_needsNoTakeover_andKeepsBarriersPassable() {
        run(() -> {
            try (NumberedKeys load = keyedTopic("Restarted", "a", "b")) {
                expandInOrder("Restarted");
                long epoch = admin.catalog().ownership().orElseThrow().epoch();

                cluster.nodes().forEach(Node::crash);
                cluster.restartNameServers();
                for (String group : List.of("c", "b", "a")) {
                    group(group).start();
                }

                assertFlowsInOrder(load, "restarting");
                awaitOutput("triad status", ExitCode.OK, "");
                assertEquals(epoch, admin.catalog().ownership().orElseThrow().epoch());
            }
        });
    }

    @Test
    void whileAnUnrelatedBrokerGroupIsDown_aTopicIsExpandedDeletedAndUndeleted() {
        run(() -> {
            try (NumberedKeys load = keyedTopic("Unrelated", "a", "b")) {
                crashAndAwaitRoutes("c");

                load.during(() -> expandInOrder("Unrelated"));
                succeed("triad topic delete Unrelated");
                succeed("triad topic undelete Unrelated");
                admin.awaitRoute("Unrelated", List.of("a", "b"));

                assertFlowsInOrder(load, "undeleting");
            }
        });
    }

    @Test
    void whileTheOwnerIsDown_restartedMembersTakeKeyedSends_andReleaseEachOthersBarriers() {
        run(() -> {
            try (NumberedKeys load = keyedTopic("Ownerless", "b", "c")) {
                expandInOrder("Ownerless");
                crashAndAwaitRoutes("a");

                group("b").crash();
                group("c").crash();
                cluster.restartNameServers();
                group("b").start();
                group("c").start();

                assertFlowsInOrder(load, "ownerless");
            }
        });
    }
}
