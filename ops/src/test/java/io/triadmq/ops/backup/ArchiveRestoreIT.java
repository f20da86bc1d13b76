package io.triadmq.ops.backup;

import static io.triadmq.ops.backup.BackupFixture.SEGMENT_BYTES;
import static io.triadmq.ops.backup.BackupFixture.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.Broker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node with a small disk is restored from an archive through the S3 SDK. {@code RestoreCommandIT} has more cases, in virtual time. */
@Tag("system")
final class ArchiveRestoreIT {
    /** A segment holds 10 messages. */
    private static final int MESSAGES = 45;

    @TempDir
    Path directory;

    private BackupFixture fixture;
    private MemoryBucket bucket;

    @BeforeEach
    void start() throws IOException {
        fixture = new BackupFixture(directory);
        bucket = new MemoryBucket(directory);
    }

    @AfterEach
    void stop() {
        fixture.close();
        bucket.close();
    }

    @Test
    void restoredNode_needsTheOldArchiveOnlyUntilItsOwnIsComplete_throughTwoLosses() throws Exception {
        Broker broker = start("first");
        fill(broker, MESSAGES);
        broker.close();

        // The operator deletes the old credentials too early. The node's own credentials can read the old archive.
        Path oldKeys = copyOfKeys();
        restore(withKeys("first", oldKeys), "second");
        Files.delete(oldKeys);
        broker = start("second");
        await(() -> fixture.run("backup", "verify", url("second")) == 0);
        bucket.keys("first/").forEach(bucket.objects::remove);
        fill(broker, 1);
        broker.close();

        // The third archive is in another store, so only the file names keys for the second one.
        oldKeys = copyOfKeys();
        Path third = Files.createDirectory(directory.resolve("third-archive"));
        Path file = configure("third", "archiveUrl=" + third);
        assertEquals(0, fixture.run("backup", "restore", withKeys("second", oldKeys), "-c", file), fixture::output);
        Path aside = Files.move(oldKeys, directory.resolve("aside"));
        broker = fixture.start(file);
        await(() -> fixture.run("status", "-n", fixture.nameServers()) == 1
                && fixture.output().contains("only in s3://bucket/second"));
        Files.move(aside, oldKeys);
        await(() -> fixture.run("backup", "verify", third) == 0);
        broker.close();

        Files.delete(oldKeys);
        bucket.objects.clear();
        broker = fixture.start(file);
        fill(broker, 1);
        assertEquals(MESSAGES + 2, fixture.readAll());
        await(() -> fixture.run("status", "-n", fixture.nameServers()) == 0);
    }

    private String url(String name) {
        return bucket.url(name);
    }

    private Path copyOfKeys() throws IOException {
        return Files.copy(directory.resolve("credentials"), directory.resolve("old-keys"));
    }

    private String withKeys(String name, Path keys) {
        return url(name).replace(directory.resolve("credentials").toString(), keys.toString());
    }

    /** Each node has an archive of its own name. */
    private Path configure(String name, String... more) throws IOException {
        Stream<String> usual =
                Stream.of("archiveUrl=" + url(name), "archiveInterval=100", "archiveLocalBytes=" + SEGMENT_BYTES);
        return fixture.configure(name, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
    }

    private Broker start(String name) throws Exception {
        return fixture.start(configure(name));
    }

    /** Returns when the archive has the messages, and the node has only its last segment. */
    private void fill(Broker broker, int count) throws Exception {
        await(() -> broker.status().archiveLagMillis() == 0);
        fixture.send(count);
        await(() -> broker.status().endPosition() - broker.status().minPosition() <= SEGMENT_BYTES);
        await(() -> broker.status().archiveLagMillis() == 0);
    }

    private void restore(String url, String name) throws IOException {
        assertEquals(0, fixture.run("backup", "restore", url, "-c", configure(name)), fixture::output);
    }
}
