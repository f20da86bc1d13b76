package io.triadmq.client.consume.internal.shared;

/**
 * Decides how many leased messages may wait for a listener thread. Each POP request waits for an fsync, so a fast listener
 * needs large batches. A slow one must leave the messages to the other members.
 *
 * <p>Guarded by the lock of {@link SharedConsumption}. Times are monotonic milliseconds.
 */
public final class ReadAhead {
    /** A grown read-ahead is the listener's work of this time. It must exceed a few fsyncs. */
    private static final long WINDOW_MILLIS = 50;

    /** Two of the brokers' largest responses: the listener works on one while the next is in flight. */
    private static final int MAX_GROWN = 512;

    private final int least;
    private final int most;
    private long window;
    private int finished;
    private int finishedBefore;

    /** @param grows whether the read-ahead may exceed {@code least} */
    public ReadAhead(int least, boolean grows) {
        this.least = least;
        this.most = grows ? Math.max(least, MAX_GROWN) : least;
    }

    int least() {
        return least;
    }

    boolean grows() {
        return most > least;
    }

    /** Records the end of a listener call. */
    void finished(long now) {
        moveTo(now);
        finished++;
    }

    int messages(long now) {
        moveTo(now);
        return Math.clamp(Math.max(finished, finishedBefore), least, most);
    }

    private void moveTo(long now) {
        long current = Math.floorDiv(now, WINDOW_MILLIS);
        if (current != window) {
            finishedBefore = current == window + 1 ? finished : 0;
            finished = 0;
            window = current;
        }
    }
}
