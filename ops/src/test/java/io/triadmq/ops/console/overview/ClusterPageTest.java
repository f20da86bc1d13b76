package io.triadmq.ops.console.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.cluster.Answer;
import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.ProblemScope;
import io.triadmq.protocol.condition.Severity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The home page is healthy only if {@code triad status} passes. */
final class ClusterPageTest {
    @Test
    void brokerGroupsWithDifferentTimes_areAProblem() {
        Overview overview = new Overview(
                new TreeMap<>(Map.of("a", loneLeader("a", 1_000), "b", loneLeader("b", 3_601_000))),
                Set.of(),
                List.of(),
                List.of(),
                List.of());

        assertEquals(1, overview.problems().size(), overview.problems()::toString);
        assertEquals("Cluster: not healthy; 1 error", verdict(ProblemScope.CLUSTER, null, overview.all()));
    }

    @Test
    void problemsOfApplications_countOnlyForTheirScopeAndTeam() {
        List<ClusterProblem> all = List.of(
                problem(Severity.ERROR, "subscriptions-differ", "billing", "payments"),
                problem(Severity.ERROR, "subscriptions-differ", "refunds", "payments"),
                problem(Severity.WARNING, "listener-stalled", "shipping/host", "logistics"),
                problem(Severity.WARNING, "dead-letters-open", "mail", ""));

        assertEquals("Cluster: healthy; No problem is reported.", verdict(ProblemScope.CLUSTER, "payments", all));
        assertEquals("Team payments: not healthy; 2 errors", verdict(ProblemScope.APPLICATION, "payments", all));
        assertEquals(
                "Team logistics: blocked; 1 warning · 1 blocked consumer group",
                verdict(ProblemScope.APPLICATION, "logistics", all));
        assertEquals(
                "Applications without a team: working, with a warning; 1 warning",
                verdict(ProblemScope.APPLICATION, "", all));
    }

    @Test
    void withoutALeader_theApplicationsAreNotCalledHealthy() {
        String verdict =
                verdict(ProblemScope.APPLICATION, null, List.of(problem(Severity.ERROR, "no-leader", "a", "")));
        assertTrue(verdict.startsWith("Applications: unknown; A broker group has no leader"), verdict);
    }

    @Test
    void problems_areGroupedByKind_withTheClustersFirst() {
        List<ProblemGroup> groups = ProblemGroup.byKind(
                List.of(
                        problem(Severity.WARNING, "dead-letters-open", "mail", ""),
                        problem(Severity.WARNING, "unreadable-queues", "Audit", ""),
                        problem(Severity.WARNING, "listener-stalled", "shipping/host", ""),
                        problem(Severity.ERROR, "unreadable-queues", "Orders", ""),
                        problem(Severity.WARNING, "of-a-later-release", "n0", "")),
                UiTexts.in("en"));

        assertEquals(
                List.of("of-a-later-release", "unreadable-queues", "listener-stalled", "dead-letters-open"),
                groups.stream().map(ProblemGroup::kind).toList());
        ProblemGroup mixed = groups.get(1);
        assertEquals(
                List.of("1 error", "1 warning", "Orders, Audit"),
                List.of(mixed.errors(), mixed.warnings(), mixed.preview()));
    }

    @Test
    void problem_linksToThePageOfItsSubject() {
        assertEquals("/groups/a%7Cb", card("listener-stalled", "a|b/host/1").link());
        assertEquals("/groups/billing", card("order-barrier", "Orders/billing").link());
        assertEquals(
                "/dead-letters/billing", card("dead-letters-open", "billing").link());
        assertEquals(
                "/transactions?group=shop", card("parked-transactions", "shop").link());
        assertEquals("/topics/Orders", card("setting-ignored", "topic Orders").link());
        assertEquals(
                "/brokers/a?find=deleteWhen",
                card("settings-differ", "deleteWhen").link());
        assertEquals("#nodes-a", card("of-a-later-release", "n0").link());
    }

    /** A user without Get on the cluster sees no subjects. */
    @Test
    void everyKind_hasAButton_evenWithoutASubject() {
        for (ConditionKind kind : ConditionKind.values()) {
            assertTrue(card(kind.code(), "").link().matches("[/#][a-z].*"), kind::code);
        }
    }

    private static String verdict(ProblemScope scope, @Nullable String team, List<ClusterProblem> all) {
        VerdictBanner banner = VerdictBanner.of(scope, team, all, UiTexts.in("en"));
        return banner.headline() + "; " + banner.detail();
    }

    private static ClusterProblem problem(Severity severity, String kind, String subject, String team) {
        return new ClusterProblem(severity, kind, subject, "a", "fact", "remedy", team);
    }

    private static ProblemCard card(String kind, String subject) {
        return ProblemCard.of(
                new ClusterProblem(Severity.WARNING, kind, subject, "a", "fact", "remedy"), UiTexts.in("zh"));
    }

    private static List<Member> loneLeader(String group, long timeMillis) {
        String json = """
                {"group":"%s","nodeId":"n0","address":"a:1","role":"LEADER","serving":true,"term":1,"leaderId":"n0",
                 "peers":{"n0":"a:2"},"timeMillis":%d}
                """.formatted(group, timeMillis);
        NodeStatus status = NodeStatus.fromJson(json.getBytes(StandardCharsets.UTF_8));
        return List.of(new Member("n0", "a:1", new Answer<>(status, null)));
    }
}
