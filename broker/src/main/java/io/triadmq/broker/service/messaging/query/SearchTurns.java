package io.triadmq.broker.service.messaging.query;

import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs one key search at a time, in round-robin time slices of 20 ms, so that a short search does not wait for the end
 * of a long one. Thread-safe.
 */
public final class SearchTurns {
    static final long SLICE_NANOS = Duration.ofMillis(20).toNanos();

    /**
     * The time limit of a search, including its waits. Clients time out after 15 s, and the request may have been
     * queued.
     */
    public static final Duration LONGEST = Duration.ofSeconds(10);

    /** A broker whose log has not grown for this long has no sends to protect. */
    static final long IDLE_NANOS = Duration.ofMillis(100).toNanos();

    /** The first search has the turn, and a search that yields goes to the end. Guarded by this object. */
    private final Deque<CompletableFuture<Boolean>> queue = new ArrayDeque<>();

    private final Supplier<SearchPace> paces;
    private final LongSupplier nanoClock;

    /** The end of the log at the last response. Owned by the search that has the turn. */
    private long lastLogEnd = -1;

    /** When a response first saw {@link #lastLogEnd}. */
    private long lastLogEndNanos;

    /** @param paces a new one for each search */
    public SearchTurns(Supplier<SearchPace> paces, LongSupplier nanoClock) {
        this.paces = paces;
        this.nanoClock = nanoClock;
    }

    /** Waits for the first turn of a search. */
    public Search begin() {
        return new Search();
    }

    /** Searches that wait for their turn, roughly. */
    public synchronized int waiting() {
        return Math.max(0, queue.size() - 1);
    }

    /** Returns a future that completes at the caller's turn. */
    private synchronized CompletableFuture<Boolean> enqueue() {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        queue.add(turn);
        queue.element().complete(true);
        return turn;
    }

    private synchronized void release() {
        queue.remove();
        if (!queue.isEmpty()) {
            queue.element().complete(true);
        }
    }

    /** One search, from its first turn on until it is closed. Owned by the thread that searches. */
    public final class Search implements AutoCloseable {
        private final SearchPace pace = paces.get();
        private final long beginNanos = nanoClock.getAsLong();
        private long turnNanos;

        private Search() {
            take();
        }

        private void take() {
            Environment.current().join(enqueue());
            turnNanos = nanoClock.getAsLong();
        }

        /**
         * To be called before each step, which should take some dozen microseconds at most. Waits for sends, and for other
         * searches when it is their turn.
         *
         * @return false when the search has to end: it took too long, or the broker stops
         */
        public boolean step() {
            long now = nanoClock.getAsLong();
            if (now - beginNanos > LONGEST.toNanos() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            if (now - turnNanos > SLICE_NANOS && waiting() > 0) {
                release();
                take();
            }
            pace.step();
            return true;
        }

        /** Lets other searches run while a block comes from the archive. */
        public void await(ArchiveReadException missing, ArchiveReadException first) throws ArchiveReadException {
            release();
            try {
                missing.await(first);
            } finally {
                take();
            }
        }

        /**
         * Pauses after the response without releasing the turn, which limits the rate of all searches.
         *
         * @param logEnd the end of the CommitLog
         */
        public void answered(int bytes, long logEnd) {
            long now = nanoClock.getAsLong();
            if (logEnd != lastLogEnd) {
                lastLogEnd = logEnd;
                lastLogEndNanos = now;
            }
            pace.answered(bytes, now - lastLogEndNanos < IDLE_NANOS);
        }

        @Override
        public void close() {
            release();
        }
    }
}
