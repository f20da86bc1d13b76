package io.triadmq.broker.store.index;

import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.archived.WholeLog;
import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.entry.CommandCodec;
import io.triadmq.broker.store.entry.MessageMove;
import io.triadmq.broker.store.entry.RecordChecksum;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.HalfMessages;
import io.triadmq.broker.store.state.MessageKeys;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.raftlog.PositionGoneException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads message records from the CommitLog, verifies them, and fills in the fields that only the index knows, such as
 * the queue offset. Adjacent records are read together. Thread-safe.
 */
public final class LogMessageReader implements MessageReader {
    private static final byte[] NOTHING = {};
    private static final int MAGIC_AT = 4;

    /**
     * Every record arrived in a frame of at most this size. A lookup at an arbitrary position may read any size from
     * the middle of a body, and must not allocate it.
     */
    static final int MAX_RECORD_BYTES = 16 * 1024 * 1024;

    /** The approximate size of the properties that a retried message gains. */
    private static final int MORE_WHEN_RETRIED = 256;

    private final CommandCodec commands = new CommandCodec();
    private final WholeLog log;
    private final StoredIndex index;
    private final TopicTable topics;
    private final HalfMessages halves;
    private final Timers timers;
    private final MessageKeys keys;
    private final LongSupplier appliedEnd;

    /** @param appliedEnd position after the last applied entry's payload */
    public LogMessageReader(
            WholeLog log,
            StoredIndex index,
            TopicTable topics,
            HalfMessages halves,
            Timers timers,
            MessageKeys keys,
            LongSupplier appliedEnd) {
        this.log = log;
        this.index = index;
        this.topics = topics;
        this.halves = halves;
        this.timers = timers;
        this.keys = keys;
        this.appliedEnd = appliedEnd;
    }

    @Override
    public byte[] read(QueueId queue, List<IndexRow> rows) throws IOException {
        List<IndexRow> left = rows;
        List<IndexRow> placed = rows;
        while (!left.isEmpty()) {
            try {
                return delivered(queue, left, readAll(placed));
            } catch (PositionGoneException e) {
                // Retention has deleted some of the records: read their copies, and leave out those without one.
                left = left.stream()
                        .filter(row -> !isGone(readable(row.position())))
                        .toList();
                List<IndexRow> tried = placed;
                placed = left.stream()
                        .map(row -> row.at(readable(row.position())))
                        .toList();
                if (placed.equals(tried)) {
                    throw new IOException("the log cannot read a position within its own range", e);
                }
            } catch (ArchiveReadException e) {
                // The leader appends pending messages again before their segment leaves the disks.
                int missed = rowAt(placed, e.readableBytes());
                if (index.placeOf(left.get(missed).position())
                        == placed.get(missed).position()) {
                    throw e;
                }
                placed = left.stream()
                        .map(row -> row.at(index.placeOf(row.position())))
                        .toList();
            }
        }
        return NOTHING;
    }

    /** The index of the row that holds a byte of the rows' records. */
    private static int rowAt(List<IndexRow> rows, int offset) {
        int row = 0;
        for (int end = rows.get(0).size(); end <= offset; end += rows.get(row).size()) {
            row++;
        }
        return row;
    }

    /** The position of a record, or of its copy if retention has deleted it. */
    private long readable(long position) {
        return isGone(position) ? index.placeOf(position) : position;
    }

    private boolean isGone(long position) {
        return !log.holds(position) || index.isLost(position);
    }

    @Override
    public byte @Nullable [] readRecent(QueueId queue, List<IndexRow> rows) {
        byte[] bytes = new byte[sizeOf(rows)];
        int at = 0;
        for (int i = 0; i < rows.size(); i++) {
            IndexRow row = rows.get(i);
            if (!index.logTail().read(row.position(), bytes, at, row.size())
                    || !RecordChecksum.restoreAndVerify(bytes, at, row.size())) {
                return null;
            }
            at += row.size();
        }
        try {
            return delivered(queue, rows, bytes);
        } catch (IOException e) {
            return null; // the read from the log reports it
        }
    }

    @Override
    public long minPosition() {
        return log.minPosition();
    }

    @Override
    public boolean holds(long position) {
        return log.holds(position);
    }

    private static int sizeOf(List<IndexRow> rows) {
        int total = 0;
        for (int i = 0; i < rows.size(); i++) {
            total = Math.addExact(total, rows.get(i).size());
        }
        return total;
    }

    private byte[] readAll(List<IndexRow> rows) throws IOException, PositionGoneException {
        byte[] bytes = new byte[sizeOf(rows)];
        ArchiveReadException missing = null;
        int at = 0;
        for (int i = 0; i < rows.size(); ) {
            long start = rows.get(i).position();
            if (index.isLost(start)) {
                throw new PositionGoneException(start, start + 1);
            }
            int length = 0;
            do {
                length += rows.get(i).size();
                i++;
            } while (i < rows.size() && rows.get(i).position() == start + length);
            try {
                log.read(start, bytes, at, length);
            } catch (ArchiveReadException e) {
                missing = missing == null ? e.after(at) : missing; // the later rows start their fetches too
                if (e.fetch() == null) {
                    break;
                }
            }
            at += length;
        }
        if (missing != null) {
            throw missing;
        }
        verifyRecords(rows, bytes);
        return bytes;
    }

    /** Verifies the checksums and repairs corrupt records, so that no consumer receives one. */
    private void verifyRecords(List<IndexRow> rows, byte[] bytes) throws IOException, PositionGoneException {
        int at = 0;
        for (int i = 0; i < rows.size(); i++) {
            IndexRow row = rows.get(i);
            boolean bodyOnly = !RecordChecksum.isExtended(bytes, at);
            if (!RecordChecksum.restoreAndVerify(bytes, at, row.size())
                    || (bodyOnly && !hasIndexedTag(row, bytes, at))) {
                log.mend(row.position());
                try {
                    log.read(row.position(), bytes, at, row.size());
                } catch (ArchiveReadException e) {
                    throw e.after(at);
                }
                if (!RecordChecksum.restoreAndVerify(bytes, at, row.size())) {
                    throw new IOException("the record at position " + row.position()
                            + " fails its checksum, although its log entry is intact");
                }
            }
            at += row.size();
        }
    }

    /** A consumer that filters by tag would skip a message whose tag is corrupt. */
    private static boolean hasIndexedTag(IndexRow row, byte[] bytes, int at) {
        String tag = MessageProperties.get(MessageRecord.properties(bytes, at), PropertyName.TAGS);
        return TagExpression.hash(tag) == row.tagHash();
    }

    /** Returns the records as consumers receive them. Usually modifies and returns {@code bytes} itself. */
    private byte[] delivered(QueueId queue, List<IndexRow> rows, byte[] bytes) throws IOException {
        ByteSink longer = null;
        boolean givenUp = isGivenUp(queue, rows);
        long renamedBefore = topics.trash().renamedBefore();
        int at = 0;
        for (int i = 0; i < rows.size(); i++) {
            IndexRow row = rows.get(i);
            if (MessageRecord.totalSize(bytes, at) != row.size()) {
                throw new IOException("record at position " + row.position() + " says "
                        + MessageRecord.totalSize(bytes, at) + " bytes, the index " + row.size()
                        + "; index and log disagree: stop this node and check its store with triad store verify");
            }
            fillPlace(queue, row, bytes, at);
            Retry retry = row.move() == null ? null : row.move().retry();
            if (retry != null || givenUp || row.position() < renamedBefore) {
                if (longer == null) {
                    longer = new ByteSink(bytes.length + MORE_WHEN_RETRIED * rows.size());
                    longer.putBytes(bytes, 0, at);
                }
                byte[] record = RenamedRecord.of(topics, bytes, at, row.position());
                int start = record == bytes ? at : 0;
                if (retry != null) {
                    longer.putBytes(
                            RetriedRecord.of(record, start, nameOf(queue, record, start), queue.number(), retry));
                } else if (givenUp) {
                    longer.putBytes(GivenUpRecord.of(record, start, queue.number()));
                } else {
                    longer.putBytes(record, start, MessageRecord.totalSize(record, start));
                }
            } else if (longer != null) {
                longer.putBytes(bytes, at, row.size());
            }
            at += row.size();
        }
        return longer == null ? bytes : longer.toArray();
    }

    /** Whether the rows belong to the topic of half messages that ran out of checks. */
    private boolean isGivenUp(QueueId queue, List<IndexRow> rows) {
        Move move = rows.isEmpty() ? null : rows.get(0).move();
        TopicSettings topic = move != null && move.wasHalf() ? topics.get(queue.topicId()) : null;
        return topic != null && topic.name().equals(SystemTopic.TRANSACTION_GIVEN_UP);
    }

    private String nameOf(QueueId queue, byte[] record, int at) {
        TopicSettings topic = topics.get(queue.topicId());
        return topic == null ? MessageRecord.topic(record, at) : topic.name();
    }

    private static void fillPlace(QueueId queue, IndexRow row, byte[] bytes, int at) {
        MessageRecord.setQueueOffset(bytes, at, row.queueOffset());
        MessageRecord.setPhysicalOffset(bytes, at, row.visibleAt());
        Move move = row.move();
        if (move != null) {
            // As if it had been stored a second time when it was moved, which is what a stock broker does.
            MessageRecord.setQueueId(bytes, at, queue.number());
            MessageRecord.setStoreTimestamp(bytes, at, row.storeTime());
            if (move.wasHalf()) {
                int sysFlag = SysFlag.withTransaction(MessageRecord.sysFlag(bytes, at), SysFlag.TRANSACTION_COMMIT);
                MessageRecord.setSysFlag(bytes, at, sysFlag);
                MessageRecord.setPreparedTransactionOffset(bytes, at, row.position());
            } else {
                nameDelayedHalf(bytes, at, row.position());
            }
        }
    }

    /** The record of a delayed half message is stored as committed. It gets its first position here, and every copy keeps that. */
    private static void nameDelayedHalf(byte[] bytes, int at, long position) {
        if (SysFlag.transaction(MessageRecord.sysFlag(bytes, at)) == SysFlag.TRANSACTION_COMMIT
                && MessageRecord.preparedTransactionOffset(bytes, at) == 0) {
            MessageRecord.setPreparedTransactionOffset(bytes, at, position);
        }
    }

    @Override
    public @Nullable Found find(long position) throws IOException {
        Located located = locate(position);
        byte[] read = located == null ? NOTHING : read(located.queue(), List.of(located.row()));
        return located == null || read.length == 0 ? null : new Found(located.queue(), located.row(), read);
    }

    @Override
    public @Nullable Located locate(long position) throws IOException {
        Located located = tryLocate(position);
        return located == null && repair(position) ? tryLocate(position) : located;
    }

    private @Nullable Located tryLocate(long position) throws IOException {
        byte[] record = readCandidate(position);
        QueueId queue = record == null ? queueNamedAt(position) : queueOf(record, position);
        if (queue == null || topics.isDeleted(queue.topicId())) {
            return null;
        }
        Located found = locateIn(queue, position, record == null);
        // A move enters another queue if the topic has lost the record's queue, or its layout changed before a commit.
        for (int number = 0; found == null && record == null && number < index.usedQueues(queue.topicId()); number++) {
            found = locateIn(new QueueId(queue.topicId(), number), position, /* moved= */ true);
        }
        return found;
    }

    private @Nullable Located locateIn(QueueId queue, long position, boolean moved) {
        // A client may name any position, so only an index row proves that a message is there.
        IndexRow row = index.get(queue, index.firstOffsetAtOrAfterPosition(queue, position));
        return row == null || row.visibleAt() != position || (row.move() != null) != moved
                ? null
                : new Located(queue, row);
    }

    @Override
    public @Nullable Found findExpired(long position) throws IOException {
        byte[] record = readCandidate(position);
        QueueId queue = record == null ? null : queueOf(record, position);
        if (record == null || queue == null) {
            return null;
        }
        long min = index.range(queue).min();
        IndexRow first = index.get(queue, min);
        Map<String, String> properties = MessageProperties.parse(MessageRecord.properties(record, 0));
        boolean wasVisible = min > 0
                && (first == null || position < first.visibleAt())
                && MessageRecord.physicalOffset(record, 0) == 0 // else it says when a delayed message is due
                && !properties.containsKey(PropertyName.PRODUCER_GROUP); // which every half message has
        if (!wasVisible) {
            return null;
        }
        String tag = properties.get(PropertyName.TAGS);
        MessageRecord.setPhysicalOffset(record, 0, position);
        IndexRow row = new IndexRow(
                MessageRecord.queueOffset(record, 0),
                position,
                record.length,
                tag == null ? 0 : tag.hashCode(),
                MessageRecord.storeTimestamp(record, 0));
        return new Found(queue, row, RenamedRecord.of(topics, record, 0, position));
    }

    @Override
    public byte @Nullable [] readAt(long position) throws IOException {
        Found found = find(position);
        byte[] record = found == null ? readByRecord(position) : found.record();
        RecordCopies.Replacement newer = record == null ? index.copies.replacementOf(position) : null;
        if (newer == null) {
            return record;
        }
        QueueId leasedFrom = newer.leasedFrom();
        if (leasedFrom == null) {
            return readAt(newer.position());
        }
        return topics.get(leasedFrom.topicId()) == null ? null : readIntact(newer.position());
    }

    /**
     * Reads a half or delayed message by the position of its record, which the send response gave. Works both before
     * and after its delivery.
     */
    private byte @Nullable [] readByRecord(long position) throws IOException {
        byte[] record = readCandidate(position);
        QueueId queue = record == null ? null : queueOf(record, position);
        if (record == null || queue == null) {
            return null;
        }
        HalfMessage half = halves.at(position);
        if (half != null || timers.ofRecordAt(position) != null) {
            return waiting(
                    RenamedRecord.of(topics, record, 0, position), position, half != null && !half.isPlainSend());
        }
        for (long visibleAt : keys.moves(position)) {
            Found found = find(visibleAt);
            // A move into another topic is a parked transaction or a retry.
            if (found != null && found.queue().topicId() == queue.topicId()) {
                return found.record();
            }
        }
        return null;
    }

    private static byte[] waiting(byte[] record, long position, boolean half) {
        MessageRecord.setQueueOffset(record, 0, position);
        MessageRecord.setPhysicalOffset(record, 0, position);
        if (half) {
            int sysFlag = SysFlag.withTransaction(MessageRecord.sysFlag(record, 0), SysFlag.TRANSACTION_PREPARED);
            MessageRecord.setSysFlag(record, 0, sysFlag);
        }
        return record;
    }

    private @Nullable QueueId queueOf(byte[] record, long position) {
        TopicSettings topic = topics.get(topics.idOfRecord(MessageRecord.topic(record, 0), position));
        return topic == null ? null : new QueueId(topic.id(), MessageRecord.queueId(record, 0));
    }

    @Override
    public byte @Nullable [] readHalf(HalfMessage half) throws IOException {
        byte[] record = readIntact(half.position());
        if (record != null) {
            MessageRecord.setQueueOffset(record, 0, half.position());
            MessageRecord.setPhysicalOffset(record, 0, half.position());
            int sysFlag = SysFlag.withTransaction(MessageRecord.sysFlag(record, 0), SysFlag.TRANSACTION_NONE);
            MessageRecord.setSysFlag(record, 0, sysFlag);
        }
        return record == null ? null : RenamedRecord.of(topics, record, 0, half.position());
    }

    @Override
    public byte @Nullable [] readTimer(Timer timer) throws IOException {
        byte[] stored = readIntact(timer.position());
        if (stored == null) {
            return null;
        }
        byte[] record = RenamedRecord.of(topics, stored, 0, timer.position());
        MessageRecord.setQueueId(record, 0, timer.queue().number());
        MessageRecord.setPhysicalOffset(record, 0, 0);
        nameDelayedHalf(record, 0, timer.position());
        return timer.retry() == null
                ? record
                : RetriedRecord.of(
                        record,
                        0,
                        nameOf(timer.queue(), record, 0),
                        timer.queue().number(),
                        timer.retry());
    }

    /** Verifies the checksum, because appending a copy of a corrupt record would spread it to all nodes. */
    @Override
    public byte @Nullable [] readIntact(long position) throws IOException {
        byte[] record = readCandidate(position);
        return record == null && repair(position) ? readCandidate(position) : record;
    }

    /**
     * Verifies the log entry of a message that was not found, and repairs it if needed. Only the entry's checksum tells a corrupt
     * message from a position that never had one.
     *
     * @return false if the local log has no such entry
     */
    private boolean repair(long position) throws IOException {
        long place = log.isLocal(position) ? readable(position) : index.placeOf(position);
        if (!log.isLocal(place) || isGone(place) || place >= appliedEnd.getAsLong()) {
            return false;
        }
        try {
            log.mend(place);
        } catch (IOException e) {
            if (log.isLocal(place)) { // otherwise retention has just deleted the segment
                throw e;
            }
        }
        return true;
    }

    /**
     * Returns the target queue of the command at this position. A moved message is identified by the position of its
     * command.
     */
    private @Nullable QueueId queueNamedAt(long position) throws IOException {
        MessageMove move = readMove(position);
        return move == null ? index.copies.queueOfMove(position) : move.destination(position, this::queueOfRecordAt);
    }

    private @Nullable QueueId queueOfRecordAt(long position) throws IOException {
        byte[] record = readIntact(position);
        return record == null ? null : queueOf(record, position);
    }

    @Override
    public boolean movedIntoDeletedTopic(long position) {
        try {
            MessageMove move = topics.trash().all().isEmpty() ? null : readMove(position);
            QueueId queue = move == null
                    ? null
                    : move.destination(position, at -> {
                        byte[] record = readCandidate(at);
                        return record == null
                                ? null
                                : new QueueId(topics.idOfRecord(MessageRecord.topic(record, 0), at), 0);
                    });
            return queue != null && topics.isDeleted(queue.topicId());
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public boolean isRenamed(String topic) {
        TopicSettings settings = topics.get(topic);
        return settings != null && topics.trash().lastRename(settings.id()) != null;
    }

    private @Nullable MessageMove readMove(long position) throws IOException {
        long behind = appliedEnd.getAsLong() - position;
        if (!log.holds(position) || behind <= 0) {
            return null;
        }
        try {
            byte[] bytes = new byte[(int) Math.min(CommandCodec.MAX_MOVE_BYTES, behind)];
            return commands.decodeMove(bytes, log.readUpTo(position, bytes));
        } catch (PositionGoneException e) {
            return null;
        }
    }

    /** Bytes at a position that look like an intact record; null when they do not, or are not there. */
    private byte @Nullable [] readCandidate(long position) throws IOException {
        long place = log.isLocal(position) || index.copies.queueOfMove(position) != null
                ? position
                : index.placeOf(position);
        while (true) {
            byte[] record = readCandidateAt(place);
            long copy = record == null && isGone(place) ? index.placeOf(position) : place;
            if (copy == place || index.copies.queueOfMove(position) != null) {
                return record;
            }
            place = copy;
        }
    }

    private byte @Nullable [] readCandidateAt(long position) throws IOException {
        long end = appliedEnd.getAsLong();
        if (isGone(position) || position > end - MessageRecord.MIN_SIZE) {
            return null;
        }
        try {
            byte[] head = new byte[MessageRecord.MIN_SIZE];
            if (log.readUpTo(position, head) < head.length) {
                return null;
            }
            int size = MessageRecord.totalSize(head, 0);
            if (!looksLikeRecord(head) || size < head.length || size > Math.min(MAX_RECORD_BYTES, end - position)) {
                return null;
            }
            byte[] record = new byte[size];
            if (log.readUpTo(position, record) < size) {
                return null;
            }
            return RecordChecksum.restoreAndVerify(record, 0, size) ? record : null;
        } catch (PositionGoneException e) {
            return null;
        }
    }

    private static boolean looksLikeRecord(byte[] head) {
        int magic = BigEndian.getInt(head, MAGIC_AT);
        return magic == MessageRecord.MAGIC_V1 || magic == MessageRecord.MAGIC_V2;
    }
}
