package io.triadmq.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.NodeStatusFixture;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RestorableMoment;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A node of an older release reports its lag, but no restorable moment. */
final class ArchiveHealthTest {
    private static final long NOW = 1_000_000;
    private static final RestorableMoment WHOLE = new RestorableMoment(NOW - 300_000, null);
    private static final RestorableMoment FAULTY = new RestorableMoment(NOW - 900_000, "log/x is missing");

    @Test
    void leaderThatChecks_isBelieved_overAFollowersOlderFinding() {
        RestorableMoment fresh = new RestorableMoment(NOW, null);
        List<NodeStatus> group = List.of(node("n0", 0, fresh), node("n1", 0, FAULTY));
        assertEquals(fresh, ArchiveHealth.restorable(group.get(0), group));
        assertNull(ArchiveHealth.restorable(group.get(1), group));
        assertEquals(List.of(), GroupConditions.of(group));
    }

    @Test
    void olderLeader_isJudgedByItsLag_whileTheFollowersFindNothingWrong() {
        List<NodeStatus> group = List.of(node("n0", 2_000, null), node("n1", 0, WHOLE), node("n2", 0, null));
        assertEquals(new RestorableMoment(NOW - 2_000, null), ArchiveHealth.restorable(group.get(0), group));
        assertEquals(List.of(), GroupConditions.of(group));
    }

    @Test
    void olderLeaderWithoutLag_failsTheStatus_ifAFollowerHasFoundAFault() {
        List<NodeStatus> group = List.of(node("n0", 0, null), node("n1", 0, WHOLE), node("n2", 0, FAULTY));
        assertEquals(FAULTY, ArchiveHealth.restorable(group.get(0), group));
        NodeCondition condition = GroupConditions.of(group).get(0);
        assertTrue(condition.fails() && condition.problem().contains("log/x is missing"), condition::toString);
    }

    @Test
    void olderLeaderWhoseUploadsFail_showsWhatAFollowerHasSeen_becauseItsLagStartsAtItsElection() {
        NodeStatus leader = node("n0", 1_000, null, ConditionKind.ARCHIVE_FAILING.of("n0", Severity.WARNING, "503"));
        assertEquals(WHOLE, ArchiveHealth.restorable(leader, List.of(leader, node("n1", 0, WHOLE))));
        assertEquals(
                new RestorableMoment(RestorableMoment.UNKNOWN, null),
                ArchiveHealth.restorable(leader, List.of(leader)));
    }

    /** n0 leads. */
    private static NodeStatus node(
            String id, long lag, @Nullable RestorableMoment moment, NodeCondition... conditions) {
        boolean leads = id.equals("n0");
        return NodeStatusFixture.of(id, leads ? "LEADER" : "FOLLOWER")
                .with("address", id)
                .with("serving", leads)
                .with("leaderId", "n0")
                .with("lastIndex", 9)
                .with("durableIndex", 9)
                .with("committedIndex", 9)
                .with("appliedIndex", 9)
                .with("conditions", List.of(conditions))
                .with("featureLevel", 5)
                .with("knownLevel", 5)
                .with("groupId", "id")
                .with("lastTerm", 1L)
                .with("timeMillis", NOW)
                .with("archiveLagMillis", lag)
                .with("restorable", moment)
                .build();
    }
}
