package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.Interest;
import io.triadmq.broker.service.messaging.pull.ConsumerStarts;
import io.triadmq.broker.service.messaging.stale.StaleOffsetGuard;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a stock consumer (an unmodified RocketMQ client) starts in a queue without a saved offset. Such a
 * client usually jumps to the end. Where that would skip messages, the broker reports a start as if it were saved:
 *
 * <ul>
 *   <li>In a young queue, whose first message is very recent, the start is 0.
 *   <li>The start may lie before the end if the broker group has recently lost data, or if the consumer group
 *       subscribed to the topic earlier, for example in another broker group.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class StockStarts {
    private final Leadership leadership;
    private final Losses losses;
    private final OffsetBuffer buffer;
    private final YoungQueues young;
    private final ConsumerStarts remote;
    private final StaleOffsetGuard guard;
    private final GroupDirectory directory;
    private final QueueOffsets queues;
    private final FirstReads firstReads;

    public StockStarts(
            Leadership leadership,
            Losses losses,
            OffsetBuffer buffer,
            YoungQueues young,
            ConsumerStarts remote,
            StaleOffsetGuard guard,
            GroupDirectory directory,
            QueueOffsets queues,
            FirstReads firstReads) {
        this.leadership = leadership;
        this.losses = losses;
        this.buffer = buffer;
        this.young = young;
        this.remote = remote;
        this.guard = guard;
        this.directory = directory;
        this.queues = queues;
        this.firstReads = firstReads;
    }

    /** Where RocketMQ's consumer starts without a saved offset; empty if it decides that itself. */
    Optional<Long> of(OffsetQueries.Query query, QueueId queue) {
        if (young.contains(queue)) {
            if (leadership.current().leading() && isFromMember(query)) {
                // The member commits it within seconds. Until then the next leader would suspect a wiped store.
                var unused = buffer.saveNow(new SaveOffsets.Offset(query.group(), queue, 0));
            }
            return Optional.of(0L);
        }
        // A consumer that starts on request may want the whole queue. If it asks for the end, QueueOffsets gives it the
        // start.
        if (startsOnRequest(query, queue) || !mayOweMessages(query, queue)) {
            return Optional.empty();
        }
        long start = queues.startAtEnd(query.group(), query.topic(), queue);
        return Optional.of(firstReads.limit(query.group(), queue, start));
    }

    /**
     * Whether only a request for the queue's end can show that the consumer starts there. The heartbeat of RocketMQ's lite pull consumer
     * says "last offset" wherever it starts. Its seeks ask for the end too, so this holds only while an earlier start is at stake, and
     * no read shows where the consumer group begins.
     */
    boolean startsOnRequest(OffsetQueries.Query query, QueueId queue) {
        if (remote.hasStartOnRequest(query.group(), query.topic())) {
            long start = queues.startAtEnd(query.group(), query.topic(), queue);
            boolean readsOlderMessages = firstReads.limit(query.group(), queue, start) < start;
            return !readsOlderMessages;
        }
        return isFromLitePullMember(query) && firstReads.isUnread(query.group(), queue) && mayOweMessages(query, queue);
    }

    private boolean isFromLitePullMember(OffsetQueries.Query query) {
        ConsumerMember member = directory.member(query.group(), query.clientId());
        return member != null
                && member.consumeType() == ConsumeType.CONSUME_ACTIVELY
                && Interest.kindOf(member) == Interest.Kind.DIVIDES_QUEUES;
    }

    private boolean mayOweMessages(OffsetQueries.Query query, QueueId queue) {
        return leadership.current().leading()
                && (losses.anyWithin(Losses.RECENT)
                        || remote.start(query.group(), queue).isPresent()
                        || guard.provisionalStart(query.group(), query.topic(), queue)
                                .isPresent())
                && !SystemTopic.isRetry(query.topic())
                && startsAtEnd(query);
    }

    /**
     * Whether the consumer would start at the end. An old client's query names no member, so it counts if any member
     * has subscribed to the topic.
     */
    private boolean startsAtEnd(OffsetQueries.Query query) {
        ConsumeFromWhere configured = configuredStart(query);
        return configured == null
                ? remote.hasJoined(query.group(), query.topic())
                : configured == ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET;
    }

    /** Old clients ask on a connection without heartbeats, so any member that shares the topic counts. */
    private boolean isFromMember(OffsetQueries.Query query) {
        return directory.member(query.group(), query.clientId()) != null
                || directory.members(query.group()).stream()
                        .anyMatch(member -> member.messageModel() == MessageModel.CLUSTERING
                                && member.subscriptions().containsKey(query.topic()));
    }

    /** Null if the asking client is no known member. */
    @Nullable
    ConsumeFromWhere configuredStart(OffsetQueries.Query query) {
        ConsumerMember member = directory.member(query.group(), query.clientId());
        return member == null ? null : member.consumeFromWhere();
    }
}
