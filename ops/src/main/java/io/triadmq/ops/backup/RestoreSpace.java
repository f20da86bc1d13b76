package io.triadmq.ops.backup;

import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.Manifest;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.StoreConfig;
import io.triadmq.broker.lifecycle.StoreRestore;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares the size of a scanned {@link RestorePlan} with the free space on one node's disk. Writes nothing.
 *
 * <p>A backup needs its own size and two segments. From an archive, a node without a local limit gets the log of the
 * last checkpoint and all the log since, which can be more than the old nodes had. A node with a limit gets the state,
 * and the segments that the old leader had not yet archived. Either all nodes of a broker group have a limit, or none.
 * Helm's {@code broker.restore.dropOldest} passes {@code --drop-oldest}.
 */
final class RestoreSpace {
    private final RestorePlan plan;
    private final BrokerConfig node;
    private final Path directory;
    private final FileStore disk;

    private final long free;

    /** The bytes that the restore needs besides the log's entries. */
    private final long overhead;

    RestoreSpace(RestorePlan plan, BrokerConfig node) throws IOException {
        this.plan = plan;
        this.node = node;
        StoreConfig store = node.store();
        this.directory = existingParent(store.logDirectory());
        this.disk = Files.getFileStore(directory);
        boolean oneDisk = disk.equals(Files.getFileStore(existingParent(store.stateDirectory())));
        long stateBytes = plan.manifest.state().stream()
                .mapToLong(Manifest.StateFile::bytes)
                .sum();
        // The log reserves its last segment in full, and the next one.
        this.overhead = 2 * store.segmentBytes() + (oneDisk ? stateBytes : 0);
        this.free = disk.getUsableSpace()
                + unfinishedBytes(
                        oneDisk
                                ? List.of(store.logDirectory(), store.stateDirectory())
                                : List.of(store.logDirectory()));
    }

    private static Path existingParent(Path path) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing;
    }

    /** The size of the files that an interrupted restore has left. The next restore deletes them first. */
    private static long unfinishedBytes(List<Path> directories) throws IOException {
        long bytes = 0;
        for (Path each : directories) {
            if (StoreRestore.isUnfinished(each)) {
                try (Stream<Path> tree = Files.walk(each)) {
                    bytes += tree.mapToLong(file -> file.toFile().length()).sum();
                }
            }
        }
        return bytes;
    }

    /**
     * The base of the first segment that the node gets.
     *
     * @param dropOldest whether the oldest segments may be left out
     * @throws BackupException the disk is too small
     */
    long firstSegment(boolean dropOldest) throws IOException {
        long first = plan.firstLocal();
        ArchiveConfig archive = ArchiveConfig.of(node);
        boolean hasLocalLimit = archive != null && archive.local() != null;
        if (dropOldest && !hasLocalLimit) {
            // The original stopped growing at the disk usage at which brokers refuse sends, so its whole log fits on a
            // disk of the same size.
            long headroom = (long) (disk.getTotalSpace() * (1 - node.retention().stopWrites()) / 2);
            long segmentBytes = node.store().segmentBytes();
            while (needed(first) > free - headroom
                    && first + segmentBytes < plan.log.end().position()) {
                first += segmentBytes;
            }
        }
        require(
                first,
                dropOldest || hasLocalLimit
                        ? ""
                        : "; if retention had deleted messages from the original's disks, --drop-oldest leaves out the"
                                + " oldest segments too");
        return first;
    }

    /** @throws BackupException the disk is too small */
    void requireWholeLog() {
        require(plan.firstLocal(), "");
    }

    private void require(long firstSegment, String advice) {
        if (needed(firstSegment) > free) {
            throw new BackupException("the restore needs " + (needed(firstSegment) >> 20) + " MiB in " + directory
                    + ", which has " + (free >> 20) + " MiB free. Nothing was written" + advice);
        }
    }

    private long needed(long firstSegment) {
        return plan.log.end().position() - firstSegment + overhead;
    }
}
