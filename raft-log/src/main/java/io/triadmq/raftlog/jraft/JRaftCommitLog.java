package io.triadmq.raftlog.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.AppendOutcome.Reason;
import io.triadmq.raftlog.AppendOutcome.Refused;
import io.triadmq.raftlog.ClockExchange;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.ElectionJournal;
import io.triadmq.raftlog.Lineage;
import io.triadmq.raftlog.LogHealth;
import io.triadmq.raftlog.LogOwner;
import io.triadmq.raftlog.LogSnapshot;
import io.triadmq.raftlog.LogStatus;
import io.triadmq.raftlog.LogStatus.Role;
import io.triadmq.raftlog.MemberProgress;
import io.triadmq.raftlog.PositionGoneException;
import io.triadmq.raftlog.ReplicaIdentity;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.SegmentInfo;
import io.triadmq.raftlog.StateMachine;
import io.triadmq.raftlog.StoredReplica;
import io.triadmq.raftlog.Takeover;
import io.triadmq.raftlog.jraft.admission.AdmissionReport;
import io.triadmq.raftlog.jraft.admission.AdmissionState;
import io.triadmq.raftlog.jraft.base.JRaftDefaults;
import io.triadmq.raftlog.jraft.base.RosterFile;
import io.triadmq.raftlog.jraft.identity.Fork;
import io.triadmq.raftlog.jraft.identity.IdentityGuard;
import io.triadmq.raftlog.jraft.node.GroupNode;
import io.triadmq.raftlog.jraft.node.PendingAppend;
import io.triadmq.raftlog.jraft.snapshot.RaftPrefix;
import io.triadmq.raftlog.jraft.snapshot.Snapshotter;
import io.triadmq.raftlog.jraft.storage.SegmentTimes;
import io.triadmq.raftlog.jraft.transport.Frame;
import io.triadmq.raftlog.jvm.UnsafeAccess;
import io.triadmq.raftlog.segment.SegmentedLog;
import io.triadmq.raftlog.segment.StoppedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a commit log on JRaft. Thread-safe; see {@link CommitLog} for the order of appends.
 *
 * <p>The directory holds {@code log/} (segments), {@code vote} (term and vote), {@code roster}, {@code identity},
 * {@code offers/} (checkpoints for followers that need a snapshot) and, while a snapshot is fetched from the leader,
 * {@code install*}/. The state has to be on the same file system when its checkpoints are made of hard links.
 */
public final class JRaftCommitLog<R> implements CommitLog<R> {
    private final Replica<R> replica;
    private final CommitLogConfig config;
    private final GroupNode node;
    private final SegmentedLog log;
    private final RepairingReader reader;
    private final RaftPrefix prefix;
    private final Snapshotter snapshotter;
    private final SegmentTimes segmentTimes;
    final SealableLog sealable;
    private volatile boolean closed;

    private JRaftCommitLog(Replica<R> replica, StateMachine<R> machine, Lineage.Rule rule) {
        this.replica = replica;
        this.sealable = new SealableLog(replica, rule, machine::timeOf);
        this.config = replica.config;
        this.node = replica.node;
        this.log = replica.log;
        this.reader = new RepairingReader(log, replica.storage, replica.repairer, replica.scrubber);
        this.prefix = new RaftPrefix(
                node,
                log,
                replica.storage,
                replica.members,
                replica.snapshots,
                replica.offers,
                replica.applier::applied);
        this.snapshotter = new Snapshotter(node, log, machine);
        this.segmentTimes =
                new SegmentTimes(log, replica.config.directory().resolve(ReplicaStore.LOG_DIRECTORY), machine::timeOf);
    }

    /**
     * Starts a replica. Callbacks of {@code machine} may run before this returns.
     *
     * @throws StateAheadOfLogException the state has entries that the log lost; nothing was changed
     * @throws StateBehindLogException the log no longer reaches back to the state; nothing was changed
     * @throws LostEntryException the log is corrupt beyond repair, as an earlier process has found; nothing was changed
     * @throws io.triadmq.raftlog.segment.DamageException committed data is corrupt; nothing was changed
     * @throws IllegalStateException the JVM denies {@code sun.misc.Unsafe}; nothing was changed
     * @throws IOException the directory or the port cannot be used
     */
    public static <R> JRaftCommitLog<R> start(CommitLogConfig config, StateMachine<R> machine) throws IOException {
        return start(config, machine, (own, other) -> Lineage.Relation.SAME);
    }

    /**
     * As {@link #start(CommitLogConfig, StateMachine)}, with a rule that distinguishes this group from others of its name.
     */
    public static <R> JRaftCommitLog<R> start(CommitLogConfig config, StateMachine<R> machine, Lineage.Rule rule)
            throws IOException {
        UnsafeAccess.require();
        JRaftDefaults.install();
        return new JRaftCommitLog<>(Replica.start(config, machine, rule), machine, rule);
    }

    /**
     * Empties a stopped node: removes its log and any partial snapshot, and keeps its term and vote. If the log is intact,
     * the node also keeps the term and index of its last entry, and continues to vote by them. See
     * {@link StateBehindLogException} and {@link LostEntryException} for when to use it. The log is deleted only when
     * enough other members have answered to be sure that they hold all committed entries; until then the node waits, and
     * {@code log-discarded/} can be put back.
     */
    public static void discardLog(Path directory) throws IOException {
        StoppedReplica.discardLog(directory);
    }

    /** Deletes a snapshot that a stopped node was about to install. The node then fetches another one, if it needs one. */
    public static void discardCopy(Path directory) throws IOException {
        StoppedReplica.discardCopy(directory);
    }

    /**
     * The log of a node that does not run.
     *
     * @throws IOException there is none, it is corrupt, or its node runs
     */
    public static StoppedLog stopped(Path directory) throws IOException {
        return StoppedLog.open(directory.resolve(ReplicaStore.LOG_DIRECTORY));
    }

    /**
     * Reads the store of a stopped node. Changes no entry.
     *
     * @throws IOException there is no log, it is corrupt, or its node runs
     */
    public static StoredReplica inspect(CommitLogConfig config) throws IOException {
        UnsafeAccess.require();
        JRaftDefaults.install();
        return StoppedReplica.inspect(config);
    }

    /**
     * Makes {@code roster} the members of a stopped node's group without asking a majority. Every entry in this log
     * becomes committed. Each listed node must be forced from an identical log with the same roster, which gives identical
     * logs again; other nodes are added later, with empty stores. Former members can no longer reach the new ones.
     *
     * @param roster has {@code config.selfId()} as a member, and the old group id or a new one
     * @throws IOException there is no log, it is corrupt, or its node runs
     */
    public static void forceRoster(CommitLogConfig config, Roster roster) throws IOException {
        forceRoster(config, roster, 0, null);
    }

    /**
     * As {@link #forceRoster(CommitLogConfig, Roster)}, and gives the members this {@linkplain Lineage#generation generation}.
     *
     * @param nextPayload makes a data entry to append first; it gets the last one, or no bytes if the log has none
     */
    public static void forceRoster(
            CommitLogConfig config, Roster roster, long generation, @Nullable UnaryOperator<byte[]> nextPayload)
            throws IOException {
        UnsafeAccess.require();
        JRaftDefaults.install();
        StoppedReplica.force(config, roster, generation, nextPayload);
    }

    /** The identity of a stopped node. Its founding time is unknown if no release since 0.3.0 has run on the store. */
    public static ReplicaIdentity storedIdentity(CommitLogConfig config) throws IOException {
        return IdentityGuard.inspect(config.directory(), new RosterFile(config).load());
    }

    /** The roster of a stopped node without a look at its log; the configured peers if that is lost too. */
    public static Roster storedRoster(CommitLogConfig config) throws IOException {
        return new RosterFile(config).load().roster();
    }

    /** The same as the configuration of an {@link AppliedPoint}. */
    public static String storedMembership(CommitLogConfig config) throws IOException {
        return new RosterFile(config).load().membership().text();
    }

    @Override
    public Optional<ReplicaIdentity> identity() {
        return Optional.of(replica.identity.identity());
    }

    @Override
    public List<Takeover> takeovers() {
        return replica.identity.forks().forks().stream().map(Fork::takeover).toList();
    }

    @Override
    public void fence(Lineage winner) {
        replica.identity.fence(winner);
    }

    @Override
    public void append(byte[] payload, long expectedTerm, Consumer<AppendOutcome<R>> done) {
        int maxBytes = Math.min(log.maxPayloadBytes(), Frame.MAX_ENTRY_BYTES);
        if (payload.length > maxBytes) {
            throw new IllegalArgumentException(
                    "payload has " + payload.length + " bytes, expected at most " + maxBytes);
        }
        Refused<R> refused = refusal(expectedTerm);
        if (refused != null) {
            done.accept(refused);
            return;
        }
        PendingAppend<R> append =
                new PendingAppend<>(replica.inFlight, expectedTerm, payload.length, this::leaderHint, done);
        if (!replica.inFlight.admit(append)) {
            append.end(new Refused<>(
                    Reason.BUSY,
                    replica.inFlight.bytes() + " bytes in flight, limit " + config.maxInFlightBytes(),
                    null));
            return;
        }
        try {
            replica.propose(new Task(ByteBuffer.wrap(payload), append, expectedTerm));
        } catch (IllegalStateException stopping) {
            append.end(new Refused<>(Reason.SHUTTING_DOWN, "the replica is stopping", null));
        }
        if (hasStopped()) {
            // Raced with close(): JRaft may have stopped without looking at the task, and close() may have missed it.
            replica.endPendingOnceStopped();
        }
    }

    private boolean hasStopped() {
        return closed || replica.isSealed();
    }

    private @Nullable Refused<R> refusal(long expectedTerm) {
        if (closed) {
            return new Refused<>(Reason.SHUTTING_DOWN, "the replica is closed", null);
        }
        if (replica.fatalError.isBroken()) {
            return new Refused<>(Reason.SHUTTING_DOWN, "the replica is broken: " + replica.fatalError.cause(), null);
        }
        long leading = replica.identity.isFit() ? replica.applier.leadingTerm() : 0;
        if (leading != 0 && replica.heartbeats.hasEnded(leading)) {
            return new Refused<>(Reason.NOT_LEADER, "this node has given up leadership", null);
        }
        if (leading != expectedTerm || leading == 0) {
            return new Refused<>(
                    Reason.NOT_LEADER,
                    leading == 0 ? "not the leader" : "leading in term " + leading + ", not in " + expectedTerm,
                    leaderHint());
        }
        return sealable.isPaused() ? new Refused<>(Reason.BUSY, "writes are paused for a site takeover", null) : null;
    }

    private @Nullable String leaderHint() {
        return replica.peers.nodeId(node.knownLeader());
    }

    @Override
    public CompletableFuture<Void> readBarrier(Duration timeout) {
        if (hasStopped()) {
            return CompletableFuture.failedFuture(new IllegalStateException("the replica is closed"));
        }
        return replica.barriers.await(timeout);
    }

    @Override
    public void read(long position, byte[] target, int offset, int length) throws IOException, PositionGoneException {
        reader.read(position, target, offset, length);
    }

    @Override
    public int readUpTo(long position, byte[] target) throws IOException, PositionGoneException {
        return reader.readUpTo(position, target);
    }

    @Override
    public boolean readsAcrossEntries(long position) {
        return reader.isScrubbedFrom(position);
    }

    @Override
    public void mend(long position) throws IOException {
        reader.repair(position);
    }

    @Override
    public boolean fitsState() {
        return reader.fitsState();
    }

    /**
     * Limits the rate of a snapshot transfer from the leader, in bytes per second, from the next range on. There is no
     * limit at first.
     */
    public void limitInstall(long bytesPerSecond) {
        replica.installThrottle.limit(bytesPerSecond);
    }

    @Override
    public void setFollowersWithReaders(Set<String> nodeIds) {
        replica.setFollowersWithReaders(nodeIds);
    }

    @Override
    public long roundTripNanos() {
        return replica.roundTripNanos();
    }

    @Override
    public long minPosition() {
        return log.minPosition();
    }

    @Override
    public double lastSegmentUse() {
        long room = log.room();
        return room == Long.MAX_VALUE ? 0 : 1 - room / (double) config.segmentBytes();
    }

    /** A removal tells the operator to stop the node, so the status reports it only when a restart will know of it. */
    private Admission.@Nullable Wait currentWait() {
        if (seat() != Roster.Seat.REMOVED) {
            return replica.admission.blockedBy();
        }
        return replica.rosterWatch.hasPublishedRemoval()
                ? new Admission.Wait(List.of(), AdmissionReport.removed())
                : null;
    }

    @Override
    public LogStatus status() {
        State state = node.getNodeState();
        boolean active = state.isActive();
        // Read before the commit index, which it must not exceed.
        long applied = active
                ? node.gauges().appliedIndex()
                : replica.applier.applied().logIndex();
        Admission.Wait wait = currentWait();
        return new LogStatus(
                config.selfId(),
                role(state),
                replica.votes.term(),
                leaderHint(),
                log.firstIndex(),
                log.lastIndex(),
                log.durableIndex(),
                active ? Math.max(applied, node.gauges().committedIndex()) : applied,
                applied,
                log.minPosition(),
                log.endPosition(),
                wait == null ? List.of() : wait.silent(),
                wait == null ? null : wait.description());
    }

    @Override
    public long fsyncs() {
        return log.fsyncs();
    }

    @Override
    public LogHealth health() {
        return replica.progress.health();
    }

    @Override
    public void attach(LogOwner owner) {
        replica.progress.attach(owner);
    }

    @Override
    public void exchangeClocks(ClockExchange exchange) {
        node.probes().exchangeClocks(exchange);
    }

    @Override
    public void askForClocks() {
        replica.rosterWatch.probeNow();
    }

    private Role role(State state) {
        if (replica.fatalError.isBroken()) {
            return Role.FAILED;
        }
        return switch (state) {
            case STATE_LEADER, STATE_TRANSFERRING ->
                replica.heartbeats.hasEnded(replica.votes.term()) ? Role.FOLLOWER : Role.LEADER;
            case STATE_CANDIDATE -> Role.CANDIDATE;
            case STATE_FOLLOWER ->
                node.admissionState() == AdmissionState.MEMBER && replica.peers.isVoter(replica.peers.self())
                        ? Role.FOLLOWER
                        : Role.LEARNER;
            default -> Role.FAILED;
        };
    }

    @Override
    public ElectionJournal elections() {
        return replica.elections.journal();
    }

    @Override
    public List<SegmentInfo> segments() {
        return segmentTimes.segments();
    }

    @Override
    public long deleteBefore(long position) throws IOException {
        return replica.isSealed() ? log.minPosition() : prefix.deleteBefore(position);
    }

    @Override
    public LogSnapshot snapshot(Path directory) throws IOException {
        return snapshotter.take(directory);
    }

    @Override
    public void force() throws IOException {
        log.force();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String nodeId, Duration timeout) {
        PeerId target = nodeId.isEmpty() ? PeerId.ANY_PEER : replica.peers.name(nodeId);
        if (target == null) {
            throw new IllegalArgumentException("node is '" + nodeId + "', expected a member or ''");
        }
        return replica.handovers.to(target, timeout);
    }

    @Override
    public void suspectLeader(String deadLeader, long term) {
        PeerId address = replica.peers.name(deadLeader);
        if (!hasStopped() && address != null) {
            replica.suspicion.raise(address, term);
        }
    }

    @Override
    public void declineLeadership(boolean decline) {
        replica.node.eligibility().declineLeadership(decline);
    }

    @Override
    public long lastTerm() {
        return node.self().last().term();
    }

    @Override
    public Roster roster() {
        return replica.peers.roster();
    }

    @Override
    public Roster.Seat seat() {
        return replica.peers.seat();
    }

    @Override
    public void onRosterChange(Consumer<Roster> listener) {
        replica.rosterWatch.addListener(listener);
    }

    @Override
    public void introduce(List<CommitLogConfig.Peer> nodes) {
        replica.peers.introduce(nodes);
    }

    @Override
    public CompletableFuture<Void> addLearner(CommitLogConfig.Peer peer) {
        return replica.changes.addLearner(peer);
    }

    @Override
    public CompletableFuture<Void> promote(Set<String> ids) {
        return replica.changes.promote(ids);
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
        return replica.changes.remove(id);
    }

    @Override
    public CompletableFuture<Void> replace(String oldId, String learnerId) {
        return replica.changes.replace(oldId, learnerId);
    }

    @Override
    public CompletableFuture<MemberProgress> progress(String id) {
        return replica.changes.progress(id);
    }

    @Override
    public Path directory() {
        return config.directory();
    }

    @Override
    public void close() {
        closed = true;
        replica.stop();
    }

    /** As if the process died: connections are cut first, so no handover leaves this node. For tests. */
    public void crash() {
        closed = true;
        replica.crash();
    }

    /** As if the network had lost the connections that this node has opened. For tests. */
    void dropConnections() {
        replica.dropConnections();
    }

    /** For tests. */
    Node node() {
        return node;
    }

    /** For tests. */
    SegmentedLog log() {
        return log;
    }
}
