package io.triadmq.protocol.body;

import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/** Writes a map keyed by queues with bare objects as keys: {@code {{"brokerName":…}:value,…}}. */
final class QueueMapWriter extends ValueSerializer<Map<MessageQueue, ?>> {
    @Override
    public void serialize(Map<MessageQueue, ?> map, JsonGenerator generator, SerializationContext provider) {
        StringBuilder text = new StringBuilder(2 + 96 * map.size()).append('{');
        for (Map.Entry<MessageQueue, ?> entry : map.entrySet()) {
            text.append(text.length() > 1 ? "," : "")
                    .append(BodyCodec.MAPPER.writeValueAsString(entry.getKey()))
                    .append(':')
                    .append(BodyCodec.MAPPER.writeValueAsString(entry.getValue()));
        }
        generator.writeRawValue(text.append('}').toString());
    }
}
