package io.triadmq.broker.service.messaging.backlog;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One consumer group's unfinished messages of one kind in one topic.
 *
 * @param firstOffsets for each queue, the offset from which the log must keep the messages
 * @param messages the number of unfinished messages; 0 for a consumer group that has caught up
 * @param singles for some queues, the sorted offsets of further messages that the log must keep. A lane has these, so that it does
 *     not hold its parent's messages between them
 */
public record TopicBacklog(
        Kind kind,
        String group,
        TopicSettings topic,
        Map<QueueId, Long> firstOffsets,
        long messages,
        Map<QueueId, List<Long>> singles) {
    public TopicBacklog(Kind kind, String group, TopicSettings topic, Map<QueueId, Long> firstOffsets, long messages) {
        this(kind, group, topic, firstOffsets, messages, Map.of());
    }

    /** For each queue, the offset of the oldest message that the log must keep. */
    public Map<QueueId, Long> oldestOffsets() {
        Map<QueueId, Long> oldest = new LinkedHashMap<>(firstOffsets);
        singles.forEach((queue, offsets) -> oldest.merge(queue, offsets.getFirst(), Math::min));
        return oldest;
    }

    public enum Kind {
        /** At or after the consumer group's offset or recorded start. Its retry topic has such a backlog too. */
        UNREAD,
        /** Left out by one member's filter, and neither replayed nor dismissed. */
        PASSED_OVER,
        /** They name a lane that the consumer group lacks, or are not scanned for their lane yet. */
        UNCLAIMED,
        /** Neither resent nor discarded. */
        DEAD_LETTERS
    }

    /** Names the messages, in the plural and without their number. */
    public String description() {
        return switch (kind) {
            case UNREAD -> "messages of topic " + topic.name() + " that consumer group " + group + " has not read";
            case PASSED_OVER -> "messages of topic " + topic.name() + " that consumer group " + group + " has skipped";
            case UNCLAIMED -> "messages of topic " + topic.name() + " that wait for a lane of consumer group " + group;
            case DEAD_LETTERS -> "dead letters of consumer group " + group;
        };
    }
}
