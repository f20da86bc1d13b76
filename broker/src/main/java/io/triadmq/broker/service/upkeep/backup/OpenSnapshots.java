package io.triadmq.broker.service.upkeep.backup;

import io.triadmq.broker.store.kv.StateFiles;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.LogSnapshot;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the snapshots that backups have opened, and limits the disk space that they hold. A snapshot holds hard links to
 * the state's files, and nothing of the log. Thread-safe; every method but {@link #use} may block on the disk.
 *
 * <p>The node pauses apply while it flushes its state and hard-links the state's files into
 * {@code state/backup-snapshots}. A backup never delays retention. The node deletes the links when the command has
 * copied the state, after 2 minutes without a request, after 12 hours, or at its next start. The node keeps at most 4
 * snapshots open.
 */
public final class OpenSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(OpenSnapshots.class);

    /** One more closes the snapshot that was unused for longest, whose reader has most likely died. */
    static final int MAX_OPEN = 4;

    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    /** Bounds how long a slow reader holds state files that compactions have replaced. */
    static final Duration STATE_TIMEOUT = Duration.ofHours(12);

    /** Writes a checkpoint into a directory, and removes the directory when that fails. */
    public interface Source {
        LogSnapshot take(Path directory) throws IOException;
    }

    /** One open snapshot. */
    static final class Snapshot {
        final String id;
        final LogSnapshot log;
        private final Path directory;
        private final long openedNanos;
        private volatile long usedNanos;

        private Snapshot(String id, LogSnapshot log, Path directory, long nowNanos) {
            this.id = id;
            this.log = log;
            this.directory = directory;
            this.openedNanos = nowNanos;
            this.usedNanos = nowNanos;
        }

        Path stateDirectory() {
            return StateFiles.inCheckpoint(directory);
        }
    }

    private final Path root;
    private final Source source;
    private final LongSupplier nanoClock;
    private final Map<String, Snapshot> open = new ConcurrentHashMap<>();

    /** @param root on the state's file system; what an earlier process left there is deleted */
    public OpenSnapshots(Path root, Source source, LongSupplier nanoClock) {
        this.root = root;
        this.source = source;
        this.nanoClock = nanoClock;
        delete(root);
    }

    /** One at a time, because each stops apply for a flush of the state. */
    synchronized Snapshot open() throws IOException {
        List<Snapshot> all = new ArrayList<>(open.values());
        if (all.size() >= MAX_OPEN) {
            long now = nanoClock.getAsLong();
            all.stream().max(Comparator.comparingLong(it -> now - it.usedNanos)).ifPresent(it -> close(it.id));
        }
        String id = Environment.current().randomUuid().toString();
        Path directory = Files.createDirectories(root.resolve(id));
        Snapshot snapshot = new Snapshot(id, source.take(directory), directory, nanoClock.getAsLong());
        open.put(id, snapshot);
        return snapshot;
    }

    Snapshot use(String id) throws SnapshotGoneException {
        Snapshot snapshot = open.get(id);
        if (snapshot == null) {
            throw new SnapshotGoneException(
                    "the snapshot is closed: the node has restarted, or the snapshot was unused for too long");
        }
        snapshot.usedNanos = nanoClock.getAsLong();
        return snapshot;
    }

    /** Deletes the state files; the log stays readable. */
    public void releaseState(String id) {
        Snapshot snapshot = open.get(id);
        if (snapshot != null) {
            delete(snapshot.directory);
        }
    }

    /** Idempotent. */
    public void close(String id) {
        releaseState(id);
        open.remove(id);
    }

    /** Call every few seconds. */
    public void expire() {
        long now = nanoClock.getAsLong();
        for (Snapshot snapshot : open.values()) {
            if (now - snapshot.usedNanos > IDLE_TIMEOUT.toNanos()) {
                LOG.warn(
                        "a backup has not read snapshot {} for {} s; it is closed",
                        snapshot.id,
                        IDLE_TIMEOUT.toSeconds());
                close(snapshot.id);
            } else if (now - snapshot.openedNanos > STATE_TIMEOUT.toNanos()) {
                releaseState(snapshot.id);
            }
        }
    }

    private static void delete(Path directory) {
        try {
            DirectoryTrees.delete(directory);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("the backup snapshot {} is not deleted before the next start: {}", directory, e.toString());
        }
    }
}
