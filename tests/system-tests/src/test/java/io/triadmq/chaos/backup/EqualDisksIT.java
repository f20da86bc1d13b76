package io.triadmq.chaos.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.Progress;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.ops.backup.BackupRestorer;
import io.triadmq.ops.backup.BackupRestorer.Permission;
import io.triadmq.ops.backup.BackupVerifier;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a log onto tmpfs disks that are smaller than it. The only checkpoint is older than all messages. Needs root. */
@Tag("long")
final class EqualDisksIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(50);
    private static final int DISK_BYTES = 48 << 20;
    private static final int DISKS_OF_LOG = Integer.getInteger("restore.disksOfLog", 5);
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int BODY_BYTES = 100_000;
    private static final int MESSAGES_PER_DISK = DISK_BYTES / BODY_BYTES + 1;
    private static final Progress QUIET = line -> {};

    @TempDir
    Path directory;

    private final List<Path> mounts = new ArrayList<>();
    private NameServer nameServer;
    private String nameServers;

    @BeforeEach
    void start() throws IOException {
        nameServer = NameServer.start(new NameServerConfig("127.0.0.1", 0, 5_000));
        nameServers = "127.0.0.1:" + nameServer.port();
    }

    @AfterEach
    void stop() throws IOException {
        nameServer.close();
        for (Path mount : mounts) {
            assertTrue(run("umount", "--lazy", mount.toString()));
        }
    }

    @Test
    void threeNodesWithAFifthOfTheLog_areRestored_andServeEveryMessage() throws Exception {
        Map<String, String> limit = Map.of("archiveLocalBytes", Integer.toString(DISK_BYTES / 16));
        int count = DISKS_OF_LOG * MESSAGES_PER_DISK;
        try (RestoredGroup lost = onSmallDisks("lost", 3, limit)) {
            startEmpty(lost);
            sendSpecialMessages();
            send(count, () -> statuses(lost).allMatch(node -> localBytes(node) < DISK_BYTES / 3));
            WAIT.until(() -> isArchived(lost));
        }

        try (RestoredGroup restored = onSmallDisks("restored", 3, limit);
                Admin admin = new Admin(nameServers, TIMEOUT)) {
            assertThrows(IllegalStateException.class, () -> restore(restored, 0, Set.of(), failingHalfway()));
            for (int node = 0; node < 3; node++) {
                restore(restored, node, Set.of(), QUIET);
            }
            startAll(restored);
            admin.awaitRoute("Orders", List.of("broker-a"));
            assertEquals(numbers(0, count), read(admin, "Orders"));
            assertEquals(
                    1,
                    admin.messages().byKey("Orders", "3", 0, Long.MAX_VALUE, 10).size());
            admin.transactions()
                    .commit(admin.transactions()
                            .list(new TransactionFilter(null, null, null, null), 10)
                            .messages());
            WAIT.until(() -> Set.copyOf(read(admin, "Special")).equals(Set.of("1", "2", "3", "4")));

            WAIT.until(() -> isArchived(restored));
            assertTrue(BackupVerifier.verify(archiveOf("restored"), null, QUIET).stream()
                    .allMatch(verdict -> verdict.problem() == null));
            DirectoryTree.delete(directory.resolve("lost-archive"));
            int follower = restored.status(0).serving() ? 1 : 0;
            restored.stop(follower);
            try (Stream<Path> files = Files.list(restored.store(follower))) {
                for (Path file : files.toList()) {
                    DirectoryTree.delete(file);
                }
            }
            restored.start(follower);
            WAIT.until(() ->
                    restored.isHealthy() && restored.status(follower).endPosition() > (long) DISKS_OF_LOG * DISK_BYTES);
            assertEquals(numbers(0, count), read(admin, "Orders"));
        }
    }

    @Test
    void nodeWithoutALimit_losesTheOldestSegmentsOnlyOnRequest_andKeepsAsMuchAsARunningNodeCould() throws Exception {
        int count = MESSAGES_PER_DISK + 20;
        try (RestoredGroup lost = onLargeDisks("lost", 1, Map.of())) {
            startEmpty(lost);
            send(count, () -> true);
            WAIT.until(() -> isArchived(lost));
        }

        try (RestoredGroup restored = onSmallDisks("restored", 1, Map.of("cleanFileForciblyEnable", "false"));
                Admin admin = new Admin(nameServers, TIMEOUT)) {
            BackupException refusal = assertThrows(BackupException.class, () -> restore(restored, 0, Set.of(), QUIET));
            assertTrue(refusal.getMessage().contains("--drop-oldest"), refusal.getMessage());
            restore(restored, 0, Set.of(Permission.DROP_OLDEST), QUIET);
            startAll(restored);
            admin.awaitRoute("Orders", List.of("broker-a"));
            List<String> found = read(admin, "Orders");
            assertEquals(numbers(count - found.size(), count), found);
            // A running node refuses sends at 90 %, and reserves space for 2 segments at most.
            long most = DISK_BYTES * 9L / 10 - 2 * SEGMENT_BYTES;
            assertTrue(localBytes(restored.status(0)) >= most, () -> found.size() + " messages");
        }
    }

    /** The broker group has an archive of its own name. */
    private RestoredGroup onLargeDisks(String name, int nodes, Map<String, String> more) throws IOException {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("mappedFileSizeCommitLog", Integer.toString(SEGMENT_BYTES));
        settings.put("archiveUrl", archiveOf(name).toString());
        settings.put("archiveInterval", "200");
        return new RestoredGroup(directory.resolve(name), nodes, nameServers, settings);
    }

    private RestoredGroup onSmallDisks(String name, int nodes, Map<String, String> more) throws IOException {
        RestoredGroup group = onLargeDisks(name, nodes, more);
        for (int node = 0; node < nodes; node++) {
            Path store = Files.createDirectories(group.store(node));
            assumeTrue(
                    run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", store.toString()),
                    "skipped: mounting a small tmpfs needs root");
            mounts.add(store);
        }
        return group;
    }

    private StoreUrl archiveOf(String name) {
        return StoreUrl.of(directory.resolve(name + "-archive"));
    }

    private void startAll(RestoredGroup group) throws Exception {
        for (int node = 0; node < group.nodes(); node++) {
            group.start(node);
        }
        WAIT.until(group::isHealthy);
    }

    /** Returns when the archive has its first checkpoint. */
    private void startEmpty(RestoredGroup group) throws Exception {
        startAll(group);
        WAIT.until(() -> isArchived(group));
        try (Admin admin = new Admin(nameServers, TIMEOUT)) {
            admin.putTopic(TopicSpec.of("Orders", 1));
            admin.putTopic(TopicSpec.of("Special", 1));
        }
    }

    private void restore(RestoredGroup group, int node, Set<Permission> permissions, Progress progress)
            throws IOException {
        BrokerConfig config = BrokerConfig.load(group.file(node), Map.of(), Map.of(), directory);
        var source = new BackupRestorer.Source(archiveOf("lost"), null, null);
        BackupRestorer.restore(new BackupRestorer.Request(source, List.of(config), permissions), progress);
    }

    /** Ends a restore when it has written a part of the store. */
    private static Progress failingHalfway() {
        return new Progress() {
            private long left = Long.MAX_VALUE;

            @Override
            public void begin(String phase, long totalBytes) {
                left = phase.equals("restoring") ? totalBytes / 2 : Long.MAX_VALUE;
            }

            @Override
            public void advance(long bytes) {
                left -= bytes;
                if (left < 0) {
                    throw new IllegalStateException("interrupted");
                }
            }

            @Override
            public void warn(String line) {}
        };
    }

    /** A short and a long delay, a committed transaction, and an open one. */
    private void sendSpecialMessages() {
        try (Producer producer = producer();
                TransactionProducer transactions = TransactionProducer.builder("payers")
                        .nameServers(nameServers)
                        .firstCheckAfter(Duration.ofHours(1))
                        .check((message, id) -> Resolution.UNKNOWN)
                        .build()) {
            producer.send(message("Special", 1).withDelay(Duration.ofSeconds(1)));
            producer.send(message("Special", 2).withDelay(Duration.ofSeconds(45)));
            transactions.send(message("Special", 3), (message, id) -> Resolution.COMMIT);
            transactions.send(message("Special", 4), (message, id) -> Resolution.UNKNOWN);
        }
    }

    private void send(int count, Callable<Boolean> hasRoom) throws Exception {
        try (Producer producer = producer()) {
            for (int number = 0; number < count; number++) {
                if (number % 10 == 0) {
                    WAIT.until(hasRoom);
                }
                producer.send(message("Orders", number));
            }
        }
    }

    private Producer producer() {
        return Producer.builder("shop")
                .nameServers(nameServers)
                .sendTimeout(TIMEOUT)
                .build();
    }

    private static Message message(String topic, int number) {
        return new Message(topic, "tag", Integer.toString(number), body(number));
    }

    private static byte[] body(int number) {
        byte[] body = new byte[BODY_BYTES];
        new Random(number).nextBytes(body);
        return body;
    }

    /** The keys of the topic's messages, whose bodies must be intact. */
    private static List<String> read(Admin admin, String topic) {
        List<String> keys = new ArrayList<>();
        long end = admin.content(topic).get(0).endOffset();
        admin.messages().browse(new MessageQueue(topic, "broker-a", 0), 0, end, found -> {
            assertTrue(Arrays.equals(body(Integer.parseInt(found.keys())), found.body()));
            return keys.add(found.keys());
        });
        return keys;
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private static Stream<NodeStatus> statuses(RestoredGroup group) {
        return IntStream.range(0, group.nodes()).mapToObj(group::status);
    }

    private static boolean isArchived(RestoredGroup group) {
        return statuses(group).anyMatch(node -> node.serving() && node.archiveLagMillis() == 0);
    }

    private static long localBytes(NodeStatus node) {
        return node.endPosition() - node.minPosition();
    }

    private static boolean run(String... command) throws IOException {
        return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
    }
}
