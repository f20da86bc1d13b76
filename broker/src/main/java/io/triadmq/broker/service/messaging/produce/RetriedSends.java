package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Redirects a send to a consumer group's retry topic into the dead-letter topic, if the message has used up its
 * retries, and counts it as a failure of that consumer group. Thread-safe.
 */
public final class RetriedSends {
    private final GroupTable groups;
    private final QueueLocks locks;
    private final LongSupplier logTime;
    private final TrafficMeter traffic;

    public RetriedSends(GroupTable groups, QueueLocks locks, LongSupplier logTime, TrafficMeter traffic) {
        this.groups = groups;
        this.locks = locks;
        this.logTime = logTime;
        this.traffic = traffic;
    }

    /** The topic that a message is to be stored in. */
    String topicOf(SendHeader header) {
        if (!SystemTopic.isRetry(header.topic())) {
            return header.topic();
        }
        String group = header.topic().substring(SystemTopic.RETRY_PREFIX.length());
        return header.reconsumeTimes() > mostRetries(header, group) || isGivenUpInOrder(header, group)
                ? SystemTopic.deadLetterTopic(group)
                : header.topic();
    }

    /** Returns a callback that counts a redirected message once it is stored, and then calls {@code done}. */
    Consumer<Outcome<ProduceResult>> counting(SendHeader header, Consumer<Outcome<ProduceResult>> done) {
        String original = MessageProperties.get(header.properties(), PropertyName.RETRY_TOPIC);
        if (original == null) {
            return done;
        }
        String group = header.topic().substring(SystemTopic.RETRY_PREFIX.length());
        // RocketMQ's consumer leaves the namespace out of this property.
        String namespace = group.substring(0, group.indexOf('%') + 1);
        String topic = original.startsWith(namespace) ? original : namespace + original;
        return outcome -> {
            if (outcome instanceof Outcome.Done<?>) {
                // An orderly consumer has retried in place, so the broker learns only now that the message fails.
                traffic.sentBack(topic, group, /* first= */ true);
            }
            done.accept(outcome);
        };
    }

    private int mostRetries(SendHeader header, String group) {
        if (header.maxReconsumeTimes() >= 0) {
            return header.maxReconsumeTimes();
        }
        GroupSettings settings = groups.get(group);
        return settings == null ? GroupSettings.defaults(group).retryMaxTimes() : settings.retryMaxTimes();
    }

    /**
     * A stock orderly consumer retries locally, and sends a message only to give it up, with a retry count equal to the
     * limit. A concurrent consumer sends the same count for its last retry. Only orderly consumers hold queue locks,
     * which distinguishes the two.
     */
    private boolean isGivenUpInOrder(SendHeader header, String group) {
        return header.reconsumeTimes() == header.maxReconsumeTimes() && locks.isAnyHeld(group, logTime.getAsLong());
    }
}
