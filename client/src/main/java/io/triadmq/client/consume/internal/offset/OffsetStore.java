package io.triadmq.client.consume.internal.offset;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.FinishedOffsets;
import java.util.concurrent.CompletableFuture;

/**
 * Loads and commits consumer offsets, at the brokers or in a local file. Thread-safe, never blocks.
 *
 * <p><i>Finished messages</i> lie after the committed offset but are already consumed, as happens when listener calls
 * run in parallel. Saving them lets the queue's next owner skip them.
 */
public interface OffsetStore {
    /**
     * Returns the offset at which to start. A new start offset that depends on the current time is committed first, so
     * that later calls return the same one.
     */
    CompletableFuture<Long> start(MessageQueue queue);

    /**
     * Commits an offset, and completes when it is durable. Fails with {@link RequestFailedException} and the code
     * LOCK_LOST if another member owns the queue.
     *
     * @param lockEpoch 0 if the queue is not locked
     * @param lastReset the result of {@link #lastReset}, read before the offset
     */
    CompletableFuture<Void> save(MessageQueue queue, long offset, long lockEpoch, long lastReset);

    /**
     * Returns the number of the last offset reset that this consumer has applied. A commit with an outdated number is
     * ignored.
     */
    default long lastReset(MessageQueue queue) {
        return 0;
    }

    /** Whether the group was reset in a queue since {@link #lastReset}. */
    default CompletableFuture<Boolean> wasReset(MessageQueue queue) {
        return CompletableFuture.completedFuture(false);
    }

    /** As {@link #save}; also saves the finished messages if the store can hold them. */
    default CompletableFuture<Void> saveProgress(
            MessageQueue queue, FinishedOffsets progress, long lockEpoch, long lastReset) {
        return save(queue, progress.offset(), lockEpoch, lastReset);
    }

    /** The finished messages that were saved with the offset that {@link #start} has returned. */
    default FinishedOffsets finished(MessageQueue queue, long offset) {
        return FinishedOffsets.none(offset);
    }
}
