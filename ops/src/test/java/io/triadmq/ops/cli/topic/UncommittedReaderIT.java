package io.triadmq.ops.cli.topic;

import static io.triadmq.ops.cli.InProcessGroups.LOCAL;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.ops.cli.InProcessGroups;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that add a barrier warn of a pull consumer that never commits. */
@Tag("system")
final class UncommittedReaderIT {
    private static final String WARNING = "Warning: consumer group indexer pulls from Orders";

    @Test
    void commandsThatAddABarrier_nameOnlyThePullConsumerThatNeverCommits_andItsRemedyWorks(@TempDir Path root)
            throws Exception {
        try (InProcessGroups cluster = new InProcessGroups(root)) {
            cluster.add("a", List.of(LOCAL), Map.of());
            cluster.awaitRegistered("a");
            cluster.ok("topic create Orders -q 1");
            try (NumberedKeys load = new NumberedKeys(cluster, "Orders");
                    PullConsumer indexer = consumer(cluster, "indexer");
                    PullConsumer billing = consumer(cluster, "billing")) {
                load.send(1);
                awaitMessage(cluster, indexer);
                awaitMessage(cluster, billing);
                billing.commit();

                cluster.ok("topic expand Orders -q 2 --no-keep-order --dry-run");
                assertFalse(cluster.said().contains("Warning"), "no barrier: " + cluster.said());
                cluster.ok("topic expand Orders -q 2 --keep-order --dry-run");
                assertTrue(cluster.said().contains(WARNING), cluster::said);
                cluster.ok("topic expand Orders -q 2 --keep-order --settle 0");
                assertTrue(cluster.said().contains(WARNING), cluster::said);
                assertFalse(cluster.said().contains("billing"), cluster::said);
                cluster.ok("topic create Orders -q 3 --dry-run");
                assertTrue(cluster.said().contains(WARNING), cluster::said);

                load.send(NumberedKeys.KEYS);
                indexer.commit();
                awaitMessage(cluster, indexer);
            }
        }
    }

    private static PullConsumer consumer(InProcessGroups cluster, String group) {
        PullConsumer consumer = PullConsumer.builder(group)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .build();
        consumer.assign(consumer.queues("Orders"));
        return consumer;
    }

    private static void awaitMessage(InProcessGroups cluster, PullConsumer consumer) throws Exception {
        cluster.until("a message", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
    }
}
