package io.triadmq.chaos.nemesis.disk;

import io.triadmq.chaos.cluster.network.Link;
import io.triadmq.chaos.cluster.network.LinkState;
import io.triadmq.chaos.cluster.network.Network;
import io.triadmq.chaos.nemesis.base.Detail;
import io.triadmq.chaos.nemesis.base.FaultContext;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.base.FaultLog;
import io.triadmq.chaos.nemesis.base.Needs;
import io.triadmq.chaos.nemesis.base.RecordedNemesis;
import io.triadmq.chaos.nemesis.base.Victims;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.Suspension;
import io.triadmq.protocol.command.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the power of one follower while the other one lags, and then leaves these two alone:
 *
 * <ol>
 *   <li>Follower B is isolated or paused. The leader and follower A acknowledge sends.
 *   <li>A loses power, and with it the entries that it has not synced.
 *   <li>The leader is paused. A and B come back and have time for an election.
 * </ol>
 *
 * <p>Only the paused leader has every acknowledged entry now, so A and B must not elect a leader. Healing resumes it.
 *
 * <p>This is the hardest case for {@code ASYNC_FLUSH}. B lags for 2.5 s, and the election gets at least 3 s.
 */
public final class PowerWithLaggingFollower extends RecordedNemesis {
    /** The names of both forms begin with this. */
    public static final String PREFIX = "power-with-";

    /**
     * A paused B still receives the requests that wait in its socket buffers. It lags only by the entries that the leader
     * appended after its replication window was full.
     */
    private static final Duration LAG = Duration.ofMillis(2500);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** Counted from A's first answer. The hold time of the fault comes on top. */
    private static final Duration ELECTION_TIME = Duration.ofSeconds(3);

    private static final long POLL_MILLIS = 100;

    private final boolean isolate;

    /** The leader, A and B. */
    private List<NodePlan> nodes = List.of();

    private Network.@Nullable Condition isolation;

    /** Stays until the fault is healed: the leader's kernel would retransmit its requests to B. */
    private Network.@Nullable Condition cutFromLeader;

    private @Nullable Suspension pausedFollower;
    private @Nullable Suspension pausedLeader;
    private boolean powerIsOff;

    private PowerWithLaggingFollower(boolean isolate) {
        super(PREFIX + (isolate ? "isolated" : "paused") + "-follower", FaultKind.POWER);
        this.isolate = isolate;
    }

    public static PowerWithLaggingFollower isolated() {
        return new PowerWithLaggingFollower(true);
    }

    public static PowerWithLaggingFollower paused() {
        return new PowerWithLaggingFollower(false);
    }

    @Override
    public Optional<String> whyNot(FaultContext context) {
        LocalCluster cluster = context.cluster().nodes();
        if (cluster.groups().stream().anyMatch(group -> cluster.brokersOf(group).size() != 3)) {
            return Optional.of("this fault needs broker groups of three");
        }
        return Needs.disks(context)
                .or(() -> isolate ? context.cluster().network().whyNot(Network.Effect.CUT) : Optional.empty());
    }

    @Override
    protected String choose(FaultContext context) throws InterruptedException {
        NodePlan leader = Victims.LEADER.of(context).get(0);
        List<NodePlan> followers =
                Victims.shuffled(context.cluster().nodes().brokersOf(leader.group()), context.random()).stream()
                        .filter(node -> !node.equals(leader))
                        .toList();
        nodes = List.of(leader, followers.get(0), followers.get(1));
        return followers.get(0).name();
    }

    @Override
    protected boolean leavesMajority(FaultContext context) {
        return false;
    }

    @Override
    protected void inject(FaultContext context, FaultLog.Entry record) throws Exception {
        LocalCluster cluster = context.cluster().nodes();
        NodePlan leader = nodes.get(0);
        NodePlan victim = nodes.get(1);
        NodePlan lagging = nodes.get(2);
        if (isolate) {
            isolation = cut(context, lagging, victim);
            cutFromLeader = cut(context, lagging, leader);
        } else {
            pausedFollower = cluster.suspend(lagging.name());
        }
        TimeUnit.MILLISECONDS.sleep(LAG.toMillis());

        long committed = cluster.probe()
                .status(leader.controlAddress())
                .map(NodeStatus::committedIndex)
                .orElse(-1L);
        powerIsOff = true;
        context.cluster().cutPower(victim.name());
        pausedLeader = cluster.suspend(leader.name());
        record.detail(leader, "had committed entry " + committed + " before the cut, and was paused after it");

        restorePower(context);
        releaseFollower();
        record.detail(Detail.OUTCOME, watchElection(cluster, victim, lagging, record));
    }

    private static Network.Condition cut(FaultContext context, NodePlan one, NodePlan other) throws IOException {
        Set<Link> links = Set.of(new Link(one.name(), other.name()), new Link(other.name(), one.name()));
        return context.cluster().network().impose(links, LinkState.CUT);
    }

    /** Does not ask the paused leader, which would cost a timeout at each look. */
    private static String watchElection(LocalCluster cluster, NodePlan victim, NodePlan lagging, FaultLog.Entry record)
            throws InterruptedException {
        long startDeadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (cluster.probe().status(victim.controlAddress()).isEmpty()) {
            if (System.nanoTime() - startDeadline >= 0) {
                return victim.name() + " did not come back";
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        for (NodePlan node : List.of(victim, lagging)) {
            cluster.probe()
                    .status(node.controlAddress())
                    .ifPresent(status -> record.detail(node, "came back with entries up to " + status.lastIndex()));
        }
        List<String> both = List.of(victim.controlAddress(), lagging.controlAddress());
        long deadline = System.nanoTime() + ELECTION_TIME.toNanos();
        while (System.nanoTime() - deadline < 0) {
            for (NodeStatus status : cluster.probe().statuses(both).values()) {
                if (status.serving()) {
                    return "the followers elected " + status.nodeId();
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        return "the followers elected no leader within " + ELECTION_TIME.toSeconds() + " s";
    }

    private void restorePower(FaultContext context) throws IOException, InterruptedException {
        if (powerIsOff) {
            NodePlan victim = nodes.get(1);
            Needs.disk(context, victim).remount();
            powerIsOff = false;
            context.cluster().nodes().startNode(victim.name());
        }
    }

    private void releaseFollower() throws IOException {
        if (pausedFollower != null) {
            pausedFollower.close();
            pausedFollower = null;
        }
        if (isolation != null) {
            isolation.close();
            isolation = null;
        }
    }

    @Override
    protected void undo(FaultContext context, FaultLog.Entry record) throws Exception {
        if (pausedLeader != null) {
            pausedLeader.close();
            pausedLeader = null;
        }
        try {
            releaseFollower();
            if (cutFromLeader != null) {
                cutFromLeader.close();
                cutFromLeader = null;
            }
        } finally {
            restorePower(context);
        }
    }
}
