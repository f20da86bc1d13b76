package io.triadmq.nameserver.route;

import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A broker group as clients see it. Immutable.
 *
 * @param addresses brokerId to address, never empty: 0 is the leader or, while there is none, a member that forwards
 * @param leaderTerm term of the newest leader ever claimed, 0 when none was
 * @param leaderAddress address of that leader, null while there is none
 * @param topicsVersion version of {@code topics}, -1 when no table has arrived
 * @param topics topic tables as the group's members sent them
 * @param zones brokerId to zone label, without the nodes that have none
 * @param writeWiped an operator took the write permission of the group's queues away
 * @param closedTopics topics whose write permission an operator took away in all groups
 * @param permission mask for the permissions of its topics, from the {@code brokerPermission} of brokerId 0
 * @param book {@code addresses} as each kind of client gets them
 */
public record GroupView(
        String cluster,
        String group,
        SortedMap<Integer, String> addresses,
        long leaderTerm,
        @Nullable String leaderAddress,
        long topicsVersion,
        TopicMap topics,
        SortedMap<Integer, String> zones,
        boolean writeWiped,
        Set<String> closedTopics,
        int permission,
        AddressBook book) {
    /** The topic's queues in this group, or null. */
    public @Nullable TopicQueues queuesOf(String topic) {
        TopicQueues queues = topics.get(topic);
        boolean closed = writeWiped || closedTopics.contains(topic);
        return queues == null ? null : (closed ? queues.withoutWrite() : queues).masked(permission);
    }

    /** Whether the views agree in everything that the routes of all their topics have in common. */
    boolean servesLike(GroupView other) {
        return cluster.equals(other.cluster)
                && book.equals(other.book)
                && zones.equals(other.zones)
                && writeWiped == other.writeWiped
                && permission == other.permission;
    }
}
