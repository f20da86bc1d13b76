package io.triadmq.ops.cluster;

import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Waits until the broker groups of a new {@link LocalCluster} share one catalog. They found and join it a moment after their first
 * elections, and may refuse a topic until then. Thread-safe.
 */
final class FirstCatalog {

    /** A cluster also serves without a shared catalog, so the wait ends without an error after this time. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long PAUSE_MILLIS = 50;

    private final RpcClient rpc;
    private final boolean mayReadCatalog;

    /** @param signedAsAdmin whether {@code rpc} signs its requests as an administrator whom the brokers know */
    FirstCatalog(ClusterSpec spec, RpcClient rpc, boolean signedAsAdmin) {
        this.rpc = rpc;
        boolean needsLogin = spec.secure()
                || Stream.of("authenticationEnabled", "authorizationEnabled")
                        .anyMatch(key ->
                                Boolean.parseBoolean(spec.brokerProperties().get(key)));
        // The brokers would record a refused request in the audit trail.
        this.mayReadCatalog = signedAsAdmin || !needsLogin;
    }

    /** Whether no broker has a store yet. Existing stores keep their feature levels and their clusters. */
    static boolean isExpectedIn(ClusterPlan plan) {
        return plan.nodes().stream().filter(NodePlan::isBroker).noneMatch(node -> Files.exists(node.storeDirectory()));
    }

    /** @param limit what is left of the caller's timeout */
    void await(LocalCluster cluster, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + Math.min(TIMEOUT.toNanos(), limit.toNanos());
        while (System.nanoTime() - deadline < 0 && isPending(cluster)) {
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private boolean isPending(LocalCluster cluster) throws InterruptedException {
        List<NodeView> brokers =
                cluster.view().stream().filter(view -> view.plan().isBroker()).toList();
        if (brokers.stream().anyMatch(broker -> broker.pid() == 0)) {
            return false;
        }
        int level = brokers.stream()
                .map(NodeView::status)
                .filter(Objects::nonNull)
                .map(NodeStatus::knownLevel)
                .reduce(FeatureLevel.KNOWN, Math::min);
        for (NodeView broker : brokers) {
            NodeStatus status = broker.status();
            if (status == null || status.featureLevel() < level) {
                return true;
            }
            if (mayReadCatalog && broker.leads() && lacksAny(cluster.groups(), broker.plan())) {
                return true;
            }
        }
        return false;
    }

    private boolean lacksAny(List<String> groups, NodePlan leader) throws InterruptedException {
        Command request = Command.request(ClusterCode.CATALOG_STATUS);
        Command answer = Answer.await(Answer.to(rpc, leader.controlAddress(), request, RemoteCluster.PATIENCE))
                .value();
        if (answer == null) {
            return true;
        }
        if (answer.code() != ResponseCode.SUCCESS) {
            return answer.code() != ResponseCode.NO_PERMISSION;
        }
        CatalogStatus catalog = BodyCodec.decode(answer.body(), CatalogStatus.class);
        return catalog.ownership() == null || !catalog.members().containsAll(groups);
    }
}
