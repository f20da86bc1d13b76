package io.triadmq.client.consume.internal.offset;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.protocol.body.FinishedOffsets;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.OffsetCommits.Commit;
import java.util.concurrent.CompletableFuture;

/**
 * Stores a consumer group's offsets at the brokers, where all members share them. Thread-safe, never blocks.
 *
 * <p>In a queue without a committed offset, {@link GroupStart} decides where the consumer group begins. That offset is
 * committed at once, so that all members use the same start.
 */
public final class GroupOffsets implements OffsetStore {
    private final ClientRuntime runtime;
    private final Heartbeats heartbeats;
    private final GroupStart groupStart;
    private final OffsetCalls calls;

    public GroupOffsets(ClientRuntime runtime, Heartbeats heartbeats, GroupStart groupStart, OffsetCalls calls) {
        this.runtime = runtime;
        this.heartbeats = heartbeats;
        this.groupStart = groupStart;
        this.calls = calls;
    }

    @Override
    public CompletableFuture<Long> start(MessageQueue queue) {
        return beginsWithTheFirst(queue)
                ? calls.start(queue, StartPosition.first())
                : calls.start(
                        queue,
                        () -> groupStart.lookUp(queue, calls),
                        offset -> save(queue, offset, 0, lastReset(queue)));
    }

    private boolean beginsWithTheFirst(MessageQueue queue) {
        return groupStart.of(queue).kind() == StartPosition.Kind.FIRST;
    }

    /**
     * Commits the consumer group's start offset in a queue that has none, and fails unless an offset is stored then. A
     * start at the first message needs no commit, because that is the brokers' default.
     */
    public CompletableFuture<Void> settle(MessageQueue queue) {
        if (beginsWithTheFirst(queue)) {
            return CompletableFuture.completedFuture(null);
        }
        return start(queue).thenCompose(start -> calls.saved(queue)).thenAccept(saved -> {
            if (saved.isEmpty()) {
                throw new RequestFailedException(
                        ResponseCode.QUERY_NOT_FOUND,
                        "the consumer group's start offset in " + queue + " was not saved");
            }
        });
    }

    @Override
    public CompletableFuture<Void> save(MessageQueue queue, long offset, long lockEpoch, long lastReset) {
        return saveProgress(queue, FinishedOffsets.none(offset), lockEpoch, lastReset);
    }

    @Override
    public FinishedOffsets finished(MessageQueue queue, long offset) {
        return calls.finished(queue, offset);
    }

    @Override
    public CompletableFuture<Void> saveProgress(
            MessageQueue queue, FinishedOffsets progress, long lockEpoch, long lastReset) {
        // Before the wait, during which the queue may move on to a new topic of the same name.
        Commit commit = calls.progressCommit(queue, progress, lockEpoch, lastReset);
        // Wait until the broker has had a heartbeat on this connection, and so knows this consumer as a member.
        return heartbeats
                .whenTold(runtime.routes().group(queue.brokerName()).target())
                .thenCompose(told -> calls.saveProgress(queue, commit));
    }

    @Override
    public long lastReset(MessageQueue queue) {
        return calls.lastReset(queue);
    }

    @Override
    public CompletableFuture<Boolean> wasReset(MessageQueue queue) {
        return calls.wasReset(queue);
    }
}
