package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.ReportBuilder;
import io.triadmq.broker.service.catalog.owner.OwnerReconciler;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the leader's periodic work for the catalog. A round runs once a second, and has these steps:
 *
 * <ol>
 *   <li>Create the first catalog, follow a restore or a rename, and look for a cluster to join ({@link ClusterJoiner}).
 *   <li>Sync with every other member ({@link MemberClient}).
 *   <li>Take over the catalog if that is needed ({@link Takeover}).
 *   <li>Report this broker group's state, consumer groups and subscriptions to the owner ({@link ReportBuilder}).
 *   <li>On the owner, complete unfinished changes ({@link OwnerReconciler}).
 * </ol>
 *
 * <p>The catalog is the cluster-wide metadata, such as topics, consumer groups and users. One broker group, the owner,
 * decides its changes, and the other member broker groups copy them. A cluster is <i>unused</i> until its first change;
 * until then its broker group may still leave it to join another cluster.
 *
 * <p>One thread runs the rounds, and all other work that must not overlap with a round. Thread-safe; never blocks the
 * caller.
 */
public final class CatalogLeaderLoop {

    private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

    /** A round waits this long for the members' answers, so a silent member delays the report no longer. */
    private static final long SYNC_MILLIS = 1_000;

    /**
     * A scan for subscriptions reads all consumer offsets. The pause after a scan is this many times the scan's
     * duration, and at most 10 s.
     */
    private static final int SCAN_PAUSE_FACTOR = 20;

    private static final Logger LOG = LoggerFactory.getLogger(CatalogLeaderLoop.class);

    /** The objects that the rounds drive. */
    public record Parts(
            CatalogWriter writer,
            ClusterJoiner joiner,
            Importer importer,
            MemberClient memberClient,
            Takeover takeover,
            SyncCheckpoint checkpoint,
            ReportBuilder reports,
            OwnerReconciler reconciler,
            CatchUp catchUp) {}

    private final Leadership leadership;
    private final TermHistory termHistory;
    private final Catalog catalog;
    private final MembershipState membershipState;
    private final Parts parts;
    private final MemberClient memberClient;
    private final ClusterJoiner.Node node;
    private final Executor thread;

    // Owned by the timer thread.
    private CompletableFuture<?> round = CompletableFuture.allOf();
    private long roundNanos = Environment.current().nanoTime() - ROUND_NANOS;

    // Owned by the rounds' thread.
    private long term;
    /** The last log position at which consumers could find this broker group through a NameServer. */
    private long reachablePosition;

    private volatile long scanNanos = roundNanos;

    private volatile boolean unreported;
    /** Whether a round has come as far as the search for a cluster to join. */
    private volatile boolean hasSearched;

    /** Why this unused cluster must not make its first change; null if the last search found no reason. */
    private volatile @Nullable String obstacle;

    /** @param thread a single thread, which may block */
    public CatalogLeaderLoop(
            Catalog catalog,
            Leadership leadership,
            TermHistory termHistory,
            MembershipState membershipState,
            Parts parts,
            ClusterJoiner.Node node,
            Executor thread) {
        this.leadership = leadership;
        this.termHistory = termHistory;
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.parts = parts;
        this.memberClient = parts.memberClient();
        this.node = node;
        this.thread = thread;
    }

    /**
     * Starts a round if one is due. The timer thread calls this often, while this node leads.
     */
    void tick() {
        long now = Environment.current().nanoTime();
        boolean retrySoon = isStartingUp();
        if (round.isDone() && now - roundNanos >= (retrySoon ? RETRY_NANOS : ROUND_NANOS)) {
            roundNanos = now;
            round = runSerially(() -> {
                        run(now);
                        return true;
                    })
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            LOG.debug("the catalog's round is repeated", failure);
                        }
                    });
        }
    }

    /** Whether clients may be waiting for a catalog, a catch-up or an admission. Rounds then run every 100 ms. */
    private boolean isStartingUp() {
        if (!catalog.hasOwner()) {
            return parts.importer().obstacle() == null;
        }
        boolean mayBeJoining =
                !membershipState.isStoreConfirmed() || !catalog.cluster().used();
        return parts.catchUp().isBehind() || (mayBeJoining && parts.catchUp().isInGracePeriod());
    }

    private <T extends @Nullable Object> CompletableFuture<T> runSerially(Supplier<T> work) {
        return CompletableFuture.allOf().thenApplyAsync(none -> work.get(), thread);
    }

    private void run(long began) {
        if (!catalog.hasOwner()) {
            parts.joiner().createFirstCatalog();
        }
        if (!catalog.hasOwner()) {
            if (parts.importer().obstacle() != null) {
                // Releases the held requests, so that their clients learn the cause.
                parts.catchUp().finished(began);
            }
            return;
        }
        if (!parts.joiner().reconcileIdentity()) {
            return;
        }
        obstacle = catalog.cluster().used() ? null : parts.joiner().joinPreferredCluster();
        hasSearched = true;

        sync(began);
        // A store that no NameServer has accepted may be a restored copy beside the running owner.
        if (parts.takeover().isNeeded()
                && (node.isRegistered() || node.nameServers().isEmpty())) {
            var unused = parts.takeover().attempt();
        }
        if (began - scanNanos >= 0) {
            CatalogFailure.await(CatalogFailure.succeedsWithin(SYNC_MILLIS, report()));
        }
        var unused = parts.reconciler().run();
    }

    /**
     * Syncs with all other members, advances the {@link SyncCheckpoint}, and tells {@link CatchUp} when clients may be
     * served again.
     */
    private void sync(long began) {
        Set<String> members = memberClient.otherMembers();
        if (members.isEmpty()) {
            parts.catchUp().finished(began);
            return;
        }
        long position = node.logEnd();
        long currentTerm = leadership.current().term();
        if (term != currentTerm) {
            List<TermHistory.Term> terms = termHistory.terms();
            term = currentTerm;
            reachablePosition = terms.get(terms.size() - 1).position();
        }
        SyncCheckpoint checkpoint = parts.checkpoint();
        if (parts.catchUp().isBehind() || (!node.isRegistered() && !checkpoint.isRecent())) {
            checkpoint.recordOutage(reachablePosition);
        }
        reachablePosition = node.isRegistered() ? position : reachablePosition;
        CompletableFuture<SortedMap<String, PeerStatus>> synced = memberClient.syncAll(
                members, checkpoint.isBackFromOutage() ? PeerStatus.Depth.CURRENT : PeerStatus.Depth.COPY);
        boolean ended = CatalogFailure.await(CatalogFailure.succeedsWithin(SYNC_MILLIS, synced));
        Cluster cluster = catalog.cluster();
        // The members whose leader has answered, and has no change that this copy lacks.
        Map<String, PeerStatus.Head> heads = new TreeMap<>();
        for (String group : members) {
            PeerStatus leader = memberClient.last(group).leader();
            PeerStatus.Head head = leader == null ? null : leader.headOf(cluster.id());
            if (head != null && !head.version().after(cluster.version())) {
                heads.put(group, head);
            }
        }
        if (!membershipState.isStoreConfirmed() && heads.values().stream().anyMatch(PeerStatus.Head::verified)) {
            checkpoint.recordVerified();
        }
        boolean hasJustJoined = membershipState.isStoreConfirmed()
                && catalog.local(LocalRecord.Joining.class) != null
                && heads.containsKey(cluster.owner());
        if (hasJustJoined) {
            CatalogFailure.await(
                    parts.writer().writeLocal(draft -> draft.remove(LocalRecord.keyOf(LocalRecord.Joining.class))));
        }
        Set<String> needed = cluster.active();
        needed.remove(membershipState.group());
        boolean hasAllFacts = ended
                && needed.stream()
                        .allMatch(group -> heads.containsKey(group)
                                && !Objects.requireNonNull(heads.get(group)).unreported());
        checkpoint.roundEnded(position, hasAllFacts);
        Runnable finishCatchUp = () -> {
            if (needed.stream().noneMatch(memberClient::isSlow)
                    || parts.catchUp().isOverdue()) {
                parts.catchUp().finished(began);
            }
        };
        if (ended && heads.containsKey(cluster.owner())) {
            parts.catchUp().finished(began);
        } else {
            var unused = synced.thenRun(finishCatchUp);
        }
    }

    /** Updates {@link #hasUnreported} by a scan, unless the pause after the last scan is still running. */
    public CompletableFuture<?> scanIfDue() {
        return Environment.current().nanoTime() - scanNanos >= 0 ? scan() : CompletableFuture.allOf();
    }

    private CompletableFuture<Optional<PeerCall.Report>> scan() {
        return parts.writer().runSerially(() -> {
            long began = Environment.current().nanoTime();
            Optional<PeerCall.Report> pendingReport =
                    catalog.hasOwner() ? parts.reports().next(node.member()) : Optional.empty();
            unreported = pendingReport
                    .filter(report -> !report.subscriptions().isEmpty())
                    .isPresent();
            scanNanos = began
                    + Math.min(
                            10 * ROUND_NANOS,
                            SCAN_PAUSE_FACTOR * (Environment.current().nanoTime() - began));
            return pendingReport;
        });
    }

    /** Sends the owner the facts that the catalog lacks. Completes when this copy has the owner's resulting changes. */
    public CompletableFuture<?> report() {
        return scan().thenCompose(pendingReport -> {
            if (pendingReport.isEmpty()) {
                return CompletableFuture.allOf();
            }
            String owner = catalog.cluster().owner();
            return memberClient
                    .ask(owner, pendingReport.get())
                    .thenCompose(decided -> memberClient.sync(owner))
                    .thenRun(() -> unreported = false);
        });
    }

    public boolean hasUnreported() {
        return unreported;
    }

    /**
     * Completes when the cluster may be changed. An unused cluster first searches for another cluster to join, because
     * its first change makes it permanent. Fails with the reason if the cluster must wait.
     */
    public CompletableFuture<?> awaitChangesAllowed() {
        return catalog.cluster().used()
                ? CompletableFuture.allOf()
                : runSerially(() -> {
                    String reason =
                            catalog.cluster().used() ? null : parts.joiner().joinPreferredCluster();
                    if (reason != null) {
                        throw CatalogFailure.retryable(reason);
                    }
                    return true;
                });
    }

    /** Whether this broker group owns the catalog, and will not give that catalog up to join another cluster. */
    public boolean isPermanentOwner() {
        return membershipState.isOwner() && (catalog.cluster().used() || (hasSearched && obstacle == null));
    }

    /**
     * Starts or continues a takeover at an operator's request. The result names the members that the takeover still
     * waits for. The operator has chosen this broker group, so this attempt does not wait for a NameServer to accept it.
     *
     * @param without the members that the operator has declared lost
     */
    public CompletableFuture<List<String>> takeOver(List<String> without) {
        return runSerially(() -> {
            parts.takeover().begin(without);
            List<String> awaited = parts.takeover().attempt();
            if (awaited.isEmpty() && !membershipState.isCopyComplete()) {
                throw CatalogFailure.retryable("broker group " + membershipState.group()
                        + " is still copying the catalog; it takes over when the copy is complete");
            }
            return awaited;
        });
    }

    @Nullable
    String obstacle() {
        return catalog.hasOwner()
                        && !catalog.cluster().used()
                        && !parts.catchUp().isInGracePeriod()
                ? obstacle
                : null;
    }
}
