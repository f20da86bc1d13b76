package io.triadmq.broker.store.apply;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks a lower bound of the live keys in a table that is deleted from its front. Scans start there, because skipping
 * many RocksDB tombstones is slow.
 *
 * <p>A key may have a second part, as a timer has an id after its due time. Without it in the floor, each scan of many timers with one
 * due time would skip the tombstones of all those that have fired.
 *
 * <p>The apply thread lowers the floor when it adds rows, and a scan raises it to the first row that it found. A scan
 * misses concurrent additions, so the floor stays below those too. Thread-safe.
 */
final class ScanFloor {
    private long floor;

    /** No row has the key {@link #floor} with a lower second part. */
    private long floorSecond;

    private final List<Walk> walks = new ArrayList<>();

    /** Resets the floor after the store was opened or replaced. */
    void reset() {
        added(0);
    }

    /** Rows from {@code key} on may have been added; they are written. */
    synchronized void added(long key) {
        if (key <= floor) {
            floor = key;
            floorSecond = 0;
        }
        for (int i = 0; i < walks.size(); i++) {
            Walk walk = walks.get(i);
            walk.lowestAdded = Math.min(walk.lowestAdded, key);
        }
    }

    synchronized long get() {
        return floor;
    }

    /** Starts a scan. Call it before opening the cursor. */
    synchronized Walk walk() {
        Walk walk = new Walk(floor, floorSecond);
        walks.add(walk);
        return walk;
    }

    /** One scan of the table, by one thread. */
    final class Walk implements AutoCloseable {
        private final long from;
        private final long fromSecond;
        private long lowestAdded = Long.MAX_VALUE;

        private Walk(long from, long fromSecond) {
            this.from = from;
            this.fromSecond = fromSecond;
        }

        /** The first key that has to be looked at. */
        long from() {
            return from;
        }

        /** The second part of {@link #from}. */
        long fromSecond() {
            return fromSecond;
        }

        /** There was no row below {@code key}. */
        void found(long key) {
            found(key, 0);
        }

        /** There was no row below the key of these two parts. */
        void found(long key, long second) {
            synchronized (ScanFloor.this) {
                long first = Math.min(key, lowestAdded);
                long firstSecond = key < lowestAdded ? second : 0;
                if (first > floor || (first == floor && firstSecond > floorSecond)) {
                    floor = first;
                    floorSecond = firstSecond;
                }
            }
        }

        @Override
        public void close() {
            synchronized (ScanFloor.this) {
                walks.remove(this);
            }
        }
    }
}
