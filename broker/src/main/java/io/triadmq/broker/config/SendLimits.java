package io.triadmq.broker.config;

import java.time.Duration;

/**
 * The limits that apply to each send.
 *
 * @param maxMessageBytes the largest body of a message, or of a whole batch
 * @param outcomeTimeout the time after which a pending send is answered with an unknown outcome
 * @param minCopies the fewest nodes that must store a message. Sends are refused while a Raft majority is smaller than this
 */
public record SendLimits(int maxMessageBytes, Duration outcomeTimeout, int minCopies) {}
