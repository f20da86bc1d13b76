package io.triadmq.broker.service.messaging.deadletter;

import io.triadmq.protocol.deadletter.SkipAnswer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The requests that the leader sends to a member of a consumer group when it makes no progress, or when an operator skips
 * a message that blocks a queue. A future fails if the member is not connected or does not answer. Thread-safe; never blocks.
 */
public interface MemberCalls {
    /** A queue of this broker group. */
    record Queue(String topic, int queueId) {}

    /**
     * The first message that RocketMQ's orderly consumer has pulled from a queue and not finished.
     *
     * @param running whether a listener call has it now
     * @param lastCallMillis when the queue's latest listener call began, by the consumer's clock
     */
    record Head(long offset, boolean running, long lastCallMillis) {}

    /**
     * One answer of RocketMQ's consumer.
     *
     * @param busy whether a listener call runs in any queue, including those of other broker groups
     */
    record Heads(Map<Queue, Head> byQueue, boolean busy) {}

    /**
     * What a push consumer says about its listener.
     *
     * @param unfinished the messages that it holds and has not finished
     * @param running its listener calls, if it has a free thread; otherwise 0
     * @param finishing whether it says that it has finished a message in about the last minute
     * @param finishMark changes whenever it finishes a message; constant if it says {@code finishing} instead
     * @param hasFreeThread whether it says that a further message would get a listener call
     */
    record Work(long unfinished, long running, boolean finishing, long finishMark, boolean hasFreeThread) {}

    /** Asks a consumer about its listener. The answer is empty if its client does not tell. */
    CompletableFuture<Optional<Work>> work(String group, String clientId);

    /** Tells the member to give up a message. The answer is empty if the member's client does not know this request. */
    CompletableFuture<Optional<SkipAnswer>> skip(String clientId, QueuedMessage message);

    /** Asks RocketMQ's consumer where it stands. The answer lacks idle queues, and is empty if the consumer is not orderly. */
    CompletableFuture<Heads> heads(String group, String clientId);

    /**
     * Tells RocketMQ's push consumer to drop what it has pulled from some queues, and to continue at new offsets. One-way.
     *
     * @param offsets by queue number
     */
    void continueAt(String clientId, String group, String topic, Map<Integer, Long> offsets);

    /** As {@link #continueAt}, after one message. */
    default void continueAfter(String clientId, QueuedMessage message) {
        continueAt(
                clientId,
                message.group(),
                message.topic(),
                Map.of(message.queue().number(), message.offset() + 1));
    }
}
