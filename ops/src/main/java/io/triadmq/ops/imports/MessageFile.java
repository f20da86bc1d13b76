package io.triadmq.ops.imports;

import io.triadmq.client.Message;
import io.triadmq.protocol.message.PropertyName;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/** Streams the messages of a file: a dead-letter export, a listing in JSON or YAML, or objects that a user wrote. */
public final class MessageFile {
    private static final Set<String> KEYS =
            Set.of("topic", "body", "bodyBase64", "tag", "keys", "shardingKey", "flag", "properties", "deliverAt");

    /** Keys of exports and listings that describe the original message. */
    private static final Set<String> OF_ORIGINAL =
            Set.of(("id positionId broker queue offset waiting sent stored sender"
                            + " consumerGroups lastErrors lastError outcome"
                            + " storedBody failedToConsume alsoIn copiesNotKnown givenUp givenUpBy originalTopic"
                            + " originalBroker originalQueue originalOffset state")
                    .split(" "));

    /** @param source null if the message's name or sharding key chooses its queue, or if any queue will do */
    public record Entry(Message message, @Nullable SourceQueue source) {}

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
     * @throws IOException if the file is unreadable, or is neither JSON nor YAML
     */
    public void read(Consumer<Entry> consumer) throws IOException {
        try (BufferedReader reader = InputText.of(file).reader();
                JsonParser parser = JsonOrYaml.parser(reader)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
                    continue;
                }
                String where = "line " + parser.currentTokenLocation().getLineNr();
                Entry entry;
                try {
                    JsonNode fields = JsonOrYaml.tree(parser);
                    Message message = message(fields, where);
                    entry = new Entry(message, source(fields, message));
                } catch (IllegalArgumentException e) {
                    findings.error(where, String.valueOf(e.getMessage()));
                    continue;
                }
                consumer.accept(entry);
            }
        } catch (JacksonException e) {
            throw JsonOrYaml.withLine(e);
        }
    }

    private Message message(JsonNode entry, String where) {
        require(entry.isObject(), "expected a message such as {\"topic\":\"Orders\",\"body\":\"text\"}");
        entry.propertyNames().forEach(key -> {
            if (!KEYS.contains(key) && !OF_ORIGINAL.contains(key)) {
                findings.unknownKey(where, key, KEYS);
            }
        });
        require(!entry.hasNonNull("waiting"), "the message was still waiting for its commit or delay; remove it");
        String target = topic != null ? topic : text(entry, entry.has("originalTopic") ? "originalTopic" : "topic", "");
        require(!target.isEmpty(), "it names no topic; give --topic");
        require(!entry.hasNonNull("flag") || entry.path("flag").isInt(), "flag must be a whole number");
        JsonNode properties = entry.path("properties");
        require(!entry.hasNonNull("properties") || properties.isObject(), "properties must map names to strings");

        Message message = new Message(target, body(entry, where))
                .withTag(text(entry, "tag", text(properties, PropertyName.TAGS, "")))
                .withKeys(keys(entry, text(properties, PropertyName.KEYS, "")))
                .withShardingKey(text(entry, "shardingKey", text(properties, PropertyName.SHARDING_KEY, "")))
                .withFlag(entry.path("flag").asInt(0));
        properties.propertyNames().forEach(name -> copy(name, text(properties, name, ""), message));
        return entry.hasNonNull("deliverAt") ? delayed(message, text(entry, "deliverAt", ""), properties) : message;
    }

    /**
     * A listing, which has offsets, may fill a topic before its producers begin. So there a sharding key chooses the queue, as
     * it will for the later sends. The messages of a store export follow newer ones anyway.
     */
    private static @Nullable SourceQueue source(JsonNode entry, Message message) {
        boolean deadLetter = entry.has("originalTopic");
        JsonNode queue = entry.path(deadLetter ? "originalQueue" : "queue");
        boolean listedWithKey = (deadLetter || entry.has("offset")) && message.shardingKey() != null;
        return queue.isInt() && queue.asInt(0) >= 0 && message.name() == null && !listedWithKey
                ? new SourceQueue(
                        message.topic(),
                        entry.path(deadLetter ? "originalBroker" : "broker").asString(""),
                        queue.asInt(0))
                : null;
    }

    /** A message that keeps its due time keeps its name too, so that the application can still cancel it. */
    private static Message delayed(Message message, String time, JsonNode properties) {
        String name = text(properties, PropertyName.MESSAGE_NAME, "");
        if (Boolean.parseBoolean(text(properties, PropertyName.CANCELS_NAME, ""))) {
            return Message.cancellation(message.topic(), name);
        }
        try {
            return (name.isEmpty() ? message : message.withName(name)).withDeliverAt(Instant.parse(time));
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("deliverAt must be a time such as 2030-01-31T12:00:00Z", e);
        }
    }

    /** The other reserved properties, such as the id and the retry count, belong to the original. */
    private void copy(String name, String value, Message message) {
        if (name.equals(PropertyName.PRIORITY)) {
            message.withPriority(Integer.parseInt(value));
        } else if (PropertyName.DELAYS.contains(name)) {
            findings.warn("property " + name, "not imported; the messages are delivered at once");
        } else if (!PropertyName.RESERVED.contains(name) && !name.equals(PropertyName.DLQ_REASON) && !value.isEmpty()) {
            message.putUserProperty(name, value);
        }
    }

    private byte[] body(JsonNode entry, String where) {
        if (entry.hasNonNull("storedBody")) {
            findings.warn(where, "the original could not be decompressed, so its stored bytes become the body");
            return base64(entry, "storedBody");
        }
        require(entry.hasNonNull("body") != entry.hasNonNull("bodyBase64"), "give either body or bodyBase64");
        if (entry.hasNonNull("bodyBase64")) {
            return base64(entry, "bodyBase64");
        }
        // Only triad dlq export writes its times as numbers, and only it has Base64 in this field.
        boolean exported = entry.path("sent").isNumber() || entry.path("stored").isNumber();
        return exported ? base64(entry, "body") : text(entry, "body", "").getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] base64(JsonNode entry, String key) {
        String text = text(entry, key, "").replaceAll("\\s", "");
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " is not valid Base64", e);
        }
    }

    private static List<String> keys(JsonNode entry, String otherwise) {
        List<String> keys = new ArrayList<>();
        if (entry.path("keys").isArray()) {
            entry.path("keys").forEach(key -> keys.add(text(key, "each key")));
        } else {
            keys.addAll(List.of(text(entry, "keys", otherwise).split(" ")));
            keys.removeIf(String::isEmpty);
        }
        return keys;
    }

    private static String text(JsonNode object, String key, String otherwise) {
        return object.hasNonNull(key) ? text(object.path(key), key) : otherwise;
    }

    /** Numbers are refused, because a parser changes them: {@code 1.10} to 1.1, and in YAML {@code 007} to 7. */
    private static String text(JsonNode value, String what) {
        require(value.isString(), what + " must be a string; put it in quotes");
        return Objects.requireNonNull(value.stringValue(null));
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
