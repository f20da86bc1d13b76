package io.triadmq.broker.service.messaging.pop;

import org.jspecify.annotations.Nullable;

/**
 * A consumer's request to pop messages, to peek at them, or to be notified of them.
 *
 * @param queueId {@link ValidatedPop#ANY} for any queue of the topic
 * @param invisibleMillis how long popped messages stay hidden from the rest of the consumer group
 * @param fromEnd whether a consumer group without a saved offset starts at the queue's end
 * @param ordered whether a queue delivers nothing while one of its messages is unacknowledged
 * @param attemptId identifies a pop and its retries; null for none
 * @param expression the filter; null or empty for all messages
 * @param waitMillis how long the request may wait for messages
 * @param forwarded whether another node forwarded the request; the session then belongs to that node
 * @param clientId of the consumer; null when unknown
 * @param user whose quota the request counts against; null for an unsigned request
 * @param selfContained whether the request alone says which messages the consumer wants. The broker then compares tags as text,
 *     because the consumer does not, and ignores the subscriptions that the consumer group's members have registered. It also
 *     adds the topic's messages from the retry topic, which such a consumer does not read itself
 */
public record PopRequest(
        String group,
        String topic,
        int queueId,
        int maxMessages,
        long invisibleMillis,
        boolean fromEnd,
        boolean ordered,
        @Nullable String attemptId,
        String expressionType,
        @Nullable String expression,
        long waitMillis,
        boolean forwarded,
        @Nullable String clientId,
        @Nullable String user,
        boolean selfContained) {

    /** Only gRPC consumers make self-contained requests. */
    DeliveryPolicy.Asked askedOrder() {
        return DeliveryPolicy.Asked.of(ordered, selfContained);
    }
}
