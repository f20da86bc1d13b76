package io.triadmq.client.jdbc.internal.outbox;

/**
 * Chooses how many rows the next round may take. Each round waits for the brokers' fsync and then for the database's, so large
 * rounds drain a backlog sooner. Under a low quota or on a slow network, a large round would time out and roll back every time.
 * Not thread-safe.
 */
final class RoundSize {
    static final int USUAL_ROWS = 500;

    /** Three such rounds of small messages fit below the relay's limit of unresolved bytes. */
    static final int BACKLOG_ROWS = 2_000;

    /** A round that was sent in this time may double, and still stays far from the send timeout. */
    static final long QUICK_MILLIS = 200;

    private final RowQueue.Kind kind;
    private int rows = USUAL_ROWS;

    RoundSize(RowQueue.Kind kind) {
        this.kind = kind;
    }

    int rows() {
        return rows;
    }

    /** Rounds of ready rows grow while they are full and quick. Rounds of held rows shrink after a timeout, and recover slowly. */
    void roundSent(int sentRows, long millis, boolean timedOut) {
        if (kind == RowQueue.Kind.HELD) {
            rows = timedOut ? Math.max(1, rows / 4) : Math.min(USUAL_ROWS, rows + rows / 8 + 1);
        } else if (timedOut || millis > 2 * QUICK_MILLIS || sentRows < USUAL_ROWS) {
            rows = USUAL_ROWS;
        } else if (sentRows == rows && millis <= QUICK_MILLIS) {
            rows = Math.min(BACKLOG_ROWS, 2 * rows);
        }
    }
}
