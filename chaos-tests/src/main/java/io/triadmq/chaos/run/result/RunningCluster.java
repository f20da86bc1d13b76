package io.triadmq.chaos.run.result;

import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.run.profile.Profile;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Decides which promises a run of {@code triad chaos verify} can judge. The harness does not control that cluster. */
public final class RunningCluster {
    /** One fault and 100 acknowledgements make a run conclusive, whatever its length. */
    public static final Profile PROFILE = new Profile(
            "running-cluster",
            "a running cluster, with the faults that its operator chose",
            Duration.ofSeconds(1),
            List.of(),
            Set.of(),
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            1,
            100);

    /** Operation of the nemesis: a replica was not read back. The value says which, and why. */
    public static final String INCOMPLETE = "incomplete";

    /** Operation of the nemesis: a broker group lacked a leader during the read-back, so consumers could not finish. */
    public static final String LEADERLESS = "leaderless";

    /** Operation of the nemesis: the run did not see the cluster serve with all nodes after its last fault. */
    public static final String RECOVERY_UNSEEN = "recovery-unseen";

    /** Operation of the nemesis: a broker's election timeout is above {@link #ELECTION_TIMEOUT_MILLIS}. */
    public static final String SLOW_ELECTIONS = "slow-elections";

    /** Operation of the nemesis: the run has seen the kind of fault that the value names. */
    public static final String TRIED = "tried";

    public static final String LEADER_CRASH = "crash of a leader";
    public static final String FOLLOWER_CRASH = "crash of a follower";
    public static final String ISOLATION = "network isolation";
    public static final String PAUSE = "pause";

    /** The kinds of faults that a verdict accounts for. A run cannot recognize the last four. */
    public static final List<String> FAULTS = List.of(
            LEADER_CRASH,
            FOLLOWER_CRASH,
            ISOLATION,
            PAUSE,
            "power cut",
            "disk fault",
            "wrong clock",
            "NameServer outage");

    /** The brokers' default, which the limits on a failover assume. */
    public static final long ELECTION_TIMEOUT_MILLIS = 1_000;

    private static final Set<String> OF_FAILOVER_TIME =
            Set.of("availability", "progress-in-minority-faults", "commit-shows-in-time");

    /** Their limits hold for the harness's own faults and default timeouts. */
    private static final Set<String> LEFT_OUT = Set.of("short-waits", "follower-slows-nobody");

    private static final Set<String> OF_EVERY_REPLICA = Set.of("acked-is-read", "replicas-identical", "dense-offsets");

    private RunningCluster() {}

    /** Turns each result that the run cannot support into "not judged". */
    static List<Result> limit(String workload, List<Result> results, RunLog runLog) {
        return results.stream()
                .filter(result -> !LEFT_OUT.contains(result.promise()))
                .map(result -> limit(workload, result, runLog))
                .toList();
    }

    private static Result limit(String workload, Result result, RunLog runLog) {
        if (runLog.isIncomplete() && !result.isBroken() && OF_EVERY_REPLICA.contains(result.promise())) {
            return notJudged(result, "not every replica was read");
        }
        if (runLog.isRecoveryUnseen() && result.promise().equals("recovers-by-itself")) {
            return notJudged(result, "the run saw no recovery from its last fault");
        }
        if (runLog.hasSlowElections() && OF_FAILOVER_TIME.contains(result.promise())) {
            return notJudged(
                    result, "its limit assumes an electionTimeout of at most " + ELECTION_TIMEOUT_MILLIS + " ms");
        }
        // A commit that waits for a transaction check reaches the replicas' queues only through a leader.
        boolean needsLeader = result.promise().equals("acked-is-delivered")
                || (workload.equals("transactions") && result.promise().equals("acked-is-read"));
        if (runLog.endedLeaderless() && result.isBroken() && needsLeader) {
            return notJudged(result, "a broker group lacked a leader during the read-back");
        }
        if (result.promise().equals("availability")
                && runLog.faults().stream().noneMatch(FaultWindows.Window::minority)) {
            return notJudged(result, "no fault is known to have left a healthy majority");
        }
        return result;
    }

    private static Result notJudged(Result result, String why) {
        return Result.notJudged(result.promise(), result.claim(), why);
    }
}
