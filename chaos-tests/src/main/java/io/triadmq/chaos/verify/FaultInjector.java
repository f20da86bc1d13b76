package io.triadmq.chaos.verify;

import io.triadmq.chaos.nemesis.base.Detail;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.base.FaultLog;
import io.triadmq.chaos.run.injection.AckMeter;
import io.triadmq.chaos.run.injection.RunScreen;
import io.triadmq.chaos.run.result.RunningCluster;
import io.triadmq.ops.cluster.StopSafety;
import io.triadmq.protocol.command.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Injects the user's faults into one node at a time, only while the cluster is whole, and undoes each. Used by one thread.
 *
 * <p>The seed decides the order of the faults, their broker groups and their durations. Two of three faults hit a
 * leader. Each broker group needs at least three voters. The run first tries the undo command once on each healthy
 * node, and waits until all nodes have caught up. It then runs the fault's command, checks its effect, holds the fault,
 * undoes it with up to three attempts, and waits for the recovery.
 *
 * <p>At Ctrl-C, SIGTERM or SIGHUP, the run lets a running command finish, undoes the fault and gives its verdict. If a
 * command fails, has no effect or times out, the run kills it, undoes the fault and ends; it cannot kill a remote
 * process. It undoes the fault at once if a second node of the broker group stops answering. If the undo keeps failing,
 * it names the node to repair. After {@code kill -9} of the run, nothing is undone, and the last entry of {@code
 * faults.log} names the node.
 */
final class FaultInjector {
    private static final Duration CALM = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(200);
    /** Acknowledgements of each workload that show that the cluster serves again. */
    static final long PROOF_OF_LIFE = 10;

    private final LiveCluster cluster;
    private final FaultCommands commands;
    private final FaultMonitor monitor;
    private final RunScreen screen;
    private final CountDownLatch stop;
    private final Duration timeout;
    private final Set<String> testedUndos = new HashSet<>();
    private int count;

    FaultInjector(
            LiveCluster cluster,
            FaultCommands commands,
            FaultMonitor monitor,
            RunScreen screen,
            CountDownLatch stop,
            Duration timeout) {
        this.cluster = cluster;
        this.commands = commands;
        this.monitor = monitor;
        this.screen = screen;
        this.stop = stop;
        this.timeout = timeout;
    }

    /**
     * Starts faults until the time is over or the run is stopped.
     *
     * @throws IOException at the first command that fails or has no effect, or if the cluster does not recover
     */
    void run(FaultSchedule schedule, Duration length, AckMeter acks) throws IOException, InterruptedException {
        long end = System.nanoTime() + length.toNanos();
        do {
            FaultSchedule.Turn turn = schedule.next();
            Optional<FaultTarget> target = awaitTarget(turn);
            if (target.isEmpty()) {
                return;
            }
            inject(turn, target.get());
            awaitRecovery(acks);
        } while (!stopsWithin(CALM) && System.nanoTime() - end < 0);
    }

    /** Empty if the run is stopped. No command runs between the last check of the cluster and the fault. */
    private Optional<FaultTarget> awaitTarget(FaultSchedule.Turn turn) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            Optional<NodeStatus> leader = cluster.survey(turn.group()).leader();
            Map<String, String> unready = cluster.awaitWhole(Duration.ZERO);
            if (stop.getCount() == 0) {
                return Optional.empty();
            }
            String obstacle = unready.isEmpty() ? turn.group() + " has no stable leader" : LiveCluster.inWords(unready);
            GroupView view = cluster.latest(turn.group());
            if (unready.isEmpty() && leader.isPresent() && leader.get().peers().equals(view.members())) {
                FaultTarget target = FaultTarget.of(view, choose(turn, leader.get()));
                if (testedUndos.add(turn.fault().undo() + " " + target.name())) {
                    // A broken undo command shows while the node is still healthy.
                    commands.run(turn.fault().undo(), target);
                    continue;
                }
                StopSafety safety = StopSafety.of(target.nodeId(), leader.get(), view.statuses());
                if (safety.safe()) {
                    return Optional.of(target);
                }
                obstacle = safety.explanation();
            }
            if (System.nanoTime() - deadline >= 0) {
                throw new IOException("the next fault was not safe: " + obstacle);
            }
        }
    }

    private static String choose(FaultSchedule.Turn turn, NodeStatus leader) {
        List<String> followers = leader.voters().stream()
                .filter(id -> !id.equals(leader.nodeId()))
                .sorted()
                .toList();
        return turn.onLeader() || followers.isEmpty()
                ? leader.nodeId()
                : followers.get(turn.follower() % followers.size());
    }

    private void inject(FaultSchedule.Turn turn, FaultTarget target) throws IOException, InterruptedException {
        FaultsFile.Fault fault = turn.fault();
        GroupView before = cluster.latest(turn.group());
        screen.note("fault " + ++count + ": " + fault.action() + " " + target.name()
                + (turn.onLeader() ? ", the leader" : ", a follower"));
        FaultLog.Entry entry = monitor.begin(turn.name(), fault.kind(), target);
        boolean effective = false;
        try {
            commands.run(fault.action(), target);
            long end = System.nanoTime() + turn.hold().toNanos();
            effective = awaitEffect(before, target, fault);
            if (effective && fault.kind() != FaultKind.KILL) {
                monitor.tried(fault.kind() == FaultKind.PAUSE ? RunningCluster.PAUSE : RunningCluster.ISOLATION);
            }
            // The fault ends early if a second node fails, because the broker group may have lost its majority.
            while (System.nanoTime() - end < 0 && othersAnswer(cluster.latest(turn.group()), target)) {
                if (stopsWithin(POLL)) {
                    break;
                }
            }
        } finally {
            try {
                commands.undo(fault.undo(), target);
            } finally {
                if (!effective) {
                    entry.detail(Detail.NO_EFFECT, "no effect on the node was seen");
                }
                monitor.end(entry);
            }
        }
    }

    /** False if the run is stopped first. */
    private boolean awaitEffect(GroupView before, FaultTarget target, FaultsFile.Fault fault)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        do {
            GroupView now = cluster.survey(target.group());
            if (now.statuses().containsKey(target.nodeId()) && !othersAnswer(now, target)) {
                throw new IOException("after the " + fault.action() + " command for " + target.name()
                        + ", another node failed: " + LiveCluster.inWords(now.disruptedSince(before)));
            }
            if (now.disruptedSince(before).containsKey(target.nodeId())) {
                return true;
            }
            if (System.nanoTime() - deadline >= 0) {
                throw new IOException("the " + fault.action() + " command had no effect on " + target.name()
                        + " within " + timeout.toSeconds() + " s");
            }
        } while (!stopsWithin(POLL));
        return false;
    }

    private static boolean othersAnswer(GroupView view, FaultTarget target) {
        return view.members().keySet().stream()
                .allMatch(id -> id.equals(target.nodeId()) || view.statuses().containsKey(id));
    }

    private void awaitRecovery(AckMeter acks) throws IOException, InterruptedException {
        long undone = System.nanoTime();
        String late = timeout.toSeconds() + " s after fault " + count + " was undone, ";
        Map<String, String> unready = cluster.awaitWhole(timeout);
        if (!unready.isEmpty()) {
            throw notRecovered(late + LiveCluster.inWords(unready));
        }
        List<String> waiting = acks.awaitMore(PROOF_OF_LIFE, timeout);
        if (!waiting.isEmpty()) {
            throw notRecovered(late + "nothing is acknowledged to " + String.join(", ", waiting));
        }
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - undone);
        monitor.recovered(millis);
        screen.note("fault " + count + " ended, all nodes recovered after " + millis + " ms");
    }

    private IOException notRecovered(String problem) {
        monitor.recoveryUnseen(problem);
        return new IOException(problem);
    }

    private boolean stopsWithin(Duration time) throws InterruptedException {
        return stop.await(time.toMillis(), TimeUnit.MILLISECONDS);
    }
}
