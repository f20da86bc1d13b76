package io.triadmq.ops.cluster;

import io.triadmq.ops.cluster.StopCheck.Reached;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a broker node for a stop that fails no send. The node is ready when its broker group can spare it, another node leads,
 * and every client has had time to read a route with that leader. Until then the node forwards the sends that it still gets.
 *
 * <p>The node is told to decline leadership. The check is still repeated throughout: the node can win an election that no other node
 * can. One instance prepares one stop. Not thread-safe.
 */
public final class PlannedStop {
    /** Checks the node that is to stop. */
    public interface Check {
        StopCheck.Result run() throws InterruptedException;
    }

    private static final long POLL_MILLIS = 500;

    /**
     * Once the stop has been safe, an election or a lagging follower may make it unsafe for this long before the
     * preparation fails.
     */
    private static final Duration INTERRUPTION = Duration.ofSeconds(10);

    /** A leader gives up a transfer after 5 s. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);

    /** Nodes that are all being stopped would otherwise pass leadership around until the time is up. */
    private static final int MOST_TRANSFERS = 3;

    /** The node declines leadership for so long after the last request, which is the operator's time to stop it. */
    private static final Duration DECLINE_TIME = Duration.ofMinutes(3);

    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);

    private final RpcClient rpc;
    private final ClientRoutes routes;
    private final Duration routeWait;
    private final Consumer<String> progress;

    private int transfers;

    /** The node, once it has been told to decline leadership. */
    private @Nullable Reached declining;

    private long declinedNanos;

    /** The term for which {@link #routesFreshNanos} was computed. */
    private long term = -1;

    /** From this time on, no client has a route that leads to the node. */
    private long routesFreshNanos;

    /** Why the node is not ready yet. */
    private String obstacle = "";

    /**
     * @param rpc owned by the caller
     * @param routeWait how long a client may cache a route
     * @param progress gets a line for each step
     */
    public PlannedStop(RpcClient rpc, String nameServers, Duration routeWait, Consumer<String> progress) {
        this.rpc = rpc;
        this.routes = new ClientRoutes(rpc, nameServers);
        this.routeWait = routeWait;
        this.progress = progress;
    }

    /**
     * Returns when the node is ready to stop, or gives up. The time limit allows for two transfers with their waits: 90 s with a
     * wait of 35 s. A node that is not safe to stop keeps its leadership.
     *
     * @param waitForSafety how long to wait at first if the stop is not safe; it adds to the time limit
     */
    public StopSafety prepare(Check check, Duration waitForSafety) throws InterruptedException {
        StopSafety outcome = awaitReady(check, waitForSafety);
        if (declining != null) {
            String problem = decline(declining, outcome.safe() ? DECLINE_TIME : Duration.ZERO);
            if (problem != null && outcome.safe()) {
                progress.accept(
                        "leadership can still return to " + declining.status().nodeId() + ": " + problem);
            }
        }
        return outcome;
    }

    /** Lets a prepared node lead again. Returns null, or why the node has not confirmed it. */
    public @Nullable String cancel(Check check) throws InterruptedException {
        StopCheck.Result found = check.run();
        Reached node = found.node();
        return node == null
                ? "the node was not reached (" + found.safety().explanation() + ")"
                : decline(node, Duration.ZERO);
    }

    /** Returns null, or why the node has not confirmed the request. */
    private @Nullable String decline(Reached node, Duration time) throws InterruptedException {
        Command request = Command.request(TriadCode.PREPARE_STOP).with("seconds", time.toSeconds());
        Answer<Command> answer = Answer.await(Answer.to(rpc, node.address(), request, TRANSFER_TIMEOUT));
        Command response = answer.value();
        if (response == null) {
            return String.valueOf(answer.problem());
        }
        return response.code() == ResponseCode.SUCCESS ? null : String.valueOf(response.remark());
    }

    private StopSafety awaitReady(Check check, Duration waitForSafety) throws InterruptedException {
        long start = System.nanoTime();
        Duration limit = waitForSafety.plus(routeWait.plus(TRANSFER_TIMEOUT).multipliedBy(2));
        long safeByNanos = start + waitForSafety.toNanos();
        while (true) {
            StopCheck.Result found = check.run();
            Reached node = found.node();
            if (node != null
                    && node.status().voters().equals(List.of(node.status().nodeId()))) {
                return new StopSafety(
                        true,
                        node.status().nodeId() + " is the only voter, so "
                                + node.status().group() + " takes no send until it is back");
            }
            if (found.safety().safe()) {
                StopSafety outcome = advance(found);
                if (outcome != null) {
                    return outcome;
                }
                safeByNanos = Math.max(start + waitForSafety.toNanos(), System.nanoTime() + INTERRUPTION.toNanos());
            } else if (System.nanoTime() - safeByNanos >= 0) {
                return found.safety();
            } else {
                obstacle = found.safety().explanation();
            }
            if (System.nanoTime() - start > limit.toNanos()) {
                return StopSafety.unsafe("after " + limit.toSeconds() + " s, " + obstacle);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Takes the next step for a node that is safe to stop. Returns null while the node is not ready yet. */
    private @Nullable StopSafety advance(StopCheck.Result found) throws InterruptedException {
        Reached node = found.node();
        Reached leader = found.leader();
        if (node == null || leader == null) {
            // The node is down or was removed, so it serves no client.
            return found.safety();
        }
        String nodeId = node.status().nodeId();
        String leaderId = leader.status().nodeId();
        boolean leads = nodeId.equals(leaderId);
        if (leads || declining == null || System.nanoTime() - declinedNanos > RENEWAL_INTERVAL.toNanos()) {
            declining = node;
            declinedNanos = System.nanoTime();
            decline(node, DECLINE_TIME); // prepare() reports a lasting failure
        }
        if (leads) {
            return transfer(node);
        }
        if (leader.status().term() != term) {
            if (routes.useGroupAddress(node)) {
                return new StopSafety(
                        /* safe= */ true, leaderId + " leads, and RocketMQ's clients use the group address");
            }
            startWait(leader);
        }
        if (routes.stillLeadTo(node.status(), leader.status())) {
            obstacle = "a NameServer still gives out " + nodeId + " as the leader";
            routesFreshNanos = System.nanoTime() + routeWait.toNanos();
            return null;
        }
        obstacle = "clients may still send to " + nodeId + ", because the leader or its route has changed again";
        return System.nanoTime() - routesFreshNanos < 0
                ? null
                : new StopSafety(
                        /* safe= */ true, leaderId + " leads, and the clients have had time to read its route");
    }

    /** A follower waits too, because it may have led in the term before. */
    private void startWait(Reached leader) throws InterruptedException {
        term = leader.status().term();
        Duration left = transfers > 0 ? routeWait : routeWait.minus(routes.ageOfRoutes(leader));
        routesFreshNanos = System.nanoTime() + left.toNanos();
        if (left.toSeconds() > 0) {
            progress.accept(leader.status().nodeId() + " leads; waiting "
                    + left.plusMillis(500).toSeconds() + " s for the clients' routes");
        }
    }

    /** Sends the request once. The next check shows its outcome, also if no answer comes. Returns null unless it gives up. */
    private @Nullable StopSafety transfer(Reached node) throws InterruptedException {
        NodeStatus status = node.status();
        if (transfers == MOST_TRANSFERS) {
            return StopSafety.unsafe("after " + transfers + " transfers, " + obstacle);
        }
        transfers++;
        progress.accept(status.nodeId() + " leads " + status.group() + "; transferring leadership");
        Command request = Command.request(TriadCode.TRANSFER_LEADER).with("beforeStop", "true");
        Answer<Command> answer = Answer.await(Answer.to(rpc, node.address(), request, TRANSFER_TIMEOUT));
        Command response = answer.value();
        if (response == null) {
            obstacle = status.nodeId() + " still leads (" + answer.problem() + ")";
        } else if (response.code() == ResponseCode.NO_PERMISSION) {
            return StopSafety.unsafe(status.nodeId() + " leads, and refuses the transfer: " + response.remark()
                    + "; give the node's file with -c, or set TRIAD_ACCESS_KEY and TRIAD_SECRET_KEY");
        } else if (response.code() == ResponseCode.SUCCESS) {
            obstacle = "leadership keeps returning to " + status.nodeId() + "; stop one node at a time";
        } else {
            obstacle = status.nodeId() + " still leads (" + response.remark() + ")";
        }
        return null;
    }
}
