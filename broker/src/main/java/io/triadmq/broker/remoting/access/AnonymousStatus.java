package io.triadmq.broker.remoting.access;

import io.triadmq.broker.service.access.Caller;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.ProblemScope;
import io.triadmq.protocol.json.JsonMappers;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Removes the names of topics, consumer groups and clients from a node's status, for a sender without Get on the
 * cluster. Kind and severity of each reported problem ("condition") stay, so that a health check without credentials
 * still fails. A user sees the whole conditions of its own topics and consumer groups.
 */
final class AnonymousStatus {
    /** These name only nodes, and an operator needs them while the broker group has no user yet. */
    private static final Set<ConditionKind> PUBLIC_KINDS =
            Set.of(ConditionKind.WAITING_TO_JOIN, ConditionKind.CLUSTER_KEY_PENDING);

    private static final String NEEDS_RIGHT =
            "for the details, your user needs Get on the cluster; the command line takes the user from"
                    + " its context, or else from TRIAD_ACCESS_KEY and TRIAD_SECRET_KEY";

    private static final String OF_OTHERS =
            "it concerns no topic or consumer group that your user may see; the option --team leaves"
                    + " it out. For the details, your user needs Get on the cluster";

    private static final JsonMapper MAPPER = JsonMappers.plain();

    private AnonymousStatus() {}

    /** For a sender without a valid signature. */
    static Command of(Command answer) {
        return rewrite(answer, /* byRights= */ false, conditions -> conditions.map(AnonymousStatus::withoutNames));
    }

    /** @param onlyOwn leaves out the conditions of other applications, instead of only their names */
    static Command of(Command answer, Caller caller, boolean onlyOwn) {
        return rewrite(
                answer,
                /* byRights= */ true,
                conditions -> conditions.flatMap(condition -> {
                    if (ProblemScope.ofKind(condition.kind()) == ProblemScope.CLUSTER) {
                        return Stream.of(withoutNames(condition));
                    }
                    if (isOwn(condition, caller)) {
                        return Stream.of(condition);
                    }
                    return onlyOwn ? Stream.empty() : Stream.of(withoutNames(condition, OF_OTHERS));
                }));
    }

    /** Sub on a topic is not enough, because teams subscribe to each other's topics. */
    private static boolean isOwn(NodeCondition condition, Caller caller) {
        String group = condition.consumerGroup();
        String topic = condition.topic();
        return group.isEmpty()
                ? !topic.isEmpty() && caller.problemWith(Resources.topic(topic, Need.Action.GET)) == null
                : new Viewer(caller).maySee(group);
    }

    private static Command rewrite(Command answer, boolean byRights, UnaryOperator<Stream<NodeCondition>> filter) {
        byte[] body = answer.body();
        if (body == null) {
            return answer;
        }
        ObjectNode status = (ObjectNode) MAPPER.readTree(body);
        status.put("restricted", true).put("byRights", byRights);
        List<NodeCondition> shown = filter.apply(NodeStatus.fromJson(body).conditions().stream())
                .distinct()
                .toList();
        status.remove("conditions");
        if (!shown.isEmpty()) {
            status.set("conditions", MAPPER.valueToTree(shown));
        }
        return answer.withBody(MAPPER.writeValueAsBytes(status));
    }

    private static NodeCondition withoutNames(NodeCondition condition) {
        return withoutNames(condition, NEEDS_RIGHT);
    }

    private static NodeCondition withoutNames(NodeCondition condition, String advice) {
        return PUBLIC_KINDS.stream().anyMatch(kind -> kind.matches(condition))
                ? condition
                : new NodeCondition(
                                condition.kind(),
                                "",
                                condition.severity(),
                                "a node reports " + condition.kind(),
                                advice)
                        .withNonBlocking(condition.nonBlocking());
    }
}
