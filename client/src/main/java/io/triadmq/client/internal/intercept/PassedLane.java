package io.triadmq.client.internal.intercept;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.protocol.internal.LaneNames;
import org.jspecify.annotations.Nullable;

/** The lane of the messages that this thread's listener handles. A framework sets it, and the thread's sends then carry it. */
public final class PassedLane implements AutoCloseable {
    private static final ThreadLocal<@Nullable String> CURRENT = new ThreadLocal<>();

    private final @Nullable String before;

    private PassedLane(@Nullable String before) {
        this.before = before;
    }

    /** Passes the message's lane on until {@link #close}. */
    public static PassedLane of(ReceivedMessage cause) {
        PassedLane scope = new PassedLane(CURRENT.get());
        CURRENT.set(cause.lane());
        return scope;
    }

    /** Returns a copy with the thread's lane; the message itself if it has its own lane, or the thread has none. */
    public static Message applyTo(Message message) {
        String lane = CURRENT.get();
        return lane == null || message.properties().containsKey(LaneNames.PROPERTY)
                ? message
                // Also a name that no lane can have: such a message must not turn into one for production.
                : message.copy().putUserProperty(LaneNames.PROPERTY, lane);
    }

    @Override
    public void close() {
        CURRENT.set(before);
    }
}
