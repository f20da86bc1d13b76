package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.TopicAttributes;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Checks a topic's attributes against the settings of this broker group. Every method throws {@link
 * RefusedException} for a value that does not fit. Thread-safe.
 */
public final class BrokerGroupLimits {
    private final Supplier<Duration> retention;

    /** @param retention the current retention time of the log */
    public BrokerGroupLimits(Supplier<Duration> retention) {
        this.retention = retention;
    }

    void check(TopicSettings topic) {
        checkReserveTime(topic, retention.get().toHours());
    }

    /** @param logHours the retention time of the log that holds the topic */
    static void checkReserveTime(TopicSettings topic, long logHours) {
        Attribute<Integer> reserveTime = TopicAttributes.RESERVE_TIME;
        if (reserveTime
                .parse(topic.attributes())
                .filter(hours -> hours <= logHours)
                .isEmpty()) {
            throw RefusedException.invalid("attribute " + reserveTime.name() + " is '"
                    + topic.attributes().get(reserveTime.name()) + "', expected 1 to " + logHours
                    + " hours (fileReservedTime, which applies to all topics), or -1 for that default");
        }
    }
}
