package io.triadmq.client;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes every message that a producer sends or a consumer consumes, to report it to a tracing system. {@code TraceTopic}
 * writes the traces that RocketMQ's tools read, and {@code OpenTelemetryTracing} creates spans.
 *
 * <p>The sending and consuming threads call these methods, so they must be thread-safe and fast, and must not block. Their
 * exceptions are logged, and affect neither a send nor a delivery. One instance can serve many producers and consumers. Its
 * creator closes it after them.
 */
public interface Tracing {
    /**
     * Called before a message is sent.
     *
     * @param properties accepts further properties for the message, by name and value
     * @return receives the outcome
     */
    Sending sending(Send send, BiConsumer<String, String> properties);

    /**
     * Replaces {@link #sending} when a {@code JdbcProducer} in outbox mode writes a message to its table. The call runs on the
     * application's thread, before the commit. By default it reports a one-way send, so the message carries the thread's context.
     *
     * @param send has the queue 0 of a broker group named {@code outbox}, because the relay chooses the queue later
     */
    default void writingToOutbox(Send send, BiConsumer<String, String> properties) {
        sending(send, properties).ended(null, null);
    }

    /**
     * Called before each attempt of the relay to send a row of the outbox table, possibly in another process. By default it does
     * nothing. A tracing that needs outcomes instead of the thread's context overrides this method and {@link #writingToOutbox}.
     */
    default Sending relaying(Send send) {
        return (stored, failure) -> {};
    }

    /**
     * Called before a listener, on the listener's thread.
     *
     * @return is notified on the same thread when the listener has returned
     */
    Consuming consuming(Consumption consumption);

    /**
     * The producer refused a message before it had chosen a queue, for example because no NameServer answered. {@link
     * #sending} is not called for that message.
     *
     * @param group the producer's
     */
    default void refused(String group, Message message, SendRefusedException refusal) {}

    /**
     * A consumer has dropped a message whose time to live has passed since the broker delivered it. It must not block.
     *
     * @param group the consumer's
     */
    default void expired(String group, ReceivedMessage message) {}

    /**
     * Whether one thread may have several listener calls open, as the calls of a batched {@code once} listener are until their
     * commit. Return true if this tracing keeps no context in the thread, or implements {@link Consuming#suspend} and {@link
     * Consuming#resume}. Otherwise such a listener commits each message alone, and its consumer logs a warning.
     */
    default boolean supportsBatches() {
        return false;
    }

    /**
     * Combines two, for example spans and metrics. An exception of one does not keep an event from the other.
     *
     * @throws IllegalArgumentException if {@code other} is null
     */
    default Tracing and(Tracing other) {
        return new CombinedTracing(this, other);
    }

    /**
     * A message that is being sent.
     *
     * @param group the producer's
     * @param clientId the producer's
     * @param msgId the message's own id, which its {@link SendResult} will have
     * @param half whether it is delivered only when a transaction commits
     */
    record Send(String group, String clientId, Message message, String msgId, MessageQueue queue, boolean half) {}

    /**
     * Messages of one call of a listener.
     *
     * @param group the consumer's
     * @param clientId the consumer's
     * @param messages at least one, all of one queue
     */
    record Consumption(String group, String clientId, List<ReceivedMessage> messages) {}

    /** Receives the outcome of a send. */
    @FunctionalInterface
    interface Sending {
        /**
         * Called once, on any thread. Both are null after a one-way send.
         *
         * @param stored the result of a successful send
         * @param failure why it is not known to be stored
         */
        void ended(@Nullable SendResult stored, @Nullable Throwable failure);
    }

    /** Is notified of the end of a listener call. */
    @FunctionalInterface
    interface Consuming {
        /**
         * Called once.
         *
         * @param consumed false if the messages are retried or become dead letters
         */
        void ended(boolean consumed);

        /**
         * Removes this call's context from the thread, until {@link #resume}. The calls of a batched {@code once} listener end
         * together, after their commit has sent their messages. A tracing with a thread-local context implements both methods, so
         * that each message is sent in the context of its own call.
         */
        default void suspend() {}

        /** Makes this call's context the thread's current one again. It always precedes {@link #ended} after a {@link #suspend}. */
        default void resume() {}
    }
}
