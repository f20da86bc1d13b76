package io.triadmq.sim.log;

import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommittedEntry;
import io.triadmq.raftlog.Lineage;
import io.triadmq.raftlog.StateMachine;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.sim.kernel.SimProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs Raft for one replica with fixed members. Replication takes time and follows the network's partitions. An election is one
 * atomic step among the nodes that reach each other. Only tasks of the node's own process call its state machine, except that a
 * follower takes the leader's checkpoint directly.
 */
final class SimRaftNode<R> {
    private static final Duration TICK = Duration.ofMillis(100);

    /** A follower that lacks this many entries may get a snapshot, as if retention had deleted them. */
    private static final int SNAPSHOT_LAG = 20;

    private static final int ENTRIES_PER_SAMPLE = 400;

    final SimProcess process;
    final CommitLogConfig config;
    final LogDisk disk;
    final StateMachine<R> machine;
    private final SimLogs logs;
    private final Lineage.Rule rule;
    private final TreeMap<Long, Consumer<AppendOutcome<R>>> pending = new TreeMap<>();

    /** While this node leads: the last index that each follower has confirmed, by node id. */
    private final Map<String, Long> matched = new HashMap<>();

    /** This node itself while it leads. */
    @Nullable
    SimRaftNode<?> leader;

    @Nullable
    Lineage fencedBy;

    Runnable onFence = () -> {};
    long committed;
    long applied;
    long servingTerm;
    boolean declines;
    boolean closed;
    boolean handsOver;

    /** How long each round waits between its last entry and its write; null for no wait. */
    @Nullable
    Duration writeStall;

    /** Whether {@link #applied} includes entries that the state machine has not written yet. */
    boolean stalled;

    /** While this node leads: the node ids of the followers at which readers wait. */
    Set<String> withReaders = Set.of();

    private long appliedData;
    private long deadlineNanos;
    private long recencyToVote = Long.MAX_VALUE;
    private @Nullable String followed;
    private long followedTerm;

    SimRaftNode(
            SimLogs logs,
            SimProcess process,
            CommitLogConfig config,
            LogDisk disk,
            StateMachine<R> machine,
            Lineage.Rule rule) {
        this.logs = logs;
        this.process = process;
        this.config = config;
        this.disk = disk;
        this.machine = machine;
        this.rule = rule;
        fencedBy = disk.supersededBy;
        committed = applied = appliedData = machine.restored().logIndex();
    }

    void start() {
        if (config.peers().size() > 1) {
            restartTimer();
        }
        process.execute(this::tick);
    }

    boolean runs() {
        return !closed && process.isAlive();
    }

    boolean leads() {
        return leader == this;
    }

    Lineage lineage() {
        if (appliedData > disk.ancestorIndex && machine.founded() != 0) {
            disk.founded = machine.founded();
        }
        return new Lineage(disk.groupId, disk.founded, 0);
    }

    void fence(Lineage winner) {
        if (rule.compare(lineage(), winner) == Lineage.Relation.SUPERSEDED) {
            disk.supersededBy = winner;
        }
        if (fencedBy == null || disk.supersededBy != null) {
            fencedBy = Objects.requireNonNullElse(disk.supersededBy, winner);
            follow(null);
            process.execute(() -> onFence.run());
        }
    }

    /** The other members that this node can exchange votes and entries with now. */
    List<SimRaftNode<?>> peers() {
        List<SimRaftNode<?>> peers = new ArrayList<>();
        for (CommitLogConfig.Peer member : config.peers()) {
            SimRaftNode<?> peer = logs.running(member.host());
            if (peer != null && peer != this && reaches(peer)) {
                peers.add(peer);
            }
        }
        return peers;
    }

    boolean reaches(SimRaftNode<?> peer) {
        return peer.runs()
                && fencedBy == null
                && peer.fencedBy == null
                && (peer == this || logs.sim.network().reaches(process.host(), peer.process.host()))
                && peer.config.group().equals(config.group())
                && (peer.disk.groupId.equals(disk.groupId) || disk.lastIndex() == 0 || peer.disk.lastIndex() == 0)
                && rule.compare(lineage(), peer.lineage()) == Lineage.Relation.SAME;
    }

    private boolean isMajority(long others) {
        return others + 1 > config.peers().size() / 2;
    }

    /** Whether a majority would confirm this node as the leader now. */
    boolean isConfirmed() {
        return leads()
                && isMajority(peers().stream()
                        .filter(peer -> peer.takesEntries() && peer.disk.term <= disk.term)
                        .count());
    }

    private boolean takesEntries() {
        return disk.votes || recencyToVote != Long.MAX_VALUE;
    }

    private void tick() {
        if (closed) {
            return;
        }
        if (leads() && config.peers().size() == 1 && fencedBy == null) {
            process.after(TICK.multipliedBy(10), this::tick); // nobody waits for its heartbeats
            return;
        }
        process.after(TICK, this::tick);
        List<SimRaftNode<?>> peers = peers();
        if (!takesEntries() && peers.size() == config.peers().size() - 1) {
            recencyToVote =
                    peers.stream().mapToLong(it -> it.disk.recency()).max().orElse(0);
            peers.forEach(peer -> disk.term = Math.max(disk.term, peer.disk.term));
        }
        disk.votes |= disk.recency() >= recencyToVote;
        if (isConfirmed()) {
            restartTimer();
        }
        if (process.nanoTime() >= deadlineNanos) {
            restartTimer();
            follow(null);
            campaign(false);
        } else if (leads()) {
            replicate();
        }
    }

    private void restartTimer() {
        long timeout = config.electionTimeout().toNanos();
        deadlineNanos = process.nanoTime() + timeout + logs.random.nextLong(timeout / 2);
    }

    /** @param handedOver whether voters vote although they still follow a leader */
    void campaign(boolean handedOver) {
        List<SimRaftNode<?>> voters = peers().stream()
                .filter(peer -> peer.disk.votes && peer.disk.recency() <= disk.recency())
                .filter(peer -> handedOver || peer.leader == null || !peer.leader.runs())
                .toList();
        if (closed || leads() || fencedBy != null || !disk.votes || !isMajority(voters.size())) {
            return;
        }
        voters.forEach(voter -> disk.term = Math.max(disk.term, voter.disk.term));
        disk.term++;
        for (SimRaftNode<?> voter : voters) {
            voter.follow(null);
            voter.disk.term = disk.term;
            voter.restartTimer();
        }
        follow(this);
        restartTimer();
        matched.clear();
        logs.sim.trace().add("elected in term " + disk.term);
        disk.append(false, new byte[0]);
        replicate();
    }

    /** Ends this node's leadership, if any, and has its state machine told of the new leader. */
    void follow(@Nullable SimRaftNode<?> next) {
        if (leader != next) {
            leader = next;
            handsOver = false;
            process.execute(this::tellRole);
        }
    }

    void append(byte[] payload, Consumer<AppendOutcome<R>> done) {
        pending.put(disk.append(true, payload).index(), done);
        replicate();
    }

    private void replicate() {
        replicateTo(peer -> true);
    }

    private void replicateTo(Predicate<SimRaftNode<?>> chosen) {
        long term = disk.term;
        long last = disk.lastIndex();
        long commit = committed;
        if (config.peers().size() == 1 && committed < last) {
            process.after(logs.latency(), () -> confirm(config.selfId(), term, last));
        }
        for (SimRaftNode<?> peer : peers().stream().filter(chosen).toList()) {
            if (peer.leader == this && peer.committed == last && peer.disk.term == term) {
                peer.restartTimer(); // an idle heartbeat needs no task
            } else {
                Duration delay = logs.latency().plus(logs.lag(peer.process.host()));
                peer.process.after(delay, () -> peer.receive(this, term, last, commit));
            }
        }
    }

    private void receive(SimRaftNode<?> from, long term, long last, long commit) {
        if (closed || !from.leads() || from.disk.term != term || !reaches(from) || !takesEntries()) {
            return;
        }
        if (disk.term > term) {
            from.follow(null);
            from.disk.term = disk.term;
            return;
        }
        if (disk.term < term) {
            follow(null);
            disk.term = term;
        }
        follow(from);
        restartTimer();
        if (from.disk.minPosition > disk.endPosition()
                ? from.appliedData > disk.lastIndex()
                : from.appliedData - disk.lastIndex() > SNAPSHOT_LAG && logs.random.nextBoolean()) {
            install(from);
        }
        disk.copyFrom(from.disk, last);
        commit(Math.min(commit, last));
        from.process.after(logs.latency(), () -> {
            if (from.reaches(this)) {
                from.confirm(config.selfId(), term, last);
            }
        });
    }

    private void install(SimRaftNode<?> from) {
        tellRole();
        Path copy = config.directory().resolve("simulated-install");
        try {
            AppliedPoint point = from.machine.checkpoint(copy);
            disk.copyFrom(from.disk, point.logIndex());
            disk.minPosition = from.disk.minPosition;
            machine.install(copy);
            DirectoryTrees.delete(copy);
            committed = applied = appliedData = point.logIndex();
            logs.sim.trace().add("installed a snapshot at " + applied);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void confirm(String nodeId, long term, long index) {
        if (closed || !leads() || disk.term != term) {
            return;
        }
        matched.merge(nodeId, index, Math::max);
        long held = Stream.concat(Stream.of(disk.lastIndex()), matched.values().stream())
                .sorted(Comparator.reverseOrder())
                .skip(config.peers().size() / 2)
                .findFirst()
                .orElse(0L);
        if (held > committed && disk.entry(held).term() == term) {
            commit(held);
            replicateTo(peer -> !logs.pacesCommits || withReaders.contains(peer.config.selfId()));
        }
    }

    private void commit(long index) {
        if (index > committed) {
            committed = index;
            process.execute(this::apply);
        }
    }

    /** Ends at the next sampled entry, so that all replicas show their state there. */
    private void applyRound() {
        long end = Math.min(committed, (applied / ENTRIES_PER_SAMPLE + 1) * ENTRIES_PER_SAMPLE);
        List<Runnable> answers = new ArrayList<>();
        LogDisk.Entry last = null;
        for (; !closed && applied < end; applied++) {
            LogDisk.Entry entry = disk.entry(applied + 1);
            if (entry.isData()) {
                last = entry;
                long position = entry.payloadPosition();
                R result = machine.apply(new CommittedEntry(entry.index(), entry.term(), position, entry.payload()));
                Consumer<AppendOutcome<R>> done = pending.remove(entry.index());
                if (done != null) {
                    answers.add(() -> done.accept(new AppendOutcome.Applied<>(entry.index(), position, result)));
                }
            }
        }
        if (last != null) {
            stallIfAsked();
            machine.endRound(new AppliedPoint(last.index(), last.term(), disk.groupId));
            appliedData = last.index();
            if (applied % ENTRIES_PER_SAMPLE == 0) {
                sample();
            }
        }
        answers.forEach(Runnable::run);
    }

    private void stallIfAsked() {
        if (writeStall != null) {
            stalled = true;
            logs.sim.sleep(writeStall);
            stalled = false;
        }
    }

    void sample() {
        if (appliedData > disk.ancestorIndex) {
            logs.sampler.sample(process.name(), machine, disk.entry(appliedData), disk.minPosition);
        }
    }

    private void apply() {
        tellRole();
        while (!closed && !stalled && applied < committed) {
            applyRound();
        }
        if (!closed
                && leads()
                && servingTerm == 0
                && applied > 0
                && disk.entry(applied).term() == disk.term) {
            servingTerm = disk.term;
            machine.onLeaderStart(servingTerm);
        }
    }

    /** Tells the state machine of a lost leadership, and of the node that this one follows. */
    void tellRole() {
        if (servingTerm != 0 && (!leads() || servingTerm != disk.term)) {
            long term = servingTerm;
            servingTerm = 0;
            while (!pending.isEmpty()) {
                pending.pollFirstEntry().getValue().accept(new AppendOutcome.Unknown<>(term, "leadership ended"));
            }
            machine.onLeaderStop(term);
        }
        String id = leader == null || leads() ? null : leader.config.selfId();
        if (!closed && (!Objects.equals(id, followed) || (id != null && followedTerm != disk.term))) {
            followed = id;
            followedTerm = disk.term;
            machine.onFollowing(id, disk.term);
        }
    }

    Duration latency() {
        return logs.latency();
    }
}
