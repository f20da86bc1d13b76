package io.triadmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.protocol.internal.TimeToLive;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.Assert;

/** Writes the headers of a Spring message into a message to send. */
final class OutgoingHeaders {
    /** These have a meaning only in the sender's process. */
    private static final Set<String> LOCAL = Set.of(
            MessageHeaders.ID, MessageHeaders.TIMESTAMP, MessageHeaders.REPLY_CHANNEL, MessageHeaders.ERROR_CHANNEL);

    private OutgoingHeaders() {}

    static void copy(MessageHeaders headers, Message message) {
        headers.forEach((name, value) -> {
            try {
                put(message, name, value);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("cannot send header '" + name + "': " + e.getMessage(), e);
            }
        });
    }

    private static void put(Message message, String name, @Nullable Object value) {
        if (value == null || LOCAL.contains(name) || name.startsWith(TriadHeaders.RECEIVED)) {
            return;
        }
        switch (name) {
            case TriadHeaders.TAG -> message.withTag(text("tag", value));
            case TriadHeaders.KEYS ->
                message.withKeys(
                        value instanceof Collection<?> keys
                                ? keys.stream().map(key -> text("key", key)).toList()
                                : List.of(text("key", value).strip().split(" +")));
            case TriadHeaders.SHARDING_KEY -> message.withShardingKey(text("key", value));
            case TriadHeaders.NAME -> message.withName(text("name", value));
            case TriadHeaders.TIME_TO_LIVE -> message.withTimeToLive(timeToLive(value));
            case TriadHeaders.DELAY -> {
                if (value instanceof Duration delay) {
                    message.withDelay(atLeastZero(delay));
                } else {
                    Assert.isInstanceOf(Instant.class, value, "expected a Duration or an Instant, got ");
                    message.withDeliverAt((Instant) value);
                }
            }
            default ->
                message.putUserProperty(name, value instanceof byte[] bytes ? utf8(bytes) : text("value", value));
        }
    }

    private static Duration timeToLive(Object value) {
        return value instanceof Duration duration
                ? duration
                : TimeToLive.parse(value.toString())
                        .orElseThrow(
                                () -> new IllegalArgumentException("expected " + TimeToLive.LIMITS + ", got " + value));
    }

    /** The time until a deadline is negative if the deadline has just passed. */
    static Duration atLeastZero(Duration delay) {
        Assert.notNull(delay, "the delay must not be null");
        return delay.isNegative() ? Duration.ZERO : delay;
    }

    private static String utf8(byte[] bytes) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("properties are text, and the bytes are not UTF-8", e);
        }
    }

    /** Refuses the default {@code toString()}, with which equal keys would go to different queues and lose their order. */
    static String text(String role, Object value) {
        Assert.notNull(value, () -> "the " + role + " must not be null");
        String text = value.toString();
        Assert.hasLength(text, () -> "the " + role + " must not be empty");
        Assert.isTrue(
                !text.startsWith(value.getClass().getName() + "@"),
                () -> "a " + role + " of type " + value.getClass().getTypeName()
                        + " has no toString() that gives its value");
        return text;
    }
}
