package io.triadmq.client.consume.internal.listener;

import io.triadmq.client.CallResult;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.Tracing;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.GuardedTracing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the messages that have expired in a consumer from the application. Reports them to the consumer's {@link Tracing}, to the
 * brokers, and in the log. Thread-safe.
 */
public final class ExpiredMessages {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiredMessages.class);

    private static final long WARNING_INTERVAL_SECONDS = 60;

    private final ClientRuntime runtime;
    private final @Nullable Tracing tracing;
    private final String group;

    /** The drops since the last warning. Guarded by this. */
    private long unlogged;

    /** Whether the timer will log the next warning. Guarded by this. */
    private boolean warningScheduled;

    public ExpiredMessages(ClientRuntime runtime, @Nullable Tracing tracing, String group) {
        this.runtime = runtime;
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
        if (expired) {
            report(message);
        }
        return expired;
    }

    /** Reports the messages that the listener has left out as expired. A message that comes again is reported then. */
    public void reportDropsOf(ListenerCall call, List<ReceivedMessage> messages, CallResult result) {
        if (!call.hasExpired() || call.isWithdrawn()) {
            return;
        }
        for (ReceivedMessage message : messages) {
            if (call.isExpired(message) && result.of(message).isConsumed()) {
                report(message);
            }
        }
    }

    private void report(ReceivedMessage message) {
        runtime.expiries().add(message.queue());
        countForWarning();
        if (tracing != null) {
            tracing.expired(group, message);
        }
    }

    /** The first drop is logged at once, and the following ones as a sum after each interval. */
    private synchronized void countForWarning() {
        unlogged++;
        if (!warningScheduled) {
            warn();
        }
    }

    private synchronized void warn() {
        warningScheduled = unlogged > 0;
        if (!warningScheduled) {
            return;
        }
        LOG.warn(
                "consumer group {} has dropped {} message(s) whose time to live ended in this consumer; it is too slow for them,"
                        + " or fails on them. Further drops are logged as a sum every {} s",
                group,
                unlogged,
                WARNING_INTERVAL_SECONDS);
        unlogged = 0;
        try {
            var _ = runtime.timer().schedule(this::warn, WARNING_INTERVAL_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("no further drops of {} are logged: the consumer is closed", group);
        }
    }

    /** {@linkplain #drop Drops} the expired messages, and returns the others. */
    public List<ReceivedMessage> dropFrom(List<ReceivedMessage> messages) {
        return liveAtStart(messages) == messages.size()
                ? messages
                : messages.stream().filter(message -> !drop(message)).collect(Collectors.toList());
    }
}
