package io.triadmq.broker.grpc.message;

import apache.rocketmq.v2.DeadLetterQueue;
import apache.rocketmq.v2.Digest;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringTokenizer;
import org.jspecify.annotations.Nullable;

/**
 * Converts a stored record to a gRPC message. The body is always uncompressed, because no compression of remoting's producers is
 * known to all SDKs.
 */
public final class MessageConverter {
    /** Twice the highest {@code maxMessageSize}. A small stored body must not fill the broker's memory. */
    public static final int MAX_EXPANDED_BYTES = 16 << 20;

    private static final String TRACE_CONTEXT = "TRACE_CONTEXT";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private MessageConverter() {}

    /**
     * Converts the record at {@code at}. Expanding a large body takes too long for an event loop.
     *
     * @param records must not change afterwards, because the message shares the body with it
     * @param topic the topic that the client knows the message by
     * @throws BadRequestException if a compressed body is corrupt or expands to more than {@link #MAX_EXPANDED_BYTES}
     */
    public static Message.Builder toMessage(byte[] records, int at, String topic) {
        Map<String, String> properties = MessageProperties.parse(MessageRecord.properties(records, at));
        SystemProperties.Builder system = SystemProperties.newBuilder();
        Message.Builder message =
                Message.newBuilder().setTopic(Resource.newBuilder().setName(topic));
        addBody(records, at, message, system);
        addOrigin(records, at, properties, system);
        addRouting(properties, system);
        properties.forEach((name, value) -> {
            if (!PropertyName.RESERVED.contains(name)) {
                message.putUserProperties(name, value);
            }
        });
        return message.setSystemProperties(system);
    }

    private static void addBody(byte[] records, int at, Message.Builder message, SystemProperties.Builder system) {
        byte[] body = records;
        int from = MessageRecord.bodyAt(records, at);
        int length = MessageRecord.bodyLength(records, at);
        int sysFlag = MessageRecord.sysFlag(records, at);
        if (SysFlag.isCompressed(sysFlag)) {
            body = BodyCompression.expand(records, from, length, sysFlag, MAX_EXPANDED_BYTES);
            from = 0;
            length = body.length;
        }
        ByteString shared = UnsafeByteOperations.unsafeWrap(body, from, length);
        message.setBody(shared);
        system.setBodyEncoding(Encoding.IDENTITY).setBodyDigest(digest(body, from, length));
    }

    /** MD5, because the SDKs disagree on how to write a CRC32. */
    static Digest digest(byte[] body, int from, int length) {
        MessageDigest md5;
        try {
            md5 = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no MD5, which gRPC deliveries need", e);
        }
        md5.update(body, from, length);
        return Digest.newBuilder()
                .setType(DigestType.MD5)
                .setChecksum(HEX.formatHex(md5.digest()))
                .build();
    }

    /** Adds the message's id, and where and when it was sent and stored. */
    private static void addOrigin(
            byte[] records, int at, Map<String, String> properties, SystemProperties.Builder system) {
        HostAddress storeHost = MessageRecord.storeHost(records, at);
        String id = properties.get(PropertyName.UNIQ_KEY);
        String bornHost = properties.get(PropertyName.BORN_HOST);
        // The messages of a batch share the record's born time.
        long bornMillis =
                number(properties.get(PropertyName.BORN_TIMESTAMP)).orElse(MessageRecord.bornTimestamp(records, at));
        system.setMessageId(
                        id != null ? id : OffsetMessageId.format(storeHost, MessageRecord.physicalOffset(records, at)))
                .setBornHost(
                        bornHost != null
                                ? bornHost
                                : MessageRecord.bornHost(records, at).toString())
                .setBornTimestamp(timestamp(bornMillis))
                .setStoreHost(storeHost.toString())
                .setStoreTimestamp(timestamp(MessageRecord.storeTimestamp(records, at)))
                .setQueueId(MessageRecord.queueId(records, at))
                .setQueueOffset(MessageRecord.queueOffset(records, at))
                .setDeliveryAttempt(
                        Math.max(0, Math.min(MessageRecord.reconsumeTimes(records, at), Integer.MAX_VALUE - 1)) + 1);
        String trace = properties.get(TRACE_CONTEXT);
        if (trace != null) {
            system.setTraceContext(trace);
        }
        String originTopic = properties.get(PropertyName.DLQ_ORIGIN_TOPIC);
        if (originTopic != null) {
            system.setDeadLetterQueue(DeadLetterQueue.newBuilder()
                    .setTopic(originTopic)
                    .setMessageId(properties.getOrDefault(PropertyName.DLQ_ORIGIN_MESSAGE_ID, "")));
        }
    }

    /** Adds what the producer chose. An absent field stays unset, because the SDKs tell unset from empty. */
    private static void addRouting(Map<String, String> properties, SystemProperties.Builder system) {
        String tag = properties.get(PropertyName.TAGS);
        if (tag != null) {
            system.setTag(tag);
        }
        StringTokenizer keys = new StringTokenizer(properties.getOrDefault(PropertyName.KEYS, ""), " ");
        while (keys.hasMoreTokens()) {
            system.addKeys(keys.nextToken());
        }
        String messageGroup = properties.get(PropertyName.SHARDING_KEY);
        if (messageGroup != null) {
            system.setMessageGroup(messageGroup);
        }
        number(properties.get(PropertyName.TIMER_DELIVER_MS))
                .ifPresent(millis -> system.setDeliveryTimestamp(timestamp(millis)));
        number(properties.get(PropertyName.PRIORITY))
                .ifPresent(priority -> system.setPriority((int) Math.min(priority, Integer.MAX_VALUE)));
        system.setMessageType(typeOf(properties));
    }

    private static MessageType typeOf(Map<String, String> properties) {
        if (Boolean.parseBoolean(properties.get(PropertyName.TRANSACTION_PREPARED))) {
            return MessageType.TRANSACTION;
        }
        for (String delay : PropertyName.DELAYS) {
            if (properties.containsKey(delay)) {
                return MessageType.DELAY;
            }
        }
        if (properties.containsKey(PropertyName.SHARDING_KEY)) {
            return MessageType.FIFO;
        }
        return properties.containsKey(PropertyName.PRIORITY) ? MessageType.PRIORITY : MessageType.NORMAL;
    }

    /** Empty unless the text is a number of at least 0. Remoting's producers may store any text. */
    private static OptionalLong number(@Nullable String text) {
        try {
            long value = text == null ? -1 : Long.parseLong(text);
            return value < 0 ? OptionalLong.empty() : OptionalLong.of(value);
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** Limits the time to the years 1970 to 9999. An SDK throws on an invalid timestamp, and loses the whole response. */
    public static Timestamp timestamp(long millis) {
        long valid = Math.max(0, Math.min(millis, 253_402_300_799_999L));
        return Timestamp.newBuilder()
                .setSeconds(valid / 1000)
                .setNanos((int) (valid % 1000) * 1_000_000)
                .build();
    }
}
