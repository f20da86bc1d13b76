package io.triadmq.protocol.internal;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The names that clients and brokers use for lanes. A lane is a consumer group that gets the marked messages of another one. */
public final class LaneNames {
    /** The user property that marks a message for a lane. */
    public static final String PROPERTY = "lane";

    /** Field of a pull's or a pop's response: "true" if any consumer group has lanes, so that {@link #PROPERTY} has this meaning. */
    public static final String IN_USE_FIELD = "lanesInUse";

    /** Completes "expected ..." in the refusal of a name. */
    public static final String RULE = "1 to 63 characters of A-Za-z0-9._-, the first a letter or digit";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private LaneNames() {}

    public static boolean isValid(String lane) {
        return NAME.matcher(lane).matches();
    }

    /** Why offsets are not copied between two lanes, or between a parent and its lane. */
    public static String cloneRefusal(String from, String to) {
        return "cannot clone " + from + " to " + to
                + ": a lane shares no messages with its parent or with another lane";
    }

    /** @throws IllegalArgumentException if the name is null or invalid */
    public static String require(@Nullable String lane) {
        if (lane == null || !isValid(lane)) {
            throw new IllegalArgumentException("the lane is '" + lane + "', expected " + RULE);
        }
        return lane;
    }
}
