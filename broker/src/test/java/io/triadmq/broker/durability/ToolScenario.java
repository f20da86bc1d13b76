package io.triadmq.broker.durability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.archive.BackupDirectory;
import io.triadmq.broker.archive.CheckedReader;
import io.triadmq.broker.archive.Manifest;
import io.triadmq.broker.archive.SnapshotCopy;
import io.triadmq.broker.archive.objects.DirectoryStore;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.lifecycle.StoreRestore;
import io.triadmq.broker.store.salvage.StoreSalvage;
import io.triadmq.broker.wiring.StoppedNode;
import io.triadmq.raftlog.segment.file.SegmentNames;
import io.triadmq.testing.disk.ForgetfulDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;

/**
 * Plays an operator who backs a node up, restores it, and recovers it after it has lost a segment. The operator runs an interrupted
 * command again. A command that has reported success must survive the power cut that follows it.
 */
final class ToolScenario {
    private final PowerTrial trial;
    private final StoreNode node;
    private final ForgetfulDisk backupDisk;
    private final QueueClient client;

    ToolScenario(PowerTrial trial) throws IOException {
        this.trial = trial;
        this.node = StoreNode.newGroup(trial, 1).get(0);
        this.backupDisk = trial.newDisk();
        this.client = new QueueClient(trial, List.of(node));
    }

    void run() throws Exception {
        try {
            node.start();
            client.createTopic();
            expireFirstSegment();
            backUp(false);
            Manifest manifest = backUp(true);
            node.stop();
            node.disk.wipe();
            restore(manifest);
            client.send(2);
            node.stop();
            recover(manifest.startPosition());
        } finally {
            node.crash();
        }
    }

    /** A node with its whole log would rebuild a lost state unnoticed. */
    private void expireFirstSegment() throws IOException {
        client.send(7);
        client.expire(node);
        assertTrue(node.status().minPosition() > 0, "retention has deleted nothing");
    }

    private DirectoryStore backups() {
        return new DirectoryStore(backupDisk.root().resolve("backups/broker-a"));
    }

    /** Keeps one restore point, so the second backup deletes the first. */
    private Manifest backUp(boolean hasEarlier) throws Exception {
        client.send(7);
        NodeSnapshot snapshot = NodeSnapshot.of(node);
        while (true) {
            boolean reported = trial.cutDuring("backup", List.of(backupDisk), () -> {
                try (BackupDirectory directory = BackupDirectory.forWriting(backups())) {
                    SnapshotCopy copy = new SnapshotCopy(
                            snapshot, directory, file -> false, segment -> List.of(), Assertions::fail);
                    directory.publish(copy.run(1, "", List.of(), false, 0));
                    directory.prune((manifest, kept) -> true, Long.MAX_VALUE);
                }
            });
            backupDisk.restart();
            Manifest newest = verifyRestorePoints();
            assertTrue(newest != null || !(reported || hasEarlier), "the backup has no restore point");
            if (reported) {
                assertEquals(snapshot.content().logIndex(), newest.logIndex(), "the end of the newest restore point");
                return newest;
            }
        }
    }

    /** Reads every file of every restore point, and returns the newest manifest. */
    private @Nullable Manifest verifyRestorePoints() throws IOException {
        Manifest manifest = null;
        try (BackupDirectory directory = BackupDirectory.forReading(backups())) {
            for (int point : directory.points()) {
                manifest = directory.manifest(point);
                for (Manifest.StoredFile file : manifest.files().toList()) {
                    new CheckedReader(directory, bytes -> {}).copy(file, OutputStream.nullOutputStream());
                }
            }
        }
        return manifest;
    }

    /** An interrupted restore leaves an empty store, a complete one, or one whose node says what to do. */
    private void restore(Manifest manifest) throws Exception {
        while (true) {
            boolean reported = trial.cutDuring("restore", List.of(node.disk), () -> writeStore(manifest));
            node.reboot();
            if (reported || StoreRestore.obstacle(node.config().store()) != null) {
                break;
            }
            if (Files.exists(node.config().store().stateDirectory().resolve("current"))) {
                String refusal =
                        assertThrows(ConfigException.class, node::start).getMessage();
                assertTrue(refusal.contains("run triad backup restore again"), refusal);
            }
        }
        node.start();
        client.verify(client.leader());
    }

    private void writeStore(Manifest manifest) throws IOException {
        try (BackupDirectory directory = BackupDirectory.forReading(backups());
                StoreRestore store = StoreRestore.begin(node.config())) {
            CheckedReader reader = new CheckedReader(directory, bytes -> {});
            for (Manifest.StateFile file : manifest.state()) {
                append(reader, file, store.stateFile(file.name()));
            }
            for (Manifest.LogPiece piece : manifest.log()) {
                append(reader, piece, store.segmentFile(piece.from() - piece.from() % PowerTrial.SEGMENT_BYTES));
            }
            store.finish(
                    manifest.logIndex(), manifest.endPosition(), manifest.logTime(), "0123456789abcdef", List.of(), "");
        }
    }

    private static void append(CheckedReader reader, Manifest.StoredFile file, Path target) throws IOException {
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            reader.copy(file, out);
        }
    }

    /** Makes the calls of {@code triad node recover}. */
    private void recover(long logStart) throws Exception {
        long lost = logStart + (1L + trial.random.nextInt(2)) * PowerTrial.SEGMENT_BYTES;
        Files.delete(SegmentNames.segment(node.segments(), lost));
        client.acceptLossOfSegment(lost);
        long generation = new StoppedNode(node.config()).identity().generation();
        boolean reported;
        do {
            reported = trial.cutDuring("recover", List.of(node.disk), () -> {
                StoppedNode stopped = new StoppedNode(node.config());
                StoreSalvage salvage = stopped.salvage();
                if (salvage != null) {
                    salvage.run(stopped.identity().founded());
                }
                stopped.makeOnlyMember();
            });
            node.reboot();
        } while (!reported);
        node.start();
        client.send(1);
        client.verify(node);
        assertTrue(
                node.replica().log().identity().orElseThrow().lineage().generation() > generation,
                "the new generation is lost");
    }
}
