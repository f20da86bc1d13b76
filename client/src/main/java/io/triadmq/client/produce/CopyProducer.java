package io.triadmq.client.produce;

import io.triadmq.client.Message;
import io.triadmq.client.QueueSelector;
import io.triadmq.client.SendResult;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.client.produce.internal.dispatch.SendDispatcher.Address;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the content of stored messages again, with the batching and the deduplication of a {@link Producer}. This class is
 * public for TriadMQ's tools, and is no API for applications. Thread-safe.
 */
public final class CopyProducer implements AutoCloseable {
    private final Producer producer;

    /** @param settings its compression, interceptors and tracing do not apply */
    public CopyProducer(ProducerBuilder settings) {
        producer = settings.strictOrder().build();
    }

    /**
     * Starts a send. Waits only for the topic's route and for buffer space.
     *
     * @param envelope has the topic, and perhaps a delivery time, a name or a priority. Its body is not sent.
     * @param selector null lets the envelope choose the queue
     * @param sequence identifies the copies that must keep their order; null if any order will do. After a failed send, no later
     *     copy of its sequence is stored. It must not be a string, which would become the copy's selector key.
     */
    public CompletableFuture<SendResult> sendAsync(
            Message envelope, MessageContent content, @Nullable QueueSelector selector, @Nullable Object sequence) {
        return producer.sendCopyAsync(envelope, content, new Address(null, selector, sequence));
    }

    @Override
    public void close() {
        producer.close();
    }
}
