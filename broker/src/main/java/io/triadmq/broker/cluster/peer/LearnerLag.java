package io.triadmq.broker.cluster.peer;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.metrics.Family;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;
import io.triadmq.raftlog.Roster;
import java.time.Duration;
import java.util.List;

/**
 * Measures and exports the lag of learners. The leader reports every learner, and each learner reports itself. So a
 * Prometheus on either side of a cut link sees the lag grow. A broker group without learners sends no request.
 * Thread-safe; never blocks.
 *
 * <p>Until a learner has answered a new leader, that leader counts from its own last measurement, or else from when its
 * process first saw the learner. The learner's own figure also survives a restart. A healthy learner shows about 1 s,
 * which is the sampling period.
 */
public final class LearnerLag {
    private static final Metric LAG_SECONDS = Metric.gauge(
            Area.NODE,
            "triad_learner_lag_seconds",
            "A learner may lack what was committed in this many seconds. The leader and that learner report it.",
            "cluster",
            "broker",
            "learner");

    /** Ends before the next {@link #check}. */
    private static final Duration RAFT_READ_TIMEOUT = Duration.ofMillis(900);

    private final LiveRoster roster;
    private final Leadership leadership;
    private final Replica replica;
    private final FollowerStates followers;
    private final LearnerProgress progress = new LearnerProgress();

    public LearnerLag(LiveRoster roster, Leadership leadership, Replica replica, FollowerStates followers) {
        this.roster = roster;
        this.leadership = leadership;
        this.replica = replica;
        this.followers = followers;
    }

    /** Call once a second. */
    public void check() {
        long now = replica.clock().millis();
        List<String> learners = roster.current().members().stream()
                .filter(member -> !member.voter())
                .map(Roster.Member::id)
                .toList();
        progress.setLearners(learners, now);
        if (learners.contains(roster.identity().nodeId())) {
            checkSelf(now);
        } else if (!learners.isEmpty() && leadership.current().leading()) {
            progress.committed(replica.log().status().committedIndex(), now);
            var unused = followers
                    .ask()
                    .thenAccept(statuses -> statuses.forEach(
                            status -> progress.reached(status.nodeId(), status.committedIndex(), now)));
        }
    }

    /** The log time survives a restart, and moves during a catch-up. The Raft read covers a broker group that writes nothing. */
    private void checkSelf(long now) {
        String self = roster.identity().nodeId();
        if (replica.appliedTime() > 0) {
            progress.completeUntil(self, Math.min(replica.appliedTime(), now));
        }
        var unused = replica.log().readBarrier(RAFT_READ_TIMEOUT).thenRun(() -> progress.completeUntil(self, now));
    }

    public void readMetrics(Readings readings) {
        NodeIdentity self = roster.identity();
        boolean leads = leadership.current().leading();
        Family lags = readings.family(LAG_SECONDS);
        progress.lagMillis(replica.clock().millis()).forEach((learner, millis) -> {
            if (leads || learner.equals(self.nodeId())) {
                lags.add(millis / 1000.0, self.cluster(), self.group(), learner);
            }
        });
    }
}
