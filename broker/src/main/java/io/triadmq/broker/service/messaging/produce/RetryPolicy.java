package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.config.TopicPolicy;
import io.triadmq.broker.service.catalog.setting.RetryBackoff;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Retry;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.SystemTopic;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides when a failed message is delivered again, and when it goes to the dead-letter topic. Thread-safe. */
public final class RetryPolicy {
    /** As in RocketMQ, the first retry uses the third delay level, 10 s by default. */
    private static final int FIRST_DELAY_LEVEL = 3;

    private final GroupTable groups;
    private final Supplier<TopicPolicy> policy;
    private final DelayedSends delays;
    private final OldRecords old;
    private final Limit limits;
    private final ConsumeQueueIndex index;

    /** Gives the retry limit that applies to a message now. */
    public interface Limit {
        /** @param failures the number of the message's earlier failures */
        int of(String group, int configured, int failures);
    }

    /**
     * The next delivery of a message.
     *
     * @param queues the message goes to one of the topic's first {@code queues} queues
     * @param due as {@link Timer#due}; 0 means at once
     * @param expiresAt the deadline that the message keeps; a dead letter has none
     */
    record Redelivery(String topic, int queues, long due, IndexRow row, Retry retry, long expiresAt) {}

    public RetryPolicy(
            GroupTable groups,
            Supplier<TopicPolicy> policy,
            DelayedSends delays,
            OldRecords old,
            Limit limits,
            ConsumeQueueIndex index) {
        this.index = index;
        this.groups = groups;
        this.policy = policy;
        this.delays = delays;
        this.old = old;
        this.limits = limits;
    }

    /** Returns null if the consumer group does not exist and would not be created automatically. */
    @Nullable
    GroupSettings settingsOf(String group) {
        GroupSettings settings = groups.get(group);
        return settings == null && policy.get().autoCreateGroups() ? GroupSettings.defaults(group) : settings;
    }

    Redelivery next(RetryRequest request, GroupSettings settings, MessageLookup.Found message) {
        IndexRow row = message.row();
        int failures = Math.min(Math.max(0, MessageRecord.reconsumeTimes(message.record(), 0)), Retry.MAX_TIMES);
        Retry retry = new Retry(failures + 1, row.origin());
        int configured = request.maxRetries() < 0 ? settings.retryMaxTimes() : request.maxRetries();
        // Above MAX_TIMES, apply could not tell a new failure from a duplicate report.
        int limit = Math.min(limits.of(request.group(), configured, failures), Retry.MAX_TIMES);
        int level = request.delayLevel();
        // An expired message is no dead letter. It enters the retry topic, where the next read passes and counts it.
        if ((level < 0 || failures >= limit) && !index.isExpired(row)) {
            return new Redelivery(
                    SystemTopic.deadLetterTopic(request.group()),
                    1,
                    old.dueAtOnce(row.position()),
                    row,
                    retry,
                    IndexRow.NEVER);
        }
        long due = due(request, settings, failures);
        return new Redelivery(
                SystemTopic.retryTopic(request.group()),
                Math.max(1, settings.retryQueueNums()),
                due,
                row,
                retry,
                index.deadlineOf(row));
    }

    /** The consumer's own choice comes first, then the consumer group's policy, then the delay levels. */
    private long due(RetryRequest request, GroupSettings settings, int failures) {
        if (request.delayMillis() >= 0) {
            return delays.after(request.delayMillis());
        }
        if (request.delayLevel() > 0) {
            return delays.afterLevel(request.delayLevel());
        }
        RetryBackoff backoff = RetryBackoff.of(settings);
        return backoff == null || backoff.isRocketMqDefault()
                ? delays.afterLevel(FIRST_DELAY_LEVEL + failures)
                : delays.after(backoff.pause(failures).toMillis());
    }
}
