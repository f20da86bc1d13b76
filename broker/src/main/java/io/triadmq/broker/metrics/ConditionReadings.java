package io.triadmq.broker.metrics;

import io.triadmq.metrics.Family;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.ProblemScope;
import java.util.List;

/** Publishes the node's current "conditions", the problems that {@code triad status} shows, as metrics. */
public final class ConditionReadings {
    private static final Metric CONDITIONS = Metric.gauge(
            Area.NODE,
            "triad_conditions",
            "Conditions that strand messages on this node; triad doctor says what to do.",
            "severity");
    private static final Metric CONDITION_ACTIVE = Metric.gauge(
            Area.NODE, "triad_condition_active", "1 for each current condition.", "kind", "subject", "severity");
    private static final Metric CONDITION_OWNER = Metric.gauge(
            Area.NODE,
            "triad_condition_owner",
            "1 for each current condition, with its scope and team, and the topic or consumer group that names the team."
                    + " The label blocking is true if the condition stops a consumer group.",
            "kind",
            "subject",
            "severity",
            "scope",
            "team",
            "topic",
            "consumer_group",
            "blocking");

    private ConditionReadings() {}

    public static void read(List<NodeCondition> conditions, Readings readings) {
        Family counts = readings.family(CONDITIONS).add(0, NodeCondition.ERROR).add(0, NodeCondition.WARNING);
        Family each = readings.family(CONDITION_ACTIVE);
        Family owners = readings.family(CONDITION_OWNER);
        for (NodeCondition condition : conditions) {
            counts.add(1, condition.severity());
            each.add(1, condition.kind(), condition.subject(), condition.severity());
            owners.add(
                    1,
                    condition.kind(),
                    condition.subject(),
                    condition.severity(),
                    ProblemScope.ofKind(condition.kind()).label(),
                    condition.team(),
                    condition.topic(),
                    condition.consumerGroup(),
                    Boolean.toString(ConditionKind.blocks(condition)));
        }
    }
}
