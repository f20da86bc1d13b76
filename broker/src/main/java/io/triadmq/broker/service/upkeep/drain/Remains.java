package io.triadmq.broker.service.upkeep.drain;

import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.cluster.DrainStatus.Item;
import io.triadmq.protocol.cluster.UserTopics;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lists the work that remains in a draining broker group: unconsumed, delayed, half and in-flight messages, and ordered
 * topics that still route to it. {@link DrainService} reports the drain as complete when no item blocks. Thread-safe;
 * reads from disk.
 *
 * <p>A drain stops a broker group's writes so that it can be retired. The trash keeps deleted topics and consumer
 * groups until they are undeleted or purged.
 *
 * <p>The items have these kinds:
 *
 * <ul>
 *   <li>{@code unread}: the messages after a consumer group's saved offset, or in queues of its topics that it has
 *       never read. {@code retries} is the same in a retry topic. Both end when the consumer group reads them or is
 *       deleted.
 *   <li>{@code in-flight}: unacknowledged POP messages, which are {@code unread} too.
 *   <li>{@code delayed}: delayed messages and retries that are not due.
 *   <li>{@code unresolved}: half messages. {@code --ignore} does not cover those of a {@code JdbcProducer}.
 *   <li>{@code no-consumer}: the messages of a topic in which no consumer group has an offset, as with broadcasting
 *       consumers.
 *   <li>{@code no-lane}: messages that wait for a lane which the consumer group lacks, or that have not been scanned
 *       for their lane.
 *   <li>{@code dead-letters} includes the copies of parked transactions. An operator exports them last, and then
 *       ignores the topic.
 *   <li>{@code ordered-topic}: the queues of an ordered topic whose entry names this broker group. It ends if the entry
 *       names another one too.
 *   <li>{@code membership} lasts until another broker group has stored that this one leaves the catalog.
 *   <li>{@code trash} and {@code only-here} do not block.
 * </ul>
 */
public final class Remains {
    /** Delayed and half messages are read to find their topics. Beyond this number they are listed as one item. */
    private static final int MAX_COUNTED = 100_000;

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final SharedQueues sharedQueues;
    private final HalfMessages halfMessages;
    private final Timers timerTable;
    private final GroupProgress progress;
    private final LaneScans lanes;
    private final NodeIdentity identity;
    private final Supplier<Map<String, String>> orderEntries;

    /** @param orderEntries the entries of ORDER_TOPIC_CONFIG, by topic */
    public Remains(
            TopicTable topics,
            ConsumeQueueIndex index,
            SharedQueues sharedQueues,
            HalfMessages halfMessages,
            Timers timerTable,
            GroupProgress progress,
            LaneScans lanes,
            NodeIdentity identity,
            Supplier<Map<String, String>> orderEntries) {
        this.topics = topics;
        this.index = index;
        this.sharedQueues = sharedQueues;
        this.halfMessages = halfMessages;
        this.timerTable = timerTable;
        this.progress = progress;
        this.lanes = lanes;
        this.identity = identity;
        this.orderEntries = orderEntries;
    }

    /** @param ignored topics whose items do not block */
    List<Item> list(Set<String> ignored) {
        List<Item> items = new ArrayList<>();
        Set<String> neverIgnored = addUnresolved(items);
        addDelayed(items);
        addUnread(items);
        addUnclaimed(items);
        addInFlight(items);
        addOrdered(items);
        addTrash(items);
        return items.stream()
                .map(item -> item.topic() != null
                                && ignored.contains(item.topic())
                                && !(item.kind().equals(Item.UNRESOLVED) && neverIgnored.contains(item.topic()))
                        ? new Item(item.kind(), item.topic(), item.consumerGroup(), item.count(), /* blocks= */ false)
                        : item)
                .sorted(Comparator.comparing(Item::kind)
                        .thenComparing(item -> Objects.toString(item.topic(), ""))
                        .thenComparing(item -> Objects.toString(item.consumerGroup(), "")))
                .toList();
    }

    /** Returns the topics with messages of database transactions. Their other messages may be delivered elsewhere. */
    private Set<String> addUnresolved(List<Item> items) {
        List<HalfMessage> halves = new ArrayList<>(halfMessages.unresolved(0, MAX_COUNTED));
        halves.addAll(halfMessages.parked(0, MAX_COUNTED));
        addByTopic(items, Item.UNRESOLVED, halves.size(), halves.stream().map(HalfMessage::queue));
        return halves.stream()
                .filter(HalfMessage::untilResolved)
                .flatMap(half -> Stream.ofNullable(topics.get(half.queue().topicId())))
                .map(TopicSettings::name)
                .collect(Collectors.toSet());
    }

    private void addDelayed(List<Item> items) {
        List<Timer> timers = timerTable.due(Long.MAX_VALUE, MAX_COUNTED);
        Stream<QueueId> notRecalled =
                timers.stream().filter(timer -> timer.size() > 0).map(Timer::queue);
        addByTopic(items, Item.DELAYED, timers.size(), notRecalled);
    }

    private void addByTopic(List<Item> items, String kind, int read, Stream<QueueId> queues) {
        if (read >= MAX_COUNTED) {
            items.add(new Item(kind, null, null, read, /* blocks= */ true));
            return;
        }
        Map<String, Long> counts = new HashMap<>();
        queues.flatMap(queue -> Stream.ofNullable(topics.get(queue.topicId())))
                .forEach(topic -> counts.merge(topic.name(), 1L, Long::sum));
        counts.forEach((topic, count) -> items.add(new Item(kind, topic, null, count, /* blocks= */ true)));
    }

    private void addUnread(List<Item> items) {
        Set<String> consumed = new HashSet<>();
        for (String group : progress.groups()) {
            progress.left(group).forEach((name, left) -> {
                consumed.add(name);
                TopicSettings topic = topics.get(name);
                // A saved offset may lie before the first message that retention has kept.
                long count = topic == null || left == 0 ? 0 : Math.min(left, stored(topic));
                if (count > 0) {
                    items.add(new Item(kindOf(name, Item.UNREAD), name, group, count, /* blocks= */ true));
                }
            });
        }
        for (TopicSettings topic : topics.all()) {
            String kind = kindOf(topic.name(), Item.NO_CONSUMER);
            boolean matters = !kind.equals(Item.NO_CONSUMER)
                    || UserTopics.includes(topic.name(), identity.cluster(), identity.group());
            long count = matters && !consumed.contains(topic.name()) ? stored(topic) : 0;
            if (count > 0) {
                items.add(new Item(kind, topic.name(), null, count, /* blocks= */ true));
            }
        }
    }

    /** The messages for a missing lane are in no consumer group's lag. */
    private void addUnclaimed(List<Item> items) {
        for (LaneScans.Waiting waiting : lanes.waiting()) {
            long count = lanes.countUnclaimed(waiting);
            if (count > 0) {
                items.add(new Item(Item.NO_LANE, waiting.topic().name(), waiting.parent(), count, /* blocks= */ true));
            }
        }
    }

    private static String kindOf(String topic, String otherwise) {
        if (SystemTopic.isDeadLetter(topic) || topic.equals(SystemTopic.TRANSACTION_GIVEN_UP)) {
            return Item.DEAD_LETTERS;
        }
        return SystemTopic.isRetry(topic) ? Item.RETRIES : otherwise;
    }

    private long stored(TopicSettings topic) {
        return IntStream.range(0, index.usedQueues(topic.id()))
                .mapToObj(number -> index.range(new QueueId(topic.id(), number)))
                .mapToLong(range -> range.next() - range.min())
                .sum();
    }

    private void addInFlight(List<Item> items) {
        record Reader(String topic, String group) {}
        Map<Reader, Long> counts = new HashMap<>();
        sharedQueues.forEach((group, queue, leases) -> {
            TopicSettings topic = topics.get(queue.topicId());
            if (topic != null && !leases.isEmpty()) {
                counts.merge(new Reader(topic.name(), group), (long) sharedQueues.leased(group, queue), Long::sum);
            }
        });
        counts.forEach((reader, count) ->
                items.add(new Item(Item.IN_FLIGHT, reader.topic(), reader.group(), count, /* blocks= */ true)));
    }

    /** Producers send an ordered topic's keys to the broker groups in its entry, whatever their permission. */
    private void addOrdered(List<Item> items) {
        orderEntries.get().forEach((name, entry) -> {
            TopicSettings topic = topics.get(name);
            if (topic != null && (";" + entry).contains(";" + identity.group() + ":")) {
                items.add(new Item(Item.ORDERED_TOPIC, name, null, topic.writeQueues(), /* blocks= */ true));
            }
        });
    }

    /** The trash does not block, because deleting a topic or a consumer group is a way to end a drain. */
    private void addTrash(List<Item> items) {
        if (topics.trash().all().isEmpty()) {
            return;
        }
        Map<Integer, Long> counts = new TreeMap<>(progress.leftInTrash());
        Stream<QueueId> delayed = timerTable.due(Long.MAX_VALUE, MAX_COUNTED).stream()
                .filter(timer -> timer.size() > 0)
                .map(Timer::queue);
        Stream<QueueId> halves = Stream.concat(
                        halfMessages.unresolved(0, MAX_COUNTED).stream(), halfMessages.parked(0, MAX_COUNTED).stream())
                .map(HalfMessage::queue);
        Stream.concat(delayed, halves)
                .filter(queue -> topics.get(queue.topicId()) == null)
                .forEach(queue -> counts.merge(queue.topicId(), 1L, Long::sum));
        counts.forEach((topicId, count) -> {
            TopicSettings topic = topics.stored(topicId);
            if (topic != null && count > 0) {
                items.add(new Item(Item.TRASH, topic.name(), null, count, /* blocks= */ false));
            }
        });
    }
}
