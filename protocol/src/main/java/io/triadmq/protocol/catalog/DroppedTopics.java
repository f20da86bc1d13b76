package io.triadmq.protocol.catalog;

import io.triadmq.protocol.body.Body;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The body of FORGET_SUBSCRIPTIONS. */
public record DroppedTopics(List<Item> droppedTopics) implements Body {
    /** The most items in one request, so that one audit record can name them all. */
    public static final int MAX_ITEMS = 50;

    /** A topic that a consumer group no longer reads. */
    public record Item(String group, String topic) {
        public Item {
            Objects.requireNonNull(group, "group is missing");
            Objects.requireNonNull(topic, "topic is missing");
        }
    }

    public DroppedTopics(@Nullable List<Item> droppedTopics) {
        this.droppedTopics = droppedTopics == null ? List.of() : List.copyOf(droppedTopics);
    }
}
