package io.triadmq.client.consume.internal.listener;

import io.triadmq.client.Fate;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.internal.SendStamps;
import io.triadmq.client.route.BrokerGroup;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendBackField;
import io.triadmq.protocol.internal.explain.FailureReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a failed message back to the broker. The broker redelivers it later, or dead-letters it at the retry limit, and
 * deduplicates retries of the request. Thread-safe, never blocks.
 */
public final class SendBack {
    /** Delay level that lets the broker choose: longer with each attempt. */
    private static final int BROKER_CHOOSES = 0;

    /** Delay level that means: no more attempts. */
    private static final int NO_MORE = -1;

    /**
     * The timeout is long, because after it the consumer retries locally a message that the broker may have accepted.
     * The broker recognises a retry for 30 s after the last attempt that it has stored. If it is too busy for that long, the
     * consumer group gets the message twice.
     */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ClientRuntime runtime;
    private final String consumerGroup;
    private final ListenerErrors errors;
    private final SendStamps stamps = new SendStamps();

    /** Null uses the consumer group's setting. */
    private final @Nullable String maxReconsumeTimes;

    /** @param maxReconsumeTimes the retry limit; -1 uses the consumer group's setting */
    public SendBack(ClientRuntime runtime, String consumerGroup, int maxReconsumeTimes, ListenerErrors errors) {
        this.errors = errors;
        this.runtime = runtime;
        this.consumerGroup = consumerGroup;
        this.maxReconsumeTimes = maxReconsumeTimes < 0 ? null : Integer.toString(maxReconsumeTimes);
    }

    /** Moves a message to the dead-letter topic at an operator's request, in place of its next attempt. */
    public CompletableFuture<Void> skip(ReceivedMessage message) {
        FailureReport report =
                new FailureReport(message.reconsumeTimes(), errors.take(message).error(), /* skipped= */ true);
        return sendReference(message, new Fate(Fate.Kind.DEAD_LETTER, null), report);
    }

    /** As {@link #send}, for a message whose listener call has not returned within its timeout. */
    public CompletableFuture<Void> sendOverdue(ReceivedMessage message, Fate fate) {
        FailureReport report = new FailureReport(
                message.reconsumeTimes() + 1,
                "the listener's call has timed out",
                /* skipped= */ false,
                /* overdue= */ true);
        return sendReference(message, fate, report);
    }

    /** As {@link #send}, but moves the message to the dead-letter topic. */
    public CompletableFuture<Void> deadLetter(ReceivedMessage message, Fate fate) {
        return send(message, new Fate(Fate.Kind.DEAD_LETTER, null, fate.reason(), fate.held()));
    }

    /**
     * Completes when the broker has accepted the message; fails with {@link RequestFailedException}.
     *
     * @param fate the listener's result: a retry or a dead letter
     */
    public CompletableFuture<Void> send(ReceivedMessage message, Fate fate) {
        FailureReport report = errors.take(message);
        if (fate.reason() == null) {
            return sendReference(message, fate, report);
        }
        // Only a copy can carry the reason. A broker may refuse the copy, for its size or a quota, and still accept a
        // reference.
        return sendCopy(message, fate)
                .handle((answer, failure) -> failure == null && answer.code() == ResponseCode.SUCCESS)
                .thenCompose(stored ->
                        stored ? CompletableFuture.completedFuture(null) : sendReference(message, fate, report));
    }

    private CompletableFuture<Void> sendReference(ReceivedMessage message, Fate fate, FailureReport report) {
        int level = fate.kind() == Fate.Kind.DEAD_LETTER ? NO_MORE : BROKER_CHOOSES;
        Duration delay = fate.delay();
        String delayMillis = delay == null ? null : Long.toString(delay.toMillis());
        return runtime.calls()
                .call(
                        runtime.routes().group(message.queue().brokerName()),
                        () -> report.addTo(Command.request(RequestCode.CONSUMER_SEND_MSG_BACK))
                                .with("offset", message.commitLogOffset())
                                .with("group", consumerGroup)
                                .with("delayLevel", level)
                                .with(SendBackField.DELAY_MILLIS, delayMillis)
                                .with("originMsgId", message.msgId())
                                .with("originTopic", message.topic())
                                .with("unitMode", "false")
                                .with("maxReconsumeTimes", maxReconsumeTimes),
                        TIMEOUT)
                .thenCompose(answer -> answer.fields().booleanOr(SendBackField.GONE, false)
                        ? sendCopy(message, fate)
                        : CompletableFuture.completedFuture(answer))
                .thenApply(answer -> {
                    if (answer.code() != ResponseCode.SUCCESS) {
                        throw new RequestFailedException(
                                answer.code(), "sending back: code " + answer.code() + " " + answer.remark());
                    }
                    return null;
                });
    }

    /** Sends the whole message. */
    private CompletableFuture<Command> sendCopy(ReceivedMessage message, Fate fate) {
        SendStamps.Stamp stamp = stamps.acquire();
        BrokerGroup group = runtime.routes().group(message.queue().brokerName());
        Supplier<Command> copy =
                () -> ResentMessage.request(message, fate, consumerGroup, maxReconsumeTimes, runtime.namespace());
        return runtime.calls()
                .call(group, () -> stamp.addTo(copy.get()), TIMEOUT)
                .whenComplete((answer, failure) -> stamps.release(stamp));
    }
}
