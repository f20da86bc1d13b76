package io.triadmq.ops.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.command.NodeStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupConditionsTest {
    @Test
    void nodeOfAnOlderRelease_hasNoConditions() {
        assertEquals(List.of(), GroupConditions.of(List.of(NodeStatus.fromJson("{}".getBytes(UTF_8)))));
    }

    @Test
    void conditionOfSeveralNodes_isListedOnce_withItsHighestSeverity() {
        List<NodeStatus> statuses = List.of(node("warning"), node("error"), node("error"));

        assertEquals(List.of("on broker-a, it is stuck: free it"), GroupConditions.errors("broker-a", statuses));
        assertEquals(List.of(), GroupConditions.warnings("broker-a", statuses));
    }

    @Test
    void unknownSeverity_isAWarning() {
        assertEquals(
                1, GroupConditions.warnings("broker-a", List.of(node("notice"))).size());
    }

    private static NodeStatus parse(String json) {
        return NodeStatus.fromJson(json.replace('\'', '"').getBytes(UTF_8));
    }

    private static NodeStatus node(String severity) {
        String json = "{'conditions':[{'kind':'k','subject':'s','severity':'" + severity
                + "','problem':'it is stuck','advice':'free it','addedLater':1}]}";
        return NodeStatus.fromJson(parse(json).toJson());
    }
}
