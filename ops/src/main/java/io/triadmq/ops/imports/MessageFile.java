package io.triadmq.ops.imports;

import io.triadmq.client.Message;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.ops.copy.CopySender;
import io.triadmq.ops.copy.SourceQueue;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.io.BufferedReader;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/**
 * Streams the messages of a file: a dead-letter export, a listing in JSON or YAML, or objects that a user wrote.
 *
 * <p>An <i>exported</i> entry describes a stored message, so it has fields and properties that belong to the original, such as the
 * id. In any other entry, a field or a property that a copy cannot keep is an error.
 */
public final class MessageFile {
    private static final Set<String> KEYS = Set.of(
            "topic",
            "broker",
            "queue",
            "body",
            "bodyBase64",
            "tag",
            "keys",
            "shardingKey",
            "flag",
            "properties",
            "deliverAt");

    /** Keys of exports and listings that describe the original message. */
    private static final Set<String> OF_ORIGINAL = Set.of(("id positionId offset waiting sent stored sender"
                    + " consumerGroups lastErrors lastError outcome"
                    + " storedBody failedToConsume alsoIn copiesNotKnown givenUp givenUpBy originalTopic"
                    + " originalBroker originalQueue originalOffset state")
            .split(" "));

    /** Also as a spreadsheet saves it. In {@code 3.000}, the point may separate thousands. */
    private static final Pattern WHOLE_NUMBER = Pattern.compile("[+-]?\\d+(\\.00?)?");

    /**
     * @param envelope has the topic, and perhaps a delivery time and a name
     * @param source null if the message's name, key or priority chooses its queue, or if any queue will do
     */
    public record Entry(
            Message envelope,
            MessageContent content,
            @Nullable SourceQueue source) {}

    private final Path file;
    private final @Nullable String topic;
    private final Findings findings;

    /** @param topic replaces each message's own topic; null to keep it */
    public MessageFile(Path file, @Nullable String topic, Findings findings) {
        this.file = file;
        this.topic = topic;
        this.findings = findings;
    }

    /**
     * Passes on the valid messages in the file's order, and reports the others to the findings.
     *
     * @param visitor returns false to stop
     * @throws IOException if the file is unreadable, or is neither JSON nor YAML
     */
    public void read(Predicate<Entry> visitor) throws IOException {
        try (BufferedReader reader = InputText.of(file).reader();
                JsonParser parser = JsonOrYaml.parser(reader)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
                    continue;
                }
                String where = "line " + parser.currentTokenLocation().getLineNr();
                Entry entry;
                try {
                    entry = entry(JsonOrYaml.tree(parser), where);
                } catch (IllegalArgumentException e) {
                    findings.error(where, String.valueOf(e.getMessage()));
                    continue;
                }
                if (!visitor.test(entry)) {
                    return;
                }
            }
        } catch (JacksonException e) {
            throw JsonOrYaml.withLine(e);
        }
    }

    private Entry entry(JsonNode fields, String where) {
        require(fields.isObject(), "expected a message such as {\"topic\":\"Orders\",\"body\":\"text\"}");
        fields.propertyNames().forEach(key -> {
            if (!KEYS.contains(key) && !OF_ORIGINAL.contains(key)) {
                findings.unknownKey(where, key, KEYS);
            }
        });
        require(!fields.hasNonNull("waiting"), "the message was still waiting for its commit or delay; remove it");
        Map<String, String> properties = properties(fields);
        Message envelope = envelope(fields, properties);
        int flag = Objects.requireNonNullElse(number(fields, "flag"), 0);
        MessageContent content = new MessageContent(body(fields, where), 0, flag, properties);
        require(
                content.asCopyIn(envelope.topic()).hasStorableProperties(),
                "the tag, the keys and the properties have more than " + MessageRecord.MAX_PROPERTIES_BYTES + " bytes");
        if (fields.has("id") || fields.has("stored") || properties.containsKey(PropertyName.UNIQ_KEY)) {
            PropertyName.DELAYS.stream()
                    .filter(name -> properties.containsKey(name) && !envelope.isDelayed())
                    .forEach(name ->
                            findings.warn("property " + name, "not imported; the messages are delivered at once"));
        } else {
            requireAllUsed(fields, envelope, content);
        }
        return new Entry(envelope, content, source(fields, envelope, content));
    }

    private static void requireAllUsed(JsonNode fields, Message envelope, MessageContent content) {
        for (String name : content.properties().keySet()) {
            require(!PropertyName.DELAYS.contains(name), "property " + name + " is not imported; give deliverAt");
            boolean cancels = name.equals(PropertyName.CANCELS_NAME) && envelope.isCancellation();
            require(cancels || MessageContent.isSendersProperty(name), "the property name " + name + " is reserved");
        }
        require(
                content.priority() >= 0 || !content.properties().containsKey(PropertyName.PRIORITY),
                "property " + PropertyName.PRIORITY + " must be a whole number, 0 or more");
        boolean hasQueue = number(fields, "queue") != null;
        require(hasQueue || text(fields, "broker", "").isEmpty(), "broker needs queue");
        require(!hasQueue || envelope.name() == null, "the message's name chooses its queue; remove queue");
    }

    /** A message that keeps its due time is sent with its name, so that the application can still cancel it. */
    private Message envelope(JsonNode fields, Map<String, String> properties) {
        String target = topic != null ? topic : ownTopic(fields, properties);
        require(!target.isEmpty(), "it names no topic; give --topic");
        Message envelope = CopySender.envelope(target);
        if (!fields.hasNonNull("deliverAt")) {
            return envelope;
        }
        String name = properties.get(PropertyName.MESSAGE_NAME);
        if (name != null) {
            require(
                    name.equals(properties.getOrDefault(PropertyName.SHARDING_KEY, name)),
                    "the message's name chooses its queue; remove shardingKey");
            if (Boolean.parseBoolean(properties.get(PropertyName.CANCELS_NAME))) {
                return Message.cancellation(target, name);
            }
            envelope.withName(name);
        }
        try {
            String time = text(fields, "deliverAt", "").strip();
            return envelope.withDeliverAt(Instant.parse(time.replace(' ', 'T'))); // as RFC 3339 allows
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("deliverAt must be a time such as 2030-01-31T12:00:00Z", e);
        }
    }

    /** {@code triad message show} names the retry or dead-letter topic that it has found the message in. */
    private static String ownTopic(JsonNode fields, Map<String, String> properties) {
        String named = text(fields, "originalTopic", text(fields, "topic", ""));
        return SystemTopic.isRetry(named) || SystemTopic.isDeadLetter(named)
                ? properties.getOrDefault(PropertyName.RETRY_TOPIC, named)
                : named;
    }

    /**
     * A listing, which has offsets, may fill a topic before its producers begin. So there a sharding key chooses the queue, as
     * it will for the later sends. The messages of a store export follow newer ones anyway.
     */
    private static @Nullable SourceQueue source(JsonNode fields, Message envelope, MessageContent content) {
        boolean namesOriginal = fields.has("originalTopic");
        String queueKey = namesOriginal ? "originalQueue" : "queue";
        Integer queue = number(fields, queueKey);
        require(queue == null || queue >= 0, queueKey + " must be 0 or more");
        String broker = text(fields, namesOriginal ? "originalBroker" : "broker", "");
        boolean listedWithKey =
                (namesOriginal || fields.has("offset")) && content.properties().containsKey(PropertyName.SHARDING_KEY);
        boolean inOtherQueue = !namesOriginal && content.hasFailedBefore();
        boolean choosesItself = envelope.name() != null
                || listedWithKey
                || (inOtherQueue && (content.orderKey() != null || content.priority() >= 0));
        return queue == null || choosesItself ? null : new SourceQueue(envelope.topic(), broker, queue);
    }

    /** The fields for the tag and the keys replace their properties. Brokers store no empty value. */
    private static Map<String, String> properties(JsonNode fields) {
        JsonNode given = fields.path("properties");
        require(!fields.hasNonNull("properties") || given.isObject(), "properties must map names to strings");
        Map<String, String> properties = new LinkedHashMap<>();
        given.propertyNames().forEach(name -> properties.put(name, text(given, name, "")));
        properties.put(PropertyName.TAGS, text(fields, "tag", text(given, PropertyName.TAGS, "")));
        properties.put(PropertyName.KEYS, keys(fields, text(given, PropertyName.KEYS, "")));
        properties.put(
                PropertyName.SHARDING_KEY, text(fields, "shardingKey", text(given, PropertyName.SHARDING_KEY, "")));
        properties.values().removeIf(String::isEmpty);
        properties.forEach(MessageFile::requireEncodable);
        return properties;
    }

    private static void requireEncodable(String name, String value) {
        require(!name.isEmpty(), "a property's name must not be empty");
        require(
                name.indexOf(MessageProperties.NAME_SEPARATOR) < 0
                        && (name + value).indexOf(MessageProperties.PAIR_SEPARATOR) < 0,
                "property " + name + " must not contain U+0002, nor U+0001 in its name");
        requireUnicode(name, "a property's name");
    }

    private byte[] body(JsonNode entry, String where) {
        if (entry.hasNonNull("storedBody")) {
            require(
                    !entry.hasNonNull("body") && !entry.hasNonNull("bodyBase64"),
                    "give either storedBody or another body");
            findings.warn(where, "the original could not be decompressed, so its stored bytes become the body");
            return base64(entry, "storedBody");
        }
        require(entry.hasNonNull("body") != entry.hasNonNull("bodyBase64"), "give either body or bodyBase64");
        if (entry.hasNonNull("bodyBase64")) {
            return base64(entry, "bodyBase64");
        }
        // Only triad dlq export writes its times as numbers, and only it has Base64 in this field.
        boolean exported = isNumeric(entry.path("sent")) || isNumeric(entry.path("stored"));
        return exported ? base64(entry, "body") : text(entry, "body", "").getBytes(StandardCharsets.UTF_8);
    }

    private static boolean isNumeric(JsonNode value) {
        return value.isNumber()
                || (value.isString()
                        && WHOLE_NUMBER.matcher(value.asString().strip()).matches());
    }

    /** Reads a whole number, also from a string. Returns null if the field is missing, null or an empty string. */
    private static @Nullable Integer number(JsonNode object, String key) {
        JsonNode value = object.path(key);
        if (!object.hasNonNull(key) || (value.isString() && value.asString().isBlank())) {
            return null;
        }
        String problem = key + " must be a whole number of 32 bits, not " + value;
        require(isNumeric(value), problem);
        try {
            return new BigDecimal(value.asString().strip()).intValueExact();
        } catch (ArithmeticException | NumberFormatException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    private static byte[] base64(JsonNode entry, String key) {
        String text = text(entry, key, "").replaceAll("\\s", "");
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " is not valid Base64", e);
        }
    }

    private static String keys(JsonNode entry, String otherwise) {
        if (!entry.path("keys").isArray()) {
            return text(entry, "keys", otherwise);
        }
        List<String> keys = new ArrayList<>();
        for (JsonNode each : entry.path("keys")) {
            String key = text(each, "each key");
            require(!key.isBlank() && !key.contains(" "), "a key must not be empty or contain blanks: '" + key + "'");
            keys.add(key);
        }
        return String.join(" ", keys);
    }

    private static String text(JsonNode object, String key, String otherwise) {
        return object.hasNonNull(key) ? text(object.path(key), key) : otherwise;
    }

    /** Numbers are refused, because a parser changes them: {@code 1.10} to 1.1, and in YAML {@code 007} to 7. */
    private static String text(JsonNode value, String what) {
        require(value.isString(), what + " must be a string; put it in quotes");
        String text = Objects.requireNonNull(value.stringValue(null));
        requireUnicode(text, what);
        return text;
    }

    /** UTF-8 would replace half of a surrogate pair with a question mark. */
    private static void requireUnicode(String text, String what) {
        require(
                text.codePoints().noneMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE),
                what + " has half of a surrogate pair");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
