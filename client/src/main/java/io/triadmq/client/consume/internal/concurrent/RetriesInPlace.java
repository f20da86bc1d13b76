package io.triadmq.client.consume.internal.concurrent;

import io.triadmq.client.Fate;
import io.triadmq.client.ReceivedMessage;
import java.time.Duration;
import java.util.Objects;

/**
 * Decides on the retries of a broadcasting consumer. A retry topic would bring a failed message to all members, so each member
 * keeps the message and calls its own listener again.
 *
 * @param limit the retries before a message becomes a dead letter; -1 for the default
 * @param pause before a retry, unless the listener names one
 */
public record RetriesInPlace(int limit, Duration pause) {
    /** As for a consumer group on the brokers. */
    private static final int DEFAULT_LIMIT = 16;

    boolean retries(ReceivedMessage message, Fate fate) {
        return fate.kind() == Fate.Kind.AGAIN
                && (fate.held() || message.reconsumeTimes() < (limit < 0 ? DEFAULT_LIMIT : limit));
    }

    Duration pauseAfter(Fate fate) {
        return Objects.requireNonNullElse(fate.delay(), pause);
    }
}
