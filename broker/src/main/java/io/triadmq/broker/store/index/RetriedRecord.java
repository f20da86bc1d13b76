package io.triadmq.broker.store.index;

import io.triadmq.broker.store.model.Retry;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.nio.charset.StandardCharsets;

/**
 * Rewrites the record of a sent-back message for its redelivery: sets the retry or dead-letter topic, the retry count,
 * and the properties that name its origin. RocketMQ stores such a copy, whereas TriadMQ builds it on each read.
 */
final class RetriedRecord {
    private RetriedRecord() {}

    /**
     * @param record holds the message's first record at {@code at}
     * @param topic the retry or dead-letter topic of the group
     */
    static byte[] of(byte[] record, int at, String topic, int queueNumber, Retry retry) {
        int propertiesLength = MessageRecord.propertiesLength(record, at);
        byte[] more = more(record, at, SystemTopic.isDeadLetter(topic), retry);
        byte[] topicBytes = topic.getBytes(StandardCharsets.UTF_8);
        // Keep the original topic if the origin properties do not fit, because the consumer could not restore it. Keep
        // it also if the retry topic's name is too long for the record format of 4.x clients.
        boolean room = propertiesLength + 1 + more.length <= MessageRecord.MAX_PROPERTIES_BYTES
                && topicBytes.length <= MessageRecord.MAX_V1_TOPIC_BYTES;
        MessageRecordBuilder retried =
                MessageRecordBuilder.of(record, at).queueId(queueNumber).reconsumeTimes(retry.reconsumeTimes());
        if (SystemTopic.isDeadLetter(topic)) {
            // The kept copy of a leased message has the deadline of its delivery. A dead letter never expires.
            retried.properties(MessageProperties.remove(MessageRecord.properties(record, at), PropertyName.EXPIRY)
                    .getBytes(StandardCharsets.UTF_8));
        }
        return room ? retried.topic(topicBytes).moreProperties(more).build() : retried.build();
    }

    private static byte[] more(byte[] record, int at, boolean dead, Retry retry) {
        String properties = MessageRecord.properties(record, at);
        // A record that was copied during an earlier retry has these properties already.
        String topic = MessageProperties.get(properties, PropertyName.RETRY_TOPIC);
        String id = MessageProperties.get(properties, PropertyName.ORIGIN_MESSAGE_ID);
        String text = "";
        if (topic == null) {
            topic = MessageRecord.topic(record, at);
            text = MessageProperties.append(text, PropertyName.RETRY_TOPIC, topic);
        }
        if (id == null) {
            id = OffsetMessageId.format(MessageRecord.storeHost(record, at), retry.origin());
            text = MessageProperties.append(text, PropertyName.ORIGIN_MESSAGE_ID, id);
        }
        if (dead) {
            text = MessageProperties.append(text, PropertyName.DLQ_ORIGIN_TOPIC, topic);
            text = MessageProperties.append(text, PropertyName.DLQ_ORIGIN_MESSAGE_ID, id);
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
