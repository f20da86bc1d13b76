package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.service.messaging.filter.MessageFilter;
import io.triadmq.broker.service.messaging.filter.PropertyKey;
import io.triadmq.broker.service.messaging.filter.PropertySource;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.protocol.internal.LaneNames;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a pull wants: by their tags, which the index knows, or by their properties, for which every record
 * must be read.
 *
 * @param properties asked about the messages that pass {@code tags}; null: chosen by tags alone
 * @param lanes gives the rule by which messages belong to the consumer group, or null if all do. A lane may be declared during
 *     a long poll, so each read asks again, after it has read the queue's end
 */
public record Selection(TagFilter tags, @Nullable MessageFilter properties, Supplier<@Nullable LaneRule> lanes) {
    private static final PropertyKey LANE = new PropertyKey(LaneNames.PROPERTY);

    public static final Selection ALL = new Selection(TagFilter.ALL, null);

    public Selection(TagFilter tags, @Nullable MessageFilter properties) {
        this(tags, properties, () -> null);
    }

    public static Selection of(TagFilter tags) {
        return tags.takesAll() ? ALL : new Selection(tags, null);
    }

    public static Selection of(MessageFilter properties) {
        return new Selection(TagFilter.ALL, properties);
    }

    /** This filter, among the messages of a topic that belong to a consumer group. */
    public Selection within(Lanes table, String group, String topic) {
        return new Selection(tags, properties, () -> table.ruleOf(group, topic));
    }

    /** Whether a message belongs to the lane, or the parent, that has this rule. */
    public static boolean belongs(LaneRule rule, long visibleAt, PropertySource message) {
        return rule.takes(visibleAt, message.get(LANE));
    }

    /** Whether neither the filter nor a lane leaves a message out. */
    public boolean isUnrestricted() {
        return takesAll() && lanes.get() == null;
    }

    /** Whether the consumer's own filter takes all messages. */
    public boolean takesAll() {
        return tags.takesAll() && properties == null;
    }

    /** @param record is looked at only if there are {@link #properties} */
    public boolean takes(IndexRow row, byte[] record) {
        return tags.takes(row.tagHash())
                && (properties == null || properties.takes(new RecordProperties().moveTo(record, 0)));
    }
}
