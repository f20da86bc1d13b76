package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.service.catalog.copy.KeyedTopics;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.broker.store.state.TopicTable;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the topics that consumers read in order in this broker group, or that have had sends with a sharding key. A
 * change of such a topic's queues must keep each key's order. Thread-safe.
 */
public final class OrderedReads {
    private final TopicTable topics;
    private final GroupTable groupTable;
    private final ConsumerOffsets offsets;
    private final QueueLocks locks;
    private final Settings settings;
    private final Catalog catalog;

    public OrderedReads(
            TopicTable topics,
            GroupTable groupTable,
            ConsumerOffsets offsets,
            QueueLocks locks,
            Settings settings,
            Catalog catalog) {
        this.topics = topics;
        this.groupTable = groupTable;
        this.offsets = offsets;
        this.locks = locks;
        this.settings = settings;
        this.catalog = catalog;
    }

    /** Whether {@link #topicIds} has the topic. Reads only the state of that topic. */
    boolean includes(TopicSettings topic) {
        return locks.isTopicEverLocked(topic.id())
                || KeyedTopics.has(settings, catalog.topic(topic.name()))
                || offsets.groupsOf(topic.id()).stream()
                        .map(groupTable::get)
                        .anyMatch(group -> group != null && group.consumeMessageOrderly());
    }

    /** The local ids of the topics that have had keyed sends or an orderly consumer in this broker group. */
    public Set<Integer> topicIds() {
        Set<Integer> ids = new HashSet<>(locks.everLockedTopics());
        KeyedTopics.of(settings, catalog)
                .flatMap(name -> Stream.ofNullable(topics.get(name)))
                .forEach(topic -> ids.add(topic.id()));
        groupTable.all().stream()
                .filter(GroupSettings::consumeMessageOrderly)
                .forEach(group -> offsets.ofGroup(group.name()).keySet().forEach(queue -> ids.add(queue.topicId())));
        return ids;
    }
}
