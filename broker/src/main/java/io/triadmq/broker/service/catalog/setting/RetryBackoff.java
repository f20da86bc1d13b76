package io.triadmq.broker.service.catalog.setting;

import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.DelayLevels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The pauses before the retries of a failed message, read from a consumer group's {@code groupRetryPolicy}.
 *
 * @param pauses at least one; the last one also holds for all later retries
 */
public record RetryBackoff(List<Duration> pauses) {
    /** A gRPC consumer pauses by changing the invisible duration, which has this limit. */
    public static final Duration MAX_PAUSE = Duration.ofHours(12);

    private static final int MAX_PAUSES = 1024;
    private static final String LIST = "customizedRetryPolicy";
    private static final String EXPONENTIAL = "exponentialRetryPolicy";
    private static final List<Duration> ROCKETMQ_DEFAULT =
            DelayLevels.defaults().delays();
    private static final JsonMapper JSON = JsonMappers.plain();

    public RetryBackoff {
        pauses = pauses.stream()
                .map(pause -> pause.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : pause)
                .toList();
    }

    /** @param failures before the current one */
    public Duration pause(int failures) {
        return pauses.get(Math.min(failures, pauses.size() - 1));
    }

    /** The factor by which the pauses grow until they reach the longest; empty if they follow no such rule. */
    public OptionalDouble growth() {
        long max = Collections.max(pauses).toMillis();
        double expected = (double) pause(0).toMillis();
        double factor = Math.max(1, pause(1).toMillis() / Math.max(1, expected));
        for (Duration pause : pauses) {
            if (Math.round(expected) != pause.toMillis()) {
                return OptionalDouble.empty();
            }
            expected = Math.min((double) max, expected * factor);
        }
        return OptionalDouble.of(factor);
    }

    /** RocketMQ's tools can send this list although the user has chosen no policy. */
    public boolean isRocketMqDefault() {
        return pauses.equals(ROCKETMQ_DEFAULT);
    }

    /** Null without a policy, and for a malformed one that an earlier release has stored. */
    public static @Nullable RetryBackoff of(GroupSettings group) {
        String policy = group.retryPolicy();
        try {
            return policy == null ? null : parse(JSON.readTree(policy));
        } catch (JacksonException | IllegalArgumentException e) {
            return null; // IgnoredSettings reports it
        }
    }

    /** Why the policy cannot be obeyed; null if it can. */
    public static @Nullable String problemOf(JsonNode policy) {
        try {
            var unused = parse(policy);
            return null;
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
    }

    private static @Nullable RetryBackoff parse(JsonNode policy) {
        // Some versions of RocketMQ repeat the chosen part as retryPolicy.
        requireKeys(policy, List.of("type", LIST, EXPONENTIAL, "retryPolicy"));
        String type = text(policy, "type", "CUSTOMIZED");
        boolean exponential = type.equalsIgnoreCase("EXPONENTIAL");
        if (!exponential && !type.equalsIgnoreCase("CUSTOMIZED")) {
            throw wrong("the type '" + type + "'", "CUSTOMIZED or EXPONENTIAL");
        }
        String own = exponential ? EXPONENTIAL : LIST;
        String other = exponential ? LIST : EXPONENTIAL;
        if (!policy.hasNonNull(own) && !policy.path(other).isEmpty()) {
            throw wrong("the type " + type + " with " + other, own);
        }
        return exponential ? exponential(policy.path(own)) : list(policy.path(own));
    }

    private static @Nullable RetryBackoff list(JsonNode part) {
        requireKeys(part, List.of("next"));
        if (!part.hasNonNull("next")) {
            return null;
        }
        JsonNode next = part.path("next");
        if (!next.isArray() || next.isEmpty() || next.size() > MAX_PAUSES) {
            throw wrong("an unusable value for next", "a list of 1 to " + MAX_PAUSES + " pauses in milliseconds");
        }
        List<Duration> pauses = new ArrayList<>();
        next.forEach(pause -> pauses.add(Duration.ofMillis(number("the pause", pause.asString(""), 0))));
        return new RetryBackoff(pauses);
    }

    /** The defaults are RocketMQ's. */
    private static RetryBackoff exponential(JsonNode part) {
        requireKeys(part, List.of("initial", "max", "multiplier"));
        long max = number("max", text(part, "max", "7200000"), 0);
        long multiplier = number("multiplier", text(part, "multiplier", "2"), 1);
        long pause = Math.min(max, number("initial", text(part, "initial", "5000"), 0));
        List<Duration> pauses = new ArrayList<>();
        for (long last = -1; pause > last; pause = Math.min(max, pause * multiplier)) {
            pauses.add(Duration.ofMillis(pause));
            last = pause;
        }
        return new RetryBackoff(pauses);
    }

    /** An array or an object gives an empty text, which is invalid, and not the default. */
    private static String text(JsonNode part, String key, String otherwise) {
        return part.hasNonNull(key) ? part.path(key).asString("") : otherwise;
    }

    private static long number(String name, String text, long least) {
        long value = text.matches("[0-9]{1,9}(\\.0+)?") ? (long) Double.parseDouble(text) : -1;
        if (value < least || value > MAX_PAUSE.toMillis()) {
            throw wrong(name + " '" + text + "'", "a whole number from " + least + " to " + MAX_PAUSE.toMillis());
        }
        return value;
    }

    private static void requireKeys(JsonNode part, List<String> keys) {
        if (!part.isObject() && !part.isNull() && !part.isMissingNode()) {
            throw wrong(part.toString(), "an object with " + String.join(", ", keys));
        }
        for (Map.Entry<String, JsonNode> field : part.properties()) {
            if (!keys.contains(field.getKey())) {
                throw wrong("the key '" + field.getKey() + "'", String.join(", ", keys));
            }
        }
    }

    private static IllegalArgumentException wrong(String found, String expected) {
        return new IllegalArgumentException("groupRetryPolicy has " + found + ", expected " + expected);
    }
}
