package io.triadmq.broker.service.messaging.explain;

import io.triadmq.protocol.explain.ConsumerWait;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gives a message's story the same state and cause that the other tools show. Thread-safe; may read from disk. */
public interface ConsumerWaits {
    /** Why a consumer group is not ok in the first of these topics in which it is not; null if there is none. */
    @Nullable
    ConsumerWait waitIn(String group, List<String> topics, Viewer viewer);
}
