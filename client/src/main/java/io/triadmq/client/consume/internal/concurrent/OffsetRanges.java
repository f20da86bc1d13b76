package io.triadmq.client.consume.internal.concurrent;

import io.triadmq.protocol.body.FinishedOffsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of finished offsets of one queue, stored as ranges. Not thread-safe. */
final class OffsetRanges {
    /**
     * Limits the unfinished offsets that {@link #progressFrom} lists, which a selective filter makes numerous. An orderly next
     * owner keeps each of them in memory.
     */
    static final int MAX_UNFINISHED = 100_000;

    /** The exclusive end of each range, by its first offset. Ranges neither overlap nor touch. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    /** Adds the finished offsets that follow the consumer offset. */
    void addAll(FinishedOffsets progress) {
        long[] next = {progress.offset()};
        progress.forEachUnfinished(unfinished -> {
            add(next[0], unfinished);
            next[0] = unfinished + 1;
        });
        add(next[0], progress.end());
    }

    void add(long offset) {
        add(offset, offset + 1);
    }

    private void add(long from, long to) {
        if (from >= to) {
            return;
        }
        Map.Entry<Long, Long> before = ranges.floorEntry(from);
        long first = before != null && before.getValue() >= from ? before.getKey() : from;
        NavigableMap<Long, Long> merged = ranges.subMap(first, true, to, true);
        long end = merged.isEmpty() ? to : Math.max(to, merged.lastEntry().getValue());
        merged.clear();
        ranges.put(first, end);
    }

    boolean contains(long offset) {
        Map.Entry<Long, Long> range = ranges.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Removes the ranges that end at or before this offset. */
    void removeBefore(long offset) {
        while (!ranges.isEmpty() && ranges.firstEntry().getValue() <= offset) {
            ranges.pollFirstEntry();
        }
    }

    void clear() {
        ranges.clear();
    }

    OffsetRanges copy() {
        OffsetRanges copy = new OffsetRanges();
        copy.ranges.putAll(ranges);
        return copy;
    }

    /**
     * Returns the progress of a consumer that has finished these offsets, and all before {@code consumerOffset}. Ranges that do not
     * fit count as unfinished.
     */
    FinishedOffsets progressFrom(long consumerOffset) {
        List<Long> unfinished = new ArrayList<>();
        long end = consumerOffset;
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            if (unfinished.size() + (range.getKey() - end) > MAX_UNFINISHED) {
                break;
            }
            for (long offset = end; offset < range.getKey(); offset++) {
                unfinished.add(offset);
            }
            end = Math.max(end, range.getValue());
        }
        return FinishedOffsets.of(unfinished, end);
    }
}
