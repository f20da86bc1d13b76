package io.triadmq.broker.service.messaging.produce;

import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;

/**
 * Removes the properties that describe an earlier delivery from a message that a consumer forwards. The next consumer would
 * take them for those of its own delivery.
 */
final class DeliveryProperties {
    /** Receipt of a POP delivery. RocketMQ's client keeps one that it finds, and then acknowledges the wrong message. */
    static final String POP_RECEIPT = "POP_CK";

    static final String FIRST_POP_TIME = "1ST_POP_TIME";

    /** Consumers choose listener and filter by the topic in {@code RETRY_TOPIC}. */
    private static final List<String> OF_RETRIES =
            List.of(PropertyName.RETRY_TOPIC, PropertyName.ORIGIN_MESSAGE_ID, FIRST_POP_TIME);

    private DeliveryProperties() {}

    /** @param topic where the message is stored; in a retry or dead-letter topic it continues its earlier delivery */
    static String removed(String properties, String topic) {
        String text = MessageProperties.remove(MessageProperties.remove(properties, POP_RECEIPT), PropertyName.EXPIRY);
        if (!SystemTopic.isRetry(topic) && !SystemTopic.isDeadLetter(topic)) {
            for (String name : OF_RETRIES) {
                text = MessageProperties.remove(text, name);
            }
        }
        return text;
    }
}
