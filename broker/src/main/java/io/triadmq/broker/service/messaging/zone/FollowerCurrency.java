package io.triadmq.broker.service.messaging.zone;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Decides whether a follower is current, from the applied indexes that its leader has named. No clock and no I/O. Not thread-safe. */
final class FollowerCurrency {
    /** Outlasts a few reports and an election, and leaves most of 5 s for the consumer's return to the leader. */
    static final long MAX_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** The leader had applied no entry after {@code index} at the time {@code nanos}. */
    private record Mark(long index, long nanos) {}

    /** Oldest first. */
    private final Deque<Mark> marks = new ArrayDeque<>();

    /** @param askedNanos when the request left, so that a delayed response proves nothing */
    void leaderHadApplied(long index, long askedNanos) {
        marks.add(new Mark(index, askedNanos));
    }

    boolean isCurrent(long appliedIndex, long nowNanos) {
        marks.removeIf(mark -> nowNanos - mark.nanos() > MAX_LAG_NANOS);
        return marks.stream().anyMatch(mark -> mark.index() <= appliedIndex);
    }
}
