package io.triadmq.client.consume.internal.listener;

import io.triadmq.client.Fate;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.route.Namespace;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.SerializeType;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a copy of a failed message for the retry topic. A normal send-back only refers to the stored message, which is
 * not enough if the broker has deleted it or the listener gave a failure reason. The broker dead-letters the copy after
 * too many attempts, as it does for RocketMQ's consumers.
 *
 * <p>SEND_MESSAGE_V2 names its fields by letters: a producer group, b topic, c default topic, d its queue count, e
 * queue id, f system flags, g born time, h flag, i properties, j retry count, k unit mode, l retry limit, m batch, n
 * broker name.
 */
final class ResentMessage {
    /** The first retry uses delay level 3, as in RocketMQ. */
    private static final int FIRST_DELAY_LEVEL = 3;

    private static final int MAX_DELAY_LEVEL = 18;

    /** The properties that apply only to the original's delivery. */
    private static final List<String> NOT_COPIED = List.of(
            PropertyName.DELAY,
            PropertyName.TIMER_DELAY_SEC,
            PropertyName.TIMER_DELAY_MS,
            PropertyName.TIMER_DELIVER_MS,
            PropertyName.TRANSACTION_PREPARED,
            PropertyName.MIN_OFFSET,
            PropertyName.MAX_OFFSET);

    private ResentMessage() {}

    /** @param maxReconsumeTimes the retry limit; null uses the consumer group's setting */
    static Command request(
            ReceivedMessage message, Fate fate, String group, @Nullable String maxReconsumeTimes, Namespace namespace) {
        boolean dead = fate.kind() == Fate.Kind.DEAD_LETTER;
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        NOT_COPIED.forEach(properties::remove);
        properties.putIfAbsent(PropertyName.RETRY_TOPIC, namespace.onWire(message.topic()));
        properties.putIfAbsent(PropertyName.ORIGIN_MESSAGE_ID, message.msgId());
        if (dead) {
            properties.putIfAbsent(PropertyName.DLQ_ORIGIN_TOPIC, namespace.onWire(message.topic()));
            properties.putIfAbsent(
                    PropertyName.DLQ_ORIGIN_MESSAGE_ID,
                    message.properties().getOrDefault(PropertyName.ORIGIN_MESSAGE_ID, message.offsetMsgId()));
        }
        String reason = fate.reason();
        if (reason != null) {
            properties.put(PropertyName.DLQ_REASON, reason);
        }
        Duration delay = fate.delay();
        if (delay != null) {
            properties.put(PropertyName.TIMER_DELAY_MS, Long.toString(delay.toMillis()));
        } else if (!dead) {
            int level = Math.min(MAX_DELAY_LEVEL, FIRST_DELAY_LEVEL + message.reconsumeTimes());
            properties.put(PropertyName.DELAY, Integer.toString(level));
        }
        return Command.request(RequestCode.SEND_MESSAGE_V2)
                .withSerializeType(SerializeType.BINARY)
                .with("a", group)
                .with("b", SystemTopic.retryTopic(group))
                .with("c", SystemTopic.TEMPLATE)
                .with("d", 1)
                .with("e", 0)
                .with("f", message.sysFlag() & SysFlag.KEPT_IN_COPY)
                .with("g", message.bornTimestamp())
                .with("h", message.flag())
                .with("i", MessageProperties.format(properties))
                .with("j", message.reconsumeTimes() + 1)
                .with("k", "false")
                .with("l", dead ? "0" : maxReconsumeTimes)
                .with("m", "false")
                .with("n", message.queue().brokerName())
                .withBody(message.storedBody());
    }
}
