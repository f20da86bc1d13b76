package io.triadmq.ops.cluster;

import io.triadmq.protocol.condition.ConditionKind;
import java.util.List;
import java.util.Set;

/**
 * Sums up a list of problems.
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
