package io.triadmq.ops.cluster;

import static io.triadmq.protocol.condition.ProblemScope.APPLICATION;
import static io.triadmq.protocol.condition.ProblemScope.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.ops.cluster.HealthVerdict.State;
import io.triadmq.protocol.condition.Severity;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProblemFilterTest {
    private static final ProblemFilter PAY = new ProblemFilter(null, "pay");

    private static ClusterProblem error(String kind, String subject, String team) {
        return new ClusterProblem(Severity.ERROR, kind, subject, "a", "fact", "remedy", team);
    }

    private static ClusterProblem stall(String subject) {
        return new ClusterProblem(Severity.WARNING, "listener-stalled", subject, "a", "fact", "remedy", "pay");
    }

    @Test
    void eachProblem_countsOnlyForItsOwner() {
        ClusterProblem orphan = error("filter-refused", "legacy", "");
        List<ClusterProblem> all = List.of(
                error("node-unreachable", "n2", ""),
                error("kind-of-a-later-release", "x", ""),
                error("filter-refused", "index", "search"),
                orphan);

        assertEquals(new HealthVerdict(State.UNHEALTHY, 2, 0, 0), PAY.verdict(CLUSTER, all));
        assertEquals(State.HEALTHY, PAY.verdict(APPLICATION, all).state());
        assertEquals(List.of(orphan), new ProblemFilter(null, "").select(all));
    }

    @Test
    void stalledListeners_blockEachConsumerGroupOnce() {
        List<ClusterProblem> all = List.of(stall("billing/Orders/0"), stall("billing/Orders/1"), stall("mail/c1"));

        assertEquals(new HealthVerdict(State.BLOCKED, 0, 3, 2), PAY.verdict(APPLICATION, all));
        assertEquals(State.HEALTHY, PAY.verdict(CLUSTER, all).state());
    }

    @Test
    void missingLeaderOrHiddenNames_makeTheTeamsVerdictUnknown() {
        for (ClusterProblem cause : List.of(
                error("no-leader", "a", ""),
                error("broker-group-gone", "a", ""),
                error("no-broker-group", "", ""),
                error("filter-refused", "", ""))) {
            assertEquals(State.UNKNOWN, PAY.verdict(APPLICATION, List.of(cause)).state(), cause.kind());
        }
    }
}
