package io.triadmq.client.consume.internal.orderly;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyContext;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.assignment.LockedQueue;
import io.triadmq.client.consume.internal.listener.ExpiredMessages;
import io.triadmq.client.consume.internal.listener.ListenerErrors;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Settings;
import io.triadmq.protocol.internal.StallCause;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Records why a message of an orderly listener makes no progress although it has not failed. Either the listener
 * returned HOLD, or a framework makes the call wait. The consumer reports that cause to the brokers, so that operators
 * do not look for a hung listener. Thread-safe.
 */
public final class StallCauses {
    private record Position(MessageQueue queue, long offset) {
        static Position of(ReceivedMessage message) {
            return new Position(message.queue(), message.queueOffset());
        }
    }

    private record Note(StallCause cause, long expiresAt) {}

    private final Map<Position, Note> notes = new ConcurrentHashMap<>();

    /** Each retry of a held message renews its note. A note expires when the call after it has stalled by itself. */
    private final long lifetimeMillis;

    private final ListenerErrors errors;

    public StallCauses(Duration stallTime, Duration retryDelay, ListenerErrors errors) {
        this.errors = errors;
        this.lifetimeMillis = stallTime.plus(retryDelay).toMillis();
    }

    /** @param active whether the consumer still begins calls for a queue */
    public OrderlyListener observe(OrderlyListener listener, Predicate<MessageQueue> active, ExpiredMessages expired) {
        return new OrderlyListener() {
            @Override
            public Result consume(List<ReceivedMessage> messages) throws Exception {
                return listener.consume(messages);
            }

            @Override
            public Result consume(List<ReceivedMessage> messages, OrderlyContext context) throws Exception {
                try (ListenerCall call = ListenerCall.open(
                        () -> active.test(context.queue()),
                        () -> messages.forEach(message -> note(message, StallCause.WAITING)))) {
                    Result result = Settings.given(
                            "the listener's result",
                            errors.observe(messages, () -> listener.consume(messages, context)));
                    expired.reportDropsOf(call, messages, result);
                    if (!call.isWithdrawn()) {
                        noteHeld(messages, result);
                    }
                    return result;
                }
            }
        };
    }

    private void noteHeld(List<ReceivedMessage> messages, OrderlyListener.Result result) {
        for (ReceivedMessage message : messages) {
            if (result.of(message).held()) {
                note(message, StallCause.HELD);
            } else if (!notes.isEmpty()) {
                notes.remove(Position.of(message));
            }
        }
    }

    private void note(ReceivedMessage message, StallCause cause) {
        notes.put(Position.of(message), new Note(cause, ClientRuntime.monotonicMillis() + lifetimeMillis));
    }

    StallCause of(MessageQueue queue, long offset) {
        Note note = notes.get(new Position(queue, offset));
        return note == null ? StallCause.ORDERLY_CALL : note.cause();
    }

    String errorOf(MessageQueue queue, LockedQueue.Delivery delivery) {
        return delivery.failures() == 0 ? "" : errors.at(queue, delivery.queueOffset());
    }

    void dropExpired() {
        long now = ClientRuntime.monotonicMillis();
        notes.values().removeIf(note -> now >= note.expiresAt());
    }
}
