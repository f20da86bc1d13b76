package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogCopy;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.store.catalog.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes one node's copy of the catalog. Both sides of a {@link Sync} send their status, and the side that is behind
 * then sends a {@link Fetch}. The names of the calls and of all record components are part of the wire format.
 *
 * <p>The catalog is the cluster-wide metadata, such as topics, consumer groups and users. One broker group, the owner,
 * decides its changes. In a takeover, a candidate replaces the owner after the others have promised to accept no
 * version of a lower epoch.
 *
 * @param group the node's broker group
 * @param address the node's client address
 * @param leader the address of the broker group's leader; null if the node knows none
 * @param level the broker group's feature level, the version of the formats that it may write to its log
 * @param head null while the catalog has no owner
 * @param lagging the followers that have not confirmed this version; empty unless the caller asked for {@link
 *     Depth#EVERY_NODE}
 */
public record PeerStatus(
        String group,
        String address,
        @Nullable String leader,
        int level,
        @Nullable Head head,

        List<String> lagging) {

    /**
     * The cluster and the newest version in a node's copy.
     *
     * @param founded when the cluster was created
     * @param used whether the catalog has had its first change. A new broker group may start a cluster of its own, and
     *     abandons that cluster for another one only while this is false
     * @param members the cluster's broker groups, sorted by name, except those that an operator has declared lost
     * @param promised the highest epoch that the broker group has promised to a takeover; 0 if none
     * @param candidate the broker group that asked for that promise
     * @param whole false while the copy holds only a part of a transfer
     * @param verified whether the copy is known to have every revocation of a password or a right
     * @param unreported whether the broker group knows subscriptions that its copy lacks
     */
    public record Head(
            String clusterId,
            long founded,
            boolean used,
            List<String> members,
            Version version,
            long promised,
            String candidate,
            boolean whole,
            boolean verified,
            boolean unreported) {}

    public boolean fromLeader() {
        return address.equals(leader);
    }

    /** Returns the head if the node has a copy of this cluster's catalog; otherwise null. */
    public @Nullable Head headOf(String clusterId) {
        return head != null && head.clusterId().equals(clusterId) ? head : null;
    }

    /**
     * Exchanges statuses. A leader that receives the call first copies from the caller if the caller is ahead. A
     * follower only returns its status.
     *
     * @param claim in a takeover, the epoch that the receiver is to promise; otherwise 0
     */
    record Sync(PeerStatus from, long claim, Depth depth) implements PeerCall<PeerStatus> {

        @Override
        public Class<PeerStatus> answerType() {
            return PeerStatus.class;
        }
    }

    /**
     * How much work the receiver of a {@link Sync} does before it answers. Each depth includes the work of the earlier
     * depths.
     */
    public enum Depth {
        /** The receiver only copies the caller's changes. */
        COPY,
        /** The receiver also proves that it still leads, and scans for new subscriptions. */
        CURRENT,
        /**
         * The receiver also registers its topics with the NameServers. Before that, it records the barriers of topics
         * whose queues have changed: the queue ends that orderly consumers must reach first.
         */
        ROUTED,
        /** The receiver also waits until its followers have applied the copy. */
        EVERY_NODE
    }

    /**
     * Asks for the changes after a version.
     *
     * @param group the calling broker group
     * @param since the caller's version; {@link Version#NONE} asks for the whole catalog
     * @param promised the highest epoch that the caller has promised
     */
    record Fetch(String group, Version since, long promised) implements PeerCall<CatalogCopy> {

        @Override
        public Class<CatalogCopy> answerType() {
            return CatalogCopy.class;
        }
    }
}
