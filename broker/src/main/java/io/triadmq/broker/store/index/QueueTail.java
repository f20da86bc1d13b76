package io.triadmq.broker.store.index;

import io.triadmq.broker.store.model.QueueId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of one queue: its offset range and its newest index chunks.
 *
 * <p>Chunks are cached only after the first read. Most queues, especially on followers, have no reader, and their
 * chunks would only add copying work to each young GC.
 *
 * <p>Any thread reads the volatile fields. Retention writes {@code min}, and readers set {@code read}. The apply thread
 * writes the chunks and then {@code next}, and owns all other fields.
 */
final class QueueTail {
    /** Chunks kept per queue: enough for consumers that follow closely. */
    private static final int MAX_RECENT = 32;

    private static final IndexChunk[] NONE = {};

    final QueueId id;
    final byte[] key;
    private volatile long min;
    private volatile long next;
    private volatile IndexChunk[] recent = NONE;

    /** Only {@link #forgetRecent} takes it back, so the chunks that are kept have no gap and end with the newest. */
    private volatile boolean read;

    private volatile boolean expires;

    /** The rows that {@link ExpiredRuns} has last found expired. Any thread writes it. */
    volatile ExpiredRuns.Run expired = ExpiredRuns.Run.NONE;

    /** Offset that the next message of the round gets. */
    long pendingNext;

    /** The chunk being built for the current entry; null when the entry has had no message for this queue yet. */
    @Nullable
    ChunkWriter building;

    /** Chunks finished in this round; their rows are in the round's batch. */
    private IndexChunk[] finished = NONE;

    boolean inRound;

    /** Whether {@link RecentChunks} tracks this queue. {@link #usedAgain} is its reference bit there. */
    boolean holdsRecent;

    boolean usedAgain;

    /** Memory of {@link #recent}, roughly; apply thread. */
    private long recentBytes;

    private static final int BYTES_PER_CHUNK_OBJECT = 80;

    QueueTail(QueueId id, byte[] key, long min, long next) {
        this.id = id;
        this.key = key;
        this.min = min;
        this.next = next;
        this.pendingNext = next;
    }

    long min() {
        return min;
    }

    long next() {
        return next;
    }

    /** Whether the queue has ever had a message with a time to live. */
    boolean expires() {
        return expires;
    }

    void markExpiring() {
        expires = true;
    }

    IndexChunk[] recent() {
        return recent;
    }

    /** Starts to cache this queue's new chunks. */
    void noteRead() {
        if (!read) {
            read = true;
        }
    }

    /** Whether {@link #finish} keeps chunks. */
    boolean isRead() {
        return read;
    }

    void raiseMin(long newMin) {
        min = newMin;
    }

    void finish(IndexChunk chunk) {
        if (read) {
            finished = append(finished, chunk);
        }
    }

    /**
     * The round is written: readers may see it.
     *
     * @return by how much the memory grew
     */
    long publish() {
        long grown = finished.length == 0 ? 0 : keepFinished();
        next = pendingNext;
        inRound = false;
        return grown;
    }

    private long keepFinished() {
        int published = finished.length;
        IndexChunk[] all = recent;
        int keep = Math.min(all.length, Math.max(0, MAX_RECENT - published));
        IndexChunk[] merged = Arrays.copyOfRange(all, all.length - keep, all.length + published);
        System.arraycopy(finished, 0, merged, keep, published);
        recent = merged;
        long grown = memoryOf(finished, 0, published) - memoryOf(all, 0, all.length - keep);
        finished = NONE;
        recentBytes += grown;
        return grown;
    }

    private static long memoryOf(IndexChunk[] chunks, int from, int to) {
        long bytes = 0;
        for (int i = from; i < to; i++) {
            bytes += chunks[i].length() + BYTES_PER_CHUNK_OBJECT;
        }
        return bytes;
    }

    /**
     * Forgets the chunks from memory; they are in RocksDB.
     *
     * @return by how much the memory shrank
     */
    long forgetRecent() {
        long before = recentBytes;
        read = false;
        recent = NONE;
        recentBytes = 0;
        return before;
    }

    private static IndexChunk[] append(IndexChunk[] chunks, IndexChunk chunk) {
        IndexChunk[] longer = Arrays.copyOf(chunks, chunks.length + 1);
        longer[chunks.length] = chunk;
        return longer;
    }
}
