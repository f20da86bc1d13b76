package io.triadmq.broker.metrics;

import io.triadmq.broker.service.upkeep.condition.ProgressConditions;
import io.triadmq.metrics.Readiness;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.CommitLog;
import io.triadmq.raftlog.LogStatus;
import io.triadmq.raftlog.ReplicaIdentity;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.jraft.SealableLog;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Answers {@code /readyz}: the node votes, is not stalled, is in contact with a leader, and is caught up.
 *
 * <p>A Raft read proves the last two. It completes only when a majority has confirmed the leader, and this node has
 * applied all that was committed before. It costs one round of heartbeats and writes nothing. Thread-safe.
 *
 * <p>The read waits at most 900 ms. So a leader that has lost its majority fails the check at once, even before it
 * steps down, and every node fails it briefly during an election. The nodes of a broker group become ready together, so
 * they must start in parallel and find each other while they are not ready.
 *
 * <p>In contrast, {@code /healthz} answers 200 while the process is alive, and a NameServer is ready once it serves
 * routes, at most 3 s after its start.
 */
public final class NodeReadiness implements Supplier<Readiness> {
    /** Below the default timeout of a Kubernetes probe, 1 s. */
    private static final Duration RAFT_READ_TIMEOUT = Duration.ofMillis(900);

    private final CommitLog<?> log;

    public NodeReadiness(CommitLog<?> log) {
        this.log = log;
    }

    @Override
    public Readiness get() {
        LogStatus status = log.status();
        LogStatus.Wait wait = status.waiting();
        if (SealableLog.hasSealed(log)) {
            return Readiness.no("this node is sealed for a site takeover");
        }
        if (status.role() == LogStatus.Role.FAILED) {
            return Readiness.no("this node has failed or is stopping; see its log");
        }
        if (log.identity().map(ReplicaIdentity::fencedBy).isPresent()) {
            return Readiness.no(
                    "another generation or broker group has fenced this node; keep its store, and see triad status");
        }
        if (log.seat() == Roster.Seat.REMOVED) {
            return Readiness.no("this node was removed from its broker group");
        }
        if (wait != null) {
            return Readiness.no("this node " + wait.problem());
        }
        if (status.role() == LogStatus.Role.LEARNER) {
            return Readiness.no("this node has no vote yet; it "
                    + (status.awaited().isEmpty()
                            ? "is catching up"
                            : "waits for " + String.join(", ", status.awaited())));
        }
        for (NodeCondition progress : ProgressConditions.of(status.nodeId(), log.health())) {
            if (progress.fails()) {
                return Readiness.no(progress.problem());
            }
        }
        if (status.leaderId() == null) {
            return Readiness.no("this node knows no leader");
        }
        return passesRaftRead()
                ? Readiness.yes(status.role().name().toLowerCase(Locale.ROOT) + " in term " + status.term())
                : Readiness.no("this node is behind its leader " + status.leaderId()
                        + ", or no majority has confirmed that leader within " + RAFT_READ_TIMEOUT.toMillis() + " ms");
    }

    private boolean passesRaftRead() {
        try {
            Environment.current()
                    .get(log.readBarrier(RAFT_READ_TIMEOUT), RAFT_READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
