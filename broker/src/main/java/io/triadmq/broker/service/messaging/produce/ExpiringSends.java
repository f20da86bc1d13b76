package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.internal.TimeToLive;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides the time to live of a sent message: its own, or else its topic's. The log entry stores the result, so a change of the
 * topic's attribute never expires a message that is stored already. Thread-safe.
 */
public final class ExpiringSends {
    private static final int MAX_QUOTED = 40;
    private static final Pattern MILLIS = Pattern.compile("[0-9]{1,18}");

    private final FeatureLevel level;
    private final LongSupplier clock;

    /** @param clock the broker group's time */
    public ExpiringSends(FeatureLevel level, LongSupplier clock) {
        this.level = level;
        this.clock = clock;
    }

    /**
     * Returns milliseconds, or 0 for a message that never expires.
     *
     * @throws RefusedException if the message's own time to live is invalid, or the broker group cannot store it yet
     */
    long timeToLive(TopicSettings topic, SendProperties properties, SendRequest.@Nullable Later later) {

        if (SystemTopic.isDeadLetter(topic.name())) {
            return 0;
        }
        // RocketMQ's consumer sends a failed message to the retry topic itself if its send-back fails.
        ExpiryStamp earlier = SystemTopic.isRetry(topic.name()) ? ExpiryStamp.parse(properties.expiry) : null;
        if (earlier != null) {
            long deliverableAt = Math.max(clock.getAsLong(), later == null ? 0 : later.dueMillis());
            return level.allows(Feature.MESSAGE_EXPIRY)
                    ? Math.max(IndexRow.NO_TIME_LEFT, earlier.expiresAt() - deliverableAt)
                    : 0;
        }
        long whole = properties.timeToLive == null ? inherited(topic) : own(properties.timeToLive);
        return whole == 0 || properties.waited == null
                ? whole
                : Math.max(IndexRow.NO_TIME_LEFT, whole - waited(properties.waited));
    }

    private long inherited(TopicSettings topic) {
        return level.allows(Feature.MESSAGE_EXPIRY) ? topic.timeToLive() : 0;
    }

    private static long waited(String text) {
        if (!MILLIS.matcher(text).matches()) {
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE,
                    "property " + PropertyName.WAITED_MILLIS + " must be a number of milliseconds");
        }
        return Long.parseLong(text);
    }

    /** Whether every node of the broker group obeys a time to live. */
    boolean isSupported() {
        return level.allows(Feature.MESSAGE_EXPIRY);
    }

    private long own(String text) {
        long millis = TimeToLive.parse(text)
                .orElseThrow(() -> new RefusedException(
                        Cause.ILLEGAL_MESSAGE,
                        "property " + PropertyName.TIME_TO_LIVE + " is '"
                                + text.substring(0, Math.min(text.length(), MAX_QUOTED)) + "', expected "
                                + TimeToLive.LIMITS))
                .toMillis();
        if (!level.allows(Feature.MESSAGE_EXPIRY)) {
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE,
                    "a message with a time to live needs feature level " + Feature.MESSAGE_EXPIRY.level()
                            + "; upgrade all nodes, and run triad upgrade finalize");
        }
        return millis;
    }
}
