package io.triadmq.broker.lifecycle;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.StoreConfig;
import io.triadmq.broker.store.apply.RestoredState;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.kv.StateFiles;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.jraft.RestoredLog;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.raftlog.segment.file.Directories;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the store of a node from the files of a backup. Not thread-safe.
 *
 * <p>A marker file is the first thing in the log's directory and in the state's, and is deleted last. No broker starts while the
 * log's directory has it, and the next restore empties a directory that has it.
 */
public final class StoreRestore implements Closeable {
    private static final String MARKER = StoreOwner.UNFINISHED_RESTORE;

    private final BrokerConfig config;
    private final FileChannel lock;
    private final Path state;
    private final RestoredLog log;

    private StoreRestore(BrokerConfig config, FileChannel lock) throws IOException {
        this.config = config;
        this.lock = lock;
        StoreConfig store = config.store();
        empty(store.logDirectory(), store);
        StoreOwner.createPrivate(store.stateDirectory());
        if (!isUnfinished(store.stateDirectory())) {
            Files.createFile(store.stateDirectory().resolve(MARKER));
        }
        Directories.force(store.stateDirectory());
        empty(store.stateDirectory(), store);
        this.state = StateFiles.create(store.stateDirectory());
        this.log = new RestoredLog(new CommitLogConfig(
                config.identity().raftGroup(),
                config.identity().nodeId(),
                config.identity().peers(),
                store.logDirectory(),
                store.segmentBytes(),
                store.flushMode(),
                store.flushInterval(),
                store.electionTimeout(),
                store.maxInFlightBytes(),
                config.identity().mayLead()));
    }

    /** Why a restore may not write this store; null when it may. */
    public static @Nullable String obstacle(StoreConfig store) throws IOException {
        for (Path directory : List.of(store.logDirectory(), store.stateDirectory())) {
            if (Files.exists(directory) && !Files.isDirectory(directory)) {
                return directory + " is not a directory";
            }
            // Only the log's marker keeps a broker away, so the state's marker counts only together with it.
            boolean unfinished = isUnfinished(directory) && isUnfinished(store.logDirectory());
            if (!unfinished && !contents(directory, store).isEmpty()) {
                return "the store is not empty: " + directory.toAbsolutePath()
                        + " holds files; stop its node and move its log and state directories away, or choose another storePathRootDir";
            }
        }
        return null;
    }

    /** Whether a restore has begun to write this directory and has not finished. */
    public static boolean isUnfinished(Path directory) {
        return Files.exists(directory.resolve(MARKER));
    }

    /** @throws IOException the store is not empty, or another restore writes it */
    public static StoreRestore begin(BrokerConfig config) throws IOException {
        String obstacle = obstacle(config.store());
        if (obstacle != null) {
            throw new IOException(obstacle);
        }
        Path directory = StoreOwner.createPrivate(config.store().logDirectory());
        FileChannel lock = FileChannel.open(directory.resolve(MARKER), CREATE, WRITE);
        try {
            if (!tryLock(lock)) {
                throw new IOException("another restore writes the store in " + directory);
            }
            Directories.force(directory);
            return new StoreRestore(config, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    /** Where the caller writes a state file. */
    public Path stateFile(String name) {
        return state.resolve(name);
    }

    /** Where the caller writes a segment. */
    public Path segmentFile(long base) {
        return log.segmentFile(base);
    }

    /**
     * Turns the written files into the store of a member of a new broker group, whose members are the configured peers.
     * The store is durable, and a broker can start from it, when this returns.
     *
     * @param logIndex the last entry, of both state and log
     * @param endPosition the position after that entry
     * @param logTime the newest time in the log
     * @param archived the segments before the written ones, which stay in the archive at {@code url}
     */
    public void finish(
            long logIndex, long endPosition, long logTime, String groupId, List<ArchivedSegment> archived, String url)
            throws IOException {
        StoreConfig store = config.store();
        for (Path file : contents(state, store)) {
            try (FileChannel channel = FileChannel.open(file, WRITE)) {
                channel.force(true);
            }
        }
        Directories.force(state);
        RestoredState.prepare(store.stateDirectory(), logIndex, archived, url);
        Roster roster =
                new Roster(groupId, Roster.founding(config.identity().peers()).members(), /* changing= */ false);
        log.finish(logIndex, endPosition, refounding(groupId, logTime), roster);
        StoreOwner.mark(store.logDirectory(), config.identity().group());
        // A crash between the two deletions leaves a finished store with a marker in the state, which has no effect.
        Files.delete(store.logDirectory().resolve(MARKER));
        Directories.force(store.logDirectory());
        Files.deleteIfExists(store.stateDirectory().resolve(MARKER));
    }

    private static byte[] refounding(String groupId, long logTime) {
        CommandCodec codec = new CommandCodec();
        // This log entry marks the restored data as a new broker group, distinct from its original.
        GroupCommand refound = new GroupCommand.Refound(groupId);
        GroupCommand raise = new GroupCommand.RaiseFeatureLevel(FeatureLevel.FLOOR);
        return CommandCodec.payload(List.of(codec.encode(raise), codec.encode(refound)), logTime);
    }

    private static void empty(Path directory, StoreConfig store) throws IOException {
        for (Path path : contents(directory, store)) {
            DirectoryTrees.delete(path);
        }
    }

    /** Leaves out the marker, what a fresh file system has, and the store's other directory if that lies inside. */
    private static List<Path> contents(Path directory, StoreConfig store) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        Path log = store.logDirectory().toAbsolutePath().normalize();
        Path state = store.stateDirectory().toAbsolutePath().normalize();
        try (Stream<Path> files = Files.list(directory.toAbsolutePath().normalize())) {
            return files.filter(file -> !file.endsWith(MARKER) && !file.endsWith("lost+found"))
                    .filter(file -> !log.startsWith(file) && !state.startsWith(file))
                    .toList();
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
