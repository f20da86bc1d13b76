package io.triadmq.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Where a consumer group starts in a queue for which it has no committed offset. Immutable.
 *
 * <p>A broadcasting consumer starts by default with the first message that is sent after its start.
 *
 * <p>In two cases a consumer group starts before the end, so that it misses no message. If the servers do not answer
 * within 3 s, it also gets the messages of the last minute. If the broker group has lost data that may have held its
 * offsets, it gets all messages since the loss.
 *
 * <p>Running {@code triad group create} again for a consumer group moves no offset.
 */
public final class StartPosition {
    /** The kinds of positions. */
    public enum Kind {
        FIRST,
        LAST,
        TIME
    }

    private static final StartPosition FIRST = new StartPosition(Kind.FIRST, null);
    private static final StartPosition LAST = new StartPosition(Kind.LAST, null);

    private final Kind kind;
    private final @Nullable Instant time;

    private StartPosition(Kind kind, @Nullable Instant time) {
        this.kind = kind;
        this.time = time;
    }

    /** Starts with the oldest stored message. */
    public static StartPosition first() {
        return FIRST;
    }

    /** Starts with the next message that arrives. */
    public static StartPosition last() {
        return LAST;
    }

    /** Starts with the first message stored at or after this time, exact to the millisecond. */
    public static StartPosition at(Instant time) {
        return new StartPosition(Kind.TIME, time);
    }

    /** Returns whether this position is the first message, the end of the queue, or a time. */
    public Kind kind() {
        return kind;
    }

    /** Milliseconds since 1970; 0 unless {@link Kind#TIME}. */
    public long timeMillis() {
        return time == null ? 0 : time.toEpochMilli();
    }

    @Override
    public String toString() {
        return time == null ? kind.name() : kind + " " + time;
    }
}
