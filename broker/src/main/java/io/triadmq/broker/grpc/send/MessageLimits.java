package io.triadmq.broker.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.Duration;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.service.messaging.produce.DelayedSends;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/**
 * Validates the messages of a SendMessage call against the limits of the gRPC protocol. A failed check throws a
 * {@link CallRefusal} with the code that RocketMQ's proxy uses. Thread-safe.
 *
 * <p>No stored text may have a control character, because two of them separate the stored properties.
 *
 * <p>The limits of a send, with their status codes:
 *
 * <ul>
 *   <li>The topic has a valid name, and is no system, retry or dead-letter topic (40002).
 *   <li>The body has 1 byte (41302, for Rust 40000) to {@code maxMessageSize} (41301). A body labelled GZIP is gzip,
 *       zlib, LZ4 or zstd (40016), and gzip is stored expanded and measured so.
 *   <li>The message id has 1 to 255 bytes and no space (40009).
 *   <li>The tag is not blank and has no vertical bar (40004).
 *   <li>A key is not blank (40005), and one with a space comes back as two keys.
 *   <li>The message group is not blank and has at most 63 bytes (40006).
 *   <li>A user property has no reserved name (40007), and is not stored if it is empty. There are at most 128 of them,
 *       with 16 KiB together with the tag and the keys (43101).
 *   <li>The delivery timestamp is at most 366 days ahead (40012), where RocketMQ's proxy allows 24 hours.
 *   <li>The first transaction check is at most 1 hour away (40000).
 *   <li>A message has one type, which the topic takes (40014). Lite topics are not supported.
 * </ul>
 *
 * <p>Several messages of one request are stored together or not at all. They share their topic, type, message group and
 * priority, fit into {@code maxMessageSize} together (41300), and are neither delayed nor transactional.
 */
final class MessageLimits {
    private static final int MAX_USER_PROPERTIES = 128;

    /** Of the user properties, the tag and the keys together. */
    private static final int MAX_PROPERTY_BYTES = 16 * 1024;

    private static final int MAX_MESSAGE_GROUP_BYTES = 63;

    /** Deduplication does not recognise a longer id. */
    private static final int MAX_MESSAGE_ID_BYTES = 255;

    private static final long MAX_RECOVERY_SECONDS = 3_600;

    private final int maxBodyBytes;
    private final InstantSource clock;

    MessageLimits(int maxBodyBytes, InstantSource clock) {
        this.maxBodyBytes = maxBodyBytes;
        this.clock = clock;
    }

    /** Returns the type that all the messages have. */
    MessageType check(List<Message> messages) {
        if (messages.isEmpty()) {
            throw new CallRefusal(Code.BAD_REQUEST, "the request has no message");
        }
        Message first = messages.get(0);
        checkTopic(first.getTopic().getName());
        MessageType type = check(first);
        for (int i = 1; i < messages.size(); i++) {
            Message next = messages.get(i);
            SystemProperties fields = next.getSystemProperties();
            // The messages of a call are stored together, in one queue.
            requireSame("topic", first.getTopic().getName(), next.getTopic().getName());
            requireSame("type", type, check(next));
            requireSame("message group", first.getSystemProperties().getMessageGroup(), fields.getMessageGroup());
            requireSame("priority", first.getSystemProperties().getPriority(), fields.getPriority());
        }
        return type;
    }

    private static void requireSame(String what, Object first, Object next) {
        if (!first.equals(next)) {
            throw new CallRefusal(Code.BAD_REQUEST, "the messages of one request must have the same " + what);
        }
    }

    static void checkTopic(String topic) {
        String problem = NameRules.topicProblem(topic);
        if (problem != null) {
            throw new CallRefusal(Code.ILLEGAL_TOPIC, problem);
        }
        if (SystemTopic.isSystem(topic) || SystemTopic.isRetry(topic) || SystemTopic.isDeadLetter(topic)) {
            throw new CallRefusal(Code.ILLEGAL_TOPIC, "topic " + topic + " is a system topic");
        }
    }

    private MessageType check(Message message) {
        SystemProperties fields = message.getSystemProperties();
        MessageType type = MessageTypes.of(fields);
        checkBody(message.getBody().size());
        checkId(fields.getMessageId());
        checkProperties(message.getUserPropertiesMap(), fields);
        refuseControls(Code.BAD_REQUEST, "the born host", fields.getBornHost());
        refuseControls(Code.BAD_REQUEST, "the trace context", fields.getTraceContext());
        if (fields.hasDeliveryTimestamp()) {
            checkDeliveryTime(StoredProperties.millis(fields.getDeliveryTimestamp()));
        }
        switch (type) {
            case FIFO -> checkMessageGroup(fields.getMessageGroup());
            case PRIORITY -> checkPriority(fields.getPriority());
            case TRANSACTION -> checkRecovery(fields.getOrphanedTransactionRecoveryDuration());
            default -> {}
        }
        return type;
    }

    private void checkBody(int bytes) {
        if (bytes == 0) {
            throw new CallRefusal(Code.MESSAGE_BODY_EMPTY, "the message body is empty");
        }
        if (bytes > maxBodyBytes) {
            throw new CallRefusal(
                    Code.MESSAGE_BODY_TOO_LARGE,
                    "message body of " + bytes + " bytes, at most " + maxBodyBytes + " (maxMessageSize)");
        }
    }

    private static void checkId(String id) {
        requireText(Code.ILLEGAL_MESSAGE_ID, "the message id", id);
        // Spaces separate the parts of a recall handle.
        if (id.indexOf(' ') >= 0 || utf8Length(id) > MAX_MESSAGE_ID_BYTES) {
            throw new CallRefusal(
                    Code.ILLEGAL_MESSAGE_ID,
                    "a message id has at most " + MAX_MESSAGE_ID_BYTES + " bytes and no space");
        }
    }

    private static void checkProperties(Map<String, String> properties, SystemProperties fields) {
        if (properties.size() > MAX_USER_PROPERTIES) {
            throw new CallRefusal(
                    Code.MESSAGE_PROPERTIES_TOO_LARGE,
                    properties.size() + " user properties, at most " + MAX_USER_PROPERTIES);
        }
        long bytes = checkTag(fields.getTag());
        for (int i = 0; i < fields.getKeysCount(); i++) {
            requireText(Code.ILLEGAL_MESSAGE_KEY, "a message key", fields.getKeys(i));
            bytes += utf8Length(fields.getKeys(i));
        }
        for (Map.Entry<String, String> property : properties.entrySet()) {
            String name = property.getKey();
            requireText(Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "the name of a user property", name);
            refuseControls(Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "the value of a user property", property.getValue());
            if (PropertyName.RESERVED.contains(name)) {
                throw new CallRefusal(Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "the property name " + name + " is reserved");
            }
            bytes += utf8Length(name) + utf8Length(property.getValue());
        }
        if (bytes > MAX_PROPERTY_BYTES) {
            throw new CallRefusal(
                    Code.MESSAGE_PROPERTIES_TOO_LARGE,
                    "user properties, tag and keys of " + bytes + " bytes, at most " + MAX_PROPERTY_BYTES);
        }
    }

    /** Returns its size in bytes. An empty tag is no tag. */
    private static int checkTag(String tag) {
        if (!tag.isEmpty()) {
            requireText(Code.ILLEGAL_MESSAGE_TAG, "the tag", tag);
        }
        if (tag.indexOf('|') >= 0) {
            throw new CallRefusal(Code.ILLEGAL_MESSAGE_TAG, "the tag has a '|', which separates the tags of a filter");
        }
        return utf8Length(tag);
    }

    private static void checkMessageGroup(String group) {
        requireText(Code.ILLEGAL_MESSAGE_GROUP, "the message group", group);
        if (utf8Length(group) > MAX_MESSAGE_GROUP_BYTES) {
            throw new CallRefusal(
                    Code.ILLEGAL_MESSAGE_GROUP,
                    "message group of " + utf8Length(group) + " bytes, at most " + MAX_MESSAGE_GROUP_BYTES);
        }
    }

    private void checkDeliveryTime(long millis) {
        if (millis - clock.millis() > DelayedSends.LONGEST_MILLIS) {
            throw new CallRefusal(
                    Code.ILLEGAL_DELIVERY_TIME,
                    "the delivery time is more than " + DelayedSends.LONGEST_DAYS + " days ahead");
        }
    }

    private static void checkPriority(int priority) {
        if (priority < 0) {
            throw new CallRefusal(Code.BAD_REQUEST, "the priority is " + priority + ", expected 0 or more");
        }
    }

    private static void checkRecovery(Duration duration) {
        long seconds = duration.getSeconds();
        if (seconds < 0 || seconds > MAX_RECOVERY_SECONDS) {
            throw new CallRefusal(
                    Code.BAD_REQUEST,
                    "the transaction recovery duration is " + seconds + " s, expected 0 to " + MAX_RECOVERY_SECONDS);
        }
    }

    private static void requireText(Code code, String what, String text) {
        if (text.isBlank()) {
            throw new CallRefusal(code, what + " is blank");
        }
        refuseControls(code, what, text);
    }

    private static void refuseControls(Code code, String what, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                throw new CallRefusal(code, what + " has a control character at position " + i);
            }
        }
    }

    private static int utf8Length(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return text.getBytes(StandardCharsets.UTF_8).length;
            }
        }
        return text.length();
    }
}
