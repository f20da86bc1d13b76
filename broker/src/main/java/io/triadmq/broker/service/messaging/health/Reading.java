package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.store.model.RetryCount;
import java.util.Map;
import java.util.function.Predicate;

/**
 * What one look reads from the leader's tables about a consumer group.
 *
 * @param committed the sum of the committed offsets, without those of its retry topic
 * @param dueRetries the backlog of its retry topic
 */
record Reading(Map<String, Topic> topics, long committed, RetryCount retries, long dueRetries, long deadLetters) {
    /** @param lagMillis the age of the oldest unconsumed message */
    record Topic(long backlog, long lagMillis, Flow totals, Unfinished unfinished) {}

    Flow totals() {
        return topics.values().stream().map(Topic::totals).reduce(Flow.NONE, Flow::plus);
    }

    boolean any(Predicate<Topic> test) {
        return topics.values().stream().anyMatch(test);
    }

    /** The messages that have failed at least once, without the retries that are due. */
    long failed() {
        return retries.waiting() + deadLetters;
    }

    boolean hasFailures() {
        return retries.waiting() > 0 || deadLetters > 0;
    }
}
