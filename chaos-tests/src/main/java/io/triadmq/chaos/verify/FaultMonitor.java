package io.triadmq.chaos.verify;

import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.history.ClientProcess;
import io.triadmq.chaos.nemesis.base.Detail;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.base.FaultLog;
import io.triadmq.chaos.run.injection.RunScreen;
import io.triadmq.chaos.run.result.Histories;
import io.triadmq.chaos.run.result.RunningCluster;
import io.triadmq.chaos.workload.metadata.TermWorkload;
import io.triadmq.protocol.command.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Polls each broker group on a thread of its own, and writes failovers and outages into the histories. Injected faults pass
 * through it too, so that their effects do not count as further faults. Thread-safe.
 */
final class FaultMonitor implements AutoCloseable {
    private static final long POLL_MILLIS = 200;

    private final LiveCluster cluster;
    private final Histories histories;
    private final ClientProcess leaders;
    private final RunScreen screen;
    private final FaultLog log;
    private final List<Thread> threads = new ArrayList<>();

    // Guarded by this. The maps are by broker group.
    private final Map<String, Long> terms = new HashMap<>();
    private final Map<String, FaultLog.Entry> observed = new HashMap<>();
    private final Map<String, String> problems = new TreeMap<>();
    /** By node, its last status under load. */
    private final Map<String, NodeStatus> lastSeen = new HashMap<>();

    private boolean loadEnded;
    private @Nullable FaultTarget victim;
    /** A poll that began before this time may still show the last injected fault. */
    private long recoveredAt;

    FaultMonitor(LiveCluster cluster, Histories histories, ClientProcess leaders, RunScreen screen) {
        this.cluster = cluster;
        this.histories = histories;
        this.leaders = leaders;
        this.screen = screen;
        this.log = new FaultLog(histories::now, histories);
    }

    /** Takes a fresh view first, because a failover before the load proves nothing. */
    void start() throws InterruptedException {
        for (String group : cluster.groups()) {
            GroupView first = cluster.survey(group);
            compare(first, first, histories.now());
            Thread thread = new Thread(() -> watch(first), "verify-" + group);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    private void watch(GroupView first) {
        try {
            GroupView before = first;
            while (true) {
                Thread.sleep(POLL_MILLIS);
                long asked = histories.now();
                GroupView now = cluster.survey(first.name());
                compare(before, now, asked);
                before = now;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void compare(GroupView before, GroupView now, long asked) {
        now.statuses().forEach((id, status) -> noteRestart(now.nameOf(id), status));
        boolean failover = noteLeader(now) || now.leader().isEmpty();
        if (asked < recoveredAt) {
            return;
        }
        String group = now.name();
        Map<String, String> disrupted = now.disruptedSince(before);
        if (victim != null && victim.group().equals(group)) {
            // Only the silence of a second node is a further fault.
            disrupted.remove(victim.nodeId());
            disrupted.keySet().removeAll(now.statuses().keySet());
            failover = false;
        }
        if (disrupted.isEmpty() && !failover) {
            endObserved(group);
            return;
        }
        String problem =
                group + ": " + (disrupted.isEmpty() ? "the leader has changed" : LiveCluster.inWords(disrupted));
        if (!problem.equals(problems.put(group, problem))) {
            screen.note(problem);
        }
        if (!observed.containsKey(group)) {
            // The extent of such a fault is unknown, so no limit on waits applies.
            FaultLog.Entry entry =
                    log.begin(failover ? "observed-failover" : "observed-outage", FaultKind.OBSERVED, problem, false);
            entry.tookEffect();
            if (loadEnded) {
                entry.detail(Detail.NO_EFFECT, "it came after the load");
            }
            observed.put(group, entry);
        }
    }

    /** Only the restarted node knows whether it had crashed: a stop command may shut it down cleanly. */
    private void noteRestart(String node, NodeStatus status) {
        NodeStatus before = loadEnded ? lastSeen.remove(node) : lastSeen.put(node, status);
        if (before == null || before.startMillis() == status.startMillis()) {
            return;
        }
        Boolean clean = status.stoppedCleanly();
        String crash = before.serving() ? RunningCluster.LEADER_CRASH : RunningCluster.FOLLOWER_CRASH;
        String kind = clean == null ? "restart of a node that does not report its cause" : clean ? "clean stop" : crash;
        screen.note(node + " is back after a " + kind);
        tried(kind);
    }

    void tried(String kind) {
        histories.nemesis(RunningCluster.TRIED, kind, Map.of());
    }

    /** Returns whether a new leader has replaced a known one. */
    private boolean noteLeader(GroupView view) {
        NodeStatus leader = view.leader().orElse(null);
        if (leader == null || leader.term() <= terms.getOrDefault(view.name(), -1L)) {
            return false;
        }
        boolean replaces = terms.put(view.name(), leader.term()) != null;
        TermWorkload.observed(leaders, view.nameOf(leader.nodeId()), leader);
        screen.note((replaces ? "failover: " : "") + view.nameOf(leader.nodeId()) + " leads in term " + leader.term());
        return replaces;
    }

    private void endObserved(String group) {
        FaultLog.Entry entry = observed.remove(group);
        if (entry != null) {
            end(entry);
            problems.remove(group);
            if (victim == null) {
                screen.note(group + " has all its nodes again");
            }
            noteRecovery(group);
        }
    }

    private void noteRecovery(Object value) {
        if (observed.isEmpty() && victim == null) {
            histories.nemesis(Recovers.RECOVERED, value, Map.of());
        }
    }

    /** Records the start of an injected fault. */
    synchronized FaultLog.Entry begin(String name, FaultKind kind, FaultTarget target) {
        victim = target;
        FaultLog.Entry entry = log.begin(name, kind, target.name(), true);
        entry.tookEffect();
        return entry;
    }

    synchronized void end(FaultLog.Entry entry) {
        entry.healing();
        entry.end();
    }

    /** Records that the cluster has recovered from the injected fault. */
    synchronized void recovered(long millis) {
        victim = null;
        recoveredAt = histories.now();
        noteRecovery(millis);
    }

    /** Keeps earlier recoveries from standing for the whole run. */
    void recoveryUnseen(String why) {
        histories.nemesis(RunningCluster.RECOVERY_UNSEEN, why, Map.of());
    }

    /** Later faults still excuse redeliveries, but do not make the run conclusive. */
    synchronized void loadEnded() {
        loadEnded = true;
    }

    /** For the progress line; empty when all is calm. */
    synchronized String current() {
        if (victim != null) {
            return "fault on " + victim.name();
        }
        return problems.isEmpty() ? "" : "fault in " + String.join(", ", problems.keySet());
    }

    @Override
    public void close() throws InterruptedException {
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
