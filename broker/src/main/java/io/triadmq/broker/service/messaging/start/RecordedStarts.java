package io.triadmq.broker.service.messaging.start;

import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupStarts;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.TopicTable;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells what the log has recorded about a consumer group's start in a queue without an offset. Consumers that name no start
 * begin at the earliest of these places:
 *
 * <ul>
 *   <li>The consumer group's creation, if it had never had offsets when it subscribed to the topic.
 *   <li>For a lane, in place of the creation: the first message that waits for a lane of its name.
 *   <li>Its first heartbeat with the topic, here or in another broker group ({@link SubscriptionStarts}).
 *   <li>The queue's end at the first loss that it has not passed, because the loss may have taken its offsets.
 * </ul>
 *
 * <p>Lag, retention, resets, clones and {@code explain} ask {@link #get}. Answers on every node. Thread-safe; the methods that
 * return an offset read from disk.
 */
public final class RecordedStarts {
    private final Lanes lanes;
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final GroupStarts table;
    private final Losses losses;
    private final ReadHistoryTable history;
    private final FeatureLevel featureLevel;
    private final YoungQueues young;
    private final SubscriptionStarts subscriptions;

    public RecordedStarts(
            Lanes lanes,
            TopicTable topics,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            GroupStarts table,
            Losses losses,
            ReadHistoryTable history,
            FeatureLevel featureLevel,
            YoungQueues young,
            SubscriptionStarts subscriptions) {
        this.lanes = lanes;
        this.topics = topics;
        this.index = index;
        this.offsets = offsets;
        this.table = table;
        this.losses = losses;
        this.history = history;
        this.featureLevel = featureLevel;
        this.young = young;
        this.subscriptions = subscriptions;
    }

    /**
     * The first message that a consumer group may still read in a queue for which it has subscribed, but has no offset. Empty if it
     * has an offset there, or if none of its members has subscribed to the topic.
     */
    public OptionalLong get(String group, QueueId queue) {
        TopicSettings topic = topics.get(queue.topicId());
        GroupStarts.Start start = topic == null ? null : table.get(group, topic.name());
        if (start == null || offsets.get(group, queue).isPresent()) {
            return OptionalLong.empty();
        }
        QueueRange range = index.range(queue);
        if (range.min() == range.next()) {
            return OptionalLong.of(range.min());
        }
        long owed = byDefault(group, queue).orElse(range.min());
        // Only the first read shows where such members start. In a young queue, RocketMQ's clients start at the first
        // message.
        long unread = start.mayReadOlder() || young.contains(queue) ? range.min() : owed;
        long read = history.get(group, queue).firstRead().orElse(unread);
        return OptionalLong.of(Math.max(range.min(), Math.min(owed, read)));
    }

    /** The saved offset; without one, the result of {@link #get}, or else the queue's first offset. */
    public long position(String group, QueueId queue) {
        OptionalLong start = get(group, queue);
        return offsets.get(group, queue)
                .orElseGet(() -> start.orElse(index.range(queue).min()));
    }

    /** As {@link #position}, but a consumer group that has not subscribed yet stands at its start {@link #byDefault}, if it has one. */
    public OptionalLong knownPosition(String group, QueueId queue) {
        return Stream.of(offsets.get(group, queue), get(group, queue), sinceRecord(group, queue))
                .filter(OptionalLong::isPresent)
                .findFirst()
                .orElse(OptionalLong.empty());
    }

    /** The consumer groups for which {@link #get} has a result in some queue of the topic. */
    public Set<String> groupsOf(String topic) {
        return table.groupsOf(topic);
    }

    /** The topics in which {@link #get} has a result for the consumer group. A topic may not exist yet. */
    public Set<String> topicsOf(String group) {
        return table.topicsOf(group);
    }

    /** Where a consumer starts that names no start; empty if that is the queue's present end. */
    public OptionalLong byDefault(String group, QueueId queue) {
        return Stream.of(sinceRecord(group, queue), subscriptions.start(group, queue), atLoss(group, queue))
                .flatMapToLong(OptionalLong::stream)
                .min();
    }

    /** Whether {@link #sinceRecord} has a result in the topic's queues. Never touches the disk. */
    boolean hasRecord(String group, String topic) {
        return table.get(group, topic) != null || creation(group, topic).isPresent() || laneOf(group, topic) != null;
    }

    private @Nullable LaneRule laneOf(String group, String topic) {
        LaneRule rule = lanes.ruleOf(group, topic);
        return rule != null && rule.isLane() && rule.isOn() ? rule : null;
    }

    /** The offset at the consumer group's creation or at its subscription, whichever counts for the topic. */
    OptionalLong sinceRecord(String group, QueueId queue) {
        TopicSettings topic = topics.get(queue.topicId());
        if (topic == null) {
            return OptionalLong.empty();
        }
        LaneRule lane = laneOf(group, topic.name());
        if (lane != null) {
            return OptionalLong.of(lanes.startOf(lane, queue, index));
        }
        GroupStarts.Start start = table.get(group, topic.name());
        OptionalLong position = start != null ? OptionalLong.of(start.position()) : creation(group, topic.name());
        return position.isEmpty()
                ? position
                : OptionalLong.of(subscriptions.firstOffsetFrom(queue, position.getAsLong()));
    }

    private OptionalLong creation(String group, String name) {
        TopicSettings topic = topics.get(name);
        OptionalLong creation = table.creation(group, topic == null ? -1 : topic.id());
        return creation.isPresent() && subscriptions.addsTopic(group, name) ? OptionalLong.empty() : creation;
    }

    /** The queue's end at the first loss that may have taken the consumer group's offset; empty if there is no such loss. */
    OptionalLong atLoss(String group, QueueId queue) {
        TopicSettings topic = topics.get(queue.topicId());
        if (topic == null || losses.last() == 0) {
            return OptionalLong.empty();
        }
        GroupStarts.Start start = table.get(group, topic.name());
        long end = losses.endAfter(start != null ? start.passedLoss() : passedLoss(group, topic), queue);
        QueueRange range = index.range(queue);
        return end == Long.MAX_VALUE
                ? OptionalLong.empty()
                : OptionalLong.of(Math.clamp(end, range.min(), range.next()));
    }

    /**
     * The number of the last loss that no longer concerns a consumer group's new subscription. A consumer group has passed a loss once
     * it has committed a later message. A new consumer group cannot be told from one that the loss has taken, so it passes a loss only
     * when retention has deleted the topic's first messages after it. Never touches the disk.
     *
     * @param topic null if it does not exist
     */
    long passedLoss(String group, @Nullable TopicSettings topic) {
        List<Long> pending = losses.pending();
        // At a lower level, nothing would keep the start for the other queues after the first commit.
        if (pending.isEmpty() || !featureLevel.allows(Feature.RECORDED_STARTS)) {
            return losses.lastExpired();
        }
        Map<QueueId, Long> saved = offsets.ofGroup(group);
        for (long loss : pending.reversed()) {
            boolean passed = saved.isEmpty()
                    ? topic != null && hasAgedOut(topic, loss)
                    : saved.entrySet().stream().anyMatch(offset -> offset.getValue() > endAt(loss, offset.getKey()));
            if (passed) {
                return loss;
            }
        }
        return losses.lastExpired();
    }

    private boolean hasAgedOut(TopicSettings topic, long loss) {
        return IntStream.range(0, topic.readQueues())
                .mapToObj(number -> new QueueId(topic.id(), number))
                .anyMatch(queue -> index.range(queue).min() > endAt(loss, queue));
    }

    private long endAt(long loss, QueueId queue) {
        return losses.endAfter(loss - 1, queue);
    }
}
