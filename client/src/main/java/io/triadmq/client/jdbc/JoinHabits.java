package io.triadmq.client.jdbc;

/**
 * Learns whether the application may commit joined transactions without {@code prepare()}. Such a commit needs an outcome row as its
 * evidence, because that of a {@link SessionCounter} goes with the connection. Thread-safe.
 */
final class JoinHabits {
    private volatile boolean prepared;
    private volatile boolean doubted;
    private volatile boolean committedUnprepared;

    void sawPrepare() {
        prepared = true;
    }

    /** An unprepared transaction has ended, and its connection could not tell how. */
    void sawUnknownEnd() {
        doubted = true;
    }

    void sawUnpreparedCommit() {
        committedUnprepared = true;
    }

    boolean needsRows() {
        return committedUnprepared || (doubted && !prepared);
    }
}
