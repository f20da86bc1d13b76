package io.triadmq.broker.store.index;

import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.archived.WholeLog;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.entry.RecordChecksum;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.raftlog.PositionGoneException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of index rows from the CommitLog, verifies them, and fills in the fields that only the index knows,
 * such as the queue offset. Adjacent records are read together. Thread-safe.
 */
public final class LogMessageReader implements MessageReader {
    private static final byte[] NOTHING = {};

    /** The approximate size of the properties that a retried message gains. */
    private static final int MORE_WHEN_RETRIED = 256;

    private final WholeLog log;
    private final StoredIndex index;
    private final TopicTable topics;

    public LogMessageReader(WholeLog log, StoredIndex index, TopicTable topics) {
        this.log = log;
        this.index = index;
        this.topics = topics;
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

    @Override
    public boolean canReadTogether(long position) {
        return log.readsAcrossEntries(position);
    }

    @Override
    public List<byte @Nullable []> readTogether(List<QueueRows> parts) throws IOException {
        InterleavedRead read = new InterleavedRead(log, log.segmentBytes());
        List<byte @Nullable []> records = new ArrayList<>(parts.size());
        for (QueueRows part : parts) {
            byte[] bytes = canReadTogether(part.rows()) ? new byte[sizeOf(part.rows())] : null;
            records.add(bytes);
            if (bytes != null) {
                read.add(part.rows(), bytes);
            }
        }
        try {
            read.run();
        } catch (PositionGoneException e) {
            throw new IOException("retention has deleted a segment during the read", e);
        }
        for (int i = 0; i < parts.size(); i++) {
            QueueRows part = parts.get(i);
            byte[] bytes = records.get(i);
            records.set(
                    i,
                    bytes != null && areIntact(part.rows(), bytes)
                            ? delivered(part.queue(), part.rows(), bytes)
                            : null);
        }
        return records;
    }

    private boolean canReadTogether(List<IndexRow> rows) {
        long lowest = Long.MAX_VALUE;
        for (IndexRow row : rows) {
            if (index.isLost(row.position())) {
                return false;
            }
            lowest = Math.min(lowest, row.position());
        }
        return canReadTogether(lowest);
    }

    private static boolean areIntact(List<IndexRow> rows, byte[] bytes) {
        int at = 0;
        for (IndexRow row : rows) {
            if (!isIntact(row, bytes, at)) {
                return false;
            }
            at += row.size();
        }
        return true;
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
    long readable(long position) {
        return isGone(position) ? index.placeOf(position) : position;
    }

    boolean isGone(long position) {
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
            if (!isIntact(row, bytes, at)) {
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

    /** Verifies a record as the log stores it, and restores its checksum to the wire's form. */
    private static boolean isIntact(IndexRow row, byte[] bytes, int at) {
        boolean bodyOnly = !RecordChecksum.isExtended(bytes, at);
        return RecordChecksum.restoreAndVerify(bytes, at, row.size()) && (!bodyOnly || hasIndexedTag(row, bytes, at));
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
            if (retry != null || givenUp || row.position() < renamedBefore || row.expires()) {
                if (longer == null) {
                    longer = new ByteSink(bytes.length + MORE_WHEN_RETRIED * rows.size());
                    longer.putBytes(bytes, 0, at);
                }
                byte[] record =
                        RenamedRecord.of(topics, Arrays.copyOfRange(bytes, at, at + row.size()), 0, row.position());
                if (retry != null) {
                    record = RetriedRecord.of(record, 0, nameOf(queue, record, 0), queue.number(), retry);
                } else if (givenUp) {
                    record = GivenUpRecord.of(record, 0, queue.number());
                }
                if (row.expires()) {
                    record = withExpiry(record, row);
                }
                longer.putBytes(record, 0, MessageRecord.totalSize(record, 0));
            } else if (longer != null) {
                longer.putBytes(bytes, at, row.size());
            }
            at += row.size();
        }
        return longer == null ? bytes : longer.toArray();
    }

    /** Adds the {@link ExpiryStamp}. Returns {@code record} itself if its properties have no room. */
    private byte[] withExpiry(byte[] record, IndexRow row) {
        ExpiryTime time = index.expiryTime();
        String stamp = new ExpiryStamp(time.deadlineOf(row), time.nowMillis()).text();
        byte[] more = MessageProperties.append("", PropertyName.EXPIRY, stamp).getBytes(StandardCharsets.UTF_8);
        return MessageRecord.propertiesLength(record, 0) + 1 + more.length > MessageRecord.MAX_PROPERTIES_BYTES
                ? record
                : MessageRecordBuilder.of(record, 0).moreProperties(more).build();
    }

    /** Whether the rows belong to the topic of half messages that ran out of checks. */
    private boolean isGivenUp(QueueId queue, List<IndexRow> rows) {
        Move move = rows.isEmpty() ? null : rows.get(0).move();
        TopicSettings topic = move != null && move.wasHalf() ? topics.get(queue.topicId()) : null;
        return topic != null && topic.name().equals(SystemTopic.TRANSACTION_GIVEN_UP);
    }

    String nameOf(QueueId queue, byte[] record, int at) {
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
    static void nameDelayedHalf(byte[] bytes, int at, long position) {
        if (SysFlag.transaction(MessageRecord.sysFlag(bytes, at)) == SysFlag.TRANSACTION_COMMIT
                && MessageRecord.preparedTransactionOffset(bytes, at) == 0) {
            MessageRecord.setPreparedTransactionOffset(bytes, at, position);
        }
    }
}
