package io.triadmq.broker.service.messaging.consume;

import io.triadmq.broker.store.model.QueueId;

/** Learns of each pull or pop that moves through a queue, also if its filter leaves every message out. It must not block. */
public interface ReadListener {
    /** @param next the offset after the read; {@link Long#MAX_VALUE} for a pop, which cannot leave a gap */
    void read(String group, QueueId queue, long from, long next, boolean unfiltered);

    /** A pull has gone back to {@code from}, although its consumer group had pulled all offsets before {@code until}. */
    default void reread(String group, QueueId queue, long from, long until) {}

    /** A read of these offsets has left out each message that was expired at {@code millis}, and there was one. */
    default void expired(String group, QueueId queue, long from, long until, long millis) {}
}
