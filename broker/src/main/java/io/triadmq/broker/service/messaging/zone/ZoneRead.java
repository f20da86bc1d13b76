package io.triadmq.broker.service.messaging.zone;

import io.triadmq.broker.service.messaging.consume.GroupQueue;
import io.triadmq.broker.store.model.QueueId;

/**
 * What a consumer group has read of one queue at a follower.
 *
 * @param lastReset number of the consumer group's last offset reset in the queue when the pull arrived
 */
public record ZoneRead(String group, String topic, QueueId queue, long lastReset, ReadSpan span) {

    GroupQueue reader() {
        return new GroupQueue(group, queue);
    }

    boolean isContinuedBy(ZoneRead later) {
        return later.lastReset == lastReset
                && later.span.from() == span.next()
                && later.span.takesAll() == span.takesAll()
                && !span.hasPassedExpired()
                && !later.span.hasPassedExpired();
    }

    ZoneRead plus(ZoneRead later) {
        return new ZoneRead(group, topic, queue, lastReset, span.plus(later.span));
    }
}
