package io.triadmq.broker.cluster.messaging.forward;

import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcException;
import io.triadmq.raftlog.Roster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls the group's leader at its inner address: the host of its Raft port, with its client port.
 *
 * <p>Callers name the leader by its address for clients, which is the only one in the log. That address
 * ({@code brokerIP1}) may be a published port or a load balancer, which other containers cannot reach. A call for any
 * address but the current leader's fails as not sent. Thread-safe; never blocks.
 *
 * <p>If the leader cannot be reached at its inner address, a follower logs a warning and tries {@code brokerIP1}. This
 * keeps a broker group working whose replication network carries only Raft. If a firewall drops those connections
 * silently, each follower waits 3 s the first time that a node leads.
 */
public final class LeaderRpcClient implements RpcClient {
    private final LiveRoster roster;
    private final Leadership leadership;
    private final RpcClient rpc;

    /** The address at which each node answered when it last led. Guarded by this. */
    private final Map<String, String> lastTargets = new HashMap<>();

    /** Null while this node leads or knows no leader. Written under the lock. */
    private volatile @Nullable LeaderRoute route;

    /**
     * Create it before the other listeners of {@code leadership}, so that they find the new leader's route.
     *
     * @param rpc used and not closed
     */
    public LeaderRpcClient(LiveRoster roster, Leadership leadership, RpcClient rpc) {
        this.roster = roster;
        this.leadership = leadership;
        this.rpc = rpc;
        leadership.addListener(view -> follow());
        follow();
    }

    private void follow() {
        LeaderRoute former;
        synchronized (this) {
            former = route;
            String target = former == null ? null : former.target();
            if (former != null && target != null) {
                lastTargets.put(former.leaderId(), target);
            }
            route = routeTo(leadership.current());
        }
        if (former != null) {
            former.abandon();
        }
    }

    private @Nullable LeaderRoute routeTo(Leadership.View view) {
        String leaderId = view.leaderId();
        String advertised = view.leaderAddress();
        if (view.leading() || leaderId == null || advertised == null) {
            return null;
        }
        String inner = roster.current()
                .member(leaderId)
                .map(Roster.Member::host)
                .map(host -> host + advertised.substring(advertised.lastIndexOf(':')))
                .orElse(advertised);
        // Where a firewall drops connections to the inner address, only the first term of each leader waits for that.
        List<String> candidates = inner.equals(advertised)
                ? List.of(inner)
                : advertised.equals(lastTargets.get(leaderId))
                        ? List.of(advertised, inner)
                        : List.of(inner, advertised);
        return new LeaderRoute(rpc, roster.identity().group(), leaderId, advertised, candidates);
    }

    /** The name that callers use for an address that the underlying client reports as disconnected. */
    public String advertisedAddress(String dialled) {
        LeaderRoute now = route;
        return now != null && dialled.equals(now.target()) ? now.advertised() : dialled;
    }

    @Override
    public CompletableFuture<Command> invoke(String address, Command request, Duration timeout) {
        return call(address, target -> rpc.invoke(target, request, timeout));
    }

    @Override
    public CompletableFuture<Void> sendOneWay(String address, Command request) {
        return call(address, target -> rpc.sendOneWay(target, request));
    }

    @Override
    public CompletableFuture<Void> connect(String address) {
        return call(address, rpc::connect);
    }

    private <T> CompletableFuture<T> call(String address, Function<String, CompletableFuture<T>> call) {
        LeaderRoute now = route;
        return now != null && now.advertised().equals(address)
                ? now.call(call)
                : CompletableFuture.failedFuture(
                        new RpcException(RpcException.Kind.NOT_SENT, "the node at " + address + " does not lead"));
    }

    @Override
    public boolean isConnected(String address) {
        String target = targetOf(address);
        return target != null && rpc.isConnected(target);
    }

    @Override
    public void disconnect(String address, String reason) {
        String target = targetOf(address);
        if (target != null) {
            rpc.disconnect(target, reason);
        }
    }

    /** The address at which this node reaches the leader with this address for clients; null until it has answered. */
    public @Nullable String targetOf(String address) {
        LeaderRoute now = route;
        return now != null && now.advertised().equals(address) ? now.target() : null;
    }

    /** Fails the calls that wait for a route. The connections belong to the underlying client. */
    @Override
    public void close() {
        LeaderRoute now = route;
        if (now != null) {
            now.abandon();
        }
    }
}
