package io.triadmq.protocol.catalog;

import io.triadmq.protocol.body.Body;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The body of CHANGE_TOPICS. */
public record TopicUpdates(List<Item> topicUpdates) implements Body {
    /** The most topics in one request. The audit trail reads the old and new settings of this many. */
    public static final int MAX_TOPICS = 100;

    /** The arguments of one CHANGE_TOPIC. */
    public record Item(String topic, TopicUpdate update, FieldChange fields) {
        public Item {
            Objects.requireNonNull(topic, "topic is missing");
            Objects.requireNonNull(update, "update is missing");
            Objects.requireNonNull(fields, "fields is missing");
        }
    }

    public TopicUpdates(@Nullable List<Item> topicUpdates) {
        this.topicUpdates = topicUpdates == null ? List.of() : List.copyOf(topicUpdates);
    }

    public List<String> topics() {
        return topicUpdates.stream().map(Item::topic).toList();
    }
}
