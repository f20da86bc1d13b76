package io.triadmq.client.jdbc.internal.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.produce.HalfProducer;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.internal.TimeToLive;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts between messages and rows. The format is a stable interface: see {@code docs/develop/outbox-any-language.md#columns}.
 *
 * <p>The producer writes and reads texts as UTF-8, whatever its connection's character set is. It writes a tag or a key
 * with U+0000, which PostgreSQL cannot store in a text, as the property {@code TAGS}, {@code KEYS} or {@code
 * __SHARDINGKEY}. For an empty {@code message_id}, the relay derives a UUID from the row. A nonzero {@code held_key} is
 * the 64-bit FNV-1a hash of a UTF-8 text, shifted right by 2 bits, plus 1. The text is the topic, a space, and the name
 * or else the sharding key. For a row with neither, it is the decimal id.
 */
final class RowFormat {
    /** The columns that {@link #bind} sets, in its order. */
    static final List<String> WRITTEN_COLUMNS = List.of(
            "producer_group",
            "message_id",
            "topic",
            "body",
            "flag",
            "sharding_key",
            "tag",
            "index_keys",
            "message_name",
            "priority",
            "delay_millis",
            "deliver_at",
            "delay_level",
            "cancels",
            "properties");

    /** The written columns that can hold any character. */
    private static final Set<String> FREE_TEXTS =
            Set.of("sharding_key", "tag", "index_keys", "message_name", "properties");

    /** The relay's transaction and the brokers add properties, which need the remaining bytes. */
    private static final int MAX_PROPERTY_BYTES = MessageRecord.MAX_PROPERTIES_BYTES - 1_024;

    /** JSON needs at most 6 characters for a byte. */
    private static final int MAX_JSON_CHARS = 6 * MessageRecord.MAX_PROPERTIES_BYTES;

    private static final long MAX_DELAY_MILLIS = Duration.ofDays(366).toMillis();
    /** A relay that keeps up adds no property. */
    private static final long MIN_REPORTED_WAIT_MILLIS = 100;

    private static final Pattern MESSAGE_ID = Pattern.compile("[\\w.:-]{1,64}");
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final int maxMessageBytes;
    private final TextColumns texts;
    private final String tableIdentity;

    /** @param tableIdentity tells this table from those of other databases, and is the same for all instances */
    RowFormat(int maxMessageBytes, TextColumns texts, String tableIdentity) {
        this.tableIdentity = tableIdentity;
        this.texts = texts;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Returns why no broker would store the message; null if only a broker can tell. */
    @Nullable
    String problemOf(Message message) {
        if (message.body().length > maxMessageBytes) {
            return bodyTooLarge(message.body().length);
        }
        if (SystemTopic.isForbiddenForSends(message.topic())) {
            return "topic " + message.topic() + " belongs to the brokers, and takes no sends";
        }
        Map<String, String> properties = message.properties();
        if (MessageProperties.format(properties).getBytes(UTF_8).length > MAX_PROPERTY_BYTES) {
            return propertiesTooLarge();
        }
        String timeToLive = properties.get(PropertyName.TIME_TO_LIVE);
        if (timeToLive != null && TimeToLive.parse(timeToLive).isEmpty()) {
            return "property " + PropertyName.TIME_TO_LIVE + " must be " + TimeToLive.LIMITS;
        }
        String delay = properties.get(PropertyName.TIMER_DELAY_MS);
        String time = properties.get(PropertyName.TIMER_DELIVER_MS);
        boolean tooLate = (delay != null && Long.parseLong(delay) > MAX_DELAY_MILLIS)
                || (time != null && Long.parseLong(time) > System.currentTimeMillis() + MAX_DELAY_MILLIS);
        return tooLate ? "the message must be due within 366 days" : null;
    }

    private String bodyTooLarge(long bytes) {
        return "the body has " + bytes + " bytes, at most " + maxMessageBytes + " are allowed";
    }

    private static String propertiesTooLarge() {
        return "the properties have more than " + MAX_PROPERTY_BYTES + " bytes, with the tag and the keys";
    }

    /** Returns the columns and the VALUES clause of the INSERT for {@link #bind}. */
    String insertedValues() {
        return " (" + String.join(", ", WRITTEN_COLUMNS) + ") VALUES "
                + WRITTEN_COLUMNS.stream()
                        .map(column -> FREE_TEXTS.contains(column) ? texts.placeholder() : "?")
                        .collect(Collectors.joining(", ", "(", ")"));
    }

    void bind(PreparedStatement insert, String group, String messageId, Message message) throws SQLException {
        Map<String, String> rest = new LinkedHashMap<>(message.properties());
        int column = 1;
        insert.setString(column++, group);
        insert.setString(column++, messageId);
        insert.setString(column++, message.topic());
        insert.setBytes(column++, message.body());
        insert.setInt(column++, message.flag());
        for (String name :
                List.of(PropertyName.SHARDING_KEY, PropertyName.TAGS, PropertyName.KEYS, PropertyName.MESSAGE_NAME)) {
            String text = rest.get(name);
            // PostgreSQL cannot store U+0000 in a text. Such a value stays among the properties, where JSON escapes it.
            boolean hasNul = text != null && text.indexOf(0) >= 0;
            insert.setString(
                    column++, texts.parameter(text != null && hasNul ? text.replace('\0', '?') : rest.remove(name)));
        }
        for (String name : List.of(
                PropertyName.PRIORITY,
                PropertyName.TIMER_DELAY_MS,
                PropertyName.TIMER_DELIVER_MS,
                PropertyName.DELAY)) {
            String number = rest.remove(name);
            insert.setObject(column++, number == null ? null : Long.valueOf(number), Types.BIGINT);
        }
        insert.setBoolean(column++, rest.remove(PropertyName.CANCELS_NAME) != null);
        insert.setString(column, rest.isEmpty() ? null : texts.parameter(toJson(rest)));
    }

    private static String toJson(Map<String, String> properties) {
        StringJoiner json = new StringJoiner(",", "{", "}");
        properties.forEach((name, value) -> json.add(quote(name) + ":" + quote(value)));
        return json.toString();
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ' ' || each == '"' || each == '\\') {
                quoted.append("\\u").append(HexFormat.of().toHexDigits(each));
            } else {
                quoted.append(each);
            }
        }
        return quoted.append('"').toString();
    }

    /** Returns the select list for {@link #read}. It leaves out values that are too large, so that no row can fill the heap. */
    String selectList(String nowMillis) {
        return keySelectList() + ", producer_group, last_error, flag, " + selectTexts("message_id", "tag", "index_keys")
                + ","
                + " priority, delay_millis, deliver_at, delay_level, cancels, created_at, octet_length(body) AS body_bytes,"
                + " CASE WHEN octet_length(body) <= " + maxMessageBytes + " THEN body END AS small_body,"
                + " " + texts.select("substr(properties, 1, " + (MAX_JSON_CHARS + 1) + ")") + " AS properties,"
                + " " + nowMillis + " AS now_millis";
    }

    /** Returns the select list for {@link #orderKeyOf}, and the held key. */
    String keySelectList() {
        return "id, held_key, " + selectTexts("topic", "sharding_key", "message_name");
    }

    private String selectTexts(String... columns) {
        return Stream.of(columns)
                .map(column -> texts.select(column) + " AS " + column)
                .collect(Collectors.joining(", "));
    }

    OutboxRow read(ResultSet row) throws SQLException {
        long heldKey = row.getLong("held_key");
        String messageId = messageIdOf(row);
        Message message = null;
        String problem;
        try {
            require(
                    MESSAGE_ID.matcher(messageId).matches(),
                    "message_id must have 1 to 64 characters of A-Za-z0-9_.:-");
            message = messageOf(row);
            HalfProducer.requireTransactional(message);
            problem = problemOf(message);
        } catch (IllegalArgumentException e) {
            problem = String.valueOf(e.getMessage());
        }
        return new OutboxRow(
                row.getLong("id"),
                heldKey,
                orderKeyOf(row),
                messageId,
                problem == null ? message : null,
                problem,
                row.getString("last_error"));
    }

    /**
     * The column's default does not apply to an empty text. Such a row gets an id from its own values instead of a random one, so it
     * has the same id if a restore of the database brings it back. Another release may send it then, so the rule must not change.
     */
    private String messageIdOf(ResultSet row) throws SQLException {
        String stored = TextColumns.read(row, "message_id");
        if (!stored.isEmpty()) {
            return stored;
        }
        String identity = tableIdentity + " " + row.getLong("id") + " " + row.getLong("created_at") + " "
                + orderKeyOf(row) + " " + Arrays.hashCode(row.getBytes("small_body"));
        return UUID.nameUUIDFromBytes(identity.getBytes(UTF_8))
                .toString()
                .replace("-", "")
                .toUpperCase(Locale.ROOT);
    }

    /** Held rows store this hash, so it must never change. A row without a name or a sharding key has an order key of its own. */
    static long orderKeyOf(ResultSet row) throws SQLException {
        String name = TextColumns.read(row, "message_name");
        String key = name.isEmpty() ? TextColumns.read(row, "sharding_key") : name;
        String identity = key.isEmpty() ? Long.toString(row.getLong("id")) : TextColumns.read(row, "topic") + " " + key;
        long hash = FNV_OFFSET;
        for (byte each : identity.getBytes(UTF_8)) {
            hash = (hash ^ Byte.toUnsignedInt(each)) * FNV_PRIME;
        }
        return (hash >>> 2) + 1;
    }

    private Message messageOf(ResultSet row) throws SQLException {
        byte[] body = row.getBytes("small_body");
        if (body == null) {
            throw new IllegalArgumentException(bodyTooLarge(row.getLong("body_bytes")));
        }
        Map<String, String> properties = parseProperties(text(row, "properties"));
        String keys = Objects.requireNonNullElse(properties.remove(PropertyName.KEYS), text(row, "index_keys"));
        String name = text(row, "message_name");
        Message message;
        if (row.getBoolean("cancels")) {
            require(!name.isEmpty(), "a row with cancels needs a message_name");
            message = Message.cancellation(text(row, "topic"), name)
                    .withKeys(Stream.of(keys.split(" ", -1))
                            .filter(key -> !key.isBlank())
                            .toList());
        } else {
            message = new Message(text(row, "topic"), "", keys, body);
            setDelay(message, row);
            if (!name.isEmpty()) {
                message.withName(name);
            }
        }
        message.withFlag(row.getInt("flag"))
                .withTag(Objects.requireNonNullElse(properties.remove(PropertyName.TAGS), text(row, "tag")))
                .withShardingKey(Objects.requireNonNullElse(
                        properties.remove(PropertyName.SHARDING_KEY), text(row, "sharding_key")));
        Long priority = number(row, "priority");
        if (priority != null) {
            message.withPriority(priority.intValue());
        }
        properties.forEach(message::putUserProperty);
        long waited = waitedMillis(row);
        if (waited >= MIN_REPORTED_WAIT_MILLIS && !message.isCancellation()) {
            message.putUserProperty(PropertyName.WAITED_MILLIS, Long.toString(waited));
        }
        return message;
    }

    /**
     * For how long the row has been due. The brokers subtract that from the time to live, because only they know the topic's. A delay
     * level has not begun yet.
     */
    private static long waitedMillis(ResultSet row) throws SQLException {
        long due = Math.max(row.getLong("created_at") + row.getLong("delay_millis"), row.getLong("deliver_at"));
        return number(row, "delay_level") == null ? row.getLong("now_millis") - due : 0;
    }

    /** A delay counts from the insert. The database's clock alone measures the elapsed part, so no two clocks need to agree. */
    private static void setDelay(Message message, ResultSet row) throws SQLException {
        Long delay = number(row, "delay_millis");
        Long time = number(row, "deliver_at");
        Long level = number(row, "delay_level");
        require(
                delay != null ? time == null && level == null : time == null || level == null,
                "a row may have only one of delay_millis, deliver_at and delay_level");
        if (delay != null) {
            require(delay >= 0, "delay_millis must not be negative");
            long elapsed = Math.max(0, row.getLong("now_millis") - row.getLong("created_at"));
            message.withDelay(Duration.ofMillis(Math.max(0, delay - elapsed)));
        } else if (time != null) {
            message.withDeliverAt(Instant.ofEpochMilli(time));
        } else if (level != null) {
            message.withDelayLevel(level.intValue());
        }
    }

    private static Map<String, String> parseProperties(String json) {
        Map<String, String> properties = new LinkedHashMap<>();
        if (json.isEmpty()) {
            return properties;
        }
        require(json.length() <= MAX_JSON_CHARS, propertiesTooLarge());
        String expected = "properties must be a JSON object of strings, such as {\"region\": \"eu\"}";
        Object parsed;
        try {
            // The parser ignores text after the end of a value, but not inside an array.
            parsed = BodyCodec.decodeUntyped(("[" + json + "]").getBytes(UTF_8));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(expected, e);
        }
        if (!(parsed instanceof List<?> values && values.size() == 1 && values.get(0) instanceof Map<?, ?> object)) {
            throw new IllegalArgumentException(expected);
        }
        object.forEach((name, value) -> {
            if (!(value instanceof String text)) {
                throw new IllegalArgumentException(expected + ", but the value of " + name + " is no string");
            }
            properties.put(String.valueOf(name), text);
        });
        return properties;
    }

    private static String text(ResultSet row, String column) throws SQLException {
        return TextColumns.readValid(row, column);
    }

    private static @Nullable Long number(ResultSet row, String column) throws SQLException {
        long value = row.getLong(column);
        return row.wasNull() ? null : value;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
