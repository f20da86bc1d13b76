package io.triadmq.broker.service.messaging.backlog;

import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.DeadLetterRows;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.deadletter.DeadLetterStates;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Defines unfinished work, and lists the part of it that lies in queues. Work is unfinished until a consumer or an
 * operator finishes it, whatever its age:
 *
 * <ul>
 *   <li>a message at or after a consumer group's offset or recorded start, also in its retry topic
 *   <li>a message that a consumer group has passed over, until it is replayed or dismissed
 *   <li>a message that waits for a lane, whether that lane exists or not, unless no lane can have its name
 *   <li>an open dead letter
 *   <li>a pending delayed message or retry, an unacknowledged POP message, and an unresolved half message. Each row in
 *       their tables is unfinished, so this class need not list them
 * </ul>
 *
 * <p>An expired message is finished. A topic that no consumer group reads has no unfinished work. Neither has a queue that only tools read, or that a
 * consumer with assigned queues leaves alone. A consumer group that has never named a topic holds nothing, because it
 * would otherwise hold the whole log.
 *
 * <p>Thread-safe. {@link #backlogs} visits all consumer offsets, and reads from disk.
 */
public final class UnfinishedWork {
    private final TopicTable topics;
    private final GroupTable groups;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final SharedQueues shared;
    private final DeadLetterRows deadLetters;
    private final Readers readers;
    private final LaneScans lanes;
    private final FeatureLevel featureLevel;
    private final BooleanSupplier protectUnread;

    /** What the offsets of a consumer group do not tell. */
    public interface Readers {
        /** The topics in which the consumer group may have a {@link #recordedStart} or a {@link #start}. */
        Set<String> startedTopics(String group);

        /** The first message that the consumer group may read in a queue that it has subscribed to, and that has no offset. */
        OptionalLong recordedStart(String group, QueueId queue);

        /** Where a rollout or another broker group has seen the consumer group start, for a queue without a {@link #recordedStart}. */
        OptionalLong start(String group, QueueId queue);

        /** Whether the application chooses the queues itself, and so may never read any but {@code read}. */
        boolean assignsQueues(String group, Set<QueueId> read);

        /** One backlog for each topic in which the consumer group has passed messages over. */
        List<TopicBacklog> passedOver(String group);
    }

    /** @param protectUnread false if an operator has asked retention to ignore consumers */
    public UnfinishedWork(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            SharedQueues shared,
            DeadLetterRows deadLetters,
            Readers readers,
            LaneScans lanes,
            FeatureLevel featureLevel,
            BooleanSupplier protectUnread) {
        this.topics = topics;
        this.groups = groups;
        this.index = index;
        this.offsets = offsets;
        this.shared = shared;
        this.deadLetters = deadLetters;
        this.readers = readers;
        this.lanes = lanes;
        this.featureLevel = featureLevel;
        this.protectUnread = protectUnread;
    }

    /** Whether retention keeps all unfinished work, even on a full disk. Never blocks. */
    public boolean isKept() {
        return isKept(featureLevel, protectUnread.getAsBoolean());
    }

    /** As {@link #isKept()}, for a caller that needs no backlogs. */
    public static boolean isKept(FeatureLevel featureLevel, boolean protectUnread) {
        return protectUnread && featureLevel.allows(Feature.UNFINISHED_WORK_KEPT);
    }

    /** All backlogs, including the empty ones of consumer groups that have caught up. */
    public List<TopicBacklog> backlogs() {
        List<TopicBacklog> found = new ArrayList<>();
        for (GroupSettings group : groups.all()) {
            if (!SystemTopic.TOOL_GROUPS.contains(group.name())) {
                found.addAll(unread(group.name()));
                found.addAll(readers.passedOver(group.name()));
            }
        }
        lanes.waiting().forEach(waiting -> addLanes(waiting, found));
        topics.all().stream()
                .filter(topic -> SystemTopic.isDeadLetter(topic.name()))
                .forEach(topic -> found.add(openLetters(topic)));
        return found;
    }

    /** Replaces the backlogs of a parent's lanes in a topic, which would hold all messages after their offsets. */
    private void addLanes(LaneScans.Waiting waiting, List<TopicBacklog> found) {
        TopicSettings topic = waiting.topic();
        Map<String, Map<QueueId, List<Long>>> unclaimed = waiting.deliverable();
        groups.lanes().lanesOf(waiting.parent()).forEach((lane, group) -> {
            boolean reads = found.removeIf(backlog -> backlog.kind() == TopicBacklog.Kind.UNREAD
                    && backlog.group().equals(group)
                    && backlog.topic().id() == topic.id());
            Map<QueueId, List<Long>> own = Objects.requireNonNullElse(unclaimed.remove(lane), Map.of());
            if (reads || !own.isEmpty()) {
                found.add(new TopicBacklog(TopicBacklog.Kind.UNREAD, group, topic, Map.of(), count(own), own));
            }
        });
        Map<QueueId, List<Long>> others = new LinkedHashMap<>();
        unclaimed
                .values()
                .forEach(ofLane -> ofLane.forEach((queue, each) ->
                        others.computeIfAbsent(queue, _ -> new ArrayList<>()).addAll(each)));
        others.values().forEach(Collections::sort);
        found.add(new TopicBacklog(
                TopicBacklog.Kind.UNCLAIMED, waiting.parent(), topic, waiting.unscannedFrom(), count(others), others));
    }

    private static long count(Map<QueueId, List<Long>> offsets) {
        return offsets.values().stream().mapToLong(List::size).sum();
    }

    private List<TopicBacklog> unread(String group) {
        // Before the offsets, because a topic's recorded start ends with the last of them.
        List<String> withoutOffsets = new ArrayList<>(readers.startedTopics(group));
        Map<Integer, Map<QueueId, Long>> savedByTopic = new TreeMap<>();
        offsets.ofGroup(group)
                .forEach((queue, offset) -> savedByTopic
                        .computeIfAbsent(queue.topicId(), _ -> new LinkedHashMap<>())
                        .put(queue, offset));
        withoutOffsets.add(SystemTopic.retryTopic(group));
        for (String name : withoutOffsets) {
            TopicSettings topic = topics.get(name);
            if (topic != null) {
                savedByTopic.putIfAbsent(topic.id(), Map.of());
            }
        }
        List<TopicBacklog> found = new ArrayList<>();
        savedByTopic.forEach((topicId, saved) -> {
            TopicSettings topic = topics.get(topicId);
            Map<QueueId, Long> first =
                    topic == null || SystemTopic.isSystem(topic.name()) ? Map.of() : firstUnread(group, topic, saved);
            if (topic != null && !first.isEmpty()) {
                first.replaceAll(index::pastExpired);
                found.add(new TopicBacklog(
                        TopicBacklog.Kind.UNREAD, group, topic, first, countUnread(group, topic, first)));
            }
        });
        return found;
    }

    private Map<QueueId, Long> firstUnread(String group, TopicSettings topic, Map<QueueId, Long> saved) {
        Map<QueueId, Long> first = new LinkedHashMap<>();
        // With POP, the saved offset stays at the first unacknowledged message. Leases keep their own records.
        saved.forEach(
                (queue, offset) -> first.put(queue, shared.next(group, queue).orElse(offset)));
        List<QueueId> others = new ArrayList<>();
        for (QueueId queue : queuesOf(topic)) {
            if (!saved.containsKey(queue)) {
                // The first commit may have replaced the recorded start just now.
                OptionalLong recorded = readers.recordedStart(group, queue);
                OptionalLong start = recorded.isPresent() ? recorded : offsets.get(group, queue);
                start.ifPresentOrElse(offset -> first.put(queue, offset), () -> others.add(queue));
            }
        }
        boolean ownRetries = topic.name().equals(SystemTopic.retryTopic(group));
        if (others.isEmpty() || (!ownRetries && readers.assignsQueues(group, saved.keySet()))) {
            return first;
        }
        for (QueueId queue : others) {
            if (ownRetries || !saved.isEmpty()) {
                // A consumer group that has begun in other queues will read this one too, perhaps from its start.
                first.put(queue, index.range(queue).min());
            } else {
                readers.start(group, queue).ifPresent(start -> first.put(queue, start));
            }
        }
        return first;
    }

    private long countUnread(String group, TopicSettings topic, Map<QueueId, Long> first) {
        long count = 0;
        for (Map.Entry<QueueId, Long> each : first.entrySet()) {
            QueueRange range = index.range(each.getKey());
            count += Math.max(0, range.next() - Math.max(range.min(), each.getValue()));
            count += shared.leased(group, each.getKey());
            count -= lanes.of(group, topic, each.getKey()).others(Math.max(range.min(), each.getValue()), range.next());
        }
        return count;
    }

    private TopicBacklog openLetters(TopicSettings topic) {
        Map<QueueId, Long> first = new LinkedHashMap<>();
        long open = 0;
        for (QueueId queue : queuesOf(topic)) {
            QueueRange range = index.range(queue);
            DeadLetterStates states = deadLetters.of(queue);
            first.put(queue, states.firstOpen(range.min(), range.next()).orElse(range.next()));
            open += states.count(DeadLetterState.OPEN, range.min(), range.next());
        }
        String group = topic.name().substring(SystemTopic.DLQ_PREFIX.length());
        return new TopicBacklog(TopicBacklog.Kind.DEAD_LETTERS, group, topic, first, open);
    }

    private static List<QueueId> queuesOf(TopicSettings topic) {
        return IntStream.range(0, topic.queueCount())
                .mapToObj(number -> new QueueId(topic.id(), number))
                .toList();
    }
}
