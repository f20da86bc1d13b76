package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogCopy;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.service.catalog.copy.Inventory;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.setting.AgreedSettings;
import io.triadmq.broker.service.catalog.setting.SharedSettings;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.StoreId;
import io.triadmq.broker.store.catalog.Version;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which cluster this broker group belongs to.
 *
 * <p>A cluster is a set of broker groups that share one catalog: the metadata of topics, consumer groups and users. The
 * owner is the broker group that decides the catalog's changes. A cluster is <i>unused</i> until its first change.
 * The data of an older release gets its first catalog from the {@link Importer}.
 *
 * <p>A new broker group joins a cluster in these steps, so broker groups can start in any order:
 *
 * <ol>
 *   <li>The broker group founds a cluster of its own, and is that cluster's owner ({@link #createFirstCatalog}).
 *   <li>While that cluster is unused, each round syncs with the other broker groups that the NameServers list under the
 *       same cluster name, and picks the preferred cluster ({@link #joinPreferredCluster}).
 *   <li>The broker group replaces its catalog by a copy of the preferred cluster's catalog, and stores a {@code
 *       Joining} record ({@link CatalogCopier#join}).
 *   <li>The broker group's next report asks that cluster's owner for admission. The owner adds the member and its store
 *       id ({@code MemberDecisions.applyReport}).
 *   <li>The broker group copies that change. Its store is now confirmed, and it accepts keyed sends.
 * </ol>
 *
 * <p>In a new cluster, the owner is thus the first running broker group by name.
 *
 * <p>A broker group whose cluster is used never joins another cluster by itself. So one that already has data, because
 * it is a restored copy, comes from another cluster or was forgotten, is a <i>guest</i>: it changes nothing in the
 * cluster, and no sharding key is assigned to it. A super user adds a guest with {@code triad broker add}
 * ({@link #answer}). Each topic of the guest whose name is free becomes the cluster's, with its messages. A topic whose
 * name the cluster uses or has deleted goes to the trash, from where {@code triad topic undelete --as} brings it back.
 * The guest drops its users, rules and records of deletions. The command refuses while the guest's own cluster has
 * other members.
 *
 * <p>A store that was renamed, or restored under other NameServers, becomes a separate cluster ({@link
 * #reconcileIdentity}). The leader founds, renames or moves a cluster only if the broker group's nodes agree on the
 * settings, so one node with a wrong file changes nothing.
 *
 * <p>Runs on the leader. The methods block unless they return a future.
 */
public final class ClusterJoiner {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoiner.class);

    /** What the joiner needs from the rest of the node. */
    public interface Node {

        /** The NameServer addresses in this node's configuration. */
        List<String> nameServers();

        /** Whether a NameServer has accepted this node's last registration. */
        boolean isRegistered();

        /** This broker group's current state, addresses and store id. */
        Member member();

        long logEnd();

        /**
         * Builds the catalog of a cluster whose only member is this broker group, from the broker group's own topics
         * and users.
         */
        CatalogCopy alone(boolean used);

        AgreedSettings agreed();

        /**
         * The cluster name that an operator has declared as the former name; empty unless the operator renames the
         * cluster.
         */
        String previousClusterName();
    }

    private final TopicTable topics;
    private final ClusterIdentity clusterIdentity;
    private final Supplier<StoreId> storeId;
    private final Catalog catalog;
    private final MembershipState membershipState;
    private final CatalogWriter writer;
    private final CatalogCopier copier;
    private final MemberClient memberClient;
    private final PeerLookup lookup;
    private final Node node;
    private final Importer importer;

    public ClusterJoiner(
            TopicTable topics,
            Catalog catalog,
            ClusterIdentity clusterIdentity,
            Supplier<StoreId> storeId,
            MembershipState membershipState,
            CatalogWriter writer,
            CatalogCopier copier,
            MemberClient memberClient,
            PeerLookup lookup,
            Node node,
            Importer importer) {
        this.topics = topics;
        this.clusterIdentity = clusterIdentity;
        this.storeId = storeId;
        this.catalog = catalog;
        this.membershipState = membershipState;
        this.writer = writer;
        this.copier = copier;
        this.memberClient = memberClient;
        this.lookup = lookup;
        this.node = node;
        this.importer = importer;
    }

    /**
     * Gives this broker group its first catalog with an owner. An empty broker group founds a cluster. A broker group
     * with data from an older release imports it, together with the other broker groups.
     */
    void createFirstCatalog() {
        if (!isNameAgreed()) {
            return;
        }
        if (!importer.isPending()) {
            foundCluster(/* used= */ false);
            return;
        }
        Optional<Set<String>> registered = CatalogFailure.await(memberClient.registered());
        SortedMap<String, PeerStatus> answers =
                CatalogFailure.await(memberClient.syncAll(registered.orElse(Set.of()), PeerStatus.Depth.COPY));
        Optional<PeerStatus> used = answers.values().stream()
                .filter(status -> status.head() != null && status.head().used())
                .findFirst();
        if (catalog.hasOwner()) {
            return;
        }
        if (used.isPresent() && !importer.hasData()) {
            CatalogFailure.await(copier.join(used.get()));
        } else {
            importer.advance(answers, node.nameServers().isEmpty() ? Optional.of(Set.of()) : registered);
        }
    }

    /** Founds a cluster whose owner and only member is this broker group. */
    private void foundCluster(boolean used) {
        CatalogCopy copy = node.alone(used);
        Version before = membershipState.version();
        CatalogFailure.await(writer.found(copy, draft -> {
            if (!membershipState.version().equals(before)) {
                throw CatalogFailure.retryable("the catalog has changed");
            }
            draft.removeAll(
                    draft.startingWith(LocalRecord.PREFIX).filter(record -> !(record instanceof LocalRecord.Hold)));
            addInitialLocalRecords(draft);
            if (before.equals(Version.NONE)) {
                return;
            }
            markRestored(draft);
        }));
        LOG.info("event=cluster-founded id={}", copy.cluster().id());
    }

    /**
     * Adds the local records that come with a first catalog: the store's name and NameServers, and the sync checkpoint.
     */
    public void addInitialLocalRecords(Draft draft) {
        draft.put(new LocalRecord.Home(
                membershipState.group(),
                storeId.get(),
                node.nameServers(),
                storeId.get().founded()));
        if (draft.local(LocalRecord.Contact.class) == null) {
            draft.put(new LocalRecord.Contact(
                    importer.isPending() ? 0 : node.logEnd(), /* returnedAt= */ -1, StoreId.NONE));
        }
    }

    /** Whether the broker group's nodes have agreed on the cluster name in this leader's settings. */
    private boolean isNameAgreed() {
        return node.agreed().confirms(SharedSettings.CLUSTER_NAME, membershipState.clusterName());
    }

    /**
     * Whether the broker group's nodes have compared their settings, and agree on at least one of this leader's
     * NameServers.
     */
    private boolean areNameServersAgreed() {
        String agreed = node.agreed().current().getOrDefault(SharedSettings.NAME_SERVERS, "");
        return node.agreed().isCompared()
                && (agreed.isEmpty() || !Collections.disjoint(List.of(agreed.split(";", -1)), node.nameServers()));
    }

    /**
     * Compares the stored identity with this node's settings, and updates the catalog after a restore, a rename or a
     * change of NameServers.
     *
     * @return false while this store must not act as a member, so the round ends here
     */
    boolean reconcileIdentity() {
        boolean groupRenamed = !clusterIdentity.home().group().equals(membershipState.group());
        if (groupRenamed
                || !clusterIdentity.clusterId().equals(catalog.cluster().id())) {
            // Only a restore or an operator's declared rename changes the cluster. A mere edit of the name may be a
            // mistake.
            boolean intended = clusterIdentity.isUnregisteredRestore()
                    || catalog.cluster().name().equals(node.previousClusterName());
            if (!intended || !isNameAgreed() || !areNameServersAgreed()) {
                return false;
            }
            if (!groupRenamed) {
                writeLocal(this::fork);
                // Wait for the next round: the NameServers have accepted only a registration with the old cluster id.
                return false;
            }
            foundCluster(/* used= */ true);
        }
        String formerClusterId = copier.takeFormerClusterId();
        if (formerClusterId != null && hasLeftByRenames(formerClusterId)) {
            writeLocal(draft -> rejoinCluster(formerClusterId, draft));
            return false;
        }
        if ((node.isRegistered() || node.nameServers().isEmpty())
                && (clusterIdentity.usesRecordedNameServers() || areNameServersAgreed())) {
            recordHome();
        }
        return !clusterIdentity.isUnregisteredRestore();
    }

    /**
     * Gives the catalog the cluster id that the settings lead to. The original cluster's members no longer sync with
     * this store.
     */
    private void fork(Draft draft) {
        String id = clusterIdentity.clusterId();
        LOG.info("event=cluster-forked id={}: this store now belongs to another cluster than its original", id);
        draft.put(draft.cluster().forkedAs(id, membershipState.clusterName()));
        draft.remove(LocalRecord.keyOf(LocalRecord.Promise.class));
        draft.put(new LocalRecord.Contact(0, /* returnedAt= */ -1, storeId.get()));
        if (clusterIdentity.isUnregisteredRestore()) {
            markRestored(draft);
        } else {
            draft.put(new LocalRecord.Home(
                    membershipState.group(),
                    storeId.get(),
                    clusterIdentity.home().nameServers(),
                    0));
        }
    }

    /**
     * Marks this store as a restored copy, and records the NameServers that it was restored for. The original's
     * NameServers are never recorded, so the copy stays out of their routes.
     */
    private void markRestored(Draft draft) {
        List<String> nameServers = clusterIdentity.usesRecordedNameServers() ? List.of() : node.nameServers();
        draft.put(new LocalRecord.Home(membershipState.group(), storeId.get(), nameServers, 0));
        draft.put(new LocalRecord.Copied());
    }

    /** Records the name, store id and NameServers with which this broker group has registered. */
    private void recordHome() {
        long since = clusterIdentity.usesRecordedNameServers()
                        && clusterIdentity.home().since() > 0
                ? clusterIdentity.home().since()
                : Environment.current().currentTimeMillis();
        List<String> nameServers =
                clusterIdentity.isRestoredCopy() ? clusterIdentity.home().nameServers() : node.nameServers();
        LocalRecord.Home now = new LocalRecord.Home(membershipState.group(), storeId.get(), nameServers, since);
        if (!now.equals(clusterIdentity.home())
                && (!clusterIdentity.isRestoredCopy() || clusterIdentity.usesRecordedNameServers())) {
            writeLocal(draft -> draft.put(now));
        }
    }

    /**
     * Whether this store's cluster id derives from {@code formerClusterId} by renames alone, which proves that the
     * store was a member of that cluster. Each leader creates a reply topic for its cluster's name, so the reply topics
     * reveal the names to try.
     */
    private boolean hasLeftByRenames(String formerClusterId) {
        Set<String> names = new TreeSet<>(List.of(membershipState.clusterName(), node.previousClusterName()));
        names.remove("");
        topics.all().stream()
                .map(TopicSettings::name)
                .filter(topic -> topic.endsWith(SystemTopic.REPLY_SUFFIX))
                .forEach(topic -> names.add(topic.substring(0, topic.length() - SystemTopic.REPLY_SUFFIX.length())));
        return !clusterIdentity.isRestoredCopy()
                && !formerClusterId.equals(catalog.cluster().id())
                && ClusterIds.descendsByRenames(
                        catalog.cluster().id(), formerClusterId, membershipState.clusterName(), names);
    }

    /**
     * Takes the former cluster id again. A rename keeps the catalog's history, so the members copy from each other as
     * after an outage.
     */
    private void rejoinCluster(String id, Draft draft) {
        LOG.info("event=cluster-rejoined id={}: this store had left its cluster by a change of brokerClusterName", id);
        draft.put(draft.cluster().forkedAs(id, membershipState.clusterName()));
        draft.remove(LocalRecord.keyOf(LocalRecord.Copied.class));
        draft.put(new LocalRecord.Contact(0, /* returnedAt= */ -1, StoreId.NONE));
        addInitialLocalRecords(draft);
    }

    /** Promotes a restored copy, so that it may register at any NameServer. */
    public CompletableFuture<?> promote() {
        if (!catalog.hasOwner() || !clusterIdentity.isRestoredCopy()) {
            throw RefusedException.invalid(
                    "broker group " + membershipState.group() + " is no restored copy, or was promoted already");
        }
        if (clusterIdentity.isUnregisteredRestore()) {
            throw CatalogFailure.retryable("broker group " + membershipState.group() + " has just started; try again");
        }
        return writer.writeLocal(draft -> draft.remove(LocalRecord.keyOf(LocalRecord.Copied.class)));
    }

    /**
     * Searches the registered broker groups for a cluster that ranks before this one, and joins the best. Called only
     * while this cluster is unused.
     *
     * <p>All broker groups rank clusters alike: a used cluster comes first, then the cluster whose first member's name
     * sorts first, then the older cluster. If the NameServers remember a broker group that is down, this cluster must
     * stay unused, because that broker group may hold the real catalog.
     *
     * @return why this cluster must not make its first change now; null if it may
     */
    @Nullable
    String joinPreferredCluster() {
        Optional<Set<String>> registered = CatalogFailure.await(memberClient.registered());
        if (registered.isEmpty()) { // no NameServer lists this node, so the other broker groups are unknown
            return node.isRegistered() && lookup.isInconclusive()
                    ? "the NameServers have just started, or are slow to answer; try again"
                    : null;
        }
        Set<String> others = registered.get();
        SortedMap<String, PeerStatus> answers =
                CatalogFailure.await(memberClient.syncAll(others, PeerStatus.Depth.COPY));
        if (catalog.cluster().used()) {
            return null;
        }
        Comparator<PeerStatus.Head> bestFirst = Comparator.comparing((PeerStatus.Head head) -> !head.used())
                .thenComparing(head -> head.members().stream().findFirst().orElse(""))
                .thenComparingLong(PeerStatus.Head::founded)
                .thenComparing(PeerStatus.Head::clusterId);
        Optional<PeerStatus> best = answers.values().stream()
                .filter(status -> status.head() != null && status.head().whole())
                .min(Comparator.comparing(status -> Objects.requireNonNull(status.head()), bestFirst))
                .filter(status -> bestFirst.compare(
                                Objects.requireNonNull(status.head()),
                                Objects.requireNonNull(
                                        copier.ownStatus(List.of()).head()))
                        < 0);
        if (best.isPresent()) {
            CatalogFailure.await(copier.join(best.get()));
            return null;
        }
        Set<String> withoutOwnedCatalog = new TreeSet<>(others);
        withoutOwnedCatalog.removeIf(group -> answers.containsKey(group)
                && Objects.requireNonNull(answers.get(group)).head() != null);
        for (String group : withoutOwnedCatalog) {
            if (memberClient.last(group).failure() == PeerLink.Unreached.Kind.FOREIGN) {
                return "this broker group is new, and cannot join the cluster of " + group
                        + "; give all broker groups the same"
                        + " innerClientAuthenticationCredentials, authenticationEnabled and authorizationEnabled";
            }
            if (memberClient.last(group).leader() != null) {
                return "broker group " + group
                        + " is still starting, or is importing the data of an older release; try again, or see triad status";
            }
        }
        Set<String> missing = new TreeSet<>(CatalogFailure.await(lookup.expected()));
        missing.removeAll(others);
        missing.remove(membershipState.group());
        missing.addAll(withoutOwnedCatalog);
        return missing.isEmpty()
                ? null
                : "this broker group is new, and joins the cluster of " + String.join(", ", missing)
                        + "; start that one, or run triad broker forget if it is gone for good";
    }

    /**
     * Handles the owner's invitation after {@code triad broker add}. The {@code Joining} record lets this guest replace
     * its catalog by the inviting cluster's catalog, once that catalog lists the guest. The result lists the guest's
     * topics and consumer groups.
     */
    public CompletableFuture<Inventory> answer(PeerCall.Invite call, Supplier<Inventory> inventory) {
        if (!catalog.hasOwner()) {
            throw RefusedException.invalid(membershipState.group() + " has no catalog yet; see triad status");
        }
        Set<String> others = catalog.cluster().active();
        if (!call.wasMember() && others.remove(membershipState.group()) && !others.isEmpty()) {
            throw RefusedException.invalid(membershipState.group() + " forms a cluster with "
                    + String.join(", ", others) + "; drain or forget those first");
        }
        return writer.writeLocal(draft -> {
                    draft.put(new LocalRecord.Joining(call.clusterId()));
                    draft.remove(LocalRecord.keyOf(LocalRecord.Copied.class));
                })
                .thenApply(noted -> inventory.get());
    }

    private void writeLocal(Consumer<Draft> change) {
        CatalogFailure.await(writer.writeLocal(change));
    }
}
