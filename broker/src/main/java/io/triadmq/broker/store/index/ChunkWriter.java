package io.triadmq.broker.store.index;

import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.Retry;

/** Builds one {@link IndexChunk} of a queue while an entry is applied. Reused; not thread-safe. */
final class ChunkWriter {
    /** Small at first: with thousands of queues an entry takes a writer for each of its messages. */
    private final ByteSink rows = new ByteSink(32);

    private long firstOffset;
    private long firstPosition;
    private long endPosition;
    private boolean moved;
    private boolean expires;
    private int count;

    int count() {
        return count;
    }

    boolean moved() {
        return moved;
    }

    /**
     * @param position of the first record
     */
    void begin(long offset, long position) {
        begin(offset, position, /* ofMoved= */ false);
    }

    /**
     * @param visibleAt position of the command that moves the first message
     */
    void beginMoved(long offset, long visibleAt) {
        begin(offset, visibleAt, /* ofMoved= */ true);
    }

    private void begin(long offset, long position, boolean ofMoved) {
        moved = ofMoved;
        expires = false;
        rows.clear();
        firstOffset = offset;
        firstPosition = position;
        endPosition = position;
        count = 0;
    }

    void add(long position, int size, int tagHash, long link) {
        rows.putVarint(position - endPosition).putVarint(size).putInt(tagHash).putVarint(link);
        endPosition = position + size;
        count++;
    }

    void addMoved(Move move, long position, int size, int tagHash) {
        rows.putVarint(move.visibleAt() - endPosition)
                .putVarint(move.visibleAt() - position)
                .putVarint(size)
                .putInt(tagHash);
        Retry retry = move.retry();
        if (retry == null) {
            rows.putVarint(move.wasHalf() ? IndexChunk.WAS_HALF : IndexChunk.WAS_TIMER);
        } else {
            rows.putVarint(IndexChunk.WAS_TIMER + retry.reconsumeTimes()).putVarint(move.visibleAt() - retry.origin());
        }
        endPosition = move.visibleAt();
        count++;
    }

    /** Whether the next row can join this chunk. Rows without a deadline may follow rows with one, but not the reverse. */
    boolean hasRoomFor(long expiresAt) {
        return count < IndexChunk.MAX_ROWS && (expires || expiresAt == IndexRow.NEVER);
    }

    /** Ends the row that was just added. */
    void addDeadline(long expiresAt, long storeTime) {
        expires |= expiresAt != IndexRow.NEVER;
        if (expires) {
            rows.putVarint(IndexChunk.encodeDeadline(expiresAt, storeTime));
        }
    }

    boolean expires() {
        return expires;
    }

    long firstOffset() {
        return firstOffset;
    }

    /** Replaces what {@code value} holds by the chunk's bytes. */
    void encode(long storeTime, ByteSink value) {
        value.clear();
        value.putLong(storeTime | (moved ? IndexChunk.MOVED : 0) | (expires ? IndexChunk.EXPIRES : 0))
                .putLong(firstPosition)
                .putVarint(count)
                .putBytes(rows.array(), 0, rows.length());
    }
}
