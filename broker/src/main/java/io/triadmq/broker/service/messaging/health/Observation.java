package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.store.model.RetryCount;
import java.time.Duration;
import java.util.Map;

/**
 * What the leader's looks have found out about one consumer group.
 *
 * @param deadLetters the open dead letters of the last {@link StateRule#DEAD_LETTER_WINDOW}
 */
record Observation(RetryCount retries, long deadLetters, Deliveries recent, Map<String, Topic> topics) {
    /** For a consumer group that needs no looks. */
    static final Observation NONE = new Observation(RetryCount.NONE, 0, Deliveries.UNKNOWN, Map.of());

    /**
     * @param standstill the time for which messages have waited without any progress
     * @param holdsMessages whether the members have messages to work on, so that a refused read cannot be why they finish none
     * @param lagGrows whether the oldest waiting message is old, and was no older at an earlier look
     * @param hasFailures whether one of its deliveries has come back within the {@link StateRule#DEAD_LETTER_WINDOW}
     */
    record Topic(long backlog, Duration standstill, boolean holdsMessages, boolean lagGrows, boolean hasFailures) {
        static final Topic NONE = new Topic(
                0, Duration.ZERO, /* holdsMessages= */ false, /* lagGrows= */ false, /* hasFailures= */ false);
    }

    /** How the most recent deliveries have ended. */
    enum Deliveries {
        /** The leader has only begun to look. */
        UNKNOWN,
        /** The leader has seen no delivery end. */
        NONE,
        MOSTLY_SUCCEEDED,
        MOSTLY_CAME_BACK,
        /** The consumer group lags, and has a {@link FailureStreak}. */
        ALMOST_ALL_CAME_BACK
    }

    /** The messages that count towards {@link StateRule#FAILING_MESSAGES}. */
    long failed() {
        return retries.failedOften() + deadLetters;
    }
}
