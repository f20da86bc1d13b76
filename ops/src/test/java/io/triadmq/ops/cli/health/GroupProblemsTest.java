package io.triadmq.ops.cli.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.ops.cluster.GroupProblems;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.NodeSite;
import io.triadmq.ops.cluster.NodeView;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.json.JsonMappers;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

final class GroupProblemsTest {
    @Test
    void nodeWithAnEmptyStore_saysWhomItWaitsFor() {
        assertEquals(
                "no reachable node leads broker-a: n2 has an empty store and joins when n0 runs too",
                problem(status("n1", null), status("n2", List.of("n0"))));
        assertEquals(
                "no reachable node leads broker-a: n2 has an empty store and joins when n0 and n1 run too",
                problem(status("n2", List.of("n0", "n1"))));
        assertEquals(
                "no reachable node leads broker-a: n2 has an empty store and joins when the other nodes have"
                        + " caught up",
                problem(status("n2", List.of())));
    }

    @Test
    void nodeThatMayHaveLostData_saysWhatItWaitsFor_andWhatHelps() throws Exception {
        ObjectMapper json = JsonMappers.plain();
        ObjectNode fields = json.valueToTree(FakeNode.status("n2", "LEARNER", List.of("n0"), null));
        fields.put("lastIndex", 10)
                .putPOJO(
                        "conditions",
                        List.of(NodeCondition.error(
                                NodeCondition.WAITING_TO_JOIN, "n2", "n2 had a power cut", "start n0")));
        assertEquals(
                "no reachable node leads broker-a: n2 may have lost data and waits for n0; on broker-a, n2 had a power cut: start n0",
                problem(json.readValue(json.writeValueAsBytes(fields), NodeStatus.class)));
    }

    @Test
    void otherwise_aMajorityIsMissing() {
        assertEquals(
                "no reachable node leads broker-a: a majority of its nodes must run (triad cluster restart NODE starts"
                        + " one of a local cluster)",
                problem(status("n1", null)));
    }

    @Test
    void fullDisk_isNamed_alsoUnderALeader() {
        assertEquals(
                "the disk of n0 of broker-a is nearly full, so it refuses sends while it leads: free disk space",
                problem(FakeNode.status("n0", true, null, "SENDS"), status("n1", null)));
    }

    @Test
    void nodeWithoutAVote_isNamed_alsoUnderALeader() {
        NodeStatus leader = FakeNode.status("n0", true, null, null);
        assertEquals(
                "n2 of broker-a has no vote yet: do not stop another node",
                problem(leader, status("n1", null), FakeNode.status("n2", "LEARNER", null, null)));
        assertEquals(
                "n1 of broker-a has no vote yet: do not stop another node",
                problem(leader, FakeNode.status("n1", "LEARNER", List.of("n2"), null)));
        assertEquals(
                "n1 of broker-a has failed and does not vote: do not stop another node",
                problem(leader, FakeNode.status("n1", "FAILED", null, null)));
    }

    /** The explanation of the missing leader already names the node. */
    @Test
    void newcomerThatWaits_isNamedOnce() {
        assertEquals(
                "no reachable node leads broker-a: n2 has an empty store and joins when n0 runs too",
                problem(status("n1", null), FakeNode.status("n2", "LEARNER", List.of("n0"), null)));
    }

    @Test
    void groupThatHasNoMajorityWithoutANode_saysWhoIsMissing() {
        NodeStatus votes = status("n1", null);
        NodeStatus filled = FakeNode.status("n2", "LEARNER", null, null);
        NodeView own = view(0, 10, votes);
        assertEquals(List.of(), GroupProblems.missingWithout(own.plan(), List.of(own)), "a group of one");
        assertEquals(List.of(), missingWithout(own, view(1, 11, votes), view(2, 12, votes)));
        assertEquals(
                List.of("broker-a-n2 has no vote yet"), missingWithout(own, view(1, 11, votes), view(2, 12, filled)));
        assertEquals(
                List.of("broker-a-n1 does not answer", "broker-a-n2 is not running"),
                missingWithout(own, view(1, 11, null), view(2, 0, null)));
        assertEquals(
                List.of(),
                missingWithout(own, view(1, 11, votes), view(2, 0, null), view(3, 13, votes), view(4, 14, votes)),
                "three of five are enough");
    }

    private static List<String> missingWithout(NodeView own, NodeView... others) {
        return GroupProblems.missingWithout(
                own.plan(), Stream.concat(Stream.of(own), Stream.of(others)).toList());
    }

    private static NodeView view(int number, long pid, @Nullable NodeStatus status) {
        String name = "broker-a-n" + number;
        NodePlan plan = new NodePlan(
                name,
                NodePlan.Kind.BROKER,
                "broker-a",
                "n" + number,
                NodeSite.at("127.0.0.1"),
                1_000 + number,
                2_000 + number,
                Path.of(name));
        return new NodeView(plan, pid, status, status == null ? "connection refused" : null);
    }

    private static String problem(NodeStatus... statuses) {
        return String.join("; ", GroupProblems.of("broker-a", List.of(statuses)));
    }

    private static NodeStatus status(String nodeId, @Nullable List<String> awaited) {
        return FakeNode.status(nodeId, false, awaited, null);
    }
}
