package io.triadmq.client.consume.internal.fetch;

import java.time.Duration;

/**
 * How long a broker may hold a pull, and when the client gives the pull up.
 *
 * @param timeout longer than the hold
 */
record PullTiming(long holdMillis, Duration timeout) {
    /** A new leader replaces such a pull at once, so it may be long. */
    static final PullTiming USUAL = new PullTiming(15_000, Duration.ofSeconds(20));

    /** For a follower in the consumer's zone. No election follows its freeze, so only the timeout ends the consumer's wait. */
    static final PullTiming IN_ZONE = new PullTiming(2_000, Duration.ofSeconds(4));
}
