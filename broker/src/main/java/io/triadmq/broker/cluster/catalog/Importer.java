package io.triadmq.broker.cluster.catalog;

import io.triadmq.protocol.catalog.CatalogStatus;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Builds a cluster's first catalog with an owner from the data of an older release. The catalog is the cluster-wide
 * metadata, and the owner is the broker group that decides its changes. Thread-safe.
 */
public interface Importer {

    /** Whether the catalog has no owner, and this broker group has stored something that must be imported. */
    boolean isPending();

    /** Whether this broker group has topics, users or rules. The configured first user does not count. */
    boolean hasData();

    /**
     * On the leader: takes the import's next step. Blocks.
     *
     * @param answers the statuses of the other broker groups that answer
     * @param registered the other broker groups that the NameServers list; empty if no NameServer lists this node
     */
    void advance(Map<String, PeerStatus> answers, Optional<Set<String>> registered);

    /** Why the import has made no progress for some seconds; null if it has, or if this node does not lead. */
    @Nullable
    String obstacle();

    /** The broker groups that the import needs, and the entries whose copies differ. */
    CatalogStatus status();

    /** Makes this broker group's copy of an entry, or its absence, the one that is imported. */
    CompletableFuture<?> adopt(String key);

    /** Stops waiting for a lost broker group. */
    CompletableFuture<?> forget(String group);
}
