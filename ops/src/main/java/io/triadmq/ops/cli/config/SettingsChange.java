package io.triadmq.ops.cli.config;

import io.triadmq.ops.cli.output.Json;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The settings of a topic or a consumer group before and after a partial update.
 *
 * @param now the current settings; null if the topic or consumer group does not exist yet
 */
record SettingsChange<T extends Body>(@Nullable T now, T wanted) {
    private static final String ATTRIBUTES = "attributes";
    private static final String TEAM = GroupAttributes.TEAM.name();

    /**
     * Merges the given fields into the current settings, or into the defaults if {@code now} is null. Attributes are
     * merged one by one. As in {@code mqadmin}, {@code KEY} and {@code +KEY} set an attribute, and {@code -KEY}
     * removes it.
     */
    static <T extends Body> SettingsChange<T> of(@Nullable T now, JsonNode named, Class<T> type) {
        ObjectNode merged = now == null ? JsonNodeFactory.instance.objectNode() : (ObjectNode) Json.of(now);
        for (Map.Entry<String, JsonNode> field : named.properties()) {
            JsonNode value = field.getValue();
            if (field.getKey().equals(ATTRIBUTES) && value instanceof ObjectNode attributes) {
                mergeAttributes(attributes, merged.withObjectProperty(ATTRIBUTES));
            } else if (!value.isNull()) {
                merged.set(field.getKey(), value);
            }
        }
        return new SettingsChange<>(now, read(merged, type));
    }

    private static void mergeAttributes(ObjectNode changes, ObjectNode attributes) {
        for (Map.Entry<String, JsonNode> change : changes.properties()) {
            String name = change.getKey();
            if (name.startsWith("-")) {
                attributes.remove(name.substring(1));
            } else {
                attributes.set(name.startsWith("+") ? name.substring(1) : name, change.getValue());
            }
        }
        if (attributes.path(TEAM).asString("").isEmpty()) {
            attributes.remove(TEAM);
        }
    }

    /** Decodes settings, with defaults for missing fields. */
    static <T extends Body> T read(JsonNode named, Class<T> type) {
        return BodyCodec.decode(named.toString().getBytes(StandardCharsets.UTF_8), type);
    }

    /** The settings to send for a consumer group. Brokers keep a team that a request leaves out, so a removed team is sent as empty. */
    static SubscriptionGroupConfig request(SettingsChange<SubscriptionGroupConfig> change) {
        if (change.now == null || !change.now.attributes().containsKey(TEAM)) {
            return change.wanted;
        }
        Map<String, String> attributes = new TreeMap<>(change.wanted.attributes());
        attributes.putIfAbsent(TEAM, "");
        return change.wanted.withAttributes(attributes);
    }

    boolean isNothing() {
        return wanted.equals(now);
    }

    /** For example {@code readQueueNums 8 -> 16, perm 6 -> 4}. */
    String words() {
        if (now == null) {
            return "new";
        }
        JsonNode before = Json.of(now);
        return Json.of(wanted).properties().stream()
                .filter(field -> !field.getValue().equals(before.get(field.getKey())))
                .map(field -> field.getKey() + " " + Objects.toString(before.get(field.getKey()), "none") + " -> "
                        + field.getValue())
                .collect(Collectors.joining(", "));
    }
}
