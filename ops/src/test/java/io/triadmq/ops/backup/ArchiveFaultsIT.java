package io.triadmq.ops.backup;

import static io.triadmq.ops.backup.BackupFixture.GROUP;
import static io.triadmq.ops.backup.BackupFixture.SEGMENT_BYTES;
import static io.triadmq.ops.backup.BackupFixture.await;
import static io.triadmq.ops.backup.BackupFixture.files;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.store.salvage.StoreSalvage;
import io.triadmq.broker.wiring.StoppedNode;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.ops.cli.MonitoredGroup;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node with an archive whose storage fails, and whose log forks. */
@Tag("release")
final class ArchiveFaultsIT {
    @TempDir
    Path directory;

    private BackupFixture fixture;
    private MemoryBucket bucket;
    private String url;

    @BeforeEach
    void start() throws IOException {
        fixture = new BackupFixture(directory);
        bucket = new MemoryBucket(directory);
        url = bucket.url("prod");
    }

    @AfterEach
    void stop() {
        bucket.answering.complete(true);
        fixture.close();
        bucket.close();
    }

    @Test
    void bucketThatFailsOrHangs_stopsNoSend_isReported_andLosesNothing() throws Exception {
        Broker broker = start("node");
        send(broker, 3);

        bucket.unavailable = true;
        fixture.send(12);
        awaitStatus(1, "s behind: the bucket answers with status 503");
        bucket.unavailable = false;
        send(broker, 1);

        bucket.answering = new CompletableFuture<>();
        fixture.send(12);
        awaitStatus(1, "its storage is slow or does not answer");
        try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, fixture.nameServers()))) {
            await(() -> MonitoredGroup.get(console.address().getAuthority(), "/")
                    .body()
                    .matches("(?s).*archive lag [1-9]\\d* s.*"));
        }
        bucket.answering.complete(true);
        send(broker, 1);
        await(() -> fixture.run("status", "-n", fixture.nameServers()) == 0);
        assertEquals(0, fixture.run("config", "export", "-n", fixture.nameServers()), fixture::output);
        assertFalse(fixture.output().contains(MemoryBucket.SECRET));

        bucket.cutNextDownload.set(true);
        assertEquals(29, rehearse());
        assertFalse(bucket.cutNextDownload.get());
    }

    @Test
    void restoredOrRolledBackStore_neverWritesIntoItsOriginalsArchive_butARecoveryStartsATimeline() throws Exception {
        Broker broker = start("node");
        send(broker, 2);
        broker.close();
        for (Path file : files(fixture.store("node"))) {
            Path copy = fixture.store("old").resolve(fixture.store("node").relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
        broker = start("node");
        send(broker, 3);
        broker.close();
        long beforeTheLoss = System.currentTimeMillis();
        List<String> keys = bucket.keys("");

        DirectoryTree.delete(fixture.store("node"));
        Files.move(fixture.store("old"), fixture.store("node"));
        broker = start("node");
        fixture.send(4);
        awaitStatus(1, "entries that this broker group's log does not have");
        broker.close();
        assertEquals(keys, bucket.keys(""));

        new StoppedNode(fixture.load(configure("node"))).makeOnlyMember(); // as triad node recover does
        broker = start("node");
        send(broker, 1);
        broker.close();
        assertEquals(7, rehearse());
        assertEquals(5, rehearse("--time", beforeTheLoss));

        keys = bucket.keys("");
        assertEquals(0, fixture.run("backup", "restore", url, "-c", configure("new")), fixture::output);
        assertTrue(fixture.output().contains("a new archiveUrl"), fixture::output);
        start("new");
        assertEquals(7, fixture.readAll());
        awaitStatus(1, "belongs to another broker group");
        assertEquals(keys, bucket.keys(""));
    }

    @Test
    void checkpoints_replaceTheTails_andABucketThatForbidsDeletionsOnlyWarns() throws Exception {
        bucket.forbidsDeletions = true;
        Broker broker = start("node", "archiveCheckpointInterval=1000");
        send(broker, 12);
        long moment = System.currentTimeMillis();
        List<String> tails = bucket.keys("/tail/");
        await(() -> {
            send(broker, 1);
            return hasCondition(broker, "archive-not-pruned");
        });
        bucket.forbidsDeletions = false;
        await(() -> {
            send(broker, 1);
            return tails.stream().noneMatch(bucket.objects::containsKey);
        });
        broker.close();

        assertEquals(0, fixture.run("backup", "verify", url), fixture::output);
        assertEquals(12, rehearse("--time", moment));
        assertEquals(rehearse(), rehearse("--point", 1, "--time", "now"));
    }

    @Test
    void backup_takesTheSameUrls_butNotAnArchive() throws Exception {
        Broker broker = start("node");
        send(broker, 2);
        assertEquals(1, fixture.run("backup", "create", GROUP, "--to", url, "-n", fixture.nameServers()));
        url = bucket.url("backups/" + GROUP);
        for (int run = 0; run < 2; run++) {
            assertEquals(
                    0,
                    fixture.run("backup", "create", GROUP, "--to", url, "--keep", 1, "-n", fixture.nameServers()),
                    fixture::output);
            fixture.send(1);
        }
        assertEquals(1, bucket.keys("backups/" + GROUP + "/points/").size());
        assertEquals(3, rehearse());
        assertRestoreIsRefused("is a backup, not an archive", "--time", "1m");
    }

    /** -Darchive.hangSeconds=N lengthens the hang. */
    @Test
    void smallDisk_servesTenTimesItsLimit_throughAHangAndACorruptBlock() throws Exception {
        Broker broker = startSmall("node");
        int count = fillSmall(broker);
        bucket.answering = new CompletableFuture<>();
        Set<String> received = ConcurrentHashMap.newKeySet();
        try (PushConsumer consumer = PushConsumer.builder("billing")
                .nameServers(fixture.nameServers())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first())
                .startOrderly(messages -> {
                    messages.forEach(it -> received.add(it.msgId()));
                    return OrderlyListener.Result.SUCCESS;
                })) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Integer.getInteger("archive.hangSeconds", 0));
            do {
                fixture.send(1);
                count++;
                awaitStatus(1, "cannot read older messages");
                Thread.sleep(Math.min(20_000, Math.max(0, (end - System.nanoTime()) / 1_000_000)));
            } while (System.nanoTime() - end < 0);
            assertEquals(Set.of(), received);

            byte[] file = bucket.objects.get(bucket.keys("/log/" + "%020d".formatted(2 * SEGMENT_BYTES)).stream()
                    .max(Comparator.naturalOrder())
                    .orElseThrow());
            file[600_000] ^= 1;
            bucket.answering.complete(true);
            awaitStatus(1, "block 2 fails its checksum");
            assertTrue(received.size() < count);
            file[600_000] ^= 1;
            int all = count;
            await(() -> received.size() == all);
        }
        assertEquals(count, fixture.readAll());
        broker.close();
        startSmall("node"); // with an empty cache
        try (Admin admin = new Admin(fixture.nameServers(), Duration.ofSeconds(30))) {
            for (String id : received.stream().sorted().limit(20).toList()) {
                assertEquals(
                        id, admin.messages().byId(id, "Orders").orElseThrow().msgId()); // a search by key
            }
        }
    }

    @Test
    void smallDisk_isWholeInABackup_afterARecovery_andAfterARestore() throws Exception {
        Broker broker = startSmall("node");
        int count = fillSmall(broker);
        Path backup = directory.resolve("backup");
        assertEquals(
                0,
                fixture.run("backup", "create", GROUP, "--to", backup, "--rate", 0, "-n", fixture.nameServers()),
                fixture::output);
        broker.close();

        StoppedNode stopped = new StoppedNode(fixture.load(configureSmall("node")));
        for (Path file : files(fixture.load(configureSmall("node")).store().logDirectory())) {
            if (file.getFileName().toString().matches("\\d{20}.*")) {
                Files.delete(file);
            }
        }
        StoreSalvage salvage = stopped.salvage();
        int left = count
                - Integer.parseInt(salvage.losses().get(0).replaceFirst(" messages of topic Orders are lost.", ""));
        assertTrue(left >= 110, salvage.losses()::toString);
        salvage.run(0);
        stopped.makeOnlyMember(); // as triad node recover does
        broker = startSmall("node");
        assertEquals(left, fixture.readAll());
        send(broker, 1);
        assertEquals(
                1,
                fixture.run(
                        "backup", "create", GROUP, "--to", directory.resolve("later"), "-n", fixture.nameServers()));
        assertTrue(fixture.output().contains("has a hole"), fixture::output);
        broker.close();
        bucket.keys("-000000000000000000/").forEach(bucket.objects::remove); // the timeline before the recovery
        assertEquals(0, fixture.run("backup", "verify", url), fixture::output);
        assertRestoreIsRefused("has a hole");

        String archive = url;
        url = bucket.url("second");
        assertEquals(
                0,
                fixture.run("backup", "restore", archive, "-c", configureSmall("small"), "--replace"),
                fixture::output);
        broker = startSmall("small");
        assertTrue(broker.status().archivedOnlyBytes() >= 10 * SEGMENT_BYTES);
        assertEquals(left + 1, fixture.readAll());
        broker.close();

        bucket.objects.clear();
        assertEquals(
                0,
                fixture.run("backup", "restore", backup, "-c", fixture.configure("whole"), "--replace"),
                fixture::output);
        fixture.start(fixture.configure("whole"));
        assertEquals(count, fixture.readAll());
    }

    private Path configureSmall(String name) throws IOException {
        return configure(name, "archiveLocalBytes=" + SEGMENT_BYTES);
    }

    private Broker startSmall(String name) throws Exception {
        return fixture.start(configureSmall(name));
    }

    private int fillSmall(Broker broker) throws Exception {
        send(broker, 125);
        await(() -> broker.status().archivedOnlyBytes() >= 11 * SEGMENT_BYTES);
        return 125;
    }

    private Path configure(String name, String... more) throws IOException {
        return fixture.configure(
                name,
                Stream.concat(Stream.of("archiveUrl=" + url, "archiveInterval=100"), Stream.of(more))
                        .toArray(String[]::new));
    }

    private Broker start(String name, String... more) throws Exception {
        return fixture.start(configure(name, more));
    }

    /** Returns when the archive has the messages, and its first restore point is before them. */
    private void send(Broker broker, int count) throws Exception {
        await(() -> broker.status().archiveLagMillis() == 0);
        fixture.send(count);
        await(() -> broker.status().archiveLagMillis() == 0);
    }

    private static boolean hasCondition(Broker broker, String kind) {
        return broker.status().conditions().stream().anyMatch(it -> it.kind().equals(kind) && !it.fails());
    }

    private void awaitStatus(int exitCode, String text) throws Exception {
        await(() -> fixture.run("status", "-n", fixture.nameServers()) == exitCode
                && fixture.output().contains(text));
    }

    private void assertRestoreIsRefused(String reason, Object... more) throws IOException {
        assertEquals(
                1,
                fixture.run(Stream.concat(
                                Stream.of("backup", "restore", url, "-c", fixture.configure("new")), Stream.of(more))
                        .toArray()));
        assertTrue(fixture.output().contains(reason), fixture::output);
        assertFalse(Files.exists(fixture.store("new")));
    }

    /** The number of messages that a restore gives. */
    private int rehearse(Object... more) throws IOException {
        Path scratch = directory.resolve("scratch");
        assertEquals(
                0,
                fixture.run(Stream.concat(Stream.of("backup", "verify", url, "--rehearse", scratch), Stream.of(more))
                        .toArray()),
                fixture::output);
        assertEquals(List.of(), files(scratch));
        return Integer.parseInt(fixture.output().strip().replaceFirst("(?s).*\\s", ""));
    }
}
