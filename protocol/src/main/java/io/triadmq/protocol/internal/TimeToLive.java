package io.triadmq.protocol.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes a time to live, such as {@code 30s}. A bare number is refused, because its unit would be a guess. */
public final class TimeToLive {
    /** Completes "expected ..." in a refusal. */
    public static final String LIMITS = "a duration from 1ms to 365d, such as 500ms, 30s, 10m, 2h or 7d";

    private static final Duration LONGEST = Duration.ofDays(365);
    private static final Pattern DURATION = Pattern.compile("([0-9]{1,11})(ms|s|m|h|d)");

    private TimeToLive() {}

    /** Returns empty for a text that is malformed or outside the limits. */
    public static Optional<Duration> parse(String text) {
        Matcher parts = DURATION.matcher(text.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        long count = Long.parseLong(parts.group(1));
        Duration duration = switch (parts.group(2)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
        return Optional.of(duration).filter(TimeToLive::isAllowed);
    }

    /** @throws IllegalArgumentException if the duration is outside the limits */
    public static String format(Duration duration) {
        if (!isAllowed(duration)) {
            throw new IllegalArgumentException("the time to live is " + duration + ", expected 1 ms to 365 days");
        }
        long millis = duration.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }

    /** The time to live that is closest to a remaining time, which may be negative. */
    public static String formatRest(long millis) {
        return format(Duration.ofMillis(Math.clamp(millis, 1, LONGEST.toMillis())));
    }

    private static boolean isAllowed(Duration duration) {
        return duration.compareTo(Duration.ofMillis(1)) >= 0 && duration.compareTo(LONGEST) <= 0;
    }
}
