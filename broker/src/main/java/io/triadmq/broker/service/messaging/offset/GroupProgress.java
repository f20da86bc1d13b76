package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.lane.Share;
import io.triadmq.broker.service.messaging.start.RecordedStarts;
import io.triadmq.broker.service.messaging.start.SubscriptionStarts;
import io.triadmq.broker.service.upkeep.condition.UnreadableQueues;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.ConsumeStats;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.internal.ConsumerLags;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the offsets and the lag of consumer groups. Thread-safe; methods read from disk unless they state otherwise.
 */
public final class GroupProgress {
    private final TopicTable topics;
    private final GroupTable groups;
    private final ConsumerOffsets offsets;
    private final ConsumeQueueIndex index;
    private final SharedQueues shared;
    private final GroupDirectory directory;
    private final GroupReads groupReads;
    private final SubscriptionStarts remote;
    private final RecordedStarts recorded;
    private final UnreadableQueues unreadable;
    private final String brokerName;
    private final Share.Source shares;

    /** @param brokerName name of this broker group */
    public GroupProgress(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            SharedQueues shared,
            SubscriptionStarts remote,
            RecordedStarts recorded,
            GroupDirectory directory,
            GroupReads groupReads,
            Share.Source shares,
            String brokerName) {
        this.shares = shares;
        this.topics = topics;
        this.groups = groups;
        this.offsets = offsets;
        this.index = index;
        this.shared = shared;
        this.directory = directory;
        this.groupReads = groupReads;
        this.remote = remote;
        this.recorded = recorded;
        this.unreadable = new UnreadableQueues(index, offsets, shared);
        this.brokerName = brokerName;
    }

    /** Names of all groups that are known, whether they have members or not. */
    public Set<String> groups() {
        Set<String> names = new TreeSet<>(directory.groups());
        groups.all().forEach(group -> names.add(group.name()));
        return names;
    }

    /**
     * Returns the topics that a consumer group consumes or has consumed in any broker group. Ignores broadcasting
     * members, which keep their own offsets. A deleted lane has no topics, even while its refused consumers still send heartbeats.
     */
    public List<TopicSettings> topicsOf(String group) {
        if (groups.lanes().isDeletedLane(group)) {
            return List.of();
        }
        Map<String, TopicSettings> found = new TreeMap<>();
        offsets.ofGroup(group).keySet().forEach(queue -> add(topics.get(queue.topicId()), found));
        directory.members(group).stream()
                .filter(member -> member.messageModel() != MessageModel.BROADCASTING)
                .forEach(member -> member.subscriptions().keySet().forEach(name -> add(topics.get(name), found)));
        remote.topicsOf(group).forEach(name -> add(topics.get(name), found));
        recorded.topicsOf(group).forEach(name -> add(topics.get(name), found));
        shares.awaitedIn(group).forEach(topic -> add(topic, found));
        // A consumer group reads its retry topic from the start, so retries are backlog even before the first offset
        // commit.
        TopicSettings retries = topics.get(SystemTopic.retryTopic(group));
        if (retries != null && holdsMessages(retries)) {
            add(retries, found);
        }
        return List.copyOf(found.values());
    }

    private boolean holdsMessages(TopicSettings topic) {
        return IntStream.range(0, index.usedQueues(topic.id()))
                .mapToObj(number -> index.range(new QueueId(topic.id(), number)))
                .anyMatch(range -> range.next() > range.min());
    }

    private static void add(@Nullable TopicSettings topic, Map<String, TopicSettings> found) {
        if (topic != null) {
            found.put(topic.name(), topic);
        }
    }

    /** The read queues, and the other queues in which the group has a backlog. */
    private int[] queues(String group, TopicSettings topic) {
        return IntStream.concat(IntStream.range(0, topic.readQueues()), unreadable.withBacklog(group, topic))
                .toArray();
    }

    /** Messages that a group has not consumed yet, by topic. Reads the disk only for a queue with a recorded start, a time to live or lanes. */
    public Map<String, Long> left(String group) {
        Map<String, Long> left = new TreeMap<>();
        for (TopicSettings topic : topicsOf(group)) {
            long sum = 0;
            for (int number : queues(group, topic)) {
                QueueId queue = new QueueId(topic.id(), number);
                QueueRange range = index.range(queue);
                long consumed = position(group, queue);
                sum += Math.max(
                        0,
                        range.next()
                                - consumed
                                - finishedAhead(group, queue, shares.of(group, topic, queue), consumed, range.next()));
            }
            left.put(topic.name(), sum);
        }
        return left;
    }

    /** The offset of the first message that the consumer group has not finished. An expired message is finished. */
    private long position(String group, QueueId queue) {
        return index.pastExpired(queue, recorded.position(group, queue));
    }

    /** The expired messages that a consumer group has not read past, for each of its topics that has messages with a time to live. */
    public Map<String, Long> expiredUnread(String group) {
        Map<String, Long> unread = new TreeMap<>();
        for (TopicSettings topic : topicsOf(group)) {
            for (int number : queues(group, topic)) {
                QueueId queue = new QueueId(topic.id(), number);
                if (index.hasExpiring(queue)) {
                    long saved = recorded.position(group, queue);
                    long count = expiredUnread(group, topic, queue, saved, index.pastExpired(queue, saved));
                    unread.merge(topic.name(), count, Long::sum);
                }
            }
        }
        return unread;
    }

    /**
     * Leaves out the messages that a member has received and not committed yet, because it may have handled them in time.
     *
     * @param live the end of the expired messages that begin at the committed offset {@code saved}
     */
    private long expiredUnread(String group, TopicSettings topic, QueueId queue, long saved, long live) {
        if (live <= saved) {
            return 0;
        }
        long delivered = directory.members(group).isEmpty()
                ? shared.next(group, queue).orElse(0)
                : taken(group, queue, index.range(queue));
        long from = Math.max(firstWanted(group, queue, saved), delivered);
        return Math.max(0, live - from - shares.of(group, topic, queue).others(from, live));
    }

    /** The messages from {@code consumed} to before {@code to} that are acknowledged, or that belong to other lanes. */
    private long finishedAhead(String group, QueueId queue, Share share, long consumed, long to) {
        // POP counts the messages that it has left out as acknowledged.
        long undecided = Math.max(consumed, shared.next(group, queue).orElse(0));
        return shared.acknowledgedAhead(group, queue, consumed) + share.others(undecided, to);
    }

    /** Counts, by topic id, the unread messages of deleted topics and consumer groups that can still be undeleted. */
    public Map<Integer, Long> leftInTrash() {
        return new TrashBacklog(topics, index, offsets).byTopic();
    }

    /** The group's lag in each queue of its topics. Reads the index only of queues that have a backlog. */
    public List<QueueLag> lags(String group) {
        boolean consuming = !directory.members(group).isEmpty();
        List<QueueLag> lags = new ArrayList<>();
        for (TopicSettings topic : topicsOf(group)) {
            for (int number : queues(group, topic)) {
                QueueId queue = new QueueId(topic.id(), number);
                QueueRange range = index.range(queue);
                long consumed = Math.min(range.next(), position(group, queue));
                long taken = consuming ? Math.max(consumed, taken(group, queue, range)) : consumed;
                Share share = shares.of(group, topic, queue);
                long oldest = visibleSince(queue, range, share.firstOwn(firstWanted(group, queue, consumed)));
                long undelivered = taken == consumed
                        ? oldest
                        : visibleSince(queue, range, share.firstOwn(firstUndelivered(group, queue, taken)));

                lags.add(new QueueLag(
                        topic.name(),
                        number,
                        Math.max(
                                0,
                                range.next() - consumed - finishedAhead(group, queue, share, consumed, range.next())),
                        Math.max(0, taken - consumed - finishedAhead(group, queue, share, consumed, taken)),
                        oldest,
                        undelivered));
            }
        }
        return lags;
    }

    /** Sums up the backlog of each consumer group. */
    public ConsumerLags lagsOf(Predicate<String> wanted, long nowMillis) {
        Map<String, ConsumerLags.Lag> byGroup = new TreeMap<>();
        for (String group : groups().stream().filter(wanted).toList()) {
            ConsumerLags.Lag lag = sum(lags(group), nowMillis);
            if (lag.messages() > 0) {
                byGroup.put(group, lag);
            }
        }
        return new ConsumerLags(byGroup);
    }

    /** Sums up the backlog of several queues. */
    public static ConsumerLags.Lag sum(List<QueueLag> queues, long nowMillis) {
        return queues.stream()
                .filter(queue -> queue.backlog() > 0)
                .map(queue -> new ConsumerLags.Lag(queue.backlog(), age(queue.oldestMillis(), nowMillis)))
                .reduce(new ConsumerLags.Lag(0, 0), ConsumerLags.Lag::plus);
    }

    /** @param storeMillis 0 if there is no message */
    private static long age(long storeMillis, long nowMillis) {
        return storeMillis == 0 ? 0 : Math.max(0, nowMillis - storeMillis);
    }

    /** A pull consumer commits only the messages that it gets. So those that its filter has left out since then do not wait. */
    private long firstWanted(String group, QueueId queue, long consumed) {
        long wanted = groupReads.firstWanted(group, queue, consumed);
        boolean pulls = wanted > consumed
                && directory.members(group).stream()
                        .anyMatch(member -> member.consumeType() == ConsumeType.CONSUME_ACTIVELY);
        return pulls ? wanted : consumed;
    }

    private long firstUndelivered(String group, QueueId queue, long taken) {
        return shared.undelivered(group, queue) == 0
                ? taken
                : shared.byOffset(group, queue).values().stream()
                        .filter(Lease::isUndelivered)
                        .mapToLong(Lease::offset)
                        .findFirst()
                        .orElse(taken);
    }

    /** Store time of the first message that still exists at or after an offset; 0 when there is none. */
    private long visibleSince(QueueId queue, QueueRange range, long offset) {
        long first = Math.max(offset, range.min());
        IndexRow row = first < range.next() ? index.get(queue, first) : null;
        return row == null ? 0 : row.storeTime();
    }

    /**
     * Returns the offsets of each queue of a topic. A queue without a consumer offset counts from its recorded start, or else
     * from its first message. The expired messages at the consumer offset count as finished ahead, so they are no backlog.
     */
    public Map<MessageQueue, ConsumeStats.OffsetWrapper> of(String group, TopicSettings topic) {
        boolean consuming = !directory.members(group).isEmpty();
        Map<MessageQueue, ConsumeStats.OffsetWrapper> table = new LinkedHashMap<>();
        for (int number : queues(group, topic)) {
            QueueId queue = new QueueId(topic.id(), number);
            QueueRange range = index.range(queue);
            long saved = recorded.position(group, queue);
            long live = index.pastExpired(queue, saved);
            long finished = finishedAhead(group, queue, shares.of(group, topic, queue), live, range.next());
            IndexRow last = saved > range.min() ? index.get(queue, saved - 1) : null;
            table.put(
                    new MessageQueue(topic.name(), brokerName, number),
                    new ConsumeStats.OffsetWrapper(
                            range.next(),
                            saved,
                            consuming ? Math.max(saved, taken(group, queue, range)) : saved,
                            last == null ? 0 : last.storeTime(),
                            live - saved + finished,
                            expiredUnread(group, topic, queue, saved, live),
                            null));
        }
        return table;
    }

    /** As {@link #of}, with the age of each queue's oldest unconsumed message. */
    public Map<MessageQueue, ConsumeStats.OffsetWrapper> withLagTimes(
            String group, TopicSettings topic, long nowMillis) {
        Map<MessageQueue, ConsumeStats.OffsetWrapper> table = of(group, topic);
        table.replaceAll((key, row) -> {
            QueueId queue = new QueueId(topic.id(), key.queueId());
            long live = index.pastExpired(queue, row.consumerOffset());
            long first = shares.of(group, topic, queue).firstOwn(firstWanted(group, queue, live));
            long since = visibleSince(queue, index.range(queue), first);
            return new ConsumeStats.OffsetWrapper(
                    row.brokerOffset(),
                    row.consumerOffset(),
                    row.pullOffset(),
                    row.lastTimestamp(),
                    row.acknowledgedAhead(),
                    row.expiredUnread(),
                    age(since, nowMillis));
        });
        return table;
    }

    /** Returns the offset up to which messages were delivered. Pulls from other nodes are not known here. */
    private long taken(String group, QueueId queue, QueueRange range) {
        return Math.min(
                range.next(),
                Math.max(
                        groupReads.pulled(group, queue),
                        shared.next(group, queue).orElse(0) - shared.undelivered(group, queue)));
    }
}
