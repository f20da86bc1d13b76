package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.store.model.RetryCount;
import java.time.Duration;
import java.util.Map;

/**
 * What the leader's looks have found out about one consumer group.
 *
 * @param deadLetters the open dead letters of the last {@link StateRule#DEAD_LETTER_WINDOW}
 */
record Observation(RetryCount retries, long deadLetters, RecentMessages.Verdict recent, Map<String, Topic> topics) {
    /** For a consumer group that needs no looks. */
    static final Observation NONE = new Observation(RetryCount.NONE, 0, RecentMessages.Verdict.UNKNOWN, Map.of());

    /**
     * @param standstill the time for which messages have waited without any progress
     * @param holdsMessages whether the members have messages to work on, so that a refused read cannot be why they finish none
     * @param lags whether the oldest waiting message is old
     * @param lagGrows whether that message is old, and was no older at an earlier look
     * @param hasFailures whether one of its deliveries has come back within the {@link StateRule#DEAD_LETTER_WINDOW}
     */
    record Topic(
            long backlog,
            Duration standstill,
            boolean holdsMessages,
            boolean lags,
            boolean lagGrows,
            boolean hasFailures) {
        static final Topic NONE = new Topic(
                0,
                Duration.ZERO,
                /* holdsMessages= */ false,
                /* lags= */ false,
                /* lagGrows= */ false,
                /* hasFailures= */ false);
    }

    /** The messages that count towards {@link StateRule#FAILING_MESSAGES}. */
    long failed() {
        return retries.failedOften() + deadLetters;
    }

    boolean lags() {
        return topics.values().stream().anyMatch(Topic::lags);
    }
}
