package io.triadmq.broker.service.upkeep.retention;

import io.triadmq.broker.service.messaging.backlog.TopicBacklog;
import io.triadmq.broker.service.messaging.backlog.UnfinishedWork;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageKeys;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the log positions of the queued messages that retention protects: the backlogs of {@link UnfinishedWork}, and on
 * a full disk also the unexpired messages of queues that no consumer group reads. It scans every queue, so call it
 * rarely. Thread-safe; reads from disk.
 */
public final class UnreadMessages {
    private static final int ROWS_AT_ONCE = 1_000;

    private final TopicTable topics;
    private final UnfinishedWork work;
    private final ConsumeQueueIndex index;
    private final MessageKeys keys;
    private final MessageReader messages;
    private final MessageLookup lookup;
    private final LongSupplier expiredBefore;

    /**
     * An unread message.
     *
     * @param place the first log position that it depends on
     * @param holder names its topic and its slowest consumer group
     */
    record Unread(QueueId queue, IndexRow row, long place, String holder) {}

    /** @param expiredBefore the time before which messages have expired */
    public UnreadMessages(
            TopicTable topics,
            UnfinishedWork work,
            ConsumeQueueIndex index,
            MessageKeys keys,
            MessageReader messages,
            MessageLookup lookup,
            LongSupplier expiredBefore) {
        this.topics = topics;
        this.work = work;
        this.index = index;
        this.keys = keys;
        this.messages = messages;
        this.lookup = lookup;
        this.expiredBefore = expiredBefore;
    }

    /** See {@link UnfinishedWork#isKept()}. */
    boolean keepsUnfinished() {
        return work.isKept();
    }

    /**
     * The first log position that an unread message depends on.
     *
     * @param end what lies there or further on does not matter
     * @param awaitedOnly true leaves out the queues that no consumer group reads. False adds their unexpired messages; it
     *     leaves out expired backlogs unless unfinished work is kept
     * @return {@link Long#MAX_VALUE} when there is none before {@code end}
     */
    public long firstBefore(long end, boolean awaitedOnly) {
        long[] first = {end};
        visit(end, awaitedOnly, unread -> {
            first[0] = Math.min(first[0], unread.place());
            return first[0];
        });
        return first[0] < end ? first[0] : Long.MAX_VALUE;
    }

    /**
     * Visits the unread messages that were stored before {@code end}, including those with a later copy.
     *
     * @param visitor returns the end for the rest of the search; 0 stops it
     */
    void visit(long end, boolean awaitedOnly, ToLongFunction<Unread> visitor) {
        Progress progress = new Progress(awaitedOnly);
        long bound = end;
        long firstBeyond = Long.MAX_VALUE;
        for (TopicSettings topic : topics.all()) {
            int queues =
                    SystemTopic.isSystem(topic.name()) ? 0 : Math.max(topic.queueCount(), index.usedQueues(topic.id()));
            for (int number = 0; number < queues; number++) {
                QueueId queue = new QueueId(topic.id(), number);
                for (Map.Entry<Long, TopicBacklog> single :
                        progress.singlesIn(queue).entrySet()) {
                    IndexRow row = bound == 0 ? null : index.get(queue, single.getKey());
                    if (row != null && row.visibleAt() >= bound) {
                        firstBeyond = Math.min(firstBeyond, row.visibleAt());
                        break;
                    }
                    bound = row == null ? bound : show(topic, queue, row, progress, bound, visitor);
                }
                List<IndexRow> rows = progress.firstUnread(topic, queue);
                while (!rows.isEmpty() && rows.get(0).visibleAt() < bound) {
                    int seen = 0;
                    for (; seen < rows.size() && rows.get(seen).visibleAt() < bound; seen++) {
                        bound = show(topic, queue, rows.get(seen), progress, bound, visitor);
                    }
                    rows = seen < rows.size()
                            ? rows.subList(seen, rows.size())
                            : index.scan(queue, rows.get(seen - 1).queueOffset() + 1, ROWS_AT_ONCE);
                }
                firstBeyond = rows.isEmpty()
                        ? firstBeyond
                        : Math.min(firstBeyond, rows.get(0).visibleAt());
            }
        }
        // Delayed, retried and transactional messages enter their queue after they are stored, so the scan above can
        // miss them.
        long[] rest = {bound};
        keys.movedRecord(bound, firstBeyond, visibleAt -> {
            MessageLookup.Located moved = rest[0] == 0 ? null : locate(visibleAt);
            TopicSettings topic =
                    moved == null ? null : topics.get(moved.queue().topicId());
            if (moved == null
                    || topic == null
                    || SystemTopic.isSystem(topic.name())
                    || !progress.isUnread(topic, moved.queue(), moved.row().queueOffset())) {
                return rest[0] == 0;
            }
            rest[0] = show(topic, moved.queue(), moved.row(), progress, rest[0], visitor);
            return rest[0] <= index.placeOf(moved.row().position());
        });
    }

    private long show(
            TopicSettings topic,
            QueueId queue,
            IndexRow row,
            Progress progress,
            long bound,
            ToLongFunction<Unread> visitor) {
        long place = index.placeOf(row.position());
        if (place < messages.minPosition()) {
            return bound; // its record is gone already
        }
        if (row.move() != null) {
            place = Math.min(place, index.placeOf(row.visibleAt()));
        }
        return visitor.applyAsLong(new Unread(queue, row, place, progress.holder(topic, queue, row.queueOffset())));
    }

    private MessageLookup.@Nullable Located locate(long position) {
        try {
            return lookup.locate(position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The backlog that reaches furthest back in each queue, as of the start of one scan. */
    private final class Progress {
        private record Front(long offset, TopicBacklog backlog) {}

        private final Map<QueueId, Front> fronts = new HashMap<>();
        private final Map<QueueId, NavigableMap<Long, TopicBacklog>> singles = new HashMap<>();
        private final boolean awaitedOnly;
        private final boolean kept = work.isKept();
        private final long oldest = expiredBefore.getAsLong();

        Progress(boolean awaitedOnly) {
            this.awaitedOnly = awaitedOnly;
            for (TopicBacklog backlog : work.backlogs()) {
                if (kept || backlog.kind() == TopicBacklog.Kind.UNREAD) {
                    backlog.singles()
                            .forEach((queue, offsets) ->
                                    offsets.forEach(offset -> singles.computeIfAbsent(queue, _ -> new TreeMap<>())
                                            .put(offset, backlog)));
                    backlog.firstOffsets()
                            .forEach((queue, offset) -> fronts.merge(
                                    queue,
                                    new Front(offset, backlog),
                                    (one, other) -> one.offset() <= other.offset() ? one : other));
                }
            }
        }

        /** The protected messages before {@link #firstUnread}, by offset. */
        Map<Long, TopicBacklog> singlesIn(QueueId queue) {
            NavigableMap<Long, TopicBacklog> found = singles.get(queue);
            Front front = fronts.get(queue);
            return found == null ? Map.of() : found.headMap(front == null ? Long.MAX_VALUE : front.offset());
        }

        boolean isUnread(TopicSettings topic, QueueId queue, long offset) {
            return singlesIn(queue).containsKey(offset)
                    || firstUnread(topic, queue).stream().anyMatch(first -> first.queueOffset() <= offset);
        }

        /** The first protected row; empty if there is none. */
        List<IndexRow> firstUnread(TopicSettings topic, QueueId queue) {
            Front front = fronts.get(queue);
            if (front == null && (awaitedOnly || queue.number() >= topic.queueCount())) {
                return List.of();
            }
            List<IndexRow> rows =
                    index.scan(queue, front == null ? index.range(queue).min() : front.offset(), 1);
            boolean anyAge = awaitedOnly || (kept && front != null);
            // The search corrects the stamps of a wrong clock.
            return rows.isEmpty() || anyAge || rows.get(0).storeTime() >= oldest
                    ? rows
                    : index.scan(
                            queue, Math.max(rows.get(0).queueOffset(), index.firstOffsetAtOrAfter(queue, oldest)), 1);
        }

        String holder(TopicSettings topic, QueueId queue, long offset) {
            TopicBacklog single = singlesIn(queue).get(offset);
            if (single != null) {
                return single.description();
            }
            Front front = fronts.get(queue);
            if (front != null) {
                return front.backlog().description();
            }
            return SystemTopic.isDeadLetter(topic.name())
                    ? "dead letters of consumer group " + topic.name().substring(SystemTopic.DLQ_PREFIX.length())
                    : "messages of topic " + topic.name() + " that no consumer group has read";
        }
    }
}
