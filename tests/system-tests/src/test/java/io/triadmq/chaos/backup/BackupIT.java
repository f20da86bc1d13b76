package io.triadmq.chaos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendResult;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.testing.Waiter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Backs a broker group up under load, deletes all its stores, and restores it at other addresses while its clients run on. */
final class BackupIT {
    private static final String GROUP = "broker-a";
    private static final String LOAD = "Load";
    private static final String REMINDERS = "Reminders";
    private static final String PAYMENTS = "Payments";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(50);
    private static final Map<String, String> SETTINGS = Map.of(
            "mappedFileSizeCommitLog", "1048576", "transactionCheckInterval", "1000", "transactionCheckMax", "10000");

    @TempDir
    Path directory;

    private final Map<MessageQueue, Long> offsets = new HashMap<>();
    private volatile boolean deciding;

    @Test
    void everythingAcknowledgedBeforeTheBackup_survivesTheLossOfTheOnlyStore() throws Exception {
        run(1);
    }

    @Test
    @Tag("release")
    void everythingAcknowledgedBeforeTheBackup_survivesTheLossOfAllStores() throws Exception {
        run(3);
    }

    private void run(int nodes) throws Exception {
        ClusterSpec.Builder spec = ClusterSpec.in(directory.resolve("old"))
                .nameServers(1)
                .nodesPerGroup(nodes)
                .leashed(true);
        SETTINGS.forEach(spec::brokerProperty);
        try (LocalCluster old = LocalCluster.start(spec.build())) {
            try {
                old.awaitReady(TIMEOUT);
                loseAndRestore(old, nodes);
            } finally {
                old.destroy();
            }
        }
    }

    private void loseAndRestore(LocalCluster old, int nodes) throws Exception {
        String nameServers = old.nameServerAddresses();
        try (Admin admin = new Admin(nameServers, TIMEOUT);
                Producer producer = Producer.builder("writers")
                        .nameServers(nameServers)
                        .sendTimeout(TIMEOUT)
                        .build();
                TransactionProducer payer = TransactionProducer.builder("payers")
                        .nameServers(nameServers)
                        .sendTimeout(TIMEOUT)
                        .check((message, id) -> deciding ? Resolution.COMMIT : Resolution.UNKNOWN)
                        .build();
                RestoredGroup restored = new RestoredGroup(directory.resolve("new"), nodes, nameServers, SETTINGS)) {
            Stream.of(LOAD, REMINDERS, PAYMENTS).forEach(topic -> admin.putTopic(TopicSpec.of(topic, 4)));
            Set<Integer> promised;
            SendResult tomorrow;
            JsonNode full;
            JsonNode incremental;
            int acknowledged;
            try (BoundedLoad load = new BoundedLoad(producer, LOAD)) {
                WAIT.until("the load", () -> load.count() >= 2_000);
                full = create(nameServers);

                admin.content(LOAD).forEach(queue -> offsets.put(queue.queue(), queue.endOffset() / 2));
                admin.setOffsets("billing", offsets);
                admin.users().create(new UserInfo("alice", "secret-of-alice", null, null));
                payer.send(text(PAYMENTS), (message, id) -> Resolution.UNKNOWN);
                tomorrow = producer.send(text(REMINDERS).withDelay(Duration.ofDays(1)));
                producer.send(text(REMINDERS).withDelay(Duration.ofSeconds(12)));
                promised = load.acknowledged();
                incremental = create(nameServers);

                int atBackup = load.count();
                WAIT.until("sends that the backup lacks", () -> load.count() >= atBackup + 100);
                acknowledged = load.count();
            }
            assertTrue(
                    incremental.get("bytes").asLong()
                                    - incremental.get("fetchedBytes").asLong()
                            > 2_000 * 2048,
                    incremental::toString);
            for (NodePlan node : old.brokersOf(GROUP)) {
                old.kill(node.name());
            }
            old.brokersOf(GROUP).forEach(node -> DirectoryTree.delete(node.directory()));

            assertEquals(2, triad("verify", backup()).size());
            String groupId = restoreAndStart(restored);

            Set<Integer> found = readLoad(admin);
            assertTrue(found.containsAll(promised), "an acknowledged message is missing");
            assertOtherState(admin);
            assertTrue(producer.recall(tomorrow), "the waiting timer is there");
            // The restored group has forgotten this producer's newest sequence numbers.
            for (int number = -8; number < 0; number++) {
                producer.send(new Message(LOAD, BoundedLoad.body(number)));
            }
            assertEquals(found.size() + 8, readLoad(admin).size());
            System.out.printf(
                    "backup: %d messages acknowledged before it began, 0 of them missing, %d restored, %d acknowledged in all;"
                            + " %d offsets, 2 timers, 1 open transaction, 1 user; full backup %d bytes, incremental backup"
                            + " fetched %d of %d bytes%n",
                    promised.size(),
                    found.size(),
                    acknowledged,
                    offsets.size(),
                    full.get("fetchedBytes").asLong(),
                    incremental.get("fetchedBytes").asLong(),
                    incremental.get("bytes").asLong());

            if (nodes > 1) {
                assertOtherRestorePointStaysOut(restored, groupId, producer);
            }
        }
    }

    private String restoreAndStart(RestoredGroup group) throws Exception {
        Set<String> groupIds = new HashSet<>();
        for (int node = 0; node < group.nodes(); node++) {
            groupIds.add(triad("restore", backup(), "-c", group.file(node))
                    .get("groupId")
                    .asString(""));
        }
        assertEquals(1, groupIds.size());
        for (int node = 0; node < group.nodes(); node++) {
            group.start(node);
        }
        WAIT.until("the restored group", group::isHealthy);
        return groupIds.iterator().next();
    }

    private void assertOtherState(Admin admin) throws Exception {
        Map<MessageQueue, Long> saved = new HashMap<>();
        admin.progress("billing", LOAD).forEach(queue -> saved.put(queue.queue(), queue.savedOffset()));
        assertEquals(offsets, saved);
        assertEquals(
                List.of("alice"),
                admin.users().all().get(GROUP).stream().map(UserInfo::username).toList());
        assertEquals(0, count(admin, PAYMENTS), "the transaction is still open");
        deciding = true;
        WAIT.until("the commit", () -> count(admin, PAYMENTS) == 1);
        WAIT.until("the timer", () -> count(admin, REMINDERS) == 1);
    }

    /** The node has a member's id and address, and a log that the leader could continue. */
    private void assertOtherRestorePointStaysOut(RestoredGroup group, String groupId, Producer producer)
            throws Exception {
        group.stop(2);
        DirectoryTree.delete(group.store(2));
        // The NameServers would show the running broker group, and the restore would be refused.
        Path offline = Files.write(
                directory.resolve("offline.properties"),
                Files.readAllLines(group.file(2)).stream()
                        .filter(line -> !line.startsWith("namesrvAddr"))
                        .toList());
        JsonNode other = triad("restore", backup(), "-c", offline, "--point", 1);
        assertNotEquals(groupId, other.get("groupId").asString(""));
        group.start(2);
        long lastIndex = group.status(2).lastIndex();
        WAIT.until(
                "the node to say that it waits",
                () -> !group.status(2).conditions().isEmpty());
        producer.send(text(LOAD));

        assertEquals(lastIndex, group.status(2).lastIndex());
        assertNull(group.status(2).leaderId());
        System.out.println("node of another restore point: " + group.status(2).conditions());
    }

    private static Set<Integer> readLoad(Admin admin) {
        Set<Integer> numbers = new HashSet<>();
        for (QueueContent queue : admin.content(LOAD)) {
            admin.messages().browse(queue.queue(), 0, queue.endOffset(), message -> {
                int number = ByteBuffer.wrap(message.body()).getInt();
                assertArrayEquals(BoundedLoad.body(number), message.body());
                assertTrue(numbers.add(number), number + " is stored twice");
                return true;
            });
        }
        return numbers;
    }

    private static long count(Admin admin, String topic) {
        return admin.content(topic).stream().mapToLong(QueueContent::endOffset).sum();
    }

    private static Message text(String topic) {
        return new Message(topic, "text".getBytes(UTF_8));
    }

    private Path backup() {
        return directory.resolve("backup");
    }

    private JsonNode create(String nameServers) throws Exception {
        return triad("create", GROUP, "--to", backup(), "--rate", "8M", "-n", nameServers);
    }

    /** Runs {@code triad backup} as a process, and returns its JSON. */
    private JsonNode triad(Object... arguments) throws Exception {
        JvmSpec jvm = JvmSpec.likeThisOne();
        List<String> command = new ArrayList<>(List.of(
                jvm.javaHome().resolve("bin/java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jvm.classPath(),
                "io.triadmq.ops.cli.Triad",
                "backup"));
        command.addAll(1, JvmSpec.ACCESS_OPTIONS);
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        Path result = directory.resolve("triad.json");
        Path output = directory.resolve("triad.out");
        command.addAll(List.of("-o", "json", "--file", result.toString()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "triad did not end");
        } finally {
            process.destroyForcibly();
        }
        assertEquals(0, process.exitValue(), Files.readString(output));
        return JsonMappers.plain().readTree(result.toFile());
    }
}
