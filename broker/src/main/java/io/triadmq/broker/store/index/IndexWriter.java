package io.triadmq.broker.store.index;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.QueueId;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the messages of each queue in commit order and writes their rows. The offsets given out for one queue are 0,
 * 1, 2, ... without gap or repeat, across restarts and leader changes.
 *
 * <p>Deterministic, and owned by the apply thread, which applies entries in rounds of one RocksDB write batch each. Per
 * entry: {@link #append} for each message, {@link #endEntry}; per round: {@link #endRound} into the batch, then, once
 * the batch is written, {@link #publish}.
 */
public final class IndexWriter {
    /** Memory for the newest chunks of all queues together. */
    private static final long MAX_RECENT_BYTES = 16L << 20;

    private static final byte[] NOTHING = {};

    private final StoredIndex index;
    private final ArrayDeque<ChunkWriter> spareWriters = new ArrayDeque<>();
    private final List<QueueTail> inEntry = new ArrayList<>();
    private final List<QueueTail> inRound = new ArrayList<>();
    private final byte[] indexKey = new byte[16];
    private final ByteSink indexValue = new ByteSink(256);

    private final RecentChunks recent = new RecentChunks(MAX_RECENT_BYTES);
    private QueueDirectory queues;

    /** The queue of the last {@link #open}; null before. */
    private @Nullable QueueTail open;

    IndexWriter(StoredIndex index, QueueDirectory queues) {
        this.index = index;
        this.queues = queues;
    }

    /** Switches to the queues of a newly installed snapshot. */
    void reset(QueueDirectory replaced) {
        queues = replaced;
        recent.clear();
    }

    /**
     * Chooses the queue that the following {@link #append} calls are for.
     *
     * @return the offset that its next message gets
     */
    public long open(int topicId, int queueNumber) {
        open = queues.getOrCreate(topicId, queueNumber);
        return open.pendingNext;
    }

    /** The offset that the next message of a queue gets; 0 for one that never had any. */
    public long next(QueueId queue) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        return tail == null ? 0 : tail.pendingNext;
    }

    /** The next offset of each queue that ever had a message, by packed queue id. */
    public SortedMap<Long, Long> ends() {
        SortedMap<Long, Long> ends = new TreeMap<>();
        queues.forEach(tail -> {
            if (tail.pendingNext > 0) {
                ends.put(tail.id.packed(), tail.pendingNext);
            }
        });
        return ends;
    }

    /**
     * Adds a row to the open queue.
     *
     * @param link see {@link IndexChunk}
     * @param expiresAt see {@link IndexRow#expiresAt}
     * @param batch the round's batch
     * @param storeTime of the entry
     */
    public void append(
            long position, int size, int tagHash, long link, long expiresAt, long storeTime, StoreBatch batch) {
        QueueTail tail = requireOpen();
        ChunkWriter writer = tail.building;
        if (writer == null) {
            writer = startBuilding(tail);
            writer.begin(tail.pendingNext, position);
        } else if (!writer.hasRoomFor(expiresAt)) {
            finish(tail, writer, storeTime, batch);
            writer.begin(tail.pendingNext, position);
        }
        writer.add(position, size, tagHash, link);
        writer.addDeadline(expiresAt, storeTime);
        tail.pendingNext++;
    }

    /**
     * Adds a row of a message that was stored before to the open queue: it becomes visible there. Such rows and others
     * are not mixed without {@link #endEntry} in between.
     *
     * @param position of the record
     */
    public void appendMoved(
            Move move, long position, int size, int tagHash, long expiresAt, long storeTime, StoreBatch batch) {
        QueueTail tail = requireOpen();
        ChunkWriter writer = tail.building;
        if (writer == null) {
            writer = startBuilding(tail);
            writer.beginMoved(tail.pendingNext, move.visibleAt());
        } else if (!writer.hasRoomFor(expiresAt)) {
            finish(tail, writer, storeTime, batch);
            writer.beginMoved(tail.pendingNext, move.visibleAt());
        }
        if (!writer.moved()) {
            throw new IllegalStateException("queue " + tail.id + " has rows of another kind in this entry");
        }
        writer.addMoved(move, position, size, tagHash);
        writer.addDeadline(expiresAt, storeTime);
        batch.put(Table.MOVES, BigEndian.longs(position, move.visibleAt()), NOTHING);
        tail.pendingNext++;
    }

    private QueueTail requireOpen() {
        QueueTail tail = open;
        if (tail == null) {
            throw new IllegalStateException("no queue open");
        }
        return tail;
    }

    private ChunkWriter startBuilding(QueueTail tail) {
        ChunkWriter writer = spareWriters.isEmpty() ? new ChunkWriter() : spareWriters.pop();
        tail.building = writer;
        inEntry.add(tail);
        return writer;
    }

    /** Puts the rows of the entry, or of its part so far, into the round's batch. */
    public void endEntry(long storeTime, StoreBatch batch) {
        for (int i = 0; i < inEntry.size(); i++) {
            QueueTail tail = inEntry.get(i);
            ChunkWriter writer = tail.building;
            if (writer == null) {
                throw new IllegalStateException("queue " + tail.id + " has no rows in this entry");
            }
            finish(tail, writer, storeTime, batch);
            spareWriters.push(writer);
            tail.building = null;
        }
        inEntry.clear();
    }

    private void finish(QueueTail tail, ChunkWriter writer, long storeTime, StoreBatch batch) {
        writer.encode(storeTime, indexValue);
        System.arraycopy(tail.key, 0, indexKey, 0, tail.key.length);
        BigEndian.putLong(indexKey, tail.key.length, writer.firstOffset());
        batch.put(Table.INDEX, indexKey, indexKey.length, indexValue.array(), indexValue.length());
        if (writer.expires() && !tail.expires()) {
            tail.markExpiring();
            batch.put(Table.QUEUES, tail.key, QueueDirectory.EXPIRING);
        }
        if (tail.isRead()) {
            tail.finish(
                    new IndexChunk(writer.firstOffset(), writer.count(), indexValue.toArray(), indexValue.length()));
        }
        if (!tail.inRound) {
            tail.inRound = true;
            inRound.add(tail);
        }
    }

    /** Deletes the topic's queues, with what this round added to them. Between entries only. */
    public void removeTopic(int topicId, StoreBatch batch) {
        inRound.removeIf(tail -> tail.id.topicId() == topicId);
        recent.removeTopic(topicId);
        index.removeTopic(topicId, batch);
    }

    /**
     * Registers the queues that got their first message. A queue's end is not stored, because its last index row
     * implies it.
     */
    public void endRound(StoreBatch batch) {
        for (int i = 0; i < inRound.size(); i++) {
            QueueTail tail = inRound.get(i);
            if (tail.next() == 0 && !tail.expires()) {
                batch.put(Table.QUEUES, tail.key, NOTHING);
            }
        }
    }

    /**
     * Lets readers see the round, whose batch is written.
     *
     * @return the queues that advanced, valid until the next call of any method
     */
    public Set<QueueId> publish() {
        for (int i = 0; i < inRound.size(); i++) {
            recent.publish(inRound.get(i));
        }
        recent.trim();
        return new Advanced(inRound);
    }

    /** Forgets the published round. */
    public void startRound() {
        inRound.clear();
    }

    /** The ids of some queues, without a copy. */
    private static final class Advanced extends AbstractSet<QueueId> {
        private final List<QueueTail> tails;

        Advanced(List<QueueTail> tails) {
            this.tails = tails;
        }

        @Override
        public Iterator<QueueId> iterator() {
            Iterator<QueueTail> each = tails.iterator();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return each.hasNext();
                }

                @Override
                public QueueId next() {
                    return each.next().id;
                }
            };
        }

        @Override
        public int size() {
            return tails.size();
        }
    }
}
