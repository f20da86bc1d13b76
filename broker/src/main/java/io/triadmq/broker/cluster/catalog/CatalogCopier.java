package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogCopy;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.Version;
import io.triadmq.broker.store.model.FeatureLevel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the catalog from any node that has a newer version, and serves this node's copy to other broker groups.
 *
 * <p>The catalog is the cluster-wide metadata, such as topics, consumer groups and users. One broker group, the owner,
 * decides its changes. A candidate that wants to replace the owner asks the members to promise a higher epoch, as in
 * Paxos. A peer's <i>head</i> summarizes its copy: the cluster id, the version and the promise.
 *
 * <p>Every sync passes the other side's {@link PeerStatus} to {@link #copyIfAhead}. Any member relays the owner's
 * changes, so a broker group that returns from an outage needs to reach only one member. The copier also logs this
 * broker group's promise during another member's {@link Takeover}. Thread-safe; never blocks.
 */
public final class CatalogCopier {

    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(CatalogCopier.class);

    /** What the copier needs from the rest of the node. */
    public interface Node {

        String address();

        /** Whether this broker group knows subscriptions that it has not yet reported to the owner. */
        boolean hasUnreported();

        /** Adds the local records that a broker group needs with its first copy of a cluster's catalog. */
        void addInitialLocalRecords(Draft draft);

        /**
         * Does the work that this depth asks for. The result lists the followers that have not confirmed the current
         * version.
         */
        CompletableFuture<List<String>> reach(PeerStatus.Depth depth);
    }

    private final Leadership leadership;
    private final FeatureLevel featureLevel;
    private final Catalog catalog;
    private final MembershipState membershipState;
    private final CatalogWriter writer;
    private final PeerLink link;
    private final Node node;

    /** Completes when the last queued transfer has ended. Transfers run one at a time. Guarded by this. */
    private CompletableFuture<?> copying = CompletableFuture.allOf();

    /** For each change whose request still waits for the members: the catalog's sequence number before that change. */
    private final Queue<Long> awaitedSince = new ConcurrentLinkedQueue<>();

    /**
     * The members whose history has diverged from this copy's history, so that neither side can copy from the other.
     */
    private final Set<String> forked = ConcurrentHashMap.newKeySet();

    /**
     * The id of another cluster that has the same founding time and lists this broker group as a member; usually null.
     * This broker group may have left that cluster by a rename. {@link ClusterJoiner} checks that, and then rejoins.
     */
    private final AtomicReference<@Nullable String> formerClusterId = new AtomicReference<>();

    public CatalogCopier(
            Catalog catalog,
            Leadership leadership,
            FeatureLevel featureLevel,
            MembershipState membershipState,
            CatalogWriter writer,
            PeerLink link,
            Node node) {
        this.leadership = leadership;
        this.featureLevel = featureLevel;
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.writer = writer;
        this.link = link;
        this.node = node;
        link.onAnyNode(PeerStatus.Sync.class, this::answer);
        link.onAnyNode(PeerStatus.Fetch.class, call -> CompletableFuture.completedFuture(answer(call)));
    }

    /** Describes this node's copy for a peer. */
    PeerStatus ownStatus(List<String> lagging) {
        Leadership.View view = leadership.current();
        PeerStatus.Head head = null;
        if (catalog.hasOwner()) {
            Cluster cluster = catalog.cluster();
            LocalRecord.Promise promise = catalog.local(LocalRecord.Promise.class);
            head = new PeerStatus.Head(
                    cluster.id(),
                    cluster.founded(),
                    cluster.used(),
                    cluster.members().keySet().stream()
                            .filter(cluster::hasMember)
                            .toList(),
                    cluster.version(),
                    membershipState.promisedEpoch(),
                    promise == null ? "" : promise.candidate(),
                    membershipState.isCopyComplete(),
                    membershipState.hasAllRevocations(),
                    node.hasUnreported());
        }
        return new PeerStatus(
                membershipState.group(),
                node.address(),
                view.leading() ? node.address() : view.leaderAddress(),
                featureLevel.current(),
                head,
                lagging);
    }

    private CompletableFuture<PeerStatus> answer(PeerStatus.Sync call) {
        if (!leadership.current().leading()) {
            return CompletableFuture.completedFuture(ownStatus(List.of()));
        }
        return copyIfAhead(call.from())
                .thenCompose(copied -> promise(call.from(), call.claim()))
                .thenCompose(promised -> node.reach(call.depth()))
                .thenApply(this::ownStatus);
    }

    /**
     * Logs a promise to accept no catalog version of a lower epoch. From then on, this broker group copies no change of
     * the former owner.
     *
     * <p>A member promises when a candidate asks. The owner also promises when it merely sees that a peer has promised,
     * and so stops being the owner.
     *
     * @param epoch the epoch that a candidate asks for; 0 in an ordinary sync
     */
    private CompletableFuture<?> promise(PeerStatus from, long epoch) {
        PeerStatus.Head head = headIfMember(from);
        long agreed = head == null ? 0 : Math.max(epoch, head.promised());
        if (head == null) {
            return CompletableFuture.allOf();
        }
        boolean isNewEpoch = agreed
                > Math.max(membershipState.promisedEpoch(), catalog.cluster().epoch());
        boolean mustPromise = isNewEpoch && (epoch != 0 || membershipState.isOwner());
        if (!mustPromise) {
            return CompletableFuture.allOf();
        }
        return writer.writeLocal(draft -> {
            if (agreed > membershipState.promisedEpoch()) {
                draft.put(new LocalRecord.Promise(agreed, head.candidate(), List.of()));
            }
        });
    }

    /**
     * Returns the peer's head. Returns null for a node of another cluster, and for a broker group that this cluster has
     * forgotten.
     */
    private PeerStatus.@Nullable Head headIfMember(PeerStatus peer) {
        return catalog.hasOwner()
                        && !catalog.cluster()
                                .memberMatches(peer.group(), member -> member.state() == Member.State.FORGOTTEN)
                ? peer.headOf(catalog.cluster().id())
                : null;
    }

    /**
     * Handles a peer's status on the leader: notes whether the two histories have forked, and fetches the peer's
     * changes if the peer is ahead. Completes when this copy has those changes, or must not take them.
     */
    CompletableFuture<?> copyIfAhead(PeerStatus peer) {
        PeerStatus.Head head = peer.head();
        if (head != null
                && catalog.hasOwner()
                && head.clusterId().equals(catalog.cluster().id())) {
            Version own = membershipState.version();
            boolean peerCanCatchUp = own.after(head.version())
                    && catalog.cluster().mayReplace(peer.group(), head.version(), head.promised());
            if (head.version().equals(own) || peerCanCatchUp) {
                forked.remove(peer.group());
            } else if (!head.version().after(own) && headIfMember(peer) != null) {
                forked.add(peer.group());
            }
        } else if (head != null
                && membershipState.isMember(peer.group())
                && head.founded() == catalog.cluster().founded()
                && head.members().contains(membershipState.group())) {
            formerClusterId.set(head.clusterId());
        }
        return (shouldCopyFrom(peer)
                        ? runSerially(() -> shouldCopyFrom(peer)
                                ? fetch(peer, /* asNewMember= */ false)
                                : CompletableFuture.allOf())
                        : CompletableFuture.allOf())
                .thenCompose(copied -> promise(peer, 0));
    }

    private synchronized CompletableFuture<?> runSerially(Supplier<CompletableFuture<?>> work) {
        copying = copying.handle((earlier, failure) -> true).thenCompose(earlier -> work.get());
        return copying;
    }

    /**
     * Whether to fetch from a peer: the peer has a newer version of this cluster's catalog, or lists this broker group
     * in a cluster that it may enter.
     */
    private boolean shouldCopyFrom(PeerStatus peer) {
        PeerStatus.Head head = peer.head();
        if (head == null || !head.whole()) {
            return false;
        }
        if (!catalog.hasOwner()) {
            return head.members().contains(membershipState.group());
        }
        LocalRecord.Joining joining = catalog.local(LocalRecord.Joining.class);
        if (!head.clusterId().equals(catalog.cluster().id())) {
            return joining != null
                    && joining.clusterId().equals(head.clusterId())
                    && head.members().contains(membershipState.group());
        }
        // This copy may list the peer as forgotten although the owner has admitted the peer again. The peer's newer
        // copy then counts if it lists this broker group.
        return mayInstall(head.version())
                && (headIfMember(peer) != null || head.members().contains(membershipState.group()));
    }

    /**
     * Whether a version is newer than this copy, and breaks no promise. A candidate also accepts older epochs, because
     * it must collect the former owner's last changes.
     */
    private boolean mayInstall(Version version) {
        LocalRecord.Transfer transfer = catalog.local(LocalRecord.Transfer.class);
        boolean isNewer = transfer == null
                ? version.after(membershipState.version())
                : !transfer.target().after(version);
        boolean keepsPromise = version.epoch() >= membershipState.promisedEpoch();
        return isNewer && (keepsPromise || membershipState.pendingTakeover() != null);
    }

    /**
     * Replaces the catalog of this unused cluster by the peer's catalog. The {@code Joining} record makes the next
     * report ask the owner for admission.
     */
    CompletableFuture<?> join(PeerStatus peer) {
        return runSerially(() -> fetch(peer, /* asNewMember= */ true));
    }

    private CompletableFuture<?> fetch(PeerStatus peer, boolean asNewMember) {
        String clusterId = Objects.requireNonNull(peer.head()).clusterId();
        boolean sameCluster = catalog.hasOwner() && catalog.cluster().id().equals(clusterId);
        Version before = membershipState.version();
        Version since = sameCluster && membershipState.isCopyComplete() ? before : Version.NONE;
        return link.call(
                        peer.group(),
                        peer.address(),
                        new PeerStatus.Fetch(membershipState.group(), since, membershipState.promisedEpoch()),
                        FETCH_TIMEOUT)
                .thenCompose(copy -> writer.install(copy, draft -> {
                    if (!copy.cluster().id().equals(clusterId)
                            || !membershipState.version().equals(before)
                            || (sameCluster && !mayInstall(copy.cluster().version()))) {
                        throw CatalogFailure.retryable("the catalog has changed during its transfer");
                    }
                    if (!sameCluster) {
                        LOG.info("event=cluster-joined id={} via={}", clusterId, peer.group());
                        draft.remove(LocalRecord.keyOf(LocalRecord.Promise.class));
                        node.addInitialLocalRecords(draft);
                    }
                    if (asNewMember) {
                        draft.put(new LocalRecord.Joining(clusterId));
                    }
                }))
                .handle((version, failure) -> {
                    if (failure != null
                            && CatalogFailure.outcomeOf(failure) instanceof Outcome.Refused<?> refused
                            && refused.cause() == Cause.ILLEGAL_OPERATION) {
                        forked.add(peer.group());
                    } else if (failure != null
                            && (!sameCluster || membershipState.version().equals(before))) {
                        throw CatalogFailure.retryable("cannot copy the catalog from " + peer.group() + ": "
                                + CatalogFailure.reasonOf(failure));
                    }
                    return true;
                });
    }

    private CatalogCopy answer(PeerStatus.Fetch call) {
        if (!catalog.hasOwner()) {
            throw CatalogFailure.retryable(membershipState.group() + " has no catalog yet");
        }
        if (!catalog.cluster().mayReplace(call.group(), call.since(), call.promised())) {
            throw new RefusedException(Cause.ILLEGAL_OPERATION, "the catalog has forked");
        }
        return writer.copySince(
                call.since(), version -> awaitedSince.stream().anyMatch(since -> since <= version.sequence()));
    }

    /**
     * Marks the following changes as awaited: the request that makes them has not been answered yet. The caller runs
     * the returned step when the request is answered. See {@link CatalogCopy#awaited}.
     */
    public Runnable awaitFromNow() {
        Long sequence = membershipState.version().sequence();
        awaitedSince.add(sequence);
        return () -> awaitedSince.remove(sequence);
    }

    /** Returns and clears {@link #formerClusterId}. */
    @Nullable
    String takeFormerClusterId() {
        return formerClusterId.getAndSet(null);
    }

    Set<String> forked() {
        return new TreeSet<>(forked);
    }

    void reset() {
        forked.clear();
    }
}
