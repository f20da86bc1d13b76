package io.triadmq.ops.cluster;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Merges the conditions (health problems) that the nodes of one broker group report, and adds those that only a
 * comparison of the nodes reveals.
 */
public final class GroupConditions {

    private static final Comparator<NodeCondition> URGENCY =
            Comparator.comparing(NodeCondition::fails).thenComparing(ConditionKind::blocks);

    private GroupConditions() {}

    /** Returns each condition once, even if several nodes report it, and the conflicts between the nodes. */
    public static List<NodeCondition> of(List<NodeStatus> statuses) {
        Map<List<String>, NodeCondition> merged = new LinkedHashMap<>();
        // The leader knows the other nodes too, so its text says more.
        List<NodeStatus> leaderFirst = statuses.stream()
                .sorted(Comparator.comparing(status -> !status.serving()))
                .toList();
        for (NodeStatus status : leaderFirst) {
            for (NodeCondition condition : status.conditions()) {
                merged.merge(
                        List.of(condition.kind(), condition.subject()),
                        condition,
                        (first, second) -> URGENCY.compare(first, second) >= 0 ? first : second);
            }
        }
        if (statuses.stream().anyMatch(status -> status.archiveLagMillis() != null)) {
            statuses.stream()
                    .filter(status -> status.archiveLagMillis() == null)
                    .map(status -> ConditionKind.ARCHIVE_UNSET.of(
                            status.nodeId(),
                            status.nodeId() + " has no archiveUrl, so nothing is archived while it leads"))
                    .forEach(condition -> merged.put(List.of(condition.kind(), condition.subject()), condition));
        }
        return Stream.concat(IdentityConflicts.among(statuses).stream(), merged.values().stream())
                .toList();
    }

    /** Describes the conditions that fail a health check, without trailing periods. */
    public static List<String> errors(String group, List<NodeStatus> statuses) {
        return describe(group, statuses, true);
    }

    /** Describes the conditions that are only warnings, without trailing periods. */
    public static List<String> warnings(String group, List<NodeStatus> statuses) {
        return describe(group, statuses, false);
    }

    private static List<String> describe(String group, List<NodeStatus> statuses, boolean failing) {
        return of(statuses).stream()
                .filter(condition -> condition.fails() == failing)
                .map(condition -> ClusterProblem.reported(group, condition).line())
                .toList();
    }
}
