package io.triadmq.broker.service.messaging.start;

import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.model.TrashEntry;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.store.state.Trash;
import io.triadmq.protocol.env.Environment;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a consumer group that starts at the end really began, in a queue where it has no offset yet. The current
 * end would skip messages in three cases:
 *
 * <ul>
 *   <li>The consumer group began in another broker group while this one was unreachable.
 *   <li>A member subscribed to the topic some time before it was assigned a queue.
 *   <li>The consumer group was undeleted during this broker group's outage, and its offsets here are still in the trash.
 * </ul>
 *
 * <p>The catalog, the cluster-wide record of topics and consumer groups, shows the first case. Its owner is the broker
 * group that decides its changes. {@link StartChooser} weighs the result against the other reasons for an earlier start.
 * Thread-safe.
 */
public final class SubscriptionStarts {

    private record Cached(long sequence, Map<String, Set<String>> topicsByGroup) {}

    private final TopicTable topics;
    private final GroupTable groups;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Catalog catalog;
    private final BooleanSupplier ownsCatalog;
    private final BiFunction<String, String, OptionalLong> joinedAt;
    private final BiFunction<String, String, OptionalLong> joinedWithUnknownStartAt;
    private volatile Cached cached = new Cached(-1, Map.of());

    /**
     * @param joinedAt gets a consumer group and a topic, and gives the log position at which a member first named that topic
     * @param joinedWithUnknownStartAt the same for a member whose heartbeat does not tell whether it starts at the end
     */
    public SubscriptionStarts(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Catalog catalog,
            BooleanSupplier ownsCatalog,
            BiFunction<String, String, OptionalLong> joinedAt,
            BiFunction<String, String, OptionalLong> joinedWithUnknownStartAt) {
        this.topics = topics;
        this.groups = groups;
        this.index = index;
        this.offsets = offsets;
        this.catalog = catalog;
        this.ownsCatalog = ownsCatalog;

        this.joinedAt = joinedAt;
        this.joinedWithUnknownStartAt = joinedWithUnknownStartAt;
    }

    /** Never touches the disk. */
    public Set<String> topicsOf(String group) {
        if (!catalog.hasOwner()) {
            return Set.of();
        }
        Cached known = cached;
        long sequence = catalog.cluster().sequence();
        if (known.sequence() != sequence) {
            known = new Cached(
                    sequence,
                    catalog.subscriptions("")
                            .collect(Collectors.groupingBy(
                                    CatalogRecord.Subscription::group,
                                    Collectors.mapping(CatalogRecord.Subscription::topic, Collectors.toSet()))));
            cached = known;
        }
        // RocketMQ's request deletes a consumer group in one broker group only.
        return groups.get(group) == null ? Set.of() : known.topicsByGroup().getOrDefault(group, Set.of());
    }

    /** Where a consumer group that starts at the end began in a queue without an offset; empty if it begins now. Reads from disk. */
    public OptionalLong start(String group, QueueId queue) {
        TopicSettings topic = topics.get(queue.topicId());
        OptionalLong position = topic == null ? OptionalLong.empty() : joinedAt.apply(group, topic.name());
        return Stream.of(
                        position.stream().map(joined -> firstOffsetFrom(queue, joined)),
                        startElsewhere(group, topic, queue).stream(),
                        beforeUndelete(group, queue).stream())
                .flatMapToLong(Function.identity())
                .min();
    }

    /**
     * The offset that a deleted consumer group has left in the trash, if this broker group may have missed its undelete. From a later
     * start, the consumer group would get its backlog after newer messages, when the undelete arrives.
     */
    OptionalLong beforeUndelete(String group, QueueId queue) {
        LocalRecord.Contact contact = catalog.local(LocalRecord.Contact.class);
        if (contact == null || contact.returnedAt() < 0 || ownsCatalog.getAsBoolean()) {
            return OptionalLong.empty();
        }
        TrashEntry deletion = topics.trash().lastDeletionOfGroup(group);
        return deletion == null || offsets.get(group, queue).isPresent()
                ? OptionalLong.empty()
                : offsets.get(Trash.holder(deletion.id()), queue);
    }

    /** Where a pull consumer that has added the topic begins, provided that it asks for the queue's end. Reads from disk. */
    public OptionalLong startOnRequest(String group, QueueId queue) {
        TopicSettings topic = topics.get(queue.topicId());
        OptionalLong position =
                topic == null ? OptionalLong.empty() : joinedWithUnknownStartAt.apply(group, topic.name());
        if (position.isEmpty()) {
            return OptionalLong.empty();
        }
        long elsewhere = startElsewhere(group, topic, queue).orElse(Long.MAX_VALUE);
        return OptionalLong.of(Math.min(firstOffsetFrom(queue, position.getAsLong()), elsewhere));
    }

    /** Whether the queues of the topic have a {@link #startOnRequest}. Never touches the disk. */
    public boolean hasStartOnRequest(String group, String topic) {
        return joinedWithUnknownStartAt.apply(group, topic).isPresent();
    }

    /** Whether a member that starts at the end has named the topic, and the consumer group still lacks offsets there. */
    public boolean hasJoined(String group, String topic) {
        return joinedAt.apply(group, topic).isPresent();
    }

    private OptionalLong startElsewhere(String group, @Nullable TopicSettings topic, QueueId queue) {
        if (topic == null || !catalog.hasOwner()) {
            return OptionalLong.empty();
        }
        LocalRecord.Start start = localStart(group, topic.name());
        if (start != null) {
            long left = start.fromMillis() - Environment.current().currentTimeMillis();
            // Another leader may have written the time, by a wrong clock.
            return left > 0 && left <= LocalRecord.Start.STARTING_MILLIS
                    ? OptionalLong.empty()
                    : OptionalLong.of(firstOffsetFrom(queue, start.position()));
        }
        // Until all other broker groups have answered again, any consumer group may have begun during this broker
        // group's outage.
        LocalRecord.Contact contact = catalog.local(LocalRecord.Contact.class);
        Topic shared = catalog.topic(topic.name());
        return contact == null
                        || contact.returnedAt() < 0
                        || shared == null
                        || shared.parts().size() < 2
                ? OptionalLong.empty()
                : OptionalLong.of(firstOffsetFrom(queue, contact.returnedAt()));
    }

    /**
     * Whether the consumer group has read another topic for a while before this one. If that topic lies in other broker groups, the
     * consumer group has never had offsets here. A subscription that arrived during an outage does not count, because its age is unknown.
     */
    boolean addsTopic(String group, String topic) {
        if (!catalog.hasOwner()) {
            return false;
        }
        LocalRecord.Start own = localStart(group, topic);
        long now = Environment.current().currentTimeMillis();
        return topicsOf(group).stream()
                .flatMap(other -> Stream.ofNullable(localStart(group, other)))
                .filter(other -> other.fromMillis() != 0)
                .anyMatch(other -> other.fromMillis()
                        < (own == null ? now : own.fromMillis() - LocalRecord.Start.STARTING_MILLIS));
    }

    boolean isInCatalog(String topic) {
        return catalog.hasOwner() && catalog.topic(topic) != null;
    }

    private LocalRecord.@Nullable Start localStart(String group, String topic) {
        return catalog.get(LocalRecord.Start.keyOf(topic, group), LocalRecord.Start.class);
    }

    /** The offset of the queue's first message that became visible at or after a log position. */
    long firstOffsetFrom(QueueId queue, long position) {
        QueueRange range = index.range(queue);
        long low = range.min();
        long high = range.next();
        while (low < high) {
            long middle = (low + high) >>> 1;
            IndexRow row = index.get(queue, middle);
            if (row != null && row.visibleAt() >= position) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
