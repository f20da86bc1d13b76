package io.triadmq.broker.service.messaging.health;

import io.triadmq.broker.store.model.RetryCount;
import java.util.Map;

/**
 * What one look reads from the leader's tables about a consumer group.
 *
 * @param dueRetries the backlog of its retry topic
 */
record Reading(Map<String, Topic> topics, RetryCount retries, long dueRetries, long deadLetters) {
    /** @param lagMillis the age of the oldest unconsumed message */
    record Topic(long backlog, long lagMillis, Flow totals, Unfinished unfinished) {}

    Flow totals() {
        return topics.values().stream().map(Topic::totals).reduce(Flow.NONE, Flow::plus);
    }

    boolean hasBacklog() {
        return topics.values().stream().anyMatch(topic -> topic.backlog() > 0);
    }

    /** The backlog without the messages that the members are known not to have fetched. */
    long inFlight() {
        return topics.values().stream()
                .mapToLong(topic ->
                        Math.max(0, topic.backlog() - topic.unfinished().undelivered()))
                .sum();
    }

    boolean hasFailures() {
        return retries.waiting() > 0 || deadLetters > 0;
    }
}
