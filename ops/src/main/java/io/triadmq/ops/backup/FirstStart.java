package io.triadmq.ops.backup;

import io.triadmq.broker.archive.ArchiveLayout;
import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.lifecycle.StoreRestore;
import io.triadmq.broker.wiring.StoppedNode;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a restore with {@code --if-new} should run. That command runs before every start of a node, but only
 * the broker group's first start needs it. A later restore would bring back an old state. Blocks, and writes nothing.
 *
 * <p>A broker group has run before if one of its nodes has seen a leader, or if its own archive (the continuous backup
 * that its leader writes) is not empty. The second test works even when no node answers.
 *
 * <p>An empty node whose broker group has run is left to the leader to refill. If no other node answers and the broker
 * group's own archive has data, the command fails until one does. If the source has no broker group of this name, the
 * broker group starts empty. An interrupted restore is repeated.
 */
public final class FirstStart {

    private FirstStart() {}

    /**
     * Why the node must start without a restore; empty if it needs the restore.
     *
     * @throws BackupException the node must not start yet, with or without a restore
     */
    public static Optional<String> reasonToSkip(BrokerConfig node, StoreUrl source)
            throws IOException, InterruptedException {
        String group = node.identity().group();
        if (StoreRestore.obstacle(node.store()) != null) {
            return Optional.of("its store has data");
        }
        if (StoreRestore.isUnfinished(node.store().logDirectory())) {
            return Optional.empty();
        }
        Optional<NodeStatus> peer = peerThatHasRun(node);
        if (peer.isPresent()) {
            return Optional.of(group + " runs at " + peer.get().address() + ", and refills this node");
        }
        requireUnusedArchive(node);
        try (ObjectStore root = source.open()) {
            Set<String> groups = ArchiveLayout.find(root).keySet();
            return groups.contains(group) || groups.contains("")
                    ? Optional.empty()
                    : Optional.of(root + " has no broker group " + group + ", so it starts empty");
        }
    }

    /** Asks the hosts of {@code dLegerPeers} at this node's client port. */
    private static Optional<NodeStatus> peerThatHasRun(BrokerConfig node) throws IOException, InterruptedException {
        List<String> addresses = node.identity().peers().stream()
                .filter(peer -> !peer.id().equals(node.identity().nodeId()))
                .map(peer -> peer.host() + ":" + node.network().listenPort())
                .toList();
        try (RpcClient rpc = new StoppedNode(node).newClient()) {
            return new NodeProbe(rpc, RemoteCluster.PATIENCE)
                    .statuses(addresses).values().stream()
                            .filter(status ->
                                    status.group().equals(node.identity().group()))
                            .filter(FirstStart::hasSeenLeader)
                            .findFirst();
        }
    }

    /** A restore clears the broker group's creation time, {@code founded}, and the first leader sets it again. */
    private static boolean hasSeenLeader(NodeStatus status) {
        GroupIdentity identity = status.identity();
        return identity != null && identity.founded() != 0;
    }

    private static void requireUnusedArchive(BrokerConfig node) throws IOException {
        ArchiveConfig archive = ArchiveConfig.of(node);
        String group = node.identity().group();
        if (archive == null) {
            throw new BackupException("--if-new needs " + ArchiveConfig.URL + ", because the new archive shows whether "
                    + group + " has run. Nothing was written");
        }
        try (ObjectStore root = archive.url().open()) {
            if (!root.list(group, "").isEmpty()) {
                throw new BackupException(group + " has already run and written to its " + ArchiveConfig.URL + " "
                        + archive.url() + ", but none of its other nodes answers. Start those first. If all stores"
                        + " are lost, restore from that archive, and set a new " + ArchiveConfig.URL
                        + ". Nothing was written");
            }
        }
    }
}
