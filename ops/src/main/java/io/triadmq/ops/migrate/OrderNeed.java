package io.triadmq.ops.migrate;

import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Detects whether a migration must preserve a topic's order, from the topic's settings and its consumers.
 *
 * <p>A topic is ordered if it has an order entry, {@code order=true}, {@code message.type=FIFO} or an orderly consumer
 * group. If a consumer group is stopped, or does not report how it consumes, the operator must choose.
 *
 * @param reason the evidence, for display
 */
public record OrderNeed(Kind kind, String reason) {
    public enum Kind {
        ORDERED,
        UNORDERED,
        UNKNOWN
    }

    /** Most ordered topics are not declared as such, so this also asks one running member of each consumer group. */
    static OrderNeed of(String topic, Brokers brokers, List<Reader> readers, Routes routes) {
        Collection<TopicConfig> configs = brokers.topic(topic).values();
        if (routes.orderEntry(topic) != null) {
            return new OrderNeed(Kind.ORDERED, "it has an order entry");
        }
        if (configs.stream().anyMatch(config -> config.order() || TopicAttributes.isFifo(config.attributes()))) {
            return new OrderNeed(Kind.ORDERED, "it is declared as ordered");
        }
        Map<String, SubscriptionGroupConfig> groups = brokers.consumerGroups();
        OrderNeed need = new OrderNeed(Kind.UNORDERED, "no consumer is orderly");
        for (Reader reader : readers) {
            SubscriptionGroupConfig config = groups.get(reader.group());
            String orderly = config != null && config.consumeMessageOrderly() ? "true" : reported(brokers, reader);
            if (orderly.equals("true")) {
                return new OrderNeed(Kind.ORDERED, reader.group() + " consumes in order");
            }
            if (!orderly.equals("false")) {
                String why = reader.members().isEmpty() ? " has no running member" : " does not report how it consumes";
                need = new OrderNeed(Kind.UNKNOWN, reader.group() + why);
            }
        }
        return need;
    }

    /** Only push consumers report this property. Empty if the member does not. */
    private static String reported(Brokers brokers, Reader reader) {
        return reader.members().isEmpty()
                ? ""
                : new Readers(brokers)
                        .report(reader, reader.members().firstKey())
                        .map(info -> info.properties().getOrDefault("PROP_CONSUMEORDERLY", ""))
                        .orElse("");
    }
}
