package io.triadmq.protocol.transport;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a dead server from one that was slow once. The silent period starts with the first request that timed
 * out, because the connection may have been idle or in a long poll before. Later timeouts extend the period, since one
 * timeout may be too short to decide.
 *
 * <p>The connection that replaces a silent one waits twice as long for its first byte. An overloaded server needs longer
 * for a new connection than for an open one, and would otherwise never answer any.
 *
 * <p>Owned by the connection's event loop. Times come from {@link System#nanoTime}.
 */
final class DeadConnectionDetector {
    private static final long GONE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LONGEST_NANOS = 4 * GONE_NANOS;

    private long limitNanos = GONE_NANOS;
    private boolean gone;
    private boolean lasts;
    private long since;

    /** Something was read. */
    void end() {
        lasts = false;
        limitNanos = GONE_NANOS;
    }

    /**
     * A request got no answer in time.
     *
     * @param asked when it was made
     * @param lastRead when something was read the last time
     * @param deadline of the request. Later time does not count, because this process may have been paused
     * @return whether the server is gone
     */
    boolean isTooLong(long asked, long lastRead, long deadline) {
        long from = asked - lastRead > 0 ? asked : lastRead;
        if (!lasts || from - since < 0) {
            lasts = true;
            since = from;
        }
        gone |= deadline - since >= limitNanos;
        return gone;
    }

    /** Returns the detector for the next connection to the server; null unless this one has found the server gone. */
    @Nullable
    DeadConnectionDetector successor() {
        if (!gone) {
            return null;
        }
        DeadConnectionDetector next = new DeadConnectionDetector();
        next.limitNanos = Math.min(2 * limitNanos, LONGEST_NANOS);
        return next;
    }
}
