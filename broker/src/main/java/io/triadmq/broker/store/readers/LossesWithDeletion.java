package io.triadmq.broker.store.readers;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.Losses;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The losses, and a topic's deletion as one more loss that has emptied the queues.
 *
 * @param number of the deletion
 * @param ageMillis of the deletion, not counting time without a leader
 */
public record LossesWithDeletion(Losses losses, long number, long ageMillis) implements Losses {
    @Override
    public long last() {
        return Math.max(losses.last(), number);
    }

    @Override
    public long lastOlderThan(Duration age) {
        return Math.max(losses.lastOlderThan(age), ageMillis > age.toMillis() ? number : 0);
    }

    @Override
    public long endAfter(long after, QueueId queue) {
        return after < number ? 0 : losses.endAfter(after, queue);
    }

    @Override
    public @Nullable Resumption resumption(String group, QueueId queue, String client) {
        return losses.resumption(group, queue, client);
    }
}
