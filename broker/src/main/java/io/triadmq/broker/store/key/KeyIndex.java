package io.triadmq.broker.store.key;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.index.RecordCopies;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.state.MessageKeys;
import io.triadmq.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * Indexes messages by the hashes of their keys, like RocketMQ's IndexFile. New keys collect in {@link FreshKeys}, and
 * are then stored as a sorted run of about 32,000. The apply thread writes in the round's batch; any thread searches.
 *
 * <p>Half and delayed messages are indexed when they are stored, so a search must check whether they are visible.
 */
public final class KeyIndex implements MessageKeys {
    /** The number of keys in a run. Sorting and storing a run takes the apply thread about 1 ms. */
    private static final int RUN_KEYS = 32 * 1024;

    /**
     * Limits how many messages from before the searched time range are checked for a later delivery, so that a very
     * common key cannot hold a thread for long.
     */
    private static final int MAX_EARLY = 100_000;

    private final StateStore store;
    private final RecordCopies copies;
    private final RunWriter writer = new RunWriter();
    private final ByteSink row = new ByteSink(4096);
    private final byte[] rowKey = KeyRows.key(KeyRows.FRESH, 0);

    /** Apply thread: where keys are added. Not published before the round in which it began is written. */
    private FreshKeys adding = new FreshKeys(0, RUN_KEYS);

    // Of the entry and record whose keys are being added.
    private final KeyHash.Sink sink = this::add;
    private long entryPosition;
    private long entryTime;
    private int recordAt;

    /** Completed in this round, and not yet readable. */
    private final List<KeyRun> completed = new ArrayList<>();

    private volatile FreshKeys fresh = adding;
    private volatile RunSet runSet = new RunSet();

    public KeyIndex(StateStore store) {
        this.store = store;
        this.copies = new RecordCopies(store);
    }

    RunSet runSet() {
        return runSet;
    }

    /** Reads everything anew. Apply thread, between rounds. */
    public void load() {
        RunSet loaded = new RunSet();
        long end = 0;
        try (StoreCursor rows = store.cursor(Table.KEYS)) {
            for (boolean more = rows.seek(KeyRows.key(KeyRows.RUN, 0)); more; more = rows.next()) {
                end = BigEndian.getLong(rows.key(), 1);
                loaded.runs.put(
                        end,
                        new KeyRun(
                                end, BigEndian.getLong(rows.value(), 0), BigEndian.getLong(rows.value(), Long.BYTES)));
            }
            adding = new FreshKeys(end, RUN_KEYS);
            for (boolean more = rows.first(); more && rows.key()[0] == KeyRows.FRESH; more = rows.next()) {
                loadEntry(rows);
            }
        }
        completed.clear();
        adding.publish();
        runSet = loaded;
        fresh = adding;
    }

    private void loadEntry(StoreCursor rows) {
        long position = BigEndian.getLong(rows.key(), 1);
        ByteCursor value = new ByteCursor().over(rows.value(), 0, rows.valueLength());
        long logTime = value.getLong();
        while (value.remaining() > 0) {
            adding.add(value.getInt(), position + value.getVarint(), logTime);
        }
    }

    /**
     * Takes the keys of an entry's messages.
     *
     * @param payload with message records from {@code recordsAt} to {@code recordsEnd}, back to back
     * @param position of the payload in the CommitLog
     */
    public void addEntry(byte[] payload, int recordsAt, int recordsEnd, long position, long logTime, StoreBatch batch) {
        row.clear();
        row.putLong(logTime);
        entryPosition = position;
        entryTime = logTime;
        for (recordAt = recordsAt; recordAt < recordsEnd; ) {
            KeyHash.ofRecord(payload, recordAt, sink);
            int size = MessageRecord.totalSize(payload, recordAt);
            if (size < MessageRecord.MIN_SIZE) {
                throw new IllegalStateException(
                        "record of " + size + " bytes at " + recordAt + " of the entry at position " + position);
            }
            recordAt += size;
        }
        if (row.length() == Long.BYTES) {
            return;
        }
        long end = position + payload.length;
        if (adding.size() < RUN_KEYS) {
            BigEndian.putLong(rowKey, 1, position);
            batch.put(Table.KEYS, rowKey, rowKey.length, row.array(), row.length());
            return;
        }
        writer.write(adding, end, batch);
        batch.deleteRange(Table.KEYS, KeyRows.key(KeyRows.FRESH, 0), KeyRows.key(KeyRows.FRESH, end));
        completed.add(new KeyRun(end, adding.firstMillis(), adding.lastMillis()));
        adding = new FreshKeys(end, RUN_KEYS);
    }

    /**
     * Keeps the keys of a record that a command appends again, because its run goes with its first segment.
     *
     * @param position of the command in the CommitLog
     */
    public void addCopy(GroupCommand command, long position, StoreBatch batch) {
        if (command instanceof GroupCommand.CopyRecord copy) {
            addCopy(copy.record(), copy.position(), position + copy.recordAt(), batch);
        } else if (command instanceof LeaseCommand.KeepMessage keep) {
            long id = keep.row().visibleAt();
            RecordCopies.put(id, new RecordCopies.Replacement(position + keep.recordAt(), keep.queue()), batch);
            addCopy(keep.record(), id, position + keep.recordAt(), batch);
        }
    }

    private static void addCopy(ByteBuffer record, long id, long copy, StoreBatch batch) {
        int at = record.arrayOffset() + record.position();
        if (record.remaining() >= MessageRecord.MIN_SIZE
                && MessageRecord.defect(record.array(), at, at + record.remaining()) == null) {
            KeyHash.ofRecord(
                    record.array(), at, hash -> batch.put(Table.MOVES, copyKey(hash, id), BigEndian.longs(copy)));
        }
    }

    private static byte[] copyKey(int hash, long id) {
        return new ByteSink(16)
                .putByte(RecordCopies.KEYS)
                .putInt(hash)
                .putLong(id)
                .toArray();
    }

    /** The positions of the copied messages with certain hashes, newest first. */
    private long[] copied(KeyMatch match) {
        LongStream.Builder found = LongStream.builder();
        try (StoreCursor rows = store.cursor(Table.MOVES)) {
            for (int hash : match.between() ? new int[] {match.first()} : new int[] {match.first(), match.last()}) {
                boolean more = rows.seek(copyKey(hash, 0));
                for (;
                        more && rows.key()[0] == RecordCopies.KEYS && match.takes(BigEndian.getInt(rows.key(), 1));
                        more = rows.next()) {
                    found.add(-BigEndian.getLong(rows.key(), 1 + Integer.BYTES));
                }
            }
        }
        return found.build().distinct().sorted().map(negated -> -negated).toArray();
    }

    private void add(int hash) {
        adding.add(hash, entryPosition + recordAt, entryTime);
        row.putInt(hash).putVarint(recordAt);
    }

    /** The round is written: lets readers see it. */
    public void publish() {
        for (KeyRun run : completed) {
            runSet.runs.put(run.end(), run);
        }
        completed.clear();
        adding.publish();
        fresh = adding;
    }

    @Override
    public void find(Wanted wanted, long storedFrom, long storedTo, Visitor visitor) throws IOException {
        if (findInRuns(wanted, storedFrom, storedTo, visitor)) {
            visit(copied(KeyMatch.ofMoved(wanted)), visitor);
        }
    }

    /** Returns false if the visitor has ended the search. */
    private boolean findInRuns(Wanted wanted, long storedFrom, long storedTo, Visitor visitor) throws IOException {
        KeyMatch stored = KeyMatch.ofStored(wanted);
        KeyMatch moved = KeyMatch.ofMoved(wanted);
        boolean elsewhere = !moved.equals(stored);
        // Runs that end after this buffer's start hold the same keys, so they are skipped.
        FreshKeys newest = fresh;
        if (!visit(newest.find(stored, storedTo), visitor)
                || (elsewhere && !visitAll(moves(newest.find(moved, storedTo)), visitor))) {
            return false;
        }
        RunSet set = runSet;
        long next = set.lastEndWhere(newest.begin, run -> run.firstMillis() <= storedTo);
        // The last run that is too early ends where the time range begins.
        long inTimeFrom = set.lastEndWhere(next, run -> run.lastMillis() < storedFrom);
        long stopAt = wanted.unique() ? inTimeFrom : 0;
        int early = 0;
        while (next > stopAt) {
            if (!visitor.lookOn()) {
                return false;
            }
            // The hashes of moved records include those of stored ones.
            RunSet.Candidates candidates = set.candidates(next, moved);
            next = candidates.next();
            for (int i = candidates.runs().size() - 1; i >= 0; i--) {
                KeyRun run = candidates.runs().get(i);
                boolean inTime = run.end() > inTimeFrom;
                if (run.end() <= stopAt) {
                    return true;
                }
                if (!visitor.lookOn() || (inTime && !visit(positions(run, stored), visitor))) {
                    return false;
                }
                if (!inTime || elsewhere) {
                    long[] positions = positions(run, moved);
                    early += inTime ? 0 : positions.length;
                    if (!visitAll(from(inTime ? 0 : inTimeFrom, moves(positions)), visitor) || early >= MAX_EARLY) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private static long[] from(long position, long[] positions) {
        return Arrays.stream(positions).filter(each -> each >= position).toArray();
    }

    private long[] positions(KeyRun run, KeyMatch match) {
        try (StoreCursor rows = store.cursor(Table.KEYS)) {
            return KeyRows.find(rows, run.end(), match);
        }
    }

    /** Visits each record's later deliveries, and then the record itself. */
    private boolean visit(long[] positions, Visitor visitor) throws IOException {
        // A continued search passes all earlier matches again, so they must not cost a seek each.
        boolean anyMoved = positions.length == 1 || (positions.length > 1 && moves(positions).length > 0);
        for (long position : positions) {
            if ((anyMoved && !visitAll(moves(position), visitor)) || !visitor.visit(position)) {
                return false;
            }
        }
        return true;
    }

    private static boolean visitAll(long[] positions, Visitor visitor) throws IOException {
        for (long position : positions) {
            if (!visitor.visit(position)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long[] moves(long... records) {
        LongStream.Builder found = LongStream.builder();
        try (StoreCursor rows = store.cursor(Table.MOVES)) {
            // The nearest moved record at or before the current one. Moves are rare, so one seek serves many records.
            long moved = Long.MAX_VALUE;
            for (long record : records) {
                if (moved > record) {
                    boolean any = rows.seekBefore(BigEndian.longs(record, Long.MAX_VALUE));
                    moved = any ? BigEndian.getLong(rows.key(), 0) : -1;
                }
                boolean more = moved == record && rows.seek(BigEndian.longs(record));
                for (; more && BigEndian.getLong(rows.key(), 0) == record; more = rows.next()) {
                    found.add(BigEndian.getLong(rows.key(), Long.BYTES));
                }
            }
        }
        return found.build().toArray();
    }

    @Override
    public long movedRecord(long end, long visibleFrom, LongPredicate counts) {
        long first = end;
        try (StoreCursor rows = store.cursor(Table.MOVES)) {
            for (boolean more = rows.first(); more && rows.keyLength() == 2 * Long.BYTES; more = rows.next()) {
                long record = BigEndian.getLong(rows.key(), 0);
                if (record >= first) {
                    break;
                }
                long visible = BigEndian.getLong(rows.key(), Long.BYTES);
                long place = visible < visibleFrom ? first : copies.placeOf(record);
                if (place < first && counts.test(visible)) {
                    first = place;
                }
            }
        }
        return first < end ? first : Long.MAX_VALUE;
    }

    /** Forgets keys of messages below a position, whose bytes are gone. Local to this replica; any thread but apply's. */
    public void dropBefore(long position) {
        ConcurrentSkipListMap<Long, KeyRun> runs = runSet.runs;
        Long gone = runs.floorKey(position);
        if (gone != null) {
            runs.headMap(gone, true).clear();
        }
        copies.dropBefore(position);
        store.update(batch -> {
            if (gone != null) {
                batch.deleteRange(Table.KEYS, KeyRows.key(KeyRows.SORTED, 0), KeyRows.key(KeyRows.SORTED, gone + 1));
                batch.deleteRange(Table.KEYS, KeyRows.key(KeyRows.RUN, 0), KeyRows.key(KeyRows.RUN, gone + 1));
            }
        });
    }
}
