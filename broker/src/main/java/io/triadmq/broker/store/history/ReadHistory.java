package io.triadmq.broker.store.history;

import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.time.ExpiryTime;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Says for each range of a queue's offsets how one consumer group got past it. A consumer offset alone cannot tell a consumed message
 * from one that a start, a reset or a filter has left out. Immutable.
 *
 * @param ranges by ascending offset; each ends where the next begins
 * @param restarts oldest first
 * @param expiredReads oldest first
 */
public record ReadHistory(List<Range> ranges, List<Restart> restarts, Rereads rereads, List<ExpiredRead> expiredReads) {
    static final ReadHistory EMPTY = new ReadHistory(List.of(), List.of(), Rereads.NONE, List.of());

    /** Older ranges become unknown. Part of the format. */
    static final int MAX_RANGES = 16;

    /** Beyond this number, the two oldest restarts are merged. Part of the format. */
    static final int MAX_RESTARTS = 8;

    /** Older reads of expired messages are forgotten. Part of the format. */
    static final int MAX_EXPIRED_READS = 32;

    // These stand in a row where a range has its kind.
    private static final int RESTART = 4;
    private static final int REREAD = 5;
    private static final int EXPIRED_READ = 7;

    public enum Kind {
        UNKNOWN(0),
        BEFORE_START(1),
        RESET_PAST(2),
        READ(3),

        /** Passed by a pull consumer's first commit after a seek. It may have read any part of the range. */
        SOUGHT(6);

        /** The number in a row. */
        private final int code;

        Kind(int code) {
            this.code = code;
        }

        private static Kind of(int code) {
            return Stream.of(values())
                    .filter(kind -> kind.code == code)
                    .findFirst()
                    .orElseThrow();
        }
    }

    /**
     * The offsets from {@code from} on.
     *
     * @param filter of a read, as in {@code NoteRead}; else empty
     * @param millis the log time at which the range was recorded
     */
    public record Range(long from, Kind kind, String filter, long millis) {}

    /**
     * The consumer group's first read, or a reset. The consumer group then gets every message from {@code offset} on, whatever it has
     * done with the message before. A range cannot tell that, because it describes only the last time that its offsets were passed.
     *
     * @param formerOffset the consumer offset before a reset; 0 for a first read
     * @param position of the command in the log
     */
    public record Restart(long offset, long formerOffset, long position, long millis) {
        /** The result keeps the older time, so it never hides what has happened between the two. */
        Restart merge(Restart later) {
            return new Restart(
                    Math.min(offset, later.offset), Math.max(formerOffset, later.formerOffset), position, millis);
        }
    }

    /**
     * A read of the offsets from {@code from} to before {@code until}. It has left out each message that was expired at {@code millis}.
     *
     * @param position of the note in the log
     */
    public record ExpiredRead(long from, long until, long millis, long position) {}

    public Range at(long offset) {
        return ranges.stream()
                .filter(range -> range.from() <= offset)
                .reduce((earlier, later) -> later)
                .orElseGet(() -> new Range(0, Kind.UNKNOWN, "", 0));
    }

    /** Whether a recorded read has left the message out as expired. An earlier read may have delivered it; see {@link #rereads}. */
    public boolean hasPassedAsExpired(IndexRow row, ExpiryTime time) {
        long deadline = time.deadlineOf(row);
        return expiredReads.stream()
                .anyMatch(read -> read.from() <= row.queueOffset()
                        && row.queueOffset() < read.until()
                        && deadline <= time.corrected(read.millis(), read.position()));
    }

    /** The lowest offset of a recorded read; empty if there is none. */
    public OptionalLong firstRead() {
        return ranges.stream()
                .filter(range -> range.kind() == Kind.READ)
                .mapToLong(Range::from)
                .findFirst();
    }

    /** Applies a consumer group's first offset. A read that was recorded earlier already shows the start. */
    ReadHistory startedAt(long offset, long millis) {
        return ranges.isEmpty() ? then(0, Kind.BEFORE_START, "", millis).then(offset, Kind.UNKNOWN, "", millis) : this;
    }

    ReadHistory readFrom(long offset, String filter, long millis) {
        return then(offset, Kind.READ, filter, millis);
    }

    /** The members continue at the new offset with their filter. */
    ReadHistory reset(long from, long to, long millis) {
        return moved(from, to, Kind.RESET_PAST, millis);
    }

    ReadHistory sought(long from, long to, long millis) {
        return moved(from, to, Kind.SOUGHT, millis);
    }

    private ReadHistory moved(long from, long to, Kind passed, long millis) {
        Range current = at(Long.MAX_VALUE);
        return then(from, passed, "", millis).then(to, current.kind(), current.filter(), millis);
    }

    ReadHistory restarted(Restart restart) {
        List<Restart> kept = new ArrayList<>(restarts);
        kept.add(restart);
        if (kept.size() > MAX_RESTARTS) {
            Restart oldest = kept.remove(0);
            kept.set(0, oldest.merge(kept.get(0)));
        }
        return new ReadHistory(ranges, List.copyOf(kept), rereads, expiredReads);
    }

    ReadHistory reread(Rereads.Span span) {
        return new ReadHistory(ranges, restarts, rereads.with(span), expiredReads);
    }

    ReadHistory expired(ExpiredRead read) {
        List<ExpiredRead> kept = Stream.concat(
                        expiredReads.stream().skip(expiredReads.size() < MAX_EXPIRED_READS ? 0 : 1), Stream.of(read))
                .toList();
        return new ReadHistory(ranges, restarts, rereads, kept);
    }

    /**
     * Applies a read that follows an earlier one, which may have got as far as the queue's end.
     *
     * @param fromCommit whether the read starts at or before the consumer offset, and so need not continue the earlier one
     */
    ReadHistory followedBy(long offset, String filter, boolean fromCommit, long queueEnd) {
        boolean otherFilter = Stream.concat(
                        Stream.of(at(offset)), ranges.stream().filter(range -> range.from() > offset))
                .anyMatch(range -> range.kind() == Kind.READ && !range.filter().equals(filter));
        return otherFilter || (fromCommit && firstRead().isPresent())
                ? reread(new Rereads.Span(offset, queueEnd, otherFilter))
                : this;
    }

    /** Replaces everything from an offset on. */
    private ReadHistory then(long from, Kind kind, String filter, long millis) {
        List<Range> kept = new ArrayList<>(
                ranges.stream().filter(range -> range.from() < from).toList());
        Range before = at(from - 1);
        if (kind == Kind.RESET_PAST || before.kind() != kind || !before.filter().equals(filter)) {
            kept.add(new Range(from, kind, filter, millis));
        }
        return new ReadHistory(
                List.copyOf(kept.subList(Math.max(0, kept.size() - MAX_RANGES), kept.size())),
                restarts,
                rereads,
                expiredReads);
    }

    byte[] encode() {
        ByteSink row = new ByteSink(64);
        ranges.forEach(range -> row.putVarint(range.from())
                .putByte(range.kind().code)
                .putText(range.filter())
                .putLong(range.millis()));
        restarts.forEach(restart -> row.putVarint(restart.offset())
                .putByte(RESTART)
                .putVarint(restart.formerOffset())
                .putVarint(restart.position())
                .putLong(restart.millis()));
        rereads.spans()
                .forEach(span -> row.putVarint(span.from())
                        .putByte(REREAD)
                        .putVarint(span.until())
                        .putByte(span.otherFilter() ? 1 : 0));
        expiredReads.forEach(read -> row.putVarint(read.from())
                .putByte(EXPIRED_READ)
                .putVarint(read.until())
                .putVarint(read.position())
                .putLong(read.millis()));
        return row.toArray();
    }

    static ReadHistory decode(byte[] row) {
        List<Range> ranges = new ArrayList<>();
        List<Restart> restarts = new ArrayList<>();
        List<Rereads.Span> spans = new ArrayList<>();
        List<ExpiredRead> expired = new ArrayList<>();
        ByteCursor cursor = new ByteCursor().over(row);
        while (cursor.remaining() > 0) {
            long offset = cursor.getVarint();
            int kind = cursor.getByte();
            if (kind == RESTART) {
                restarts.add(new Restart(offset, cursor.getVarint(), cursor.getVarint(), cursor.getLong()));
            } else if (kind == EXPIRED_READ) {
                long until = cursor.getVarint();
                long position = cursor.getVarint();
                expired.add(new ExpiredRead(offset, until, cursor.getLong(), position));
            } else if (kind == REREAD) {
                spans.add(new Rereads.Span(offset, cursor.getVarint(), cursor.getByte() == 1));
            } else {
                ranges.add(new Range(offset, Kind.of(kind), cursor.getText(), cursor.getLong()));
            }
        }
        return new ReadHistory(
                List.copyOf(ranges), List.copyOf(restarts), new Rereads(List.copyOf(spans)), List.copyOf(expired));
    }
}
