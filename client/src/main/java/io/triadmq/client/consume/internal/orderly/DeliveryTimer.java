package io.triadmq.client.consume.internal.orderly;

import io.triadmq.client.consume.internal.assignment.LockedQueue;
import io.triadmq.client.internal.batch.CallProgress;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long an orderly listener has spent on the first unfinished message of a queue or sharding key (an {@link
 * OrderlyLine}), both in the current call and across retries. {@link ListenerWatch} uses the times to find stuck
 * messages. The time for which a due retry waits for a thread does not count, because a backlog causes it, and not the message. Guarded by the queue's lock.
 */
final class DeliveryTimer {
    private long queueOffset = -1;
    private long firstCallAt;
    private long lastCallAt;

    /** When the retry began to wait for a thread; null while none waits. */
    private @Nullable Long dueSince;

    /** Gives the offset that a batched call works on; null for other calls. */
    private @Nullable LongSupplier currentOffset;

    void follow(CallProgress progress) {
        currentOffset = progress.currentOffset();
    }

    void callIsDue(int failures, long now) {
        if (failures > 0 && dueSince == null) {
            dueSince = now;
        }
    }

    void callBegins(long firstOffset, int failures, long now) {
        firstCallAt = failures == 0 || firstOffset != queueOffset ? now : now - spentMillis(now);
        dueSince = null;
        queueOffset = firstOffset;
        lastCallAt = now;
        currentOffset = null;
    }

    LockedQueue.Delivery at(long now, boolean running, int failures) {
        long offset = currentOffset == null ? queueOffset : currentOffset.getAsLong();
        return new LockedQueue.Delivery(offset, spentMillis(now), running ? now - lastCallAt : -1, failures);
    }

    private long spentMillis(long now) {
        return (dueSince == null ? now : dueSince) - firstCallAt;
    }
}
