package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.service.messaging.consume.GroupQueue;
import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.pull.OrderBarriers;
import io.triadmq.broker.service.messaging.pull.Pull;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.LayoutRows;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds an orderly consumer group back from a topic's newer messages after the topic's queues have changed.
 *
 * <p>Such a change moves sharding keys to other queues, so a key's newer message could be read before its older one.
 * Each broker group therefore records its queues' end offsets at the change, a "barrier". A consumer group is
 * "released" from a barrier when it has consumed everything before it in all broker groups.
 *
 * <p>The gate limits each pull and ordered pop to the first barrier without a release. The leader also remembers which
 * consumer groups read before a barrier. Runs on every node. Thread-safe; never blocks.
 */
public final class BarrierGate implements OrderBarriers {
    /**
     * Bounds the memory, because clients choose the consumer group names. A reader beyond the limit is still stopped at
     * the barrier, and its saved offsets release it.
     */
    private final int maxReadersPerTopic = Environment.current().tableSize(100_000, 160);

    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** RocketMQ's clients send a heartbeat every 30 s, and pull before the first one on a new connection. */
    private static final long HEARTBEAT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(35);

    private final TopicTable topics;
    private final GroupTable groupTable;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final QueueLocks locks;
    private final Leadership leadership;
    private final LayoutStore store;
    private final GroupDirectory directory;
    private final GroupReads groupReads;
    private final LongSupplier nanoClock;
    private final Map<Integer, Map<GroupQueue, Reader>> readersByTopicId = new ConcurrentHashMap<>();

    /** When this leader first limited a pull of each consumer group that has no known member, in nanoseconds. */
    private final Map<String, Long> withoutHeartbeatSince = new ConcurrentHashMap<>();

    /**
     * The last request of a consumer group for a queue.
     *
     * @param start stands in for the consumer offset while the consumer group has saved none
     * @param mayOmitStart see {@link Pull.Origin}
     * @param offset the offset that the request asked for
     * @param wanted the filter; null for POP, which saves its offset itself when it skips messages
     * @param held whether the barrier withheld a message from the request
     */
    record Reader(
            long start,
            boolean mayOmitStart,
            long offset,
            @Nullable Selection wanted,
            boolean held,
            long lastReset,
            long nanos) {
        /** Pulled messages may still be in process, so only a commit counts as progress. */
        Reader after(Reader before) {
            return new Reader(Math.min(before.start, offset), mayOmitStart, offset, wanted, held, lastReset, nanos);
        }
    }

    public BarrierGate(
            TopicTable topics,
            GroupTable groupTable,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            QueueLocks locks,
            Leadership leadership,
            LayoutStore store,
            GroupDirectory directory,
            GroupReads groupReads,
            LongSupplier nanoClock) {
        this.topics = topics;
        this.groupTable = groupTable;
        this.index = index;
        this.offsets = offsets;
        this.locks = locks;
        this.leadership = leadership;
        this.store = store;
        this.directory = directory;
        this.groupReads = groupReads;
        this.nanoClock = nanoClock;
    }

    @Override
    public long limitFor(Pull pull) {
        return limit(pull.consumerGroup(), pull.queue(), pull.offset(), pull.origin(), pull.wanted());
    }

    @Override
    public long limitForOrderedPop(String consumerGroup, QueueId queue, long offset) {
        return limit(consumerGroup, queue, offset, Pull.Origin.UNKNOWN, null);
    }

    @Override
    public boolean isProvisional(String consumerGroup, QueueId queue) {
        return leadership.current().leading()
                && directory.members(consumerGroup).isEmpty()
                && offsets.get(consumerGroup, queue).isEmpty()
                && !locks.wasEverLocked(consumerGroup, queue);
    }

    private long limit(
            String consumerGroup, QueueId queue, long offset, Pull.Origin origin, @Nullable Selection wanted) {
        TopicSettings topic = topics.get(queue.topicId());
        if (topic == null) {
            return UNLIMITED;
        }
        LayoutState layout = store.get(topic.name());
        if (layout.barriers().isEmpty() && !layout.committed()) {
            return UNLIMITED;
        }
        long lastReset = offsets.lastReset(consumerGroup, queue);
        LayoutStore.Release release = store.release(topic.name(), consumerGroup);
        long passed = mayMissReset(consumerGroup, queue, offset, origin) ? release.forced() : release.after(lastReset);
        long limit = firstLimit(topic.name(), layout, queue.number(), passed);
        if (limit < 0 || (wanted != null && !needsOrder(consumerGroup, queue))) {
            return UNLIMITED;
        }
        long next = index.range(queue).next();
        long end = Math.min(next, limit);
        if (!leadership.current().leading()) {
            return end; // A start that this node derived from old state would outlast its election.
        }
        long now = nanoClock.getAsLong();
        // The consumer group may have read from its saved offset up to here at another node.
        long first = Math.min(offset, offsets.get(consumerGroup, queue).orElse(offset));
        long start = groupReads.pulled(consumerGroup, queue) == 0 && offset <= next ? first : 0;
        boolean held = offset >= end && offset < next;
        if (held) {
            groupReads.waits().refused(consumerGroup, topic.name(), WaitCause.BARRIER, WaitCause.BARRIER.meaning());
        }
        remember(consumerGroup, queue, new Reader(start, origin.mayOmitStart(), offset, wanted, held, lastReset, now));
        return end;
    }

    /**
     * Whether the pull may follow a reset that this node has not applied. A reset voids the release. TriadMQ's client
     * names its last reset; with RocketMQ's clients, the only sign is a pull below the saved offset. A survivor has only
     * these signs, because it gets no {@link BarrierConfirmation}.
     */
    private boolean mayMissReset(String consumerGroup, QueueId queue, long offset, Pull.Origin origin) {
        return !leadership.current().leading()
                && (origin.lastReset() > offsets.lastReset(consumerGroup, queue)
                        || offset < offsets.get(consumerGroup, queue).orElse(0));
    }

    /** Whether a barrier keeps a consumer group that asks for the queue from the message at an offset. */
    public boolean withholds(String consumerGroup, String topic, QueueId queue, long offset) {
        long passed = store.release(topic, consumerGroup).after(offsets.lastReset(consumerGroup, queue));
        long limit = firstLimit(topic, store.get(topic), queue.number(), passed);
        return limit >= 0 && offset >= limit && reader(consumerGroup, queue) != null;
    }

    /** The queue's end at the first barrier after {@code passed}; -1 if there is none. */
    private long firstLimit(String topic, LayoutState layout, int queue, long passed) {
        for (LayoutState.Barrier barrier : layout.barriers()) {
            if (barrier.number() > passed) {
                return barrier.endOf(queue);
            }
        }
        // Pending half messages enter their queue a moment before the change records its barriers.
        LayoutRows.LateQueue late = layout.committed() ? store.lateQueue(topic) : null;
        return late != null && late.number() == queue ? late.start() : -1;
    }

    /** False for consumers that save no offsets here, and for push consumers without locks, which keep no order anyway. */
    private boolean needsOrder(String consumerGroup, QueueId queue) {
        if (SystemTopic.TOOL_GROUPS.contains(consumerGroup)) {
            return false;
        }
        List<ConsumerMember> members = directory.members(consumerGroup);
        if (!members.isEmpty()
                && members.stream().allMatch(member -> member.messageModel() == MessageModel.BROADCASTING)) {
            return false;
        }
        // Any other node than the leader may have missed the lock, also while it knows no leader.
        if (!leadership.current().leading() || locks.wasEverLocked(consumerGroup, queue)) {
            return true;
        }
        if (members.isEmpty()) {
            return offsets.get(consumerGroup, queue).isPresent() || awaitsHeartbeat(consumerGroup);
        }
        return members.stream().anyMatch(member -> member.consumeType() != ConsumeType.CONSUME_PASSIVELY);
    }

    /** Only a heartbeat tells a consumer that will commit from a reader that never does, and would wait forever. */
    private boolean awaitsHeartbeat(String consumerGroup) {
        if (groupTable.get(consumerGroup) == null) {
            // A full disk or budget may refuse its creation. Each sweep would then restart the wait.
            return false;
        }
        long now = nanoClock.getAsLong();
        return now - withoutHeartbeatSince.computeIfAbsent(consumerGroup, unused -> now) < HEARTBEAT_TIMEOUT_NANOS;
    }

    private void remember(String consumerGroup, QueueId queue, Reader reader) {
        Map<GroupQueue, Reader> readers =
                readersByTopicId.computeIfAbsent(queue.topicId(), id -> new ConcurrentHashMap<>());
        GroupQueue groupQueue = new GroupQueue(consumerGroup, queue);
        if (readers.size() < maxReadersPerTopic || readers.containsKey(groupQueue)) {
            readers.merge(groupQueue, reader, (before, now) -> now.after(before));
        }
    }

    /** Null if the consumer group has not asked for the queue since its last reset. */
    @Nullable
    Reader reader(String consumerGroup, QueueId queue) {
        Reader reader = readers(queue.topicId()).get(new GroupQueue(consumerGroup, queue));
        return reader == null || reader.lastReset() != offsets.lastReset(consumerGroup, queue) ? null : reader;
    }

    /**
     * Stands in for the offset of a consumer group that has saved none. A consumer with locks that commits its start
     * needs no stand-in, so its order does not depend on the log having all reads.
     */
    long assumedOffset(String consumerGroup, QueueId queue) {
        Reader reader = reader(consumerGroup, queue);
        if (reader == null) {
            return 0;
        }
        return reader.mayOmitStart() || !locks.wasEverLocked(consumerGroup, queue) ? reader.start() : 0;
    }

    /** The consumer groups that have offsets in the topic, or have asked for it. */
    Set<String> consumerGroups(int topicId) {
        Set<String> groups = new TreeSet<>(offsets.groupsOf(topicId));
        readers(topicId).keySet().stream()
                .map(GroupQueue::group)
                .filter(group -> groupTable.get(group) != null)
                .forEach(groups::add);
        return groups;
    }

    /**
     * The consumer groups that have read before a barrier in the last 5 s. The value says whether the barrier withholds
     * messages from the consumer group.
     */
    Map<String, Boolean> active(int topicId) {
        long now = nanoClock.getAsLong();
        Map<String, Boolean> active = new TreeMap<>();
        readers(topicId).forEach((groupQueue, reader) -> {
            if (now - reader.nanos() < ACTIVE_NANOS) {
                active.merge(groupQueue.group(), reader.held(), Boolean::logicalOr);
            }
        });
        return active;
    }

    private Map<GroupQueue, Reader> readers(int topicId) {
        return readersByTopicId.getOrDefault(topicId, Map.of());
    }

    /** Forgets deleted consumer groups, topics without barriers, and ended waits for a heartbeat. */
    void sweep() {
        withoutHeartbeatSince
                .keySet()
                .removeIf(group -> !leadership.current().leading()
                        || groupTable.get(group) == null
                        || !directory.members(group).isEmpty());
        readersByTopicId.keySet().removeIf(id -> {
            TopicSettings topic = topics.get(id);
            return topic == null || store.get(topic.name()).barriers().isEmpty();
        });
        readersByTopicId
                .values()
                .forEach(
                        readers -> readers.keySet().removeIf(groupQueue -> groupTable.get(groupQueue.group()) == null));
    }
}
