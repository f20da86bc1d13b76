package io.triadmq.broker.store.index;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.QueueId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps the position of a record to its newest copy in the log. Index rows and half messages keep their first positions.
 *
 * <p>A record that is still needed, such as a pending delayed message, is appended again so that retention can delete
 * its old segment. A move is a command that makes an already stored message visible in a queue.
 *
 * <pre>
 * MOVES  0x7d, id of a timer 8          -> position of the record that has replaced its own 8
 *        0x7d, id of a leased message 8 -> position of the copy 8, as it is delivered; its queue 8
 *        0x7e, hash of a key 4, position of a record or id of a leased message 8 -> position of the copy 8
 *        0x7f, position of a record 8   -> position of the copy 8
 *        0x7f, position of a move 8     -> position of the copy 8, the queue that the message entered 8
 * </pre>
 *
 * <p>Apply writes the rows and never reads them, because each node deletes them with its own segments. Thread-safe; reads from disk.
 */
public final class RecordCopies {
    /** Above the first byte of every position, so these rows follow the moves. */
    private static final byte PREFIX = 0x7f;

    private static final byte REPLACED = 0x7d;

    /** Starts the rows that {@code KeyIndex} writes and reads. */
    public static final byte KEYS = 0x7e;

    private final StateStore store;

    /**
     * The record that stands for a timer's or a lease's first one.
     *
     * @param leasedFrom null for a timer
     */
    public record Replacement(long position, @Nullable QueueId leasedFrom) {}

    public RecordCopies(StateStore store) {
        this.store = store;
    }

    /** @param position of the command in the log */
    public static void put(GroupCommand.CopyRecord command, long position, StoreBatch batch) {
        long copy = position + command.recordAt();
        batch.put(Table.MOVES, key(command.position()), BigEndian.longs(copy));
        if (command.visibleAt() != command.position()) {
            batch.put(
                    Table.MOVES,
                    key(command.visibleAt()),
                    BigEndian.longs(copy, command.queue().packed()));
        }
    }

    /** @param id the position by which clients know the message */
    public static void put(long id, Replacement by, StoreBatch batch) {
        QueueId queue = by.leasedFrom;
        batch.put(
                Table.MOVES,
                key(REPLACED, id),
                queue == null ? BigEndian.longs(by.position) : BigEndian.longs(by.position, queue.packed()));
    }

    public @Nullable Replacement replacementOf(long id) {
        byte[] row = store.get(Table.MOVES, key(REPLACED, id));
        return row == null
                ? null
                : new Replacement(
                        BigEndian.getLong(row, 0),
                        row.length == Long.BYTES ? null : QueueId.unpack(BigEndian.getLong(row, Long.BYTES)));
    }

    private static byte[] key(long position) {
        return key(PREFIX, position);
    }

    private static byte[] key(byte prefix, long position) {
        byte[] key = new byte[1 + Long.BYTES];
        key[0] = prefix;
        BigEndian.putLong(key, 1, position);
        return key;
    }

    /** The position of the newest copy of a record or a move; the argument if there is none. */
    public long placeOf(long position) {
        byte[] row = store.get(Table.MOVES, key(position));
        return row == null ? position : BigEndian.getLong(row, 0);
    }

    /** The queue that the move at a position has put a copied message into; null if no such move was there. */
    @Nullable
    QueueId queueOfMove(long position) {
        byte[] row = store.get(Table.MOVES, key(position));
        return row == null || row.length == Long.BYTES ? null : QueueId.unpack(BigEndian.getLong(row, Long.BYTES));
    }

    /** The positions before {@code start} whose newest copy lies at or after it. */
    Set<Long> copiedAcross(long start) {
        Set<Long> found = new HashSet<>();
        try (StoreCursor rows = store.cursor(Table.MOVES)) {
            for (boolean more = rows.seek(key(0));
                    more && BigEndian.getLong(rows.key(), 1) < start;
                    more = rows.next()) {
                if (BigEndian.getLong(rows.value(), 0) >= start) {
                    found.add(BigEndian.getLong(rows.key(), 1));
                }
            }
        }
        return found;
    }

    boolean isEmpty() {
        try (StoreCursor rows = store.cursor(Table.MOVES)) {
            return !rows.seek(key(0));
        }
    }

    /** Deletes the copies before the log's start, and the moves of the records that have no later copy. Local to this replica. */
    public void dropBefore(long start) {
        List<byte[]> gone = new ArrayList<>();
        List<long[]> ranges = new ArrayList<>();
        try (StoreCursor copies = store.cursor(Table.MOVES);
                StoreCursor moves = store.cursor(Table.MOVES)) {
            long nextMove = firstMove(moves, 0);
            for (boolean more = copies.seek(key(REPLACED, 0)); more; more = copies.next()) {
                long record = BigEndian.getLong(copies.key(), 1);
                if (BigEndian.getLong(copies.value(), 0) < start) {
                    gone.add(Arrays.copyOf(copies.key(), copies.keyLength()));
                } else if (copies.key()[0] == PREFIX && record < start && record >= nextMove) {
                    if (record > nextMove) {
                        ranges.add(new long[] {nextMove, record});
                    }
                    nextMove = firstMove(moves, record + 1);
                }
            }
            if (nextMove < start) {
                ranges.add(new long[] {nextMove, start});
            }
        }
        store.update(batch -> {
            gone.forEach(key -> batch.delete(Table.MOVES, key));
            ranges.forEach(
                    range -> batch.deleteRange(Table.MOVES, BigEndian.longs(range[0]), BigEndian.longs(range[1])));
        });
    }

    private static long firstMove(StoreCursor moves, long from) {
        return moves.seek(BigEndian.longs(from)) ? BigEndian.getLong(moves.key(), 0) : Long.MAX_VALUE;
    }
}
