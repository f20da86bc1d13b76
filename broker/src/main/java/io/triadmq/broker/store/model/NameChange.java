package io.triadmq.broker.store.model;

import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.MessageNames;
import org.jspecify.annotations.Nullable;

/**
 * Describes a send's effect on a named delayed message, which applications can cancel or replace by its name. The send
 * removes the topic's pending message of that name, and usually takes its place.
 *
 * @param name the application's name, qualified with the message's lane if it has one; see {@link #inLane}
 * @param cancels true if the send only removes, so that its own record is never delivered
 */
public record NameChange(String name, boolean cancels) {
    /** The longest name, the separator and the longest lane. */
    public static final int MAX_BYTES = MessageNames.MAX_BYTES + 64;

    /** No application's name has a control character. */
    private static final char SEPARATOR = 0x1F;

    /** The same change among the names of a lane. All invalid lanes share one set of names. */
    public NameChange inLane(@Nullable String lane) {
        return lane == null || lane.isEmpty()
                ? this
                : new NameChange(name + SEPARATOR + (LaneNames.isValid(lane) ? lane : ""), cancels);
    }

    /** The name as the application gave it. That name chooses the queue. */
    public static String withoutLane(String name) {
        int end = name.indexOf(SEPARATOR);
        return end < 0 ? name : name.substring(0, end);
    }
}
