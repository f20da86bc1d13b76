package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands that add a barrier warn of a pull consumer that never commits. */
@Tag("system")
final class UncommittedReaderIT extends CatalogFixture {
    private static final String WARNING = "Warning: consumer group indexer pulls from Orders";

    @Test
    void commandsThatAddABarrier_nameOnlyThePullConsumerThatNeverCommits_andItsRemedyWorks() {
        run(() -> {
            add("a", 1);
            awaitRegistered("a");
            succeed("triad topic create Orders -q 1");
            try (NumberedKeys load = new NumberedKeys(cluster, "Orders");
                    PullConsumer indexer = consumer("indexer");
                    PullConsumer billing = consumer("billing")) {
                load.send(1);
                awaitMessage(indexer);
                awaitMessage(billing);
                billing.commit();

                succeed("triad topic expand Orders -q 2 --no-keep-order --dry-run");
                assertFalse(output().contains("Warning"), "no barrier: " + output());
                succeed("triad topic expand Orders -q 2 --keep-order --dry-run");
                assertContains(output(), WARNING);
                succeed("triad topic expand Orders -q 2 --keep-order --settle 0");
                assertContains(output(), WARNING);
                assertFalse(output().contains("billing"), this::output);
                succeed("triad topic create Orders -q 3 --dry-run");
                assertContains(output(), WARNING);

                load.send(NumberedKeys.KEYS);
                indexer.commit();
                awaitMessage(indexer);
            }
        });
    }

    private PullConsumer consumer(String group) {
        PullConsumer consumer = PullConsumer.builder(group)
                .nameServers(cluster.addresses())
                .startPosition(StartPosition.first())
                .build();
        consumer.assign(consumer.queues("Orders"));
        return consumer;
    }

    private void awaitMessage(PullConsumer consumer) throws Exception {
        until("a message", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
    }
}
