package io.triadmq.sim.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.archive.Archiver;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.ClusterFixture;
import io.triadmq.sim.kernel.Servers;
import io.triadmq.sim.kernel.SimBucket;
import io.triadmq.sim.kernel.SimBucket.Damage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Restores one node from an archive whose only checkpoint is older than all messages. {@code ArchiveFaultsIT} and
 * {@code ArchiveRestoreIT} have the cases that need the S3 SDK or a real log.
 */
@Tag("system")
final class RestoreCommandIT extends ClusterFixture {
    private static final int SEGMENT_BYTES = 1 << 18;

    /** A segment holds 10 messages. */
    private static final int MESSAGE_BYTES = 24_500;

    private static final String SMALL_DISK = "archiveLocalBytes=" + SEGMENT_BYTES;
    private static final String FIRST = url("first");

    private final Random random = new Random(1);

    @Test
    void restore_writesOnlyTheSegmentsThatTheNodeHadNotArchived_andReplacesACorruptOneFromTheTails() {
        simulate(1, () -> {
            Node first = start(node("first", SMALL_DISK));
            fill(first, 25);
            long moment = passMoment();
            fill(first, 20);
            first.stop();

            assertEquals(1, segments(restore(node("earlier", SMALL_DISK), " --time " + moment)));
            assertEquals(1, segments(restore(node("newest", SMALL_DISK), "")));

            sim.bucket()
                    .keys(FIRST, "/log/" + "%020d".formatted(3 * SEGMENT_BYTES))
                    .forEach(key -> sim.bucket().damage(key, Damage.ROT));
            Node repaired = restore(node("repaired", SMALL_DISK), "");
            assertContains(output(), "is corrupt");
            assertEquals(2, segments(repaired));
            start(repaired);
            assertEquals(45, readAll());
        });
    }

    @Test
    void misspeltUrl_isNotTakenForComplete_becauseTheOldArchiveHasOtherSegmentsAtThosePositions() {
        simulate(1, () -> {
            Node first = start(node("first", SMALL_DISK));
            fill(first, 15);
            long moment = passMoment();
            fill(first, 30);
            first.stop();
            Node second = start(restore(node("second", SMALL_DISK), " --time " + moment));
            fill(second, 20);
            second.stop();

            second.edit("archiveUrl=" + url("secnod"));
            start(second);

            awaitOutput("triad status", 1, "correct archiveUrl");
            assertEquals(List.of(), sim.bucket().keys(url("secnod"), ""));
        });
    }

    @Test
    void futureTime_isRefused_andAnotherClustersArchive_isNamed() {
        simulate(1, () -> {
            Node first = start(node("first", SMALL_DISK, "brokerClusterName=Prod"));
            fill(first, 1);
            first.stop();
            Instant now = Instant.ofEpochMilli(sim.millis());

            assertRestoreIsRefused("in the future", " --time " + now.plus(Duration.ofHours(8)));

            restore(node("skewed", SMALL_DISK), " --time " + now.plusSeconds(30));
            assertContains(output(), "before the given time");
            assertTrue(output().matches("(?s).*warning: [^\n]*Prod[^\n]*DefaultCluster.*"), this::output);

            restore(node("same", SMALL_DISK, "brokerClusterName=Prod"), " --time now");
            assertFalse(output().contains("warning"), this::output);
        });
    }

    @Test
    void corruptOrMissingTail_isNeverSkipped_andTheNextCheckpointReplacesIt() {
        simulate(1, () -> {
            SimBucket bucket = sim.bucket();
            Node node = start(node("first"));
            archive(node, 2);
            List<String> early = bucket.keys(FIRST, "/tail/");
            archive(node, 1);
            archive(node, 1);
            node.stop();
            String tail = bucket.keys(FIRST, "/tail/").stream()
                    .filter(key -> !early.contains(key) && bucket.size(key) > MESSAGE_BYTES / 2)
                    .findFirst()
                    .orElseThrow();

            bucket.damage(tail, Damage.ROT);
            assertEquals(1, localExitCode("triad backup verify " + FIRST), this::output);
            assertRestoreIsRefused("is corrupt", "");
            assertEquals(2, rehearse(output().replaceFirst("(?s).*(--time \\S+).*", " $1")));
            bucket.damage(tail, Damage.VANISH);
            assertEquals(1, localExitCode("triad backup verify " + FIRST), this::output);
            assertRestoreIsRefused("has a gap", "");

            archive(start(node), 1);
            assertEquals(5, rehearse(""));
        });
    }

    @Test
    void retention_keepsWhatIsNotArchived_andAfterAGapTheArchiveGoesOn() {
        simulate(1, () -> {
            Node node = start(node("first"));
            archive(node, 1);
            sim.bucket().fault = SimBucket.Fault.ERRORS;
            send(15);
            long inTheGap = passMoment();
            send(10);
            assertTrue(node.call(broker -> archiverOf(broker).neededFrom()) < SEGMENT_BYTES);
            until("the deletion", () -> replicaOf(node).deleteLogBefore(2L * SEGMENT_BYTES) >= 2L * SEGMENT_BYTES);
            sim.bucket().fault = SimBucket.Fault.NONE;
            archive(node, 1);

            assertEquals(7, rehearse(""));
            assertEquals(0, localExitCode("triad backup verify " + FIRST), this::output);
            assertContains(output(), "has a gap");
            assertRestoreIsRefused("has a gap", " --time " + inTheGap);
        });
    }

    private static Archiver archiverOf(Broker broker) {
        return (Archiver) ((Optional<?>) Servers.part(broker, "node", "archiver")).orElseThrow();
    }

    private static String url(String name) {
        return "s3://bucket/" + name;
    }

    /** Prepares a node of broker-a that has an empty store, and an archive of this name. */
    private Node node(String archive, String... lines) {
        Node node = configure(
                        "broker-a",
                        1,
                        "mappedFileSizeCommitLog=" + SEGMENT_BYTES,
                        "archiveUrl=" + url(archive),
                        "archiveInterval=100")
                .nodes
                .get(0);
        node.edit(lines);
        return node;
    }

    /** Returns when the node serves, and the NameServer shows it. */
    private Node start(Node node) throws Exception {
        node.start();
        until("the start of " + node, () -> {
            exitCode("triad status");
            return node.call(Broker::status).serving() && output().contains(node.address());
        });
        return node;
    }

    /** Returns a time after all earlier messages, and before all later ones. */
    private long passMoment() {
        long moment = sim.millis();
        sim.sleep(Duration.ofMillis(2));
        return moment;
    }

    /** Sends messages that do not compress. */
    private void send(int count) {
        try (Producer producer = Producer.builder("writers")
                .nameServers(cluster.addresses())
                .sendTimeout(TIMEOUT)
                .build()) {
            for (int i = 0; i < count; i++) {
                byte[] body = new byte[MESSAGE_BYTES];
                random.nextBytes(body);
                producer.send(new Message("Orders", body));
            }
        }
    }

    /** Returns when the archive has the messages, and its first restore point is before them. */
    private void archive(Node node, int count) throws Exception {
        awaitArchived(node);
        send(count);
        awaitArchived(node);
    }

    /** Returns when the archive has the messages, and the node has only its last segment. */
    private void fill(Node node, int count) throws Exception {
        archive(node, count);
        until("the deletion of the older segments", () -> {
            NodeStatus status = node.call(Broker::status);
            return status.endPosition() - status.minPosition() <= SEGMENT_BYTES;
        });
        awaitArchived(node);
    }

    private void awaitArchived(Node node) throws Exception {
        until("the archive", () -> Objects.equals(node.call(Broker::status).archiveLagMillis(), 0L));
    }

    /** Reads every message that {@link #send} has stored, and counts them. */
    private int readAll() {
        List<Integer> sizes = new ArrayList<>();
        try (Admin admin = new Admin(cluster.addresses(), TIMEOUT)) {
            for (QueueContent queue : admin.content("Orders")) {
                admin.messages().browse(queue.queue(), 0, queue.endOffset(), found -> sizes.add(found.body().length));
            }
        }
        assertTrue(sizes.stream().allMatch(size -> size == MESSAGE_BYTES));
        return sizes.size();
    }

    private int exitCodeOfRestore(Node node, String options) throws IOException {
        return localExitCode("triad backup restore " + FIRST + " -c " + node.file() + options);
    }

    private Node restore(Node node, String options) throws IOException {
        assertEquals(0, exitCodeOfRestore(node, options), this::output);
        return node;
    }

    private void assertRestoreIsRefused(String reason, String options) throws IOException {
        Node node = node("new");
        assertEquals(1, exitCodeOfRestore(node, options), this::output);
        assertContains(output(), reason);
        assertFalse(Files.exists(node.store));
    }

    /** The number of messages that a restore gives. */
    private int rehearse(String options) throws IOException {
        Path scratch = sim.directory().resolve("scratch");
        assertEquals(
                0, localExitCode("triad backup verify " + FIRST + " --rehearse " + scratch + options), this::output);
        assertEquals(List.of(), fileNames(scratch));
        return Integer.parseInt(output().replaceFirst("(?s).*\\s", ""));
    }

    private static long segments(Node node) throws IOException {
        return fileNames(node.store).stream()
                .filter(name -> name.matches("\\d{20}"))
                .count();
    }

    private static List<String> fileNames(Path root) throws IOException {
        if (!Files.exists(root)) {
            return List.of();
        }
        try (Stream<Path> tree = Files.walk(root)) {
            return tree.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }
}
