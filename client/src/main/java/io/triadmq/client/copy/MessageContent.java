package io.triadmq.client.copy;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.internal.TimeToLive;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The content of a stored message, encoded for another send. Unlike a {@code Message}, it holds whatever any client can
 * store: a body that is compressed or corrupt, and a property with a reserved name or with U+0001 in its value. Immutable,
 * unless a caller changes the body's array.
 *
 * <p>A <i>copy</i> is a new message with the sender's data. A <i>redelivery</i> is the same message again, with its id.
 *
 * @param body as it is sent, so compressed if {@code sysFlag} says so
 * @param sysFlag only the bits of {@link SysFlag#KEPT_IN_COPY}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record MessageContent(byte[] body, int sysFlag, int flag, Map<String, String> properties) {
    /** The reserved properties that a sender chooses. The others describe one send, transaction or delivery of the original. */
    private static final Set<String> RESERVED_OF_SENDER = Set.of(
            PropertyName.TAGS,
            PropertyName.KEYS,
            PropertyName.SHARDING_KEY,
            PropertyName.SELECTOR_KEY,
            PropertyName.PRIORITY,
            PropertyName.MESSAGE_NAME,
            PropertyName.CORRELATION_ID,
            PropertyName.TTL,
            PropertyName.MESSAGE_TYPE,
            "BUYER_ID",
            "EXTEND_UNIQ_INFO",
            "TRACE_CONTEXT",
            "__LITE_TOPIC");

    /** A broker may add 26 bytes for {@code MSG_REGION}. */
    private static final int MAX_PROPERTIES_BYTES = MessageRecord.MAX_PROPERTIES_BYTES - 26;

    /** The threshold of TriadMQ's and RocketMQ's producers. */
    private static final int COMPRESS_FROM_BYTES = 4096;

    /** The default of the brokers' {@code maxMessageSize}. */
    private static final int USUAL_MAX_BODY_BYTES = 4 << 20;

    public MessageContent {
        Map<String, String> kept = new LinkedHashMap<>(properties);
        kept.remove(PropertyName.WAITED_MILLIS); // It describes the first send, and an older broker may have stored it.
        properties = Collections.unmodifiableMap(kept);
    }

    /** Takes the stored body, so the content fits wherever the original has fitted. */
    public static MessageContent of(ReceivedMessage message) {
        return new MessageContent(
                message.storedBody(), message.sysFlag() & SysFlag.KEPT_IN_COPY, message.flag(), message.properties());
    }

    /** Whether a copy keeps the property. */
    public static boolean isSendersProperty(String name) {
        return RESERVED_OF_SENDER.contains(name)
                || !(PropertyName.RESERVED.contains(name) || name.startsWith(PropertyName.TRANSIENT_PREFIX));
    }

    /** The sharding key, or else the key that a selector has chosen the queue by. */
    public @Nullable String orderKey() {
        return properties.getOrDefault(PropertyName.SHARDING_KEY, properties.get(PropertyName.SELECTOR_KEY));
    }

    /** The priority; -1 if there is none. Brokers ignore a value that is no natural number. */
    public int priority() {
        String text = properties.get(PropertyName.PRIORITY);
        try {
            return text == null ? -1 : Math.clamp(Long.parseLong(text.trim()), -1, Integer.MAX_VALUE);
        } catch (NumberFormatException _) {
            return -1;
        }
    }

    /** Whether the message was read from a retry or dead-letter topic. Its queue is then not the one that its sender chose. */
    public boolean hasFailedBefore() {
        return properties.containsKey(PropertyName.RETRY_TOPIC)
                || properties.containsKey(PropertyName.DLQ_ORIGIN_TOPIC);
    }

    /**
     * The content of a copy in a topic. In a retry or dead-letter topic, the copy still names its original topic. The copy lives for the
     * time that the original had left when it was read.
     */
    public MessageContent asCopyIn(String topic) {
        Map<String, String> kept = new LinkedHashMap<>(properties);
        boolean namesOrigin = SystemTopic.isRetry(topic) || SystemTopic.isDeadLetter(topic);
        kept.keySet()
                .removeIf(name -> !isSendersProperty(name) && !(namesOrigin && name.equals(PropertyName.RETRY_TOPIC)));
        if (hasFailedBefore()) {
            kept.remove(PropertyName.DLQ_REASON);
        }
        ExpiryStamp expiry = ExpiryStamp.parse(properties.get(PropertyName.EXPIRY));
        if (expiry != null && expiry.readAt() > 0) { // The copy of an expired message is expired too.
            kept.put(PropertyName.TIME_TO_LIVE, TimeToLive.formatRest(expiry.expiresAt() - expiry.readAt()));
        }
        return new MessageContent(body, sysFlag & ~SysFlag.UNIQUE_ID, flag, kept);
    }

    /** The content of a dead letter's redelivery through the retry topic. */
    public MessageContent asRedelivery(String originalTopic) {
        Map<String, String> kept = new LinkedHashMap<>(properties);
        PropertyName.DELAYS.forEach(kept::remove); // the original delay has already passed
        kept.remove(PropertyName.DLQ_REASON);
        kept.putIfAbsent(PropertyName.RETRY_TOPIC, originalTopic);
        if (!fits(kept)) { // The records of the earlier attempts have filled the room that the sender had left.
            kept.keySet()
                    .removeIf(name -> !isSendersProperty(name)
                            && !name.equals(PropertyName.UNIQ_KEY)
                            && !name.equals(PropertyName.RETRY_TOPIC));
        }
        return new MessageContent(body, sysFlag, flag, kept);
    }

    /**
     * Adds a new id, unless the properties have no room for it. The original may have had a shorter id, or none. Consumers
     * then take the message's position for its id.
     */
    public MessageContent withId(String id) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put(PropertyName.UNIQ_KEY, id);
        return fits(all) ? new MessageContent(body, sysFlag | SysFlag.UNIQUE_ID, flag, all) : this;
    }

    /** Adds properties, and keeps the values of those that exist. */
    public MessageContent withDefaults(Map<String, String> added) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        added.forEach(all::putIfAbsent);
        return new MessageContent(body, sysFlag, flag, all);
    }

    /**
     * Compresses a large body that an export has expanded. Every client reads zlib. Zstandard is used only for a body that
     * zlib leaves too large for a broker, because the original may have fitted that way.
     */
    public MessageContent compressed() {
        if (SysFlag.isCompressed(sysFlag) || body.length < COMPRESS_FROM_BYTES) {
            return this;
        }
        MessageContent zlib = compressedIfSmaller(BodyCompression.ZLIB);
        if (zlib.body.length <= USUAL_MAX_BODY_BYTES
                || BodyCompression.hostFault(BodyCompression.ZSTD.flags()) != null) {
            return zlib;
        }
        MessageContent zstd = compressedIfSmaller(BodyCompression.ZSTD);
        return zstd.body.length <= USUAL_MAX_BODY_BYTES ? zstd : zlib;
    }

    private MessageContent compressedIfSmaller(BodyCompression algorithm) {
        byte[] smaller = algorithm.compress(body);
        return smaller.length < body.length
                ? new MessageContent(smaller, sysFlag | algorithm.flags(), flag, properties)
                : this;
    }

    /** The properties as a request carries them. The last separator is optional, and the original may have had no room for it. */
    public String propertiesText() {
        return text(properties);
    }

    /** Whether a record can hold the properties. */
    public boolean hasStorableProperties() {
        return bytes(properties) <= MessageRecord.MAX_PROPERTIES_BYTES;
    }

    private static boolean fits(Map<String, String> properties) {
        return bytes(properties) <= MAX_PROPERTIES_BYTES;
    }

    private static int bytes(Map<String, String> properties) {
        return text(properties).getBytes(StandardCharsets.UTF_8).length;
    }

    private static String text(Map<String, String> properties) {
        String text = MessageProperties.format(properties);
        return text.isEmpty() ? text : text.substring(0, text.length() - 1);
    }
}
