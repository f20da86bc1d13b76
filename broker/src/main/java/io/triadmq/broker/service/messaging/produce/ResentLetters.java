package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.message.SystemTopic;

/**
 * Ties a resend to its dead letter. Apply then stores the message and closes the dead letter in one step, or does neither. So an open
 * dead letter is resent once, also by two requests at once and across a failover. Thread-safe; never blocks.
 */
public final class ResentLetters {
    /**
     * A dead letter of the consumer group to whose retry topic a message is sent.
     *
     * @param position of the dead letter in the log. Offsets restart after a purge, so they do not identify a dead letter
     */
    public record Place(int queueId, long offset, long position) {}

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final FeatureLevel level;

    public ResentLetters(TopicTable topics, ConsumeQueueIndex index, FeatureLevel level) {
        this.topics = topics;
        this.index = index;
        this.level = level;
    }

    /**
     * Returns the send with its condition. Until the broker group's upgrade is finalized, only the tool checks the state.
     *
     * @throws RefusedException if there is no such dead letter
     */
    SendRequest attach(SendRequest send, String retryTopic, Place place) {
        if (!SystemTopic.isRetry(retryTopic) || send.stamp() == null) {
            throw RefusedException.invalid("the resend of a dead letter needs a retry topic and a producer id");
        }
        String name = SystemTopic.deadLetterTopic(retryTopic.substring(SystemTopic.RETRY_PREFIX.length()));
        TopicSettings topic = topics.get(name);
        if (topic == null || topics.idOfRecord(name, place.position()) != topic.id()) {
            throw RefusedException.invalid("the dead letter has been purged");
        }
        if (place.queueId() < 0 || place.queueId() >= topic.queueCount()) {
            throw RefusedException.invalid(name + " has no queue " + place.queueId());
        }
        QueueId queue = new QueueId(topic.id(), place.queueId());
        QueueRange range = index.range(queue);
        if (place.offset() < range.min() || place.offset() >= range.next()) {
            throw RefusedException.invalid(name + " has no dead letter at offset " + place.offset());
        }
        return level.allows(Feature.CONDITIONAL_RESENDS)
                ? send.resending(new SendRequest.Letter(queue, place.offset(), range.min()))
                : send;
    }
}
