package io.triadmq.client.consume.internal.listener;

import io.triadmq.client.CallResult;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.Tracing;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.client.route.GuardedTracing;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps the messages that have expired in a consumer from the application, and reports them to its {@link Tracing}. Thread-safe. */
public final class ExpiredMessages {
    private final @Nullable Tracing tracing;
    private final String group;

    public ExpiredMessages(@Nullable Tracing tracing, String group) {
        this.tracing = GuardedTracing.of(tracing);
        this.group = group;
    }

    /** The number of messages before the first expired one. */
    public static int liveAtStart(List<ReceivedMessage> messages) {
        int live = 0;
        while (live < messages.size() && !messages.get(live).isExpired()) {
            live++;
        }
        return live;
    }

    /** Shortens the pause before a retry, so that an expired message holds up no later one. */
    public static Duration pauseWithinLife(Duration pause, ReceivedMessage message) {
        Duration left = message.timeLeft();
        return left == null || pause.compareTo(left) <= 0 ? pause : left.plusMillis(1);
    }

    /** Returns whether the message is expired. The caller must then treat it as finished. */
    public boolean drop(ReceivedMessage message) {
        boolean expired = message.isExpired();
        if (expired && tracing != null) {
            tracing.expired(group, message);
        }
        return expired;
    }

    /** Reports the messages that the listener has left out as expired. A message that comes again is reported then. */
    public void reportDropsOf(ListenerCall call, List<ReceivedMessage> messages, CallResult result) {
        if (tracing == null || call.isWithdrawn()) {
            return;
        }
        for (ReceivedMessage message : messages) {
            if (call.isExpired(message) && result.of(message).isConsumed()) {
                tracing.expired(group, message);
            }
        }
    }

    /** {@linkplain #drop Drops} the expired messages, and returns the others. */
    public List<ReceivedMessage> dropFrom(List<ReceivedMessage> messages) {
        return liveAtStart(messages) == messages.size()
                ? messages
                : messages.stream().filter(message -> !drop(message)).collect(Collectors.toList());
    }
}
