package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.history.ReadHistory;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.protocol.text.internal.Plurals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells what a consumer group still has to read before a barrier in this broker group. A barrier is the end offset of
 * each queue at the moment when a topic's queues changed. To keep each key's order, the consumer group gets newer
 * messages only after it has consumed those before the barrier. Reads from disk. Thread-safe.
 */
public final class BarrierProgress {
    /**
     * A listener may still work on a message that has expired since its delivery, so such a message holds the barrier for as long
     * as a call may take, or until the consumer commits it. A message that the consumer group has not received gets no grace.
     */
    private static final Duration EXPIRY_GRACE = Duration.ofMinutes(15);

    private static final int MAX_SKIPS = 100_000;

    /** The offset up to which no message matches the consumer group's filter. */
    private final Map<Skip, Long> skips = new ConcurrentHashMap<>();

    private record Skip(String consumerGroup, QueueId queue, long from, long lastReset) {}

    private final String ownGroup;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final ReadHistoryTable reads;
    private final BarrierGate gate;
    private final QueueReader messages;

    public BarrierProgress(
            String ownGroup,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            ReadHistoryTable reads,
            BarrierGate gate,
            QueueReader messages) {
        this.ownGroup = ownGroup;
        this.index = index;
        this.offsets = offsets;
        this.reads = reads;
        this.gate = gate;
        this.messages = messages;
    }

    /** The consumer groups that read the topic before a barrier. */
    Collection<String> consumerGroups(int topicId) {
        return gate.consumerGroups(topicId);
    }

    /** Describes the unread messages; null if there are none. */
    @Nullable
    String leftBefore(LayoutState.Barrier barrier, String consumerGroup, TopicSettings topic) {
        if (barrier.ends().contains(LayoutState.Barrier.OPEN)) {
            return "unresolved half messages in " + ownGroup;
        }
        long count = 0;
        String first = null;
        // No consumer reads the other queues.
        for (int number = 0; number < topic.readQueues(); number++) {
            long end = barrier.endOf(number);
            long consumed = consumed(consumerGroup, new QueueId(topic.id(), number), end);
            if (consumed < end) {
                count += end - consumed;
                first = first == null ? "queue " + number + ", offset " + consumed : first;
            }
        }
        return first == null
                ? null
                : Plurals.count(count, "older message") + " in " + ownGroup + " (first: " + first + ")";
    }

    /** The first pull at this node is not the consumer group's start if a former leader has logged an earlier read. */
    private long assumedOffset(String consumerGroup, QueueId queue) {
        long firstPull = gate.assumedOffset(consumerGroup, queue);
        if (firstPull == 0) {
            return 0;
        }
        return Math.min(firstPull, reads.get(consumerGroup, queue).firstRead().orElse(firstPull));
    }

    /**
     * The offset up to which a consumer group has consumed a queue. Pulls count besides commits, because RocketMQ's
     * pull consumers commit neither their start nor the messages that a filter has skipped.
     */
    private long consumed(String consumerGroup, QueueId queue, long end) {
        BarrierGate.Reader reader = gate.reader(consumerGroup, queue);
        long saved = Math.max(
                index.range(queue).min(),
                offsets.get(consumerGroup, queue).orElseGet(() -> assumedOffset(consumerGroup, queue)));
        Selection wanted = reader == null ? null : reader.wanted();
        if (saved >= end || reader == null || wanted == null || reader.offset() < end) {
            return saved;
        }
        Skip skip = new Skip(consumerGroup, queue, saved, reader.lastReset());
        long from = skips.getOrDefault(skip, saved);
        ReadHistory history = reads.get(consumerGroup, queue);
        try {
            QueueReader.Batch batch =
                    messages.keepingExpired(row -> mayBeInProcess(row, history)).read(queue, from, end, wanted, 1, 1);
            if (batch.count() > 0) {
                return from;
            }
            if (skips.size() >= MAX_SKIPS) {
                skips.clear();
            }
            skips.put(skip, batch.nextOffset());
            return batch.nextOffset();
        } catch (ArchiveReadException e) {
            return from; // The next report continues from here.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a listener may still work on an expired message. */
    private boolean mayBeInProcess(IndexRow row, ReadHistory history) {
        ExpiryTime time = index.expiryTime();
        if (time.nowMillis() - time.deadlineOf(row) >= EXPIRY_GRACE.toMillis()) {
            return false;
        }
        return !history.hasPassedAsExpired(row, time) || history.rereads().contains(row.queueOffset());
    }
}
