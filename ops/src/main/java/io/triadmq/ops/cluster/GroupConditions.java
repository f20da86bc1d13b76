package io.triadmq.ops.cluster;

import io.triadmq.broker.service.access.sealing.KeyConditions;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.identity.GroupIdentity;
import java.time.Duration;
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
    /**
     * A new broker group raises its feature level (the version of its log formats) from 1 within this time. After that,
     * only an operator raises it.
     */
    private static final Duration FOUNDING_TIME = Duration.ofMinutes(1);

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
        Stream.concat(ArchiveHealth.foundByFollowers(statuses), firstLevel(statuses))
                .forEach(condition -> merged.put(List.of(condition.kind(), condition.subject()), condition));
        if (merged.values().stream().anyMatch(ConditionKind.FIRST_LEVEL::matches)) {
            // The missing user has the same cause, and its remedy does not name the credentials.
            merged.values().removeIf(GroupConditions::reportsNoUser);
        }
        return Stream.concat(IdentityConflicts.among(statuses).stream(), merged.values().stream())
                .toList();
    }

    private static Stream<NodeCondition> firstLevel(List<NodeStatus> statuses) {
        boolean canBeRaised = statuses.stream().allMatch(status -> status.knownLevel() > FeatureLevel.FIRST);
        return StopSafety.leaderAmong(statuses).stream()
                .filter(leader ->
                        canBeRaised && statuses.size() >= leader.roster().size())
                .filter(leader -> leader.featureLevel() == FeatureLevel.FIRST && isPastFounding(leader))
                .map(GroupConditions::describeFirstLevel);
    }

    private static NodeCondition describeFirstLevel(NodeStatus leader) {
        if (leader.restricted() && leader.conditions().stream().anyMatch(GroupConditions::reportsNoUser)) {
            return ConditionKind.FIRST_LEVEL.of(
                    leader.group(),
                    Severity.ERROR,
                    "the feature level is still 1, so the first user does not exist and nobody can log in",
                    "use the node credentials (innerClientAuthenticationCredentials). In the directory that triad init"
                            + " wrote, run TRIAD_ACCESS_KEY=triad-node TRIAD_SECRET_KEY=$(cat secrets/node.password)"
                            + " triad upgrade finalize");
        }
        return ConditionKind.FIRST_LEVEL.of(
                leader.group(),
                Severity.WARNING,
                "the feature level is still 1, so every feature that needs a higher one is off");
    }

    private static boolean reportsNoUser(NodeCondition condition) {
        return ConditionKind.CLUSTER_KEY_PENDING.matches(condition)
                && condition.problem().startsWith(KeyConditions.NO_USER);
    }

    private static boolean isPastFounding(NodeStatus leader) {
        GroupIdentity identity = leader.identity();
        return identity != null
                && identity.founded() != 0
                && leader.timeMillis() - identity.founded() > FOUNDING_TIME.toMillis();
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
