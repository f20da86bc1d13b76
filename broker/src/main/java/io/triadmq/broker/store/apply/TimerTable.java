package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.index.RecordCopies;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.names.TimerNames;
import io.triadmq.broker.store.state.RetryTimers;
import io.triadmq.broker.store.state.Timers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores timers (pending delayed messages and retries) in RocksDB, indexed by due time and by the log position of their
 * records.
 *
 * <p>A round is a run of log entries that are applied in one RocksDB write batch.
 *
 * <pre>
 * TIMERS         due 8, id 8       -> topic varint, queue varint, record position varint, size varint, tag hash 4,
 *                                     previous + 1 varint, failed deliveries varint [, origin varint],
 *                                     [0xff, time to live varint], [name (the rest; UTF-8 never has 0xff)]
 * TIMER_RECORDS  position 8, id 8  -> due 8; not of recalled messages
 * </pre>
 *
 * <p>The apply thread writes, and uses {@link #find}, which sees the current round. Any thread may call the methods of
 * {@link Timers}, which see only written rounds.
 */
final class TimerTable implements Timers {
    private static final byte EXPIRES = (byte) 0xff;

    private final StateStore store;
    private final TimerNames names;

    /** What the round's batch changes, by id; null: deleted. */
    private final Map<Long, @Nullable Timer> inRound = new HashMap<>();

    private final ScanFloor dues = new ScanFloor();
    private final ScanFloor positions = new ScanFloor();
    private final ByteSink value = new ByteSink(64);
    private final RetryTimerCounter retries = new RetryTimerCounter(this::forEachFrom);

    TimerTable(StateStore store) {
        this.store = store;
        this.names = new TimerNames(store);
    }

    void load() {
        inRound.clear();
        names.endRound();
        dues.reset();
        positions.reset();
        retries.reset();
    }

    void add(Timer timer, StoreBatch batch) {
        value.clear();
        value.putVarint(timer.queue().topicId())
                .putVarint(timer.queue().number())
                .putVarint(timer.position())
                .putVarint(timer.size())
                .putInt(timer.tagHash())
                .putVarint(timer.previous() + 1);
        Retry retry = timer.retry();
        if (retry == null) {
            value.putVarint(0);
        } else {
            value.putVarint(retry.reconsumeTimes()).putVarint(retry.origin());
        }
        if (timer.timeToLive() != 0) {
            value.putByte(EXPIRES).putVarint(timer.timeToLive());
        }
        String name = timer.name();
        if (name != null) {
            value.putBytes(name.getBytes(StandardCharsets.UTF_8));
            names.put(timer.queue().topicId(), name, new TimerNames.TimerKey(timer.due(), timer.id()), batch);
        }
        byte[] key = BigEndian.longs(timer.due(), timer.id());
        batch.put(Table.TIMERS, key, key.length, value.array(), value.length());
        if (!timer.isRecalled()) {
            byte[] place = BigEndian.longs(timer.position(), timer.id());
            batch.put(Table.TIMER_RECORDS, place, BigEndian.longs(timer.due()));
        }
        inRound.put(timer.id(), timer);
        retries.changed(timer, /* added= */ true);
    }

    void remove(Timer timer, StoreBatch batch) {
        batch.delete(Table.TIMERS, BigEndian.longs(timer.due(), timer.id()));
        batch.delete(Table.TIMER_RECORDS, BigEndian.longs(timer.position(), timer.id()));
        inRound.put(timer.id(), null);
        retries.changed(timer, /* added= */ false);
        String name = timer.name();
        if (name != null) {
            names.remove(timer.queue().topicId(), name, batch);
        }
    }

    /**
     * Removes the pending message of a name, and puts another one in its place unless the change is a cancel.
     *
     * @param timer has the change's name
     */
    void change(NameChange change, Timer timer, StoreBatch batch) {
        TimerNames.TimerKey key = names.find(timer.queue().topicId(), change.name());
        Timer pending = key == null ? null : find(key.due(), key.id());
        if (pending != null) {
            remove(pending, batch);
        }
        if (!change.cancels()) {
            add(timer, batch);
        }
    }

    /** Forgets the names of a purged topic. Its timers end one by one, when they are due or retention meets them. */
    void forgetNames(int topicId, StoreBatch batch) {
        names.removeTopic(topicId, batch);
    }

    /** Returns all timers, including this round's changes. Reads the whole table. */
    List<Timer> all() {
        Map<Long, @Nullable Timer> all = new TreeMap<>();
        beyond(0, Timer.NONE, /* ascending= */ true, Integer.MAX_VALUE).forEach(timer -> all.put(timer.id(), timer));
        all.putAll(inRound);
        return all.values().stream().flatMap(Stream::ofNullable).toList();
    }

    /** Finds a timer, including this round's changes. */
    @Nullable
    Timer find(long due, long id) {
        if (inRound.containsKey(id)) {
            Timer changed = inRound.get(id);
            return changed == null || changed.due() != due ? null : changed;
        }
        return get(due, id);
    }

    /** The round is written. */
    void publish() {
        if (inRound.isEmpty()) {
            return;
        }
        long due = Long.MAX_VALUE;
        long position = Long.MAX_VALUE;
        for (Timer timer : inRound.values()) {
            if (timer != null) {
                due = Math.min(due, timer.due());
                position = Math.min(position, timer.position());
            }
        }
        dues.added(due);
        positions.added(position);
        retries.roundWritten();
        inRound.clear();
        names.endRound();
    }

    /**
     * Follows an idempotent producer's chain of timers backwards. Sees only written rounds. Any thread.
     *
     * @return the id reached, or -1 if a timer of the chain is gone
     */
    long stepBack(long fromId, long steps) {
        Timer timer = unmoved(fromId);
        for (long step = 0; step < steps && timer != null; step++) {
            timer = unmoved(timer.previous());
        }
        return timer == null ? Timer.NONE : timer.id();
    }

    /** Returns the timer with this id, or null if it is gone or its record was copied. */
    private @Nullable Timer unmoved(long id) {
        byte[] due = store.get(Table.TIMER_RECORDS, BigEndian.longs(id, id));
        return due == null ? null : get(BigEndian.getLong(due, 0), id);
    }

    @Override
    public RetryTimers retries() {
        return retries;
    }

    @Override
    public int count(int max) {
        int count = 0;
        try (StoreCursor rows = store.cursor(Table.TIMERS)) {
            for (boolean more = rows.seek(BigEndian.longs(dues.get())); more && count < max; more = rows.next()) {
                count++;
            }
        }
        return count;
    }

    @Override
    public @Nullable Timer named(int topicId, String name) {
        TimerNames.TimerKey key = names.get(topicId, name);
        while (key != null) {
            Timer timer = get(key.due(), key.id());
            TimerNames.TimerKey now = timer == null ? names.get(topicId, name) : key;
            if (key.equals(now)) {
                return timer;
            }
            key = now; // apply has replaced the timer between the two reads
        }
        return null;
    }

    @Override
    public @Nullable String findName(int topicId, Predicate<String> wanted) {
        return names.first(topicId, wanted);
    }

    @Override
    public int countNamed(int max) {
        return names.count(max);
    }

    @Override
    public List<Timer> due(long byMillis, int max, Predicate<Timer> skipped) {
        if (dues.get() > byMillis) {
            return List.of(); // the leader asks 50 times a second
        }
        List<Timer> found = new ArrayList<>();
        try (ScanFloor.Walk walk = dues.walk();
                StoreCursor rows = store.cursor(Table.TIMERS)) {
            boolean more = rows.seek(BigEndian.longs(walk.from(), walk.fromSecond()));
            if (more) {
                walk.found(BigEndian.getLong(rows.key(), 0), BigEndian.getLong(rows.key(), Long.BYTES));
            } else {
                walk.found(Long.MAX_VALUE);
            }
            for (; more; more = rows.next()) {
                long due = BigEndian.getLong(rows.key(), 0);
                if (due > byMillis || found.size() >= max) {
                    break;
                }
                Timer timer = read(due, BigEndian.getLong(rows.key(), Long.BYTES), rows.value(), rows.valueLength());
                if (!skipped.test(timer)) {
                    found.add(timer);
                }
            }
        }
        return found;
    }

    @Override
    public @Nullable Timer get(long due, long id) {
        byte[] bytes = store.get(Table.TIMERS, BigEndian.longs(due, id));
        return bytes == null ? null : read(due, id, bytes, bytes.length);
    }

    @Override
    public List<Timer> beyond(long due, long id, boolean ascending, int max) {
        List<Timer> found = new ArrayList<>();
        try (StoreCursor rows = store.cursor(Table.TIMERS)) {
            boolean more =
                    ascending ? rows.seek(BigEndian.longs(due, id + 1)) : rows.seekBefore(BigEndian.longs(due, id - 1));
            while (more && found.size() < max) {
                Timer timer = read(rows);
                found.add(timer);
                more = ascending ? rows.next() : rows.seekBefore(BigEndian.longs(timer.due(), timer.id() - 1));
            }
        }
        return found;
    }

    @Override
    public @Nullable Timer forEachFrom(long due, long id, Predicate<Timer> visitor) {
        long floor = dues.get();
        byte[] start = due < floor ? BigEndian.longs(floor) : BigEndian.longs(due, id);
        try (StoreCursor rows = store.cursor(Table.TIMERS)) {
            for (boolean more = rows.seek(start); more; more = rows.next()) {
                Timer timer = read(rows);
                if (!visitor.test(timer)) {
                    return timer;
                }
            }
        }
        return null;
    }

    private static Timer read(StoreCursor row) {
        return read(
                BigEndian.getLong(row.key(), 0),
                BigEndian.getLong(row.key(), Long.BYTES),
                row.value(),
                row.valueLength());
    }

    private static Timer read(long due, long id, byte[] bytes, int length) {
        ByteCursor cursor = new ByteCursor().over(bytes, 0, length);
        QueueId queue = new QueueId(cursor.getCount(), cursor.getCount());
        long position = cursor.getVarint();
        int size = cursor.getCount();
        int tagHash = cursor.getInt();
        long previous = cursor.getVarint() - 1;
        int times = (int) cursor.getVarint();
        Retry retry = times == 0 ? null : new Retry(times, cursor.getVarint());
        long timeToLive = 0;
        if (cursor.remaining() > 0 && bytes[cursor.position()] == EXPIRES) {
            cursor.getByte();
            timeToLive = cursor.getVarint();
        }
        String name = cursor.remaining() == 0
                ? null
                : new String(cursor.getBytes(cursor.remaining()), StandardCharsets.UTF_8);
        return new Timer(due, id, queue, position, size, tagHash, retry, previous, name, timeToLive);
    }

    @Override
    public @Nullable Timer ofRecordAt(long position) {
        RecordCopies.Replacement newer = new RecordCopies(store).replacementOf(position);
        return firstAt(
                newer == null || newer.leasedFrom() != null ? position : newer.position(),
                timer -> timer.retry() == null);
    }

    @Override
    public @Nullable Timer scheduled(long position, int topicId) {
        return firstAt(position, timer -> timer.queue().topicId() == topicId);
    }

    private @Nullable Timer firstAt(long position, Predicate<Timer> wanted) {
        return withRecordAt(position).stream().filter(wanted).findFirst().orElse(null);
    }

    @Override
    public List<Timer> withRecordAt(long position) {
        List<Timer> found = new ArrayList<>();
        try (StoreCursor rows = store.cursor(Table.TIMER_RECORDS)) {
            boolean more = rows.seek(BigEndian.longs(position));
            for (; more && BigEndian.getLong(rows.key(), 0) == position; more = rows.next()) {
                Timer timer = get(BigEndian.getLong(rows.value(), 0), BigEndian.getLong(rows.key(), Long.BYTES));
                if (timer != null) {
                    found.add(timer);
                }
            }
        }
        return found;
    }

    @Override
    public void forEachBelow(long position, Predicate<Timer> visitor) {
        try (ScanFloor.Walk walk = positions.walk();
                StoreCursor rows = store.cursor(Table.TIMER_RECORDS)) {
            long first = position;
            boolean more = rows.seek(BigEndian.longs(walk.from()));
            for (; more; more = rows.next()) {
                long at = BigEndian.getLong(rows.key(), 0);
                if (at >= position) {
                    break;
                }
                first = Math.min(first, at);
                Timer timer = get(BigEndian.getLong(rows.value(), 0), BigEndian.getLong(rows.key(), Long.BYTES));
                if (timer != null && !visitor.test(timer)) { // null: it was delivered a moment ago
                    break;
                }
            }
            walk.found(first);
        }
    }

    @Override
    public long oldestPosition() {
        try (ScanFloor.Walk walk = positions.walk();
                StoreCursor rows = store.cursor(Table.TIMER_RECORDS)) {
            if (!rows.seek(BigEndian.longs(walk.from()))) {
                return Long.MAX_VALUE;
            }
            long position = BigEndian.getLong(rows.key(), 0);
            walk.found(position);
            return position;
        }
    }
}
