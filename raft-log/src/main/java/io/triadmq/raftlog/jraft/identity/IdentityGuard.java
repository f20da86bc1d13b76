package io.triadmq.raftlog.jraft.identity;

import com.alipay.sofa.jraft.entity.PeerId;
import io.triadmq.raftlog.AppliedPoint;
import io.triadmq.raftlog.Lineage;
import io.triadmq.raftlog.Lineage.Relation;
import io.triadmq.raftlog.ReplicaIdentity;
import io.triadmq.raftlog.jraft.base.PeerReport;
import io.triadmq.raftlog.jraft.base.Peers;
import io.triadmq.raftlog.jraft.identity.StoreHistory.Mark;
import io.triadmq.raftlog.segment.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the identity in every probe with this node's. It shuts out nodes of another lineage, fences this node when
 * it hears of a newer generation, and notices when a peer has seen this store hold more.
 *
 * <p>Thread-safe. Only {@link #start}, {@link #renewStore} and {@link #save} block, and they write outside this
 * object's monitor.
 *
 * <p>Some copies and rollbacks cannot be detected:
 *
 * <ul>
 *   <li>A rollback of a lone broker, or of all members to one moment. No peer remembers the later state.
 *   <li>A rollback while every peer that saw the later state is down or cut off. The node votes until such a peer
 *       answers.
 *   <li>A rollback by less than about 2 s, or 12 s if the peers crashed too. Peers exchange their positions every
 *       second, and store them every 10 s.
 *   <li>A copy that starts under the same id while its original is down. It looks like a moved node, and the original
 *       is then the one that is refused.
 *   <li>An older generation that reaches no node and no NameServer that knows the newer one. It keeps serving clients
 *       until it learns of the newer generation.
 * </ul>
 */
public final class IdentityGuard {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityGuard.class);

    /** The indexes in the marks change with every probe, so they alone cause a write only this often. */
    private static final long SAVE_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_SENDERS = 256;

    private final Path directory;
    private final Peers peers;
    private final SegmentedLog log;
    private final Lineage.Rule rule;
    private final OwnLineage lineage;
    private final Map<String, Mark> marks;

    /** By name: whether that node may send votes and entries. */
    private final Map<String, Boolean> senders = new HashMap<>();

    private Supplier<AppliedPoint> applied;
    private Runnable onChange = () -> {};
    private StoreHistory store;
    private ForkChain forks;
    private boolean superseded;
    private boolean hasNewMark;
    private volatile @Nullable Lineage fencedBy;
    private volatile @Nullable Mark rollback;
    private volatile boolean sealed;

    /** Spares the leader's requests the monitor. */
    private volatile @Nullable String lastAdmitted;

    /** Guards the two fields below, and orders the writes. */
    private final Object fileLock = new Object();

    private IdentityReport saved;
    private long savedNanos = System.nanoTime();

    /** @param empty whether the store has no log, so that the file is that of a former one */
    public IdentityGuard(
            Path directory,
            Peers peers,
            SegmentedLog log,
            AppliedPoint restored,
            LongSupplier founded,
            Lineage.Rule rule,
            boolean empty)
            throws IOException {
        this.directory = directory;
        this.peers = peers;
        this.log = log;
        this.rule = rule;
        applied = () -> restored;
        saved = empty ? IdentityReport.NONE : IdentityReport.read(directory);
        lineage = new OwnLineage(peers, founded, log, saved.lineage().founded());
        store = saved.store();
        forks = saved.forks();
        marks = new HashMap<>(saved.marks());
        Lineage successor = saved.fencedBy();
        // Only a recovery of this store, which makes it the newer generation, lifts the fence.
        if (successor != null && !hasReplaced(successor)) {
            fence(successor);
            superseded = true;
        }
    }

    /** Two generations that have diverged each count as superseded by the other. */
    private boolean hasReplaced(Lineage other) {
        return rule.compare(other, own()) == Relation.SUPERSEDED && rule.compare(own(), other) != Relation.SUPERSEDED;
    }

    /** Moves a stopped node's identity into the generation of a takeover, which lifts its fence. Durable when it returns. */
    public static void enter(Path directory, Lineage lineage, ForkChain chain) throws IOException {
        new IdentityReport(lineage, null, IdentityReport.read(directory).store(), 0, Map.of(), chain).write(directory);
    }

    /** The identity of a stopped node, as of its last run. */
    public static ReplicaIdentity inspect(Path directory, Peers peers) throws IOException {
        IdentityReport stored = IdentityReport.read(directory);
        return new ReplicaIdentity(
                withAncestors(peers.lineage(stored.lineage().founded()), stored.forks()),
                stored.store().id(),
                stored.fencedBy());
    }

    /**
     * Records this start. Call it before the node probes or answers.
     *
     * @param lost whether the node knows that its log has lost fsynced entries
     */
    public void start(boolean lost) {
        StoreHistory before;
        synchronized (this) {
            before = lost || store.id() == 0 ? store.renewed(0, System.currentTimeMillis()) : store;
            store = before.started(System.currentTimeMillis());
        }
        if (!save(true)) {
            // Peers must not see a start that the store will not remember.
            synchronized (this) {
                store = before;
            }
        }
    }

    /** @param listener runs when there is something to save or to enforce; must not block */
    public synchronized void follow(Supplier<AppliedPoint> appliedPoint, Runnable listener) {
        applied = appliedPoint;
        onChange = listener;
    }

    public synchronized ReplicaIdentity identity() {
        return new ReplicaIdentity(own(), store.id(), fencedBy);
    }

    private Lineage own() {
        return withAncestors(lineage.current(applied.get()), forks);
    }

    private static Lineage withAncestors(Lineage lineage, ForkChain chain) {
        return chain.generation() == lineage.generation() ? lineage.withAncestors(chain.ancestors()) : lineage;
    }

    /** The takeovers that have led to this node's generation. */
    public synchronized ForkChain forks() {
        return forks.generation() == peers.generation() ? forks : ForkChain.NONE;
    }

    /** The other members that this node has never heard with a log of its own generation. A restart does not change them. */
    public synchronized List<PeerId> neverHeard() {
        return peers.others().stream()
                .filter(name -> !marks.containsKey(key(name)))
                .toList();
    }

    /** Adds this node's identity to its report. */
    public synchronized PeerReport addTo(PeerReport report) {
        long safeIndex = Math.min(applied.get().logIndex(), log.durableIndex());
        return report.withIdentity(new IdentityReport(own(), fencedBy, store, safeIndex, marks, forks).text());
    }

    /** Takes note of another node's report, and returns whether that node belongs with this one. */
    public synchronized boolean hear(PeerReport report) {
        IdentityReport theirs = IdentityReport.parse(report.identity());
        Lineage own = own();
        // A fenced node passes on the lineage that it has yielded to.
        Lineage other =
                theirs == null ? assumed(report, own) : Objects.requireNonNullElse(theirs.fencedBy(), theirs.lineage());
        Relation relation = rule.compare(own, other);
        if (relation == Relation.SUPERSEDED) {
            fence(other);
        } else if (theirs != null && rule.compare(own, theirs.lineage()) == Relation.SUPERSEDED) {
            // The other node has diverged from this one, and has noticed that first.
            fence(theirs.lineage());
        }
        if (fencedBy != null || (theirs != null && theirs.fencedBy() != null)) {
            return false;
        }
        noteSender(key(report.name()), relation == Relation.SAME);
        if (relation == Relation.SAME && theirs != null && peers.isOfThisGroup(report)) {
            compareStores(report, theirs);
            if (theirs.forks().generation() > forks.generation()) {
                // This node has joined after the takeover, or has lost its file.
                forks = theirs.forks();
            }
        }
        return relation == Relation.SAME;
    }

    /** An older release does not report its founding time, but its member names show its generation. */
    private Lineage assumed(PeerReport report, Lineage own) {
        boolean related = peers.isOfThisGroup(report) && !report.has(PeerReport.Flag.JOINING);
        return new Lineage(report.founders().groupId(), related ? own.founded() : 0, report.generation());
    }

    private void compareStores(PeerReport report, IdentityReport theirs) {
        Mark ofSelf = theirs.marks().get(key(peers.self()));
        long held = Math.max(log.lastIndex(), applied.get().logIndex());
        if (ofSelf != null && rollback == null && store.isBehind(ofSelf, held)) {
            LOG.warn(
                    "{} has seen a later state of the store in {}, so the store was rolled back or is an older copy;"
                            + " this node does not vote until it has caught up",
                    report.id(),
                    directory);
            rollback = ofSelf;
            onChange.run();
        }
        List<String> members = peers.others().stream().map(IdentityGuard::key).toList();
        marks.keySet().retainAll(members);
        String name = key(report.name());
        Mark known = marks.get(name);
        // An empty node may be a namesake of the member. A mark that shows a rollback stays until its node has seen it.
        if (members.contains(name)
                && !report.has(PeerReport.Flag.JOINING)
                && (known == null
                        || !theirs.store()
                                .isBehind(known, report.logged().last().getIndex()))) {
            Mark next = marks.merge(name, theirs.store().mark(theirs.safeIndex()), Mark::merge);
            if (known == null || known.storeId() != next.storeId() || known.start() != next.start()) {
                hasNewMark = true;
                onChange.run();
            }
        }
    }

    /** Whether this node handles a Raft request of that sender: a member or a node that has probed, and of no other lineage. */
    public boolean admits(String serverId) {
        return isFit() && (serverId.equals(lastAdmitted) || check(serverId));
    }

    private synchronized boolean check(String serverId) {
        PeerId sender = PeerId.parsePeer(serverId);
        if (sender == null) {
            return false;
        }
        if (!senders.containsKey(key(sender)) && peers.isMember(sender.getEndpoint())) {
            noteSender(key(sender), true);
        }
        Boolean known = senders.get(key(sender));
        if (known == null) {
            return own().founded() == 0;
        }
        lastAdmitted = known ? serverId : null;
        return known;
    }

    private void noteSender(String name, boolean admitted) {
        if (senders.size() >= MAX_SENDERS) {
            senders.clear();
        }
        Boolean before = senders.put(name, admitted);
        if (!admitted && (before == null || before)) {
            lastAdmitted = null;
            LOG.warn("the node {} has the store of another group or generation, and is ignored", name);
        }
    }

    private static String key(PeerId name) {
        return name.getEndpoint().toString();
    }

    /** Ends this node's part in its group: for good if {@code winner} is a newer generation, and else until a restart. */
    public synchronized void fence(Lineage winner) {
        boolean newer = rule.compare(own(), winner) == Relation.SUPERSEDED;
        if (fencedBy == null || (newer && !superseded)) {
            fencedBy = winner;
            superseded = newer;
            peers.fence();
            onChange.run();
        }
    }

    /** Ends this node's part in its group until a restart, without a change of its identity. */
    public void seal() {
        sealed = true;
    }

    public boolean isSealed() {
        return sealed;
    }

    /** False while this node must not vote, lead or take entries. */
    public boolean isFit() {
        return fencedBy == null && rollback == null && !sealed;
    }

    public boolean isRolledBack() {
        return rollback != null;
    }

    /** Call when the node has durably given up its vote after a rollback. */
    public void renewStore() {
        synchronized (this) {
            Mark seen = rollback;
            store = store.renewed(seen == null ? 0 : seen.storeId(), System.currentTimeMillis());
            rollback = null;
        }
        save(true);
    }

    /**
     * Writes what has changed. A node on a full disk must still serve reads, so a failure only returns false.
     *
     * @param now false lets the indexes of the marks wait
     */
    public boolean save(boolean now) {
        synchronized (fileLock) {
            IdentityReport next;
            boolean due = now || System.nanoTime() - savedNanos >= SAVE_PERIOD_NANOS;
            synchronized (this) {
                Lineage current = own();
                next = new IdentityReport(
                        superseded ? current : lineage.durable(),
                        superseded ? fencedBy : null,
                        store,
                        0,
                        due || hasNewMark ? Map.copyOf(marks) : saved.marks(),
                        forks);
                hasNewMark = false;
            }
            if (next.equals(saved)) {
                return true;
            }
            if (due) {
                savedNanos = System.nanoTime();
            }
            try {
                next.write(directory);
                saved = next;
                return true;
            } catch (IOException e) {
                if (due) {
                    LOG.warn("the identity file in {} cannot be written: {}", directory, e.toString());
                }
                return false;
            }
        }
    }
}
