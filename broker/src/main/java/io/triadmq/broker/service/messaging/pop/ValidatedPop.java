package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.filter.MessageFilter;
import io.triadmq.broker.service.messaging.pull.ReadGate;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A validated POP request.
 *
 * <p>A lease is a consumer's time-limited hold on one POP message. A young queue is one whose first message is so
 * recent that a new consumer group starts there, even if it asks for the end.
 *
 * @param queueNumber {@link #ANY} for any queue of the topic
 * @param maxMessages the largest number of messages to return
 * @param invisibleMillis the length of the lease
 * @param fromEnd whether a consumer group without an offset starts at the queue's end, unless the queue is young
 * @param inOrder whether the consumer has asked for order, and works through a batch in sequence
 * @param attempt identifies a request and its retries; empty for none
 * @param wanted the filter for new messages
 * @param wantedAgain the filter for redeliveries; null accepts all
 */
public record ValidatedPop(
        GroupSettings group,
        TopicSettings topic,
        int queueNumber,
        int maxMessages,
        long invisibleMillis,
        boolean fromEnd,
        boolean inOrder,
        DeliveryPolicy policy,
        String attempt,
        Selection wanted,
        @Nullable MessageFilter wantedAgain,
        ReadGate gate,
        AttemptLimit attempts) {
    public static final int ANY = -1;

    /** Whether a queue that this request reads belongs to the retry topic, and not to the requested one. */
    boolean isRetryQueue(QueueId queue) {
        return queue.topicId() != topic.id();
    }

    /** Whether the request gets only the oldest unfinished message of each key. This takes precedence over {@code inOrder}. */
    boolean byKey() {
        return policy.isByKey();
    }

    /** Whether an unacknowledged message holds back all later ones of its queue. */
    boolean inQueueOrder() {
        return policy.order() == DeliveryPolicy.Order.QUEUE;
    }

    List<QueueId> queues() {
        return queueNumber == ANY
                ? IntStream.range(0, topic.readQueues())
                        .mapToObj(number -> new QueueId(topic.id(), number))
                        .toList()
                : List.of(new QueueId(topic.id(), queueNumber));
    }
}
