package io.triadmq.client.internal.intercept;

import io.triadmq.client.Message;
import io.triadmq.client.SendInterceptor;
import io.triadmq.protocol.message.PropertyName;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Applies {@link SendInterceptor}s to a message. */
public final class SendInterceptors {
    /** These properties choose a message's queue and its order. A producer reads them from the application's own message too. */
    private static final List<String> FIXED_PROPERTIES = Stream.concat(
                    Stream.of(PropertyName.SHARDING_KEY, PropertyName.PRIORITY, PropertyName.MESSAGE_NAME),
                    PropertyName.DELAYS.stream())
            .toList();

    private SendInterceptors() {}

    /** Returns a copy with the {@link PassedLane} and the interceptors' changes, or the message itself if neither applies. */
    public static Message apply(List<SendInterceptor> interceptors, Message original) {
        Message message = PassedLane.applyTo(original);
        if (interceptors.isEmpty() || message.isCancellation()) {
            return message;
        }
        Message copy = message.copy();
        for (SendInterceptor interceptor : interceptors) {
            interceptor.intercept(copy);
            for (String name : FIXED_PROPERTIES) {
                if (!Objects.equals(
                        message.properties().get(name), copy.properties().get(name))) {
                    throw new IllegalStateException(
                            "the SendInterceptor " + interceptor.getClass().getName() + " has changed " + name
                                    + "; set the sharding key, priority, name and delay before the send");
                }
            }
        }
        return copy;
    }
}
