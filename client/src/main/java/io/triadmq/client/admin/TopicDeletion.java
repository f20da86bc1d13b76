package io.triadmq.client.admin;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What {@link Admin#deleteTopic} would delete.
 *
 * @param brokerGroups all that have the topic, by name
 * @param offline those of them that are down; their messages are not counted
 * @param pendingTransactions whether the topic has unresolved transactional messages
 * @param ids tell this topic from a later one of the same name; one for each cluster whose brokers give it
 */
public record TopicDeletion(
        List<String> brokerGroups, Set<String> offline, long messages, boolean pendingTransactions, Set<String> ids) {
    /** Copies the collections. */
    public TopicDeletion {
        brokerGroups = List.copyOf(brokerGroups);
        offline = Collections.unmodifiableSet(new TreeSet<>(offline));
        ids = Collections.unmodifiableSet(new TreeSet<>(ids));
    }
}
