package io.triadmq.ops.cluster;

import io.triadmq.protocol.condition.ConditionKind;
import java.util.List;
import java.util.Set;

/**
 * Sums up a list of problems.
 *
 * <p>The verdict is {@code Healthy} if there are no errors and no consumer group is failing or stuck. It is
 * {@code FAILING} or {@code STUCK} if there are only warnings, but a consumer group fails on most deliveries or makes
 * no progress. It is {@code BLOCKED} if a consumer group is stuck at a message, crashes in a loop, or is paused with a
 * backlog. All these give exit code 0. {@code NOT HEALTHY} means an error, and gives 1. So does {@code UNKNOWN}: a
 * broker group has no leader to report the applications' problems, or a team is selected and a node hides a problem's
 * team because it does not know the user.
 *
 * <p>Lag does not change a verdict. A team whose consumers have all stopped is {@code Healthy}, and the first line
 * names them as stopped. A long call of a concurrent listener, or with {@code keysInParallel}, is not {@code BLOCKED},
 * because other messages go on. Any other orderly call of more than 15 s is {@code BLOCKED}, and so is a key that keeps
 * failing. With TriadMQ's client, a longer {@code memberTimeout} raises that limit, and delays the move of a frozen
 * consumer's queues.
 *
 * <p>After a failover, the new leader must detect the problems again. A blocked consumer of RocketMQ's client reads as
 * {@code Healthy} for about 15 s, and becomes an error only after another 5 minutes. If other queues keep all its
 * threads busy, those 15 s begin at the next retry, which can take a minute or more. {@code TriadQueueBlocked} keeps
 * firing through a gap of up to 90 s.
 *
 * @param blockedGroups the consumer groups that a problem {@linkplain ClusterProblem#blocks blocks}; 0 for a user who may not see names
 */
public record HealthVerdict(State state, int errors, int warnings, int blockedGroups) {
    /** From the best to the worst. A verdict has the worst state that applies. */
    public enum State {
        HEALTHY,
        WARNING,
        /** A consumer group fails on most of its recent deliveries. */
        FAILING,
        /** A consumer group makes no progress, and no node knows the cause. */
        STUCK,
        /** A consumer group makes no progress, although no problem is an error. */
        BLOCKED,
        /** The list of problems may be incomplete. */
        UNKNOWN,
        /** At least one problem is an error. */
        UNHEALTHY
    }

    /** @param complete false if there may be further problems that the tool cannot see */
    public static HealthVerdict of(List<ClusterProblem> problems, boolean complete) {
        int errors = (int) problems.stream().filter(ClusterProblem::fails).count();
        int blockedGroups = (int) problems.stream()
                .filter(ClusterProblem::blocks)
                .map(problem -> problem.subject().split("/", 2)[0])
                .filter(group -> !group.isEmpty())
                .distinct()
                .count();

        State state;
        if (errors > 0) {
            state = State.UNHEALTHY;
        } else if (!complete) {
            state = State.UNKNOWN;
        } else if (problems.stream().anyMatch(ClusterProblem::blocks)) {
            state = State.BLOCKED;
        } else if (problems.stream().anyMatch(problem -> problem.isOneOf(Set.of(ConditionKind.CONSUMER_STUCK)))) {
            state = State.STUCK;
        } else if (problems.stream().anyMatch(problem -> problem.isOneOf(Set.of(ConditionKind.CONSUMER_FAILING)))) {
            state = State.FAILING;
        } else {
            state = problems.isEmpty() ? State.HEALTHY : State.WARNING;
        }
        return new HealthVerdict(state, errors, problems.size() - errors, blockedGroups);
    }

    /** Whether the verdict fails a health check. */
    public boolean fails() {
        return state == State.UNHEALTHY || state == State.UNKNOWN;
    }
}
