package io.triadmq.protocol.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes a time to live, such as {@code 30s}. A bare number is refused, because its unit would be a guess.
 *
 * <p>A time to live is from {@code 1ms} to {@code 365d}, and needs its unit: {@code ms}, {@code s}, {@code m},
 * {@code h} or {@code d}. A send with any other value is refused. A broker of an older release ignores the property:
 * TriadMQ's producer finds that out and refuses the send, but RocketMQ's clients cannot.
 *
 * <p>The time of an outbox row with a delay counts from its due time, and a row that has waited too long is stored as
 * expired. A retry keeps the deadline of the first delivery. A dead letter never expires, and a resend starts the
 * message's own time to live again. A copy by {@code triad topic copy}, or an import of an export, gets the time that
 * the original had left when it was read. {@code triad topic create --ttl off} removes a topic's default.
 *
 * <p>The broker group's clock decides, and a downtime counts. A node that does not know that time, as after a restart
 * without a majority, serves a queue only up to its first message with a time to live. Consumers wait there until the
 * broker group has a leader. TriadMQ's consumers do not depend on their host's clock, and their check before a call may
 * be up to 100 ms late. An expired message does not keep the log from being deleted, and tools show it with its
 * deadline until retention deletes it.
 *
 * <p>After a topic's queues have changed, an ordered consumer group gets newer messages once it has finished the older
 * ones. An expired message does not delay that, unless the consumer group may have received it and has not committed
 * it. A listener may then still work on it, so it counts as unfinished for 15 minutes after its deadline. After a
 * failover, or the restart of a pull consumer with assigned queues, the leader assumes that of each uncommitted
 * message.
 *
 * <p>The lag begins at a consumer group's first unfinished message that is still live. Expired messages behind that one
 * still count, and so does an expired message whose POP lease is not due yet. An expiry does not move the committed
 * offset, which {@code triad group show} lists as {@code SAVED}. RocketMQ's tools subtract that offset from the queue's
 * end, so their lag includes the expired messages. A TriadMQ consumer reports the messages that it drops with its next
 * pull or pop, so {@code triad_consumer_expired_total} lacks those just before it closes. It logs a warning at the
 * first drop, and then at most one a minute.
 */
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
