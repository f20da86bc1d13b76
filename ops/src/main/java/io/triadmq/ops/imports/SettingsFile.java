package io.triadmq.ops.imports;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The topics and consumer groups in a JSON or YAML file: an export of TriadMQ or RocketMQ, or a list that a user wrote. Entries may be
 * nested at any depth. Every key is either understood or reported.
 */
public final class SettingsFile {
    /** An export in the table format: the header, and the broker group, name and settings of a row. */
    private static final Pattern TABLE_HEADER = Pattern.compile("BROKER +NAME +SETTINGS\\b");

    private static final Pattern TABLE_ROW = Pattern.compile("(?m)^(\\S+) +\\S+ +(\\{.*)$");

    /** RocketMQ's maps from a name to its settings. */
    private static final Map<String, SettingsSchema> TABLES =
            Map.of("topicConfigTable", SettingsSchema.TOPIC, "subscriptionGroupTable", SettingsSchema.GROUP);

    /** Keys of exports that hold no setting. */
    private static final Set<String> BOOKKEEPING =
            Set.of("name", "dataVersion", "mappingDataVersion", "exportTime", "rocketmqVersion");

    /** Keys of RocketMQ's exports whose content TriadMQ cannot express. */
    private static final Map<String, String> UNSUPPORTED = Map.of(
            "forbiddenTable", "forbidding single topics to a consumer group is not supported; use triad acl",
            "topicQueueMappingInfoMap", "static topics are not supported",
            "topicQueueMappingDetailMap", "static topics are not supported");

    private static final Set<String> OUTER_KEYS = Set.of(
            "broker", "name", "settings", "topicName", "groupName", "topicConfigTable", "subscriptionGroupTable");

    private final Findings findings;
    private final List<Entry> topics = new ArrayList<>();
    private final List<Entry> groups = new ArrayList<>();
    private final Map<Identity, Entry> seen = new HashMap<>();

    /**
     * A topic or a consumer group in the file.
     *
     * @param broker the broker group that the file names for it; null when it names none
     * @param settings only those that the file names
     */
    public record Entry(@Nullable String broker, String name, JsonNode settings) {}

    private record Identity(String kind, @Nullable String broker, String name) {}

    private SettingsFile(Findings findings) {
        this.findings = findings;
    }

    /**
     * Reads one or more JSON values. The result is complete only if {@code findings} has no errors afterwards.
     *
     * @throws IOException if the text is neither JSON nor YAML
     */
    public static SettingsFile parse(String text, Findings findings) throws IOException {
        SettingsFile file = new SettingsFile(findings);
        Matcher header = TABLE_HEADER.matcher(text);
        String values = header.lookingAt()
                ? TABLE_ROW.matcher(text.substring(header.end())).replaceAll("{\"broker\":\"$1\",\"settings\":$2}")
                : text;
        try (JsonParser parser = JsonOrYaml.parser(new StringReader(values))) {
            while (parser.nextToken() != null) {
                file.collect(JsonOrYaml.tree(parser), "$", null);
            }
        } catch (JacksonException e) {
            throw JsonOrYaml.withLine(e);
        }
        return file;
    }

    public List<Entry> topics() {
        return List.copyOf(topics);
    }

    public List<Entry> groups() {
        return List.copyOf(groups);
    }

    private void collect(JsonNode node, String path, @Nullable String broker) {
        SettingsSchema schema = schemaOf(node);
        if (schema != null) {
            entry(schema, node, path, broker);
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                collect(node.get(i), path + "[" + i + "]", broker);
            }
        } else if (node.isObject()) {
            String named = node.path("broker").stringValue(null);
            node.properties()
                    .forEach(field ->
                            outerField(field.getKey(), field.getValue(), path, named == null ? broker : named));
        } else if (!node.isNull()) {
            findings.error(path, node + " is not an entry such as {\"topicName\":\"Orders\"}");
        }
    }

    /** Null when the object only wraps entries. An entry whose name is missing or misspelled is still recognised. */
    private static @Nullable SettingsSchema schemaOf(JsonNode node) {
        List<SettingsSchema> schemas = List.of(SettingsSchema.TOPIC, SettingsSchema.GROUP);
        for (SettingsSchema schema : schemas) {
            if (node.has(schema.nameKey())) {
                return schema;
            }
        }
        for (SettingsSchema schema : schemas) {
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                if (field.getValue().isValueNode() && schema.types().containsKey(field.getKey())) {
                    return schema;
                }
            }
        }
        return null;
    }

    private void outerField(String key, JsonNode value, String path, @Nullable String broker) {
        SettingsSchema table = TABLES.get(key);
        if (table != null && value.isObject()) {
            value.properties()
                    .forEach(row -> entry(table, row.getValue(), path + "." + key + "." + row.getKey(), broker));
        } else if (UNSUPPORTED.containsKey(key)) {
            if (!value.isEmpty()) {
                findings.warn(key, "not imported: " + UNSUPPORTED.get(key));
            }
        } else if (!BOOKKEEPING.contains(key) && value.isContainer()) {
            collect(value, path + "." + key, broker);
        } else if (!BOOKKEEPING.contains(key) && !key.equals("broker") && !value.isNull()) {
            findings.unknownKey(path, key, OUTER_KEYS);
        }
    }

    private void entry(SettingsSchema schema, JsonNode node, String path, @Nullable String broker) {
        JsonNode given = node.path(schema.nameKey());
        String where = given.isValueNode() && !given.isNull() ? schema.kind() + " '" + given.asString("") + "'" : path;
        ObjectNode settings = schema.check(node, where, findings);
        String name = settings.path(schema.nameKey()).stringValue(null);
        if (name == null) {
            findings.error(where, "a " + schema.kind() + " needs the key " + schema.nameKey());
            return;
        }
        warnOfMessageType(node, where);
        Entry entry = new Entry(broker, name, settings);
        Entry earlier = seen.putIfAbsent(new Identity(schema.kind(), broker, name), entry);
        if (earlier == null) {
            (schema.equals(SettingsSchema.TOPIC) ? topics : groups).add(entry);
        } else if (!earlier.equals(entry)) {
            findings.error(where, "it appears twice with different settings");
        }
    }

    private void warnOfMessageType(JsonNode node, String where) {
        String type = node.path("topicMessageType").asString("NORMAL");
        JsonNode attributes = node.path("attributes");
        if (!type.equals("NORMAL")
                && !type.equals("UNSPECIFIED")
                && !attributes.has("message.type")
                && !attributes.has("+message.type")) {
            findings.warn(where, "topicMessageType is not imported; set the attribute message.type instead");
        }
    }
}
