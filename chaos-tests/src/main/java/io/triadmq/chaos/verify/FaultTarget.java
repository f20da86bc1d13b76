package io.triadmq.chaos.verify;

import io.triadmq.ops.cluster.ClusterException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The node that a user's command acts on. The names come from the cluster, and a command may pass them to ssh, which joins its
 * arguments into shell text. So a name that a shell or an option parser would interpret is refused.
 *
 * @param host of the node's Raft address
 */
record FaultTarget(String group, String nodeId, String host, String raftPort) {
    private static final Pattern PLAIN = Pattern.compile("[\\w:][\\w.:-]*");

    FaultTarget {
        for (String name : List.of(group, nodeId, host, raftPort)) {
            if (!PLAIN.matcher(name).matches()) {
                throw new ClusterException("cannot pass '" + name
                        + "' to a fault command: expected letters, digits and _ . : - with no leading - or dot");
            }
        }
    }

    static FaultTarget of(GroupView view, String nodeId) {
        String address = Objects.requireNonNull(view.members().get(nodeId));
        int colon = address.lastIndexOf(':');
        return new FaultTarget(
                view.name(),
                nodeId,
                address.substring(0, colon).replaceAll("^\\[|]$", ""),
                address.substring(colon + 1));
    }

    String name() {
        return group + "-" + nodeId;
    }

    /** {@code $1} to {@code $5}. */
    List<String> arguments() {
        return List.of(name(), host, raftPort, group, nodeId);
    }
}
