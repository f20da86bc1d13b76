package io.triadmq.broker.store.index;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.time.ExpiryTime;
import io.triadmq.broker.store.time.TimeSteps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the ConsumeQueues, which map queue offsets to CommitLog positions, in RocksDB. The newest rows of each
 * queue that has readers are cached in memory. Thread-safe.
 */
public final class StoredIndex implements ConsumeQueueIndex {
    private static final QueueRange EMPTY = new QueueRange(0, 0);

    /**
     * The number of queues that one batch truncates. It is large, because after each batch the next read makes RocksDB
     * sort all range tombstones since the last flush.
     */
    private static final int CUTS_TOGETHER = 4096;

    private static final int ROWS_PER_SEARCH = 1_024;

    private final StateStore store;
    private final Supplier<TimeSteps> timeSteps;
    private final Supplier<ExpiryTime> expiryTime;
    private final ExpiredRuns expiredRuns;
    private final IndexWriter writer;
    final ReadAhead readAhead;
    final RecordCopies copies;
    private final LogTail logTail = new LogTail();
    private volatile QueueDirectory queues;
    private volatile LostRanges lost;

    /** Retention and the deletion of a topic exclude each other: neither may bring rows of a dead queue back. */
    private final Object removal = new Object();

    public StoredIndex(StateStore store) {
        this(store, () -> TimeSteps.NONE, () -> ExpiryTime.UNKNOWN);
    }

    /** @param timeSteps correct the stamps in a search by time */
    public StoredIndex(StateStore store, Supplier<TimeSteps> timeSteps, Supplier<ExpiryTime> expiryTime) {
        this.expiryTime = expiryTime;
        this.timeSteps = timeSteps;
        this.store = store;
        this.readAhead = new ReadAhead(store);
        this.expiredRuns = new ExpiredRuns(readAhead);
        this.copies = new RecordCopies(store);
        this.queues = QueueDirectory.load(store);
        this.lost = LostRanges.load(store);
        this.writer = new IndexWriter(this, queues);
    }

    /** The write side, for apply. */
    public IndexWriter writer() {
        return writer;
    }

    /** The newest records, which apply adds before their rows. */
    public LogTail logTail() {
        return logTail;
    }

    /** Installs a snapshot in the store. */
    public interface Install {
        void run() throws IOException;
    }

    /**
     * Installs a snapshot and reloads the index. Retention is blocked meanwhile, so that it cannot apply findings from
     * the old state to the new one. Apply thread, between rounds.
     */
    public void replace(Install install) throws IOException {
        synchronized (removal) {
            logTail.clear();
            install.run();
            QueueDirectory loaded = QueueDirectory.load(store);
            writer.reset(loaded);
            lost = LostRanges.load(store);
            queues = loaded;
            readAhead.removeIf(run -> true);
        }
    }

    /** Whether a salvage has found this position of the log lost. */
    public boolean isLost(long position) {
        return lost.contains(position);
    }

    /** Every queue that has or had messages. */
    public Set<QueueId> queuesWithMessages() {
        Set<QueueId> found = new HashSet<>();
        queues.forEach(tail -> found.add(tail.id));
        return found;
    }

    @Override
    public ExpiryTime expiryTime() {
        return expiryTime.get();
    }

    @Override
    public boolean hasExpiring(QueueId queue) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        return tail != null && tail.expires();
    }

    @Override
    public long pastExpired(QueueId queue, long offset) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        if (tail == null || !tail.expires() || offset >= tail.next()) {
            return offset;
        }
        long from = Math.max(offset, tail.min());
        ExpiryTime time = expiryTime();
        // Most consumers are near the end, where the rows are in memory and live.
        IndexRow first = get(queue, from);
        return first != null && time.isExpired(first) ? expiredRuns.endOfRun(tail, from, time) : from;
    }

    @Override
    public long placeOf(long position) {
        return copies.placeOf(position);
    }

    @Override
    public int usedQueues(int topicId) {
        return queues.usedQueues(topicId);
    }

    @Override
    public QueueRange range(QueueId queue) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        if (tail == null) {
            return EMPTY;
        }
        long next = tail.next();
        return new QueueRange(Math.min(tail.min(), next), next);
    }

    @Override
    public List<IndexRow> scan(QueueId queue, long fromOffset, int maxRows) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        if (tail == null || maxRows <= 0) {
            return List.of();
        }
        tail.noteRead();
        long next = tail.next();
        long from = Math.max(fromOffset, tail.min());
        if (from >= next) {
            return List.of();
        }
        List<IndexRow> rows = new ArrayList<>((int) Math.min(maxRows, next - from));
        IndexChunk[] recent = tail.recent();
        if (recent.length > 0 && recent[0].firstOffset() <= from) {
            addRecentRows(recent, from, next, maxRows, rows);
        } else {
            scanStore(tail, from, next, maxRows, rows);
        }
        return rows;
    }

    @Override
    public List<IndexRow> recentRows(QueueId queue, long fromOffset, int maxRows) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        if (tail == null) {
            return List.of();
        }
        long next = tail.next();
        IndexChunk[] recent = tail.recent();
        if (fromOffset < tail.min() || recent.length == 0 || recent[0].firstOffset() > fromOffset) {
            return List.of();
        }
        List<IndexRow> rows = new ArrayList<>();
        addRecentRows(recent, fromOffset, next, maxRows, rows);
        return rows;
    }

    /** Searches from the end, where most readers are: with many queues, each older chunk costs a cache miss. */
    private static void addRecentRows(IndexChunk[] recent, long from, long to, int maxRows, List<IndexRow> rows) {
        int first = recent.length - 1;
        while (first > 0 && recent[first].firstOffset() > from) {
            first--;
        }
        IndexChunk.Reader reader = new IndexChunk.Reader();
        for (int i = first; i < recent.length; i++) {
            addRows(recent[i], reader, from, to, maxRows, rows);
        }
    }

    private void scanStore(QueueTail tail, long from, long next, int maxRows, List<IndexRow> rows) {
        IndexChunk.Reader reader = new IndexChunk.Reader();
        long at = from;
        while (rows.size() < maxRows && at < next) {
            ReadAhead.Run run = readAhead.from(tail, at);
            if (run == null) {
                return;
            }
            for (IndexChunk chunk : run.chunks()) {
                addRows(chunk, reader, at, next, maxRows, rows);
            }
            at = run.endOffset();
        }
    }

    private static void addRows(
            IndexChunk chunk, IndexChunk.Reader reader, long from, long to, int maxRows, List<IndexRow> rows) {
        if (chunk.endOffset() <= from || chunk.firstOffset() >= to) {
            return;
        }
        reader.open(chunk);
        while (rows.size() < maxRows && reader.next()) {
            if (reader.offset() >= from && reader.offset() < to) {
                rows.add(reader.row());
            }
        }
    }

    @Override
    public @Nullable IndexRow get(QueueId queue, long offset) {
        List<IndexRow> rows = scan(queue, offset, 1);
        return rows.isEmpty() || rows.get(0).queueOffset() != offset ? null : rows.get(0);
    }

    @Override
    public long firstOffsetAtOrAfter(QueueId queue, long timeMillis) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        if (tail == null) {
            return 0;
        }
        long end = tail.next();
        try (RowSearch search = new RowSearch(store)) {
            return search.firstAtTime(tail, end, timeMillis, timeSteps.get());
        }
    }

    /** Offset of the first row that became visible at or after a position; the next offset when there is none. */
    @Override
    public long firstOffsetAtOrAfterPosition(QueueId queue, long position) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        if (tail == null) {
            return 0;
        }
        long end = tail.next();
        try (RowSearch search = new RowSearch(store)) {
            return search.firstAtPosition(tail, end, position);
        }
    }

    /**
     * Walks back a producer's chain of messages in a queue ({@link IndexChunk}) and returns the rows of {@code count}
     * of them, oldest first.
     *
     * @param newest the {@link ProducerChain} reference to the producer's newest message in the queue
     * @param stepsBack how many messages of the producer the last wanted one is before the newest
     * @param beforeWaiting gives the reference that the waiting message at a position has. Such a message is returned with only
     *     its position, and the offset -1
     * @return null when the chain ends early or its rows are gone by retention
     */
    public @Nullable List<IndexRow> chain(
            QueueId queue, long newest, long stepsBack, int count, LongUnaryOperator beforeWaiting) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        try (ChainWalk walk = new ChainWalk(store, queue)) {
            return walk.rows(newest, stepsBack, count, tail == null ? 0 : tail.min(), beforeWaiting);
        }
    }

    void removeTopic(int topicId, StoreBatch batch) {
        synchronized (removal) {
            queues.removeTopic(topicId, batch);
            readAhead.removeIf(run -> run.queue().id.topicId() == topicId);
        }
    }

    /**
     * Forgets rows that point below a log position: retention deleted, or is about to delete, the bytes. A queue keeps
     * the last of them if their records were appended again. Local to this replica. Any thread but the apply thread.
     *
     * @return how many queues lost rows
     */
    public int dropBefore(long position) {
        return dropBefore(position, Set.of());
    }

    /**
     * As {@link #dropBefore(long)}.
     *
     * @param sparseTopics the ids of the topics of which retention copies single messages. Their queues keep all rows from the first
     *     copied message on, and readers pass the rows whose records are gone
     */
    public int dropBefore(long position, Set<Integer> sparseTopics) {
        List<Cut> cuts = cutsBefore(position, sparseTopics);
        int changed = 0;
        for (int from = 0; from < cuts.size(); from += CUTS_TOGETHER) {
            changed += cut(cuts.subList(from, Math.min(cuts.size(), from + CUTS_TOGETHER)));
        }
        return changed;
    }

    /**
     * A truncation of a queue's start.
     *
     * @param firstKept the first offset of the chunk that contains the new minimum; that chunk stays whole
     */
    private record Cut(QueueTail tail, long newMin, long firstKept) {
        void put(StoreBatch batch) {
            batch.put(Table.LOCAL, tail.key, BigEndian.longs(newMin));
            batch.deleteRange(
                    Table.INDEX, QueueDirectory.indexKey(tail.id, 0), QueueDirectory.indexKey(tail.id, firstKept));
        }
    }

    /** The offset of the first row before {@code end} that is among these positions; else {@code end}. */
    private long firstAmong(QueueTail tail, long end, Set<Long> positions) {
        for (long from = tail.min(); from < end; ) {
            List<IndexRow> rows = scan(tail.id, from, (int) Math.min(ROWS_PER_SEARCH, end - from));
            for (IndexRow row : rows) {
                if (positions.contains(row.visibleAt())) {
                    return Math.min(end, row.queueOffset());
                }
            }
            from = rows.isEmpty() ? end : rows.getLast().queueOffset() + 1;
        }
        return end;
    }

    private List<Cut> cutsBefore(long position, Set<Integer> sparseTopics) {
        List<QueueTail> all = new ArrayList<>();
        queues.forEach(all::add);
        long[] ends = all.stream().mapToLong(QueueTail::next).toArray();
        List<Cut> cuts = new ArrayList<>();
        boolean anyCopies = !copies.isEmpty();
        Set<Long> copied = anyCopies && !sparseTopics.isEmpty() ? copies.copiedAcross(position) : Set.of();
        try (RowSearch search = new RowSearch(store)) {
            for (int i = 0; i < ends.length; i++) {
                QueueTail tail = all.get(i);
                long newMin = search.firstAtPosition(tail, ends[i], position);
                if (anyCopies) {
                    newMin = search.startOfRun(tail, newMin, at -> copies.placeOf(at) >= position);
                }
                if (!copied.isEmpty() && sparseTopics.contains(tail.id.topicId())) {
                    newMin = firstAmong(tail, newMin, copied);
                }
                if (newMin > tail.min()) {
                    cuts.add(new Cut(tail, newMin, search.chunkOf(tail, newMin)));
                }
            }
        }
        return cuts;
    }

    /** Forgets the rows of one queue below an offset, as {@link #dropBefore(long)} does. */
    public void dropBefore(QueueId queue, long offset) {
        QueueTail tail = queues.get(queue.topicId(), queue.number());
        if (tail != null && offset > tail.min()) {
            long newMin = Math.min(offset, tail.next());
            long firstKept;
            try (RowSearch search = new RowSearch(store)) {
                firstKept = search.chunkOf(tail, newMin);
            }
            cut(List.of(new Cut(tail, newMin, firstKept)));
        }
    }

    /** Returns how many of the queues are still there. */
    private int cut(List<Cut> cuts) {
        synchronized (removal) {
            List<Cut> alive = cuts.stream()
                    .filter(each -> queues.get(each.tail.id.topicId(), each.tail.id.number()) == each.tail)
                    .toList();
            // Raise the minimum first, so that readers stop using the rows before they are deleted.
            alive.forEach(each -> each.tail.raiseMin(each.newMin));
            store.update(batch -> alive.forEach(each -> each.put(batch)));
            readAhead.removeIf(run -> run.endOffset() <= run.queue().min());
            return alive.size();
        }
    }
}
