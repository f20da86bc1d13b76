package io.triadmq.protocol.body;

import java.util.Map;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * Answer of GET_TOPIC_STATS_INFO.
 *
 * @param topicPutTps messages stored per second
 */
public record TopicStatsTable(
        @JsonSerialize(using = QueueMapWriter.class) @JsonDeserialize(keyUsing = MessageQueue.FromKey.class)
        Map<MessageQueue, TopicOffset> offsetTable,

        double topicPutTps)
        implements Body {
    public TopicStatsTable {
        offsetTable = Absent.map(offsetTable);
    }

    /**
     * @param maxOffset offset that the next message will get
     * @param lastUpdateTimestamp store time of the newest message in milliseconds, 0 when there is none
     */
    public record TopicOffset(long minOffset, long maxOffset, long lastUpdateTimestamp) {}
}
