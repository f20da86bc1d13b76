package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.cluster.messaging.nameserver.ClaimCommands;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Cluster;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.internal.ClusterDescription;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells which cluster this store belongs to, and whether it is a restored copy. It compares the catalog's local records
 * with this node's settings, and changes nothing; {@link ClusterJoiner} acts on the result. Thread-safe; never blocks.
 *
 * <p>The store is this node's data on disk. Beside the cluster-wide metadata (the catalog), it holds a {@code Home}
 * record with the broker name and the NameServers that it last used. The comparison keeps a backup that was restored
 * for a test out of production's routes, until an operator promotes it.
 */
public final class ClusterIdentity implements ClaimCommands.Cluster {
    private final NodeIdentity identity;
    private final Catalog catalog;
    private final TermHistory terms;
    private final Supplier<List<String>> nameServers;
    private final Supplier<String> groupId;

    /** @param nameServers as configured */
    public ClusterIdentity(
            NodeIdentity identity,
            Catalog catalog,
            TermHistory terms,
            Supplier<List<String>> nameServers,
            Supplier<String> groupId) {
        this.identity = identity;
        this.catalog = catalog;
        this.terms = terms;
        this.nameServers = nameServers;
        this.groupId = groupId;
    }

    LocalRecord.Home home() {
        return Objects.requireNonNull(catalog.local(LocalRecord.Home.class));
    }

    /**
     * Whether this store was restored from a backup, and no NameServer has accepted it since. The original may still be
     * running.
     */
    boolean isUnregisteredRestore() {
        return home().store().founded() != terms.founded();
    }

    /** Whether this node's NameServers overlap with those at which the store last registered. */
    boolean usesRecordedNameServers() {
        return home().nameServers().equals(nameServers.get())
                || !Collections.disjoint(home().nameServers(), nameServers.get());
    }

    /**
     * The cluster id that this node's settings lead to. The id differs from the stored id after a rename, and after a
     * restore that does not replace the original. Stores that get the same new name, or are restored under the same new
     * NameServers, derive the same id and so stay one cluster.
     */
    String clusterId() {
        Cluster cluster = catalog.cluster();
        boolean restoredAsSeparateCluster = isUnregisteredRestore()
                && (!usesRecordedNameServers() || isRestoredCopy())
                && !GroupIdentity.replaces(groupId.get());
        if (restoredAsSeparateCluster) {
            return ClusterIds.restoredAt(cluster.id(), identity.cluster(), nameServers.get());
        }
        return cluster.name().equals(identity.cluster())
                ? cluster.id()
                : ClusterIds.renamed(cluster.id(), identity.cluster());
    }

    /**
     * The cluster id that clients are told; empty if there is none yet. A store that was restored as a separate cluster never tells
     * its original's id. A mere edit of one node's cluster name does not change the result.
     */
    public String idForClients() {
        if (!catalog.hasOwner()) {
            return "";
        }
        LocalRecord.Home home = catalog.local(LocalRecord.Home.class);
        if (home == null || !home.group().equals(identity.group())) {
            return "";
        }
        return isUnregisteredRestore() ? clusterId() : catalog.cluster().id();
    }

    public ClusterDescription describe(boolean developmentMode) {
        // Read this first: the id of an unused cluster can change, but the id of a used one stays.
        boolean used = catalog.hasOwner() && catalog.cluster().used();
        String id = idForClients();
        return new ClusterDescription(
                id, identity.cluster(), used && !id.isEmpty(), developmentMode, /* finalized= */ true);
    }

    /**
     * Whether this store is a restored copy: it was restored under another name or beside its running original, and no
     * operator has promoted or added it.
     */
    boolean isRestoredCopy() {
        return GroupIdentity.isCopyId(groupId.get())
                && (isUnregisteredRestore() || catalog.local(LocalRecord.Copied.class) != null);
    }

    /**
     * Whether this store must stay out of a NameServer's routes. A restored copy registers only at the NameServers that
     * it was restored for. Any other NameServer may serve production, and a NameServer that restarts while production
     * is down cannot tell the copy from the original.
     */
    @Override
    public boolean awaitsPromotion(String nameServer) {
        if (!catalog.hasOwner() || !isRestoredCopy()) {
            return false;
        }
        List<String> known = home().nameServers();
        return isUnregisteredRestore()
                ? usesRecordedNameServers()
                : !known.contains(nameServer) && !known.containsAll(nameServers.get());
    }

    /**
     * The cluster identity that this node sends to the NameServers with its registration; null while the catalog has no
     * owner.
     */
    @Override
    public @Nullable ClusterClaim claim() {
        if (!catalog.hasOwner()) {
            return null;
        }
        boolean renamed = !home().group().equals(identity.group());
        boolean mayStillJoin = !catalog.cluster().used() || catalog.local(LocalRecord.Joining.class) != null;
        return new ClusterClaim(
                renamed ? ClusterClaim.RENAMED : mayStillJoin ? "" : clusterId(),
                renamed || isUnregisteredRestore() || !usesRecordedNameServers() ? 0 : home().since(),
                isUnregisteredRestore() && !GroupIdentity.replaces(groupId.get()));
    }

    /**
     * Whether this store was restored into another cluster than its original's. Such a store must never replace the
     * original in the routes.
     */
    @Override
    public boolean isCopy() {
        return catalog.hasOwner()
                && (catalog.local(LocalRecord.Copied.class) != null
                        || (isUnregisteredRestore()
                                && !clusterId().equals(catalog.cluster().id())));
    }
}
