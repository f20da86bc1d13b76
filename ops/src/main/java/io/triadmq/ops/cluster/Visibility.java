package io.triadmq.ops.cluster;

import io.triadmq.protocol.command.NodeStatus;
import java.util.Collection;

/** How much of a cluster its nodes show to a user. */
public enum Visibility {
    /** The user has Get or Update on the cluster, or the brokers check no rights. */
    WHOLE_CLUSTER,
    /** The nodes show the topics and consumer groups on which the user has rights. */
    OWN,
    /** The nodes name nothing in their status: they know no such user, or one of them is older than 0.8.0. */
    NO_NAMES;

    public static Visibility of(NodeStatus node) {
        if (!node.restricted()) {
            return WHOLE_CLUSTER;
        }
        return node.byRights() ? OWN : NO_NAMES;
    }

    /** The least that one of these nodes shows. Without a node, nothing is known to be hidden. */
    public static Visibility of(Collection<NodeStatus> nodes) {
        return nodes.stream().map(Visibility::of).max(Visibility::compareTo).orElse(WHOLE_CLUSTER);
    }
}
