package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.MessageReader.QueueRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the next batches of several queues with one scan of the log. Thread-safe; reads from disk, so not for event loops. */
final class ScanReader {
    private static final int ROWS_PER_STEP = 64;

    private final ConsumeQueueIndex index;
    private final MessageReader messages;

    ScanReader(ConsumeQueueIndex index, MessageReader messages) {
        this.index = index;
        this.messages = messages;
    }

    boolean canScanFrom(long position) {
        return messages.canReadTogether(position);
    }

    /**
     * Returns each queue's consecutive batches from its start up to a log position. A queue's batches end before a record that
     * the scan cannot supply, and a queue without a batch has no entry.
     *
     * @param maxBytes limits the records of all batches together
     */
    Map<QueueId, List<QueueReader.Batch>> read(List<BatchStart> starts, long endPosition, long maxBytes)
            throws IOException {
        List<QueueRows> parts = new ArrayList<>();
        long room = maxBytes;
        for (BatchStart start : starts) {
            room -= addBatches(start, endPosition, room, parts);
        }
        List<byte @Nullable []> records = messages.readTogether(parts);
        Map<QueueId, List<QueueReader.Batch>> batches = new HashMap<>();
        QueueId failed = null;
        for (int i = 0; i < parts.size(); i++) {
            QueueRows part = parts.get(i);
            byte[] bytes = records.get(i);
            if (bytes == null || !QueueReader.areThere(part.rows(), index, messages)) {
                failed = part.queue();
            } else if (!part.queue().equals(failed)) {
                batches.computeIfAbsent(part.queue(), queue -> new ArrayList<>())
                        .add(batch(part.rows(), bytes));
            }
        }
        return batches;
    }

    /** Divides a queue's rows into batches of its pulls' size. Returns the size of their records. */
    private long addBatches(BatchStart start, long endPosition, long room, List<QueueRows> parts) {
        List<IndexRow> batch = new ArrayList<>();
        long batchBytes = 0;
        long allBytes = 0;
        for (IndexRow row : rowsBefore(start, endPosition, room)) {
            boolean isFull = batch.size() == start.maxMessages() || batchBytes + row.size() > start.maxBytes();
            if (isFull && !batch.isEmpty()) {
                parts.add(new QueueRows(start.queue(), batch));
                batch = new ArrayList<>();
                batchBytes = 0;
            }
            batch.add(row);
            batchBytes += row.size();
            allBytes += row.size();
        }
        if (!batch.isEmpty()) {
            parts.add(new QueueRows(start.queue(), batch));
        }
        return allBytes;
    }

    private List<IndexRow> rowsBefore(BatchStart start, long endPosition, long room) {
        List<IndexRow> rows = new ArrayList<>();
        long bytes = 0;
        List<IndexRow> step;
        do {
            step = index.scan(start.queue(), start.offset() + rows.size(), ROWS_PER_STEP);
            for (IndexRow row : step) {
                bytes += row.size();
                // The index continues at a later offset if retention has cut the queue.
                if (row.queueOffset() != start.offset() + rows.size()
                        || row.visibleAt() >= endPosition
                        || row.expires()
                        || bytes > room) {
                    return rows;
                }
                rows.add(row);
            }
        } while (step.size() == ROWS_PER_STEP);
        return rows;
    }

    private static QueueReader.Batch batch(List<IndexRow> rows, byte[] records) {
        IndexRow first = rows.get(0);
        return new QueueReader.Batch(
                records,
                rows.size(),
                first.queueOffset() + rows.size(),
                first.position(),
                0,
                0,
                0,
                /* complete= */ true,
                LogExtent.of(rows));
    }
}
