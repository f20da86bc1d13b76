package io.triadmq.ops.cluster;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.identity.IdentityRule;
import io.triadmq.protocol.identity.IdentityRule.Verdict;
import io.triadmq.protocol.internal.ShellWords;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out why a running node is in no route, from the statuses of all nodes that have its broker group's name. Pure. */
final class UnroutedCauses {
    /** A node that has yielded its broker group's name reports one of these. */
    private static final List<ConditionKind> FENCES =
            List.of(ConditionKind.SITES_DIVERGED, ConditionKind.SUPERSEDED, ConditionKind.BROKER_NAME_TAKEN);

    private static final GroupIdentity UNKNOWN = new GroupIdentity("", 0, 0, /* established= */ false);

    private final String group;
    private final List<NodeStatus> routed;
    private final List<NodeStatus> all;

    /** @param all includes the routed nodes */
    UnroutedCauses(String group, List<NodeStatus> routed, List<NodeStatus> all) {
        this.group = group;
        this.routed = routed;
        this.all = all;
    }

    static GroupIdentity identityOf(NodeStatus node) {
        return Objects.requireNonNullElse(node.identity(), UNKNOWN);
    }

    /** @param refusal a NameServer's line about this node; null if it has too many refused nodes to describe each */
    NodeCondition ofRefused(NodeStatus node, @Nullable String refusal) {
        String line = refusal == null ? name(node) + " is refused by a NameServer" : refusal;
        return secondFounding(node)
                .or(() -> unfinishedTakeover(node))
                .or(() -> leftByTakeover(node))
                .or(() -> ownFence(node, line))
                .orElseGet(() -> ConditionKind.NOT_REGISTERED.of("", line));
    }

    /** For a node that only other NameServers route to, as behind a cut link. Empty if it belongs with the routed nodes. */
    Optional<NodeCondition> ofRoutedElsewhere(NodeStatus node) {
        return secondFounding(node)
                .or(() -> leftByTakeover(node))
                .or(() -> routed.stream()
                        .flatMap(other -> Stream.ofNullable(conflict(node, other)))
                        .findFirst());
    }

    /**
     * For a member that the leader's NameServers do not hear.
     *
     * @param leaderless the NameServers that route to this node, and to no leader
     */
    Optional<NodeCondition> ofCutOff(NodeStatus node, Set<String> leaderless) {
        boolean isLedElsewhere = routed.stream()
                .anyMatch(other -> other.serving()
                        && compare(node, other) == Verdict.SAME
                        && other.peers().containsKey(node.nodeId()));
        if (leaderless.isEmpty() || !isLedElsewhere) {
            return Optional.empty();
        }
        String nameServers = String.join(", ", leaderless);
        return Optional.of(ConditionKind.NODE_UNREACHABLE.of(
                node.nodeId(),
                name(node) + " runs, but is registered at NameServer " + nameServers
                        + ", which does not hear the leader",
                "repair the link between the sites, or the nodes' namesrvAddr"));
    }

    /** Empty if the node is a member, and no longer waits. */
    Optional<NodeCondition> ofWaiting(NodeStatus node, String entry) {
        Optional<NodeCondition> wait = node.conditions().stream()
                .filter(ConditionKind.WAITING_TO_JOIN::matches)
                .findFirst();
        NodeStatus witness = routed.stream()
                .filter(other -> other.lastIndex() > 0)
                .max(Comparator.comparingLong(NodeStatus::appliedIndex))
                .orElse(null);
        String listedAt = witness == null ? null : witness.peers().get(node.nodeId());
        if (witness == null || entry.equals(node.nodeId() + "-" + listedAt)) {
            return wait.map(own -> ConditionKind.WAITING_TO_JOIN.of(
                    node.nodeId(), "on " + group + ", " + own.problem(), own.advice()));
        }
        String problem = name(node) + " runs, but was not added, so it gets no messages";
        if (listedAt != null) {
            return Optional.of(ConditionKind.NODE_NOT_ADDED.of(
                    node.nodeId(),
                    problem + "; the member with its id is at " + listedAt,
                    "give this node a new id, and add it or replace " + node.nodeId() + " by it"));
        }
        return Optional.of(ConditionKind.NODE_NOT_ADDED.of(
                node.nodeId(),
                problem,
                "for a standby, run triad node add --learner " + ShellWords.quote(group) + " " + ShellWords.quote(entry)
                        + "; for a voter, leave out the option; or else stop the node"));
    }

    /** Founders that start empty, and reach no other member, found their broker group again under the same id. */
    private Optional<NodeCondition> secondFounding(NodeStatus node) {
        for (NodeStatus other : all) {
            if (isFoundedAgain(node, other)) {
                return Optional.of(secondFounding(node, other));
            }
            if (isFoundedAgain(other, node)) {
                return Optional.of(secondFounding(other, node));
            }
        }
        return Optional.empty();
    }

    private static boolean isFoundedAgain(NodeStatus second, NodeStatus original) {
        return IdentityConflicts.isFoundedAgain(identityOf(second), identityOf(original))
                && original.peers().size() > 1
                && original.peers().containsKey(second.nodeId());
    }

    private NodeCondition secondFounding(NodeStatus second, NodeStatus original) {
        return ConditionKind.IDENTITY_CONFLICT.of(
                group,
                "two broker groups have the name " + group + ": the original of " + founding(original) + " on "
                        + nodesWithOriginOf(original) + ", and a second one that was founded with empty stores at "
                        + founding(second) + " on " + nodesWithOriginOf(second),
                "keep all stores. To go on with the original, stop " + nodesWithOriginOf(second)
                        + ", and follow docs/operate/site-takeover.md#a-site-was-rebuilt-too-early");
    }

    private static Instant founding(NodeStatus node) {
        return Instant.ofEpochMilli(identityOf(node).origin());
    }

    private String nodesWithOriginOf(NodeStatus node) {
        return all.stream()
                .filter(other -> founding(other).equals(founding(node)))
                .map(NodeStatus::nodeId)
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** A sealed node is refused once the base has begun the new generation. The takeover can then only be finished. */
    private Optional<NodeCondition> unfinishedTakeover(NodeStatus node) {
        boolean awaitsChoice = successors(node).findAny().isEmpty()
                && node.conditions().stream().anyMatch(ConditionKind.SITES_DIVERGED::matches);
        if (!node.role().equals(GroupProblems.SEALED)
                || awaitsChoice
                || routed.stream().anyMatch(NodeStatus::serving)) {
            return Optional.empty();
        }
        String advice = successors(node)
                .filter(other -> other.voters().contains(other.nodeId()))
                .findFirst()
                .map(voter -> "run triad site takeover " + ShellWords.quote(voter.zone()))
                .orElse("start all nodes of the zone that takes over, and run triad site takeover ZONE");
        return Optional.of(ConditionKind.SEALED.of(
                node.nodeId(),
                name(node) + " is sealed for a takeover, and is refused",
                advice + " again to finish it"));
    }

    /** A node's own condition can be outdated: a fenced node does not learn that the operator has chosen the other site. */
    private Optional<NodeCondition> leftByTakeover(NodeStatus node) {
        return successors(node)
                .findAny()
                .map(successor -> ConditionKind.SUPERSEDED.of(
                        node.nodeId(),
                        name(node) + " has the store from before a site takeover, and " + successor.nodeId()
                                + " has a newer generation",
                        node.zone().isEmpty()
                                ? "keep this store, set the node's zone, and run triad site return ZONE"
                                : "keep this store, and run triad site return " + ShellWords.quote(node.zone())));
    }

    /** The routed nodes whose generation a takeover has made, and which supersedes this node's. */
    private Stream<NodeStatus> successors(NodeStatus node) {
        return routed.stream()
                .filter(other -> compare(other, node) == Verdict.SUPERSEDES
                        && identityOf(other).founded() == identityOf(node).founded()
                        && !identityOf(other).ancestors().isEmpty());
    }

    private Optional<NodeCondition> ownFence(NodeStatus node, String refusal) {
        for (ConditionKind kind : FENCES) {
            for (NodeCondition own : node.conditions()) {
                if (kind.matches(own)) {
                    // A node hides its texts from a user without rights, and only the NameServer knows who holds the
                    // name.
                    return Optional.of(
                            node.restricted() || kind == ConditionKind.BROKER_NAME_TAKEN
                                    ? kind.of(node.nodeId(), refusal)
                                    : kind.of(
                                            node.nodeId(), name(node) + " is refused: " + own.problem(), own.advice()));
                }
            }
        }
        return Optional.empty();
    }

    private @Nullable NodeCondition conflict(NodeStatus node, NodeStatus other) {
        GroupIdentity theirs = identityOf(other);
        String elsewhere = name(node) + " is in the routes of other NameServers than " + other.nodeId() + ", and ";
        if (IdentityRule.haveDiverged(identityOf(node), theirs)) {
            return ConditionKind.SITES_DIVERGED.of(
                    node.nodeId(),
                    elsewhere + "their sites have each taken the broker group over",
                    "keep all stores, and choose the site that goes on with triad site takeover ZONE --accept-loss");
        }
        return switch (compare(node, other)) {
            case SAME, UNDECIDED, SUPERSEDES -> null;
            case SUPERSEDED -> ConditionKind.SUPERSEDED.of(node.nodeId(), elsewhere + "has an older generation");
            case OUTRANKS, OUTRANKED, RIVAL ->
                ConditionKind.BROKER_NAME_TAKEN.of(
                        node.nodeId(), elsewhere + "belongs to another broker group of that name");
        };
    }

    private static Verdict compare(NodeStatus first, NodeStatus second) {
        return IdentityRule.compare(identityOf(first), identityOf(second));
    }

    private String name(NodeStatus node) {
        return node.nodeId() + " of " + group + " at " + node.address();
    }
}
