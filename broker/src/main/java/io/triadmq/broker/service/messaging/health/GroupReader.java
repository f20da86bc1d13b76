package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.deadletter.DeadLetterTracker;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.offset.GroupProgress;
import io.triadmq.broker.service.messaging.offset.QueueLag;
import io.triadmq.broker.service.messaging.stats.NamedTraffic;
import io.triadmq.broker.service.messaging.stats.NamedTraffic.Kind;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.RetryCount;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.RetryTimers;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.internal.ConsumerLags;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the facts about a consumer group from the leader's tables. Thread-safe; reads from disk unless a method states otherwise. */
public final class GroupReader {
    /** Consumers renew leases that are shorter than this. A longer one is a retry's delay, or a call that may take so long. */
    private static final long SHORT_LEASE_MILLIS = TimeUnit.MINUTES.toMillis(2);

    /** Bounds the leases that a look visits in one queue. */
    private static final int MAX_LEASES = 1_000;

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final SharedQueues shared;
    private final RetryTimers timers;
    private final GroupProgress progress;
    private final GroupReads reads;
    private final DeadLetterTracker deadLetters;
    private final NamedTraffic traffic;
    private final LongSupplier logTime;

    public GroupReader(
            TopicTable topics,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            SharedQueues shared,
            RetryTimers timers,
            GroupProgress progress,
            GroupReads reads,
            DeadLetterTracker deadLetters,
            NamedTraffic traffic,
            LongSupplier logTime) {
        this.topics = topics;
        this.index = index;
        this.offsets = offsets;
        this.shared = shared;
        this.timers = timers;
        this.progress = progress;
        this.reads = reads;
        this.deadLetters = deadLetters;
        this.traffic = traffic;
        this.logTime = logTime;
    }

    /** The consumer groups whose retries wait as timers. Never touches the disk. */
    Set<String> groupsWithRetryTimers() {
        Set<String> groups = new HashSet<>();
        for (int topicId : timers.topicIds()) {
            TopicSettings topic = topics.get(topicId);
            if (topic != null && SystemTopic.isRetry(topic.name())) {
                SystemTopic.consumerGroupOf(topic.name()).ifPresent(groups::add);
            }
        }
        return groups;
    }

    /** The consumer groups whose failed messages wait under leases. Never touches the disk. */
    Stream<String> groupsWithFailedLeases() {
        return shared.byGroup().entrySet().stream()
                .filter(group -> group.getValue().keySet().stream()
                        .anyMatch(packed -> shared.retries(group.getKey(), QueueId.unpack(packed))
                                        .waiting()
                                > 0))
                .map(Map.Entry::getKey);
    }

    /** A quick test that is true for a consumer group with nothing to do, and then {@link #read} is not needed. Never touches the disk. */
    boolean isIdle(String group) {
        Map<Long, ?> saved = offsets.byGroup().get(group);
        if (saved == null || topics.get(SystemTopic.deadLetterTopic(group)) != null) {
            return false;
        }
        for (long packed : saved.keySet()) {
            QueueId queue = QueueId.unpack(packed);
            if (offsets.get(group, queue).orElse(0) < index.range(queue).next()) {
                return false;
            }
        }
        return true;
    }

    Reading read(String group, List<ConsumerMember> members) {
        long now = logTime.getAsLong();
        String retryName = SystemTopic.retryTopic(group);
        TopicSettings retryTopic = topics.get(retryName);
        RetryCount retries = retryTopic == null ? RetryCount.NONE : timers.of(retryTopic.id());
        Map<String, Reading.Topic> byTopic = new TreeMap<>();
        for (List<QueueLag> lags : progress.lags(group).stream()
                .collect(Collectors.groupingBy(QueueLag::topic))
                .values()) {
            TopicSettings topic = topics.get(lags.getFirst().topic());
            if (topic == null) {
                continue;
            }
            long finished = 0;
            Unfinished unfinished = Unfinished.NONE;
            for (QueueLag lag : lags) {
                QueueId queue = new QueueId(topic.id(), lag.queue());
                long committed = offsets.get(group, queue).orElse(0);
                finished += committed + shared.acknowledgedAhead(group, queue, committed);
                retries = retries.plus(shared.retries(group, queue));
                unfinished = unfinished.plus(unfinishedIn(group, queue, lag, members));
            }
            String key = NamedTraffic.groupKey(topic.name(), group);
            Flow totals = flowOf(kind -> traffic.total(kind, key), finished);
            ConsumerLags.Lag lag = GroupProgress.sum(lags, now);
            byTopic.put(topic.name(), new Reading.Topic(lag.messages(), lag.millis(), totals, unfinished));
        }
        return new Reading(
                byTopic,
                retries,
                byTopic.containsKey(retryName) ? byTopic.get(retryName).backlog() : 0,
                deadLetters.openSince(group, now - StateRule.DEAD_LETTER_WINDOW.toMillis()));
    }

    /** The consumer group's traffic in a topic in the last minute. Never touches the disk. */
    Flow lastMinute(String group, String topic) {
        String key = NamedTraffic.groupKey(topic, group);
        return flowOf(
                kind -> traffic.last(kind, key, MINUTE)
                        .orElse(NamedTraffic.Span.NOTHING)
                        .messages(),
                0);
    }

    private static Flow flowOf(ToLongFunction<Kind> messages, long finished) {
        return new Flow(
                messages.applyAsLong(Kind.GROUP_GET),
                // The commits that pass the messages of other lanes show no success either.
                messages.applyAsLong(Kind.GROUP_FILTERED) + messages.applyAsLong(Kind.GROUP_OTHER_LANE),
                messages.applyAsLong(Kind.SEND_BACK),
                messages.applyAsLong(Kind.FIRST_FAILURE),
                messages.applyAsLong(Kind.LEASED_AGAIN),
                finished);
    }

    /** Counts nothing in a topic that no member subscribes to. */
    private Unfinished unfinishedIn(String group, QueueId queue, QueueLag lag, List<ConsumerMember> members) {
        List<ConsumerMember> readers = lag.backlog() == 0
                ? List.of()
                : members.stream()
                        .filter(member -> member.messageModel() != MessageModel.BROADCASTING)
                        .filter(member -> member.subscriptions().containsKey(lag.topic()))
                        .toList();
        if (readers.isEmpty()) {
            return Unfinished.NONE;
        }
        // RocketMQ's push consumer does not say that it pops.
        if (readers.stream().anyMatch(ConsumerMember::pops) || shared.leased(group, queue) > 0) {
            return leasedIn(group, queue, lag);
        }
        boolean pushes = readers.stream().anyMatch(member -> member.consumeType() == ConsumeType.CONSUME_PASSIVELY);
        return pulledIn(group, queue, lag, pushes);
    }

    private Unfinished leasedIn(String group, QueueId queue, QueueLag lag) {
        long now = logTime.getAsLong();
        long undelivered = Math.max(0, lag.backlog() - shared.leased(group, queue));
        long leased = 0;
        for (Lease lease : shared.first(group, queue, MAX_LEASES)) {
            long left = shared.dueAt(lease) - now;
            if (lease.acknowledged() || (lease.hasKey() && lease.isUndelivered())) {
                continue; // it waits for an earlier message, which counts itself
            }
            if (left <= 0) {
                undelivered++;
            } else if (lease.failures() == 0 && left <= SHORT_LEASE_MILLIS) {
                leased++;
            }
        }
        return new Unfinished(undelivered, leased, 0, 0, /* popped= */ true);
    }

    /** A pull consumer may commit late or never, so only the messages that it has not fetched count. */
    private Unfinished pulledIn(String group, QueueId queue, QueueLag lag, boolean pushes) {
        long position = reads.position(group, queue);
        if (position == 0) {
            // Without an offset, the consumers may have begun at the queue's end.
            boolean counts = pushes && offsets.get(group, queue).isPresent();
            return new Unfinished(0, 0, 0, counts ? lag.backlog() : 0, /* popped= */ false);
        }
        long undelivered =
                Math.min(lag.backlog(), Math.max(0, index.range(queue).next() - position));
        return new Unfinished(undelivered, 0, pushes ? lag.inFlight() : 0, 0, /* popped= */ false);
    }

    /** The {@link IndexRow#origin} of a message that has failed recently: a waiting retry, or else the newest dead letter. */
    OptionalLong failedMessage(String group) {
        TopicSettings retryTopic = topics.get(SystemTopic.retryTopic(group));
        OptionalLong ofTimer = retryTopic == null ? OptionalLong.empty() : timers.latestOrigin(retryTopic.id());
        if (ofTimer.isPresent()) {
            return ofTimer;
        }
        Map<Long, ?> popped = shared.byGroup().get(group);
        for (long packed : popped == null ? Set.<Long>of() : popped.keySet()) {
            QueueId queue = QueueId.unpack(packed);
            Optional<Lease> newest = shared.byOffset(group, queue).descendingMap().values().stream()
                    .limit(MAX_LEASES)
                    .filter(lease -> lease.failures() > 0)
                    .findFirst();
            if (newest.isPresent()) {
                return originAt(queue, newest.get().offset());
            }
        }
        TopicSettings letters = topics.get(SystemTopic.deadLetterTopic(group));
        QueueId queue = letters == null ? null : new QueueId(letters.id(), 0);
        return queue == null
                ? OptionalLong.empty()
                : originAt(queue, index.range(queue).next() - 1);
    }

    private OptionalLong originAt(QueueId queue, long offset) {
        IndexRow row = offset < 0 ? null : index.get(queue, offset);
        return row == null ? OptionalLong.empty() : OptionalLong.of(row.origin());
    }
}
