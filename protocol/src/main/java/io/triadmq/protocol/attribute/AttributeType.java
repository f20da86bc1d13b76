package io.triadmq.protocol.attribute;

import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.NameRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values that an attribute accepts, and how they are read from text.
 *
 * @param placeholder stands for a value in the help of {@code triad}, such as {@code N}
 * @param limits completes "expected ..." in a refusal, such as {@code 1 to 10}
 * @param parser returns empty for a text that is malformed or outside the limits
 */
public record AttributeType<T>(String placeholder, String limits, Function<String, Optional<T>> parser) {
    /** {@code true} or {@code false}. The flag of such an attribute takes no value, and has a {@code --no-} form. */
    public static final AttributeType<Boolean> BOOLEAN = new AttributeType<>(
            "BOOLEAN",
            "true or false",
            text -> text.equals("true") || text.equals("false")
                    ? Optional.of(Boolean.valueOf(text))
                    : Optional.empty());

    /** Any text. */
    public static final AttributeType<String> TEXT = new AttributeType<>("TEXT", "any text", Optional::of);

    /** A team's name, which is safe in a shell, a URL and a metric's label. The empty text stands for no team. */
    static final AttributeType<String> TEAM = new AttributeType<>(
            "TEAM",
            "up to 63 characters of A-Za-z0-9._-, the first a letter or digit",
            matching(Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]{0,62})?")));

    /** A lane's name. The empty text stands for no lane. */
    static final AttributeType<String> LANE = new AttributeType<>(
            "LANE",
            LaneNames.RULE,
            text -> Optional.of(text).filter(name -> name.isEmpty() || LaneNames.isValid(name)));

    /** A consumer group's name. The empty text stands for none. */
    static final AttributeType<String> GROUP = new AttributeType<>(
            "GROUP",
            "the name of a consumer group",
            text -> Optional.of(text).filter(name -> name.isEmpty() || NameRules.oldGroupProblem(name) == null));

    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");
    private static final Pattern SECONDS_OR_MINUTES = Pattern.compile("([0-9]{1,4})([sm])");

    /** A whole number; both limits are allowed. */
    public static AttributeType<Long> number(long min, long max) {
        return new AttributeType<>(
                "N",
                min + " to " + max,
                text -> Optional.of(text)
                        .filter(NUMBER.asMatchPredicate())
                        .map(Long::valueOf)
                        .filter(value -> value >= min && value <= max));
    }

    /** Seconds or minutes, written as {@code 30s} or {@code 10m}. The limits are written so too, and both are allowed. */
    public static AttributeType<Duration> duration(String min, String max) {
        Duration shortest = parseDuration(min).orElseThrow();
        Duration longest = parseDuration(max).orElseThrow();
        return new AttributeType<>(
                "DURATION",
                min + " to " + max,
                text -> parseDuration(text)
                        .filter(value -> value.compareTo(shortest) >= 0 && value.compareTo(longest) <= 0));
    }

    /** One of some words, with their case. */
    public static AttributeType<String> oneOf(String... words) {
        List<String> allowed = List.of(words);
        return new AttributeType<>(
                "WORD",
                "one of " + String.join(", ", allowed),
                text -> Optional.of(text).filter(allowed::contains));
    }

    private static Function<String, Optional<String>> matching(Pattern pattern) {
        return text -> Optional.of(text).filter(pattern.asMatchPredicate());
    }

    private static Optional<Duration> parseDuration(String text) {
        Matcher parts = SECONDS_OR_MINUTES.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        long count = Long.parseLong(parts.group(1));
        return Optional.of(parts.group(2).equals("s") ? Duration.ofSeconds(count) : Duration.ofMinutes(count));
    }
}
