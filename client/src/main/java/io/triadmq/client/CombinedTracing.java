package io.triadmq.client;

import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Passes each event to two {@link Tracing}s. They begin in order and end in reverse order, so that scopes nest.
 *
 * <p>An exception is rethrown after both have had the event. An exception at the beginning is rethrown at the end, because
 * the other {@code Tracing} must still see that end.
 */
final class CombinedTracing implements Tracing {
    private final Tracing first;
    private final Tracing second;

    CombinedTracing(Tracing first, Tracing second) {
        if (second == null) {
            throw new IllegalArgumentException("other must not be null");
        }
        this.first = first;
        this.second = second;
    }

    @Override
    public Sending sending(Send send, BiConsumer<String, String> properties) {
        Sending outer = beginSend(() -> first.sending(send, properties));
        Sending inner = beginSend(() -> second.sending(send, properties));
        return nest(outer, inner);
    }

    private static Sending nest(Sending outer, Sending inner) {
        return (stored, failure) -> both(() -> inner.ended(stored, failure), () -> outer.ended(stored, failure));
    }

    @Override
    public void writingToOutbox(Send send, BiConsumer<String, String> properties) {
        both(() -> first.writingToOutbox(send, properties), () -> second.writingToOutbox(send, properties));
    }

    @Override
    public Sending relaying(Send send) {
        return nest(beginSend(() -> first.relaying(send)), beginSend(() -> second.relaying(send)));
    }

    @Override
    public boolean supportsBatches() {
        return first.supportsBatches() && second.supportsBatches();
    }

    @Override
    public Consuming consuming(Consumption consumption) {
        Consuming outer = beginCall(() -> first.consuming(consumption));
        Consuming inner = beginCall(() -> second.consuming(consumption));
        return new Consuming() {
            @Override
            public void ended(boolean consumed) {
                both(() -> inner.ended(consumed), () -> outer.ended(consumed));
            }

            @Override
            public void suspend() {
                both(inner::suspend, outer::suspend);
            }

            @Override
            public void resume() {
                both(outer::resume, inner::resume);
            }
        };
    }

    @Override
    public void refused(String group, Message message, SendRefusedException refusal) {
        both(() -> first.refused(group, message, refusal), () -> second.refused(group, message, refusal));
    }

    @Override
    public void expired(String group, ReceivedMessage message) {
        both(() -> first.expired(group, message), () -> second.expired(group, message));
    }

    private static void both(Runnable one, Runnable other) {
        try {
            one.run();
        } finally {
            other.run();
        }
    }

    private static Sending beginSend(Supplier<Sending> begin) {
        try {
            return begin.get();
        } catch (RuntimeException | LinkageError e) {
            return (stored, failure) -> {
                throw e;
            };
        }
    }

    private static Consuming beginCall(Supplier<Consuming> begin) {
        try {
            return begin.get();
        } catch (RuntimeException | LinkageError e) {
            return consumed -> {
                throw e;
            };
        }
    }
}
