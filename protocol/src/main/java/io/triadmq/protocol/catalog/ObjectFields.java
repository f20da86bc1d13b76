package io.triadmq.protocol.catalog;

import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.json.JsonMappers;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Lists the fields of the catalog's objects as texts, by name. A tool and the catalog's owner both use these lists, so
 * they agree on the names and values in a {@link FieldChange}. A field without a value is left out.
 */
public final class ObjectFields {
    /** The field that every existing topic, consumer group and user has. */
    public static final String EXISTS = "exists";

    static final String ATTRIBUTES = "attributes";

    private ObjectFields() {}

    /** The name of an attribute's field. */
    public static String attribute(String name) {
        return ATTRIBUTES + "." + name;
    }

    /** The start of the names of a topic's fields in one broker group. */
    public static String prefixOf(String brokerGroup) {
        return brokerGroup + "/";
    }

    /** @param parts the topic's settings by broker group; empty if there is no such topic */
    public static SortedMap<String, String> ofTopic(Map<String, TopicConfig> parts) {
        SortedMap<String, String> fields = new TreeMap<>();
        parts.forEach((brokerGroup, settings) -> add(prefixOf(brokerGroup), settings, fields));
        return fields;
    }

    /** @param settings null if there is no such consumer group */
    public static SortedMap<String, String> ofGroup(@Nullable SubscriptionGroupConfig settings) {
        SortedMap<String, String> fields = new TreeMap<>();
        if (settings != null) {
            add("", settings, fields);
        }
        return fields;
    }

    /** The password is no field, because tools do not show it. */
    public static SortedMap<String, String> ofUser(@Nullable UserInfo user) {
        SortedMap<String, String> fields = new TreeMap<>();
        if (user != null) {
            boolean isSuper = UserInfo.SUPER.equalsIgnoreCase(user.userType());
            boolean disabled = UserInfo.DISABLE.equalsIgnoreCase(user.userStatus());
            fields.put(EXISTS, "true");
            fields.put("userType", isSuper ? UserInfo.SUPER : UserInfo.NORMAL);
            fields.put("userStatus", disabled ? UserInfo.DISABLE : UserInfo.ENABLE);
        }
        return fields;
    }

    /** Each rule is one field. */
    public static SortedMap<String, String> ofRules(@Nullable AclInfo rules) {
        SortedMap<String, String> fields = new TreeMap<>();
        if (rules != null) {
            for (AclInfo.Policy policy : rules.policies()) {
                for (AclInfo.Entry rule : policy.entries()) {
                    String sources = rule.sourceIps().isEmpty() ? "" : " from " + String.join(",", rule.sourceIps());
                    fields.put(
                            rule(String.valueOf(policy.policyType()), String.valueOf(rule.resource())),
                            rule.decision() + " " + String.join(",", rule.actions()) + sources);
                }
            }
        }
        return fields;
    }

    /** The name of a rule's field. */
    public static String rule(String policyType, String resource) {
        return "the " + policyType.toLowerCase(Locale.ROOT) + " rule for " + resource;
    }

    private static void add(String prefix, Body settings, Map<String, String> fields) {
        fields.put(EXISTS, "true");
        JsonNode json = JsonMappers.plain().readTree(settings.toJson());
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            if (!field.getKey().equals(ATTRIBUTES)) {
                put(prefix + field.getKey(), field.getValue(), fields);
            }
        }
        for (Map.Entry<String, JsonNode> each : json.path(ATTRIBUTES).properties()) {
            put(prefix + attribute(each.getKey()), each.getValue(), fields);
        }
    }

    private static void put(String name, JsonNode value, Map<String, String> fields) {
        String text = value.isString() ? value.asString() : value.toString();
        if (!text.isEmpty()) {
            fields.put(name, text);
        }
    }
}
