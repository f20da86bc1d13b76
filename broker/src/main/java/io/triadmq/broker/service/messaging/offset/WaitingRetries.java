package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.RetryTimers;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.FinishedOffsets;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds a consumer group's unfinished retries, and the messages that they stand for. A retry first waits as a timer, and then as a row
 * of the retry topic, which mixes all topics of the consumer group. A resent dead letter is such a row too. A failed POP message is not
 * listed: it keeps its lease in its own queue. Thread-safe; reads each retry from disk.
 */
public final class WaitingRetries {
    private static final int ROWS_PER_READ = 1_000;

    /**
     * A search reads this many timers in any case, because apply does not count the few retries whose records retention has copied.
     * Beyond that, it ends with the last counted retry, so that millions of delayed messages do not slow it.
     */
    private static final int TIMERS_ALWAYS_READ = 200_000;

    /**
     * The message that a retry stands for.
     *
     * @param row null if the message has left its queue, or the retry is a copy
     */
    record Original(String topic, MessageLookup.@Nullable Located row, long bornMillis) {}

    /**
     * One waiting retry.
     *
     * @param timer the stored timer. For a row of the retry topic, a timer without an id that would deliver the row
     * @param attempts the count of failures, also if the timer's record holds it
     */
    record Waiting(Timer timer, Retry attempts, Original original) {}

    /** The unfinished rows of one queue of the retry topic, which all lie before {@code end}. */
    record Queued(QueueId queue, List<Waiting> retries, long end) {}

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final SharedQueues shared;
    private final Timers timers;
    private final MessageLookup messages;

    public WaitingRetries(
            TopicTable topics,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            SharedQueues shared,
            Timers timers,
            MessageLookup messages) {
        this.topics = topics;
        this.index = index;
        this.offsets = offsets;
        this.shared = shared;
        this.timers = timers;
        this.messages = messages;
    }

    /** A timer that fires during the search is listed once. */
    List<Waiting> all(String group) throws IOException {
        Map<List<Object>, Waiting> found = new LinkedHashMap<>();
        List<Waiting> scheduled = scheduled(group);
        List<Waiting> queued = queued(group).stream()
                .flatMap(queue -> queue.retries().stream())
                .toList();
        for (Waiting retry : scheduled) {
            found.put(List.of(retry.timer().position(), retry.attempts()), retry);
        }
        for (Waiting retry : queued) {
            found.put(List.of(retry.timer().position(), retry.attempts()), retry);
        }
        return List.copyOf(found.values());
    }

    /** Whether the message that a retry stands for belongs to the lane, or the parent, that has this rule. */
    boolean isTakenBy(LaneRule rule, Waiting retry) throws IOException {
        byte[] record = messages.readIntact(retry.timer().position());
        String lane =
                record == null ? null : MessageProperties.get(MessageRecord.properties(record, 0), LaneNames.PROPERTY);
        return rule.takes(retry.attempts().origin(), lane);
    }

    /** The retries that wait for their time. */
    List<Waiting> scheduled(String group) throws IOException {
        TopicSettings topic = topics.get(SystemTopic.retryTopic(group));
        List<Waiting> found = new ArrayList<>();
        if (topic == null) {
            return found;
        }
        RetryTimers counts = timers.retries();
        List<Timer> page = timers.beyond(0, Timer.NONE, /* ascending= */ true, ROWS_PER_READ);
        for (long read = 0; !page.isEmpty(); read += ROWS_PER_READ) {
            if (read >= TIMERS_ALWAYS_READ
                    && counts.isComplete()
                    && found.size() >= counts.of(topic.id()).waiting()) {
                break;
            }
            for (Timer timer : page) {
                if (timer.queue().topicId() == topic.id() && !timer.isRecalled()) {
                    found.add(describe(timer, 0, topic));
                }
            }
            Timer last = page.getLast();
            page = timers.beyond(last.due(), last.id(), /* ascending= */ true, ROWS_PER_READ);
        }
        return found;
    }

    /** The retries that are due, or that a consumer has not finished. */
    List<Queued> queued(String group) throws IOException {
        TopicSettings topic = topics.get(SystemTopic.retryTopic(group));
        List<Queued> found = new ArrayList<>();
        for (int number = 0; topic != null && number < topic.queueCount(); number++) {
            found.add(queuedIn(group, topic, new QueueId(topic.id(), number)));
        }
        return found;
    }

    private Queued queuedIn(String group, TopicSettings topic, QueueId queue) throws IOException {
        QueueRange range = index.range(queue);
        long saved = offsets.get(group, queue).orElse(0);
        FinishedOffsets finished = new FinishedOffsets(saved, offsets.finished(group, queue, saved));
        // Read before the leases, so that a message that is popped in between is not missed.
        long unread =
                Math.max(range.min(), Math.max(saved, shared.next(group, queue).orElse(0)));
        List<Waiting> found = new ArrayList<>();
        for (Lease lease : shared.byOffset(group, queue).headMap(unread).values()) {
            IndexRow row = lease.kept() != null ? lease.kept() : index.get(queue, lease.offset());
            if (row != null && !lease.acknowledged()) {
                found.add(describe(timerOf(queue, row, shared.dueAt(lease)), lease.deliveries(), topic));
            }
        }
        for (long from = unread; from < range.next(); from += ROWS_PER_READ) {
            long until = Math.min(range.next(), from + ROWS_PER_READ);
            for (IndexRow row : index.scan(queue, from, (int) (until - from))) {
                if (row.queueOffset() < until && !finished.isFinished(row.queueOffset())) {
                    found.add(describe(timerOf(queue, row, 0), 0, topic));
                }
            }
        }
        return new Queued(queue, found, Math.max(unread, range.next()));
    }

    private Timer timerOf(QueueId queue, IndexRow row, long due) {
        Retry retry = row.move() == null ? null : row.move().retry();
        return Timer.redelivering(row, queue, due, retry, index.deadlineOf(row));
    }

    /** @param deliveries the attempts that a lease has counted */
    private Waiting describe(Timer timer, int deliveries, TopicSettings retryTopic) throws IOException {
        Retry retry = timer.retry();
        MessageLookup.Located row = retry == null ? null : messages.locate(retry.origin());
        TopicSettings topic = row == null ? null : topics.get(row.queue().topicId());
        if (retry != null && topic != null && !SystemTopic.isRetry(topic.name())) {
            Retry attempts = new Retry(retry.reconsumeTimes() + deliveries, retry.origin());
            return new Waiting(timer, attempts, new Original(topic.name(), row, 0));
        }
        byte[] record = messages.readIntact(timer.position());
        int failures = record == null ? 0 : MessageRecord.reconsumeTimes(record, 0);
        Retry attempts = retry == null
                ? new Retry(failures + deliveries, timer.position())
                : new Retry(retry.reconsumeTimes() + deliveries, retry.origin());
        Original original = record == null
                ? new Original(retryTopic.name(), null, 0)
                : new Original(topicOf(record, retryTopic), null, MessageRecord.bornTimestamp(record, 0));
        return new Waiting(timer, attempts, original);
    }

    private String topicOf(byte[] record, TopicSettings retryTopic) {
        String named = MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.RETRY_TOPIC);
        if (named == null) {
            return MessageRecord.topic(record, 0);
        }
        // A client may name the topic without its consumer group's namespace.
        String group = retryTopic.name().substring(SystemTopic.RETRY_PREFIX.length());
        String qualified = group.substring(0, group.indexOf('%') + 1) + named;
        return topics.get(qualified) == null ? named : qualified;
    }
}
