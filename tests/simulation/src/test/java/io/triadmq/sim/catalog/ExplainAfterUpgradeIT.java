package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.Cluster.Node;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code triad explain} does not claim more about a read under 0.6.0 than that release has recorded. */
@Tag("system")
@SuppressWarnings("try") // The consumers run while their blocks do.
final class ExplainAfterUpgradeIT extends CatalogFixture {
    private static final String DOUBT = "a listener may still have processed it";

    @Override
    void setUp() throws Exception {
        addAtLevel(8, "a");
        awaitRegistered("a");
        awaitOutput("triad topic create Orders --queues 1", 0, "Orders");
        send("order-1");
    }

    @Test
    void commitOfAStoppedPullConsumer_isNotDone() {
        run(() -> {
            try (PullConsumer consumer = PullConsumer.builder("billing")
                    .nameServers(cluster.addresses())
                    .startPosition(StartPosition.first())
                    .build()) {
                consumer.assign(consumer.queues("Orders"));
                assertEquals(1, consumer.poll(TIMEOUT).size());
                consumer.commit();
            }

            finalizeWithOldHistory();

            assertPrints("triad explain order-1", 0, "billing: unknown");
        });
    }

    @Test
    void successOfAListener_isDone_onceTheListenerHasReadAfterTheUpgrade() {
        run(() -> {
            consume(ConcurrentListener.Result.SUCCESS, "order-1", "billing: done");
            finalizeWithOldHistory();

            send("order-2");
            consume(ConcurrentListener.Result.SUCCESS, "order-2", "billing: done");

            assertPrints("triad explain order-1", 0, "billing: done");
        });
    }

    @Test
    void deadLetter_mayHaveBeenProcessedAfterAnUnrecordedReset_unlikeANewOne() {
        run(() -> {
            consume(ConcurrentListener.Result.DEAD_LETTER, "order-1", "billing: given up");

            finalizeWithOldHistory();

            assertPrints("triad explain order-1", 0, DOUBT);
            // A new leader's first read counts as a reread of the backlog.
            send("order-2");
            consume(ConcurrentListener.Result.SUCCESS, "order-2", "billing: done");
            send("order-3");
            consume(ConcurrentListener.Result.DEAD_LETTER, "order-3", "billing: given up");
            assertFalse(output().contains(DOUBT), output());
        });
    }

    /** Replaces the note of billing's reads with the text that 0.6.0 writes. Then restarts the node, and finalizes. */
    private void finalizeWithOldHistory() throws Exception {
        Node node = group("a").nodes.get(0);
        Replica replica = replicaOf(node);
        node.run(broker -> {
            QueueId queue = new QueueId(replica.state().topics().get("Orders").id(), 0);
            replica.proposals().propose(new ConsumerCommand.NoteRead("billing", queue, 0, 0, "TAG *"), outcome -> {});
        });
        sim.sleep(Duration.ofSeconds(2));
        node.crash();
        node.start();
        awaitOutput("triad upgrade finalize", 0, Integer.toString(FeatureLevel.KNOWN));
    }

    private void send(String key) {
        try (Producer producer =
                Producer.builder("shop").nameServers(cluster.addresses()).build()) {
            producer.send(new Message("Orders", new byte[1]).withKeys(List.of(key)));
        }
    }

    private void consume(ConcurrentListener.Result result, String key, String explanation) throws Exception {
        try (PushConsumer consumer = PushConsumer.builder("billing")
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .startConcurrent(all -> result)) {
            awaitOutput("triad explain " + key, 0, explanation);
        }
    }
}
