package io.triadmq.ops.imports;

import io.triadmq.protocol.attribute.GroupAttributes;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Validates the keys and value types of a topic or a consumer group in the file of {@code triad config import}. */
record SettingsSchema(String kind, String nameKey, Map<String, Type> types) {
    static final SettingsSchema TOPIC = of(
            "topic",
            "topicName",
            Map.of(
                    Type.INT, List.of("readQueueNums", "writeQueueNums", "perm", "topicSysFlag"),
                    Type.FLAG, List.of("order"),
                    Type.TEXT, List.of("topicName", "topicFilterType"),
                    Type.ATTRIBUTES, List.of("attributes"),
                    Type.DERIVED, List.of("topicMessageType", "liteTopicExpiration", "mappingDetail")));

    static final SettingsSchema GROUP = of(
            "consumer group",
            "groupName",
            Map.of(
                    Type.INT,
                    List.of("retryQueueNums", "retryMaxTimes", "groupSysFlag", "consumeTimeoutMinute"),
                    Type.LONG,
                    List.of("brokerId", "whichBrokerWhenConsumeSlowly"),
                    Type.FLAG,
                    List.of(
                            "consumeEnable",
                            "consumeFromMinEnable",
                            "consumeBroadcastEnable",
                            "consumeMessageOrderly",
                            "notifyConsumerIdsChangedEnable"),
                    Type.TEXT,
                    List.of("groupName"),
                    Type.ATTRIBUTES,
                    List.of("attributes"),
                    Type.RETRY_POLICY,
                    List.of("groupRetryPolicy"),
                    Type.DERIVED,
                    List.of(
                            "subscriptionDataSet",
                            "priorityFactor",
                            "liteBindTopic",
                            "liteSubClientQuota",
                            "liteSubExclusive",
                            "resetOffsetInExclusiveMode",
                            "resetOffsetOnUnsubscribe",
                            "maxClientEventCount",
                            "wildcardLiteGroup")));

    private static final Set<String> RETRY_POLICY_KEYS =
            Set.of("type", "exponentialRetryPolicy", "customizedRetryPolicy", "retryPolicy");

    enum Type {
        INT("a whole number"),
        LONG("a whole number"),
        FLAG("true or false"),
        TEXT("a text"),
        ATTRIBUTES("an object such as {\"message.type\":\"FIFO\"}, with a team in quotes"),
        RETRY_POLICY("an object such as {\"type\":\"CUSTOMIZED\"}"),
        /** RocketMQ may export it, and computes it from the attributes or from running clients. It is not imported. */
        DERIVED("anything");

        private final String expected;

        Type(String expected) {
            this.expected = expected;
        }
    }

    private static SettingsSchema of(String kind, String nameKey, Map<Type, List<String>> keys) {
        Map<String, Type> types = new HashMap<>();
        keys.forEach((type, names) -> names.forEach(name -> types.put(name, type)));
        return new SettingsSchema(kind, nameKey, Map.copyOf(types));
    }

    /** The valid settings of an entry, each in its proper JSON type. Reports the others. A null value is left out. */
    ObjectNode check(JsonNode entry, String where, Findings findings) {
        ObjectNode checked = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> field : entry.properties()) {
            Type type = types.get(field.getKey());
            JsonNode given = field.getValue();
            if (type == null) {
                findings.unknownKey(where, field.getKey(), types.keySet());
            } else if (type != Type.DERIVED && !given.isNull()) {
                JsonNode value = convert(type, given);
                if (value == null) {
                    findings.error(where, field.getKey() + " is " + given + ", expected " + type.expected);
                } else {
                    checked.set(field.getKey(), value);
                }
            }
        }
        for (Map.Entry<String, JsonNode> field :
                checked.path("groupRetryPolicy").properties()) {
            if (!RETRY_POLICY_KEYS.contains(field.getKey())) {
                findings.unknownKey(where + ", groupRetryPolicy", field.getKey(), RETRY_POLICY_KEYS);
            }
        }
        return checked;
    }

    /** Scripts and templates often quote numbers and flags, so those are accepted. Null when the value does not fit. */
    private static @Nullable JsonNode convert(Type type, JsonNode value) {
        return switch (type) {
            case INT, LONG -> wholeNumber(type, value);
            case FLAG ->
                switch (value.asString("").strip().toLowerCase(Locale.ROOT)) {
                    case "true", "1" -> BooleanNode.TRUE;
                    case "false", "0" -> BooleanNode.FALSE;
                    default -> null;
                };
            case TEXT -> value.isString() || value.isIntegralNumber() ? StringNode.valueOf(value.asString("")) : null;
            case ATTRIBUTES -> attributes(value);
            case RETRY_POLICY, DERIVED -> value.isObject() ? value : null;
        };
    }

    private static @Nullable JsonNode wholeNumber(Type type, JsonNode value) {
        try {
            BigDecimal number = new BigDecimal(value.asString("").strip());
            return LongNode.valueOf(type == Type.INT ? number.intValueExact() : number.longValueExact());
        } catch (NumberFormatException | ArithmeticException e) {
            return null;
        }
    }

    private static @Nullable JsonNode attributes(JsonNode value) {
        ObjectNode texts = JsonNodeFactory.instance.objectNode();
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            // YAML reads the names 007 and no as 7 and false, which would send the alerts to another team.
            boolean teamIsNoText = field.getKey().replace("+", "").equals(GroupAttributes.TEAM.name())
                    && (field.getValue().isNumber() || field.getValue().isBoolean());
            if (field.getValue().isContainer() || teamIsNoText) {
                return null;
            }
            if (!field.getValue().isNull() || field.getKey().startsWith("-")) {
                texts.put(field.getKey(), field.getValue().asString(""));
            }
        }
        return value.isObject() ? texts : null;
    }
}
