package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.group.Coverage;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.messaging.rollout.ReservedMessages.Difference;
import io.triadmq.broker.service.messaging.rollout.ReservedMessages.Matcher;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds a message of one consumer group that has waited too long for the wider members, or on which they have failed for
 * good. Times are log times. Not thread-safe; reads from disk.
 *
 * <p>During a rolling deployment, a consumer group can have wider members, whose subscription takes more messages, and
 * narrower ones. A message that only the wider members want is reserved for them. It blocks the narrower members if the
 * wider ones hang or keep failing. Log time is the timestamp that the leader puts on each log entry.
 */
final class StallFinder {
    static final Duration MAX_WAIT = Duration.ofSeconds(90);

    /** A sample suffices, because one message that keeps failing makes a stall. */
    private static final int MAX_RETRIES_TRACKED = 256;

    /** The broker does not see a retry succeed. So a retry counts for this long, in which the next one is usually due. */
    static final Duration FAILURE_KEPT = Duration.ofMinutes(5);

    /**
     * @param topic the members with its covering filter are the cause
     * @param problem names the message, and says what has happened to it
     * @param deadLetter whether the message was given up. A malformed message ends like that under a healthy member too
     */
    record Stall(String topic, String problem, boolean deadLetter) {
        static Stall waiting(String topic, String problem) {
            return new Stall(topic, problem, /* deadLetter= */ false);
        }

        static Stall givenUp(String topic, String problem) {
            return new Stall(topic, problem, /* deadLetter= */ true);
        }
    }

    private final String group;
    private final GroupQueues queues;
    private final ReservedMessages reserved;
    private final ReservedSearch search;
    private final Displacement displacement;
    private final long sinceMillis;
    private final Map<QueueId, Long> retriesSeenUpTo = new HashMap<>();
    private final Map<QueueId, Long> deadLettersSeenUpTo = new HashMap<>();

    /** When the first retry of each reserved message came, by {@link IndexRow#origin}. */
    private final Map<Long, Long> firstRetries = new HashMap<>();

    private @Nullable Stall failure;
    private long failureMillis;

    /** @param sinceMillis when the members began to differ. An earlier wait is not their fault */
    StallFinder(
            String group, GroupQueues queues, ReservedMessages reserved, Displacement displacement, long sinceMillis) {
        this.group = group;
        this.queues = queues;
        this.reserved = reserved;
        this.search = new ReservedSearch(group, queues, reserved);
        this.displacement = displacement;
        this.sinceMillis = sinceMillis;
    }

    @Nullable
    Stall find(Coverage members, long nowMillis) throws IOException {
        lookAtNewRetries(members, nowMillis);
        lookAtNewDeadLetters(members, nowMillis);
        Stall recentFailure = nowMillis - failureMillis < FAILURE_KEPT.toMillis() ? failure : null;
        long storedBy = nowMillis - MAX_WAIT.toMillis();
        if (storedBy < sinceMillis) {
            return recentFailure;
        }
        for (String topic : members.topics()) {
            List<Difference> differences = differences(members, topic, displacement.isActive());
            if (differences.isEmpty()) {
                continue;
            }
            String waiting = firstWaiting(topic, differences, storedBy);
            if (waiting == null) {
                waiting = firstWaiting(SystemTopic.retryTopic(group), differences, storedBy);
            }
            if (waiting != null) {
                return Stall.waiting(topic, waiting + " has waited for more than " + MAX_WAIT.toSeconds() + " s");
            }
        }
        return recentFailure;
    }

    /** @param displacing whether every message depends on the wider members, because they have all queues */
    private static List<Difference> differences(Coverage members, String topic, boolean displacing) {
        TopicFilter widest = members.widestFilter(topic);
        if (widest == null) {
            return List.of();
        }
        if (members.isAdded(topic) || (displacing && members.dividedTopics().contains(topic))) {
            return List.of(new Difference(topic, widest, null));
        }
        return members.admittedFilters(topic).stream()
                .filter(widest::exceeds)
                .map(narrower -> new Difference(topic, widest, narrower))
                .toList();
    }

    private @Nullable String firstWaiting(String topic, List<Difference> differences, long storedBy)
            throws IOException {
        Map<QueueId, Long> positions = queues.positions(group, topic, displacement);
        for (QueueId queue : queues.of(topic)) {
            long position = positions.getOrDefault(queue, displacement.pulledFrom(queue));
            IndexRow row = search.first(topic, queue, position, differences);
            if (row != null && row.storeTime() <= storedBy) {
                return name(topic, queue, row);
            }
        }
        return null;
    }

    private long position(QueueId queue) {
        return queues.position(group, queue).orElseGet(() -> displacement.pulledFrom(queue));
    }

    /** A listener that throws moves the offset on, so its message waits among the timers and shows only as a retry. */
    private void lookAtNewRetries(Coverage members, long nowMillis) throws IOException {
        if (firstRetries.size() >= MAX_RETRIES_TRACKED) {
            firstRetries.values().removeIf(first -> nowMillis - first > FAILURE_KEPT.toMillis());
        }
        String retryTopic = SystemTopic.retryTopic(group);
        for (QueueId queue : queues.of(retryTopic)) {
            List<IndexRow> rows = queues.rowsFrom(queue, retriesSeenUpTo.computeIfAbsent(queue, this::position));
            for (String topic : members.topics()) {
                Matcher matcher = reserved.inRetries(group, differences(members, topic, displacement.isActive()));
                for (IndexRow row : rows) {
                    if (row.storeTime() >= sinceMillis
                            && matcher.isReserved(queue, row)
                            && noteRetry(row) >= MAX_WAIT.toMillis()) {
                        failure = Stall.waiting(
                                topic,
                                name(retryTopic, queue, row) + " has been retried for more than " + MAX_WAIT.toSeconds()
                                        + " s");
                        failureMillis = row.storeTime();
                    }
                }
            }
            if (!rows.isEmpty()) {
                retriesSeenUpTo.put(queue, rows.get(rows.size() - 1).queueOffset() + 1);
            }
        }
    }

    /** With few retries, a message becomes a dead letter before it has waited for {@link #MAX_WAIT}. */
    private void lookAtNewDeadLetters(Coverage members, long nowMillis) throws IOException {
        QueueId queue = queues.deadLetters(group).orElse(null);
        if (queue == null) {
            return;
        }
        long recent = queues.firstOffsetSince(queue, Math.max(sinceMillis, nowMillis - FAILURE_KEPT.toMillis()));
        List<IndexRow> rows = queues.rowsFrom(queue, Math.max(recent, deadLettersSeenUpTo.getOrDefault(queue, 0L)));
        for (String topic : members.topics()) {
            Matcher matcher = reserved.inRetries(group, differences(members, topic, displacement.hasBegun()));
            for (IndexRow row : rows) {
                if (row.storeTime() > failureMillis && matcher.isReserved(queue, row)) {
                    failure = Stall.givenUp(
                            topic,
                            "a message of " + topic + " has become the dead letter at offset " + row.queueOffset());
                    failureMillis = row.storeTime();
                }
            }
        }
        if (!rows.isEmpty()) {
            deadLettersSeenUpTo.put(queue, rows.get(rows.size() - 1).queueOffset() + 1);
        }
    }

    /** Returns the milliseconds since the first retry of the same message. */
    private long noteRetry(IndexRow row) {
        if (firstRetries.size() < MAX_RETRIES_TRACKED) {
            firstRetries.putIfAbsent(row.origin(), row.storeTime());
        }
        return row.storeTime() - firstRetries.getOrDefault(row.origin(), row.storeTime());
    }

    private static String name(String topic, QueueId queue, IndexRow row) {
        return "the message at offset " + row.queueOffset() + " in queue " + queue.number() + " of " + topic;
    }
}
