package io.triadmq.ops.cluster;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whether a broker group keeps a working majority without one of its nodes. A node whose state is unknown does not count.
 *
 * <p>The check counts another node towards the majority if that node answers, votes, follows the current leader, has
 * applied all committed entries, has disk space and is not stalled. If the node that you want to stop is running, the
 * check also makes sure that it could rejoin. Its TLS files must be usable, and neither its certificates nor those of a
 * voter may have expired.
 *
 * <p>{@code triad node safe-to-stop} needs one NameServer and no credentials. The leader is safe to stop too, because
 * it transfers leadership. A broker group of 1 or 2 nodes is never safe. If the stop is not safe, or the command cannot
 * find out, the command exits with 1 and names the nodes that do not count.
 *
 * @param safe the other nodes that vote and are caught up are a majority of all voters
 * @param explanation one line that names the nodes, without a final full stop
 */
public record StopSafety(boolean safe, String explanation) {
    static StopSafety unsafe(String reason) {
        return new StopSafety(/* safe= */ false, reason);
    }

    /** The serving leader of the newest term. */
    public static Optional<NodeStatus> leaderAmong(Collection<NodeStatus> statuses) {
        return statuses.stream().filter(NodeStatus::serving).max(Comparator.comparingLong(NodeStatus::term));
    }

    /**
     * Judges the stop of one member.
     *
     * @param leader the leader's status, which gives the term and the commit index that the others must have reached
     * @param statuses by node id; the members that did not answer are absent
     */
    public static StopSafety of(String nodeId, NodeStatus leader, Map<String, NodeStatus> statuses) {
        NodeCondition obstacle = obstacleToRejoin(nodeId, leader, statuses);
        if (obstacle != null) {
            return unsafe(nodeId + " could not rejoin " + leader.group() + ": " + obstacle.problem() + "; "
                    + obstacle.advice());
        }
        if (leader.hasLearner(nodeId)) {
            return new StopSafety(
                    /* safe= */ true, nodeId + " is a learner, and " + leader.group() + " does not need its vote");
        }
        int members = leader.voters().size();
        String kind = members == leader.roster().size() ? " node" : " voter";
        int majority = members / 2 + 1;
        if (members - 1 < majority) {
            return unsafe(leader.group() + " has " + members + kind + (members == 1 ? "" : "s")
                    + ", and only a broker group of 3 or more keeps its majority when a node stops");
        }
        List<String> counted = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (String other : leader.voters()) {
            if (other.equals(nodeId)) {
                continue;
            }
            String problem = problem(statuses.get(other), leader);
            if (problem == null) {
                counted.add(other);
            } else {
                problems.add(other + " " + problem);
            }
        }
        String needed = leader.group() + " needs " + majority + " of its " + members + kind + "s";
        return counted.size() >= majority
                ? new StopSafety(
                        /* safe= */ true, needed + ", and " + String.join(", ", counted) + " vote and are caught up")
                : unsafe(needed + ", but " + String.join("; ", problems));
    }

    /**
     * Open connections outlive their certificates, but a new one needs valid certificates on both sides. A node also does not
     * start with TLS files that it could not reload. A node that is down has nothing to lose.
     */
    private static @Nullable NodeCondition obstacleToRejoin(
            String nodeId, NodeStatus leader, Map<String, NodeStatus> statuses) {
        if (!statuses.containsKey(nodeId)) {
            return null;
        }
        for (NodeStatus node : statuses.values()) {
            boolean own = node.nodeId().equals(nodeId);
            for (NodeCondition condition : node.conditions()) {
                boolean expired = ConditionKind.CERTIFICATE_EXPIRY.matches(condition) && condition.fails();
                boolean unusable = ConditionKind.CERTIFICATE_NOT_RELOADED.matches(condition);
                if (own ? expired || unusable : expired && !leader.hasLearner(node.nodeId())) {
                    return condition;
                }
            }
        }
        return null;
    }

    private static @Nullable String problem(@Nullable NodeStatus node, NodeStatus leader) {
        if (node == null) {
            return "does not answer";
        }
        String withoutVote = GroupProblems.withoutVote(node);
        if (withoutVote != null) {
            return withoutVote;
        }
        if (node.refuses() != null) {
            return "has a nearly full disk";
        }
        if (node.conditions().stream().anyMatch(ConditionKind.NODE_STALLED::matches)) {
            return "is stalled";
        }
        if (node.term() != leader.term() || !leader.nodeId().equals(node.leaderId())) {
            return "is not in contact with the leader " + leader.nodeId();
        }
        // The leader never counts as behind. Under load its applied index trails its own commit index, but it has every
        // committed entry.
        boolean leads = node.nodeId().equals(leader.nodeId());
        long behind = leader.committedIndex() - node.appliedIndex();
        return leads || behind <= 0 ? null : "is " + behind + " log entries behind";
    }
}
