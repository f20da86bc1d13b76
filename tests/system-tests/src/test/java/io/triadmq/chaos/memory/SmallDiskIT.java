package io.triadmq.chaos.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.NodeSite;
import io.triadmq.ops.cluster.Placement;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers, each on a small tmpfs, take five times its size while a few old records stay alive. Needs root. */
@Tag("long")
final class SmallDiskIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(100);
    private static final int DISK_MIB = Integer.getInteger("disk.mib", 160);
    private static final int BODY_BYTES = 128 << 10;

    /** The 5 % of the disk between early deletion and refused sends must last for a few checks of retention. */
    private static final int BYTES_PER_SECOND = (DISK_MIB << 20) / 40;

    @TempDir
    Path directory;

    private final List<Path> mounts = new ArrayList<>();

    private final class SmallDisks implements Placement {
        @Override
        public NodeSite siteOf(String name) {
            return Placement.LOOPBACK.siteOf(name);
        }

        @Override
        public void planned(List<NodePlan> nodes) throws IOException {
            for (NodePlan node : nodes.stream().filter(NodePlan::isBroker).toList()) {
                Path store = Files.createDirectories(node.storeDirectory());
                assumeTrue(
                        run("mount", "-t", "tmpfs", "-o", "size=" + DISK_MIB + "m", "tmpfs", store.toString()),
                        "skipped: mounting a small tmpfs needs root");
                mounts.add(store);
            }
        }
    }

    private static boolean run(String... command) throws IOException {
        return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
    }

    @AfterEach
    void unmount() throws IOException {
        for (Path mount : mounts) {
            assertTrue(run("umount", mount.toString()));
        }
    }

    @Test
    void openTransaction_deadLetter_andLongDelay_stopNoSend_andStayUsable() throws Exception {
        ClusterSpec spec = ClusterSpec.in(directory)
                .placement(new SmallDisks())
                .brokerProperty("mappedFileSizeCommitLog", Integer.toString(2 << 20))
                .brokerProperty("maxMessageSize", Integer.toString(1 << 20))
                .build();
        Set<String> received = ConcurrentHashMap.newKeySet();
        AtomicBoolean repaired = new AtomicBoolean();
        try (LocalCluster cluster = LocalCluster.start(spec)) {
            cluster.awaitReady(TIMEOUT);
            String nameServers = cluster.nameServerAddresses();
            try (Admin admin = new Admin(nameServers, TIMEOUT);
                    Producer producer = Producer.builder("shop")
                            .nameServers(nameServers)
                            .sendTimeout(Duration.ofSeconds(5))
                            .build();
                    TransactionProducer transactions = TransactionProducer.builder("payers")
                            .nameServers(nameServers)
                            .firstCheckAfter(Duration.ofHours(1))
                            .check((message, id) -> Resolution.UNKNOWN)
                            .build()) {
                admin.putTopic(TopicSpec.of("Orders", 2));
                admin.consumerGroups().change("billing", known -> new GroupSpec("billing", true, true, 0, null));
                try (PushConsumer consumer = PushConsumer.builder("billing")
                        .nameServers(nameServers)
                        .subscribe("Orders", "*")
                        .startPosition(StartPosition.first())
                        .startConcurrent(messages -> {
                            String tag = String.valueOf(messages.get(0).tag());
                            if (tag.equals("poison") && !repaired.get()) {
                                return ConcurrentListener.Result.retryLater(Duration.ofMillis(1));
                            }
                            received.add(tag);
                            return ConcurrentListener.Result.SUCCESS;
                        })) {
                    transactions.send(new Message("Orders", "open", new byte[10]), (message, id) -> Resolution.UNKNOWN);
                    SendResult delayed = producer.send(
                            new Message("Orders", "delayed", new byte[10]).withDelay(Duration.ofDays(30)));
                    producer.send(new Message("Orders", "poison", new byte[10]));
                    WAIT.until(
                            "the dead letter",
                            () -> admin.deadLetters().counts().equals(Map.of("billing", 1L)));

                    sendFiveDisks(producer);

                    for (NodePlan node : cluster.brokersOf("broker-a")) {
                        assertTrue(admin.nodeStatus(node.address()).minPosition() > 4L * (DISK_MIB << 20), node.name());
                    }
                    admin.transferLeader("broker-a", null);
                    repaired.set(true);
                    List<ReceivedMessage> letters = new ArrayList<>();
                    admin.deadLetters().browse("billing", letters::add);
                    assertEquals(1, letters.size());
                    admin.deadLetters().resend("billing", letters.get(0));
                    admin.transactions()
                            .commit(admin.transactions()
                                    .list(new TransactionFilter(null, null, null, null), 10)
                                    .messages());
                    producer.recall(Objects.requireNonNull(delayed.recallHandle()));
                    WAIT.until("the three messages", () -> received.equals(Set.of("traffic", "poison", "open")));
                }
            }
        }
    }

    private static void sendFiveDisks(Producer producer) throws InterruptedException {
        byte[] body = new byte[BODY_BYTES];
        new Random(1).nextBytes(body);
        for (long bytes = 0; bytes < 5L * (DISK_MIB << 20); bytes += BODY_BYTES) {
            long start = System.nanoTime();
            producer.send(new Message("Orders", "traffic", body));
            TimeUnit.NANOSECONDS.sleep(1_000_000_000L * BODY_BYTES / BYTES_PER_SECOND - (System.nanoTime() - start));
        }
    }
}
