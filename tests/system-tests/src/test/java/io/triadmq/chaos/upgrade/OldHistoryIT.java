package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.InProcessTriad;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code triad explain} does not claim more about a read at feature level 7 than that level has recorded. */
final class OldHistoryIT {
    private static final String DOUBT = "a listener may still have processed it";

    private SampleCluster cluster;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        Sample sample = new Sample("level-7");
        cluster = new SampleCluster(sample, directory);
        cluster.serveEverybody();
        cluster.start();
        cluster.finalizeUpgrade();
        cluster.eventually(new SampleReader(cluster.admin(), sample.facts())::assertSameContents);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void commitOfAStoppedPullConsumer_isNotDone() {
        awaitExplanation("mail-1", "puller: unknown");
    }

    @Test
    void successOfAListener_isDone_onceTheListenerHasReadAfterTheUpgrade() {
        sendAndConsume("mail-2", "reader", ConcurrentListener.Result.SUCCESS, "reader: committed;");

        awaitExplanation("mail-1", "reader: committed;");
    }

    @Test
    void deadLetter_mayHaveBeenProcessedAfterAnUnrecordedReset_unlikeANewOne() {
        awaitExplanation("mail-1", DOUBT);

        // A new leader's first read counts as a reread of the backlog.
        sendAndConsume("mail-2", "quitter", ConcurrentListener.Result.SUCCESS, "quitter: committed;");
        sendAndConsume("mail-3", "quitter", ConcurrentListener.Result.DEAD_LETTER, "quitter: given up");
        String explanation = explain("mail-3");
        assertFalse(explanation.contains(DOUBT), explanation);
    }

    private void sendAndConsume(String key, String group, ConcurrentListener.Result result, String explanation) {
        try (Producer producer = cluster.producer()) {
            producer.send(new Message("Mails", new byte[1]).withKeys(List.of(key)));
        }
        try (PushConsumer _ = PushConsumer.builder(group)
                .nameServers(cluster.nameServer())
                .subscribe("Mails", "*")
                .startConcurrent(_ -> result)) {
            awaitExplanation(key, explanation);
        }
    }

    private void awaitExplanation(String key, String part) {
        cluster.eventually(() -> {
            String explanation = explain(key);
            assertTrue(explanation.contains(part), explanation);
        });
    }

    private String explain(String key) {
        return InProcessTriad.run("explain", key, "-n", cluster.nameServer()).out();
    }
}
