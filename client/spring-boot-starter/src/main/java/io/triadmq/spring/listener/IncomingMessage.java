package io.triadmq.spring.listener;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.TriadClientException;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.spring.DeadLetterException;
import io.triadmq.spring.PayloadConverter;
import io.triadmq.spring.TriadHeaders;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.Temporal;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionFailedException;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.util.StringUtils;

/** Converts a received message to payload and headers. A fault of the message itself is a {@link DeadLetterException}. */
record IncomingMessage(ReceivedMessage message, PayloadConverter converter, String methodName) {
    Object payload(Type type) throws IOException {
        String target = "the body to " + type.getTypeName();
        byte[] body;
        try {
            body = message.body();
        } catch (TriadClientException e) {
            if (ConversionFaults.isHostFault(e)) {
                throw e;
            }
            throw malformed(target, e);
        }
        Object payload;
        try {
            payload = converter.fromBody(body, type);
        } catch (IOException | RuntimeException e) {
            if (ConversionFaults.isMalformed(e)) {
                throw malformed(target, e);
            }
            throw e;
        }
        if (payload == null) {
            throw malformed(target, new IllegalArgumentException("the payload is null"));
        }
        return payload;
    }

    /** Omits the system's properties, which a send would refuse. */
    Map<String, Object> headers() {
        Map<String, Object> headers = new HashMap<>(message.properties());
        headers.keySet().removeIf(name -> PropertyName.RESERVED.contains(name) || name.startsWith("__"));
        headers.remove(TriadHeaders.TIME_TO_LIVE);
        headers.compute(TriadHeaders.TAG, (name, old) -> message.tag());
        headers.compute(TriadHeaders.KEYS, (name, old) -> message.keys());
        headers.compute(TriadHeaders.SHARDING_KEY, (name, old) -> message.shardingKey());
        headers.compute(TriadHeaders.RECEIVED_NAME, (name, old) -> message.name());
        headers.put(TriadHeaders.RECEIVED_TOPIC, message.topic());
        headers.put(TriadHeaders.RECEIVED_ID, message.msgId());
        headers.put(TriadHeaders.RECEIVED_QUEUE, message.queue());
        headers.put(TriadHeaders.RECEIVED_OFFSET, message.queueOffset());
        headers.put(TriadHeaders.RECEIVED_SENT_AT, Instant.ofEpochMilli(message.bornTimestamp()));
        headers.put(TriadHeaders.RECEIVED_RETRIES, message.reconsumeTimes());
        return headers;
    }

    /** Also finds the system's properties. */
    @Nullable
    Object header(String name, TypeDescriptor type, @Nullable String fallback, boolean required) {
        Object value = headerValue(name, targetOf(type));
        if (value == null) {
            value = message.properties().getOrDefault(name, fallback);
        }
        if (value == null && required) {
            throw new DeadLetterException("header '" + name + "' is missing for " + methodName);
        }
        try {
            return convert(value, type);
        } catch (ConversionFailedException e) {
            throw malformed("header '" + name + "'", e);
        }
    }

    private @Nullable Object headerValue(String name, Class<?> target) {
        return switch (name) {
            case TriadHeaders.NAME -> message.name();
            case TriadHeaders.SHARDING_KEY -> message.shardingKey() != null ? message.shardingKey() : message.name();
            case TriadHeaders.DELAY -> delay(target);
            case TriadHeaders.KEYS -> keys(target);
            default -> headers().get(name);
        };
    }

    private @Nullable Object keys(Class<?> target) {
        String keys = message.keys();
        boolean takesSeveral = Collection.class.isAssignableFrom(target) || Object[].class.isAssignableFrom(target);
        return keys != null && takesSeveral ? StringUtils.tokenizeToStringArray(keys, " ") : keys;
    }

    /** Returns the due time for a parameter that takes a time, and otherwise the delay. Null if the message was not delayed. */
    private @Nullable Object delay(Class<?> target) {
        Instant sentAt = Instant.ofEpochMilli(message.bornTimestamp());
        Instant due = dueTime(sentAt);
        boolean takesTime = Temporal.class.isAssignableFrom(target) || Date.class.isAssignableFrom(target);
        return due == null || takesTime ? due : Duration.between(sentAt, due);
    }

    private @Nullable Instant dueTime(Instant sentAt) {
        String time = message.property(PropertyName.TIMER_DELIVER_MS);
        if (time != null) {
            return Instant.ofEpochMilli(Long.parseLong(time.trim()));
        }
        String millis = message.property(PropertyName.TIMER_DELAY_MS);
        if (millis != null) {
            return sentAt.plusMillis(Long.parseLong(millis.trim()));
        }
        String seconds = message.property(PropertyName.TIMER_DELAY_SEC);
        if (seconds != null) {
            return sentAt.plusSeconds(Long.parseLong(seconds.trim()));
        }
        // Only the brokers know the length of a delay level. The store time tells when the message entered its queue.
        return message.property(PropertyName.DELAY) == null ? null : Instant.ofEpochMilli(message.storeTimestamp());
    }

    static @Nullable Object convert(@Nullable Object value, TypeDescriptor type) {
        Object source = value == null ? null : convertibleForm(value, targetOf(type));
        return source instanceof String text && type.getType() == byte[].class
                ? text.getBytes(UTF_8)
                : ApplicationConversionService.getSharedInstance()
                        .convert(source, TypeDescriptor.forObject(source), type);
    }

    /** Spring converts neither an {@code Instant} to a date with a time, nor a queue to text. */
    private static Object convertibleForm(Object value, Class<?> target) {
        if (value instanceof Instant time && Temporal.class.isAssignableFrom(target)) {
            return time.atZone(ZoneId.systemDefault());
        }
        if (target != byte[].class
                && ApplicationConversionService.getSharedInstance().canConvert(value.getClass(), target)) {
            return value;
        }
        return value.toString();
    }

    private static Class<?> targetOf(TypeDescriptor type) {
        return type.getType() == Optional.class
                ? type.getResolvableType().getGeneric().toClass()
                : type.getType();
    }

    private DeadLetterException malformed(String what, Exception cause) {
        return new DeadLetterException(
                "cannot convert " + what + " for " + methodName + ": " + cause.getMessage(), cause);
    }
}
