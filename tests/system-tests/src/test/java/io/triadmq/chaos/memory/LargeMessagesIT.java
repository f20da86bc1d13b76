package io.triadmq.chaos.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendResult;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.NodeView;
import io.triadmq.ops.cluster.Suspension;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.testing.Waiter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brokers with the heap of a 512 MB machine survive messages of the largest size while a follower is away. The system
 * properties {@code large.heap} (MiB), {@code large.bytes}, {@code large.nodes} and {@code large.senders} try other limits.
 */
@Tag("release")
final class LargeMessagesIT {
    private static final String GROUP = "broker-a";
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int HEAP_MIB = Integer.getInteger("large.heap", 128);
    private static final int MESSAGE_BYTES = Integer.getInteger("large.bytes", 4 << 20);
    private static final int NODES = Integer.getInteger("large.nodes", 3);
    private static final int SENDERS = Integer.getInteger("large.senders", 2);

    /** More than the 33 requests that JRaft keeps in flight, and more bytes than the heap has. */
    private static final int MESSAGES = 36;

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void stoppedOrKilledFollower_exhaustsNoHeap_andCatchesUp() throws Exception {
        ClusterSpec spec = ClusterSpec.in(directory)
                .nodesPerGroup(NODES)
                .jvm(JvmSpec.likeThisOne().withBrokerHeapMiB(HEAP_MIB))
                .brokerProperty("maxMessageSize", Integer.toString(MESSAGE_BYTES))
                .build();
        try (LocalCluster cluster = LocalCluster.start(spec);
                Producer producer = Producer.builder("writers")
                        .nameServers(cluster.nameServerAddresses())
                        .maxMessageBytes(MESSAGE_BYTES)
                        .maxBufferBytes(2L * SENDERS * MESSAGE_BYTES + (8 << 20))
                        .sendTimeout(PATIENCE)
                        .build()) {
            cluster.awaitReady(PATIENCE);
            MessageQueue queue =
                    producer.send(new Message("Large", new byte[1])).messageQueue();

            try (Suspension stopped = cluster.suspend(follower(cluster))) {
                send(cluster, producer, queue);
            }
            awaitCaughtUp(cluster);

            String killed = follower(cluster);
            cluster.kill(killed);
            send(cluster, producer, queue);
            cluster.startNode(killed);
            awaitCaughtUp(cluster);

            assertEquals(
                    1 + 2 * MESSAGES,
                    producer.send(new Message("Large", new byte[1]), queue).queueOffset());
        }
    }

    @Test
    void settingsThatDoNotFitTheHeap_areRefusedAtStart() throws Exception {
        ClusterSpec spec = ClusterSpec.in(directory)
                .nodesPerGroup(1)
                .jvm(JvmSpec.likeThisOne().withBrokerHeapMiB(64))
                .brokerProperty("maxMessageSize", "8388608")
                .build();
        try (LocalCluster cluster = LocalCluster.start(spec)) {
            ClusterException refusal = assertThrows(ClusterException.class, () -> cluster.awaitReady(PATIENCE));

            String said = String.valueOf(refusal.getMessage());
            assertTrue(said.contains("need a heap of 70 MiB") && said.contains("heap is 64 MiB"), said);
        }
    }

    @Test
    void configCheck_judgesByTheHeapThatTheBrokerWouldGet() throws Exception {
        Path file =
                Files.writeString(directory.resolve("broker.properties"), "brokerName=a\nmaxInFlightBytes=67108864\n");

        assertEquals(2, configCheck(file, "128m"));
        String said = Files.readString(directory.resolve("check.txt"));
        assertTrue(said.contains("need a heap of 166 MiB"), said);
        assertEquals(0, configCheck(file, "256m"));
    }

    private int configCheck(Path file, String heap) throws Exception {
        JvmSpec jvm = JvmSpec.likeThisOne();
        ProcessBuilder check = new ProcessBuilder(
                jvm.javaHome().resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jvm.classPath(),
                Triad.class.getName(),
                "config",
                "check",
                file.toString());
        check.environment().keySet().removeIf(name -> name.startsWith("JAVA_OPT"));
        check.environment().put("MAX_POSSIBLE_HEAP", heap);
        return check.redirectErrorStream(true)
                .redirectOutput(directory.resolve("check.txt").toFile())
                .start()
                .waitFor();
    }

    private static String follower(LocalCluster cluster) throws InterruptedException {
        NodePlan leader = cluster.awaitLeader(GROUP, PATIENCE);
        return cluster.brokersOf(GROUP).stream()
                .map(NodePlan::name)
                .filter(name -> !name.equals(leader.name()))
                .findFirst()
                .orElseThrow();
    }

    private static void send(LocalCluster cluster, Producer producer, MessageQueue queue) throws InterruptedException {
        byte[] body = new byte[MESSAGE_BYTES];
        new Random(1).nextBytes(body); // does not compress
        for (int sent = 0; sent < MESSAGES; sent += SENDERS) {
            List<CompletableFuture<SendResult>> sends = Stream.generate(
                            () -> producer.sendAsync(new Message("Large", body), queue))
                    .limit(Math.min(SENDERS, MESSAGES - sent))
                    .toList();
            while (!sends.stream().allMatch(CompletableFuture::isDone)) {
                assertNoBrokerEnded(cluster);
                Thread.sleep(10);
            }
            sends.forEach(CompletableFuture::join);
        }
    }

    private static void awaitCaughtUp(LocalCluster cluster) throws InterruptedException {
        Waiter.within(PATIENCE)
                .everyMillis(100)
                .await()
                .until(
                        () -> {
                            assertNoBrokerEnded(cluster);
                            return cluster.view().stream()
                                    .filter(node -> node.plan().isBroker())
                                    .map(LargeMessagesIT::appliedIndex)
                                    .distinct()
                                    .toList();
                        },
                        applied -> applied.size() == 1 && applied.get(0) > 0);
    }

    private static long appliedIndex(NodeView node) {
        NodeStatus status = node.status();
        return status == null ? -1 : status.appliedIndex();
    }

    private static void assertNoBrokerEnded(LocalCluster cluster) {
        for (NodePlan broker : cluster.brokersOf(GROUP)) {
            assertEquals(Optional.empty(), cluster.endOf(broker.name()), broker.name());
        }
    }
}
