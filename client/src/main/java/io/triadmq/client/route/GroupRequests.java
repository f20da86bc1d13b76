package io.triadmq.client.route;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests to broker groups and tracks which nodes answer. Thread-safe, never blocks. */
public final class GroupRequests {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRequests.class);

    private final RpcClient rpc;
    private final RouteCache routes;
    private final ScheduledExecutorService timer;
    private final Map<BrokerGroup, RetryGate> gates = new ConcurrentHashMap<>();
    private volatile boolean closesSilent;

    GroupRequests(RpcClient rpc, RouteCache routes, ScheduledExecutorService timer) {
        this.rpc = rpc;
        this.routes = routes;
        this.timer = timer;
        routes.addListener(new RouteListener() {
            @Override
            public void leaderChanged(BrokerGroup group) {
                gateOf(group).releaseAll();
            }
        });
    }

    RetryGate gateOf(BrokerGroup group) {
        RetryGate gate = gates.get(group);
        return gate == null ? gates.computeIfAbsent(group, this::newGate) : gate;
    }

    private RetryGate newGate(BrokerGroup group) {
        RetryGate gate = new RetryGate(timer, ClientRuntime::monotonicMillis);
        group.onLeaderRouted(gate::probeNow); // The same node may have returned as the leader.
        return gate;
    }

    /**
     * Runs the retry of a failed request on the timer, after the pause. In an outage, the retries to a broker group take
     * turns until one of them is served. A closed client drops the retry.
     */
    public void retry(BrokerGroup group, int requestCode, long pauseMillis, Runnable attempt) {
        try {
            gateOf(group).retry(requestCode, pauseMillis, attempt);
        } catch (RejectedExecutionException e) {
            LOG.trace("a retry to {} is dropped, because the client is closed", group);
        }
    }

    /**
     * Whether the retries of this request code take turns. The other retries then wait for a response, so a request must
     * not be a long poll.
     */
    public boolean isPaced(BrokerGroup group, int requestCode) {
        return gateOf(group).paces(requestCode);
    }

    /**
     * From now on, closes the connection to a node that does not answer in time. If that node resumes, it sees from this
     * that its pending requests from this client are stale, and drops them.
     */
    public void closeSilentConnections() {
        closesSilent = true;
    }

    public RouteCache routes() {
        return routes;
    }

    /**
     * Sends to the leader, or to a node that forwards to it.
     *
     * @param done gets the response with any code, or the failure; it runs on an event loop or on this thread, and must not
     *     block
     * @return the address used; null if no member is known, in which case {@code done} was called
     */
    public @Nullable String toLeader(
            BrokerGroup group,
            Command request,
            Duration timeout,
            BiConsumer<@Nullable Command, @Nullable Throwable> done) {
        String target = group.target();
        if (target == null) {
            routes.lost(group);
            gateOf(group).attempted();
            gateOf(group).failed(request.code());
            done.accept(null, new RpcException(RpcException.Kind.NOT_SENT, "no node of " + group + " is known"));
            return null;
        }
        to(group, target, request, timeout, done);
        return target;
    }

    /** Sends to a certain node of a group. */
    public void to(
            BrokerGroup group,
            String target,
            Command request,
            Duration timeout,
            BiConsumer<@Nullable Command, @Nullable Throwable> done) {
        RetryGate gate = gateOf(group);
        int code = request.code();
        gate.attempted();
        long sentAt = ClientRuntime.monotonicMillis();
        rpc.invoke(target, request, timeout).whenComplete((answer, failure) -> {
            if (answer == null && isOnlySlow(group, target, code, sentAt)) {
                LOG.debug("{} of {} has not answered request {} in time, but serves others", target, group, code);
            } else if (answer == null) {
                routes.failed(group, target);
                unanswered(group, target, code);
                if (closesSilent) {
                    rpc.disconnect(target, "no answer in time");
                }
            } else if (answer.code() == TriadCode.NOT_LEADER) {
                gate.failed(code);
                routes.notLeader(group, target, answer.fields().get("leader"));
            } else if (answer.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
                gate.failed(code);
                if (gate.isPacing()) {
                    // A survivor's answers to pulls end the trouble, and each probe would restart the fast route polls.
                    group.notLeader(target, null);
                } else {
                    routes.notLeader(group, target, null);
                }
            } else {
                group.answered(target);
                gate.served(code);
                if (answer.code() == ResponseCode.SUCCESS && target.equals(group.leader())) {
                    group.responses().succeeded(target, code, sentAt, ClientRuntime.monotonicMillis());
                }
            }
            done.accept(answer, failure);
        });
    }

    /** A slow leader is not avoided, because a follower would only forward the requests to it. */
    private boolean isOnlySlow(BrokerGroup group, String target, int code, long sentAt) {
        return !closesSilent
                && rpc.isConnected(target)
                && group.responses().servesOthers(target, code, sentAt, ClientRuntime.monotonicMillis());
    }

    /** How long the leader has just taken to serve a request with this code; 0 if it has served none lately. */
    public long latencyMillis(BrokerGroup group, int requestCode) {
        return group.responses().latency(group.leader(), requestCode, ClientRuntime.monotonicMillis());
    }

    /** A dead node says nothing about its broker group while another node is connected. */
    private void unanswered(BrokerGroup group, String target, int code) {
        RetryGate gate = gateOf(group);
        if (gate.isPacing() && !rpc.isConnected(target)) {
            group.avoidInOutage(target);
        }
        if (!rpc.isConnected(target) && group.members().stream().anyMatch(rpc::isConnected)) {
            gate.probeNow();
        } else if (!rpc.isConnected(target) && routes.isWatched(group)) {
            gate.failedWhileWatched(code);
        } else {
            gate.failed(code);
        }
    }

    /** Sends a one-way request to the leader, or to a node that forwards to it. */
    public void oneWayToLeader(BrokerGroup group, Command request) {
        String target = group.target();
        if (target == null) {
            routes.lost(group);
            return;
        }
        rpc.sendOneWay(target, request).whenComplete((sent, failure) -> {
            if (failure != null) {
                routes.failed(group, target);
            }
        });
    }
}
