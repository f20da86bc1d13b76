package io.triadmq.protocol.deadletter;

import io.triadmq.protocol.body.Body;

/**
 * The result of a skip.
 *
 * @param skipped false if the consumer group had already finished the message, or if the message belongs to another lane
 * @param heldBehind how many later messages a POP or gRPC consumer received in the same batch and still holds. The queue continues
 *     when that consumer finishes them, lets their leases expire, or restarts
 */
public record SkipResult(boolean skipped, int heldBehind) implements Body {
    public static final SkipResult SKIPPED = new SkipResult(true, 0);
    public static final SkipResult ALREADY_FINISHED = new SkipResult(false, 0);
}
