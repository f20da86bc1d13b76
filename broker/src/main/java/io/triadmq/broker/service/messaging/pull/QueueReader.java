package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.service.messaging.filter.MessageFilter;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.time.ExpiryTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the next messages of a queue that pass a filter and are not expired. Thread-safe; reads from disk, so not for event loops. */
public final class QueueReader {
    /** Rows read at once while the filter lets few of them through. */
    private static final int ROWS_PER_SCAN = 512;

    /**
     * Limits the index rows that one pull scans. If its filter matches nothing, the consumer still gets a next offset
     * to commit, and the thread is not held for long.
     */
    private static final int MAX_ROWS_SCANNED = 16 * 1024;

    /** Limits of {@link #readRecent}, which runs on event loops and on the apply thread. */
    private static final int MAX_RECENT_MESSAGES = 32;

    private static final int MAX_RECENT_BYTES = 64 << 10;

    private final ConsumeQueueIndex index;
    private final MessageReader messages;

    /** The expired messages that this reader still returns; null if there are none. */
    private final @Nullable Predicate<IndexRow> keptExpired;

    public QueueReader(ConsumeQueueIndex index, MessageReader messages) {
        this(index, messages, null);
    }

    private QueueReader(ConsumeQueueIndex index, MessageReader messages, @Nullable Predicate<IndexRow> keptExpired) {
        this.index = index;
        this.messages = messages;
        this.keptExpired = keptExpired;
    }

    /** Returns a reader that treats some expired messages as live. It asks {@code kept} only about expired rows. */
    public QueueReader keepingExpired(Predicate<IndexRow> kept) {
        return new QueueReader(index, messages, kept);
    }

    /**
     * The result of one read.
     *
     * @param records the message records, back to back; empty if none matched
     * @param count the number of messages in {@code records}
     * @param nextOffset the offset for the next read
     * @param firstPosition the log position of the first scanned row; -1 if there was none
     * @param passedOver the messages before {@code nextOffset} that the filter rejected
     * @param expired the expired messages before {@code nextOffset}
     * @param filterNanos the time spent on property filters
     * @param complete false if records that might match have been deleted from this node's log
     * @param extent where the messages lie in the log
     * @param ofOtherLanes the messages before {@code nextOffset} that belong to another lane, or to the parent
     */
    public record Batch(
            byte[] records,
            int count,
            long nextOffset,
            long firstPosition,
            int passedOver,
            long expired,
            long filterNanos,
            boolean complete,
            LogExtent extent,
            int ofOtherLanes) {
        /** A batch of a consumer group without lanes. */
        public Batch(
                byte[] records,
                int count,
                long nextOffset,
                long firstPosition,
                int passedOver,
                long expired,
                long filterNanos,
                boolean complete,
                LogExtent extent) {
            this(records, count, nextOffset, firstPosition, passedOver, expired, filterNanos, complete, extent, 0);
        }

        /** This batch, as read from before a run of expired messages. */
        Batch after(long expiredBefore) {
            return expiredBefore == 0
                    ? this
                    : new Batch(
                            records,
                            count,
                            nextOffset,
                            firstPosition,
                            passedOver,
                            expired + expiredBefore,
                            filterNanos,
                            complete,
                            extent,
                            ofOtherLanes);
        }
    }

    ScanReader scanReader() {
        return new ScanReader(index, messages);
    }

    /** Offsets of a queue that can be read now; from memory. */
    public QueueRange range(QueueId queue) {
        return index.range(queue);
    }

    /** Whether a batch of this queue may go stale, because its messages can expire. Never touches the disk. */
    boolean hasExpiring(QueueId queue) {
        return index.hasExpiring(queue);
    }

    /** Whether the queue's messages can expire, and this node does not know the broker group's time, as just after its start. */
    boolean cannotJudge(QueueId queue) {
        return index.hasExpiring(queue) && index.expiryTime().equals(ExpiryTime.UNKNOWN);
    }

    /** The time by which a queue's messages expire; 0 if none can. A read that begins later leaves out all that are expired now. */
    public long expiryMillis(QueueId queue) {
        return index.hasExpiring(queue) ? index.expiryTime().nowMillis() : 0;
    }

    private boolean isExpired(IndexRow row) {
        return index.isExpired(row) && (keptExpired == null || !keptExpired.test(row));
    }

    /** Passes a backlog of expired messages without a limit on its length, because that reads only the index. */
    private long pastExpired(QueueId queue, long fromOffset, long end) {
        return keptExpired == null && fromOffset < end
                ? Math.min(end, index.pastExpired(queue, fromOffset))
                : fromOffset;
    }

    /** The size of the first message at or after an offset; 0 if there is none. */
    public int sizeAt(QueueId queue, long offset) {
        return index.scan(queue, offset, 1).stream().mapToInt(IndexRow::size).sum();
    }

    /**
     * Reads up to {@code maxMessages} messages and about {@code maxBytes} bytes, but at least one message if there is
     * one.
     */
    public Batch read(QueueId queue, long fromOffset, Selection wanted, int maxMessages, int maxBytes)
            throws IOException {
        return read(queue, fromOffset, OrderBarriers.UNLIMITED, wanted, maxMessages, maxBytes);
    }

    /**
     * Reads up to the first message that the gate reserves for a member with a wider subscription, and reports to the
     * gate what the filter has left out. A node that {@linkplain #cannotJudge cannot judge} deadlines also stops at the first
     * message that has one. Returns null if the read stops at the very first message.
     */
    public @Nullable Batch readThrough(
            ReadGate gate, QueueId queue, long fromOffset, long end, Selection wanted, int maxMessages, int maxBytes)
            throws IOException {
        if (gate.showsExpired() && index.hasExpiring(queue)) {
            return keepingExpired(_ -> true).read(queue, fromOffset, end, wanted, maxMessages, maxBytes);
        }
        if (!cannotJudge(queue)) {
            Batch batch = readUnreserved(gate, queue, fromOffset, end, wanted, maxMessages, maxBytes);
            if (!cannotJudge(queue)) { // The node may lose the time during the read.
                return batch;
            }
        }
        List<IndexRow> rows = before(end, index.scan(queue, fromOffset, ROWS_PER_SCAN));
        long safeEnd = fromOffset;
        for (IndexRow row : rows) {
            if (row.expires() && wanted.tags().takes(row.tagHash())) {
                break;
            }
            safeEnd = row.queueOffset() + 1;
        }
        return safeEnd == fromOffset && !rows.isEmpty()
                ? null
                : readUnreserved(gate, queue, fromOffset, safeEnd, wanted, maxMessages, maxBytes);
    }

    private @Nullable Batch readUnreserved(
            ReadGate gate, QueueId queue, long fromOffset, long end, Selection wanted, int maxMessages, int maxBytes)
            throws IOException {
        // A waiting request repeats this several times a second, so it reads no whole batch.
        long live = pastExpired(queue, fromOffset, end);
        if (live == fromOffset && gate.firstReserved(queue, live, live + 1) == live) {
            return null;
        }
        Batch batch = readLive(queue, live, end, wanted, maxMessages, maxBytes);
        long reserved = gate.firstReserved(queue, live, batch.nextOffset());
        if (reserved < batch.nextOffset()) {
            batch = readLive(queue, live, reserved, wanted, maxMessages, maxBytes);
        }
        if (batch.passedOver() > 0) {
            gate.filteredOut(queue, live, batch.nextOffset(), wanted);
        }
        return batch.after(live - fromOffset);
    }

    /** @param end the first offset that is neither read nor skipped */
    public Batch read(QueueId queue, long fromOffset, long end, Selection wanted, int maxMessages, int maxBytes)
            throws IOException {
        long live = pastExpired(queue, fromOffset, end);
        return readLive(queue, live, end, wanted, maxMessages, maxBytes).after(live - fromOffset);
    }

    private Batch readLive(QueueId queue, long fromOffset, long end, Selection wanted, int maxMessages, int maxBytes)
            throws IOException {
        MessageFilter properties = wanted.properties();
        LaneRule lane = wanted.lanes().get();
        int room = maxBytes;
        while (true) {
            try {
                return properties == null && lane == null
                        ? readByTags(queue, fromOffset, end, wanted.tags(), maxMessages, room)
                        : new FilteredReader(
                                        index,
                                        messages,
                                        queue,
                                        this::isExpired,
                                        wanted.tags(),
                                        properties,
                                        lane,
                                        maxMessages,
                                        room)
                                .read(fromOffset, end);
            } catch (ArchiveReadException e) {
                // Some records must first be downloaded from the archive, whose cache may be too small for all. Retry
                // with only the leading records that are readable now.
                if (e.readableBytes() == 0 || e.readableBytes() >= room) {
                    throw e;
                }
                room = e.readableBytes();
            }
        }
    }

    /**
     * Reads the rest of a queue from memory. Never touches the disk.
     *
     * @param end the queue's next offset
     * @return null unless the messages are few, in memory, and all wanted; the caller then uses {@link #read}
     */
    @Nullable
    Batch readRecent(QueueId queue, long fromOffset, long end, Selection wanted, int maxMessages, int maxBytes) {
        long count = end - fromOffset;
        if (count <= 0
                || count > Math.min(maxMessages, MAX_RECENT_MESSAGES)
                || wanted.properties() != null
                || wanted.lanes().get() != null) {
            return null;
        }
        List<IndexRow> rows = index.recentRows(queue, fromOffset, (int) count);
        long bytes = 0;
        for (int i = 0; i < rows.size(); i++) {
            if (!wanted.tags().takes(rows.get(i).tagHash())
                    || (rows.get(i).expires() && (isExpired(rows.get(i)) || cannotJudge(queue)))) {
                return null;
            }
            bytes += rows.get(i).size();
        }
        if (rows.size() != count || bytes > Math.min(maxBytes, MAX_RECENT_BYTES)) {
            return null;
        }
        byte[] records = messages.readRecent(queue, rows);
        return records == null || !areThere(rows, index, messages)
                ? null
                : new Batch(
                        records,
                        rows.size(),
                        end,
                        rows.get(0).position(),
                        0,
                        0,
                        0,
                        /* complete= */ true,
                        LogExtent.UNKNOWN);
    }

    private Batch readByTags(QueueId queue, long fromOffset, long end, TagFilter filter, int maxMessages, int maxBytes)
            throws IOException {
        List<IndexRow> taken = new ArrayList<>(Math.min(maxMessages, 64));
        long next = fromOffset;
        long firstPosition = -1;
        long bytes = 0;
        int scanned = 0;
        int passedOver = 0;
        int expired = 0;
        int gone = 0;
        long logStart = messages.minPosition();
        boolean full = false;
        while (!full && scanned < MAX_ROWS_SCANNED) {
            int wanted = filter.takesAll() && expired + gone == 0 ? maxMessages - taken.size() : ROWS_PER_SCAN;
            List<IndexRow> rows = before(end, index.scan(queue, next, wanted));
            for (IndexRow row : rows) {
                firstPosition = firstPosition < 0 ? row.position() : firstPosition;
                if (isExpired(row)) {
                    expired++;
                } else if (row.position() < logStart && !areThere(List.of(row), index, messages)) {
                    gone++; // Retention has kept an earlier message for a lane, and with it this row.
                } else if (filter.takes(row.tagHash())) {
                    if (!taken.isEmpty() && bytes + row.size() > maxBytes) {
                        full = true;
                        break;
                    }
                    taken.add(row);
                    bytes += row.size();
                } else {
                    passedOver++;
                }
                next = row.queueOffset() + 1;
                if (taken.size() >= maxMessages) {
                    full = true;
                    break;
                }
            }
            scanned += rows.size();
            if (rows.size() < wanted) {
                break;
            }
        }
        byte[] records = taken.isEmpty() ? new byte[0] : messages.read(queue, taken);
        int count = records.length == 0 ? 0 : taken.size();
        return new Batch(
                records,
                count,
                next,
                firstPosition,
                passedOver,
                expired,
                0,
                gone == 0 && areThere(taken, index, messages),
                LogExtent.of(taken));
    }

    /**
     * Whether the log still has the records of all rows. Call it after the read, because retention runs concurrently.
     */
    static boolean areThere(List<IndexRow> rows, ConsumeQueueIndex index, MessageReader messages) {

        for (int i = 0; i < rows.size(); i++) {
            long position = rows.get(i).position();
            if (!messages.holds(position) && !messages.holds(index.placeOf(position))) {
                return false;
            }
        }
        return true;
    }

    static List<IndexRow> before(long end, List<IndexRow> rows) {
        int count = rows.size();
        while (count > 0 && rows.get(count - 1).queueOffset() >= end) {
            count--;
        }
        return count == rows.size() ? rows : rows.subList(0, count);
    }
}
