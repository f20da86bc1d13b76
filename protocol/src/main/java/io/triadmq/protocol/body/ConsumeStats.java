package io.triadmq.protocol.body;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * Answer of GET_CONSUME_STATS: a consumer group's progress.
 *
 * @param consumeTps messages per second that it reads
 */
public record ConsumeStats(
        @JsonSerialize(using = QueueMapWriter.class) @JsonDeserialize(keyUsing = MessageQueue.FromKey.class)
        Map<MessageQueue, OffsetWrapper> offsetTable,

        double consumeTps)
        implements Body {
    public ConsumeStats {
        offsetTable = Absent.map(offsetTable);
    }

    /**
     * @param brokerOffset offset that the queue's next message will get
     * @param consumerOffset committed offset of the consumer group
     * @param pullOffset offset up to which the group has pulled
     * @param lastTimestamp store time of the last message that was read in milliseconds; 0: unknown
     * @param acknowledgedAhead messages after the committed offset that are finished: acknowledged by POP consumers, of another lane, or
     *     expired. Only TriadMQ sends it
     * @param expiredUnread the part of {@code acknowledgedAhead} that has expired before a read; only TriadMQ sends it
     * @param lagMillis the age of the oldest unconsumed message; 0 without one. Null unless the request has {@code withLagTime=true}
     */
    public record OffsetWrapper(
            long brokerOffset,
            long consumerOffset,
            long pullOffset,
            long lastTimestamp,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long acknowledgedAhead,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long expiredUnread,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Long lagMillis) {

        /** Messages that are still to be consumed. */
        public long backlog() {
            return Math.max(0, brokerOffset - consumerOffset - acknowledgedAhead);
        }
    }
}
