package io.triadmq.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.NodeStatusFixture;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.json.JsonMappers;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class StopSafetyTest {
    private static final long TERM = 4;
    private static final long COMMITTED = 100;

    private int members = 3;

    @Test
    void healthyGroup_canSpareAFollowerOrItsLeader() {
        assertEquals(
                new StopSafety(true, "g needs 2 of its 3 nodes, and n0, n2 vote and are caught up"),
                without("n1", follower("n1"), follower("n2")));
        assertTrue(without("n0", follower("n1"), follower("n2")).safe());
    }

    @Test
    void nodeThatIsDown_canBeStopped_butNoOtherOne() {
        assertTrue(without("n2", follower("n1")).safe());
        assertEquals(
                new StopSafety(false, "g needs 2 of its 3 nodes, but n2 does not answer"),
                without("n1", follower("n1")));
    }

    @Test
    void nodeThatCannotHelpToCommit_doesNotCount() {
        Map.of(
                        "has no vote yet", node("n2", "LEARNER", TERM, "n0", COMMITTED, null),
                        "has failed and does not vote", node("n2", "FAILED", TERM, "n0", COMMITTED, null),
                        "is 1 log entries behind", node("n2", "FOLLOWER", TERM, "n0", COMMITTED - 1, null),
                        "has a nearly full disk", node("n2", "FOLLOWER", TERM, "n0", COMMITTED, "SENDS"),
                        "is not in contact with the leader n0", node("n2", "FOLLOWER", TERM, null, COMMITTED, null))
                .forEach((reason, n2) -> assertEquals(
                        new StopSafety(false, "g needs 2 of its 3 nodes, but n2 " + reason),
                        without("n1", follower("n1"), n2)));
        assertFalse(without("n1", node("n2", "FOLLOWER", TERM + 1, "n0", COMMITTED, null))
                .safe());
    }

    @Test
    void groupOfFive_canSpareTwoNodes() {
        members = 5;
        assertTrue(without("n1", follower("n1"), follower("n2"), follower("n3")).safe());
        assertFalse(without("n1", follower("n1"), follower("n2")).safe());
    }

    @Test
    void groupOfOneOrTwo_canSpareNone() {
        members = 1;
        assertFalse(without("n0").safe());
        members = 2;
        assertFalse(without("n1", follower("n1")).safe());
    }

    @Test
    void learner_canBeStopped_andMakesNoMajority() {
        members = 4;
        ObjectNode json = JsonMappers.plain().valueToTree(node("n0", "LEADER", TERM, "n0", COMMITTED, null));
        ((ObjectNode) json.get("roster").get(3)).put("voter", false);
        NodeStatus leader = NodeStatus.fromJson(json.toString().getBytes(StandardCharsets.UTF_8));
        Map<String, NodeStatus> statuses = Map.of("n0", leader, "n1", follower("n1"), "n3", follower("n3"));

        assertTrue(StopSafety.of("n3", leader, statuses).safe());
        assertEquals(
                new StopSafety(false, "g needs 2 of its 3 voters, but n2 does not answer"),
                StopSafety.of("n1", leader, statuses));
    }

    @Test
    void nodeThatCouldNotComeBack_isNotSafeToStop() {
        NodeCondition expired = NodeCondition.error("certificate-expiry", "s", "the chain expired", "renew it");
        NodeCondition expiring = NodeCondition.warning("certificate-expiry", "s", "the chain expires", "renew it");
        NodeCondition unusable = NodeCondition.warning("certificate-not-reloaded", "s", "bad key", "repair it");

        assertEquals(
                new StopSafety(false, "n1 could not rejoin g: the chain expired; renew it"),
                without("n1", with(expired, "n1"), follower("n2")));
        assertFalse(without("n1", follower("n1"), with(expired, "n2")).safe(), "it would refuse its peer");
        assertFalse(without("n1", with(unusable, "n1"), follower("n2")).safe(), "it would not start");
        assertTrue(without("n1", with(expiring, "n1"), with(unusable, "n2")).safe());
        assertTrue(without("n1", with(expired, "n2")).safe(), "it is down already");
    }

    @Test
    void stalledNode_doesNotCount() {
        NodeCondition stalled = NodeCondition.error("node-stalled", "n2", "its disk hangs", "check it");
        assertFalse(without("n1", follower("n1"), with(stalled, "n2")).safe());
    }

    private NodeStatus with(NodeCondition condition, String id) {
        JsonMapper mapper = JsonMappers.plain();
        ObjectNode json = mapper.valueToTree(follower(id));
        json.putArray("conditions").add(mapper.valueToTree(condition));
        return NodeStatus.fromJson(json.toString().getBytes(StandardCharsets.UTF_8));
    }

    private StopSafety without(String nodeId, NodeStatus... followers) {
        NodeStatus leader = node("n0", "LEADER", TERM, "n0", COMMITTED - 1, null);
        Map<String, NodeStatus> statuses = new HashMap<>(Map.of("n0", leader));
        for (NodeStatus follower : followers) {
            statuses.put(follower.nodeId(), follower);
        }
        return StopSafety.of(nodeId, leader, statuses);
    }

    private NodeStatus follower(String id) {
        return node(id, "FOLLOWER", TERM, "n0", COMMITTED, null);
    }

    private NodeStatus node(String id, String role, long term, String leaderId, long applied, String refuses) {
        Map<String, String> peers = new LinkedHashMap<>();
        for (int i = 0; i < members; i++) {
            peers.put("n" + i, "host" + i + ":10912");
        }
        return NodeStatusFixture.of(id, role)
                .with("address", id + ":10911")
                .with("serving", role.equals("LEADER"))
                .with("term", term)
                .with("leaderId", leaderId)
                .with("peers", peers)
                .with("refuses", refuses)
                .with("lastIndex", COMMITTED)
                .with("durableIndex", COMMITTED)
                .with("committedIndex", COMMITTED)
                .with("appliedIndex", applied)
                .build();
    }
}
