package io.triadmq.broker.service.messaging.explain;

import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.protocol.explain.MessageStory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the store holds of one message.
 *
 * @param story without consumer groups
 * @param queued the message's own row; null unless it is in its queue
 * @param records the positions of the message's record, and of its copies in retry and dead-letter topics
 * @param rows the rows of those records in all queues, oldest first
 * @param removed the retries and dead letters that have left their queues
 * @param complete false if so many messages share the id that a copy may be missing
 */
record Trail(
        MessageStory story,
        MessageLookup.@Nullable Located queued,
        List<Long> records,
        List<MessageLookup.Located> rows,
        List<Removed> removed,
        boolean complete) {
    /** A row that was deleted with its topic or by retention, or a timer whose topic was deleted. */
    record Removed(int topicId, long position) {}

    List<MessageLookup.Located> rowsIn(@Nullable TopicSettings topic) {
        return rows.stream()
                .filter(row -> topic != null && row.queue().topicId() == topic.id())
                .toList();
    }
}
