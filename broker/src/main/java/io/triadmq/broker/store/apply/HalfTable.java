package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.kv.StateStore;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.kv.StoreCursor;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.CommitOrder;
import io.triadmq.broker.store.state.HalfMessages;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores half messages and their resolutions in RocksDB. The newest unresolved messages are cached, because most are
 * resolved within milliseconds.
 *
 * <p>A resolution is a commit or a rollback. A parked message has run out of transaction checks. A waiting send is a
 * plain message that is held behind a transaction with its key. A round is a group of log entries whose changes are
 * written in one batch.
 *
 * <pre>
 * HALVES    position 8 -> topic 4, queue 4, previous + 1 varint, size varint, tag hash 4, store time varint,
 *                         checks varint, next check varint, 1 flags, [order key 8], [due varint],
 *                         [name length varint, name], [0xff, time to live varint],
 *                         producer group (the rest; empty for a waiting send; UTF-8 never has 0xff)
 *           0xff, position 8 -> the same, of a parked message
 *           flags: bit 0 begun, bit 1 checked until resolved (the order key follows), bits 2 and 3 the state,
 *                  bit 4 delayed (the due time follows), bit 5 the delay is relative,
 *                  bit 6 named (the name follows), bit 7 it cancels the name
 * RESOLVED  position 8 -> 1 committed, queue offset + 1 varint, resolved at varint, previous + 1 varint
 * </pre>
 *
 * <p>Check and resolution times in the rows and from {@link #find} are {@link GaplessLogTime}. The methods of {@link
 * HalfMessages} convert them to log time.
 *
 * <p>The apply thread writes, and uses {@link #find} and {@link #resolution}, which see the current round. Any thread
 * may call the methods of {@link HalfMessages}, which see only written rounds.
 */
final class HalfTable implements HalfMessages {
    /** Some 200 bytes each. */
    private static final int MAX_CACHED = 50_000;

    private static final byte EXPIRES = (byte) 0xff;

    private static final int BEGUN = 1;
    private static final int UNTIL_RESOLVED = 2;
    private static final int STATE_SHIFT = 2;
    private static final int STATE_MASK = 3;
    private static final int DELAYED = 16;
    private static final int RELATIVE = 32;
    private static final int NAMED = 64;
    private static final int CANCELS = 128;
    private static final List<HalfMessage.State> STATES = List.of(HalfMessage.State.values());

    private final CommitOrder order;

    /** The number of undecided messages of each producer group that has any. */
    private final Map<String, Integer> undecided = new ConcurrentHashMap<>();

    /** Of the rows that are not parked. */
    private final ScanFloor floor = new ScanFloor();

    /** The lowest position that the round has reopened. */
    private long reopened = Long.MAX_VALUE;

    private final StateStore store;
    private final GaplessLogTime gaplessTime;

    /** The cache of unresolved half messages, oldest first. */
    private final LinkedHashMap<Long, HalfMessage> cached = new LinkedHashMap<>();

    /** New in this round and not in its batch yet. A message that the round also resolves never gets a row. */
    private final Map<Long, HalfMessage> unwritten = new LinkedHashMap<>();

    /** What the round's batch deletes and RocksDB still shows. */
    private final Set<Long> removed = new HashSet<>();

    /** What the round's batch adds and RocksDB does not show yet. */
    private final Map<Long, Resolution> resolvedInRound = new HashMap<>();

    /** The round's batch deletes the resolutions below this position, except those in {@link #resolvedInRound}. */
    private long forgottenBefore;

    private final ByteSink value = new ByteSink(128);
    private final byte[] key = new byte[Long.BYTES];

    /**
     * A lower bound of the positions of unresolved and parked messages. Any thread may use a stale value, because new
     * positions only grow.
     */
    private volatile long oldestKnown;

    /**
     * The lowest position that the round has turned into a timer. Other threads miss the row as soon as the round is written, but
     * find the timer only after {@link TimerTable#publish}. This keeps the record pinned in between.
     */
    private volatile long becomingTimer = Long.MAX_VALUE;

    /**
     * The outcome of a half message.
     *
     * @param queueOffset where the message is visible; -1 if in no queue
     * @param resolvedAt in {@link GaplessLogTime}
     * @param previous see {@link HalfMessage}
     */
    record Resolution(boolean committed, long queueOffset, long resolvedAt, long previous) {}

    HalfTable(StateStore store, GaplessLogTime gaplessTime, Catalog catalog) {
        this.order = new CommitOrder(catalog);
        this.store = store;
        this.gaplessTime = gaplessTime;
    }

    void load() {
        cached.clear();
        unwritten.clear();
        removed.clear();
        resolvedInRound.clear();
        forgottenBefore = 0;
        oldestKnown = 0;
        becomingTimer = Long.MAX_VALUE;
        floor.reset();
        order.clear();
        undecided.clear();
        scan(false, 0, Integer.MAX_VALUE, rows -> {
            HalfMessage half = read(rows);
            order.put(half);
            countIfUndecided(half, 1);
        });
    }

    private void countIfUndecided(@Nullable HalfMessage half, int change) {
        if (half != null && half.isUndecided()) {
            undecided.merge(half.producerGroup(), change, (count, added) -> count + added == 0 ? null : count + added);
        }
    }

    private static byte[] keyOf(boolean parked, long position) {
        if (!parked) {
            return BigEndian.longs(position);
        }
        byte[] bytes = new byte[1 + Long.BYTES];
        bytes[0] = (byte) 0xff;
        BigEndian.putLong(bytes, 1, position);
        return bytes;
    }

    private static byte[] keyOf(HalfMessage half) {
        return keyOf(half.state() == HalfMessage.State.PARKED, half.position());
    }

    /** Parks or reopens a message, which may change its row's key. */
    void move(HalfMessage before, HalfMessage after, StoreBatch batch) {
        batch.delete(Table.HALVES, keyOf(before));
        update(after, batch);
        if (after.isOpen()) {
            reopened = Math.min(reopened, after.position());
        }
    }

    void addNew(HalfMessage half) {
        remember(half);
        unwritten.put(half.position(), half);
    }

    void update(HalfMessage half, StoreBatch batch) {
        countIfUndecided(half, 1);
        countIfUndecided(find(half.position()), -1);
        remember(half);
        unwritten.remove(half.position());
        write(half, batch);
    }

    /** Moves the due times of the relative delays from a position on. */
    void shift(long fromPosition, long millis, StoreBatch batch) {
        shift(fromPosition, HalfMessage::relative, millis, batch);
    }

    /** Moves the due times of the chosen delayed messages from a position on. */
    void shift(long fromPosition, Predicate<HalfMessage> chosen, long millis, StoreBatch batch) {
        Set<Long> positions = new TreeSet<>(cached.keySet());
        Consumer<StoreCursor> collect = rows -> {
            if (chosen.test(read(rows))) {
                positions.add(positionOf(rows));
            }
        };
        scan(/* parked= */ false, fromPosition, Integer.MAX_VALUE, collect);
        scan(/* parked= */ true, fromPosition, Integer.MAX_VALUE, collect);
        for (long position : positions) {
            HalfMessage half = position < fromPosition ? null : find(position);
            if (half != null && chosen.test(half)) {
                update(half.withDue(Math.max(1, half.due() + millis)), batch);
            }
        }
    }

    private void remember(HalfMessage half) {
        cached.put(half.position(), half);
        if (half.untilResolved()) {
            order.put(half);
        }
    }

    private void write(HalfMessage half, StoreBatch batch) {
        NameChange named = half.named();
        value.clear();
        value.putInt(half.queue().topicId())
                .putInt(half.queue().number())
                .putVarint(half.previous() + 1)
                .putVarint(half.size())
                .putInt(half.tagHash())
                .putVarint(half.storeTime())
                .putVarint(half.checks())
                .putVarint(half.nextCheck())
                .putByte((half.begun() ? BEGUN : 0)
                        | (half.untilResolved() ? UNTIL_RESOLVED : 0)
                        | (half.isDelayed() ? DELAYED : 0)
                        | (half.relative() ? RELATIVE : 0)
                        | (named == null ? 0 : NAMED | (named.cancels() ? CANCELS : 0))
                        | STATES.indexOf(half.state()) << STATE_SHIFT);
        if (half.untilResolved()) {
            value.putLong(half.orderKey());
        }
        if (half.isDelayed()) {
            value.putVarint(half.due());
        }
        if (named != null) {
            byte[] name = named.name().getBytes(StandardCharsets.UTF_8);
            value.putVarint(name.length).putBytes(name);
        }
        if (half.timeToLive() != 0) {
            value.putByte(EXPIRES).putVarint(half.timeToLive());
        }
        value.putBytes(half.producerGroup().getBytes(StandardCharsets.UTF_8));
        byte[] rowKey = keyOf(half);
        batch.put(Table.HALVES, rowKey, rowKey.length, value.array(), value.length());
    }

    /** Returns the unresolved or parked message at a position, including this round's changes. */
    @Nullable
    HalfMessage find(long position) {
        HalfMessage half = cached.get(position);
        return half != null || removed.contains(position) ? half : stored(position);
    }

    /** Converts log time to the {@link GaplessLogTime} in which checks are scheduled. */
    long led(long logTime) {
        return gaplessTime.at(logTime);
    }

    /** Replaces a half message's row with its resolution. */
    void resolve(HalfMessage half, boolean committed, long queueOffset, long logTime, StoreBatch batch) {
        BigEndian.putLong(key, 0, half.position());
        if (unwritten.remove(half.position()) == null) {
            batch.delete(Table.HALVES, keyOf(half));
        }
        if (committed && half.isDelayed()) {
            becomingTimer = Math.min(becomingTimer, half.position());
        }
        order.remove(half);
        countIfUndecided(half, -1);
        cached.remove(half.position());
        removed.add(half.position());
        value.clear();
        value.putByte(committed ? 1 : 0)
                .putVarint(queueOffset + 1)
                .putVarint(led(logTime))
                .putVarint(half.previous() + 1);
        batch.put(Table.RESOLVED, key, key.length, value.array(), value.length());
        resolvedInRound.put(half.position(), new Resolution(committed, queueOffset, led(logTime), half.previous()));
    }

    /**
     * Returns a half message's resolution, including this round's changes. Null if there is none, or it was forgotten.
     */
    @Nullable
    Resolution resolution(long position) {
        Resolution known = resolvedInRound.get(position);
        return known != null || position < forgottenBefore ? known : storedResolution(position);
    }

    private @Nullable Resolution storedResolution(long position) {
        byte[] bytes = store.get(Table.RESOLVED, BigEndian.longs(position));
        return bytes == null ? null : readResolution(bytes, bytes.length);
    }

    private static Resolution readResolution(byte[] bytes, int length) {
        ByteCursor cursor = new ByteCursor().over(bytes, 0, length);
        return new Resolution(
                cursor.getByte() == 1, cursor.getVarint() - 1, cursor.getVarint(), cursor.getVarint() - 1);
    }

    /** Deletes the resolutions of the half messages below a position. */
    void forgetBefore(long position, StoreBatch batch) {
        batch.deleteRange(Table.RESOLVED, BigEndian.longs(0), BigEndian.longs(position));
        resolvedInRound.keySet().removeIf(each -> each < position);
        forgottenBefore = Math.max(forgottenBefore, position);
    }

    /**
     * Follows an idempotent producer's chain of half messages backwards. Sees only written rounds. Any thread.
     *
     * @return the position reached, or -1 if the chain is no longer known
     */
    long stepBack(long fromPosition, long steps) {
        long position = fromPosition;
        for (long step = 0; step < steps && position >= 0; step++) {
            Resolution resolution = storedResolution(position);
            HalfMessage half = resolution == null ? stored(position) : null;
            if (resolution == null && half == null) {
                resolution = storedResolution(position); // apply may have resolved it between the two reads
            }
            position = half != null ? half.previous() : resolution != null ? resolution.previous() : HalfMessage.NONE;
        }
        return position;
    }

    /** The round's batch is about to be written. */
    void endRound(StoreBatch batch) {
        unwritten.values().forEach(half -> write(half, batch));
        unwritten.clear();
        removed.clear();
        resolvedInRound.clear();
        forgottenBefore = 0;
        Iterator<HalfMessage> eldest = cached.values().iterator();
        while (cached.size() > MAX_CACHED) {
            eldest.next();
            eldest.remove();
        }
    }

    /** The round's batch is written, and its timers are published. */
    void publish() {
        if (becomingTimer != Long.MAX_VALUE) {
            becomingTimer = Long.MAX_VALUE;
        }
        if (reopened != Long.MAX_VALUE) {
            floor.added(reopened);
            reopened = Long.MAX_VALUE;
        }
        order.publish();
    }

    @Override
    public CommitOrder order() {
        return order;
    }

    @Override
    public List<HalfMessage> unresolved(long fromPosition, int max) {
        List<HalfMessage> found = new ArrayList<>();
        try (ScanFloor.Walk walk = floor.walk()) {
            scan(
                    /* parked= */ false,
                    Math.max(fromPosition, walk.from()),
                    max,
                    rows -> found.add(inLogTime(read(rows))));
            if (fromPosition <= walk.from() && !found.isEmpty()) {
                walk.found(found.get(0).position());
            }
        }
        return found;
    }

    @Override
    public List<HalfMessage> parked(long fromPosition, int max) {
        List<HalfMessage> found = new ArrayList<>();
        scan(/* parked= */ true, fromPosition, max, rows -> found.add(inLogTime(read(rows))));
        return found;
    }

    @Override
    public int count(int max) {
        return scan(/* parked= */ false, floor.get(), max, rows -> {});
    }

    @Override
    public int countParked(int max) {
        return scan(/* parked= */ true, oldestKnown, max, rows -> {});
    }

    @Override
    public int countUndecided(String producerGroup) {
        return undecided.getOrDefault(producerGroup, 0);
    }

    /** Visits the parked rows or the others, and returns their number. */
    private int scan(boolean parked, long from, int max, Consumer<StoreCursor> visitor) {
        byte[] start = keyOf(parked, from);
        int count = 0;
        try (StoreCursor rows = store.cursor(Table.HALVES)) {
            for (boolean more = max > 0 && rows.seek(start);
                    more && rows.keyLength() == start.length;
                    more = ++count < max && rows.next()) {
                visitor.accept(rows);
            }
        }
        return count;
    }

    @Override
    public @Nullable HalfMessage unresolvedAt(long position) {
        HalfMessage half = stored(/* parked= */ false, position);
        return half == null ? null : inLogTime(half);
    }

    @Override
    public @Nullable HalfMessage at(long position) {
        HalfMessage half = stored(position);
        return half == null ? null : inLogTime(half);
    }

    @Override
    public boolean isResolved(long position) {
        return storedResolution(position) != null;
    }

    @Override
    public boolean isRolledBack(long position) {
        Resolution known = storedResolution(position);
        return known != null && !known.committed();
    }

    @Override
    public long queueOffsetOf(long position) {
        Resolution known = storedResolution(position);
        return known == null ? -1 : known.queueOffset();
    }

    private HalfMessage inLogTime(HalfMessage half) {
        return half.withNextCheck(gaplessTime.toLogTime(half.nextCheck()));
    }

    private @Nullable HalfMessage stored(long position) {
        HalfMessage half = stored(/* parked= */ false, position);
        return half != null ? half : stored(/* parked= */ true, position);
    }

    private @Nullable HalfMessage stored(boolean parked, long position) {
        byte[] bytes = store.get(Table.HALVES, keyOf(parked, position));
        return bytes == null ? null : read(position, bytes, bytes.length);
    }

    private static long positionOf(StoreCursor rows) {
        return BigEndian.getLong(rows.key(), rows.keyLength() - Long.BYTES);
    }

    private static HalfMessage read(StoreCursor rows) {
        return read(positionOf(rows), rows.value(), rows.valueLength());
    }

    private static HalfMessage read(long position, byte[] bytes, int length) {
        ByteCursor cursor = new ByteCursor().over(bytes, 0, length);
        QueueId queue = new QueueId(cursor.getInt(), cursor.getInt());
        long previous = cursor.getVarint() - 1;
        int size = cursor.getCount();
        int tagHash = cursor.getInt();
        long storeTime = cursor.getVarint();
        int checks = cursor.getCount();
        long nextCheck = cursor.getVarint();
        int flags = cursor.getByte();
        boolean untilResolved = (flags & UNTIL_RESOLVED) != 0;
        long orderKey = untilResolved ? cursor.getLong() : HalfMessage.UNORDERED;
        long due = (flags & DELAYED) != 0 ? cursor.getVarint() : HalfMessage.NOT_DELAYED;
        NameChange named = (flags & NAMED) == 0
                ? null
                : new NameChange(
                        new String(cursor.getBytes(cursor.getCount()), StandardCharsets.UTF_8), (flags & CANCELS) != 0);
        long timeToLive = 0;
        if (cursor.remaining() > 0 && bytes[cursor.position()] == EXPIRES) {
            cursor.getByte();
            timeToLive = cursor.getVarint();
        }
        String group = new String(cursor.getBytes(cursor.remaining()), StandardCharsets.UTF_8);
        return new HalfMessage(
                position,
                queue,
                size,
                tagHash,
                storeTime,
                checks,
                nextCheck,
                (flags & BEGUN) != 0,
                group,
                previous,
                STATES.get((flags >> STATE_SHIFT) & STATE_MASK),
                untilResolved,
                orderKey,
                due,
                (flags & RELATIVE) != 0,
                named,
                timeToLive);
    }

    @Override
    public long oldestPosition(LongUnaryOperator placeOf) {
        long from = oldestKnown;
        long first = Long.MAX_VALUE;
        long place = Long.MAX_VALUE;
        // One cursor is one snapshot, so a message that is parked or reopened meanwhile is not missed.
        try (StoreCursor rows = store.cursor(Table.HALVES)) {
            for (byte[] start : List.of(keyOf(/* parked= */ false, from), keyOf(/* parked= */ true, from))) {
                boolean more = rows.seek(start);
                while (more && rows.keyLength() == start.length) {
                    long position = positionOf(rows);
                    first = Math.min(first, position);
                    place = Math.min(place, placeOf.applyAsLong(position));
                    more = place > position && rows.next();
                }
            }
        }
        if (first != Long.MAX_VALUE) {
            // Skips the many deleted rows in front next time. A copy of the state that is installed may begin lower.
            oldestKnown = first;
        }
        return Math.min(place, becomingTimer);
    }

    @Override
    public long forgettableBefore(long logTimeMillis, int max) {
        long resolvedBefore = led(logTimeMillis);
        long before = 0;
        int seen = 0;
        try (StoreCursor rows = store.cursor(Table.RESOLVED)) {
            for (boolean more = rows.first(); more && seen < max; more = rows.next()) {
                if (readResolution(rows.value(), rows.valueLength()).resolvedAt() >= resolvedBefore) {
                    break;
                }
                before = BigEndian.getLong(rows.key(), 0) + 1;
                seen++;
            }
        }
        return before;
    }
}
