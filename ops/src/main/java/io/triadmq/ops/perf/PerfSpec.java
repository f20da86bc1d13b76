package io.triadmq.ops.perf;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What {@code triad perf} measures.
 *
 * @param topic an existing topic; null: a temporary one with {@code queues} queues in each broker group
 * @param messages the most that the run sends, the warm-up included
 * @param perSecond 0: as fast as possible
 */
public record PerfSpec(
        Test test,
        Type type,
        @Nullable String topic,
        int queues,
        int bodyBytes,
        long messages,
        int perSecond,
        int inFlight,
        int keys,
        Duration warmUp,
        Duration window) {
    public enum Test {
        SEND,
        CONSUME,
        LATENCY
    }

    public enum Type {
        PLAIN,
        ORDERED,
        TRANSACTIONAL
    }
}
