package io.triadmq.client.internal.intercept;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.PropertyName;
import org.jspecify.annotations.Nullable;

/** The lane of the messages that this thread's listener handles. A framework sets it, and the thread's sends then carry it. */
public final class PassedLane implements AutoCloseable {
    private record Lane(String name, boolean isStated) {}

    private static final ThreadLocal<@Nullable Lane> CURRENT = new ThreadLocal<>();

    private final @Nullable Lane before;

    private PassedLane(@Nullable Lane before) {
        this.before = before;
    }

    /** Passes the message's lane on until {@link #close}. */
    public static PassedLane of(ReceivedMessage cause) {
        PassedLane scope = new PassedLane(CURRENT.get());
        String name = cause.lane();
        CURRENT.set(name == null ? null : new Lane(name, cause.property(PropertyName.LANE_IS_STATED) != null));
        return scope;
    }

    /** Returns a copy with the thread's lane; the message itself if it has its own lane, or the thread has none. */
    public static Message applyTo(Message message) {
        Lane lane = CURRENT.get();
        if (lane == null || message.properties().containsKey(LaneNames.PROPERTY)) {
            return message;
        }
        // Also a name that no lane can have: such a message must not turn into one for production.
        Message marked = message.copy().putUserProperty(LaneNames.PROPERTY, lane.name());
        return lane.isStated() ? marked.putUserProperty(PropertyName.LANE_IS_STATED, "true") : marked;
    }

    @Override
    public void close() {
        CURRENT.set(before);
    }
}
