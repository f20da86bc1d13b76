package io.triadmq.ops.backup;

import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.Manifest;
import io.triadmq.broker.archive.Progress;
import io.triadmq.broker.cluster.messaging.nameserver.NameServerDiscovery;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NameConflict;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.identity.IdentityRule;
import io.triadmq.protocol.identity.IdentityRule.Name;
import io.triadmq.protocol.identity.IdentityRule.Original;
import io.triadmq.protocol.transport.RpcClient;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Chooses the group id of a restored broker group. It checks whether the original, the broker group that was backed up,
 * still runs. {@link IdentityRule} then decides whether the restore creates a successor of the original, creates a
 * copy, or is refused.
 *
 * <p>Blocks. Use an instance for one restore only.
 *
 * <p>Each restore or recovery begins a new "generation" of a broker group. A successor is a newer generation, which
 * displaces the original's nodes. A copy instead yields the name to the original. All generations share one "origin",
 * the creation time of the first.
 *
 * <p>The search asks the configured NameServers whether the broker name is in use, and contacts the original nodes at
 * the addresses in the backup.
 *
 * <ul>
 *   <li>The restore is refused if a broker group with data has the name, unless that is another node of the same
 *       restore. It is also refused if the original runs and no NameServer answers.
 *   <li>If the original runs and the name is free, the result is a copy.
 *   <li>If the original does not answer, the result is a new generation, which needs {@code --replace} to take the name
 *       from an original that serves at the NameServers.
 * </ul>
 *
 * <p>The NameServers refuse a new generation while an original node that started earlier is still running. The restored
 * node then serves no clients until it restarts.
 *
 * <p>With {@code --rename}, or under other NameServers without {@code --replace}, the result forms a cluster of its
 * own, and is a guest at the original's NameServers. A copy that was renamed, or restored while its original ran,
 * serves only at the NameServers of its first start, and only if those are not its original's. It stays out of the
 * routes of any other NameServer, also while the original is down, and {@code triad status} fails there. {@code triad
 * broker promote} lifts that. A restore under the original's name that did not find the original needs no promotion.
 *
 * <p>The group id has a hash of the restore point, {@code brokerName} and {@code dLegerPeers}. Nodes with different
 * group ids refuse each other, so neither an old node nor a node from another restore point can join.
 */
final class OriginalSearch {
    /** The retries must outlast the 3 s for which a starting NameServer is not ready. */
    private static final int RETRIES = 16;

    private static final long RETRY_MILLIS = 250;

    private final RpcClient rpc;
    private final Manifest manifest;
    private final BrokerConfig config;
    private final Set<String> registered = new TreeSet<>();
    private boolean nameServerAnswered;

    /** The newest generation that the backup or a NameServer knows. Its time may be later than the restored group's clock. */
    private long predecessor;

    OriginalSearch(RpcClient rpc, Manifest manifest, BrokerConfig config) {
        this.rpc = rpc;
        this.manifest = manifest;
        this.config = config;
        predecessor = new GroupIdentity(manifest.groupId(), manifest.founded(), 0, false).generation();
    }

    /**
     * The id of the restored broker group.
     *
     * @param hash of the restore point, the name and the members
     * @param replace whether the operator says that the original has stopped for good
     * @throws BackupException a running broker group has the name
     */
    String groupId(String hash, boolean replace, Progress progress) throws InterruptedException {
        String name = config.identity().group();
        LongFunction<String> successor = known ->
                GroupIdentity.successorId(replace ? GroupIdentity.replacing(hash) : hash, manifest.origin(), known);
        String copy = GroupIdentity.copyId(hash, manifest.origin());
        boolean renamed = !name.equals(manifest.group());
        askNameServers();
        Map<String, NodeStatus> nodes = new NodeProbe(rpc, RemoteCluster.PATIENCE)
                .statuses(Stream.concat(
                                registered.stream(),
                                manifest.addresses().stream().filter(address -> !renamed))
                        .distinct()
                        .toList());
        if (!nodes.keySet().containsAll(registered)) {
            // A node that has just stopped is listed for a moment longer.
            Environment.current().sleep(RETRY_MILLIS);
            askNameServers();
        }
        Set<String> originals = new TreeSet<>();
        for (Map.Entry<String, NodeStatus> node : nodes.entrySet()) {
            NodeStatus status = node.getValue();
            String id = String.valueOf(status.groupId());
            // Empty nodes, nodes of other broker groups and removed nodes do not occupy the name.
            if (status.lastIndex() == 0
                    || !status.group().equals(name)
                    || status.role().equals("REMOVED")) {
                registered.remove(node.getKey());
            } else if (config.identity().replicated()
                    && (id.equals(successor.apply(GroupIdentity.predecessorOf(id))) || id.equals(copy))) {
                return id; // another node of this restore has started already
            } else if (isOriginal(status)) {
                originals.add(node.getKey());
            }
        }
        Original silent = manifest.addresses().isEmpty() && !replace ? Original.UNKNOWN : Original.SILENT;
        Name free = nameServerAnswered ? Name.FREE : Name.UNKNOWN;
        return switch (IdentityRule.restore(
                originals.isEmpty() ? silent : Original.RUNS, registered.isEmpty() ? free : Name.TAKEN)) {
            case REFUSED ->
                throw new BackupException(
                        "broker group " + name + " still runs at "
                                + String.join(", ", registered.isEmpty() ? originals : registered)
                                + "; stop all its nodes first. For a rehearsal, use --rename, or separate NameServers that run. Nothing was written");
            case SUCCESSOR -> renamed ? copy : successor.apply(predecessor);
            case COPY -> {
                if (!renamed) {
                    progress.warn(
                            (originals.isEmpty()
                                            ? "the backup has no addresses at which to look for " + name
                                            : name + " runs at " + String.join(", ", originals))
                                    + ", so this store is a copy, which yields the name to it; to replace it, stop it, empty this store and restore with --replace");
                }
                yield copy;
            }
        };
    }

    /**
     * Whether the node belongs to any generation of the original. A node of an older release reports only its group id.
     */
    private boolean isOriginal(NodeStatus node) {
        GroupIdentity identity = node.identity();
        if (identity != null && identity.founded() != 0) {
            return identity.origin() == manifest.origin();
        }
        return node.groupId() == null || manifest.groupId().equals(node.groupId());
    }

    private void askNameServers() throws InterruptedException {
        registered.clear();
        for (String nameServer : NameServerDiscovery.lookUpOnce(config.discovery(), config.nameServers())) {
            ask(nameServer);
        }
    }

    private void ask(String nameServer) throws InterruptedException {
        for (int i = 0; i < RETRIES; i++) {
            Command answer = Environment.current()
                    .join(rpc.invoke(
                                    nameServer,
                                    Command.request(RequestCode.GET_BROKER_CLUSTER_INFO)
                                            .with(
                                                    "brokerName",
                                                    config.identity().group())
                                            .with(NameConflict.ORIGIN, manifest.origin()),
                                    RemoteCluster.PATIENCE)
                            .exceptionally(silent -> null));
            if (answer != null && answer.code() == ResponseCode.SUCCESS) {
                nameServerAnswered = true;
                predecessor = Math.max(predecessor, answer.fields().longOr(NameConflict.NEWEST_GENERATION, 0));
                BrokerData group = BodyCodec.decode(answer.body(), ClusterInfo.class)
                        .brokerAddrTable()
                        .get(config.identity().group());
                registered.addAll(
                        group == null ? List.of() : group.brokerAddrs().values());
            }
            if (answer == null || answer.code() != ResponseCode.SYSTEM_ERROR) {
                return;
            }
            Environment.current().sleep(RETRY_MILLIS);
        }
    }
}
