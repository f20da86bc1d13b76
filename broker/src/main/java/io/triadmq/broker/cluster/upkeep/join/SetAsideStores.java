package io.triadmq.broker.cluster.upkeep.join;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.JoinMark;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.cluster.UserTopics;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.raftlog.jraft.admission.DiscardedLog;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.raftlog.jraft.takeover.Invitation;
import io.triadmq.raftlog.jraft.takeover.SealState;
import io.triadmq.raftlog.segment.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Moves a node's data out of the way before the node rejoins its real broker group, and keeps the data so that an
 * operator can export the messages.
 *
 * <p>A master that has lost its disk, and does not find its broker group at the start, creates a second broker group of
 * the same name and may accept messages. When it learns of the first one ({@link Rejoin}), its log and its RocksDB
 * state move to {@code set-aside/N} in their own directories, which may be separate mount points.
 */
public final class SetAsideStores {
    private static final String DIRECTORY = "set-aside";

    private final NodeIdentity identity;
    private final Path log;
    private final Path state;
    private volatile List<NodeCondition> conditions = List.of();

    public SetAsideStores(BrokerConfig config) {
        identity = config.identity();
        log = config.store().logDirectory().toAbsolutePath().normalize();
        state = config.store().stateDirectory().toAbsolutePath().normalize();
    }

    /** Whether a client may have stored anything. A user's topic counts, because delayed and half messages are in no queue. */
    public boolean mayHoldMessages(TopicTable topics, ConsumeQueueIndex index) {
        return topics.all().stream()
                .anyMatch(topic -> UserTopics.includes(topic.name(), identity.cluster(), identity.group())
                        || IntStream.range(0, Math.max(topic.readQueues(), topic.writeQueues()))
                                .anyMatch(queue -> index.range(new QueueId(topic.id(), queue))
                                                .next()
                                        > 0));
    }

    /**
     * Empties the store of a stopped node, and marks the node as one that joins. The segments move last. After a crash before
     * that, the node starts as the accidental broker group again, and loses the name again.
     *
     * @param keep false deletes the segments
     */
    public void setAside(boolean keep) throws IOException {
        int number = 1;
        while (Files.exists(aside(log, number)) || Files.exists(aside(state, number))) {
            number++;
        }
        JoinMark.write(log, identity.nodeId());
        move(number);
        if (!keep) {
            // Only the broker's own data: the directories may have held other files.
            DirectoryTrees.delete(aside(log, number).resolve(DiscardedLog.LOG_DIRECTORY));
        }
    }

    /**
     * Empties the store of a starting node, if a site takeover has found entries in it that the new generation lacks. The
     * generation names the directory, so the next start completes an interrupted move.
     */
    public void setAsideForTakeover() throws IOException {
        SealState seal = SealState.read(log);
        Invitation entering = seal.entering();
        if (entering != null && seal.setsStoreAside() && JoinMark.hasLog(log)) {
            if (!identity.replicated()) {
                JoinMark.write(log, identity.nodeId());
            }
            move(entering.chain().generation());
        }
    }

    private void move(long number) throws IOException {
        for (Path directory : List.of(state, log)) {
            Path target = Directories.create(aside(directory, number));
            for (Path file : contents(directory)) {
                Files.move(file, target.resolve(directory.relativize(file)), StandardCopyOption.ATOMIC_MOVE);
                // After each move, or a power cut could keep the last one and undo an earlier one.
                Directories.force(target);
                Directories.force(directory);
            }
        }
    }

    private static Path aside(Path directory, long number) {
        return directory.resolve(DIRECTORY).resolve(Long.toString(number));
    }

    /** Leaves out what belongs to the file system, and the store's other directory if that lies inside. */
    private List<Path> contents(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> Stream.of(DIRECTORY, JoinMark.FILE, SealState.FILE, "lost+found")
                            .noneMatch(file::endsWith))
                    .filter(file -> !String.valueOf(file.getFileName()).startsWith(".")
                            && !log.startsWith(file)
                            && !state.startsWith(file))
                    .sorted(Comparator.comparing(file -> file.endsWith(DiscardedLog.LOG_DIRECTORY)))
                    .toList();
        }
    }

    /** Reports the stores that are set aside until an operator has removed them. {@code thread} may do disk I/O. */
    public void watch(ScheduledExecutorService thread) {
        if (Files.isDirectory(log.resolve(DIRECTORY))) {
            look();
            var unused = thread.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
        }
    }

    /** Any thread. */
    public List<NodeCondition> conditions() {
        return conditions;
    }

    private void look() {
        try (Stream<Path> stores = Files.list(log.resolve(DIRECTORY))) {
            conditions = stores.filter(store -> Files.exists(store.resolve(DiscardedLog.LOG_DIRECTORY)))
                    .map(this::condition)
                    .toList();
        } catch (IOException removed) {
            conditions = List.of();
        }
    }

    private NodeCondition condition(Path store) {
        return ConditionKind.STORE_SET_ASIDE.of(
                identity.nodeId() + "/" + store.getFileName(),
                identity.nodeId() + " has set aside a store with entries that " + identity.group()
                        + " lacks, and no consumer gets their messages; they are in " + store + " and "
                        + state.resolve(log.relativize(store)),
                "export them with triad store export -c FILE --file lost.jsonl --set-aside " + store.getFileName()
                        + ", import them as docs/operate/replace-disk.md#exporting-the-messages-of-an-old-store describes, and then delete both directories");
    }
}
