package io.triadmq.broker.remoting.access;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;

/**
 * Removes the names of topics, consumer groups and clients from a node's status, for a sender without Get on the
 * cluster. Kind and severity of each reported problem ("condition") stay, so that a health check without credentials
 * still fails.
 */
final class AnonymousStatus {
    /** These name only nodes, and an operator needs them while the broker group has no user yet. */
    private static final Set<ConditionKind> PUBLIC_KINDS =
            Set.of(ConditionKind.WAITING_TO_JOIN, ConditionKind.CLUSTER_KEY_PENDING);

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private AnonymousStatus() {}

    static Command of(Command answer) {
        byte[] body = answer.body();
        if (body == null) {
            return answer;
        }
        try {
            ObjectNode status = (ObjectNode) MAPPER.readTree(body);
            status.put("restricted", true);
            List<NodeCondition> shown = NodeStatus.fromJson(body).conditions().stream()
                    .map(AnonymousStatus::withoutNames)
                    .distinct()
                    .toList();
            if (!shown.isEmpty()) {
                status.set("conditions", MAPPER.valueToTree(shown));
            }
            return answer.withBody(MAPPER.writeValueAsBytes(status));
        } catch (IOException e) {
            throw new UncheckedIOException("a node can read its own status", e);
        }
    }

    private static NodeCondition withoutNames(NodeCondition condition) {
        return PUBLIC_KINDS.stream().anyMatch(kind -> kind.matches(condition))
                ? condition
                : new NodeCondition(
                                condition.kind(),
                                "",
                                condition.severity(),
                                "a node reports " + condition.kind(),
                                "for the details, your user needs Get on the cluster; the command line takes the user from"
                                        + " its context, or else from TRIAD_ACCESS_KEY and TRIAD_SECRET_KEY")
                        .withNonBlocking(condition.extensions().isNonBlocking());
    }
}
