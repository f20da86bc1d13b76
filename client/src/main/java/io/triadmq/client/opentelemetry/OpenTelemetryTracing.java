package io.triadmq.client.opentelemetry;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.Tracing;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates a span for each send and for each call of a listener, by OpenTelemetry's conventions for messaging. The send's
 * context travels in the message as W3C {@code traceparent}, so that the consumption belongs to the same trace; while the
 * listener runs, its span is the current one. Needs the library {@code io.opentelemetry:opentelemetry-api}.
 *
 * <p>Thread-safe.
 *
 * <p>OpenTelemetry's Java agent does not know this client, so with the agent pass {@code new
 * OpenTelemetryTracing(GlobalOpenTelemetry.get())}.
 */
public final class OpenTelemetryTracing implements Tracing {
    private static final TextMapPropagator W3C = W3CTraceContextPropagator.getInstance();

    private static final TextMapGetter<ReceivedMessage> PROPERTIES = new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(ReceivedMessage message) {
            return message.properties().keySet();
        }

        @Override
        public @Nullable String get(@Nullable ReceivedMessage message, String name) {
            return message == null ? null : message.property(name);
        }
    };

    /** The error type of a failed listener call. The tracing does not see the listener's exception. */
    private static final String NOT_CONSUMED = "not_consumed";

    private final Tracer tracer;

    /** Uses this instance's tracer named {@code io.triadmq.client}. */
    public OpenTelemetryTracing(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer("io.triadmq.client");
    }

    /** Starts a producer span, and adds its context to the message's properties. */
    @Override
    public Sending sending(Send send, BiConsumer<String, String> properties) {
        Span span = builder("send", send.message().topic(), send.clientId())
                .setSpanKind(SpanKind.PRODUCER)
                .setAttribute("messaging.message.id", send.msgId())
                .setAttribute(
                        "messaging.destination.partition.id",
                        send.queue().brokerName() + "/" + send.queue().queueId())
                .setAttribute("messaging.message.body.size", send.message().body().length)
                .startSpan();
        if (send.message().tag() != null) {
            span.setAttribute("messaging.rocketmq.message.tag", send.message().tag());
        }
        W3C.inject(Context.current().with(span), properties, (carrier, name, value) -> {
            if (carrier != null) {
                carrier.accept(name, value);
            }
        });
        return (stored, failure) -> {
            if (failure != null) {
                span.setAttribute("error.type", failure.getClass().getName());
                span.setStatus(StatusCode.ERROR, String.valueOf(failure.getMessage()));
            }
            span.end();
        };
    }

    @Override
    public boolean supportsBatches() {
        return true;
    }

    /** Starts a consumer span that links to each message's send, and makes it the current span. */
    @Override
    @SuppressWarnings("MustBeClosedChecker") // closed on the same thread when the listener has returned
    public Consuming consuming(Consumption consumption) {
        List<ReceivedMessage> messages = consumption.messages();
        ReceivedMessage first = messages.get(0);
        SpanBuilder builder = builder("process", first.topic(), consumption.clientId())
                .setSpanKind(SpanKind.CONSUMER)
                .setAttribute("messaging.consumer.group.name", consumption.group());
        for (ReceivedMessage each : messages) {
            SpanContext sender = Span.fromContext(W3C.extract(Context.root(), each, PROPERTIES))
                    .getSpanContext();
            if (sender.isValid()) {
                builder.addLink(sender);
            }
        }
        if (messages.size() == 1) {
            builder.setAttribute("messaging.message.id", first.msgId());
            builder.setParent(W3C.extract(Context.current(), first, PROPERTIES));
        } else {
            builder.setAttribute("messaging.batch.message_count", messages.size());
        }
        Span span = builder.startSpan();
        return new Consuming() {
            private Scope scope = span.makeCurrent();

            @Override
            public void ended(boolean consumed) {
                scope.close();
                if (!consumed) {
                    span.setAttribute("error.type", NOT_CONSUMED);
                    span.setStatus(StatusCode.ERROR);
                }
                span.end();
            }

            @Override
            public void suspend() {
                scope.close();
            }

            @Override
            public void resume() {
                scope = span.makeCurrent();
            }
        };
    }

    private SpanBuilder builder(String operation, String topic, String clientId) {
        return tracer.spanBuilder(operation + " " + topic)
                .setAttribute("messaging.system", "rocketmq")
                .setAttribute("messaging.operation.name", operation)
                .setAttribute("messaging.operation.type", operation)
                .setAttribute("messaging.destination.name", topic)
                .setAttribute("messaging.client.id", clientId);
    }
}
