package io.triadmq.protocol.body;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message that a listener has not finished for a long time.
 *
 * @param failures calls that have failed on it; 0 while the first call runs
 */
public record ListenerStall(String topic, int queueId, long queueOffset, long seconds, int failures) {
    /** Bounds the header field with several stalls. */
    private static final int MAX_LISTED = 64;

    /** The value of a header field with several stalls; null for none. */
    public static @Nullable String encodeAll(List<ListenerStall> stalls) {
        return stalls.isEmpty()
                ? null
                : stalls.stream().limit(MAX_LISTED).map(ListenerStall::encode).collect(Collectors.joining(","));
    }

    /** Leaves out the malformed stalls. */
    public static List<ListenerStall> decodeAll(@Nullable String field) {
        return Stream.ofNullable(field)
                .flatMap(all -> Stream.of(all.split(",", MAX_LISTED + 1)))
                .limit(MAX_LISTED)
                .flatMap(one -> Stream.ofNullable(decode(one)))
                .toList();
    }

    /** The value of the header field. */
    public String encode() {
        return topic + " " + queueId + " " + queueOffset + " " + seconds + " " + failures;
    }

    /** Null for a missing or malformed field, because a report must not fail the lock renewal that carries it. */
    public static @Nullable ListenerStall decode(@Nullable String field) {
        String[] parts = field == null ? new String[0] : field.split(" ", -1);
        try {
            return parts.length < 5
                    ? null
                    : new ListenerStall(
                            parts[0],
                            Integer.parseInt(parts[1]),
                            Long.parseLong(parts[2]),
                            Long.parseLong(parts[3]),
                            Integer.parseInt(parts[4]));
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
