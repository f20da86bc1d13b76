package io.triadmq.sim.log;

import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.AppendOutcome.Reason;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.ClockExchange;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.ElectionJournal;
import io.triadmq.raftlog.Lineage;
import io.triadmq.raftlog.LogSnapshot;
import io.triadmq.raftlog.LogStatus;
import io.triadmq.raftlog.LogStatus.Role;
import io.triadmq.raftlog.PositionGoneException;
import io.triadmq.raftlog.ReplicaIdentity;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.SegmentInfo;
import io.triadmq.raftlog.Takeover;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Presents a {@link SimRaftNode} as a {@link CommitLog}. Every entry is durable at once. */
final class SimCommitLog<R> implements CommitLog<R> {
    private final SimRaftNode<R> node;
    private final Map<SimRaftNode<?>, ClockExchange> clocks;
    private final LogDisk disk;
    private final ElectionJournal elections;
    private final List<Roster.Member> members;

    SimCommitLog(SimRaftNode<R> node, Map<SimRaftNode<?>, ClockExchange> clocks) {
        this.clocks = clocks;
        this.node = node;
        this.disk = node.disk;
        this.elections = new ElectionJournal(node.process.clock());
        this.members = Roster.founding(node.config.peers()).members();
    }

    @Override
    public void append(byte[] payload, long expectedTerm, Consumer<AppendOutcome<R>> done) {
        if (node.closed) {
            done.accept(new AppendOutcome.Refused<>(Reason.SHUTTING_DOWN, "the replica is closed", null));
        } else if (!node.leads() || expectedTerm != disk.term || node.servingTerm != disk.term) {
            done.accept(new AppendOutcome.Refused<>(Reason.NOT_LEADER, "not the leader", leaderId()));
        } else if (node.handsOver) {
            done.accept(new AppendOutcome.Refused<>(Reason.BUSY, "handing leadership over", null));
        } else {
            node.append(payload, done);
        }
    }

    private @Nullable String leaderId() {
        return node.leader == null ? null : node.leader.config.selfId();
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        long[] index = {Long.MAX_VALUE};
        return poll(timeout, "no leader confirmed", () -> {
            SimRaftNode<?> leader = node.leader;
            if (index[0] == Long.MAX_VALUE
                    && leader != null
                    && leader.servingTerm == leader.disk.term
                    && node.reaches(leader)
                    && leader.isConfirmed()) {
                index[0] = leader.committed;
            }
            return node.applied >= index[0] && !node.stalled;
        });
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String nodeId, Duration timeout) {
        if (!node.leads() || nodeId.equals(node.config.selfId())) {
            return CompletableFuture.completedFuture(null);
        }
        return poll(timeout, "no member took over", () -> {
                    SimRaftNode<?> next = node.peers().stream()
                            .filter(peer -> peer.disk.votes && peer.leader == node)
                            .filter(peer -> nodeId.isEmpty()
                                    ? peer.config.mayLead() && !peer.declines
                                    : nodeId.equals(peer.config.selfId()))
                            .findFirst()
                            .orElse(null);
                    node.handsOver = next != null && node.leads();
                    if (node.handsOver && next.disk.recency() == disk.recency()) {
                        next.process.after(node.latency(), () -> next.campaign(true));
                        node.follow(null);
                        node.tellRole();
                    }
                    return !node.leads();
                })
                .whenComplete((done, failure) -> node.handsOver = false);
    }

    private CompletableFuture<Void> poll(Duration timeout, String problem, BooleanSupplier condition) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        long deadline = node.process.nanoTime() + timeout.toNanos();
        node.process.after(node.latency(), new Runnable() {
            @Override
            public void run() {
                if (!node.closed && condition.getAsBoolean()) {
                    result.complete(null);
                } else if (node.closed || node.process.nanoTime() >= deadline) {
                    result.completeExceptionally(new TimeoutException(problem + " within " + timeout));
                } else {
                    node.process.after(Duration.ofMillis(20), this);
                }
            }
        });
        return result;
    }

    @Override
    public void suspectLeader(String deadLeader, long term) {
        node.process.after(node.latency(), () -> {
            if (deadLeader.equals(leaderId()) && term == disk.term && !node.leads()) {
                node.follow(null);
                node.campaign(false);
            }
        });
    }

    @Override
    public void exchangeClocks(ClockExchange exchange) {
        clocks.put(node, exchange);
        node.process.execute(this::probe);
    }

    private void probe() {
        askForClocks();
        node.process.after(Duration.ofSeconds(1), this::probe);
    }

    @Override
    public void askForClocks() {
        for (SimRaftNode<?> peer : node.peers()) {
            if (clocks.containsKey(peer)) {
                clocks.get(node).heard(peer.config.selfId(), clocks.get(peer).read(), 0);
            }
        }
    }

    @Override
    public void setFollowersWithReaders(Set<String> nodeIds) {
        node.withReaders = nodeIds;
    }

    @Override
    public void declineLeadership(boolean decline) {
        node.declines = decline;
    }

    @Override
    public void read(long position, byte[] target, int offset, int length) throws IOException, PositionGoneException {
        if (disk.read(position, target, offset, length) < length) {
            throw new IllegalArgumentException("range " + position + " + " + length + " leaves its segment");
        }
    }

    @Override
    public boolean readsAcrossEntries(long position) {
        return true;
    }

    /** This log has no corrupt entries. */
    @Override
    public void mend(long position) {}

    @Override
    public int readUpTo(long position, byte[] target) throws PositionGoneException {
        return disk.read(position, target, 0, target.length);
    }

    @Override
    public long minPosition() {
        return disk.minPosition;
    }

    @Override
    public List<SegmentInfo> segments() {
        return disk.segments(node.machine::timeOf);
    }

    @Override
    public long deleteBefore(long position) {
        segments().stream()
                .filter(it -> it.sealed() && it.endPosition() <= position && it.lastIndex() < node.applied)
                .forEach(it -> disk.minPosition = it.basePosition() + node.config.segmentBytes());
        return disk.minPosition;
    }

    @Override
    public LogSnapshot snapshot(Path directory) throws IOException {
        AppliedPoint point = node.machine.checkpoint(directory);
        long end = disk.entry(point.logIndex()).end();
        return new LogSnapshot(
                point,
                segments().stream()
                        .filter(it -> it.basePosition() < end)
                        .map(it -> new LogSnapshot.Range(it.basePosition(), Math.min(it.endPosition(), end)))
                        .toList());
    }

    @Override
    public LogStatus status() {
        return new LogStatus(
                node.config.selfId(),
                node.leads() ? Role.LEADER : disk.votes ? Role.FOLLOWER : Role.LEARNER,
                disk.term,
                leaderId(),
                disk.countEndingBy(disk.minPosition) + 1,
                disk.lastIndex(),
                disk.lastIndex(),
                node.committed,
                node.applied,
                disk.minPosition,
                disk.endPosition(),
                List.of(),
                null);
    }

    @Override
    public long lastTerm() {
        return disk.lastTerm();
    }

    @Override
    public ElectionJournal elections() {
        return elections;
    }

    @Override
    public Roster roster() {
        return new Roster(disk.groupId, members, false);
    }

    @Override
    public Roster.Seat seat() {
        return node.fencedBy == null ? Roster.Seat.MEMBER : Roster.Seat.REMOVED;
    }

    @Override
    public void onRosterChange(Consumer<Roster> listener) {
        Runnable others = node.onFence;
        node.onFence = () -> {
            others.run();
            listener.accept(roster());
        };
        node.process.execute(() -> listener.accept(roster()));
    }

    @Override
    public Optional<ReplicaIdentity> identity() {
        return Optional.of(new ReplicaIdentity(node.lineage(), disk.storeId, node.fencedBy));
    }

    @Override
    public List<Takeover> takeovers() {
        return List.copyOf(disk.takeovers);
    }

    @Override
    public void fence(Lineage winner) {
        node.fence(winner);
    }

    @Override
    public void force() {}

    @Override
    public Path directory() {
        return node.config.directory();
    }

    @Override
    public void close() {
        node.closed = true;
        node.leader = null;
        node.tellRole();
    }
}
