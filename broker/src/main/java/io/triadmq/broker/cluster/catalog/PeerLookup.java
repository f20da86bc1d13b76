package io.triadmq.broker.cluster.catalog;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Asks the NameServers for the other broker groups of this cluster. Thread-safe; never blocks. */
public final class PeerLookup {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final NodeIdentity identity;
    private final String clientAddress;
    private final RpcClient rpc;
    private final Supplier<List<String>> nameServers;
    private volatile boolean inconclusive;

    public PeerLookup(NodeIdentity identity, String clientAddress, RpcClient rpc, Supplier<List<String>> nameServers) {
        this.identity = identity;
        this.clientAddress = clientAddress;
        this.rpc = rpc;
        this.nameServers = nameServers;
    }

    boolean isConnected(String address) {
        return rpc.isConnected(address);
    }

    /**
     * The NameServers to which this node has a connection. A lookup must not open a connection, because a full
     * NameServer closes a connection that does not begin with a registration.
     */
    private List<String> connectedNameServers() {
        return nameServers.get().stream().filter(rpc::isConnected).toList();
    }

    /**
     * Finds the address of each other broker group's leader. A NameServer's answer counts only if it lists this node,
     * so a restored copy or a replaced store finds no peers.
     *
     * @param expected the search ends early when the answers name all these broker groups
     * @return empty if no answer counts; the future never fails
     */
    public CompletableFuture<Optional<Map<String, String>>> find(Set<String> expected) {
        Map<String, String> found = new ConcurrentHashMap<>();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<?>[] answers = connectedNameServers().stream()
                .map(address -> rpc.invoke(address, Command.request(RequestCode.GET_BROKER_CLUSTER_INFO), TIMEOUT)
                        .whenComplete((answer, failure) ->
                                inconclusive = answer == null || answer.code() == ResponseCode.SYSTEM_ERROR)
                        .thenAccept(answer -> {
                            if (answer.code() == ResponseCode.SUCCESS
                                    && add(BodyCodec.decode(answer.body(), ClusterInfo.class), found)
                                    && found.keySet().containsAll(expected)) {
                                ended.complete(true);
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(answers).whenComplete((all, failure) -> ended.complete(true));
        return ended.thenApply(done -> {
            Map<String, String> others = new HashMap<>(found);
            return others.remove(identity.group()) == null ? Optional.empty() : Optional.of(others);
        });
    }

    /** Whether the last request to a NameServer got no answer, or found the NameServer not ready. */
    boolean isInconclusive() {
        return inconclusive;
    }

    /**
     * The broker groups that the NameServers remember as holding topics of this cluster, including those that are down.
     * Fails if NameServers are connected and none of them answers.
     */
    public CompletableFuture<Set<String>> expected() {
        Set<String> found = ConcurrentHashMap.newKeySet();
        AtomicBoolean answered = new AtomicBoolean();
        Command request = Command.request(TriadCode.EXPECTED_GROUPS).with("cluster", identity.cluster());
        CompletableFuture<?>[] answers = connectedNameServers().stream()
                .map(address -> rpc.invoke(address, request.copy(), TIMEOUT).thenAccept(answer -> {
                    answered.set(true);
                    found.addAll(BodyCodec.decode(answer.body(), KVTable.class)
                            .table()
                            .keySet());
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(answers).handle((all, failure) -> {
            if (failure != null && !answered.get()) {
                throw CatalogFailure.retryable("the NameServers are slow to answer; try again");
            }
            return found;
        });
    }

    private boolean add(ClusterInfo cluster, Map<String, String> found) {
        BrokerData own = cluster.brokerAddrTable().get(identity.group());
        if (own == null || !own.brokerAddrs().containsValue(clientAddress)) {
            return false;
        }
        cluster.brokerAddrTable().forEach((name, nodes) -> {
            String leader = nodes.leaderAddress();
            if (leader != null && nodes.cluster().equals(identity.cluster())) {
                found.putIfAbsent(name, leader);
            }
        });
        return true;
    }
}
