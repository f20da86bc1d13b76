package io.triadmq.broker.service.catalog.copy;

import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.layout.QueueLayout;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * Answers which broker groups ("members") the cluster has, and which queues each topic has in each member. Unlike a
 * route, the answers include the members that are down. Thread-safe; never blocks.
 */
public interface Placements {

    /** The members, without those that an operator has emptied ("drained") or declared lost ("forgotten"). */
    SortedSet<String> members();

    /** A topic's settings by member. The topic ids are 0. */
    SortedMap<String, TopicSettings> placement(String topic);

    /** The names of the topics that sort after this name, in ascending order. */
    Stream<String> topicsAfter(String name);

    /** The queues that a topic's keys are spread over. */
    QueueLayout layout(String topic);

    /** The consumer groups that read a topic in any member. A cluster of one broker group records none. */
    SortedSet<String> subscribers(String topic);

    /** Whether an operator has deleted the topic, and it has not been created since. */
    boolean isDeleted(String topic);

    /**
     * Whether a broker group no longer holds a topic. If it does not answer, orderly consumers then need not wait for
     * its older messages.
     */
    boolean hasLeft(String topic, String group);

    /** The entries of ORDER_TOPIC_CONFIG, by topic. */
    Map<String, String> orderEntries();

    /** The members that hold topics, each with a few of its topic names for messages to the operator. */
    SortedMap<String, String> expected();
}
