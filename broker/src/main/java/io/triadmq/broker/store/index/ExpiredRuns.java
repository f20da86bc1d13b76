package io.triadmq.broker.store.index;

import io.triadmq.broker.store.time.ExpiryTime;

/**
 * Finds the end of a run of expired messages from the index alone. Lag, health and retention ask from the same offset again and
 * again, so each queue remembers its last run. Thread-safe; reads from disk.
 */
final class ExpiredRuns {
    private final ReadAhead chunks;

    /**
     * The rows from offset {@code from} to before {@code to} are expired.
     *
     * @param step the number of the clock's last step; another step may move deadlines
     */
    record Run(long from, long to, long step) {
        static final Run NONE = new Run(0, 0, 0);
    }

    ExpiredRuns(ReadAhead chunks) {
        this.chunks = chunks;
    }

    /** The first offset at or after {@code from} whose message is not expired, or else the queue's end. */
    long endOfRun(QueueTail tail, long from, ExpiryTime time) {
        Run known = tail.expired.step() == time.steps().number() ? tail.expired : Run.NONE;
        boolean continues = known.from() <= from && from <= known.to();
        long end = scan(tail, continues ? known.to() : from, time);
        if (end > from) {
            tail.expired =
                    new Run(continues ? known.from() : from, end, time.steps().number());
        }
        return end;
    }

    private long scan(QueueTail tail, long from, ExpiryTime time) {
        long end = tail.next();
        long at = from;
        IndexChunk.Reader reader = new IndexChunk.Reader();
        while (at < end) {
            ReadAhead.Run run = chunks.from(tail, at);
            if (run == null) {
                break;
            }
            for (IndexChunk chunk : run.chunks()) {
                reader.open(chunk);
                while (chunk.endOffset() > at && at < end && reader.next()) {
                    if (reader.offset() >= at) {
                        if (!time.isExpired(reader.row())) {
                            return at;
                        }
                        at = reader.offset() + 1;
                    }
                }
            }
        }
        return at;
    }
}
