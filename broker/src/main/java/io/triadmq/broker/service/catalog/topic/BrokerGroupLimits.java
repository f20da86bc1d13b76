package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Checks a topic's attributes against the settings of this broker group. Every method throws {@link
 * RefusedException} for a value that does not fit. Thread-safe.
 *
 * <p>When a broker group gets a topic, the names of the topic's consumer groups must also fit into one log segment
 * ({@code mappedFileSizeCommitLog}). The smallest segment, 64 KiB, holds about 500 names of 120 characters, and one of
 * 16 MiB over 100,000. Beyond that, the catalog's owner refuses to create the topic in its own broker group, while
 * another broker group stops copying the catalog, and {@code triad status} fails.
 */
public final class BrokerGroupLimits {
    private final Supplier<Duration> retention;
    private final FeatureLevel level;

    /** @param retention the current retention time of the log */
    public BrokerGroupLimits(Supplier<Duration> retention, FeatureLevel level) {
        this.retention = retention;
        this.level = level;
    }

    void check(TopicSettings topic) {
        checkReserveTime(topic, retention.get().toHours());
        checkTimeToLive(topic);
        if (topic.timeToLive() != 0 && !level.allows(Feature.MESSAGE_EXPIRY)) {
            throw RefusedException.invalid("attribute " + TopicAttributes.TIME_TO_LIVE + " needs feature level "
                    + Feature.MESSAGE_EXPIRY.level() + "; upgrade all nodes, and run triad upgrade finalize");
        }
    }

    static void checkTimeToLive(TopicSettings topic) {
        TopicAttributes.TIME_TO_LIVE.problem(topic.attributes()).ifPresent(problem -> {
            throw RefusedException.invalid("attribute " + problem);
        });
        if (topic.timeToLive() != 0 && SystemTopic.consumerGroupOf(topic.name()).isPresent()) {
            throw RefusedException.invalid("topic " + topic.name()
                    + " cannot have a time to live: a retry keeps its message's deadline, and a dead letter has none");
        }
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
