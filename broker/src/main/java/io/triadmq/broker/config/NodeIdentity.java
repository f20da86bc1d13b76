package io.triadmq.broker.config;

import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.Roster;
import java.util.List;

/**
 * Identifies a node within its cluster and broker group, as configured.
 *
 * <p>To <i>found</i> a broker group is to create it at the first start. Its founders are its initial Raft members.
 *
 * @param cluster the cluster's name
 * @param group the broker group's name, RocketMQ's {@code brokerName}
 * @param nodeId one of the ids in {@code peers}
 * @param peers the seed list: the founders of a new broker group, or the nodes that a new node contacts. {@code
 *     LiveRoster} has the current members
 * @param zone the node's rack or availability zone; empty if not set
 * @param mayLead if false, this node leads only while no other node can
 * @param joins whether this node has no seed list, and finds an existing broker group through the NameServers
 */
public record NodeIdentity(
        String cluster, String group, String nodeId, List<Peer> peers, String zone, boolean mayLead, boolean joins) {

    public NodeIdentity {
        peers = List.copyOf(peers);
        String id = nodeId;
        if (peers.stream().noneMatch(peer -> peer.id().equals(id))) {
            throw new ConfigException("key 'dLegerSelfId' is '" + nodeId + "', which is not in dLegerPeers "
                    + peers.stream().map(Peer::id).toList());
        }
    }

    /** This node's index in the seed list, from 1. A founder uses it as its broker id while it is a follower. */
    public int number() {
        for (int i = 0; i < peers.size(); i++) {
            if (peers.get(i).id().equals(nodeId)) {
                return i + 1;
            }
        }
        throw new IllegalStateException("checked when built");
    }

    /** The id of a group that this seed list founds. A group keeps its id when its members change. */
    public String fingerprint() {
        return Roster.founding(peers).groupId();
    }

    /** The name of the Raft group. JRaft takes only ASCII letters, digits, '-' and '_', and a letter first. */
    public String raftGroup() {
        String name = group.replaceAll("[^A-Za-z0-9_-]", "_");
        return Character.isLetter(name.charAt(0)) ? name : "g" + name;
    }

    /** The same node when its group turns out to exist already. */
    public NodeIdentity joining() {
        return new NodeIdentity(cluster, group, nodeId, peers, zone, mayLead, /* joins= */ true);
    }

    public Peer self() {
        return peers.get(number() - 1);
    }

    public boolean replicated() {
        return peers.size() > 1;
    }
}
