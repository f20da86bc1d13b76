package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.protocol.command.TriadCode.SendField;

/**
 * Limits the requests of one send pipeline.
 *
 * @param maxRequestsInFlight the unanswered requests, which together hold at most {@link SendField#MAX_PLACES} messages
 * @param maxBytesInFlight their bytes; one request is always allowed
 * @param maxRequestBytes the size up to which messages share a request
 * @param maxRequestMessages the messages in one request
 */
public record PipelineLimits(
        int maxRequestsInFlight, long maxBytesInFlight, int maxRequestBytes, int maxRequestMessages) {
    /**
     * Enough in flight to fill a commit of a few milliseconds; requests large enough that their fixed cost vanishes and
     * small enough that the broker can put those of several queues into one log entry.
     */
    public static final PipelineLimits DEFAULT = new PipelineLimits(5, 2 << 20, 128 << 10, 512);

    /** For messages that share no request: delayed messages, and half messages until the broker group says that it takes batches. */
    public static final PipelineLimits ALONE = new PipelineLimits(256, 2 << 20, 128 << 10, 1);

    public PipelineLimits {
        if (maxBytesInFlight < 1 || maxRequestBytes < 1 || maxRequestMessages < 1) {
            throw new IllegalArgumentException("pipeline limits must be positive");
        }
        if (maxRequestsInFlight < 1 || maxRequestsInFlight * maxRequestMessages > SendField.MAX_PLACES) {
            throw new IllegalArgumentException("maxRequestsInFlight must be 1 to "
                    + SendField.MAX_PLACES / maxRequestMessages + " (the brokers' deduplication window), got "
                    + maxRequestsInFlight);
        }
    }
}
