package io.triadmq.ops.console.web;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * Formats numbers, sizes and times for the console, and parses times. Times are in the zone of the console's machine.
 */
public final class Formats {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    private Formats() {}

    /** Formats a value for display. Numbers get thousands separators. */
    public static String text(Object value) {
        if (value instanceof Long || value instanceof Integer) {
            return String.format(Locale.ROOT, "%,d", ((Number) value).longValue());
        }
        if (value instanceof Double number) {
            return String.format(Locale.ROOT, "%,.1f", number);
        }
        return value instanceof Instant time ? TIME.format(time) : value.toString();
    }

    /** A time without its seconds. */
    public static String minute(Instant time) {
        return text(time).substring(0, "yyyy-MM-dd HH:mm".length());
    }

    /** A time without its milliseconds. */
    public static String second(Instant time) {
        return text(time).substring(0, "yyyy-MM-dd HH:mm:ss".length());
    }

    /** A duration in its two largest units, such as {@code 3 min 20 s}. */
    public static String duration(long millis) {
        Duration time = Duration.ofMillis(millis);
        if (time.toDays() > 0) {
            return time.toDays() + " d " + time.toHoursPart() + " h";
        }
        if (time.toHours() > 0) {
            return time.toHours() + " h " + time.toMinutesPart() + " min";
        }
        if (time.toMinutes() > 0) {
            return time.toMinutes() + " min " + time.toSecondsPart() + " s";
        }
        return millis >= 1_000 ? text(millis / 1_000.0) + " s" : millis + " ms";
    }

    public static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        int power = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return text(bytes / (double) (1L << (10 * power))) + " " + UNITS.get(power - 1);
    }

    /** A time as the value of a {@code datetime-local} input. */
    public static String inputTime(Instant time) {
        return text(time).replace(' ', 'T');
    }

    /** Converts the value of a {@code datetime-local} input to epoch milliseconds. */
    public static long millis(String time) {
        try {
            return LocalDateTime.parse(time)
                    .atZone(ZoneId.systemDefault())
                    .toInstant()
                    .toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw Problem.badInput("noTime", time);
        }
    }
}
