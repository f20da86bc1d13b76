package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.service.messaging.filter.MessageFilter;
import io.triadmq.broker.service.messaging.filter.PropertyKey;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.TagExpression;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the next messages of a queue whose properties pass a filter and a lane's rule, for one answer. Properties are not in the index, so
 * every record is read, a piece of the log at a time. Not thread-safe.
 */
final class FilteredReader {
    /** The maximum size of the records that are read and filtered together. */
    private static final int PIECE_BYTES = 256 * 1024;

    /** With {@link #MOST_ROWS}, bounds the index rows of each scan after the first. */
    private static final int LEAST_ROWS = 16;

    private static final int MOST_ROWS = 512;

    /** Limits the work for one response, as in {@link QueueReader}. The consumer then continues at the next offset. */
    private static final int MAX_ROWS_SCANNED = 16 * 1024;

    private static final long MAX_BYTES_SCANNED = 16L << 20;

    private static final PropertyKey TAG = new PropertyKey(PropertyName.TAGS);

    private final ConsumeQueueIndex index;
    private final MessageReader messages;
    private final QueueId queue;
    private final Predicate<IndexRow> isExpired;
    private final TagFilter tags;
    private final @Nullable MessageFilter filter;
    private final @Nullable LaneRule lane;
    private final int maxMessages;
    private final int maxBytes;

    private final RecordProperties properties = new RecordProperties();
    private final ByteArrayOutputStream taken = new ByteArrayOutputStream();
    private int count;
    private int rowsScanned;
    private int passedOver;
    private int expired;
    private int ofOtherLanes;
    private boolean full;
    private boolean complete = true;
    private long next;
    private long filterNanos;

    FilteredReader(
            ConsumeQueueIndex index,
            MessageReader messages,
            QueueId queue,
            Predicate<IndexRow> isExpired,
            TagFilter tags,
            @Nullable MessageFilter filter,
            @Nullable LaneRule lane,
            int maxMessages,
            int maxBytes) {
        this.index = index;
        this.messages = messages;
        this.queue = queue;
        this.isExpired = isExpired;
        this.tags = tags;
        this.filter = filter;
        this.lane = lane;
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    QueueReader.Batch read(long fromOffset, long end) throws IOException {
        next = fromOffset;
        long firstPosition = -1;
        long bytesScanned = 0;
        while (!full && rowsScanned < MAX_ROWS_SCANNED && bytesScanned < MAX_BYTES_SCANNED) {
            int wanted = rowsLikelyNeeded();
            List<IndexRow> rows = QueueReader.before(end, index.scan(queue, next, wanted));
            if (rows.isEmpty()) {
                break;
            }
            firstPosition = firstPosition < 0 ? rows.get(0).position() : firstPosition;
            for (int at = 0; at < rows.size() && !full && bytesScanned < MAX_BYTES_SCANNED; ) {
                List<IndexRow> piece = rows.subList(at, at + pieceOf(rows, at));
                try {
                    bytesScanned += lookAt(piece);
                } catch (ArchiveReadException e) {
                    if (rowsScanned == 0) {
                        throw e;
                    }
                    full = true; // the next request goes on here
                    break;
                }
                at += piece.size();
                rowsScanned += piece.size();
                // Also past rows whose records are gone.
                next = full ? next : rows.get(at - 1).queueOffset() + 1;
            }
            if (rows.size() < wanted) {
                break;
            }
        }
        return new QueueReader.Batch(
                taken.toByteArray(),
                count,
                next,
                firstPosition,
                passedOver,
                expired,
                filterNanos,
                complete,
                LogExtent.UNKNOWN,
                ofOtherLanes);
    }

    /**
     * Estimates the rows that will fill the response, from the match rate so far. Surplus records are read again by the
     * next pull, and reading is a filter's main cost.
     */
    private int rowsLikelyNeeded() {
        if (rowsScanned == 0) {
            return maxMessages; // many filters let most messages through
        }
        long rows = (long) (maxMessages - count) * rowsScanned / Math.max(1, count);
        if (count > 0) {
            long bytesLeft = (long) maxBytes - taken.size();
            rows = Math.min(rows, bytesLeft * rowsScanned / taken.size());
        }
        return (int) Math.max(LEAST_ROWS, Math.min(MOST_ROWS, rows));
    }

    /** How many rows to look at together: those likely needed that fit into a piece, and at least one. */
    private int pieceOf(List<IndexRow> rows, int from) {
        int limit = Math.min(rows.size(), from + rowsLikelyNeeded());
        int room = rowsScanned == 0 ? Math.min(PIECE_BYTES, maxBytes) : PIECE_BYTES;
        long bytes = rows.get(from).size();
        int end = from + 1;
        while (end < limit && bytes + rows.get(end).size() <= room) {
            bytes += rows.get(end).size();
            end++;
        }
        return end - from;
    }

    /**
     * Filters the records of these rows, and returns the bytes read. If the response fills up, {@link #next} is the
     * offset to continue at.
     */
    private int lookAt(List<IndexRow> piece) throws IOException {
        List<IndexRow> tagged = new ArrayList<>(piece.size());
        List<IndexRow> leftOut = new ArrayList<>();
        for (IndexRow row : piece) {
            // Only the record shows whether a message that the tags leave out is the consumer group's own.
            ((lane != null || tags.takes(row.tagHash())) && !isExpired.test(row) ? tagged : leftOut).add(row);
        }
        byte[] records = tagged.isEmpty() ? new byte[0] : messages.read(queue, tagged);
        complete &= QueueReader.areThere(tagged, index, messages);
        long begin = Environment.current().nanoTime();
        for (int at = 0; at < records.length && !full; at += MessageRecord.totalSize(records, at)) {
            properties.moveTo(records, at);
            // A record that was read has the position at which it became visible.
            if (lane != null && !Selection.belongs(lane, MessageRecord.physicalOffset(records, at), properties)) {
                ofOtherLanes++;
            } else if ((lane == null || tags.takes(TagExpression.hash(properties.get(TAG))))
                    && (filter == null || filter.takes(properties))) {
                take(records, at);
            } else {
                passedOver++;
            }
        }
        filterNanos += Environment.current().nanoTime() - begin;
        for (IndexRow row : leftOut) {
            if (full && row.queueOffset() >= next) {
                break;
            }
            if (isExpired.test(row)) {
                expired++;
            } else {
                passedOver++;
            }
        }
        return records.length;
    }

    private void take(byte[] records, int at) {
        int size = MessageRecord.totalSize(records, at);
        long offset = MessageRecord.queueOffset(records, at);
        if (count > 0 && taken.size() + size > maxBytes) {
            full = true;
            next = offset;
            return;
        }
        taken.write(records, at, size);
        count++;
        full = count >= maxMessages;
        next = offset + 1;
    }
}
