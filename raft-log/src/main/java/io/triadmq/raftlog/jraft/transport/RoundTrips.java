package io.triadmq.raftlog.jraft.transport;

import java.util.Arrays;

/**
 * Estimates the network's round trip to one member from the calls of its control connection. It takes the shortest of the recent
 * calls, because a busy node only makes a call longer. The connection's event loop writes; any thread reads.
 */
final class RoundTrips {
    /** The heartbeats of about 3 s. Until that many are known, the estimate is 0. */
    static final int SAMPLES = 16;

    private final long[] recent = new long[SAMPLES];
    private int next;
    private volatile long nanos;

    void answeredAfter(long callNanos) {
        recent[next] = callNanos;
        next = (next + 1) % SAMPLES;
        nanos = Arrays.stream(recent).min().orElse(0);
    }

    long nanos() {
        return nanos;
    }
}
