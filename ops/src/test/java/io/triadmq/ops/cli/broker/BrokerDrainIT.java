package io.triadmq.ops.cli.broker;

import static io.triadmq.broker.fixture.Waits.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendResult;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Broker group b is drained through a real failover, while broker group a stays. {@code DrainCompletionIT} has the other cases. */
@Tag("system")
final class BrokerDrainIT {
    private static final MessageQueue ON_B = new MessageQueue("Orders", "b", 0);

    private TestCluster cluster;
    private TriadCli triad;

    @BeforeEach
    void startNameServers(@TempDir Path root) throws Exception {
        cluster = new TestCluster(root, 2);
        triad = new TriadCli(cluster);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void startGroups() throws Exception {
        cluster.add("a", 1);
        cluster.add("b", 3);
        ClusterWaits.awaitOneCatalog(cluster, "a", "b");
        triad.ok("topic create Orders --queues 1");
    }

    private Producer producer() {
        return Producer.builder("p")
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .build();
    }

    private static Message message(String topic, String body) {
        return new Message(topic, body.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void producersMoveWithoutAFailure_andTheDrainSurvivesFailoverAndRestarts_untilItIsUndone() throws Exception {
        startGroups();
        try (Producer producer = producer()) {
            AtomicInteger inARowOnA = new AtomicInteger();
            producer.send(message("Orders", "first"), ON_B);
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
                for (int i = 0; i < 1_000_000 && inARowOnA.get() < 100; i++) {
                    SendResult sent = producer.send(message("Orders", "m"));
                    inARowOnA.updateAndGet(
                            count -> sent.messageQueue().brokerName().equals("a") ? count + 1 : 0);
                }
            });
            assertEquals(ExitCode.FAILED, triad.run("broker drain b --grace 3600"));
            assertTrue(triad.said().contains("it accepts sends for"), triad.said());
            load.join();
            assertEquals(100, inARowOnA.get());
            producer.send(message("Orders", "with an old route"), ON_B);

            triad.ok("broker drain b --undo");
            triad.await("broker drain b --grace 0", ExitCode.FAILED, "cannot be switched off yet");
            cluster.node("b/" + cluster.group("b").leaderId()).kill();
            assertRefused(producer);
            cluster.group("b").kill();
            cluster.restartNameServers();
            cluster.group("b").start();
            ClusterWaits.awaitRegistered(cluster, "a", "b");
            assertRefused(producer);
            triad.await("status", ExitCode.OK, "is being drained");
            assertFalse(triad.said().contains("triad broker writes"), triad.said());
            try (Producer fresh = producer()) {
                assertEquals(List.of(new MessageQueue("Orders", "a", 0)), fresh.queues("Orders"));
            }

            triad.ok("broker drain b --undo");
            triad.until(
                    "the producer to return",
                    () -> producer.send(message("Orders", "m")).messageQueue().equals(ON_B));
        }
    }

    private static void assertRefused(Producer producer) {
        SendRefusedException refusal =
                assertThrows(SendRefusedException.class, () -> producer.send(message("Orders", "late"), ON_B));
        assertTrue(String.valueOf(refusal.getMessage()).contains("being drained"), refusal.getMessage());
    }
}
