package io.triadmq.client.produce.internal.dispatch;

import io.triadmq.client.Message;
import io.triadmq.client.SendException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.SendRefusedException.Reason;
import io.triadmq.client.SendResult;
import io.triadmq.client.produce.internal.dispatch.SendDispatcher.Address;
import io.triadmq.client.produce.internal.send.PendingBatch;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.QueueChoice;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.message.BatchBody;
import io.triadmq.protocol.message.SysFlag;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Sends messages that are to be stored together or not at all, each batch as one {@link PendingBatch}. Thread-safe. */
public final class BatchSender {
    private final SendDispatcher dispatcher;
    private final ProducerConfig config;

    public BatchSender(SendDispatcher dispatcher, ProducerConfig config) {
        this.dispatcher = dispatcher;
        this.config = config;
    }

    /** See {@code Producer.send(List)}. */
    public List<SendResult> send(List<Message> messages) {
        PendingBatch batch = start(messages, /* callerWaits= */ true);
        var unused = SendDispatcher.await(batch);
        return batch.results();
    }

    /** Starts the send. A refusal at the start also fails the future, instead of being thrown. */
    public CompletableFuture<List<SendResult>> sendAsync(List<Message> messages) {
        CompletableFuture<List<SendResult>> results = new CompletableFuture<>();
        try {
            PendingBatch batch = start(messages, /* callerWaits= */ false);
            var unused = batch.whenComplete((first, failure) -> {
                if (failure == null) {
                    results.complete(batch.results());
                } else {
                    results.completeExceptionally(failure);
                }
            });
        } catch (SendException e) {
            results.completeExceptionally(e);
        }
        return results;
    }

    private PendingBatch start(List<Message> messages, boolean callerWaits) {
        Settings.given("batch", messages);
        try {
            requireAlike(messages);
        } catch (RuntimeException e) {
            messages.stream().filter(Objects::nonNull).forEach(message -> dispatcher.failedEarly(message, e));
            throw e;
        }
        return dispatcher.start(messages, Address.OF_THE_MESSAGE, () -> build(messages, callerWaits));
    }

    private PendingBatch build(List<Message> given, boolean callerWaits) {
        List<Message> messages = given.stream().map(dispatcher::copyToSend).toList();
        long now = ClientRuntime.monotonicMillis();
        long deadline = now + config.sendTimeout().toMillis();
        QueueChoice queue = queueOf(messages, deadline);
        List<PendingSend> parts = new ArrayList<>(messages.size());
        try {
            for (Message message : messages) {
                parts.add(dispatcher.pend(message, Map.of(), queue, now, deadline, /* callerWaits= */ false));
            }
            return join(messages, parts, callerWaits);
        } catch (SendRefusedException e) {
            parts.forEach(part -> part.completeExceptionally(e)); // ends their traces
            throw e;
        }
    }

    private QueueChoice queueOf(List<Message> messages, long deadline) {
        try {
            return dispatcher.queueOf(messages.get(0), Address.OF_THE_MESSAGE, deadline);
        } catch (SendRefusedException e) {
            // The dispatcher has reported the first message.
            messages.subList(1, messages.size()).forEach(message -> dispatcher.traceRefusal(message, e));
            throw e;
        }
    }

    /** Checks the stock clients' rules for a batch, and that all messages belong in the same queue. */
    private static void requireAlike(List<Message> messages) {
        if (messages.isEmpty()) {
            throw new IllegalArgumentException("a batch needs at least one message");
        }
        Message first = Settings.given("message", messages.get(0));
        for (Message message : messages) {
            Settings.given("message", message);
            if (!message.topic().equals(first.topic())) {
                throw new IllegalArgumentException(
                        "a batch must go to one topic, got " + first.topic() + " and " + message.topic());
            }
            if (!Objects.equals(message.shardingKey(), first.shardingKey())) {
                throw new IllegalArgumentException("a batch must have one sharding key or none, got "
                        + first.shardingKey() + " and " + message.shardingKey());
            }
            if (message.priority() != first.priority()) {
                throw new IllegalArgumentException(
                        "the messages of a batch go to one queue, so they must have one priority");
            }
            if (message.isDelayed() || message.name() != null) {
                throw new IllegalArgumentException("messages of a batch cannot be delayed or named, got " + message);
            }
        }
    }

    private PendingBatch join(List<Message> messages, List<PendingSend> parts, boolean callerWaits) {
        int sysFlag = parts.get(0).sysFlag();
        // A batch has one compression flag. If the parts differ, send all bodies uncompressed.
        boolean alike = parts.stream().allMatch(part -> part.sysFlag() == sysFlag);
        List<BatchBody.Inner> encoded = new ArrayList<>(parts.size());
        long bytes = 0;
        for (int i = 0; i < parts.size(); i++) {
            PendingSend part = parts.get(i);
            byte[] body = alike ? part.body() : messages.get(i).body();
            byte[] properties = part.properties().getBytes(StandardCharsets.UTF_8);
            encoded.add(BatchBody.Inner.of(part.flag(), body, properties));
            bytes += BatchBody.MIN_INNER_SIZE + body.length + properties.length;
        }
        if (bytes > config.maxMessageBytes()) {
            throw new SendRefusedException(
                    Reason.REJECTED,
                    SendRefusedException.NO_CODE,
                    "the " + parts.size() + " messages of the batch have " + bytes
                            + " bytes with their properties, at most " + config.maxMessageBytes()
                            + " are allowed together");
        }
        return new PendingBatch(parts, BatchBody.encode(encoded), alike ? sysFlag : SysFlag.UNIQUE_ID, callerWaits);
    }
}
