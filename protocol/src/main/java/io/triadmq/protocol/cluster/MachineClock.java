package io.triadmq.protocol.cluster;

import io.triadmq.protocol.env.Environment;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A reading of one machine's wall clock. A leader's claim carries its own. A NameServer's answer carries the NameServer's, and those
 * of some other broker groups.
 *
 * @param bootId tells machines apart; 0 if the system has none
 */
public record MachineClock(long bootId, long millis) {
    /** The optional header field of a claim and of its answer. */
    public static final String FIELD = "clocks";

    /** The most readings that a field holds. */
    public static final int MAX_COUNT = 5;

    public static MachineClock now() {
        Environment environment = Environment.current();
        return new MachineClock(environment.bootId(), environment.currentTimeMillis());
    }

    public static String format(List<MachineClock> clocks) {
        return clocks.stream().map(it -> it.bootId + ":" + it.millis).collect(Collectors.joining(","));
    }

    /** Empty for a field that is absent or malformed. */
    public static List<MachineClock> parse(@Nullable String field) {
        try {
            return field == null
                    ? List.of()
                    : Arrays.stream(field.split(",", MAX_COUNT))
                            .map(text -> text.split(":", 2))
                            .filter(parts -> parts.length == 2)
                            .map(parts -> new MachineClock(Long.parseLong(parts[0]), Long.parseLong(parts[1])))
                            .toList();
        } catch (NumberFormatException malformed) {
            return List.of();
        }
    }
}
