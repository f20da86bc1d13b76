package io.triadmq.broker.service.messaging.lane;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;

/**
 * The messages of one queue that name a lane, as far as a scan has read the queue for one parent. Not thread-safe.
 *
 * <p>It forgets a message that its lane has finished and the parent has passed. If either goes back, the scan goes back too.
 */
final class MarkedMessages {
    /** Stands for the parent among the names of lanes. */
    static final String PARENT = "";

    /** The position at which the parent's lanes were switched on. */
    final long since;

    /** The number of the log's last loss. A loss reuses offsets. */
    final long loss;

    private final NavigableMap<Long, String> lanes = new TreeMap<>();

    /** By lane, and for the parent: the offset after the last message that was forgotten. */
    private final Map<String, Long> forgottenBefore = new HashMap<>();

    private long next;
    private long logStart;

    MarkedMessages(long since, long loss, long start) {
        this.since = since;
        this.loss = loss;
        this.next = start;
    }

    /** The first offset that is not scanned. */
    long next() {
        return next;
    }

    /** By offset, the lane that each message names. A live view, for reading only. */
    NavigableMap<Long, String> lanes() {
        return lanes;
    }

    void add(Map<Long, String> found, long scannedTo) {
        lanes.putAll(found);
        next = scannedTo;
    }

    /** Returns whether the log's first position has changed since the last call. */
    boolean noteLogStart(long position) {
        boolean changed = position != logStart;
        logStart = position;
        return changed;
    }

    /** Forgets for good the messages before an offset that match by their offset and lane. */
    void forget(long before, BiPredicate<Long, String> matches) {
        lanes.headMap(before).entrySet().removeIf(message -> matches.test(message.getKey(), message.getValue()));
    }

    /**
     * Follows the progress of the lanes and the parent.
     *
     * @param min the queue's first offset
     * @param positions gives the first unfinished offset of a lane, or of the {@link #PARENT}
     */
    void follow(long min, ToLongFunction<String> positions) {
        Map<String, Long> known = new HashMap<>();
        ToLongFunction<String> position = lane -> known.computeIfAbsent(lane, positions::applyAsLong);
        for (Map.Entry<String, Long> forgotten : forgottenBefore.entrySet()) {
            long now = Math.max(min, position.applyAsLong(forgotten.getKey()));
            next = now < forgotten.getValue() ? Math.min(next, now) : next;
        }
        next = Math.max(next, min);
        forgottenBefore.replaceAll((_, before) -> Math.min(before, next));
        forgottenBefore.values().removeIf(before -> before <= min);
        lanes.tailMap(next).clear();
        lanes.headMap(min).clear();
        lanes.headMap(position.applyAsLong(PARENT)).entrySet().removeIf(message -> {
            long offset = message.getKey();
            boolean finished = offset < position.applyAsLong(message.getValue());
            if (finished) {
                forgottenBefore.merge(message.getValue(), offset + 1, Math::max);
                forgottenBefore.merge(PARENT, offset + 1, Math::max);
            }
            return finished;
        });
    }
}
