package io.triadmq.broker.store.index;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Move;
import io.triadmq.broker.store.model.Retry;
import org.jspecify.annotations.Nullable;

/**
 * Some consecutive rows of one queue, all stored by one entry: the value of a row of table INDEX, whose key ends with
 * the first row's queue offset.
 *
 * <pre>
 * 0   8       store time, milliseconds; the top bit is set in a chunk of messages that were moved here ({@link Move}),
 *             and the next bit in a chunk in which a message expires
 * 8   8       position of the first record, or of the command that made the first one visible
 * 16  varint  number of rows, then for each:
 *     varint  bytes between the end of the record before and this one; 0 for the first. Of moved messages: bytes from
 *             the command before to this row's
 *     varint  only of moved messages: how many bytes before its command the record stands
 *     varint  bytes of the record
 *     4       tag hash
 *     varint  link: how many offsets back in the queue the same producer's message before this one is; 0 for a
 *             message without producer stamp and for the first of a producer's epoch; {@link ProducerChain} has the
 *             link to a waiting message. Of moved messages instead: 0 it
 *             was a half message, 1 it waited for its time or its key, 1 + n it was sent back n times, and then
 *     varint  distance from its command back to the position of the message's first delivery
 *     varint  only if the chunk has the second bit: 0 if the message never expires, else 1 + its deadline less the store time, in
 *             zigzag form
 * </pre>
 *
 * <p>A row takes about eight bytes. The links make a producer's messages in a queue a chain, on which apply finds
 * where a repeated message was stored the first time.
 *
 * <p>Immutable; {@link Reader} walks over it.
 *
 * @param bytes the value; valid up to {@code length}
 */
record IndexChunk(long firstOffset, int count, byte[] bytes, int length) {
    static final int STORE_TIME_AT = 0;
    static final int POSITION_AT = 8;
    static final int COUNT_AT = 16;

    /**
     * Most rows in a chunk: bounds what a read of a single row decodes. Part of the state's format: every replica must
     * cut alike.
     */
    static final int MAX_ROWS = 256;

    /** Set in the store time of a chunk of moved messages. */
    static final long MOVED = Long.MIN_VALUE;

    /** Set in the store time of a chunk whose rows have a deadline. */
    static final long EXPIRES = 1L << 62;

    static final int WAS_HALF = 0;
    static final int WAS_TIMER = 1;

    static IndexChunk of(long firstOffset, byte[] bytes, int length) {
        return new IndexChunk(
                firstOffset, new ByteCursor().over(bytes, COUNT_AT, length).getCount(), bytes, length);
    }

    long endOffset() {
        return firstOffset + count;
    }

    long storeTime() {
        return BigEndian.getLong(bytes, STORE_TIME_AT) & ~(MOVED | EXPIRES);
    }

    boolean moved() {
        return BigEndian.getLong(bytes, STORE_TIME_AT) < 0;
    }

    boolean expires() {
        return (BigEndian.getLong(bytes, STORE_TIME_AT) & EXPIRES) != 0;
    }

    /** A retry can enter its queue after its deadline, so the distance from the store time may be negative. */
    static long encodeDeadline(long expiresAt, long storeTime) {
        long distance = expiresAt - storeTime;
        return expiresAt == IndexRow.NEVER ? 0 : 1 + ((distance << 1) ^ (distance >> 63));
    }

    private static long decodeDeadline(long field, long storeTime) {
        return field == 0 ? IndexRow.NEVER : storeTime + (((field - 1) >>> 1) ^ -((field - 1) & 1));
    }

    long firstPosition() {
        return BigEndian.getLong(bytes, POSITION_AT);
    }

    /** Walks over the rows of a chunk, front to back. Not thread-safe. */
    static final class Reader {
        private final ByteCursor cursor = new ByteCursor();
        private long storeTime;
        private long offset;
        private long end;
        private boolean moved;
        private long visibleAt;
        private long position;
        private int size;
        private int tagHash;
        private long link;
        private boolean expires;
        private long expiresAt;
        private @Nullable Retry retry;

        void open(IndexChunk chunk) {
            cursor.over(chunk.bytes, COUNT_AT, chunk.length).getCount();
            storeTime = chunk.storeTime();
            offset = chunk.firstOffset - 1;
            end = chunk.endOffset();
            moved = chunk.moved();
            expires = chunk.expires();
            visibleAt = chunk.firstPosition();
            position = visibleAt;
            size = 0;
        }

        boolean next() {
            if (offset + 1 >= end) {
                return false;
            }
            offset++;
            if (moved) {
                visibleAt += cursor.getVarint();
                position = visibleAt - cursor.getVarint();
            } else {
                position += size + cursor.getVarint();
                visibleAt = position;
            }
            size = cursor.getCount();
            tagHash = cursor.getInt();
            link = cursor.getVarint();
            if (moved) {
                retry = link <= WAS_TIMER ? null : new Retry((int) link - WAS_TIMER, visibleAt - cursor.getVarint());
            }
            expiresAt = expires ? decodeDeadline(cursor.getVarint(), storeTime) : IndexRow.NEVER;
            return true;
        }

        /** The row as an object. */
        IndexRow row() {
            Move move = moved ? new Move(visibleAt, link == WAS_HALF, retry) : null;
            return new IndexRow(offset, position, size, tagHash, storeTime, move, expiresAt);
        }

        long offset() {
            return offset;
        }

        /** Returns the log position at which the message became visible. It grows along a queue. */
        long visibleAt() {
            return visibleAt;
        }

        long link() {
            return moved ? 0 : link;
        }
    }
}
