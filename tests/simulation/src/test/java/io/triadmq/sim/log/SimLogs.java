package io.triadmq.sim.log;

import io.triadmq.broker.state.LiveIdentity;
import io.triadmq.raftlog.ClockExchange;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.StateMachine;
import io.triadmq.raftlog.Takeover;
import io.triadmq.raftlog.TermGap;
import io.triadmq.raftlog.jraft.admission.DiscardedLog;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the logs of all nodes of one simulation; {@code logs::open} is a {@code LogOpener}.
 *
 * <p>A file in a log's directory names its {@link LogDisk}. So deleting the directory wipes the log, moving it moves the log,
 * and a directory that the product's restore has written is loaded at the next start.
 *
 * <p>The log is Raft with fixed members, on the simulation's scheduler. Replication follows the network's partitions,
 * and an election is one atomic step. Entries are durable at once, while a crash takes RocksDB back to its last flush.
 * The log's bytes equal those of real segments, so the real {@code triad backup} commands work on it. {@code
 * CommitLogContractTest} takes it and the real log through one script.
 */
public final class SimLogs {
    private static final String DISK_FILE = "simulated-disk";

    /** Sees a state machine between two rounds. */
    public interface Sampler {
        /** @param entry the last applied entry, which is the same object on all replicas */
        void sample(String node, StateMachine<?> machine, Object entry, long minPosition);
    }

    Sampler sampler = (node, machine, entry, minPosition) -> {};

    final Simulation sim;
    final Random random;
    private final List<LogDisk> disks = new ArrayList<>();
    private final Map<String, SimRaftNode<?>> byHost = new HashMap<>();
    final Map<SimRaftNode<?>, ClockExchange> clocks = new HashMap<>();
    private final Map<String, Duration> lags = new HashMap<>();

    boolean pacesCommits;

    public SimLogs(Simulation sim) {
        this.sim = sim;
        this.random = sim.random("log");
    }

    /** Starts a replica in the calling process. A host runs one replica at a time. */
    public <R> CommitLog<R> open(CommitLogConfig config, StateMachine<R> machine) throws IOException {
        SimProcess process = SimProcess.current();
        SimRaftNode<R> node =
                new SimRaftNode<>(this, process, config, disk(config), machine, LiveIdentity::comparePeers);
        byHost.put(process.host(), node);
        node.start();
        return new SimCommitLog<>(node, clocks);
    }

    /**
     * Separates a copy of a stopped node's log directory from the original, whose later entries it would share. The copy gets a
     * higher store id, as a log does that may have lost entries in a power cut.
     */
    public void detachCopy(Path directory) throws IOException {
        Path file = directory.resolve(DISK_FILE);
        LogDisk copy = diskIn(directory).copy();
        copy.storeId = sim.millis();
        Files.writeString(file, Integer.toString(disks.size()));
        disks.add(copy);
    }

    /** Leaves a {@link TermGap} after a stopped node's term, so that its next leader records a loss. */
    public void skipTerms(Path directory, LongUnaryOperator gap) throws IOException {
        LogDisk disk = diskIn(directory);
        disk.term = gap.applyAsLong(disk.term);
    }

    /** Lets a stopped node continue as the base of a site takeover. Its generation and its members stay. */
    public void takeOver(Path directory, boolean proven, Optional<Instant> sharedUntil) throws IOException {
        LogDisk disk = diskIn(directory);
        disk.term = proven ? disk.term + 1 : TermGap.after(disk.term);
        disk.takeovers.add(new Takeover(disk.term, proven, sharedUntil));
    }

    private LogDisk diskIn(Path directory) throws IOException {
        return disks.get(Integer.parseInt(Files.readString(directory.resolve(DISK_FILE))));
    }

    /** Every replica calls the sampler at the same few entries. */
    public void sampleWith(Sampler observer) {
        sampler = observer;
    }

    /** Samples every running replica now. */
    public void sampleAll() {
        new TreeMap<>(byHost).values().stream().filter(SimRaftNode::runs).forEach(SimRaftNode::sample);
    }

    /** The state machines of the last process on each host, also if that has ended. */
    public Stream<StateMachine<?>> machines() {
        return byHost.values().stream().map(node -> node.machine);
    }

    /** Delays the entries that leaders send to this host. */
    public void setLag(String host, Duration lag) {
        lags.put(host, lag);
    }

    /** From now on only followers with readers learn of a commit at once, as with the real log. Others wait for entries or a heartbeat. */
    public void paceCommits() {
        pacesCommits = true;
    }

    /** Lets the replica on this host wait between applying a round and writing it. */
    public void stallWrites(String host, Duration stall) {
        Objects.requireNonNull(running(host)).writeStall = stall;
    }

    /** Whether the replica on this host runs and may vote. */
    public boolean votes(String host) {
        SimRaftNode<?> node = running(host);
        return node != null && node.disk.votes;
    }

    /** Whether the replica on this host runs and considers itself the leader. */
    public boolean leads(String host) {
        SimRaftNode<?> node = running(host);
        return node != null && node.leads();
    }

    /** Whether the replica on this host leads, and a majority would confirm that. */
    public boolean leadsMajority(String host) {
        SimRaftNode<?> node = running(host);
        return node != null && node.isConfirmed();
    }

    @Nullable
    SimRaftNode<?> running(String host) {
        SimRaftNode<?> node = byHost.get(host);
        return node != null && node.runs() ? node : null;
    }

    Duration latency() {
        return Duration.ofNanos(100_000 + random.nextInt(random.nextInt(50) == 0 ? 30_000_000 : 1_500_000));
    }

    Duration lag(String host) {
        return lags.getOrDefault(host, Duration.ZERO);
    }

    private LogDisk disk(CommitLogConfig config) throws IOException {
        Path file = Files.createDirectories(config.directory()).resolve(DISK_FILE);
        if (Files.exists(file)) {
            return diskIn(config.directory());
        }
        LogDisk disk = new LogDisk(
                config.segmentBytes(), Roster.founding(config.peers()).groupId());
        disk.storeId = sim.millis();
        if (Files.exists(config.directory().resolve(DiscardedLog.LOG_DIRECTORY))) {
            disk.loadRestored(config);
        }
        Files.writeString(file, Integer.toString(disks.size()));
        disks.add(disk);
        return disk;
    }
}
