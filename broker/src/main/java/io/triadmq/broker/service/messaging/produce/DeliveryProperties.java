package io.triadmq.broker.service.messaging.produce;

import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;

/**
 * Removes the properties that describe an earlier delivery from a message that a consumer forwards. The next consumer
 * would take them for those of its own delivery.
 *
 * <p>{@code POP_CK} is always removed. {@code RETRY_TOPIC}, {@code ORIGIN_MESSAGE_ID} and {@code 1ST_POP_TIME} are
 * removed unless the message goes to a retry or dead-letter topic. Consumers get the delay level 3 as {@code +3}, which
 * {@code getDelayTimeLevel()} reads as 3, and the broker drops a level in that form. RocketMQ's client still refuses to
 * batch such a message until its level is set to 0. {@code TIMER_DELIVER_MS} has no effect, because its time has
 * passed, while {@code TIMER_DELAY_SEC} and {@code TIMER_DELAY_MS} delay the message again. {@code TRAN_MSG} and {@code
 * PGROUP} stay, and make it a half message only if {@code PGROUP} is the sender's producer group.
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
