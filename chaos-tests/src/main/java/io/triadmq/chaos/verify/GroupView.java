package io.triadmq.chaos.verify;

import io.triadmq.ops.cluster.GroupProblems;
import io.triadmq.ops.cluster.StopSafety;
import io.triadmq.protocol.command.NodeStatus;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One broker group at one moment.
 *
 * @param members Raft addresses by node id
 * @param statuses of the members that answered, by node id
 */
record GroupView(String name, SortedMap<String, String> members, Map<String, NodeStatus> statuses) {

    Optional<NodeStatus> leader() {
        return StopSafety.leaderAmong(statuses.values());
    }

    String nameOf(String nodeId) {
        return name + "-" + nodeId;
    }

    /** Why a member takes no part, in words that follow its name; null if it does. */
    @Nullable
    String absence(String nodeId) {
        NodeStatus status = statuses.get(nodeId);
        if (status == null) {
            return "does not answer";
        }
        boolean follows = leader().filter(leader ->
                        leader.term() == status.term() && leader.nodeId().equals(status.leaderId()))
                .isPresent();
        return follows ? GroupProblems.withoutVote(status) : "has no leader";
    }

    /** The members that take no part or have restarted since an earlier view, with the reason. */
    SortedMap<String, String> disruptedSince(GroupView earlier) {
        SortedMap<String, String> found = new TreeMap<>();
        for (String id : members.keySet()) {
            String absence = absence(id);
            NodeStatus before = earlier.statuses.get(id);
            NodeStatus now = statuses.get(id);
            if (absence != null) {
                found.put(id, absence);
            } else if (before != null && now != null && before.startMillis() != now.startMillis()) {
                found.put(id, "has restarted");
            }
        }
        return found;
    }

    /** As {@link #disruptedSince}, and the members that have not applied what was committed in the earlier view. */
    SortedMap<String, String> unreadySince(GroupView earlier) {
        SortedMap<String, String> found = disruptedSince(earlier);
        long committed = earlier.leader().map(NodeStatus::committedIndex).orElse(Long.MAX_VALUE);
        statuses.forEach((id, status) -> {
            if (status.appliedIndex() < committed) {
                found.putIfAbsent(id, "is catching up");
            }
        });
        return found;
    }
}
