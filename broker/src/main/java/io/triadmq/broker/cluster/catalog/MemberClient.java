package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.Peers;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's calls to the leaders of other broker groups. The client finds a leader through the NameServers and
 * through the node addresses in the catalog, so members reach each other even without a NameServer. Thread-safe; never
 * blocks.
 *
 * <p>The catalog is the cluster-wide metadata, such as topics, consumer groups and users. The members are the broker
 * groups that share it. In a <i>sync</i>, two of them exchange their versions, and the one that is behind copies the
 * other's changes.
 */
public final class MemberClient implements Peers {

    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

    /**
     * The wait for the members if the caller has not asked for a delivery report. It is short, because RocketMQ's tools
     * wait only 3 s for a response.
     */
    private static final long SHORT_DELIVERY_MILLIS = 1_000;

    private static final long DELIVERY_MILLIS = 2_000;

    /**
     * The result of the last sync with a broker group.
     *
     * @param status null if no node answered
     * @param failure why no node answered; null if one did, or if no sync has ended yet
     */
    record Result(@Nullable PeerStatus status, PeerLink.Unreached.@Nullable Kind failure, String reason) {

        static final Result UNKNOWN = new Result(null, null, "");

        /** The status of the broker group's leader; null if only a follower or no node answered. */
        @Nullable
        PeerStatus leader() {
            return status != null && status.fromLeader() ? status : null;
        }
    }

    private final Catalog catalog;
    private final MembershipState membershipState;
    private final PeerLink link;
    private final PeerLookup lookup;
    private final CatalogCopier copier;
    private final CatalogCopier.Node node;
    private final Map<String, Peer> peers = new ConcurrentHashMap<>();
    private final CoalescedCall lookups = new CoalescedCall(this::lookUp);

    /**
     * The leaders' addresses from the last NameServer lookup, by broker group; empty if no NameServer listed this node.
     */
    private volatile Optional<Map<String, String>> registered = Optional.empty();

    public MemberClient(
            Catalog catalog,
            MembershipState membershipState,
            PeerLink link,
            PeerLookup lookup,
            CatalogCopier copier,
            CatalogCopier.Node node) {
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.link = link;
        this.lookup = lookup;
        this.copier = copier;
        this.node = node;
    }

    private CompletableFuture<Void> lookUp() {
        return lookup.find(otherMembers()).thenAccept(found -> registered = found);
    }

    /**
     * Asks the NameServers for the other broker groups of this cluster name. The result is empty if no NameServer lists
     * this node.
     */
    public CompletableFuture<Optional<Set<String>>> registered() {
        return lookups.await().thenApply(done -> registered.map(found -> new TreeSet<>(found.keySet())));
    }

    /** The other members, except those that an operator has declared lost. The caller may change the set. */
    Set<String> otherMembers() {
        Set<String> names = new TreeSet<>();
        if (catalog.hasOwner()) {
            catalog.cluster().members().keySet().stream()
                    .filter(catalog.cluster()::hasMember)
                    .forEach(names::add);
        }
        names.remove(membershipState.group());
        return names;
    }

    private Peer peer(String group) {
        return peers.computeIfAbsent(group, Peer::new);
    }

    Result last(String group) {
        return peer(group).result;
    }

    /** The time since the broker group's leader last answered, or since this leader first tried to reach it. */
    Duration silence(String group) {
        return Duration.ofNanos(Environment.current().nanoTime() - peer(group).lastAnswerNanos);
    }

    boolean isRegistered(String group) {
        return registered.filter(found -> found.containsKey(group)).isPresent();
    }

    /** Whether no node of a broker group has answered the last sync, and the NameServers are known not to list it. */
    public boolean hasStopped(String group) {
        return last(group).status() == null
                && registered.filter(found -> !found.containsKey(group)).isPresent();
    }

    /** Whether a broker group accepts connections, and has not answered in time. */
    boolean isSlow(String group) {
        return last(group).failure() == PeerLink.Unreached.Kind.SILENT
                && peer(group).addresses().stream().anyMatch(lookup::isConnected);
    }

    /**
     * Drops all knowledge of the other broker groups. Called when this node stops leading, because a follower does not
     * refresh that knowledge.
     */
    void reset() {
        peers.clear();
        registered = Optional.empty();
        copier.reset();
    }

    /**
     * Syncs with these broker groups, and returns the statuses by broker group. A status is the leader's if the leader
     * answered, and otherwise a follower's. Never fails.
     */
    public CompletableFuture<SortedMap<String, PeerStatus>> syncAll(Collection<String> groups, PeerStatus.Depth depth) {
        SortedMap<String, PeerStatus> answers = new ConcurrentSkipListMap<>();
        return syncAll(groups, depth, answers).thenApply(done -> answers);
    }

    private CompletableFuture<?> syncAll(
            Collection<String> groups, PeerStatus.Depth depth, Map<String, PeerStatus> answers) {
        return CompletableFuture.allOf(groups.stream()
                .map(group -> peer(group)
                        .sync(depth)
                        .thenAccept(result ->
                                Optional.ofNullable(result.status()).ifPresent(status -> answers.put(group, status))))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public CompletableFuture<?> sync(String group) {
        return sync(group, PeerStatus.Depth.COPY);
    }

    public CompletableFuture<?> sync(String group, PeerStatus.Depth depth) {
        return group.equals(membershipState.group())
                ? CompletableFuture.allOf()
                : peer(group).sync(depth).thenAccept(result -> {
                    if (!isUp(group)) {
                        throw CatalogFailure.retryable(
                                result.reason().isEmpty()
                                        ? "broker group " + group + " has no leader, or belongs to another cluster"
                                        : result.reason());
                    }
                });
    }

    @Override
    public boolean isUp(String group) {
        PeerStatus leader = last(group).leader();
        return group.equals(membershipState.group())
                || (leader != null
                        && catalog.hasOwner()
                        && leader.headOf(catalog.cluster().id()) != null);
    }

    @Override
    public <R> CompletableFuture<R> ask(String group, PeerCall<R> call) {
        return ask(group, call, CALL_TIMEOUT);
    }

    /**
     * Sends a call to a broker group's leader. The client first finds the leader by a sync, which proves that the node
     * has the node credentials.
     */
    public <R> CompletableFuture<R> ask(String group, PeerCall<R> call, Duration timeout) {
        if (group.equals(membershipState.group())) {
            return link.callHere(call);
        }
        Peer peer = peer(group);
        return (peer.result.leader() != null
                        ? CompletableFuture.completedFuture(peer.result)
                        : peer.sync(PeerStatus.Depth.COPY))
                .thenCompose(result -> {
                    PeerStatus leader = result.leader();
                    if (leader == null) {
                        throw CatalogFailure.retryable("broker group " + group + " is down or has no leader");
                    }
                    return link.call(group, leader.address(), call, timeout).whenComplete((answer, failure) -> {
                        if (failure != null && failure.getCause() instanceof PeerLink.Unreached) {
                            peer.result = Result.UNKNOWN;
                        }
                    });
                });
    }

    @Override
    public <R> CompletableFuture<R> askAt(String group, String address, PeerCall<R> call) {
        peer(group).hint = address;
        peer(group).result = Result.UNKNOWN;
        return ask(group, call);
    }

    /** Asks a member to promise an epoch, and copies the member's catalog if that is newer. */
    CompletableFuture<PeerStatus> requestPromise(String group, long epoch) {
        return ask(group, new PeerStatus.Sync(copier.ownStatus(List.of()), epoch, PeerStatus.Depth.COPY))
                .thenCompose(status -> copier.copyIfAhead(status).thenApply(copied -> status));
    }

    /**
     * Makes the members copy the current version. The result says which members have the version, and which are
     * pending.
     *
     * @param waitForAll true waits up to 2 s for all members; false waits up to 1 s, and only for the members that
     *     answered the last sync
     */
    public CompletableFuture<CatalogDelivery> deliver(PeerStatus.Depth depth, boolean waitForAll) {
        Cluster cluster = catalog.cluster();
        Set<String> groups = otherMembers();
        groups.removeIf(group -> (!waitForAll || !cluster.memberMatches(group, Member::active))
                && last(group).failure() != null);
        Map<String, PeerStatus> answers = new ConcurrentHashMap<>();
        CompletableFuture<?> here = node.reach(depth)
                .thenAccept(lagging -> answers.put(membershipState.group(), copier.ownStatus(lagging)));
        return CatalogFailure.succeedsWithin(
                        waitForAll ? DELIVERY_MILLIS : SHORT_DELIVERY_MILLIS,
                        CompletableFuture.allOf(here, syncAll(groups, depth, answers)))
                .thenApply(done -> {
                    SortedSet<String> reached = new TreeSet<>(
                            depth == PeerStatus.Depth.EVERY_NODE ? Set.of() : Set.of(membershipState.group()));
                    SortedSet<String> pending = cluster.active();
                    // A drained member is awaited only while it is registered.
                    pending.addAll(
                            otherMembers().stream().filter(this::isRegistered).toList());
                    answers.forEach((group, status) -> {
                        PeerStatus.Head head = status.headOf(cluster.id());
                        if (head != null
                                && status.fromLeader()
                                && !cluster.version().after(head.version())
                                && !copier.forked().contains(group)) {
                            reached.add(group);
                            status.lagging().forEach(id -> pending.add(group + "/" + id));
                        }
                    });
                    pending.removeAll(reached);
                    return new CatalogDelivery(reached, pending);
                });
    }

    /** The sync state of one other broker group. At most one sync with that broker group is in flight. */
    private final class Peer {

        private final String name;
        private final CoalescedCall syncs = new CoalescedCall(this::run);
        private final AtomicReference<PeerStatus.Depth> wanted = new AtomicReference<>(PeerStatus.Depth.COPY);
        private volatile Result result = Result.UNKNOWN;
        private volatile @Nullable String hint;
        private volatile long lastAnswerNanos = Environment.current().nanoTime();

        Peer(String name) {
            this.name = name;
        }

        /**
         * Completes with the result of a sync that began after this call. Concurrent callers share one sync. Never
         * fails.
         */
        CompletableFuture<Result> sync(PeerStatus.Depth depth) {
            wanted.accumulateAndGet(depth, BinaryOperator.maxBy(Comparator.naturalOrder()));
            return syncs.await().handle((done, failure) -> result);
        }

        private CompletableFuture<Void> run() {
            PeerStatus.Depth depth = wanted.getAndSet(PeerStatus.Depth.COPY);
            PeerStatus known = result.leader();
            return (known == null
                            ? findLeader(depth)
                            : call(known.address(), depth)
                                    .thenCompose(first -> first.leader() != null
                                            ? CompletableFuture.completedFuture(first)
                                            : findLeader(depth)))
                    .thenCompose(found -> found.status() == null
                            ? CompletableFuture.completedFuture(found)
                            : copier.copyIfAhead(found.status())
                                    .handle((copied, failure) -> failure == null
                                            ? found
                                            : new Result(
                                                    null,
                                                    PeerLink.Unreached.Kind.SILENT,
                                                    CatalogFailure.reasonOf(failure))))
                    .thenAccept(found -> {
                        lastAnswerNanos =
                                found.leader() != null ? Environment.current().nanoTime() : lastAnswerNanos;
                        result = found;
                    });
        }

        Set<String> addresses() {
            Set<String> addresses = new TreeSet<>();
            Member member = catalog.hasOwner() ? catalog.cluster().members().get(name) : null;
            addresses.addAll(member == null ? List.of() : member.addresses());
            Stream.of(hint, registered.map(found -> found.get(name)).orElse(null))
                    .filter(Objects::nonNull)
                    .forEach(addresses::add);
            return addresses;
        }

        /**
         * Asks every known node at once. If no leader answers, asks the further addresses that a follower or a
         * NameServer has named.
         */
        private CompletableFuture<Result> findLeader(PeerStatus.Depth depth) {
            Set<String> asked = addresses();
            CompletableFuture<?> lookedUp = lookups.await();
            return askNodes(asked, depth)
                    .thenCompose(found -> found.leader() != null
                            ? CompletableFuture.completedFuture(found)
                            : lookedUp.thenCompose(done -> {
                                Set<String> others = addresses();
                                Optional.ofNullable(found.status())
                                        .map(PeerStatus::leader)
                                        .ifPresent(others::add);
                                others.removeAll(asked);
                                return askNodes(others, depth).thenApply(later -> moreUseful(found, later));
                            }));
        }

        /**
         * Asks these nodes at once. Completes with the first leader's answer, or else with the most useful result of
         * all.
         */
        private CompletableFuture<Result> askNodes(Set<String> addresses, PeerStatus.Depth depth) {
            CompletableFuture<Result> leader = new CompletableFuture<>();
            CompletableFuture<Result> all = CompletableFuture.completedFuture(
                    new Result(null, PeerLink.Unreached.Kind.SILENT, "broker group " + name + " does not answer"));
            for (String address : addresses) {
                all = all.thenCombine(
                        call(address, depth).whenComplete((found, failure) -> {
                            if (found != null && found.leader() != null) {
                                leader.complete(found);
                            }
                        }),
                        this::moreUseful);
            }
            var unused = all.thenAccept(leader::complete);
            return leader;
        }

        /**
         * Prefers a leader's answer, then the follower with the newer copy, then any answer, then a failure that is
         * more specific than silence.
         */
        private Result moreUseful(Result first, Result second) {
            PeerStatus one = first.status();
            PeerStatus other = second.status();
            if (one == null || other == null) {
                boolean secondSaysNothing = other == null && second.failure() == PeerLink.Unreached.Kind.SILENT;
                return one != null || secondSaysNothing ? first : second;
            }
            PeerStatus.Head head = one.head();
            PeerStatus.Head otherHead = other.head();
            boolean secondIsNewer =
                    otherHead != null && (head == null || otherHead.version().after(head.version()));
            return one.fromLeader() || (!other.fromLeader() && !secondIsNewer) ? first : second;
        }

        private CompletableFuture<Result> call(String address, PeerStatus.Depth depth) {
            return link.call(name, address, new PeerStatus.Sync(copier.ownStatus(List.of()), 0, depth), SYNC_TIMEOUT)
                    .handle((status, failure) -> failure == null
                            ? new Result(status, null, "")
                            : new Result(null, PeerLink.Unreached.kindOf(failure), CatalogFailure.reasonOf(failure)));
        }
    }
}
