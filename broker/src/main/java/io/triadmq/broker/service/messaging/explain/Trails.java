package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.MessageKeys;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.explain.MessageRef;
import io.triadmq.protocol.explain.MessageState;
import io.triadmq.protocol.explain.MessageStory;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the {@link Trail} of a message. Several records can belong to one message: a resend or a dead letter may be a copy, retention
 * appends pending records again, and the log keeps the duplicates of a retried send. The message id links them. Thread-safe; reads from disk.
 */
public final class Trails {
    /** Limits the reads for an id that an application gives to many messages. */
    private static final long MAX_RELATED_BYTES = 64 << 20;

    /**
     * A record without its body.
     *
     * @param dueMillis 0 unless the send was delayed
     */
    private record Head(
            long position,
            String topic,
            int queueId,
            String properties,
            boolean fromOutbox,
            long bornMillis,
            long storedMillis,
            long dueMillis,
            HostAddress storeHost) {
        static Head of(long position, byte[] record) {
            return new Head(
                    position,
                    MessageRecord.topic(record, 0),
                    MessageRecord.queueId(record, 0),
                    MessageRecord.properties(record, 0),
                    (MessageRecord.sysFlag(record, 0) & SysFlag.FROM_OUTBOX) != 0,
                    MessageRecord.bornTimestamp(record, 0),
                    MessageRecord.storeTimestamp(record, 0),
                    MessageRecord.physicalOffset(record, 0),
                    MessageRecord.storeHost(record, 0));
        }

        @Nullable
        String property(String name) {
            return MessageProperties.get(properties, name);
        }

        boolean isCopyOf(Head original) {
            return holdsCopies(topic)
                    && position > original.position
                    && original.topic.equals(property(PropertyName.RETRY_TOPIC));
        }

        boolean isSameSend(Head other) {
            return topic.equals(other.topic) && bornMillis == other.bornMillis;
        }
    }

    /** The indexed records with one message id and one body, newest first. */
    private record Relatives(List<Head> heads, boolean complete) {}

    private final TopicTable topics;
    private final HalfMessages halves;
    private final Timers timers;
    private final MessageKeys keys;
    private final MessageLookup messages;
    private final IndexLookup lookup;
    private final BiPredicate<String, String> canCheck;
    private final String brokerName;

    /** @param canCheck whether a producer group has a connected member that can answer the transaction checks of a topic */
    public Trails(
            TopicTable topics,
            HalfMessages halves,
            Timers timers,
            MessageKeys keys,
            MessageLookup messages,
            IndexLookup lookup,
            BiPredicate<String, String> canCheck,
            String brokerName) {
        this.topics = topics;
        this.halves = halves;
        this.timers = timers;
        this.keys = keys;
        this.messages = messages;
        this.lookup = lookup;
        this.canCheck = canCheck;
        this.brokerName = brokerName;
    }

    static boolean holdsCopies(String topic) {
        return SystemTopic.isRetry(topic) || SystemTopic.isDeadLetter(topic);
    }

    /** The position of the record behind a position, which may be that of a commit, a timer's firing or a retry. */
    long recordOf(long position) throws IOException {
        MessageLookup.Located located = messages.locate(position);
        return located == null ? position : located.row().position();
    }

    /** The stored bytes; null if no record is there. */
    byte @Nullable [] read(long position) throws IOException {
        return messages.readIntact(position);
    }

    /** Null if no message is at the position, or the user may read neither the message nor its retry or dead letter there. */
    @Nullable
    Trail at(long position, Viewer viewer) throws IOException {
        MessageLookup.Located located = messages.locate(position);
        long recordAt = located == null ? position : located.row().position();
        byte[] record = read(recordAt);
        if (record == null) {
            return null;
        }
        Head found = Head.of(recordAt, record);
        Relatives relatives = relativesOf(found, new BodyComparison(record));
        Head original = effective(
                relatives.heads().stream().filter(found::isCopyOf).findFirst().orElse(found), relatives);
        Trail trail = original == null ? null : trailOf(original, ownRow(original), relatives);
        boolean readable =
                trail != null && viewer.mayRead(trail.story().message().topic());
        if (trail != null
                && readable
                && (trail.queued() != null || located == null || !holdsCopies(nameOf(located.queue())))) {
            return trail;
        }
        // A dead letter can outlive its original, and has rights of its own.
        return located != null && viewer.mayRead(nameOf(located.queue())) ? trailOf(found, located, relatives) : null;
    }

    private Relatives relativesOf(Head head, BodyComparison body) throws IOException {
        String id = head.property(PropertyName.UNIQ_KEY);
        List<Head> heads = new ArrayList<>();
        if (id == null) {
            return new Relatives(heads, /* complete= */ true);
        }
        Candidates candidates = lookup.withId(id);
        long bytes = 0;
        for (long position : candidates.positions().descendingSet()) {
            byte[] record = read(position);
            if (record == null) {
                continue;
            }
            Head other = Head.of(position, record);
            if (id.equals(other.property(PropertyName.UNIQ_KEY)) && body.matches(record)) {
                heads.add(other);
            }
            bytes += record.length;
            if (bytes + body.expandedBytes() > MAX_RELATED_BYTES) {
                return new Relatives(heads, /* complete= */ false);
            }
        }
        return new Relatives(heads, candidates.reached() == 0);
    }

    /** Of the records of one send, the one that apply has accepted. Null for bytes that only look like a record, which no index names. */
    private @Nullable Head effective(Head head, Relatives relatives) throws IOException {
        if (isAccepted(head)) {
            return head;
        }
        Head oldest = null;
        Head resolved = null;
        for (Head twin : relatives.heads()) {
            if (twin.isSameSend(head)) {
                if (isAccepted(twin)) {
                    return twin;
                }
                resolved = halves.isResolved(twin.position()) ? twin : resolved;
                oldest = twin;
            }
        }
        return resolved != null ? resolved : oldest;
    }

    private boolean isAccepted(Head head) throws IOException {
        Timer timer = timers.ofRecordAt(head.position());
        return halves.at(head.position()) != null
                || (timer != null && timer.position() == head.position())
                || ownRow(head) != null;
    }

    private MessageLookup.@Nullable Located ownRow(Head head) throws IOException {
        int topicId = topics.idOfRecord(head.topic(), head.position());
        return rowsOf(head.position()).stream()
                .filter(row -> row.queue().topicId() == topicId)
                .findFirst()
                .orElse(null);
    }

    private List<MessageLookup.Located> rowsOf(long record) throws IOException {
        List<MessageLookup.Located> rows = new ArrayList<>();
        for (long position : LongStream.concat(LongStream.of(record), Arrays.stream(keys.moves(record)))
                .toArray()) {
            MessageLookup.Located row = messages.locate(position);
            if (row != null) {
                rows.add(row);
            }
        }
        return rows;
    }

    private @Nullable Trail trailOf(Head head, MessageLookup.@Nullable Located known, Relatives relatives)
            throws IOException {
        // The reads follow the order in which a message moves, so that a message that moves meanwhile does not seem
        // withdrawn.
        HalfMessage half = halves.at(head.position());
        Timer timer = timers.ofRecordAt(head.position());
        MessageLookup.Located queued = known != null ? known : ownRow(head);
        MessageState state = queued != null ? MessageState.IN_QUEUE : stateOutsideQueue(head, half, timer);
        if (state == null) {
            return null;
        }
        List<Head> copies =
                relatives.heads().stream().filter(other -> other.isCopyOf(head)).toList();
        List<Long> records = new ArrayList<>(List.of(head.position()));
        copies.forEach(copy -> records.add(copy.position()));
        List<MessageLookup.Located> rows = new ArrayList<>();
        for (long record : records) {
            rows.addAll(rowsOf(record));
        }
        for (MessageLookup.Located row : List.copyOf(rows)) {
            OptionalLong kept = messages.keptCopyOf(row.row().visibleAt());
            if (kept.isPresent()) {
                records.add(kept.getAsLong());
                rows.addAll(rowsOf(kept.getAsLong()));
            }
        }
        rows.sort(Comparator.comparingLong(row -> row.row().visibleAt()));
        boolean producerAbsent = half != null
                && state == MessageState.TRANSACTION_OPEN
                && !canCheck.test(half.producerGroup(), nameOf(half.queue()));
        MessageStory story = new MessageStory(
                refOf(head, queued),
                state,
                head.storedMillis(),
                queued == null ? 0 : queued.row().storeTime(),
                timer == null ? head.dueMillis() : timer.due(),
                head.property(PropertyName.PRODUCER_GROUP),
                half == null ? 0 : half.checks(),
                producerAbsent,
                List.of(),
                /* groupsOmitted= */ false,
                head.fromOutbox());
        return new Trail(story, queued, records, rows, removedRows(records, copies), relatives.complete());
    }

    /** The log keeps a move or a copy after its row is gone. */
    private List<Trail.Removed> removedRows(List<Long> records, List<Head> copies) throws IOException {
        List<Trail.Removed> removed = new ArrayList<>();
        for (long record : records) {
            // A timer outlives its topic, and leaves a move only when it fires. So the timers are read first.
            for (Timer timer : timers.withRecordAt(record)) {
                if (timer.retry() != null && topics.isDeleted(timer.queue().topicId())) {
                    removed.add(new Trail.Removed(timer.queue().topicId(), timer.id()));
                }
            }
            for (long move : keys.moves(record)) {
                QueueId queue = messages.locate(move) == null ? messages.queueOfMove(move) : null;
                if (queue != null) {
                    removed.add(new Trail.Removed(queue.topicId(), move));
                }
            }
        }
        for (Head copy : copies) {
            int topicId = topics.idOfRecord(copy.topic(), copy.position());
            if (topics.isDeleted(topicId) || messages.findExpired(copy.position()) != null) {
                removed.add(new Trail.Removed(topicId, copy.position()));
            }
        }
        return removed;
    }

    /** Null for a send that apply has refused. */
    private @Nullable MessageState stateOutsideQueue(Head head, @Nullable HalfMessage half, @Nullable Timer timer)
            throws IOException {
        if (topics.get(topics.idOfRecord(head.topic(), head.position())) == null) {
            return MessageState.TOPIC_DELETED;
        }
        if (half != null) {
            return switch (half.state()) {
                case OPEN, REOPENED -> MessageState.TRANSACTION_OPEN;
                case WAITING -> MessageState.BEHIND_TRANSACTION;
                case PARKED -> MessageState.TRANSACTION_PARKED;
            };
        }
        if (timer != null) {
            return halves.order().holds(timer) ? MessageState.BEHIND_TRANSACTION : MessageState.SCHEDULED;
        }
        return endOf(head);
    }

    /** Says why a record that nothing holds is not in its queue. */
    private @Nullable MessageState endOf(Head head) throws IOException {
        long position = head.position();
        if (halves.isRolledBack(position)) {
            return MessageState.ROLLED_BACK;
        }
        if (keys.moves(position).length > rowsOf(position).size() || messages.findExpired(position) != null) {
            return MessageState.EXPIRED;
        }
        if (head.property(PropertyName.CANCELS_NAME) != null
                || head.property(PropertyName.CANCELS_MOVED_NAME) != null) {
            return MessageState.CANCELLATION;
        }
        if (mayRetryDeletedSend(head)) {
            return null;
        }
        boolean outcomeForgotten = head.property(PropertyName.PRODUCER_GROUP) != null && !halves.isResolved(position);
        if (head.property(PropertyName.MESSAGE_NAME) != null) {
            return MessageState.WITHDRAWN;
        }
        if (head.dueMillis() > head.storedMillis()) {
            return outcomeForgotten ? MessageState.WITHDRAWN : MessageState.CANCELLED;
        }
        // A commit would have left a move.
        return outcomeForgotten ? MessageState.ROLLED_BACK : null;
    }

    /** Apply refuses a producer's retry, so that record has no move even if its first attempt was delivered and has since expired. */
    private boolean mayRetryDeletedSend(Head head) throws IOException {
        String id = head.property(PropertyName.UNIQ_KEY);
        Long earlier = id == null ? null : lookup.withId(id).positions().ceiling(0L);
        return earlier != null && read(earlier) == null;
    }

    /** Null if retention has deleted the record. */
    @Nullable
    MessageRef refOf(MessageLookup.Located queued) throws IOException {
        byte[] record = read(queued.row().position());
        return record == null ? null : refOf(Head.of(queued.row().position(), record), queued);
    }

    private MessageRef refOf(Head head, MessageLookup.@Nullable Located queued) {
        long position = queued == null ? head.position() : queued.row().visibleAt();
        TopicSettings topic = topics.get(
                queued == null
                        ? topics.idOfRecord(head.topic(), position)
                        : queued.queue().topicId());
        return new MessageRef(
                topic == null ? head.topic() : topic.name(),
                brokerName,
                queued == null ? head.queueId() : queued.queue().number(),
                queued == null ? -1 : queued.row().queueOffset(),
                position,
                Objects.requireNonNullElseGet(
                        head.property(PropertyName.UNIQ_KEY), () -> OffsetMessageId.format(head.storeHost(), position)),
                head.property(PropertyName.TAGS),
                head.property(PropertyName.KEYS),
                head.property(PropertyName.SHARDING_KEY),
                head.property(PropertyName.MESSAGE_NAME));
    }

    String nameOf(QueueId queue) {
        TopicSettings topic = topics.get(queue.topicId());
        return topic == null ? "" : topic.name();
    }
}
