package io.triadmq.ops.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.identity.IdentityRule;
import io.triadmq.protocol.internal.site.SiteState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose ids start with {@code w} are in the zone that takes over. */
final class GroupPlannerTest {
    private static final GroupIdentity FIRST = new GroupIdentity("g", 1, 0, false);

    private List<String> voters = List.of("e0", "e1", "w0", "w1");
    private List<String> oldVoters = List.of();
    private List<SiteState.Run> seals = List.of();
    private GroupIdentity identity = FIRST;
    private SiteState.Takeover takeover;
    private SiteState.Archive archive;
    private int level = 8;
    private boolean otherSiteTookOver;

    /** Entry 2 was acknowledged if a majority holds it. */
    @ParameterizedTest
    @ValueSource(strings = {"e0 e1 w0", "e0 e1 w0 w1", "e0 e1 e2 w0 w1", "e0 e1 e2 w0 w1 w2"})
    void proof_neverLosesAnAcknowledgedEntry_whicheverNodesHoldItOrAnswer(String ids) {
        voters = List.of(ids.split(" ", -1));
        int size = voters.size();
        int proofs = 0;
        for (int holders = 0; holders < 1 << size; holders++) {
            for (int answering = 0; answering < 1 << size; answering++) {
                List<SiteNode> nodes = new ArrayList<>();
                for (int i = 0; i < size; i++) {
                    if (((answering >> i) & 1) == 1) {
                        nodes.add(node(voters.get(i), 1L + ((holders >> i) & 1)));
                    }
                }
                if (new GroupPlanner("a", "west", nodes, new GroupPlanner.Evidence(0, false, false)).decide(nodes, 9)
                                instanceof GroupPlan.Move move
                        && move.isProven()) {
                    proofs++;
                    assertTrue(
                            2 * Integer.bitCount(holders) <= size
                                    || move.base().log().lastIndex() == 2,
                            nodes::toString);
                    assertTrue(2 * (size - nodes.size()) <= size, "the unsealed nodes have a majority");
                }
            }
        }
        assertTrue(proofs > 0);
    }

    @Test
    void jointConfiguration_needsWitnessesInBothHalves() {
        assertTrue(move(0).isProven());
        oldVoters = List.of("e0", "e1", "w0");
        assertFalse(move(0).isProven());
    }

    @Test
    void newerGenerationAtANameServerOrInTheArchive_preventsTheProof_andIsGivenUp() {
        assertFalse(move(77).isProven());
        archive = new SiteState.Archive(88, null, null);
        assertEquals(List.of(77L, 88L), move(77).abandoned());
    }

    @Test
    void missingArchivedSegments_preventTheProof() {
        archive = new SiteState.Archive(0, "2 segments are missing", null);
        assertEquals(List.of("2 segments are missing"), move(0).gaps());
    }

    @Test
    void silentTargetOfAnEarlierRun_preventsTheProof_andCannotStopTheNewGeneration() {
        seals = List.of(new SiteState.Run(5, "east", List.of("e0")));
        assertFalse(move(0).isProven());
        assertEquals(List.of(5L), move(0).abandoned());
        assertEquals(IdentityRule.Verdict.SUPERSEDES, IdentityRule.compare(generation(9, 0L, 5L), generation(5, 0L)));
        assertEquals(IdentityRule.Verdict.RIVAL, IdentityRule.compare(generation(9, 0L), generation(5, 0L)));
    }

    @Test
    void baseThatLacksTheLastFork_hasNoProof() {
        identity = generation(5, 0L);
        takeover = new SiteState.Takeover("east", true, 2, List.of("e0", "e1"), voters, "");
        assertFalse(move(0).isProven());
    }

    @Test
    void siteThatHasNotReturned_keepsItsRecordedVotes() {
        identity = generation(5, 0L);
        takeover = new SiteState.Takeover("east", true, 1, List.of("e0", "e1"), voters, "");
        voters = List.of("e0", "e1");
        assertEquals(List.of("e0", "e1", "w0", "w1"), move(0).homeVoters());
    }

    @Test
    void zoneWithAllVotes_stillRecordsALoss_ifTheOtherSiteTookOver() {
        voters = List.of("w0", "w1");
        assertInstanceOf(GroupPlan.Moved.class, plan(0));
        otherSiteTookOver = true;
        assertFalse(move(0).isProven());
    }

    private static GroupIdentity generation(long generation, Long... ancestors) {
        return new GroupIdentity("g", 1, generation, false).withAncestors(List.of(ancestors));
    }

    private GroupPlan.Move move(long newestRegistered) {
        return assertInstanceOf(GroupPlan.Move.class, plan(newestRegistered));
    }

    private GroupPlan plan(long newestRegistered) {
        return new GroupPlanner(
                        "a",
                        "west",
                        List.of(node("w0", 1), node("w1", 2)),
                        new GroupPlanner.Evidence(newestRegistered, false, otherSiteTookOver))
                .expect();
    }

    private SiteNode node(String id, long lastIndex) {
        SiteState.Log log = new SiteState.Log(
                1, 1, lastIndex, true, List.of("e0", "e1", "e2", "w0", "w1", "w2"), voters, oldVoters);
        return new SiteNode(
                id,
                new SiteState(
                        "a",
                        id,
                        id.startsWith("w") ? "west" : "east",
                        identity,
                        null,
                        false,
                        false,
                        false,
                        level,
                        log,
                        0,
                        0,
                        seals,
                        takeover,
                        List.of(),
                        archive));
    }
}
