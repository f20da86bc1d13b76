package io.triadmq.broker.store.state;

import io.triadmq.broker.store.model.BroadcastPosition;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Saved consumer offsets as of the last applied entry. Thread-safe, never blocks. */
public interface ConsumerOffsets extends GroupRows {
    OptionalLong get(String group, QueueId queue);

    /** Where a group's members must go on after a reset that none of them has noticed yet; mostly empty. */
    OptionalLong resetTo(String group, QueueId queue);

    /**
     * Number of the last reset of a group in a queue, or of a later {@linkplain Losses loss}; 0: none.
     * Who compares it with something must ask for it before
     * anything else, since what is asked for later is at least as new.
     */
    long lastReset(String group, QueueId queue);

    /** The runs of the {@code FinishedOffsets} that were committed with this offset; empty if there are none. */
    default String finished(String group, QueueId queue, long offset) {
        return "";
    }

    /** See {@link Losses#startAtEnd}. */
    default long startAtEnd(QueueId queue, QueueRange range) {
        return range.next();
    }

    /** Queues in which members of some group have a reset to notice. */
    Set<QueueId> resetQueues();

    /** Groups with a saved offset on some queue of the topic. */
    Set<String> groupsOf(int topicId);

    /** All saved offsets of a group. */
    Map<QueueId, Long> ofGroup(String group);

    /** The consumer groups with a saved offset. */
    default Set<String> groups() {
        return Set.of();
    }

    /** @param reader as in {@code MarkBroadcaster} */
    @Nullable
    BroadcastPosition broadcastPosition(long reader);

    /** Whether each consumer group that has read this topic by broadcast has got a {@link BroadcastPosition}. */
    default boolean recordsAllBroadcasts(int topicId) {
        return false;
    }

    default boolean mayHaveForgottenBroadcasters() {
        return false;
    }
}
