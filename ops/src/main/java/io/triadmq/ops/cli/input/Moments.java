package io.triadmq.ops.cli.input;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.env.Environment;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats the times and durations of the command line. A time without a zone is in this machine's zone.
 *
 * <p>A {@code TIME} is {@code 2026-12-17T10:00}, {@code 2026-12-17}, an age such as {@code 90m} (units {@code ms},
 * {@code s}, {@code m}, {@code h}, {@code d}), milliseconds since 1970, {@code begin} or {@code now}. {@code TZ}
 * chooses the zone, and a printed time has its offset.
 */
public final class Moments {
    private static final Pattern AGO = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");
    /**
     * Epoch milliseconds of the years 2001 to 2286. Shorter numbers are rejected: epoch seconds would be misread as
     * January 1970.
     */
    private static final Pattern MILLIS = Pattern.compile("\\d{13}");

    private Moments() {}

    /**
     * Reads a date in any form of {@link Timestamps}, {@code 90m} (so long ago), milliseconds since 1970, {@code begin} or
     * {@code now}.
     *
     * @return milliseconds since 1970; {@link Long#MAX_VALUE} for {@code now}
     */
    public static long parse(String text) {
        String given = text.strip();
        Matcher ago = AGO.matcher(given);
        if (given.equalsIgnoreCase("now") || given.equalsIgnoreCase("end")) {
            return Long.MAX_VALUE;
        } else if (given.equalsIgnoreCase("begin") || given.equals("0")) {
            return 0;
        } else if (ago.matches()) {
            return Environment.current().currentTimeMillis() - Long.parseLong(ago.group(1)) * millis(ago.group(2));
        } else if (MILLIS.matcher(given).matches()) {
            return Long.parseLong(given);
        } else if (given.matches("\\d+")) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "'" + text
                            + "' is not a valid time: epoch milliseconds have 13 digits (for seconds add 000), and a"
                            + " date looks like 2026-12-17");
        }
        try {
            Instant time = Timestamps.parse(given);
            if (time != null) {
                return time.toEpochMilli();
            }
        } catch (DateTimeException e) {
            throw new CommandFailure(ExitCode.USAGE, "'" + text + "' is not a valid time: " + e.getMessage());
        }
        throw new CommandFailure(
                ExitCode.USAGE,
                "'" + text
                        + "' is not a valid time; use begin, now, 2026-12-17T10:00, 2026-12-17T10:00+0800, an age such as 90m, or epoch milliseconds");
    }

    /** Reads a length of time such as 30m. */
    public static Duration duration(String text) {
        Matcher length = AGO.matcher(text);
        if (!length.matches()) {
            throw new CommandFailure(
                    ExitCode.USAGE, "expected a length of time such as 90s, 30m, 12h or 7d, got '" + text + "'");
        }
        return Duration.ofMillis(Long.parseLong(length.group(1)) * millis(length.group(2)));
    }

    private static long millis(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
    }

    /**
     * Formats a time in this machine's zone, with milliseconds and the UTC offset. The text is therefore unambiguous on
     * other machines and when daylight saving time ends. Returns null for 0, which means unknown.
     */
    public static @Nullable String text(long millis) {
        return millis <= 0
                ? null
                : DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
                        .format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
    }
}
